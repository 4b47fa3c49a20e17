package harm

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// One record holds a peak: the replica that was worst off, with its harm, its limit, its load and its need.

const (
	// spacing is the time in which records belong to the same peak.
	spacing = time.Hour
	// MaxPeaks is the maximum in the CRD.
	MaxPeaks = 32
)

// PeakTime returns when a peak was last measured.
func PeakTime(p v1alpha1.Replica) time.Time {
	if !IsPast(p.Impact) {
		return time.Time{}
	}
	return p.Impact.LastSeen.Time
}

// CountingPeaks returns the peaks that count at the current limit. If that limit is nil (unknown), all peaks count.
func CountingPeaks(all []v1alpha1.Replica, currentCores *float64) []v1alpha1.Replica {
	return slices.DeleteFunc(slices.Clone(all), func(p v1alpha1.Replica) bool {
		return currentCores != nil && !PeakCounts(p.LimitCores, *currentCores)
	})
}

// WorstPeak returns the peak with the worst harm or queued work, or nil. Of equal peaks, it returns the latest.
func WorstPeak(all []v1alpha1.Replica) *v1alpha1.Replica {
	harmful := slices.DeleteFunc(slices.Clone(all), func(p v1alpha1.Replica) bool { return !Matters(p.Impact) })
	if len(harmful) == 0 {
		return nil
	}

	slices.Reverse(harmful)
	return new(WorstReplica(harmful))
}

// RecentPeaks returns the peaks that are still remembered, the oldest first.
func RecentPeaks(all []v1alpha1.Replica, now time.Time) []v1alpha1.Replica {
	recent := slices.DeleteFunc(slices.Clone(all), func(p v1alpha1.Replica) bool { return now.Sub(PeakTime(p)) >= PeakMemory })
	slices.SortStableFunc(recent, func(a, b v1alpha1.Replica) int { return PeakTime(a).Compare(PeakTime(b)) })
	return recent
}

// PrunePeaks drops the peaks that add nothing to a later peak, to the current replica, or to the previous record of
// the same peak. The peaks must be sorted by time. current may be nil.
func PrunePeaks(peaks []v1alpha1.Replica, current *v1alpha1.Replica) (kept []v1alpha1.Replica) {
	all := slices.Clone(peaks)
	if current != nil {
		all = append(all, *current)
	}

	for i, p := range peaks {
		if current != nil && replacesStep(*current, p) {
			p.NeededCPULimitCores = current.NeededCPULimitCores
			p.RecommendedIsStep = false
		}

		surpasses := func(later v1alpha1.Replica) bool { return CompareReplicas(later, p) <= 0 && needsAsMuch(later, p) }
		isSurpassed := slices.ContainsFunc(ReplicasAtLimit(all[i+1:], p.LimitCores), surpasses)
		if !isSurpassed && !RepeatsPeak(p, kept) {
			kept = append(kept, p)
		}
	}

	return kept[max(0, len(kept)-MaxPeaks):]
}

// RepeatsPeak reports whether a record adds nothing to an earlier record of the same peak.
func RepeatsPeak(p v1alpha1.Replica, earlier []v1alpha1.Replica) bool {
	return slices.ContainsFunc(ReplicasAtLimit(earlier, p.LimitCores), func(e v1alpha1.Replica) bool {
		return PeakTime(p).Sub(PeakTime(e)) < spacing && CompareReplicas(e, p) <= 0 && needsAsMuch(e, p)
	})
}

// PeakEndedAt returns the record of a replica that was last measured at the given time. The replica must have an impact.
func PeakEndedAt(r v1alpha1.Replica, at time.Time) v1alpha1.Replica {
	r.PeriodSeconds = nil // The window no longer ends now.
	r.Impact = r.Impact.DeepCopy()
	r.Impact.LastSeen = new(metav1.NewTime(at))
	return r
}

// PeakSilentSince is like PeakEndedAt, for a replica whose reports stopped while its impact continued.
func PeakSilentSince(r v1alpha1.Replica, lastReport time.Time) v1alpha1.Replica {
	r = PeakEndedAt(r, lastReport)
	r.Impact.SourceSilent = true
	return r
}

// needsAsMuch reports whether a demands as much of a new limit as b. A capped load demands a proof above the cap.
func needsAsMuch(a, b v1alpha1.Replica) bool {
	keepsTheCap := PeakLoadOf(a).CappedAtCores >= PeakLoadOf(b).CappedAtCores
	return keepsTheCap && a.NeededCPULimitCores >= b.NeededCPULimitCores
}

// replacesStep reports whether a replica has a measured need under the load for which a peak had only a step. If
// the limit capped that load, no later load is known to be the same. If the load is unknown, as in a crash loop,
// only a replica that is harmed too stands for the peak.
func replacesStep(current, p v1alpha1.Replica) bool {
	isMeasured := current.NeededCPULimitCores > 0 && !current.RecommendedIsStep
	load := PeakLoadOf(p)
	hasSameLoad := load.CappedAtCores == 0 && ReachesLoad(LoadOf(current.Performance), load, SameLoad)
	if load == (v1alpha1.Load{}) {
		hasSameLoad = IsHarm(current.Impact)
	}

	return p.RecommendedIsStep && isMeasured && hasSameLoad
}

// HoldsPastHarm reports whether a finding keeps harm that has ended, because it is about a service or a pod without a
// workload. Such a finding is shown even if it is resolved. For other pods, the workload's finding keeps the peaks.
func HoldsPastHarm(k *v1alpha1.KernelWhisper) bool {
	return k.Status.Peak != nil && IsPast(k.Status.Impact) && k.Ref().IsPod()
}
