package survey

import (
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// CheaperFixes returns the alternatives to a higher limit that the counters of the throttled replicas support.
func (r *Row) CheaperFixes() cheaper.List {
	var fixes cheaper.List
	for _, c := range r.Replicas {
		if c.isPodSum || !c.Verdict().Listed() {
			continue
		}

		known := cheaper.Evidence{Limit: c.Limit, ReadyCPUs: c.readyCPUs(c.decidingCounts())}
		known.RecentUsage, known.EarlierUsage = c.recentAndEarlierUsage()
		fixes = fixes.With(known.Fixes()...)
	}

	return fixes
}

// readyCPUs returns the number of CPUs on which a throttled container's threads were ready to run in
// throttled periods. Without the throttled seconds, the result is the limit.
func (c *Container) readyCPUs(counts *Counts) float64 {
	// The container and its pod can throttle a thread at the same time. In the sum, one thread would look like two.
	seconds := max(orZero(counts.ThrottledSeconds), orZero(counts.PodThrottledSeconds))

	// limit.Counters assumes the default CPU period, so the seconds are scaled to that period.
	cpus := limit.Counters{
		Limit:            c.Limit,
		ThrottledPeriods: counts.Throttled(),
		ThrottledSeconds: seconds * limit.Period.Seconds() / c.periodLength().Seconds(),
	}.Wanted()

	if c.NodeCPUs > 0 {
		return min(cpus, float64(c.NodeCPUs))
	}
	return cpus
}

// recentAndEarlierUsage returns the usage in the latest measurement, and the average usage from the container's
// start until that measurement. The earlier usage is nil if it is unknown. It is also nil for batch work,
// which normally uses all the CPU time that it gets.
func (c *Container) recentAndEarlierUsage() (recent float64, earlier *float64) {
	latest := c.Recent
	if c.fromHistory {
		latest = c.lastHour
	}

	hasUsage := func(counts *Counts) bool { return counts != nil && counts.Usage() != nil && counts.EarlierPod == "" }
	if !hasUsage(latest) || !hasUsage(c.Lifetime) || !c.pod.alwaysRestarts {
		return 0, nil
	}

	seconds := c.Lifetime.Seconds - latest.Seconds
	cpuSeconds := *c.Lifetime.CPUSeconds - *latest.CPUSeconds
	if seconds < cheaper.MinEarlier.Seconds() || cpuSeconds < 0 {
		return 0, nil
	}

	return *latest.Usage(), new(cpuSeconds / seconds)
}
