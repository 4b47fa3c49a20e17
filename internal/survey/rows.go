package survey

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// Verdict classifies a container. Lower values are worse.
type Verdict int

const (
	// Throttled means that the container was throttled in at least 5% of at least 100 periods.
	Throttled Verdict = iota
	// BrieflyThrottled is like Throttled, but the container ran in too few periods for an estimate.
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
	// backlogShare is a threshold for the share of throttled periods. Above it, work carries over
	// from one period to the next.
	backlogShare = 0.5
	// backlogUsage is the same threshold for the part of the CPU time that those periods account
	// for. It finds short bursts, whose share is low because idle periods follow each burst.
	backlogUsage = 2.0 / 3
)

// Verdict classifies the container.
func (c *Container) Verdict() Verdict {
	if c.Limit == 0 {
		return Unlimited
	}
	recent := c.verdictOf(c.Recent)
	if recent > ThrottledEarlier && c.verdictOf(c.Lifetime) == Throttled {
		return ThrottledEarlier
	}
	return recent
}

func (c *Container) verdictOf(counts *Counts) Verdict {
	switch {
	case counts == nil:
		return Unknown
	case counts.Throttled() == 0:
		return NotThrottled
	case counts.Share() < limit.EstimateMinShare || counts.Throttled() < minThrottledPeriods || c.negligible(counts):
		return SlightlyThrottled
	case counts.Periods < limit.EstimateMinPeriods:
		return BrieflyThrottled
	}
	return Throttled
}

// negligible reports whether the throttling costs almost no time. If the throttled seconds are
// missing, it assumes that each throttled period was throttled for its whole length.
func (c *Container) negligible(counts *Counts) bool {
	usage := counts.Usage()
	if usage == nil {
		return false
	}
	seconds := cmp.Or(counts.allThrottledSeconds(), counts.Throttled()*c.periodLength().Seconds())
	return limit.Negligible(seconds/counts.Seconds, *usage)
}

// allThrottledSeconds returns the throttled time of the container and its pod, or 0 if it is unknown.
func (c *Counts) allThrottledSeconds() float64 {
	if c.ThrottledSeconds == nil {
		return 0
	}
	return *c.ThrottledSeconds + *cmp.Or(c.PodThrottledSeconds, new(0.0))
}

func (c *Container) periodLength() time.Duration { return cmp.Or(c.period, limit.Period) }

// compareCounts orders two measurements of the container, so that the more throttled measurement
// comes first.
func (c *Container) compareCounts(a, b *Counts) int {
	return cmp.Or(cmp.Compare(c.verdictOf(a), c.verdictOf(b)), cmp.Compare(b.Share(), a.Share()))
}

// Estimate returns a limit to try. It returns false if the counters do not justify a limit above
// the current limit.
func (c *Container) Estimate() (limit.Estimate, bool) {
	if c.Verdict() != Throttled {
		return limit.Estimate{}, false
	}
	estimate, ok := limit.Counters{
		Limit: c.Limit, Periods: c.Recent.Periods, ThrottledPeriods: c.Recent.Throttled(),
		ThrottledSeconds: c.Recent.allThrottledSeconds() * limit.Period.Seconds() / c.periodLength().Seconds(),
	}.Estimate(c.NodeCPUs)
	if !ok {
		return limit.Estimate{}, false
	}
	throttledUsage := c.Recent.Throttled() * c.Limit * c.periodLength().Seconds()
	if c.Recent.Share() > backlogShare || c.Recent.CPUSeconds != nil && throttledUsage > backlogUsage**c.Recent.CPUSeconds {
		// A thread that always has work uses a whole CPU if a CPU is free. On a busy node, the
		// thread spends part of each period waiting for a CPU instead of being throttled, so the
		// throttled seconds understate its demand.
		estimate.Cores = max(estimate.Cores, limit.Bounded(c.Limit, 1, c.NodeCPUs).Cores)
	}
	if c.guaranteed {
		estimate.Cores = limit.ForGuaranteed(c.Limit, estimate.Cores, c.NodeCPUs)
	}
	return estimate, estimate.Cores > c.Limit
}

// Row summarizes one container of a workload, over all replicas that have the same CPU limit. A nil
// field means that the value is unknown.
type Row struct {
	Namespace, Container string
	Workload             owner.Workload
	// Limit and Request are in cores, and 0 if they are not set.
	Limit, Request float64
	// Replicas is sorted with the most throttled replica first.
	Replicas []*Container
	// Verdict is the verdict about the most throttled replica.
	Verdict Verdict

	// Share and LifetimeShare are throttle ratios over all measured replicas. Share covers the
	// measured interval, and LifetimeShare covers the time since the containers started.
	Share, LifetimeShare *float64
	// Usage is the average CPU usage of the measured replicas, in cores.
	Usage *float64
	// Estimate is the highest estimate of any replica. It is nil if a Throttled replica has no
	// estimate. In that case, the workload needs more than Limit, but the counters do not show how
	// much more.
	Estimate *limit.Estimate
	// DuringStartup reports that the estimate is partly based on the first minutes after a
	// container's start.
	DuringStartup bool
	// LargeShare reports that the estimate takes up much of a node with many CPUs. See
	// limit.LargeShare.
	LargeShare bool
}

// Rows groups containers by workload, the most throttled first. If the replicas have different
// limits, as during a rollout, each limit gets a separate row.
func Rows(all []*Container) []*Row {
	type key struct {
		namespace, container string
		workload             owner.Workload
		limit                float64
	}
	var rows []*Row
	byKey := map[key]*Row{}
	for _, c := range all {
		k := key{c.Namespace, c.Name, c.Workload, c.Limit}
		if byKey[k] == nil {
			byKey[k] = &Row{Namespace: c.Namespace, Container: c.Name, Workload: c.Workload, Limit: c.Limit, Request: c.Request}
			rows = append(rows, byKey[k])
		}
		byKey[k].Replicas = append(byKey[k].Replicas, c)
	}
	for _, r := range rows {
		r.sum()
		r.estimate()
	}
	slices.SortFunc(rows, func(a, b *Row) int {
		return cmp.Or(cmp.Compare(a.Verdict, b.Verdict), cmp.Compare(b.rank(), a.rank()), cmp.Compare(a.Namespace, b.Namespace),
			cmp.Compare(a.Workload.Name, b.Workload.Name), cmp.Compare(a.Workload.Kind, b.Workload.Kind),
			cmp.Compare(a.Container, b.Container), cmp.Compare(a.Limit, b.Limit))
	})
	return rows
}

// rank orders the rows that have the same verdict.
func (r *Row) rank() float64 {
	if r.Verdict == ThrottledEarlier {
		return *r.LifetimeShare
	}
	return *cmp.Or(r.Share, new(0.0))
}

func (r *Row) sum() {
	share := func(c *Container) float64 { return cmp.Or(c.Recent, &Counts{}).Share() }
	slices.SortFunc(r.Replicas, func(a, b *Container) int {
		return cmp.Or(cmp.Compare(a.Verdict(), b.Verdict()), cmp.Compare(share(b), share(a)), cmp.Compare(a.Pod, b.Pod))
	})
	r.Verdict = r.Replicas[0].Verdict()
	r.Share = r.pooledShare(func(c *Container) *Counts { return c.Recent })
	r.LifetimeShare = r.pooledShare(func(c *Container) *Counts { return c.Lifetime })
	var cores, measured float64
	for _, c := range r.Replicas {
		if c.Recent != nil && c.Recent.Usage() != nil {
			cores, measured = cores+*c.Recent.Usage(), measured+1
		}
	}
	if measured > 0 {
		r.Usage = new(cores / measured)
	}
}

func (r *Row) pooledShare(of func(*Container) *Counts) *float64 {
	var sum Counts
	measured := false
	for _, c := range r.Replicas {
		if counts := of(c); counts != nil {
			sum.Periods, sum.ThrottledPeriods, measured = sum.Periods+counts.Periods, sum.ThrottledPeriods+counts.Throttled(), true
		}
	}
	if !measured {
		return nil
	}
	return new(sum.Share())
}

func (r *Row) estimate() {
	for _, c := range r.Replicas {
		if c.Verdict() != Throttled {
			return // the replicas are sorted, so no later replica is Throttled
		}
		estimate, ok := c.Estimate()
		if !ok {
			r.Estimate, r.DuringStartup, r.LargeShare = nil, false, false
			return
		}
		if r.Estimate == nil || estimate.Cores > r.Estimate.Cores {
			r.Estimate, r.LargeShare = &estimate, limit.LargeShare(estimate.Cores, c.NodeCPUs)
			r.DuringStartup = c.Recent.End.Sub(c.started).Seconds()-c.Recent.Seconds < limit.Startup.Seconds()
		}
	}
}
