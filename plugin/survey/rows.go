package survey

import (
	"cmp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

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
	// Restarts counts the restarts of all replicas.
	Restarts int
	// Restarting reports that a throttled replica is in a crash loop, or restarted during the
	// measurement.
	Restarting bool
	// PodOnly reports that a throttled replica has counters only in its pod's cgroup, so the
	// throttling is a lower bound.
	PodOnly bool
	// Summed reports that the row stands for all containers of a pod, and that Limit is the sum of
	// their limits.
	Summed bool
	// ShortHistory reports that no replica has data for [ShortHistory] in Prometheus.
	ShortHistory bool

	// Estimate is the highest estimate of any replica with the row's verdict. It is nil if such a
	// replica has no estimate. In that case, the workload needs more than Limit, but the counters
	// do not show how much more.
	Estimate *limit.Estimate
	// FirstStep is a limit to try if there is no estimate because the throttled seconds are missing.
	FirstStep *float64
	Caveats
}

// Caveats qualifies an estimate.
type Caveats struct {
	// SinceStart reports that the estimate uses the counters since a container's start.
	SinceStart bool
	// DuringStartup reports that the estimate is partly based on the first minutes after a
	// container's start.
	DuringStartup bool
	// LargeShare reports that the estimate takes up much of a node with many CPUs. See
	// limit.LargeShare.
	LargeShare bool
	// RequestEqualsLimit reports that a new limit changes either the request or the QoS class.
	RequestEqualsLimit bool
	// AbovePodLimit reports that the estimate exceeds the pod-level limit.
	AbovePodLimit bool
	// AboveNode reports that the node cannot allocate the estimate. NodeUnknown reports that this
	// could not be checked.
	AboveNode, NodeUnknown bool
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
	for _, c := range withPodSums(all) {
		// The sum of a pod's containers gets a row only if it shows significant throttling.
		if c.isPodSum && !c.Verdict().Listed() {
			continue
		}

		k := key{c.Namespace, c.Name, c.Workload, c.Limit}
		if byKey[k] == nil {
			byKey[k] = &Row{
				Namespace: c.Namespace,
				Container: c.Name,
				Workload:  c.Workload,
				Limit:     c.Limit,
				Request:   c.Request,
				Summed:    c.isPodSum,
			}

			rows = append(rows, byKey[k])
		}

		byKey[k].Replicas = append(byKey[k].Replicas, c)
	}

	for _, r := range rows {
		r.aggregateReplicas()
		r.estimateLimit()
	}

	slices.SortFunc(rows, compareRows)
	return rows
}

// compareRows puts the most throttled row first, and orders equal rows by name.
func compareRows(a, b *Row) int {
	return cmp.Or(
		cmp.Compare(a.severityClass(), b.severityClass()),
		cmp.Compare(b.rankInClass(), a.rankInClass()),
		cmp.Compare(a.Namespace, b.Namespace),
		cmp.Compare(a.Workload.Name, b.Workload.Name),
		cmp.Compare(a.Workload.Kind, b.Workload.Kind),
		cmp.Compare(a.Container, b.Container),
		cmp.Compare(a.Limit, b.Limit),
	)
}

// MoveBatchLast moves the pods that run to completion to the end, unless they are restarting. Their
// throttling is often the highest, but no request waits for them.
func MoveBatchLast(rows []*Row) {
	var first, last []*Row
	for _, r := range rows {
		runsToCompletion := !r.Replicas[0].pod.alwaysRestarts
		if r.Restarting || !runsToCompletion {
			first = append(first, r)
		} else {
			last = append(last, r)
		}
	}

	copy(rows, slices.Concat(first, last))
}

// severityClass returns the row's sort key. A lower value is more severe.
func (r *Row) severityClass() Verdict {
	if r.Restarting {
		const worseThanAnyVerdict = Throttled - 1 // Throttled is the lowest verdict.
		return worseThanAnyVerdict
	}
	return r.Verdict
}

// rankInClass returns the share of throttled periods, which orders the rows of one severityClass.
func (r *Row) rankInClass() float64 {
	if r.Verdict == ThrottledEarlier {
		return *r.LifetimeShare
	}
	return orZero(cmp.Or(r.Share, r.LifetimeShare))
}

// aggregateReplicas sorts the replicas, and computes the row's measurements from them.
func (r *Row) aggregateReplicas() {
	share := func(c *Container) float64 { return cmp.Or(c.Recent, &Counts{}).Share() }
	slices.SortFunc(r.Replicas, func(a, b *Container) int {
		return cmp.Or(cmp.Compare(a.Verdict(), b.Verdict()), cmp.Compare(share(b), share(a)), cmp.Compare(a.Pod, b.Pod))
	})

	r.Verdict = r.Replicas[0].Verdict()
	r.Share = r.pooledShare(func(c *Container) *Counts { return c.Recent })
	r.LifetimeShare = r.pooledShare(func(c *Container) *Counts { return c.Lifetime })

	hasLongHistory := func(c *Container) bool { return c.Recent != nil && !c.hasShortHistory }
	r.ShortHistory = r.Share != nil && !slices.ContainsFunc(r.Replicas, hasLongHistory)

	var cores, measured float64
	for _, c := range r.Replicas {
		r.Restarts += c.restarts
		if c.Verdict().Listed() {
			r.Restarting = r.Restarting || c.restarting
			r.PodOnly = r.PodOnly || cmp.Or(c.Recent, c.Lifetime).PodOnly
		}
		if c.Recent != nil && c.Recent.Usage() != nil && !c.Recent.LengthUnknown {
			cores += *c.Recent.Usage()
			measured++
		}
	}

	if measured > 0 {
		r.Usage = new(cores / measured)
	}
}

// pooledShare returns the share of throttled periods over all replicas that have counts, or nil.
func (r *Row) pooledShare(countsOf func(*Container) *Counts) *float64 {
	var sum Counts
	measured := false
	for _, c := range r.Replicas {
		if counts := countsOf(c); counts != nil {
			sum.Periods += counts.Periods
			sum.ThrottledPeriods += counts.Throttled()
			measured = true
		}
	}

	if !measured {
		return nil
	}

	return new(sum.Share())
}

// estimateLimit sets Estimate or FirstStep to the highest limit that the worst replicas need. If one of those
// replicas has only a first step, the result is a first step. If one has neither, both fields stay nil.
func (r *Row) estimateLimit() {
	isStep := false
	for _, c := range r.Replicas {
		verdict := c.Verdict()
		isAmongWorst := verdict == r.Verdict || c.restarting
		if !verdict.Listed() || !isAmongWorst {
			continue
		}

		estimate, ok := c.Estimate()
		if !ok {
			isStep = true
			estimate, ok = c.estimateFromPeriods()
		}
		if !ok {
			r.Estimate = nil
			r.Caveats = Caveats{}
			return
		}

		if r.Estimate == nil || estimate.Cores > r.Estimate.Cores {
			r.Estimate = &estimate
			r.Caveats = c.caveatsFor(estimate.Cores)
		}
	}

	if isStep {
		r.FirstStep = &r.Estimate.Cores
		r.Estimate = nil
	}
}

// caveatsFor returns the warnings that apply to an estimated limit of the given number of cores.
func (c *Container) caveatsFor(cores float64) Caveats {
	_, sinceStart := c.decideVerdict()
	const smallestNodeCPUs = 1
	hasPodLimit := c.pod != nil && c.Name != WholePod && c.pod.limit() > 0
	return Caveats{
		SinceStart:         sinceStart,
		DuringStartup:      sinceStart || c.wasMeasuredDuringStartup(),
		LargeShare:         limit.LargeShare(cores, c.NodeCPUs),
		RequestEqualsLimit: c.Request == c.Limit,
		AbovePodLimit:      hasPodLimit && cores > c.pod.limit(),
		AboveNode:          c.exceedsNode(cores),
		NodeUnknown:        c.NodeCPUs == 0 && cores > smallestNodeCPUs,
	}
}

// wasMeasuredDuringStartup reports whether c.Recent overlaps the startup of the running container.
func (c *Container) wasMeasuredDuringStartup() bool {
	isOwnInstance := c.Recent.EarlierPod == "" && c.Recent.End.After(c.started)
	ageAtBeginning := c.Recent.End.Sub(c.started).Seconds() - c.Recent.Seconds

	return isOwnInstance && ageAtBeginning < limit.Startup.Seconds()
}

// exceedsNode reports whether the container's node is known to be too small for a request.
func (c *Container) exceedsNode(cores float64) bool {
	if c.allocatable > 0 {
		return cores > c.allocatable
	}
	return c.NodeCPUs > 0 && cores >= float64(c.NodeCPUs)
}
