package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/effect"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
)

// maxChanges is the number of CPU limit changes that a WorkloadWhisper keeps.
const maxChanges = 8

// Limit returns the last known CPU limit in cores: 0 if it was removed, and nil if it is unknown.
func Limit(w *v1alpha1.WorkloadWhisper) *float64 {
	return verdict.LastLimit(w)
}

// CurrentLimit returns the CPU limit from the new evidence e. If e is about a run that ended before
// w's last limit change, CurrentLimit returns the limit from that change instead. w may be nil.
func CurrentLimit(w *v1alpha1.WorkloadWhisper, e v1alpha1.WorkloadEvidence) *float64 {
	return verdict.ReportedLimit(w, e)
}

// Unmeasured reports whether the last limit change happened before the given time, and its effect
// has not been measured yet.
func Unmeasured(w *v1alpha1.WorkloadWhisper, before time.Time) bool {
	c := verdict.LastChange(w)
	return c != nil && c.LimitCores > 0 && c.MeasuredPercentage == nil && c.ObservedAt.Time.Before(before)
}

// recordChange records the current limit if it is new, and the throttling that was measured at that
// limit. If a report is the first final measurement of a change, recordChange returns that change.
func recordChange(w *v1alpha1.WorkloadWhisper, v verdict.Verdict, now time.Time) (measured *v1alpha1.WorkloadChange) {
	if v.LimitCores != nil {
		recordLimitIfChanged(w, *v.LimitCores, now)
	}
	last := verdict.LastChange(w)
	if last == nil {
		return nil
	}

	for _, r := range v.Reports {
		throttled := r.Evidence.ThrottlePercentage
		atLimit := event.SameLimit(last.LimitCores, ptr.Deref(r.Evidence.CPULimitCores, 0))
		if throttled == nil || !atLimit || r.Finding != "" { // The throttling of a finding may include time before the change.
			continue
		}
		if !effect.IsRecorded(last) { // Values from the exporters' records take precedence.
			last.After = effect.PerformanceOf(r.Evidence.Requests, r.Evidence.CPUUsageCores)
		}
		if setThrottling(last, throttled, r.StopSeconds, !r.Interim) {
			measured = last
		}
	}

	return measured
}

// recordEffect stores a measurement from the exporters' records in the last change of the limit. If that is the
// first final measurement of the change, recordEffect returns the change.
func recordEffect(w *v1alpha1.WorkloadWhisper, in verdict.Input) (measured *v1alpha1.WorkloadChange) {
	e := in.Effect
	last := verdict.LastChange(w)
	if e == nil || last == nil || !event.SameLimit(e.LimitCores, last.LimitCores) {
		return nil
	}

	// The last values stay if the run or the tracing has ended.
	after := &last.After
	after.Restarts = e.Restarts
	after.CPUUsageCores = cmp.Or(e.CPUUsageCores, after.CPUUsageCores)
	if e.RequestsPerSecond != nil {
		after.RequestsPerSecond = e.RequestsPerSecond
		after.SlowestRequestsSeconds = e.SlowestRequestsSeconds
	}

	leftToPrometheus := in.Polled && last.InterimPercentage != nil // Prometheus knows all replicas.
	if e.ThrottlePercentage == nil || last.MeasuredPercentage != nil || leftToPrometheus {
		return nil
	}
	if setThrottling(last, e.ThrottlePercentage, e.StopSeconds, e.Final) {
		return last
	}

	return nil
}

// setThrottling stores the throttling at the new limit, and reports whether it is the first final value.
func setThrottling(c *v1alpha1.WorkloadChange, percentage, stopSeconds *float64, final bool) bool {
	if !final {
		c.InterimPercentage = percentage
		return false
	}

	first := c.MeasuredPercentage == nil
	c.InterimPercentage = nil
	c.MeasuredPercentage = percentage
	c.MeasuredStopSeconds = stopSeconds

	return first
}

// performanceAt returns what a finding has stored about a limit, from any source. For each value, the first
// source that has it wins. If no evidence is about that limit, the values after the last change apply.
func performanceAt(w *v1alpha1.WorkloadWhisper, cores float64) v1alpha1.Performance {
	all := []v1alpha1.WorkloadEvidence{w.Spec.Evidence}
	for _, o := range w.Status.Observations {
		if o.Unverified == w.Spec.Unverified {
			all = append(all, o.Evidence)
		}
	}
	all = slices.DeleteFunc(all, func(e v1alpha1.WorkloadEvidence) bool { return !event.SameLimit(cores, ptr.Deref(e.CPULimitCores, 0)) })
	if last := verdict.LastChange(w); last != nil && len(all) == 0 {
		return last.After
	}

	var merged v1alpha1.Performance
	for _, e := range all {
		p := effect.PerformanceOf(e.Requests, e.CPUUsageCores)
		merged.SlowestRequestsSeconds = cmp.Or(merged.SlowestRequestsSeconds, p.SlowestRequestsSeconds)
		merged.RequestsPerSecond = cmp.Or(merged.RequestsPerSecond, p.RequestsPerSecond)
		merged.CPUUsageCores = cmp.Or(merged.CPUUsageCores, p.CPUUsageCores)
		merged.Restarts = cmp.Or(merged.Restarts, e.Restarts)
	}

	return merged
}

// recordLimitIfChanged records a limit change and its predicted throttling, if the given limit differs from the
// last known limit.
func recordLimitIfChanged(w *v1alpha1.WorkloadWhisper, cores float64, now time.Time) {
	before := w.Spec.Evidence
	if before.CPULimitCores == nil || event.SameLimit(cores, *Limit(w)) {
		return
	}

	c := v1alpha1.WorkloadChange{
		ObservedAt: metav1.NewTime(now.UTC().Truncate(time.Second)),
		FromCores:  *Limit(w),
		LimitCores: cores,
	}

	c.Before = performanceAt(w, c.FromCores)
	if event.SameLimit(c.FromCores, *before.CPULimitCores) {
		c.BeforePercentage = before.ThrottlePercentage
	}
	if cores > 0 {
		c.PredictedPercentage = predictThrottling(before, cores)
	}

	w.Status.Changes = append(w.Status.Changes, c)
	excess := max(0, len(w.Status.Changes)-maxChanges)
	w.Status.Changes = w.Status.Changes[excess:]
}

// predictThrottling returns the percentage of throttled periods at a limit, or nil if the evidence does not
// support a prediction. It interpolates between known points. Above the last point, it returns that
// point's percentage as an upper bound.
func predictThrottling(e v1alpha1.WorkloadEvidence, cores float64) *float64 {
	if e.RecommendedIsStep || e.StartupOnly {
		return nil
	}

	points := predictedPoints(e)

	// Without a curve, nothing is known about limits between the current limit and the first
	// predicted point.
	atOrBelowLimit := func(p point) bool { return p.x <= cores }
	hasCurve := len(e.Curve) > 0 && e.NextCPULimitCores == nil
	if !hasCurve && !slices.ContainsFunc(points, atOrBelowLimit) {
		return nil
	}

	maxPercent := 100.0
	if e.CPULimitCores != nil && e.ThrottlePercentage != nil {
		points = append(points, point{*e.CPULimitCores, *e.ThrottlePercentage})
		if cores > *e.CPULimitCores {
			maxPercent = *e.ThrottlePercentage // A higher limit is not expected to throttle more.
		}
	}

	if !slices.ContainsFunc(points, atOrBelowLimit) {
		return nil
	}

	return new(min(interpolate(points, cores), maxPercent))
}

// predictedPoints returns the limits (x) for which the evidence predicts a percentage of throttled
// periods (y).
func predictedPoints(e v1alpha1.WorkloadEvidence) []point {
	var points []point
	for _, p := range e.Curve {
		points = append(points, point{p.LimitCores, p.ThrottlePercentage})
	}

	if e.NeededCPULimitCores != nil && e.BudgetPercentage != nil {
		// The needed limit includes a margin, so the curve may already be below the budget at a
		// lower limit. The prediction must not rise again at the needed limit.
		needed := point{*e.NeededCPULimitCores, *e.BudgetPercentage}
		for _, p := range points {
			if p.x <= needed.x {
				needed.y = min(needed.y, p.y)
			}
		}
		points = append(points, needed)
	}

	if e.NextCPULimitCores != nil {
		points = append(points, point{*e.NextCPULimitCores, 100 * limit.Budget})
	}

	return points
}

// Summary describes the change in a sentence.
func Summary(c v1alpha1.WorkloadChange) string {
	parts := []string{fmt.Sprintf("the CPU limit went from %s to %s", limit.Format(c.FromCores), limit.Format(c.LimitCores))}
	switch {
	case c.LimitCores == 0:
		parts[0] = fmt.Sprintf("the CPU limit of %s was removed", limit.Format(c.FromCores))
	case c.FromCores == 0:
		parts[0] = fmt.Sprintf("a CPU limit of %s was set", limit.Format(c.LimitCores))
	}

	add := func(format string, value *float64, factor float64) {
		if value != nil {
			parts = append(parts, fmt.Sprintf(format, factor*(*value)))
		}
	}

	add("%.1f%% of periods were throttled before", c.BeforePercentage, 1)
	add("the prediction for the new limit was %.1f%%", c.PredictedPercentage, 1)
	add("%.1f%% of periods have been throttled so far", c.InterimPercentage, 1)
	add("%.1f%% of periods are throttled now", c.MeasuredPercentage, 1)
	add("a throttled period loses %.1f ms on average", c.MeasuredStopSeconds, 1000)
	return strings.Join(parts, "; ")
}

// Enough reports whether the final measurement of a change shows that the new limit is high enough.
// It returns false if there is no final measurement yet.
func Enough(c v1alpha1.WorkloadChange) bool {
	var throttled time.Duration
	if c.MeasuredStopSeconds != nil {
		throttled = time.Duration(*c.MeasuredStopSeconds * float64(time.Second))
	}
	return c.MeasuredPercentage != nil && whatif.Enough(*c.MeasuredPercentage/100, throttled)
}
