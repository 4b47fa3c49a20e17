package summary

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// takeLimit sets the fields about the CPU limit. It starts with the workload's finding, which a pod's finding
// may overwrite in fallBackToPods. The other findings of pods then fill the gaps.
func (s *Summary) takeLimit() {
	if s.Workload != nil {
		s.takeWorkload(s.Workload)
	}

	throttled := s.activeFindings(Throttling)
	fallback := s.fallBackToPods()
	if fallback == nil && s.Finding != "" {
		s.takeRowOfHarmedPod()
	}
	if s.Workload == nil {
		throttled = slices.DeleteFunc(throttled, func(k *v1alpha1.KernelWhisper) bool { return k == fallback }) // s.Insights already describes this pod.
	}

	for _, k := range throttled {
		s.Whispers = append(s.Whispers, describePod(k))
	}
	for _, k := range s.PodFindings {
		s.fillGapsFromPod(k)
	}
	if s.Workload == nil {
		s.takeResize()
	}

	if s.Finding != "" {
		own := slices.DeleteFunc(s.activeFindings(Throttling), func(k *v1alpha1.KernelWhisper) bool {
			return k.Spec.ContainerName != s.Container
		})
		s.Neighbours = Neighbours(own)
		if s.Finding != PodsThrottled {
			s.Trend = Trend(s.ThrottlePercentage, own)
		}
	}
}

// limitOf returns the CPU limit with which a pod ran, in cores. It returns 0 if that is unknown.
func limitOf(k *v1alpha1.KernelWhisper) float64 {
	e := &k.Spec.Evidence
	atRestart := evidence.DecodeRestart(e.Values).CPULimit
	return evidence.Optional(e.CPULimitCores).Else(atRestart).Or(0)
}

// recommendedMillicores returns the CPU limit that a pod's finding recommends, in millicores, or 0.
func recommendedMillicores(k *v1alpha1.KernelWhisper) int64 {
	d, _ := k.Status.Decision()
	return d.Millicores
}

// phaseBeganAt returns when a finding entered its current phase, or the zero time.
func phaseBeganAt(st v1alpha1.FindingStatus) time.Time {
	if c := meta.FindStatusCondition(st.Conditions, v1alpha1.ConditionActive); c != nil {
		return c.LastTransitionTime.Time
	}
	if st.FirstSeen != nil && st.Phase != v1alpha1.Resolved {
		return st.FirstSeen.Time
	}
	return time.Time{}
}

// takeWorkload copies the workload's finding into the summary. It drops or replaces the values that
// were measured before a change of the limit.
func (s *Summary) takeWorkload(w *v1alpha1.WorkloadWhisper) {
	s.takeEvidence(w.Spec.Evidence)
	s.measured = s.measuredAt(w)
	s.Unverified = w.Spec.Unverified
	s.Changes = w.Status.Changes
	s.resolved = w.Status.Phase != v1alpha1.Active
	if s.resolved { // The advice was either followed, or is out of date.
		s.DelayLowerBoundSeconds = nil
	} else {
		s.Insights = WorkloadInsights(w, s.measured)
		s.Patch = w.Status.Patch
		s.severity = w.Spec.Severity
		s.takeAdvice(string(w.Spec.Finding), w.Status.FindingStatus)
		s.whyNoLimit = w.Status.Withheld
		if w.Spec.DetectedAt != nil {
			s.Since = &w.Spec.DetectedAt.Time
		}
	}

	s.takeRow(harm.CurrentRow(w))
	s.takePeak(w)
	if n := len(s.Changes); n > 0 && s.resolved && workload.Enough(s.Changes[n-1]) && s.LimitCores != nil {
		s.NeededLimitCores = new(cmp.Or(verdict.FinalLimit(s.Changes), *s.LimitCores))
		s.Step = false
	}
	if workload.OffersFinalLimit(w) {
		s.ReplaceAdvice(w.Status)
	}
}

// takeRow sets the limit, and the values that were measured at that limit.
func (s *Summary) takeRow(r v1alpha1.Replica) {
	if !event.SameLimit(r.LimitCores, ptr.Deref(s.LimitCores, 0)) || s.IsResizedInPlace() {
		s.DelayLowerBoundSeconds = nil
	}
	if r.LimitCores == 0 {
		s.Curve = nil
	}

	s.LimitCores = harm.LimitOf(r)
	s.ThrottlePercentage = r.ThrottlePercentage
	s.UsageCores = r.CPUUsageCores
	s.window = r.PeriodSeconds
}

// takePeak sets the replica that is worst off now, and the worst peak that still counts.
func (s *Summary) takePeak(w *v1alpha1.WorkloadWhisper) {
	s.WorstReplica = w.Status.WorstReplica
	if harm.ShowsPeak(w) {
		s.WorstReplica = w.Status.CurrentReplica
		s.PeakReplica = w.Status.WorstReplica
		s.DelayLowerBoundSeconds = nil
		return
	}

	worst := harm.WorstPeak(harm.CountingPeaks(w.Status.Peaks, w.Status.LimitCores))
	if harm.IsCurrentCost(w.Status.Impact) {
		s.takeWorsePeak(worst, w.Status.Impact)
	}
}

// takeWorsePeak shows a peak, which may be nil, only if it was clearly worse than the current impact.
func (s *Summary) takeWorsePeak(p *v1alpha1.Replica, current *v1alpha1.Impact) {
	s.PeakReplica = nil
	s.Peak = nil
	if p != nil && harm.IsClearlyWorse(p.Impact, current) {
		s.PeakReplica = p
		s.Peak = p.Impact
	}
}

// row returns the values that the text shows beside the impact. If the harm has ended, they are from its peak.
func (s *Summary) row() v1alpha1.Replica {
	if p := s.PeakReplica; p != nil && s.Peak == nil && p.ThrottlePercentage != nil {
		return *p
	}

	r := ptr.Deref(s.WorstReplica, v1alpha1.Replica{})
	r.LimitCores = ptr.Deref(s.LimitCores, 0)
	r.ThrottlePercentage = s.ThrottlePercentage
	r.CPUUsageCores = s.UsageCores
	r.PeriodSeconds = s.window

	return r
}

// takeEvidence copies a workload's metrics into the summary, and computes the excess of the CPU requests.
func (s *Summary) takeEvidence(e v1alpha1.WorkloadEvidence) {
	s.LimitCores = e.CPULimitCores
	s.NeededLimitCores = e.NeededCPULimitCores
	s.RequestCores = e.CPURequestCores
	s.Step = e.RecommendedIsStep
	s.latencySensitive = e.LatencySensitive
	s.Curve = v1alpha1.WithPresent(e.Curve, e.ThrottlePercentage, e.CPULimitCores)
	s.DelayLowerBoundSeconds = e.ThrottleDelayLowerBoundSeconds

	if s.Container == "" { // The empty name stands for a pod-level limit.
		s.PodLimit = cmp.Or(e.PodLimit, &v1alpha1.PodLimit{})
	}
	if ptr.Deref(e.ObservedHours, 0) >= workload.Day {
		s.NeededRequestCores = e.NeededCPURequestCores
	}
	if e.Replicas != nil {
		s.Replicas = new(float64(*e.Replicas))
	}

	if need := cmp.Or(s.NeededRequestCores, s.NeededLimitCores); s.RequestCores != nil && need != nil {
		excessPerReplica := max(0, *s.RequestCores-*need)
		s.NeedlessCores = new(ptr.Deref(s.Replicas, 1) * excessPerReplica)
	}
}

// takeAdvice copies a finding's recommendations and times. finding is its kind, such as PodsThrottled.
func (s *Summary) takeAdvice(finding string, st v1alpha1.FindingStatus) {
	s.Finding = finding
	s.Recommendations = st.Recommendations
	s.SetTo = ptr.Deref(s.Advice(), v1alpha1.Recommendation{}).SuggestedValue
	s.Since, s.Updated = findingTimes(st)
}

// findingTimes returns when a finding began, and when it was last updated.
func findingTimes(st v1alpha1.FindingStatus) (since, updated *time.Time) {
	if t := phaseBeganAt(st); !t.IsZero() {
		since = &t
	}
	if st.LastSeen != nil {
		updated = &st.LastSeen.Time
	}
	return since, updated
}

// fillGapsFromPod adds the values that only a pod's finding has.
func (s *Summary) fillGapsFromPod(k *v1alpha1.KernelWhisper) {
	e := &k.Spec.Evidence
	// The names differ if the finding's container inherits a pod-level limit.
	podLimitApplies := s.Container != k.Spec.ContainerName || e.PodLimit != nil
	if podLimitApplies {
		s.PodLimit = cmp.Or(s.PodLimit, &v1alpha1.PodLimit{})
	}
	if IsOver(k) || s.resolved || s.IsResizedInPlace() {
		return
	}

	if cores := limitOf(k); cores > 0 && s.LimitCores == nil && s.Workload == nil {
		s.LimitCores = &cores
	}
	if s.hasCurrentLimit(k) && s.Container == k.Spec.ContainerName {
		s.UsageCores = cmp.Or(s.UsageCores, e.ActualCPUCores)

		supportsAdvice := s.NeededLimitCores != nil && ptr.Equal(e.RecommendedCPULimitCores, s.NeededLimitCores)
		if supportsAdvice && len(s.Curve) == 0 {
			s.takeCurve(e)
		}
	}
	if s.hasCurrentLimit(k) && e.ThrottledRequestsPercent == nil { // A measured delay is better than a lower bound.
		s.DelayLowerBoundSeconds = cmp.Or(s.DelayLowerBoundSeconds, e.ThrottleDelayLowerBoundSeconds)
	}

	if e.PodLimit != nil && s.PodLimit.Busiest == "" {
		s.PodLimit = e.PodLimit
		for _, insight := range advice.PodLimitInsights(e.PodLimit) {
			if !slices.Contains(s.Insights, insight) {
				s.Insights = append(slices.Clone(s.Insights), insight)
			}
		}
	}
}

func describePod(k *v1alpha1.KernelWhisper) string {
	line := k.Spec.PodName
	e := &k.Spec.Evidence
	if e.ThrottlePercentage != nil {
		line += fmt.Sprintf(" is throttled in %.1f%% of periods", *e.ThrottlePercentage)
		if e.PeriodSeconds != nil {
			line += " " + window{*e.PeriodSeconds, k.Status.LastSeen}.String()
		}
	}
	return line
}
