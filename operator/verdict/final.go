package verdict

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// Throttling hides the demand, so the first recommended limit is usually a step. This file finds the final limit, once a
// workload has run at that step under the load that harmed it.

const (
	// finalMargin lets the load vary without throttling. The measured need already has limit.Margin, and is rounded up.
	finalMargin = 1.1
	// FinalLoad is the factor by which the load behind a final limit may be below the peak's load.
	FinalLoad = 1.2
)

// FinalLimit returns the limit in cores that the last of the changes has shown to be enough, or 0. It is never above the
// limit of that change, and never at or below a limit that did harm.
func FinalLimit(changes []v1alpha1.WorkloadChange) float64 {
	if len(changes) == 0 {
		return 0
	}

	c := changes[len(changes)-1]
	isProven := canHaveFinalLimit(c) && MeetsBudget(c) && harm.IsRepresentative(c) && hasFinalNeed(c)

	// A need within a limit that was too low shows only that the measurement has missed the peak.
	tooLow := HighestRaisedLimit(changes)
	isPlausible := c.NeededCores > tooLow && !event.SameLimit(c.NeededCores, tooLow)
	if !isProven || !isPlausible {
		return 0
	}

	return min(needWithMargin(c), c.LimitCores)
}

func needWithMargin(c v1alpha1.WorkloadChange) float64 {
	return limit.Fine(finalMargin * c.NeededCores)
}

// canHaveFinalLimit reports whether a change applied our own step. Advice to lower any other limit needs a week. The result
// is false after restarts, because the measured need leaves out the start.
func canHaveFinalLimit(c v1alpha1.WorkloadChange) bool {
	wasRaised := c.FromCores > 0 && c.LimitCores > c.FromCores
	isOwnStep := c.RecommendedIsStep && (c.LimitCores < c.RecommendedCores || event.SameLimit(c.LimitCores, c.RecommendedCores))

	return wasRaised && isOwnStep && ptr.Deref(c.Before.Restarts, 0) == 0
}

// AwaitsFinalLimit reports whether a step may still get a lower final limit.
func AwaitsFinalLimit(c v1alpha1.WorkloadChange) bool {
	isMeasured := c.MeasuredPercentage != nil
	mayBeLower := needWithMargin(c) < c.LimitCores && !event.SameLimit(needWithMargin(c), c.LimitCores)

	return canHaveFinalLimit(c) && mayBeLower && (!isMeasured || (MeetsBudget(c) && !hasFinalNeed(c)))
}

// LastFinalLimit returns the final limit of the last step, also after a user has applied it. It returns 0 if there is none.
func LastFinalLimit(changes []v1alpha1.WorkloadChange) float64 {
	for i, c := range slices.Backward(changes) {
		if c.LimitCores > c.FromCores {
			return FinalLimit(changes[:i+1])
		}
	}
	return 0
}

// wasReplaced reports whether a final limit has replaced a recommendation of at least the given cores.
func wasReplaced(changes []v1alpha1.WorkloadChange, cores float64) bool {
	for i, c := range changes {
		isCovered := cores < c.RecommendedCores || event.SameLimit(cores, c.RecommendedCores)
		if isCovered && FinalLimit(changes[:i+1]) > 0 {
			return true
		}
	}
	return false
}

// hasFinalNeed reports whether the need was measured for long enough, and under enough load.
func hasFinalNeed(c v1alpha1.WorkloadChange) bool {
	return c.NeedMeasuredSeconds >= delay.Window.Seconds() && SawFinalLoad(c)
}

// SawFinalLoad reports whether the load after a change was close enough to the peak's load for a final limit.
func SawFinalLoad(c v1alpha1.WorkloadChange) bool {
	return harm.ReachesLoad(harm.LoadOf(c.After), c.PeakLoad, FinalLoad)
}

// HighestRaisedLimit returns the highest limit in cores that was too low, or 0.
func HighestRaisedLimit(changes []v1alpha1.WorkloadChange) (cores float64) {
	for _, c := range changes {
		wasRaised := c.LimitCores > c.FromCores || c.LimitCores == 0
		if wasRaised {
			cores = max(cores, c.FromCores)
		}
	}
	return cores
}

// provenLimit returns the last limit that was enough under a load in the last week, or 0.
func provenLimit(changes []v1alpha1.WorkloadChange, load v1alpha1.Load, now time.Time) float64 {
	for i, c := range slices.Backward(changes) {
		wasEnough := MeetsBudget(c) && harm.IsRepresentative(c) && harm.ReachesLoad(harm.LoadOf(c.After), load, FinalLoad)
		if wasEnough && now.Sub(c.ObservedAt.Time) < history {
			return cmp.Or(FinalLimit(changes[:i+1]), c.LimitCores)
		}
	}
	return 0
}

// HighestLoad returns the highest of each value in the replicas' loads.
func HighestLoad(all []v1alpha1.Replica) (highest v1alpha1.Load) {
	for _, r := range all {
		load := harm.PeakLoadOf(r)
		highest.RequestsPerSecond = max(highest.RequestsPerSecond, load.RequestsPerSecond)
		highest.CPUUsageCores = max(highest.CPUUsageCores, load.CPUUsageCores)
		highest.CappedAtCores = max(highest.CappedAtCores, load.CappedAtCores)
	}
	return highest
}
