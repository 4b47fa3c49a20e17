package page

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/identity"
	cpulimit "github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/ranking"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Limits of a page's size.
const (
	rowsPerPage = 25
	maxDetails  = 3 // findings per workload, and recommendations per finding
	maxChanges  = 6 // recommendations for a workload: limits, requests and autoscalers
	maxReplicas = 10
	maxInsights = 8
	maxSearch   = 200
)

// query holds the URL's parameters.
type query struct {
	Search    string
	Namespace string
	Resolved  bool // show resolved findings, too
	Page      int  // starts at 1
}

func parseQuery(v url.Values) query {
	q := query{Search: strings.TrimSpace(v.Get("q")), Namespace: v.Get("namespace"), Resolved: v.Get("resolved") == "1", Page: 1}
	q.Search = string([]rune(q.Search)[:min(len([]rune(q.Search)), maxSearch)])
	if n, err := strconv.Atoi(v.Get("page")); err == nil {
		q.Page = min(max(n, 1), 1_000_000)
	}
	return q
}

func (q query) url() string {
	v := url.Values{}
	for name, value := range map[string]string{"q": q.Search, "namespace": q.Namespace} {
		if value != "" {
			v.Set(name, value)
		}
	}
	if q.Resolved {
		v.Set("resolved", "1")
	}
	if q.Page > 1 {
		v.Set("page", strconv.Itoa(q.Page))
	}
	return "./?" + v.Encode()
}

// view is the data of the templates.
type view struct {
	Config
	query
	Problem string // why there are no findings to show
	Watched string // text about the monitored containers, shown if there are no findings

	Empty     bool // The viewer can see no findings at all.
	Unchecked bool // Some namespaces were omitted, because there were too many to check.
	Total     int  // number of matching workloads
	Critical  int  // number of matching workloads with a critical finding
	First     int  // position of this page's first row among all rows
	Rows      []row
	Pages     int
	Previous  string
	Next      string
	now       time.Time
}

// OtherPhase returns the URL that toggles whether resolved findings are shown.
func (v view) OtherPhase() string {
	v.Resolved, v.Page = !v.Resolved, 1
	return v.url()
}

// Everywhere returns the URL without the namespace filter.
func (v view) Everywhere() string {
	v.Namespace, v.Page = "", 1
	return v.url()
}

// row is a workload with findings.
type row struct {
	ID, Namespace, Kind, Name string
	InNamespace               string // URL of the namespace's findings
	Cgroup                    bool   // Name is a cgroup's path
	Severity                  v1alpha1.Severity
	Limit                     *limit   // the limit that the row's columns show
	Sentences                 []string // headlines of the findings that are not about throttling
	Since                     string
	Trend                     string
	Limits                    []*limit // one limit per throttled container
	Findings                  []finding
	More                      int // number of findings that are not shown
}

// limit describes a container's CPU limit, the throttling that it causes, and the recommendations.
type limit struct {
	v1alpha1.Columns
	ID, Container string
	podLevel      bool // The limit is the pod-level limit.
	// Sharing says which container uses up a pod-level limit, and which containers are its victims.
	Sharing    []string
	Resolved   bool
	Unverified bool
	Pods       int                       // number of replicas, or of pods with a finding
	Preferred  []v1alpha1.Recommendation // fixes to consider before the limit
	Reason     string
	Command    string
	Effect     string // what Command changes
	Neighbours string // whether other containers needed the CPU
	Measured   string // the age of the evidence
	Bars       []bar
	Affected   []finding // the findings of the throttled pods
	Forwards   []string  // port-forward commands to run before opening the links to the exporters
	Evidence   []string
	Others     []v1alpha1.Recommendation
	Patch      string
	Dashboard  string
	since      *metav1.Time
	lower      bool // The limit is higher than needed.
	pods       map[string]bool
}

// bar is the share of throttled periods at a CPU limit.
type bar struct {
	Limit, Note string
	Percent     float64
}

// finding is a KernelWhisper.
type finding struct {
	*v1alpha1.KernelWhisper
	Headline        string
	Measured        string // the age of the evidence
	Insights        []string
	Recommendations []v1alpha1.Recommendation
	Resolved        bool
	Exporter        string // URL of the exporter's page about the container
	Forward         string // port-forward command to run before opening the Exporter URL
	Dashboard       string
	Birth           string // URL of the timeline of the pod's start
	Replicas        []finding
}

// fill selects the page's rows.
func (v *view) fill(ctx context.Context, all []*ranking.Workload, allowed *identity.View, now time.Time) error {
	v.Empty = true
	var found []*ranking.Workload
	for _, w := range all {
		if v.Namespace != "" && w.Namespace != v.Namespace {
			continue
		}
		may, checked, err := allowed.Sees(ctx, w.Namespace)
		if err != nil {
			return err
		}
		v.Unchecked = v.Unchecked || !checked
		if !may {
			continue
		}
		if !v.Resolved {
			if w = active(w); w == nil {
				continue
			}
		}
		v.Empty = false
		if v.Search != "" && !matches(w, v.Search) {
			continue
		}
		if severityOf(w) == "critical" {
			v.Critical++
		}
		found = append(found, w)
	}
	v.Total = len(found)
	v.Pages, v.now = max(1, (v.Total+rowsPerPage-1)/rowsPerPage), now
	v.Page = min(v.Page, v.Pages)
	from := (v.Page - 1) * rowsPerPage
	v.First = from + 1
	for _, w := range found[from:min(from+rowsPerPage, v.Total)] {
		v.Rows = append(v.Rows, v.row(w))
	}
	other := v.query
	if other.Page = v.Page - 1; other.Page > 0 {
		v.Previous = other.url()
	}
	if other.Page = v.Page + 1; other.Page <= v.Pages {
		v.Next = other.url()
	}
	return nil
}

// active returns a workload without its resolved findings, or nil if all findings are resolved.
func active(w *ranking.Workload) *ranking.Workload {
	over := func(k *v1alpha1.KernelWhisper) bool { return k.Status.Phase == v1alpha1.Resolved }
	done := func(l *v1alpha1.WorkloadWhisper) bool { return l.Status.Phase == v1alpha1.Resolved }
	if slices.ContainsFunc(w.Whispers, over) || slices.ContainsFunc(w.Limits, done) {
		c := *w
		c.Whispers, c.Limits = slices.DeleteFunc(slices.Clone(w.Whispers), over), slices.DeleteFunc(slices.Clone(w.Limits), done)
		w = &c
	}
	if len(w.Whispers)+len(w.Limits) == 0 {
		return nil
	}
	return w
}

// matches reports whether every search word occurs in the workload's names, signal types or
// severities.
func matches(w *ranking.Workload, search string) bool {
	texts := []string{w.Namespace, w.Kind, w.Name}
	for _, k := range w.Whispers {
		texts = append(texts, k.Spec.PodName, k.Spec.ContainerName, k.Spec.NodeName, string(k.Spec.SignalType), k.Spec.AlertName, string(k.Spec.Severity))
		texts = append(texts, k.Status.Alerts...)
	}
	for _, l := range w.Limits {
		texts = append(texts, l.Spec.ContainerName, string(l.Spec.Finding), string(l.Spec.Severity))
	}
	all := strings.ToLower(strings.Join(texts, "\n"))
	for word := range strings.FieldsSeq(strings.ToLower(search)) {
		if !strings.Contains(all, word) {
			return false
		}
	}
	return true
}

// severityOf returns the highest severity of a workload's findings.
func severityOf(w *ranking.Workload) v1alpha1.Severity {
	order := []v1alpha1.Severity{"", "info", "warning", "critical"}
	highest := 0
	for _, k := range w.Whispers {
		highest = max(highest, slices.Index(order, k.Spec.Severity))
	}
	for _, l := range w.Limits {
		highest = max(highest, slices.Index(order, l.Spec.Severity))
	}
	return order[highest]
}

func (v *view) row(w *ranking.Workload) row {
	r := row{
		ID: url.PathEscape(w.Namespace) + "/" + url.PathEscape(w.Name), Namespace: w.Namespace, Kind: w.Kind, Name: w.Name, Severity: severityOf(w),
		InNamespace: query{Namespace: w.Namespace, Resolved: v.Resolved, Page: 1}.url(),
	}
	if slices.ContainsFunc(v.Rows, func(other row) bool { return other.ID == r.ID }) { // Workloads of different kinds can have the same name.
		r.ID += "/" + url.PathEscape(w.Kind)
	}
	for _, l := range w.Limits {
		r.Limits = append(r.Limits, v.limit(l))
	}
	var since *metav1.Time
	for _, k := range w.Whispers {
		r.Cgroup = k.Spec.CgroupPath != ""
		if throttled(k) {
			v.addPod(&r, k)
			continue
		}
		if t := k.Status.FirstSeen; t != nil && (since == nil || t.Before(since)) {
			since = t
		}
		f := v.finding(k)
		if len(r.Sentences) < maxDetails && !slices.Contains(r.Sentences, f.Headline) {
			r.Sentences = append(r.Sentences, f.Headline)
		}
		same := slices.IndexFunc(r.Findings, func(o finding) bool {
			return o.Spec.SignalType == k.Spec.SignalType && o.Spec.AlertName == k.Spec.AlertName && o.Spec.ContainerName == k.Spec.ContainerName && o.Resolved == f.Resolved
		})
		switch {
		case same >= 0 && len(r.Findings[same].Replicas) < maxReplicas:
			r.Findings[same].Replicas = append(r.Findings[same].Replicas, f)
		case same < 0 && len(r.Findings) < maxDetails:
			r.Findings = append(r.Findings, f)
		default:
			r.More++
		}
	}
	slices.SortStableFunc(r.Limits, func(a, b *limit) int { return cmp.Compare(a.order(), b.order()) })
	r.More += max(0, len(r.Limits)-maxDetails)
	r.Limits = r.Limits[:min(len(r.Limits), maxDetails)]
	for i, l := range r.Limits {
		l.ID, l.Neighbours = fmt.Sprintf("%s/%d", r.ID, i), ranking.Neighbours(about(w, l.Container))
		for j := range r.Findings { // Show only one recommended CPU limit per container.
			if f := &r.Findings[j]; advice.LimitOwner(f.KernelWhisper) == l.Container && l.SetTo != "" && !l.Resolved && !l.Unverified {
				f.Recommendations = slices.DeleteFunc(slices.Clone(f.Recommendations), v1alpha1.Recommendation.SetsCPULimit)
			}
		}
	}
	if len(r.Limits) > 0 {
		switch first := r.Limits[0]; {
		case !first.Resolved:
			r.Limit, since = first, first.since
			if len(w.Limits) > 0 {
				r.Trend = ranking.Trend(w.Limits[0].Spec.Evidence.ThrottlePercentage, about(w, first.Container))
			}
		case len(r.Sentences) == 0:
			r.Sentences, since = []string{"Resolved: " + first.Title()}, first.since
		}
	}
	r.Since = v.ago(since)
	return r
}

// ago formats the age of t, such as "5 minutes ago". It returns "" if t is nil.
func (v *view) ago(t *metav1.Time) string {
	if t == nil {
		return ""
	}
	return lasted(v.now.Sub(t.Time)) + " ago"
}

// about returns the workload's KernelWhispers that are about the given container.
func about(w *ranking.Workload, container string) []*v1alpha1.KernelWhisper {
	return slices.DeleteFunc(slices.Clone(w.Whispers), func(k *v1alpha1.KernelWhisper) bool { return k.Spec.ContainerName != container })
}

// throttled reports whether a finding is about throttling. A finding about a user's alert also
// counts if the finding recommends a limit.
func throttled(k *v1alpha1.KernelWhisper) bool {
	return k.Spec.SignalType == event.TypeCPUThrottle || k.Spec.SignalType == event.TypeAlert && k.Status.Columns.SetTo != ""
}

// order returns the sort key of a limit. Limits that should be raised come first, followed by other
// active limits, unverified limits and resolved limits.
func (l *limit) order() int {
	switch {
	case l.Resolved:
		return 3
	case l.Unverified:
		return 2
	case l.lower || l.SetTo == "":
		return 1
	}
	return 0
}

// limit converts a WorkloadWhisper to a limit.
func (v *view) limit(w *v1alpha1.WorkloadWhisper) *limit {
	e := &w.Spec.Evidence
	l := v.newLimit(w.Spec.ContainerName, w.Status.FindingStatus, w.Spec.Unverified, e.Curve, e.ThrottlePercentage, e.CPULimitCores)
	l.lower, l.Patch, l.Evidence = w.Spec.Finding == v1alpha1.LimitTooHigh, w.Status.Patch, slices.Clone(w.Spec.Insights)
	l.podLevel, l.Sharing = w.Spec.ContainerName == "", advice.PodLimitInsights(e.PodLimit)
	if e.Replicas != nil {
		l.Pods = int(*e.Replicas)
	}
	l.Dashboard = v.dashboard("workload", url.Values{
		"var-namespace": {w.Namespace}, "var-workload_kind": {w.Spec.WorkloadKind}, "var-workload": {w.Spec.WorkloadName}, "var-container": {w.Spec.ContainerName},
	})
	return l
}

// newLimit builds a limit from the columns and recommendations in a status. It adds a bar for each
// point of the curve.
func (v *view) newLimit(container string, st v1alpha1.FindingStatus, unverified bool, curve []v1alpha1.CurvePoint, share, cores *float64) *limit {
	if st.Columns == (v1alpha1.Columns{}) { // Objects from earlier releases have no columns.
		st.SetColumns(share, cores)
	}
	l := &limit{Columns: st.Columns, Container: container, Resolved: st.Phase == v1alpha1.Resolved, Unverified: unverified, since: st.FirstSeen, pods: map[string]bool{}}
	l.Measured = v.ago(st.LastSeen)
	main := v1alpha1.ForCPULimit(st.Recommendations)
	l.Preferred = ranking.Preferred(st.Recommendations)
	for i := len(l.Preferred); i < len(st.Recommendations); i++ {
		r := &st.Recommendations[i]
		if r == main && r.SuggestedValue == l.SetTo {
			l.Reason, l.Command, l.Effect = r.Reason, r.Command, workload.Effect(*r)
			curve = v1alpha1.WithPrediction(curve, r)
		} else if len(l.Others) < maxChanges {
			l.Others = append(l.Others, *r)
		}
	}
	for _, p := range v1alpha1.WithPresent(curve, share, cores) {
		b := bar{Limit: cpulimit.Format(p.LimitCores), Percent: p.ThrottlePercentage}
		switch b.Limit {
		case l.Limit:
			b.Note = "now"
		case l.SetTo:
			b.Note = "recommended"
		}
		if n := len(l.Bars); n == 0 || l.Bars[n-1].Limit != b.Limit {
			l.Bars = append(l.Bars, b)
		}
	}
	return l
}

// addPod adds a throttled pod to the row, under the limit of the pod's container.
func (v *view) addPod(r *row, k *v1alpha1.KernelWhisper) {
	f, container := v.finding(k), advice.LimitOwner(k)
	i := slices.IndexFunc(r.Limits, func(l *limit) bool {
		return l.Container == container && l.Unverified == k.Spec.Unverified && (f.Resolved || !l.Resolved)
	})
	if i < 0 {
		e := &k.Spec.Evidence
		var curve []v1alpha1.CurvePoint
		for _, p := range e.WhatIf {
			curve = append(curve, v1alpha1.CurvePoint{LimitCores: p.LimitCores, ThrottlePercentage: 100 * p.ThrottleRatio})
		}
		i = len(r.Limits)
		r.Limits = append(r.Limits, v.newLimit(container, k.Status.FindingStatus, k.Spec.Unverified, curve, e.ThrottlePercentage, e.CPULimitCores))
	}
	if l, shared := r.Limits[i], k.Spec.Evidence.PodLimit; shared != nil && len(l.Sharing) == 0 {
		l.podLevel, l.Sharing = true, advice.PodLimitInsights(shared)
	}
	r.Limits[i].add(f)
}

// add adds a pod's finding to the limit, together with any recommendations that are not shown yet.
// It skips recommendations that suggest a different CPU limit.
func (l *limit) add(f finding) {
	for _, r := range f.Recommendations {
		known := r.Command == l.Command && r.Reason == l.Reason || r.SetsCPULimit() && r.SuggestedValue != l.SetTo ||
			slices.ContainsFunc(slices.Concat(l.Preferred, l.Others), func(o v1alpha1.Recommendation) bool { return o.Action == r.Action })
		if !known && len(l.Others) < maxChanges {
			l.Others = append(l.Others, r)
		}
	}
	if l.pods[f.Spec.PodName] {
		return
	}
	l.pods[f.Spec.PodName] = true
	l.Pods = max(l.Pods, len(l.pods))
	if len(l.Affected) == maxReplicas {
		return
	}
	l.Affected = append(l.Affected, f)
	if f.Forward != "" && !slices.Contains(l.Forwards, f.Forward) {
		l.Forwards = append(l.Forwards, f.Forward)
	}
}

// Title returns the heading with the recommended limit.
func (l *limit) Title() string {
	of := "the CPU limit"
	switch {
	case l.podLevel:
		of = "the pod-level CPU limit"
	case l.Container != "":
		of += " of container " + l.Container
	}
	switch {
	case l.Resolved:
		return "throttling by " + of
	case l.SetTo == "":
		return marked(l.Unverified, "Throttled by "+of)
	case len(l.Preferred) > 0:
		return marked(l.Unverified, "Otherwise, set "+of+" to "+l.SetTo)
	}
	return marked(l.Unverified, "Set "+of+" to "+l.SetTo)
}

// Throttling describes the share of throttled periods and the number of pods.
func (l *limit) Throttling() string {
	s := marked(l.Unverified, cmp.Or(l.Throttled, "?")+" of periods")
	switch {
	case l.Pods == 1:
		s += ", 1 pod"
	case l.Pods > 1:
		s += fmt.Sprintf(", %d pods", l.Pods)
	}
	return s
}

func (v *view) finding(k *v1alpha1.KernelWhisper) finding {
	f := finding{
		KernelWhisper: k, Headline: marked(k.Spec.Unverified, headline(k)), Resolved: k.Status.Phase == v1alpha1.Resolved,
		Measured:        v.ago(k.Status.LastSeen),
		Insights:        slices.Clone(k.Spec.Insights[:min(len(k.Spec.Insights), maxInsights)]),
		Recommendations: k.Status.Recommendations[:min(len(k.Status.Recommendations), maxDetails)],
	}
	if len(k.Status.Alerts) > 0 {
		f.Insights = append(f.Insights, "Related alerts: "+strings.Join(k.Status.Alerts, ", "))
	}
	about := url.Values{"container": {k.Spec.ContainerName}}
	if k.Spec.CgroupPath != "" {
		about.Set("container", k.Spec.CgroupPath)
	} else {
		about.Set("namespace", k.Namespace)
		about.Set("pod", k.Spec.PodName)
		f.Birth = "../birth/" + url.PathEscape(k.Namespace) + "/" + url.PathEscape(k.Spec.PodName)
		f.Dashboard = v.dashboard("container", url.Values{
			"var-namespace": {k.Namespace}, "var-pod": {k.Spec.PodName}, "var-container": {k.Spec.ContainerName},
		})
	}
	base := v.ExporterURL
	if base == "" {
		base = portForward
		if v.Cluster && k.Spec.NodeName != "" {
			pod := printable.Command("kubectl", "-n", v.ExporterNamespace, "get", "pod", "-o", "name",
				"-l", "app.kubernetes.io/name=kernel-gossip-exporter", "--field-selector", "spec.nodeName="+k.Spec.NodeName)
			f.Forward = printable.Command("kubectl", "-n", v.ExporterNamespace, "port-forward") + " $(" + pod + ") 9955"
		}
	}
	if f.Forward != "" || !v.Cluster || v.ExporterURL != "" {
		f.Exporter = strings.ReplaceAll(base, "{node}", url.PathEscape(k.Spec.NodeName)) + "/container?" + about.Encode()
	}
	return f
}

// Share returns the share of throttled periods.
func (f finding) Share() string {
	if p := f.Spec.Evidence.ThrottlePercentage; p != nil {
		return fmt.Sprintf("%.0f%%", *p)
	}
	return ""
}

func (v *view) dashboard(name string, about url.Values) string {
	if v.GrafanaURL == "" {
		return ""
	}
	return v.GrafanaURL + "/d/kernel-gossip-" + name + "?" + about.Encode()
}

// headline summarizes a finding.
func headline(k *v1alpha1.KernelWhisper) string {
	e := &k.Spec.Evidence
	switch kills := evidence.DecodeMemory(e.Values).OOMKills.Or(0); {
	case kills == 1:
		return "A process was killed because memory ran out"
	case kills > 1:
		return fmt.Sprintf("%.0f processes were killed because memory ran out", kills)
	case k.Spec.SignalType != event.TypeContainerRestart && e.Process != nil && e.Process.Event != "":
		return fmt.Sprintf("Suspicious action: %s by %s", e.Process.Event, cmp.Or(e.Process.Binary, e.Process.Comm, "an unknown process"))
	case len(k.Spec.Insights) > 0:
		return k.Spec.Insights[0]
	}
	return strings.ReplaceAll(string(k.Spec.SignalType), "_", " ")
}

// marked labels the headline of a finding whose sender was not authenticated.
func marked(unverified bool, headline string) string {
	if unverified {
		return "Not verified: " + headline
	}
	return headline
}

// lasted formats a duration in its largest unit.
func lasted(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	case d >= 2*time.Minute:
		return fmt.Sprintf("%d minutes", d/time.Minute)
	}
	return "a minute"
}

// title returns a recommendation's heading. For example, the action "increase_cpu_limits" with the
// value 850m becomes "Set the CPU limit to 850m".
func title(r v1alpha1.Recommendation) string {
	if r.SetsCPULimit() && r.SuggestedValue != "" {
		return printable.Text("Set the CPU limit to " + r.SuggestedValue)
	}
	words := []rune(printable.Text(strings.ReplaceAll(strings.ReplaceAll(r.Action, "_", " "), "cpu", "CPU")))
	if len(words) > 0 {
		words[0] = unicode.ToUpper(words[0])
	}
	switch name := string(words); {
	case r.SuggestedValue == "":
		return name
	case strings.HasPrefix(r.Action, "set_"):
		return name + " to " + printable.Text(r.SuggestedValue)
	default:
		return name + ": " + printable.Text(r.SuggestedValue)
	}
}
