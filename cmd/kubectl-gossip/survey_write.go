package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/survey"
)

// maxExamples is the maximum number of nodes or pods that one line of output lists.
const maxExamples = 3

// exporterAdds returns sentences that explain what installing the exporter would add to an
// estimate.
func exporterAdds() []string {
	return []string{
		"The kernel-gossip exporter measures every CPU period, so it also detects short peaks that an estimate misses, and limits that are too high.",
		"It also predicts the effect of a new limit, and shows the latency that throttling adds. See https://github.com/kernel-gossip/kernel-gossip",
	}
}

func surveyColumns(listed []*Workload, wide bool) []column {
	list := []column{
		{"NAMESPACE", func(w *Workload) string { return w.Namespace }},
		{"WORKLOAD", (*Workload).name},
		{"CONTAINER", func(w *Workload) string { return w.Container }},
		{"PODS", func(w *Workload) string { return shown("%.0f", w.Replicas) }},
		{"LIMIT", func(w *Workload) string { return cores(w.LimitCores) }},
		{"USAGE", func(w *Workload) string { return cores(w.UsageCores) }},
		{"THROTTLED", func(w *Workload) string { return percent(w.ThrottlePercentage) }},
		{"SINCE START", func(w *Workload) string { return percent(w.ThrottlePercentageSinceStart) }},
		{"LIMIT TO TRY", func(w *Workload) string {
			text := dash(w.limitToTry())
			for _, c := range w.caveats() {
				if c.label != "" {
					text += " " + c.label
				}
			}
			return text
		}},
	}
	if slices.ContainsFunc(listed, func(w *Workload) bool { return w.RestartCount != nil }) {
		list = slices.Insert(list, len(list)-1, column{"RESTARTS", func(w *Workload) string { return strconv.Itoa(w.row.Restarts) }})
	}
	if wide {
		list = append(list,
			column{"REQUEST", func(w *Workload) string { return cores(w.RequestCores) }},
			column{"WORST POD", func(w *Workload) string {
				return cmp.Or(cmp.Or(w.Pods[0].Counters, &survey.Counts{}).EarlierPod, w.Pods[0].Name)
			}},
			column{"NODE", func(w *Workload) string { return dash(w.Pods[0].Node) }})
	}
	return list
}

func (w *Workload) hasEstimate() bool { return w.limitToTry() != "" }

func (w *Workload) limitToTry() string {
	switch {
	case w.EstimatedLimitCores != nil:
		return "about " + cores(w.EstimatedLimitCores)
	case w.LimitLowerBoundCores != nil:
		return "more than " + cores(w.LimitLowerBoundCores)
	}
	return ""
}

// caveat qualifies an estimate, or explains why there is no estimate. The label appears in the
// table, and the text appears below the table.
type caveat struct{ label, text string }

func (w *Workload) caveats() []caveat {
	var all []caveat
	add := func(applies bool, label, text string) {
		if applies {
			all = append(all, caveat{label, text})
		}
	}
	r, earlier := w.row, w.row.Verdict == survey.ThrottledEarlier
	add(r.Restarting, "(restarts)", "The container is restarting. Throttling can cause that, because it makes probes time out.")
	add(earlier, "(earlier)", "The container was throttled outside of the measurement, perhaps only during its startup.")
	add(r.SinceStart && !earlier, "(since start)", "The measurement is incomplete or has too few CPU periods, so the estimate uses the counters since the start, including the startup.")
	add(r.DuringStartup && !r.SinceStart, "(startup)", "The measurement includes the container's first five minutes. The container may need less CPU later.")
	add(r.Verdict == survey.BrieflyThrottled, "(few periods)", fmt.Sprintf("The container ran in fewer than %d CPU periods, so the values are rough.", limit.EstimateMinPeriods))
	add(r.ShortHistory, "(short history)", shortHistory+".")
	add(r.PodOnly, "(lower bound)", "Only the pod's cgroup has counters for this time. The container may be throttled more, and may need more than the estimate.")
	add(r.Summed, "(sum)", "The values are for all containers of the pod together. The counters do not show which container needs the higher limit.")
	add(w.EstimateIsStep, "(step)", "The estimate is capped, and may not be enough. Measure again after you raise the limit.")
	add(r.RequestEqualsLimit, "(request)", "The CPU request equals the limit. A higher request needs room on the node, and a Guaranteed pod becomes Burstable if only the limit rises.")
	add(r.AbovePodLimit, "(pod limit)", "The estimate exceeds the pod-level CPU limit. Raise that limit in spec.resources too.")
	add(r.AboveNode, "(node)", "The estimate exceeds the node's allocatable CPUs, so a pod that requests as much cannot be scheduled there.")
	add(r.NodeUnknown, "(node unknown)", "The node's number of CPUs is unknown, so the estimate may exceed that number.")
	add(r.LargeShare, "(large)", "The estimate is at least half of the node's CPUs. Fewer threads, or no CPU limit, may be the better fix.")
	add(w.LimitLowerBoundCores != nil && cmp.Or(r.Replicas[0].Recent, r.Replicas[0].Lifetime).ThrottledSeconds == nil, "",
		"Above 50% throttling, an estimate needs container_cpu_cfs_throttled_seconds_total, which kube-prometheus-stack drops by default.")
	return all
}

const shortHistory = "Prometheus has at most 12 hours of data about the current limit, so a daily peak may be missing"

const aboutEstimates = "is an estimate from cAdvisor's counters. It is usually enough, and often more than is needed."

// writeSurvey writes the throttled workloads, followed by a summary of all other containers.
func (o *options) writeSurvey(out io.Writer, s surveyResult) error {
	rows := slices.DeleteFunc(slices.Clone(s.rows), func(r *survey.Row) bool {
		incomplete := slices.ContainsFunc(r.Replicas, func(c *survey.Container) bool { return c.Problem != "" })
		return !r.Verdict.Listed() && (!o.structured() || !incomplete)
	})
	listed, problems := s.workloads(rows), s.problems()
	var err error
	if o.structured() {
		for _, p := range problems {
			fmt.Fprintln(o.stderr, "warning:", printable.Line(p))
		}
		err = o.writeData(out, listed)
	} else {
		err = o.writeSurveyText(out, s, listed, problems)
	}
	if err == nil && len(problems) > 0 && s.containers(isMeasured) == 0 {
		return errors.New("no container could be measured")
	}
	return err
}

func (o *options) writeSurveyText(out io.Writer, s surveyResult, listed []*Workload, problems []string) error {
	var b strings.Builder
	paragraph := func(lines ...string) {
		for _, line := range lines {
			if o.output == "markdown" {
				line = printable.Markdown(line)
			}
			b.WriteString(printable.Line(line) + "\n")
		}
		if len(lines) > 0 {
			b.WriteString("\n")
		}
	}
	if heading := o.surveyHeading(s); heading != "" {
		paragraph(heading)
	}
	switch {
	case len(listed) > 0:
		if err := o.writeTable(&b, surveyColumns(listed, o.output == "wide"), listed); err != nil {
			return err
		}
		if o.output == "markdown" {
			b.WriteString("\n")
		}
		paragraph(legend(listed)...)
	case s.containers(isMeasured) > 0:
		paragraph(fmt.Sprintf("No measured container%s is significantly throttled.", o.where()))
	case len(s.rows) == 0:
		paragraph(fmt.Sprintf("No pods found%s.", o.where()))
	}
	paragraph(slices.Concat(s.notListed(), problems)...)
	if s.source == fromKubelets && o.survey.from == fromAuto && o.prometheus.url != "" {
		paragraph("Prometheus was not queried because the kubelets responded. To see the last day instead, add --from prometheus.")
	}
	if o.survey.notInstalled {
		paragraph(exporterAdds()...)
	}
	_, err := io.WriteString(out, strings.TrimSuffix(b.String(), "\n"))
	return err
}

// surveyHeading says where the values come from.
func (o *options) surveyHeading(s surveyResult) string {
	var heading string
	if o.survey.notInstalled {
		heading = "kernel-gossip is not installed. "
	}
	switch s.source {
	case fromKubelets:
		heading += fmt.Sprintf("Measured for %s with the counters of %s.", o.survey.window, count(s.nodes, "kubelet"))
	case fromPrometheus:
		heading += "The data comes from cAdvisor's series in Prometheus, and shows each container's worst hour of the last day."
	}
	return heading
}

// legend explains the column LIMIT TO TRY and the labels that appear in it.
func legend(listed []*Workload) (lines []string) {
	if slices.ContainsFunc(listed, func(w *Workload) bool { return w.EstimatedLimitCores != nil }) {
		lines = append(lines, "LIMIT TO TRY "+aboutEstimates)
	}
	for _, w := range listed {
		for _, c := range w.caveats() {
			if line := strings.TrimSpace(c.label + " " + c.text); !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func isMeasured(_ *survey.Row, c *survey.Container) bool { return c.Verdict() < survey.Unknown }

// containers counts the containers for which the given function returns true.
func (s surveyResult) containers(matches func(*survey.Row, *survey.Container) bool) (n int) {
	for _, r := range s.rows {
		for _, c := range r.Replicas {
			if matches(r, c) {
				n++
			}
		}
	}
	return n
}

// notListed describes how many containers have no row in the table, and why.
func (s surveyResult) notListed() []string {
	var parts []string
	if n := s.containers(func(r *survey.Row, c *survey.Container) bool { return !r.Verdict.Listed() && c.Recent != nil }); n > 0 {
		parts = append(parts, count(n, "container")+" with little or no throttling")
	}
	if n := s.containers(func(r *survey.Row, _ *survey.Container) bool { return r.Verdict == survey.Unlimited }); n > 0 {
		parts = append(parts, count(n, "container")+" without a CPU limit")
	}
	if len(parts) == 0 {
		return nil
	}
	lines := []string{"Not listed: " + strings.Join(parts, ", and ") + "."}
	var short []string
	for _, r := range s.rows {
		if r.ShortHistory && !r.Verdict.Listed() {
			short = append(short, r.Namespace+"/"+strings.ToLower(r.Workload.Kind)+"/"+r.Workload.Name)
		}
	}
	if short = slices.Compact(slices.Sorted(slices.Values(short))); len(short) > 0 {
		lines = append(lines, fmt.Sprintf("%s, for %s: %s.", shortHistory, count(len(short), "unlisted workload"), examples(short)))
	}
	return lines
}

// problems returns a sentence for each reason why containers were not measured.
func (s surveyResult) problems() (lines []string) {
	byProblem := map[survey.Problem][]*survey.Container{}
	for _, r := range s.rows {
		for _, c := range r.Replicas {
			// The row of a restarting container says why its measurement is incomplete.
			explained := r.Restarting && c.Verdict().Listed() && c.Problem != survey.NodeUnreachable
			if c.Problem != "" && c.Pod != "" && !explained {
				byProblem[c.Problem] = append(byProblem[c.Problem], c)
			}
		}
	}
	for _, problem := range slices.Sorted(maps.Keys(byProblem)) {
		var names []string
		for _, c := range byProblem[problem] {
			if problem == survey.NodeUnreachable || problem == survey.Forbidden {
				names = append(names, c.Node)
			} else {
				names = append(names, fmt.Sprintf("%s/%s (%s)", c.Namespace, c.Pod, c.Name))
			}
		}
		slices.Sort(names)
		names = slices.Compact(names)
		line := fmt.Sprintf("Could not measure %s because %s: %s.", count(len(byProblem[problem]), "container"), problem.Reason(), examples(names))
		if i := slices.IndexFunc(s.failed, func(n survey.NodeError) bool { return n.Node == names[0] }); i >= 0 && problem == survey.NodeUnreachable {
			line += fmt.Sprintf(" The error for %s: %.200s.", names[0], s.failed[i].Err)
		}
		lines = append(lines, line)
	}
	return lines
}

// surveyHeadline says in one line whether the container is throttled.
func (w *Workload) surveyHeadline() string {
	usage := ""
	if w.UsageCores != nil {
		usage = ", usage " + cores(w.UsageCores)
	}
	state := "is throttled in " + percent(w.ThrottlePercentage) + " of CPU periods"
	if w.ThrottlingIsLowerBound {
		state = "is throttled in at least " + percent(w.ThrottlePercentage) + " of CPU periods"
	}
	if w.row.Verdict == survey.ThrottledEarlier || w.ThrottlePercentage == nil {
		state = "was throttled in " + percent(w.ThrottlePercentageSinceStart) + " of CPU periods since its start"
	}
	if w.row.Restarting && w.row.Restarts > 0 {
		state += " and has had " + count(w.row.Restarts, "restart")
	}
	switch w.row.Verdict {
	case survey.Unlimited:
		return fmt.Sprintf("Container %s has no CPU limit%s.", w.Container, usage)
	case survey.NotThrottled:
		state = "is not throttled"
	case survey.SlightlyThrottled:
		state = "is only slightly throttled"
	case survey.Unknown:
		if state = "was not measured"; len(w.Pods) == 0 {
			state = "is not running"
		}
	}
	return fmt.Sprintf("Container %s %s, limit %s%s.", w.Container, state, cores(w.LimitCores), usage)
}

func (w *Workload) surveyFacts() []fact {
	var estimate, measured, notes []string
	if w.hasEstimate() {
		estimate = append(estimate, w.limitToTry())
	}
	if w.EstimatedLimitCores != nil {
		estimate = append(estimate, "This "+aboutEstimates)
	}
	for _, c := range w.caveats() {
		notes = append(notes, c.text)
	}
	for _, p := range w.Pods {
		if c := p.Counters; c != nil {
			line := fmt.Sprintf("%s: %.0f of %.0f periods throttled in %s", cmp.Or(c.EarlierPod, p.Name), c.Throttled(), c.Periods, duration.HumanDuration(time.Duration(c.Seconds)*time.Second))
			if time.Since(c.End) > 30*time.Minute && w.Source == fromPrometheus {
				line += " until " + c.End.Local().Format("2006-01-02 15:04 -0700")
			}
			measured = append(measured, line)
		}
	}
	if n := len(measured) - maxExamples; n > 0 {
		measured = append(measured[:maxExamples], "and "+count(n, "more pod"))
	}
	if len(measured) > 0 {
		measured = append(measured, "Source: cAdvisor's counters, from "+map[string]string{fromKubelets: "the kubelets", fromPrometheus: "Prometheus"}[w.Source]+".")
	}
	return []fact{{"Limit to try", estimate}, {"Measured", measured}, {"Notes", append(notes, w.Notes...)}}
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func examples(names []string) string {
	if n := len(names) - maxExamples; n > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxExamples], ", "), n)
	}
	return strings.Join(names, ", ")
}
