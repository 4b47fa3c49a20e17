package output

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

func (p Printer) surveyColumns(listed []*source.Workload) []column {
	list := []column{
		{"NAMESPACE", func(w *source.Workload) string { return w.Namespace }},
		{"WORKLOAD", (*source.Workload).Ref},
		{"CONTAINER", func(w *source.Workload) string { return w.Container }},
		{"PODS", func(w *source.Workload) string { return formatNumber("%.0f", w.Replicas) }},
		{"LIMIT", func(w *source.Workload) string { return formatCores(w.LimitCores) }},
		{"USAGE", func(w *source.Workload) string { return formatCores(w.UsageCores) }},
		{"THROTTLED", func(w *source.Workload) string { return formatPercent(w.ThrottlePercentage) }},
	}
	if p.isDetailed() || slices.ContainsFunc(listed, isListedForItsPast) {
		list = append(list, column{
			"SINCE START",
			func(w *source.Workload) string { return formatPercent(w.ThrottlePercentageSinceStart) },
		})
	}
	if slices.ContainsFunc(listed, func(w *source.Workload) bool { return w.RestartCount != nil }) {
		list = append(list, column{"RESTARTS", func(w *source.Workload) string { return strconv.Itoa(w.Row.Restarts) }})
	}
	list = append(list, column{"LIMIT TO TRY", estimateCell})

	if p.Format == Wide {
		list = append(list,
			column{"REQUEST", func(w *source.Workload) string { return formatCores(w.RequestCores) }},
			column{"WORST POD", func(w *source.Workload) string {
				worst := w.Pods[0]
				if worst.Counters == nil {
					return worst.Name
				}
				return cmp.Or(worst.Counters.EarlierPod, worst.Name)
			}},
			column{"NODE", func(w *source.Workload) string { return orDash(w.Pods[0].Node) }})
	}
	if p.isDetailed() {
		list = append(list, column{"NOTES", notesCell})
	}
	return list
}

// isListedForItsPast reports whether a row is listed for its throttling since the container's start,
// because the recent throttling is low or unknown.
func isListedForItsPast(w *source.Workload) bool {
	return w.Row.Verdict == survey.ThrottledEarlier || w.ThrottlePercentage == nil
}

// estimateCell returns the limit to try. "~" marks a rough estimate, and ">" marks a limit that is too low.
func estimateCell(w *source.Workload) string {
	switch {
	case hasRoughEstimate(w):
		return "~" + formatCores(cmp.Or(w.EstimatedLimitCores, w.Row.FirstStep))
	case w.LimitLowerBoundCores != nil:
		return ">" + formatCores(w.LimitLowerBoundCores)
	}
	return formatCores(w.EstimatedLimitCores)
}

func notesCell(w *source.Workload) string {
	var labels []string
	for _, c := range listCaveats(w) {
		labels = append(labels, c.label)
	}
	return orDash(strings.Join(labels, " "))
}

// Survey is the result of measuring a namespace with cAdvisor's counters.
type Survey struct {
	source.Result
	Cluster *source.Cluster
	// Absence says why the plugin measured although it looked for findings. It may be empty.
	Absence string
}

// Survey writes the throttled workloads, followed by a summary of all other containers.
func (p Printer) Survey(s Survey) error {
	rows := slices.DeleteFunc(slices.Clone(s.Rows), func(r *survey.Row) bool {
		incomplete := slices.ContainsFunc(r.Replicas, func(c *survey.Container) bool { return c.Problem != "" })
		keep := r.Verdict.Listed() || (p.Structured() && incomplete)
		return !keep
	})
	listed := s.Workloads(rows)
	problems := s.Problems()

	var err error
	if p.Structured() {
		for _, problem := range slices.Concat(s.DescribeGaps(), problems) {
			fmt.Fprintln(s.Cluster.Stderr, "warning:", printable.Line(problem))
		}
		err = p.Data(listed)
	} else {
		err = p.print(p.surveyText(s, listed)...)
	}
	if err == nil && len(problems) > 0 && s.countContainers(isMeasured) == 0 {
		return errors.New("no container could be measured")
	}

	return err
}

// surveyText returns the blocks of text to print. In the default format, a table gets only a short footer.
func (p Printer) surveyText(s Survey, listed []*source.Workload) []string {
	heading := p.paragraph(s.heading()...)
	columns := p.fitColumns(p.surveyColumns(listed), listed, p.Width, "PODS", "USAGE", namespaceIfSelected(s.Cluster.Where()), "CONTAINER")
	table := p.formatTable(columns, listed)
	if len(listed) > 0 && !p.isDetailed() {
		footer := p.paragraph(append(explainMarks(listed), s.notListed(), s.SummarizeProblems())...)
		return []string{heading, p.fitTable(table, heading, footer), footer}
	}

	blocks := []string{heading}
	switch {
	case len(listed) > 0:
		blocks = append(blocks, table, p.paragraph(legend(listed)...))
	case s.countContainers(isMeasured) > 0:
		blocks = append(blocks, p.paragraph("No measured container"+s.Cluster.Where()+" is significantly throttled."))
	case len(s.Rows) == 0:
		blocks = append(blocks, p.paragraph("No pods found"+s.Cluster.Where()+"."))
	}
	blocks = append(blocks, p.paragraph(s.notListed(), s.describeShortHistories())+p.paragraph(s.Problems()...))
	if s.Absence != "" {
		blocks = append(blocks, p.paragraph(source.ExporterAdds()...))
	}
	return blocks
}

// heading says where the values come from.
func (s Survey) heading() []string {
	lines := []string{""}
	if s.Absence != "" {
		lines[0] = s.Absence + " "
	}

	switch s.Source {
	case source.FromKubelets:
		lines[0] += fmt.Sprintf("Measured for %s with the counters of %s.", s.Cluster.Window, printable.Count(s.Nodes, "kubelet"))
		if s.Cluster.From == source.FromAuto && s.Cluster.Prometheus.IsKnown() {
			lines = append(lines, "Prometheus was not queried because the kubelets responded. To see the last day instead, add --from prometheus.")
		}
	case source.FromPrometheus:
		gaps := s.DescribeGaps()
		period := " of the last day"
		if len(gaps) > 0 {
			period = ""
		}

		lines[0] += "The values are for each container's worst hour" + period + "."
		lines = append(lines, "They come from "+s.Store+".")
		lines = append(lines, gaps...)
	}
	return lines
}

// explainMarks returns at most two lines about the column LIMIT TO TRY.
func explainMarks(listed []*source.Workload) []string {
	text := "LIMIT TO TRY is an estimate"
	if slices.ContainsFunc(listed, hasRoughEstimate) {
		text += ", and ~ marks a rough one"
	}
	lines := []string{text + ". For the details, add -o wide or use `kubectl gossip show`."}

	if slices.ContainsFunc(listed, hasFirstStep) {
		lines = append(lines, "Some limits are only a step. For better estimates, collect container_cpu_cfs_throttled_seconds_total.")
	}
	return lines
}

// legend explains the column LIMIT TO TRY and the labels in the column NOTES.
func legend(listed []*source.Workload) (lines []string) {
	if slices.ContainsFunc(listed, func(w *source.Workload) bool { return w.EstimatedLimitCores != nil }) {
		lines = append(lines, "LIMIT TO TRY "+aboutEstimates)
	}
	for _, w := range listed {
		for _, c := range listCaveats(w) {
			if line := c.label + " " + c.text; !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// isMeasured is a filter for countContainers. It accepts every verdict except Unknown and Unlimited.
func isMeasured(_ *survey.Row, c *survey.Container) bool { return c.Verdict() < survey.Unknown }

// countContainers counts the containers for which the given function returns true.
func (s Survey) countContainers(matches func(*survey.Row, *survey.Container) bool) (n int) {
	for _, r := range s.Rows {
		for _, c := range r.Replicas {
			if matches(r, c) {
				n++
			}
		}
	}
	return n
}

// notListed describes how many containers have no row in the table, and why.
func (s Survey) notListed() string {
	isHardlyThrottled := func(r *survey.Row, c *survey.Container) bool { return !r.Verdict.Listed() && c.Recent != nil }
	isUnlimited := func(r *survey.Row, _ *survey.Container) bool { return r.Verdict == survey.Unlimited }

	var parts []string
	if n := s.countContainers(isHardlyThrottled); n > 0 {
		parts = append(parts, printable.Count(n, "container")+" with little or no throttling")
	}
	if n := s.countContainers(isUnlimited); n > 0 {
		parts = append(parts, printable.Count(n, "container")+" without a CPU limit")
	}
	if len(parts) == 0 {
		return ""
	}
	return "Not listed: " + strings.Join(parts, ", and ") + "."
}

// describeShortHistories says which workloads may be missing from the table for lack of data.
func (s Survey) describeShortHistories() string {
	var short []string
	for _, r := range s.Rows {
		if r.ShortHistory && !r.Verdict.Listed() {
			short = append(short, r.Namespace+"/"+strings.ToLower(r.Workload.Kind)+"/"+r.Workload.Name)
		}
	}
	if len(short) == 0 {
		return ""
	}

	short = slices.Compact(slices.Sorted(slices.Values(short)))
	return fmt.Sprintf("%s, for %s: %s.", shortHistory, printable.Count(len(short), "unlisted workload"), printable.Examples(short))
}
