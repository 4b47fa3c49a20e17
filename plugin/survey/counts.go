package survey

import (
	"cmp"
	"math"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// Counts is the increase of a container's counters over some time. A nil value is unknown.
type Counts struct {
	End              time.Time `json:"end"`
	Seconds          float64   `json:"seconds"`
	Periods          float64   `json:"periods"`
	ThrottledPeriods float64   `json:"throttledPeriods"`
	// ThrottledSeconds is summed over CPUs.
	ThrottledSeconds *float64 `json:"throttledSeconds,omitempty"`
	// PodThrottledPeriods and PodThrottledSeconds are the counters of the pod's cgroup. They are
	// set only if the pod has no other container, or for a pod-level limit. Both cgroups then have
	// the same quota, and the kernel counts the throttling for the cgroup that runs out first.
	PodThrottledPeriods *float64 `json:"podThrottledPeriods,omitempty"`
	PodThrottledSeconds *float64 `json:"podThrottledSeconds,omitempty"`
	CPUSeconds          *float64 `json:"cpuSeconds,omitempty"`
	// PodOnly reports that all values come from the pod's cgroup, so the throttling is a lower
	// bound.
	PodOnly bool `json:"podOnly,omitempty"`
	// EarlierPod is the name of the pod that had these counts, if that pod no longer runs.
	EarlierPod string `json:"earlierPod,omitempty"`
	// LengthUnknown reports that a series had a single sample, so Seconds is only an upper bound.
	LengthUnknown bool `json:"-"`
}

// Throttled returns the periods in which the container or its pod was throttled. Both can count the same
// period, so it returns the higher count instead of the sum.
func (c *Counts) Throttled() float64 { return max(c.ThrottledPeriods, orZero(c.PodThrottledPeriods)) }

// Share returns the share of periods that were throttled. It is 0 for an idle container, which has
// no periods.
func (c *Counts) Share() float64 {
	if c.Periods == 0 {
		return 0
	}
	return c.Throttled() / c.Periods
}

// Usage returns the average CPU usage in cores, or nil.
func (c *Counts) Usage() *float64 {
	if c.CPUSeconds == nil || c.Seconds <= 0 {
		return nil
	}
	return new(*c.CPUSeconds / c.Seconds)
}

// allThrottledSeconds returns the throttled time of the container and its pod, or 0 if it is unknown.
func (c *Counts) allThrottledSeconds() float64 {
	if c.ThrottledSeconds == nil {
		return 0
	}
	return *c.ThrottledSeconds + orZero(c.PodThrottledSeconds)
}

// AddPod records the throttling of the cgroup of a pod that has no other container. cAdvisor reads
// the two cgroups at different times, so the pod's values are scaled to the container's number of
// periods.
func (c *Counts) AddPod(pod *Counts) {
	if pod.Periods > 0 {
		c.addScaledPod(pod, c.Periods/pod.Periods)
	}
}

// addScaledPod records the throttling of the pod's cgroup. scale converts the pod's counts to c's interval.
func (c *Counts) addScaledPod(pod *Counts, scale float64) {
	c.PodThrottledPeriods = new(min(math.Round(pod.ThrottledPeriods*scale), c.Periods))
	if pod.ThrottledSeconds != nil {
		c.PodThrottledSeconds = new(*pod.ThrottledSeconds * scale)
	}
}

func orZero(v *float64) float64 { return ptr.Deref(v, 0) }

// cgroupCounts returns a new copy of the counts of a single cgroup, or nil if they are unknown.
type cgroupCounts func(*Container) *Counts

// combineWithPod returns the throttling of a container by its own quota and by the quota of its pod. It
// returns nil if the counters neither show throttling nor rule it out.
func (c *Container) combineWithPod(countsOf cgroupCounts) *Counts {
	// If a pod ran in many more periods than its containers, the containers' cgroups missed most of
	// the work. That happens after a restart, and in sandboxed runtimes.
	const missedFactor = 4

	var own *Counts
	pod := countsOf(c.pod.whole)
	switch {
	case c.isPodSum: // this entry is only a substitute for the pod's containers
	case c.Name == WholePod:
		own = c.pod.countsOfBusiest(countsOf, pod)
	case len(c.pod.members) > 1:
		return countsOf(c) // the pod's throttling cannot be attributed to one of several containers
	default:
		own = countsOf(c)
		if own != nil && pod != nil {
			own.AddPod(pod)
		}
	}

	if pod == nil || c.verdictOf(own).Listed() {
		return own
	}

	// The container's counts show no significant throttling. Use the pod's counts if the container's counts are
	// missing or incomplete.
	var memberPeriods float64
	for _, member := range c.pod.members {
		memberPeriods += cmp.Or(countsOf(member), &Counts{}).Periods
	}

	pod.PodOnly = true
	lacksOwnCounts := own == nil && !c.isPodSum
	missedMostWork := missedFactor*memberPeriods < pod.Periods
	if (lacksOwnCounts || missedMostWork) && c.verdictOf(pod).Listed() {
		return pod
	}

	return own
}

// countsOfBusiest returns the throttling by a pod-level limit, as the pod's busiest container
// experiences it. The pod's own share would be too low, because its periods include those in which
// only a quiet container ran. The pod's counts may be nil.
func (p *pod) countsOfBusiest(countsOf cgroupCounts, pod *Counts) *Counts {
	var sharers []limit.Sharer
	byName := map[string]*Counts{}
	var usage, throttled float64 // of all containers, in seconds per second
	for _, member := range p.members {
		counts := countsOf(member)
		if counts == nil || counts.Seconds <= 0 {
			continue
		}
		if member.Limit > 0 { // the container's own counters are about its own limit
			counts.ThrottledPeriods = 0
			counts.ThrottledSeconds = nil
		}

		usage += orZero(counts.Usage())
		throttled += orZero(counts.ThrottledSeconds) / counts.Seconds
		sharers = append(sharers, limit.Sharer{
			Name:      member.Name,
			Usage:     cmp.Or(orZero(counts.Usage()), counts.Share()),
			Throttled: counts.Share(),
		})

		byName[member.Name] = counts
	}

	if len(sharers) == 0 {
		return nil
	}

	busiestName, _ := limit.Sharing(sharers) // empty if no container has any usage
	busiest := byName[cmp.Or(busiestName, sharers[0].Name)]
	if pod != nil && pod.Seconds > 0 {
		busiest.addScaledPod(pod, scaleToContainer(pod, busiest, usage))
	}

	// All containers share the limit, so the throttled time and the CPU time are their totals.
	if busiest.ThrottledSeconds != nil || busiest.PodThrottledSeconds != nil {
		busiest.ThrottledSeconds = new(throttled * busiest.Seconds)
	}
	if busiest.CPUSeconds != nil {
		busiest.CPUSeconds = new(usage * busiest.Seconds)
	}

	return busiest
}

// scaleToContainer returns the factor that converts a pod's counts to the interval of one of its
// containers. totalUsage is the usage of all containers, in cores.
func scaleToContainer(pod, container *Counts, totalUsage float64) float64 {
	byLength := container.Seconds / pod.Seconds

	// The two intervals differ, and can contain a different number of bursts. The container's
	// CPU time in each interval shows that difference better than the intervals' lengths do.
	usageOfOthers := totalUsage - orZero(container.Usage())
	cpuSecondsInPodInterval := orZero(pod.CPUSeconds) - usageOfOthers*pod.Seconds
	byUsage := orZero(container.CPUSeconds) / cpuSecondsInPodInterval

	if isPlausible := byUsage > byLength/2 && byUsage < 2*byLength; isPlausible {
		return byUsage
	}
	return byLength
}

// counters holds the values of one cgroup, or their increase. A nil value is missing.
type counters struct{ periods, throttled, throttledSeconds, cpuSeconds *float64 }

// counterMetrics lists the metrics that have a field in counters.
func counterMetrics() []string {
	return []string{PeriodsMetric, throttledMetric, throttledSecondsMetric, usageMetric}
}

// fieldOf returns the address of the field for a metric, so that the caller can set the field. The field is
// itself a pointer, which is nil while the value is missing. fieldOf returns nil for other metrics.
func (c *counters) fieldOf(metric string) **float64 {
	switch metric {
	case PeriodsMetric:
		return &c.periods
	case throttledMetric:
		return &c.throttled
	case throttledSecondsMetric:
		return &c.throttledSeconds
	case usageMetric:
		return &c.cpuSeconds
	}

	return nil
}

// compare orders two reports about the same container by how much they have counted. A runtime can
// create several cgroups for a container, of which only one has the quota.
func (c counters) compare(other counters) int {
	return cmp.Or(
		cmp.Compare(orZero(c.throttled), orZero(other.throttled)),
		cmp.Compare(orZero(c.periods), orZero(other.periods)),
		cmp.Compare(orZero(c.cpuSeconds), orZero(other.cpuSeconds)),
	)
}

// counts converts an increase to Counts. It returns nil if the period counters are missing or
// implausible.
func (c counters) counts(end time.Time, seconds float64) *Counts {
	if c.periods == nil || c.throttled == nil {
		return nil
	}

	// If a cgroup has used CPU time, its period count must be above 0. Some sandboxed runtimes
	// report the usage, but always report 0 for the other counters.
	const cpuSecondsWithoutPeriod = 1
	if *c.periods == 0 && orZero(c.cpuSeconds) > cpuSecondsWithoutPeriod {
		return nil
	}

	return &Counts{
		End:              end,
		Seconds:          seconds,
		Periods:          *c.periods,
		ThrottledPeriods: min(*c.throttled, *c.periods),
		ThrottledSeconds: c.throttledSeconds,
		CPUSeconds:       c.cpuSeconds,
	}
}

// neverRan reports whether cumulative counters have no period. In a sandboxed runtime, the
// processes run outside of the container's cgroup, so its zeros say nothing about throttling.
func (c counters) neverRan() bool { return orZero(c.periods) == 0 }

// sinceStart converts the cumulative counters of the container's cgroup to Counts. It returns nil
// if the counters include time at another limit, or an init container.
func (c *Container) sinceStart(total counters, started, at time.Time) *Counts {
	if total.neverRan() || started.IsZero() || !c.hasSameLimitSince(started) {
		return nil
	}

	// The pod's cgroup outlives init containers and resizes, so its counters include them.
	podHadOtherQuota := c.Name == WholePod && (c.pod.hasInit || !c.resizedAt.IsZero())
	if podHadOtherQuota {
		return nil
	}

	return total.counts(at, max(0, at.Sub(started).Seconds()))
}

// hasSameLimitSince reports whether the counters of the container's cgroup have been about its current
// limit since the given time.
func (c *Container) hasSameLimitSince(since time.Time) bool {
	includesInitContainer := c.Name == WholePod && c.pod.initialized.After(since)
	return !c.resizedAt.After(since) && !includesInitContainer
}

// isCount rejects NaN, infinite and negative values.
func isCount(v float64) bool { return v >= 0 && v < 1e18 }
