package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/survey"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/ranking"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Workload describes one container of a workload, in the format of -o json. A nil field means that
// the value is unknown.
type Workload struct {
	Namespace string `json:"namespace"`
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	// Container is empty in a finding about a pod-level limit. The output shows "(pod)" instead.
	Container string `json:"container"`
	// PodLimit is set in a finding about a pod-level limit.
	PodLimit *v1alpha1.PodLimit `json:"podLimit,omitempty"`

	Finding string `json:"finding,omitempty"` // empty after the finding is resolved
	// Unverified reports that the sender of the finding was not authenticated.
	Unverified bool `json:"unverified,omitempty"`

	Insights []string `json:"insights,omitempty"`

	// Harm is the score of the worst finding; see package ranking.
	Harm float64 `json:"harm"`

	// SetTo is the recommended CPU limit, as a Kubernetes quantity. It is never an estimate from a survey.
	SetTo string `json:"setCPULimitTo,omitempty"`
	// Step reports that the recommended or needed limit is only a step, which may be too low or too high.
	Step bool `json:"recommendedIsStep,omitempty"`
	// Since is when the finding began.
	Since *time.Time `json:"since,omitempty"`
	// Updated is when the finding was last updated.
	Updated *time.Time `json:"updated,omitempty"`
	// Trend says whether the throttling is rising, steady or falling.
	Trend string `json:"trend,omitempty"`
	// Neighbours says whether other containers needed the CPU while this container was throttled.
	Neighbours string `json:"neighbours,omitempty"`

	ThrottlePercentage *float64 `json:"throttlePercentage,omitempty"` // share of CPU periods, over all replicas
	Replicas           *float64 `json:"replicas,omitempty"`
	LimitCores         *float64 `json:"cpuLimitCores,omitempty"`
	NeededLimitCores   *float64 `json:"neededCPULimitCores,omitempty"`
	RequestCores       *float64 `json:"cpuRequestCores,omitempty"`
	// NeededRequestCores is the usage in the busiest ten minutes of any replica. It is nil until a
	// day has been observed.
	NeededRequestCores *float64 `json:"neededCPURequestCores,omitempty"`
	// NeedlessCores is the amount by which the CPU requests exceed NeededRequestCores, summed over
	// all replicas. If NeededRequestCores is unknown, the needed limit takes its place.
	NeedlessCores *float64 `json:"needlessCores,omitempty"`
	// DelayLowerBoundSeconds is a lower bound on how long the CPU limit delays the slowest 1% of
	// incoming work.
	DelayLowerBoundSeconds *float64 `json:"throttleDelayLowerBoundSeconds,omitempty"`

	Curve           []v1alpha1.CurvePoint     `json:"curve,omitempty"`
	Recommendations []v1alpha1.Recommendation `json:"recommendations,omitempty"`
	Changes         []v1alpha1.WorkloadChange `json:"changes,omitempty"`
	Patch           string                    `json:"patch,omitempty"`
	// Restarts lists why containers in the workload's pods were restarted recently.
	Restarts []string `json:"restarts,omitempty"`
	// Whispers describes the active KernelWhispers of the workload's pods.
	Whispers []string `json:"whispers,omitempty"`

	// Survey is set if the values come from cAdvisor's counters instead of a finding.
	*Survey
	// OtherContainers is set by the show subcommand if the workload has several containers and none
	// was selected.
	OtherContainers []*Workload `json:"otherContainers,omitempty"`

	resolved   bool      // the values come from a finding that has been resolved
	resolvedAt time.Time // zero if it is unknown
	// restartLimit is the CPU limit that is recommended because of a container restart.
	restartLimit string
}

// throttledPods is the value of Finding for a workload that has KernelWhispers, but no
// WorkloadWhisper yet.
const throttledPods = "Throttled"

// advice returns the recommendation for the CPU limit, or nil.
func (w *Workload) advice() *v1alpha1.Recommendation { return v1alpha1.ForCPULimit(w.Recommendations) }

// begin sets the finding's name, its timestamps, and the recommended limit.
func (w *Workload) begin(finding string, st v1alpha1.FindingStatus) {
	w.Finding = finding
	if c := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionActive); c != nil {
		w.Since = &c.LastTransitionTime.Time
	} else if st.FirstSeen != nil {
		w.Since = &st.FirstSeen.Time
	}
	if st.LastSeen != nil {
		w.Updated = &st.LastSeen.Time
	}
	if r := w.advice(); r != nil {
		w.SetTo = r.SuggestedValue
	}
}

func (w *Workload) title() string {
	return fmt.Sprintf("%s/%s in %s, container %s", strings.ToLower(w.Kind), w.Name, w.Namespace, w.containerName())
}

// resolve marks the finding as resolved and removes its advice. It then takes the limit and the
// throttle percentage from the last limit change.
func (w *Workload) resolve() {
	w.Insights, w.Recommendations, w.Patch, w.DelayLowerBoundSeconds = nil, nil, "", nil
	w.resolved = true
	if last := w.followChange(); last != nil && workload.Enough(*last) {
		w.NeededLimitCores = &last.LimitCores
	}
}

// resume replaces the workload's resolved finding with a pod's finding. It does so only if the
// pod's throttling is significant and began after the workload's finding was resolved.
func (w *Workload) resume(o *v1alpha1.KernelWhisper) {
	e := o.Spec.Evidence
	sameLimit := w.LimitCores != nil && e.CPULimitCores != nil && event.SameLimit(*w.LimitCores, *e.CPULimitCores)
	if !w.resolved || !sameLimit || o.Spec.Severity == "info" || !lastTransition(o.Status.FindingStatus).After(w.resolvedAt) {
		return
	}
	w.resolved, w.Unverified, w.Insights, w.Recommendations, w.Curve = false, o.Spec.Unverified, o.Spec.Insights, o.Status.Recommendations, nil
	w.ThrottlePercentage, w.NeededLimitCores, w.Step = e.ThrottlePercentage, e.RecommendedCPULimitCores, e.RecommendedIsStep
	w.begin(throttledPods, o.Status.FindingStatus)
}

// lastTransition returns when a finding began or ended, or the zero time.
func lastTransition(st v1alpha1.FindingStatus) time.Time {
	if c := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionActive); c != nil {
		return c.LastTransitionTime.Time
	}
	return time.Time{}
}

// followChange copies the limit and the throttle percentage from the last limit change. It returns
// that change, or nil if nothing was copied.
func (w *Workload) followChange() *v1alpha1.WorkloadChange {
	if len(w.Changes) == 0 {
		return nil
	}
	last := &w.Changes[len(w.Changes)-1]
	if !w.resolved && w.LimitCores != nil && event.SameLimit(*w.LimitCores, last.LimitCores) {
		return nil // the finding's evidence is newer than the change
	}
	w.LimitCores, w.ThrottlePercentage = &last.LimitCores, cmp.Or(last.MeasuredPercentage, last.InterimPercentage)
	if last.LimitCores == 0 {
		w.LimitCores, w.Curve = nil, nil
	}
	return last
}

// take copies the evidence into the workload, and skips values that are not set.
func (w *Workload) take(e v1alpha1.WorkloadEvidence) {
	w.ThrottlePercentage, w.LimitCores = cmp.Or(e.ThrottlePercentage, w.ThrottlePercentage), cmp.Or(e.CPULimitCores, w.LimitCores)
	w.NeededLimitCores, w.RequestCores = cmp.Or(e.NeededCPULimitCores, w.NeededLimitCores), cmp.Or(e.CPURequestCores, w.RequestCores)
	w.Step, w.resolved = e.RecommendedIsStep, false
	if w.Container == "" {
		w.PodLimit = cmp.Or(e.PodLimit, w.PodLimit, &v1alpha1.PodLimit{})
	}
	if e.ObservedHours != nil && *e.ObservedHours >= workload.Day {
		w.NeededRequestCores = e.NeededCPURequestCores
	}
	if e.Replicas != nil {
		w.Replicas = new(float64(*e.Replicas))
	}
	if curve := v1alpha1.WithPresent(e.Curve, e.ThrottlePercentage, e.CPULimitCores); len(curve) > 0 {
		w.Curve = curve
	}
	w.DelayLowerBoundSeconds = cmp.Or(w.DelayLowerBoundSeconds, e.ThrottleDelayLowerBoundSeconds)
	w.NeedlessCores = nil
	need := cmp.Or(w.NeededRequestCores, w.NeededLimitCores)
	if w.RequestCores != nil && need != nil {
		w.NeedlessCores = new(*cmp.Or(w.Replicas, new(1.0)) * max(0, *w.RequestCores-*need))
	}
}

// errNotInstalled reports that the cluster lacks kernel-gossip's CRDs.
var errNotInstalled = errors.New("kernel-gossip is not installed in this cluster")

// listError explains why findings could not be listed.
func listError(resource, namespace string, err error) error {
	switch {
	case meta.IsNoMatchError(err):
		return errNotInstalled
	case apierrors.IsForbidden(err) && namespace == "":
		return &survey.PermissionError{Permission: "list " + resource, Purpose: "look in all namespaces", Alternative: "select your namespace with --namespace"}
	case apierrors.IsForbidden(err):
		return &survey.PermissionError{Permission: "list " + resource, Purpose: "read the findings in namespace " + namespace,
			Alternative: "use --from prometheus with --prometheus-url for an estimate instead"}
	}
	return fmt.Errorf("listing %s: %w", resource, err)
}

// read returns the workloads that have findings. If a pod has a KernelWhisper but its workload is
// unknown, the pod gets a separate entry.
func read(ctx context.Context, api client.Reader, namespace string) ([]*Workload, error) {
	list := &v1alpha1.WorkloadWhisperList{}
	if err := api.List(ctx, list, client.InNamespace(namespace)); err != nil && !meta.IsNoMatchError(err) {
		return nil, listError("workloadwhispers", namespace, err)
	}
	var all []*Workload
	for i := range list.Items {
		o := &list.Items[i]
		w := &Workload{
			Namespace: o.Namespace, Kind: o.Spec.WorkloadKind, Name: o.Spec.WorkloadName, Container: o.Spec.ContainerName,
			Unverified: o.Spec.Unverified, Insights: o.Spec.Insights, Recommendations: o.Status.Recommendations, Changes: o.Status.Changes, Patch: o.Status.Patch,
		}
		w.take(o.Spec.Evidence)
		if o.Status.Phase == v1alpha1.Active {
			w.begin(string(o.Spec.Finding), o.Status.FindingStatus)
			w.followChange()
		} else {
			w.resolve()
			w.resolvedAt = lastTransition(o.Status.FindingStatus)
		}
		all = append(all, w)
	}
	whispers := &v1alpha1.KernelWhisperList{}
	if err := api.List(ctx, whispers, client.InNamespace(namespace)); err != nil {
		return nil, listError("kernelwhispers", namespace, err)
	}
	// The finding about a pod-level limit comes before the findings of the containers that inherit it.
	slices.SortStableFunc(whispers.Items, func(a, b v1alpha1.KernelWhisper) int {
		return cmp.Compare(min(len(a.Spec.ContainerName), 1), min(len(b.Spec.ContainerName), 1))
	})
	for i := range whispers.Items {
		o := &whispers.Items[i]
		if o.Spec.SignalType != "cpu_throttle" || o.Status.Phase != v1alpha1.Active {
			continue
		}
		e := o.Spec.Evidence
		line := o.Spec.PodName
		if e.ThrottlePercentage != nil {
			line += fmt.Sprintf(" is throttled in %.1f%% of periods", *e.ThrottlePercentage)
			if e.PeriodSeconds != nil {
				line += " in " + workload.Span(*e.PeriodSeconds)
			}
		}
		if w := ownerOf(all, o); w != nil {
			w.Whispers = append(w.Whispers, line)
			w.takeDelay(e)
			w.resume(o)
			w.takeVictims(e.PodLimit)
			continue
		}
		w := &Workload{
			Namespace: o.Namespace, Kind: "Pod", Name: o.Spec.PodName, Container: advice.LimitOwner(o), PodLimit: e.PodLimit, Unverified: o.Spec.Unverified, Insights: o.Spec.Insights,
			ThrottlePercentage: e.ThrottlePercentage, LimitCores: e.CPULimitCores, NeededLimitCores: e.RecommendedCPULimitCores, RequestCores: e.CPURequestCores,
			Recommendations: o.Status.Recommendations, Step: e.RecommendedIsStep,
		}
		w.takeDelay(e)
		w.begin(throttledPods, o.Status.FindingStatus)
		if kind, name, ok := workloadOf(o); ok { // further pods of the workload join this row
			w.Kind, w.Name = kind, name
		}
		all = append(all, w)
	}
	for i := range whispers.Items {
		if o := &whispers.Items[i]; o.Spec.SignalType == event.TypeContainerRestart && o.Status.Phase == v1alpha1.Active && len(o.Spec.Insights) > 0 {
			all = addRestart(all, o)
		}
	}
	rank(all, whispers.Items, list.Items)
	return all, nil
}

// workloadOf returns the workload of a finding's pod, if it is known. Earlier releases stored the
// pod's owner without validating it.
func workloadOf(o *v1alpha1.KernelWhisper) (kind, name string, ok bool) {
	kind, name, _ = strings.Cut(o.Spec.Workload, "/")
	return kind, name, event.IsWorkload(kind, name)
}

// addRestart adds the cause of a restart to the container's workload.
func addRestart(all []*Workload, o *v1alpha1.KernelWhisper) []*Workload {
	w, container := ownerOf(all, o), advice.LimitOwner(o)
	if i := slices.IndexFunc(all, func(w *Workload) bool {
		return w.Kind == "Pod" && w.Namespace == o.Namespace && w.Name == o.Spec.PodName && w.Container == container
	}); i >= 0 {
		w = all[i]
	}
	if w == nil {
		w = &Workload{Namespace: o.Namespace, Kind: "Pod", Name: o.Spec.PodName, Container: container, Unverified: o.Spec.Unverified}
		if container != o.Spec.ContainerName {
			w.PodLimit = &v1alpha1.PodLimit{}
		}
		if kind, name, ok := workloadOf(o); ok {
			w.Kind, w.Name = kind, name
		}
		if limit, ok := evidence.DecodeRestart(o.Spec.Evidence.Values).CPULimit.Positive(); ok {
			w.LimitCores = &limit
		}
		all = append(all, w)
	}
	// Use the restart's recommendation only if the pod ran with the same limit that the workload
	// has now.
	then, _ := evidence.DecodeRestart(o.Spec.Evidence.Values).CPULimit.Positive()
	if r := v1alpha1.ForCPULimit(o.Status.Recommendations); r != nil && w.LimitCores != nil && event.SameLimit(then, *w.LimitCores) && o.Spec.Unverified == w.Unverified {
		w.restartLimit = cmp.Or(w.restartLimit, r.SuggestedValue)
	}
	subject := o.Spec.PodName
	if container != o.Spec.ContainerName {
		subject += ", container " + o.Spec.ContainerName
	}
	w.Restarts = append(w.Restarts, subject+": "+o.Spec.Insights[0])
	return all
}

// rank sets the fields that can be computed only after all of a workload's findings are known.
func rank(all []*Workload, whispers []v1alpha1.KernelWhisper, limits []v1alpha1.WorkloadWhisper) {
	type name struct{ namespace, kind, name string }
	groups := map[name]*ranking.Workload{}
	for _, w := range ranking.Group(pointers(whispers), pointers(limits)) {
		groups[name{w.Namespace, strings.ToLower(w.Kind), w.Name}] = w
		for _, k := range w.Whispers {
			groups[name{w.Namespace, "pod", k.Spec.PodName}] = w
		}
	}
	for _, w := range all {
		group := groups[name{w.Namespace, strings.ToLower(w.Kind), w.Name}]
		if group == nil {
			continue
		}
		w.Harm = group.Harm
		if w.Finding != "" {
			pods := slices.DeleteFunc(slices.Clone(group.Whispers), func(k *v1alpha1.KernelWhisper) bool { return k.Spec.ContainerName != w.Container })
			w.Neighbours = ranking.Neighbours(pods)
			if len(group.Limits) > 0 {
				w.Trend = ranking.Trend(w.ThrottlePercentage, pods)
			}
		}
	}
}

func pointers[T any](items []T) []*T {
	all := make([]*T, len(items))
	for i := range items {
		all[i] = &items[i]
	}
	return all
}

// ownerOf finds a pod's workload.
func ownerOf(all []*Workload, o *v1alpha1.KernelWhisper) *Workload {
	kind, name, named := workloadOf(o)
	i := slices.IndexFunc(all, func(w *Workload) bool {
		if w.Kind == "Pod" || w.Namespace != o.Namespace || w.Container != advice.LimitOwner(o) {
			return false
		}
		return named && w.Name == name && strings.EqualFold(w.Kind, kind) || !named && ranking.Belongs(o.Spec.PodName, w.Name)
	})
	if i < 0 {
		return nil
	}
	return all[i]
}

// errNoExporterSeries reports that Prometheus has no exporter metrics for any selected workload.
var errNoExporterSeries = errors.New("the server at --prometheus-url has no series kernel_gossip_container_info; add --from prometheus to use cAdvisor's series instead")

// addMetrics queries Prometheus for the exporter's metrics, and adds their values to the workloads.
// If the error is errNoExporterSeries, the workloads are returned unchanged.
func (o *options) addMetrics(ctx context.Context, all []*Workload) ([]*Workload, error) {
	client, err := o.connectPrometheus()
	if err != nil {
		return nil, err
	}
	found, err := client.Workloads(ctx, o.prometheus.cluster, o.namespace, time.Now())
	switch {
	case err != nil:
		return nil, o.prometheusError(err)
	case len(found) == 0:
		return all, errNoExporterSeries
	}
	for _, f := range found {
		i := slices.IndexFunc(all, func(w *Workload) bool {
			return w.Namespace == f.Namespace && strings.EqualFold(w.Kind, f.Kind) && w.Name == f.Name && w.Container == f.Container
		})
		if i < 0 {
			i, all = len(all), append(all, &Workload{Namespace: f.Namespace, Kind: f.Kind, Name: f.Name, Container: f.Container})
		}
		all[i].take(f.Evidence)
	}
	return all, nil
}
