package survey

import (
	"cmp"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// Verdict classifies a container. Lower values are worse.
type Verdict int

const (
	// Throttled means that the container was throttled in at least 5% of at least 100 periods.
	Throttled Verdict = iota
	// BrieflyThrottled is like Throttled, but the container ran in fewer periods.
	BrieflyThrottled
	// ThrottledEarlier means that the counters since the container's start show significant
	// throttling, but the measured interval does not.
	ThrottledEarlier
	// SlightlyThrottled means that the throttling is under 5% of periods, or costs almost no time.
	SlightlyThrottled
	// NotThrottled means that no period of the measurement was throttled.
	NotThrottled
	// Unknown means that the container was not measured.
	Unknown
	// Unlimited means that the container has no CPU limit.
	Unlimited
)

// String returns the name that appears in the plugin's JSON output.
func (v Verdict) String() string {
	return [...]string{"Throttled", "BrieflyThrottled", "ThrottledEarlier", "SlightlyThrottled", "NotThrottled", "Unknown", "Unlimited"}[v]
}

// Listed reports whether the verdict deserves a row in the list of throttled workloads.
func (v Verdict) Listed() bool { return v <= ThrottledEarlier }

const (
	// minThrottledPeriods keeps nearly idle containers off the list. Their throttle ratio can be
	// high although they ran in only a few periods.
	minThrottledPeriods = 10
	// Work carries over from one period to the next if more than limit.CarryOverShare of the periods are
	// throttled, or if those periods account for more than backlogUsage of the CPU time. The second
	// condition finds short bursts, whose share is low because the kernel counts up to two idle
	// periods after each burst.
	backlogUsage = 2.0 / 3
	// saturatedUsage is the part of its quota above which a cgroup is assumed to be throttled.
	saturatedUsage = 0.9
)

// Verdict classifies the container.
func (c *Container) Verdict() Verdict {
	verdict, _ := c.decideVerdict()
	return verdict
}

// decideVerdict classifies the container. sinceStart reports that the verdict is based on c.Lifetime instead of
// c.Recent.
func (c *Container) decideVerdict() (verdict Verdict, sinceStart bool) {
	if c.Limit == 0 {
		return Unlimited, false
	}

	recent := c.verdictOf(c.Recent)
	lifetime := c.verdictOf(c.Lifetime)
	tooFewPeriods := c.Recent != nil && c.Recent.Periods < limit.EstimateMinPeriods && c.Recent.Share() >= limit.EstimateMinShare
	inconclusive := c.Recent == nil || c.restarting || tooFewPeriods

	switch {
	case recent == Throttled:
		return Throttled, false
	case inconclusive && lifetime.Listed():
		return lifetime, true
	case !recent.Listed() && lifetime == Throttled:
		return ThrottledEarlier, true
	}

	return recent, false
}

// decidingCounts returns the counts on which the verdict is based.
func (c *Container) decidingCounts() *Counts {
	if _, sinceStart := c.decideVerdict(); sinceStart {
		return c.Lifetime
	}
	return c.Recent
}

// verdictOf classifies one measurement, which may be nil.
func (c *Container) verdictOf(counts *Counts) Verdict {
	if counts == nil {
		return Unknown
	}

	if !c.isSaturated(counts) {
		if counts.Throttled() == 0 {
			return NotThrottled
		}

		isRare := counts.Share() < limit.EstimateMinShare || counts.Throttled() < minThrottledPeriods
		if isRare || c.isNegligible(counts) {
			return SlightlyThrottled
		}
	}

	if counts.Periods < limit.EstimateMinPeriods {
		return BrieflyThrottled
	}

	return Throttled
}

// isSaturated reports whether a pod used nearly all of its quota whenever it ran. Its cgroup can then
// count almost no throttling, because the container's cgroup always runs out first.
func (c *Container) isSaturated(counts *Counts) bool {
	enoughPeriods := counts.Periods >= limit.EstimateMinPeriods
	usedQuota := orZero(counts.CPUSeconds) >= saturatedUsage*c.quotaSeconds(counts.Periods)

	return counts.PodOnly && enoughPeriods && counts.Throttled() > 0 && usedQuota
}

// isNegligible reports whether the throttling costs almost no time. If the throttled seconds are
// missing, it assumes that each throttled period was throttled for its whole length.
func (c *Container) isNegligible(counts *Counts) bool {
	usage := counts.Usage()
	if usage == nil {
		return false
	}

	seconds := cmp.Or(counts.allThrottledSeconds(), counts.Throttled()*c.periodLength().Seconds())
	return limit.Negligible(seconds/counts.Seconds, *usage)
}

func (c *Container) periodLength() time.Duration { return cmp.Or(c.period, limit.Period) }

// quotaSeconds returns the CPU time that the limit allows in some periods.
func (c *Container) quotaSeconds(periods float64) float64 {
	return periods * c.Limit * c.periodLength().Seconds()
}

// pickWorse returns the more throttled of two measurements of the container. Both may be nil.
func (c *Container) pickWorse(a, b *Counts) *Counts {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}

	// A lower verdict is worse, and so is a higher share. A negative result means that a is worse.
	byVerdict := cmp.Compare(c.verdictOf(a), c.verdictOf(b))
	byShare := cmp.Compare(b.Share(), a.Share())
	if cmp.Or(byVerdict, byShare) <= 0 {
		return a
	}
	return b
}

// Estimate returns a limit to try. It returns false if the counters do not justify a limit above
// the current limit.
func (c *Container) Estimate() (limit.Estimate, bool) {
	estimate := c.estimateFrom(c.Recent)
	if _, sinceStart := c.decideVerdict(); sinceStart {
		if other := c.estimateFrom(c.Lifetime); other.Cores > estimate.Cores {
			estimate = other
		}
	}
	return c.keepIncrease(estimate)
}

// estimateFromPeriods returns a limit to try for a throttled container whose throttled seconds are missing.
func (c *Container) estimateFromPeriods() (limit.Estimate, bool) {
	counts := c.decidingCounts()
	if counts.ThrottledSeconds != nil {
		return limit.Estimate{}, false
	}

	known := limit.Counters{Limit: c.Limit, Periods: counts.Periods, ThrottledPeriods: counts.Throttled()}
	return c.keepIncrease(known.NextLimit(c.NodeCPUs))
}

// keepIncrease returns false if the estimate is no increase.
func (c *Container) keepIncrease(estimate limit.Estimate) (limit.Estimate, bool) {
	if estimate.Cores <= c.Limit {
		return limit.Estimate{}, false
	}
	return estimate, true
}

// estimateFrom returns the zero value if the counts are not sufficient for an estimate.
func (c *Container) estimateFrom(counts *Counts) limit.Estimate {
	if !c.verdictOf(counts).Listed() {
		return limit.Estimate{}
	}

	// The verdict has judged the number of periods, and the formula needs only their proportions.
	// The formula assumes the default CPU period, so the seconds are also scaled to that period.
	scale := limit.EstimateMinPeriods / counts.Periods
	estimate, ok := limit.Counters{
		Limit:            c.Limit,
		Periods:          limit.EstimateMinPeriods,
		ThrottledPeriods: scale * counts.Throttled(),
		ThrottledSeconds: scale * counts.allThrottledSeconds() * limit.Period.Seconds() / c.periodLength().Seconds(),
	}.Estimate(c.NodeCPUs)

	// The sum counts the time twice in which the container and its pod are both throttled.
	const busyThreadCores = 1
	if counts.PodThrottledSeconds != nil && limit.BusyCPUs(c.readyCPUs(counts)) == busyThreadCores {
		estimate.Cores = min(estimate.Cores, busyThreadCores)
	}

	// A thread that always has work uses a whole CPU if a CPU is free. On a busy node, the thread
	// spends part of each period waiting for a CPU instead of being throttled, so the throttled
	// seconds understate its demand. A container that is killed early never shows its full demand.
	mostPeriodsThrottled := counts.Share() > limit.CarryOverShare
	mostUsageThrottled := counts.CPUSeconds != nil && c.quotaSeconds(counts.Throttled()) > backlogUsage*(*counts.CPUSeconds)
	hasBacklog := ok && (mostPeriodsThrottled || mostUsageThrottled)
	if hasBacklog || c.restarting || c.isSaturated(counts) {
		estimate.Cores = max(estimate.Cores, limit.Bounded(c.Limit, busyThreadCores, c.NodeCPUs).Cores)
	}

	return estimate
}
