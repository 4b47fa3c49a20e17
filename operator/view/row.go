package view

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	cpulimit "github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// row is a workload with findings.
type row struct {
	ID, Namespace, Kind, Name string
	InNamespace               string // URL of the namespace's findings
	Cgroup                    bool   // Name is a cgroup's path
	Impact                    string
	Hot                       bool         // the row needs attention
	Problem                   summary.Type // the most urgent problem
	Limit                     *limit       // the limit that the row's columns show
	Sentences                 []string     // one sentence for each problem that the CPU limit does not cause
	Since                     string
	Limits                    []*limit // one limit per throttled container
	Findings                  []finding
	More                      int // number of findings that are not shown
}

// limit is the part of a summary that is about the CPU limit.
type limit struct {
	*summary.Summary
	Text      summary.Answer
	ID        string
	Measured  string // the age of the evidence
	Bars      []bar
	Affected  []finding // the findings of the throttled pods
	Forwards  []string  // port-forward commands to run before opening the links to the exporters
	Evidence  []string
	Dashboard string
}

// bar is the share of throttled periods at a CPU limit.
type bar struct {
	Limit, Note string
	Percent     float64
}

// buildRow returns a workload's row, with a section for each CPU limit and for each other finding.
func (v *view) buildRow(w rankedWorkload) row {
	shown := v.filterFindings(w.Workload)
	r := row{
		ID:          url.PathEscape(w.Namespace) + "/" + url.PathEscape(w.Name),
		Namespace:   w.Namespace,
		Kind:        strings.ToLower(w.Kind),
		Name:        w.Name,
		Impact:      harm.Cell(w.rank.Impact),
		Hot:         w.rank.NeedsAttention(),
		InNamespace: query{Namespace: w.Namespace, Resolved: v.Resolved, Page: 1}.url(),
	}

	if slices.ContainsFunc(v.Rows, func(other row) bool { return other.ID == r.ID }) { // Workloads of different kinds can have the same name.
		r.ID += "/" + url.PathEscape(r.Kind)
	}

	var since *time.Time
	for _, s := range summary.Of(w.Workload) {
		for _, p := range s.Problems {
			r.Problem = cmp.Or(r.Problem, p.Type)
			since = cmp.Or(since, p.Since)
			if !p.ByLimit {
				r.addSentence(summary.Marked(p.Unverified, p.Description))
			}
		}
		if l := v.buildLimit(s); l != nil {
			r.addLimit(l)
		}
	}

	for _, k := range shown.Whispers {
		r.Cgroup = k.Spec.CgroupPath != ""
		if since == nil && k.Status.FirstSeen != nil {
			since = &k.Status.FirstSeen.Time
		}
		// Throttled pods are already listed in the sections about the limits.
		if summary.TypeOf(k) != summary.Throttling {
			r.addFinding(v.buildFinding(k))
		}
	}

	onlyResolvedLimits := r.Limit == nil && len(r.Sentences) == 0 && len(r.Limits) > 0
	if onlyResolvedLimits {
		r.addSentence(r.Limits[0].Title())
		r.Sentences = append(r.Sentences, strings.Join(r.Limits[0].Text.Result, " "))
	}

	r.Since = v.formatAge(since)
	return r
}

// listTexts returns what the list shows of a closed row.
func (r row) listTexts() []string {
	texts := []string{r.Namespace + "/" + r.Name, printable.ShortCgroup(r.Name), r.Kind, r.Impact, r.Since}
	if l := r.Limit; l != nil {
		columns := l.Columns()
		texts = append(texts, columns.Usage, l.Throttling(), columns.Limit, columns.SetTo, l.Trend)
	}

	return append(texts, r.Sentences...)
}

// addLimit adds the section about a CPU limit, if the row has room. The row's columns show the first
// limit that has a finding.
func (r *row) addLimit(l *limit) {
	if len(r.Limits) == maxDetails {
		r.More++
		return
	}

	l.ID = fmt.Sprintf("%s/%d", r.ID, len(r.Limits))
	r.Limits = append(r.Limits, l)
	if r.Limit == nil && l.Finding != "" {
		r.Limit = l
	}
}

func (r *row) addSentence(sentence string) {
	if len(r.Sentences) < maxDetails && !slices.Contains(r.Sentences, sentence) {
		r.Sentences = append(r.Sentences, sentence)
	}
}

// addFinding adds a finding that is not about throttling. Replicas with the same problem share one section.
func (r *row) addFinding(f finding) {
	same := slices.IndexFunc(r.Findings, func(o finding) bool {
		return o.Spec.SignalType == f.Spec.SignalType &&
			o.Spec.AlertName == f.Spec.AlertName &&
			o.Spec.ContainerName == f.Spec.ContainerName &&
			o.Resolved == f.Resolved
	})

	switch {
	case same >= 0 && len(r.Findings[same].Replicas) < maxReplicas:
		r.Findings[same].Replicas = append(r.Findings[same].Replicas, f)
	case same < 0 && len(r.Findings) < maxDetails:
		r.Findings = append(r.Findings, f)
		// The other findings already have a sentence from the workload's summary.
		if summary.TypeOf(f.KernelWhisper) == "" || f.Resolved {
			r.addSentence(f.Headline)
		}
	default:
		r.More++
	}
}

// buildLimit returns the section about a container's CPU limit, or nil if the page shows no finding about that limit.
func (v *view) buildLimit(s *summary.Summary) *limit {
	l := &limit{Summary: s, Text: s.AnswerAboutLimit(), Measured: v.formatAge(s.Updated)}
	l.Text.Others = l.Text.Others[:min(len(l.Text.Others), maxChanges)]
	v.addThrottledPods(l)

	showsResolved := s.Workload != nil && v.Resolved
	if s.Finding == "" && len(l.Affected) == 0 && !showsResolved && !v.hasNewResult(s.Workload) {
		return nil
	}

	if w := s.Workload; w != nil {
		l.Evidence = summary.WorkloadInsights(w, w.Status.LastSeen)
		l.Dashboard = v.dashboardURL("workload", url.Values{
			"var-namespace":     {w.Namespace},
			"var-workload_kind": {w.Spec.WorkloadKind},
			"var-workload":      {w.Spec.WorkloadName},
			"var-container":     {w.Spec.ContainerName},
		})
	}
	l.Bars = buildBars(s)

	return l
}

// addThrottledPods lists each throttled pod once in a limit's section, with the command that reaches
// the pod's exporter.
func (v *view) addThrottledPods(l *limit) {
	for _, k := range l.PodFindings {
		listed := slices.ContainsFunc(l.Affected, func(f finding) bool { return f.Spec.PodName == k.Spec.PodName })
		hidden := summary.IsOver(k) && !v.Resolved
		full := len(l.Affected) == maxReplicas
		if listed || hidden || full || summary.TypeOf(k) != summary.Throttling {
			continue
		}

		f := v.buildFinding(k)
		l.Affected = append(l.Affected, f)
		if f.Forward != "" && !slices.Contains(l.Forwards, f.Forward) {
			l.Forwards = append(l.Forwards, f.Forward)
		}
	}
}

// buildBars returns one bar for each limit with a prediction.
func buildBars(s *summary.Summary) []bar {
	var bars []bar
	for _, p := range s.Predictions() {
		b := bar{Limit: cpulimit.Format(p.LimitCores), Percent: p.ThrottlePercentage}
		switch b.Limit {
		case cpulimit.Format(ptr.Deref(s.LimitCores, 0)):
			b.Note = "now"
		case s.SetTo:
			b.Note = "recommended"
		}
		repeatsLimit := len(bars) > 0 && bars[len(bars)-1].Limit == b.Limit
		if !repeatsLimit {
			bars = append(bars, b)
		}
	}

	return bars
}

// Title returns the heading with the recommended limit.
func (l *limit) Title() string {
	if l.Finding == "" && !l.OffersFinalLimit() {
		return "Resolved: throttling by the " + l.LimitName()
	}
	return summary.Marked(l.Unverified, l.LimitHeadline())
}

// IsCgroup reports whether the limit belongs to a service or a container outside of pods.
func (l *limit) IsCgroup() bool { return l.Kind == summary.CgroupKind }

// Throttling describes the share of throttled periods and the number of pods.
func (l *limit) Throttling() string {
	share := l.Columns().Throttled
	if share == "" {
		return summary.Marked(l.Unverified, "–")
	}

	text := share + " of periods"
	switch pods := l.PodsCell(); {
	case pods == "", pods == "0", l.IsCgroup():
	case pods == "1":
		text += ", 1 pod"
	default:
		text += ", " + pods + " pods"
	}
	return summary.Marked(l.Unverified, text)
}

// finding is a KernelWhisper.
type finding struct {
	*v1alpha1.KernelWhisper
	Headline  string
	Measured  string // the age of the evidence
	Insights  []string
	Actions   []summary.Action
	Resolved  bool
	Exporter  string // URL of the exporter's page about the container
	Forward   string // port-forward command to run before opening the Exporter URL
	Dashboard string
	Birth     string // URL of the timeline of the pod's start
	Replicas  []finding
}

// buildFinding returns the section about a KernelWhisper, with its actions and links.
func (v *view) buildFinding(k *v1alpha1.KernelWhisper) finding {
	insights := summary.PodInsights(k)
	f := finding{
		KernelWhisper: k,
		Headline:      summary.Marked(k.Spec.Unverified, summary.Headline(k)),
		Resolved:      k.Status.Phase == v1alpha1.Resolved,
		Measured:      v.formatAge(lastSeen(k)),
		Insights:      insights[:min(len(insights), maxInsights)],
	}

	for _, r := range k.Status.Recommendations[:min(len(k.Status.Recommendations), maxDetails)] {
		if !r.SetsCPULimit() || summary.TypeOf(k) == "" { // Otherwise, the summary has the only CPU limit.
			f.Actions = append(f.Actions, summary.ActionOf(r))
		}
	}

	if len(k.Status.Alerts) > 0 {
		f.Insights = append(f.Insights, "Related alerts: "+strings.Join(k.Status.Alerts, ", "))
	}

	exporterQuery := url.Values{"container": {k.Spec.ContainerName}}
	if k.Spec.CgroupPath != "" {
		exporterQuery.Set("container", k.Spec.CgroupPath)
	} else {
		exporterQuery.Set("namespace", k.Namespace)
		exporterQuery.Set("pod", k.Spec.PodName)
		if v.births.Has(types.NamespacedName{Namespace: k.Namespace, Name: k.Spec.PodName}) {
			f.Birth = "../birth/" + url.PathEscape(k.Namespace) + "/" + url.PathEscape(k.Spec.PodName)
		}
		f.Dashboard = v.dashboardURL("container", url.Values{
			"var-namespace": {k.Namespace},
			"var-pod":       {k.Spec.PodName},
			"var-container": {k.Spec.ContainerName},
		})
	}

	f.Exporter, f.Forward = v.linkToExporter(k.Spec.NodeName, exporterQuery)
	return f
}

// linkToExporter returns the URL of a container's page on a node's exporter, and the port-forward command
// that the URL needs, if any. Both are empty if the exporter is unknown.
func (v *view) linkToExporter(node string, container url.Values) (link, forward string) {
	path := "/container?" + container.Encode()
	switch {
	case v.ExporterURL != "":
		return strings.ReplaceAll(v.ExporterURL, "{node}", url.PathEscape(node)) + path, ""
	case !v.Cluster:
		return portForward + path, ""
	case node == "":
		return "", ""
	}

	findPod := printable.Command("kubectl", "-n", v.ExporterNamespace, "get", "pod", "-o", "name",
		"-l", "app.kubernetes.io/name=kernel-gossip-exporter", "--field-selector", "spec.nodeName="+node)
	forward = printable.Command("kubectl", "-n", v.ExporterNamespace, "port-forward") + " $(" + findPod + ") 9955"

	return portForward + path, forward
}

// Share returns the share of throttled periods.
func (f finding) Share() string {
	if p := f.Spec.Evidence.ThrottlePercentage; p != nil {
		return fmt.Sprintf("%.0f%%", *p)
	}
	return ""
}

func (v *view) dashboardURL(name string, about url.Values) string {
	if v.GrafanaURL == "" {
		return ""
	}
	return v.GrafanaURL + "/d/kernel-gossip-" + name + "?" + about.Encode()
}

func lastSeen(k *v1alpha1.KernelWhisper) *time.Time {
	if k.Status.LastSeen == nil {
		return nil
	}
	return &k.Status.LastSeen.Time
}
