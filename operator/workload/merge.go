package workload

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	// maxName leaves room for a file extension. Kubernetes allows 253.
	maxName = 240
	// changes is the number of changes of the limit that are kept.
	changes = 8
)

// ObjectName returns <kind>.<workload>.<container>. Kinds and container names have no dots, so
// names are unique.
func (r Report) ObjectName() string {
	name := strings.ToLower(r.Kind) + "." + r.Name + "." + r.Container
	if len(name) <= maxName {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return strings.TrimRight(name[:maxName-11], "-.") + "-" + hex.EncodeToString(sum[:5])
}

// Merge returns a copy of the object updated with a report, and the change of the limit if the
// report has its first measurement. If old is nil, Merge returns a new object, or nil if there
// is nothing to store.
func Merge(old *v1alpha1.WorkloadWhisper, t Template, r Report, now time.Time) (*v1alpha1.WorkloadWhisper, *v1alpha1.WorkloadChange) {
	if old == nil && (!r.Firing || r.Finding == "") {
		return nil, nil
	}
	w := cmp.Or(old.DeepCopy(), &v1alpha1.WorkloadWhisper{})
	w.Namespace, w.Name = r.Namespace, r.ObjectName()
	w.Spec.WorkloadKind, w.Spec.WorkloadName, w.Spec.ContainerName = r.Kind, r.Name, r.Container
	if !r.Firing {
		addChange(w, r, now) // the evidence is empty if an alert ended
		if r.Finding != "" && r.Finding == w.Spec.Finding {
			setPhase(w, v1alpha1.Resolved, r, now)
		}
		return w, nil
	}
	measured := addChange(w, r, now)
	if r.Finding == "" {
		return w, measured
	}
	w.Status.FirstSeen = cmp.Or(w.Status.FirstSeen, &metav1.Time{Time: now})
	w.Status.LastSeen = &metav1.Time{Time: now}
	w.Spec.Finding = r.Finding
	w.Spec.DetectedAt = &metav1.Time{Time: r.Started.UTC().Truncate(time.Second)}
	w.Spec.Evidence = r.Evidence
	e := &w.Spec.Evidence
	e.CPULimitCores, e.CPURequestCores = cmp.Or(e.CPULimitCores, t.CPULimitCores), cmp.Or(e.CPURequestCores, t.CPURequestCores)
	e.MemoryRequestBytes = cmp.Or(e.MemoryRequestBytes, t.MemoryRequestBytes)
	advise(w, t)
	w.Spec.Unverified, w.Status.Reporter = r.Unverified, r.Reporter
	if r.Unverified {
		w.Spec.Insights, w.Status.Patch = slices.Insert(w.Spec.Insights, min(len(w.Spec.Insights), 1), advice.Unverified), ""
		advice.DropCommands(w.Status.Recommendations)
	}
	setPhase(w, v1alpha1.Active, r, now)
	return w, measured
}

func setPhase(w *v1alpha1.WorkloadWhisper, phase v1alpha1.Phase, r Report, now time.Time) {
	reason, message := v1alpha1.ReasonSignalled, "an alert fires"
	switch {
	case r.Measured && phase == v1alpha1.Active:
		reason, message = v1alpha1.ReasonMeasured, "the figures in Prometheus show it"
	case r.Measured:
		reason, message = v1alpha1.ReasonMeasured, "the figures in Prometheus no longer show it"
	case phase == v1alpha1.Resolved:
		reason, message = v1alpha1.ReasonRecovered, "the alert is resolved"
	}
	w.Status.SetPhase(phase, reason, message, now)
}

// IsMeasured reports whether the last report about an object was from figures that the operator read.
func IsMeasured(w *v1alpha1.WorkloadWhisper) bool {
	c := meta.FindStatusCondition(w.Status.Conditions, v1alpha1.ConditionActive)
	return c != nil && c.Reason == v1alpha1.ReasonMeasured
}

// Limit returns the last known CPU limit in cores, or nil.
func Limit(w *v1alpha1.WorkloadWhisper) *float64 {
	if n := len(w.Status.Changes); n > 0 {
		return &w.Status.Changes[n-1].LimitCores
	}
	return w.Spec.Evidence.CPULimitCores
}

// Unmeasured reports whether the effect of the last change of the limit is not measured, and that change is
// from before a time.
func Unmeasured(w *v1alpha1.WorkloadWhisper, before time.Time) bool {
	n := len(w.Status.Changes)
	return n > 0 && w.Status.Changes[n-1].MeasuredPercentage == nil && w.Status.Changes[n-1].ObservedAt.Time.Before(before)
}

// addChange records that the limit differs from the last evidence, together with the predicted
// share of throttled periods and the share measured since.
func addChange(w *v1alpha1.WorkloadWhisper, r Report, now time.Time) (measured *v1alpha1.WorkloadChange) {
	limit, before := r.Evidence.CPULimitCores, w.Spec.Evidence
	if limit == nil || before.CPULimitCores == nil {
		return nil
	}
	at := *Limit(w)
	if !event.SameLimit(*limit, at) {
		c := v1alpha1.WorkloadChange{ObservedAt: metav1.NewTime(now.UTC().Truncate(time.Second)), FromCores: at, LimitCores: *limit}
		if event.SameLimit(at, *before.CPULimitCores) {
			c.BeforePercentage = before.ThrottlePercentage
		}
		c.PredictedPercentage = predict(before, *limit)
		w.Status.Changes = append(w.Status.Changes, c)
		w.Status.Changes = w.Status.Changes[max(0, len(w.Status.Changes)-changes):]
	}
	n := len(w.Status.Changes)
	if n == 0 || r.Finding != "" { // the figures of findings include the time before the change
		return nil
	}
	last := &w.Status.Changes[n-1]
	if last.MeasuredPercentage == nil {
		measured = last
	}
	last.MeasuredPercentage, last.MeasuredStopSeconds = r.Evidence.ThrottlePercentage, r.StopSeconds
	return measured
}

// predict interpolates the share of throttled periods at a limit. Beyond the last known point it
// returns that point's share, an upper bound; below the first one it returns nil.
func predict(e v1alpha1.WorkloadEvidence, limit float64) *float64 {
	var points []point
	for _, p := range e.Curve {
		points = append(points, point{p.LimitCores, p.ThrottlePercentage})
	}
	if e.NeededCPULimitCores != nil && e.BudgetPercentage != nil {
		points = append(points, point{*e.NeededCPULimitCores, *e.BudgetPercentage})
	}
	if e.NextCPULimitCores != nil { // enough for the exporters' target
		points = append(points, point{*e.NextCPULimitCores, 100 * whatif.Target})
	}
	if e.CPULimitCores != nil && e.ThrottlePercentage != nil {
		points = append(points, point{*e.CPULimitCores, *e.ThrottlePercentage})
	}
	if !slices.ContainsFunc(points, func(p point) bool { return p.x <= limit }) {
		return nil
	}
	return new(interpolate(points, limit))
}

// Summary describes the change in a sentence.
func Summary(c v1alpha1.WorkloadChange) string {
	s := fmt.Sprintf("the CPU limit went from %s to %s", exact(c.FromCores), exact(c.LimitCores))
	for _, f := range []struct {
		value *float64
		words string
	}{{c.BeforePercentage, "%.1f%% of periods were throttled before"}, {c.PredictedPercentage, "%.1f%% were predicted"}, {c.MeasuredPercentage, "%.1f%% are measured"}} {
		if f.value != nil {
			s += ", " + fmt.Sprintf(f.words, *f.value)
		}
	}
	if c.MeasuredStopSeconds != nil {
		s += fmt.Sprintf(", each stopped for %.1f ms on average", 1000*(*c.MeasuredStopSeconds))
	}
	return s
}

// Enough reports whether the new limit of a change was measured, and is enough.
func Enough(c v1alpha1.WorkloadChange) bool {
	var stop time.Duration
	if c.MeasuredStopSeconds != nil {
		stop = time.Duration(*c.MeasuredStopSeconds * float64(time.Second))
	}
	return c.MeasuredPercentage != nil && whatif.Enough(*c.MeasuredPercentage/100, stop)
}
