package verdict

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/replica"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	// Memory is how long a finding remembers a peak.
	Memory = 24 * time.Hour
	// peakSpacing is the shortest time between two stored peaks at one limit.
	peakSpacing = time.Hour
	// maxPeaks is the maximum in the CRD.
	maxPeaks = 32
)

// recallPeaks returns the peaks of the last day, the oldest first. They include the replica that the
// finding has shown until now, because its values may be about to change.
func (in Input) recallPeaks(observed []v1alpha1.Observation) (peaks []v1alpha1.Replica) {
	isVerified := func(o v1alpha1.Observation) bool { return !o.Unverified }
	needsVerified := slices.ContainsFunc(observed, isVerified)

	if w := in.Previous; w != nil && (!w.Spec.Unverified || !needsVerified) {
		peaks = slices.Clone(w.Status.Peaks)
		shown := replica.Row(w)
		wasCurrent := shown.Impact != nil && !impact.IsPast(shown.Impact)
		if wasCurrent && replica.IsAffected(shown) && !w.Spec.Evidence.StartupOnly {
			shown.PeriodSeconds = nil // The window no longer ends now.
			shown.Impact = shown.Impact.DeepCopy()
			shown.Impact.LastSeen = new(in.lastWatchedAt())
			peaks = append(peaks, shown)
		}
	}

	for _, o := range observed {
		if impact.IsPast(o.Evidence.PastImpact) && !o.Evidence.StartupOnly {
			peaks = addMissedPeak(peaks, o)
		}
	}

	peaks = slices.DeleteFunc(peaks, func(p v1alpha1.Replica) bool { return in.Now.Sub(timeOf(p)) >= Memory })
	slices.SortStableFunc(peaks, func(a, b v1alpha1.Replica) int { return timeOf(a).Compare(timeOf(b)) })

	return peaks
}

// lastWatchedAt returns the last time at which the stored finding is known to have been right. That is
// now, unless no source has renewed its report, as while the operator was not running.
func (in Input) lastWatchedAt() metav1.Time {
	var last metav1.Time
	for _, o := range Observations(in.Previous) {
		if last.Before(&o.ObservedAt) {
			last = o.ObservedAt
		}
	}

	if in.Now.Sub(last.Time) > renewAfter+grace {
		return last
	}
	return metav1.NewTime(in.Now)
}

// addMissedPeak adds the past harm that a source reports, unless a similar or worse peak is known. The
// source has no other values from that time, so they come from a known peak of the same hour.
func addMissedPeak(peaks []v1alpha1.Replica, o v1alpha1.Observation) []v1alpha1.Replica {
	past := o.Evidence.PastImpact

	// The rules attribute all harm to the lowest limit, even the harm to a canary.
	explainsHarm := func(p v1alpha1.Replica) bool {
		return p.LimitCores > limitOf(o) && !impact.IsClearlyWorse(past, p.Impact) && past.LastSeen.Sub(timeOf(p)) < peakSpacing
	}
	if slices.ContainsFunc(peaks, explainsHarm) {
		return peaks
	}

	missed := v1alpha1.Replica{LimitCores: limitOf(o)}
	for _, p := range replica.AtLimit(peaks, limitOf(o)) {
		if !impact.IsClearlyWorse(past, p.Impact) {
			return peaks
		}
		if impact.IsHarm(p.Impact) && timeOf(p).Sub(past.LastSeen.Time).Abs() < peakSpacing {
			missed = p
		}
	}
	missed.Impact = past

	return append(peaks, missed)
}

func timeOf(peak v1alpha1.Replica) time.Time {
	if !impact.IsPast(peak.Impact) {
		return time.Time{}
	}
	return peak.Impact.LastSeen.Time
}

// peaksToStore drops the peaks that can never again be the worst of the last day. shown may be nil.
func (s state) peaksToStore(shown *v1alpha1.Replica) (kept []v1alpha1.Replica) {
	all := slices.Clone(s.peaks)
	if shown != nil && !impact.IsPast(shown.Impact) {
		all = append(all, *shown)
	}

	for i, p := range s.peaks {
		isAsBad := func(later v1alpha1.Replica) bool { return replica.Compare(later, p) <= 0 }
		isClose := func(earlier v1alpha1.Replica) bool { return timeOf(p).Sub(timeOf(earlier)) < peakSpacing }

		isSurpassed := slices.ContainsFunc(replica.AtLimit(all[i+1:], p.LimitCores), isAsBad)
		trailsWorsePeak := slices.ContainsFunc(replica.AtLimit(kept, p.LimitCores), isClose)
		if !isSurpassed && !trailsWorsePeak {
			kept = append(kept, p)
		}
	}

	return kept[max(0, len(kept)-maxPeaks):]
}

// pastHarm returns the peaks that show harm or queued work at a current limit.
func (s state) pastHarm() []v1alpha1.Replica {
	return slices.DeleteFunc(slices.Clone(s.peaks), func(p v1alpha1.Replica) bool {
		return !impact.Matters(p.Impact) || !s.isCurrentLimit(p.LimitCores)
	})
}

// remembersHarm reports whether any limit caused harm in the last day. A rollback makes that harm count again.
func (s state) remembersHarm() bool {
	return slices.ContainsFunc(s.peaks, func(p v1alpha1.Replica) bool { return impact.Matters(p.Impact) })
}
