package sampler

import (
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// A period is throttled if any quota throttled a thread of the container in that period. The pod's
// cgroup has a quota too, with its own timer, and the container's nr_throttled does not count the
// periods in which only that quota ran out. This file is the only place that adds those periods.

// growth is the increase of a container's counters.
type growth struct {
	usedSeconds, periods float64
	// These fields count the periods that were throttled by the container's quota, by the pod's
	// quota, and by either quota.
	throttledByOwn, throttledByPod, throttledPeriods float64
	throttledTime, throttledIdle                     time.Duration // the throttled time, and its part in which the CPU was idle
}

// effective is the state from which Container.Effective is computed.
type effective struct {
	sampled                  bool
	lastOwnStat, lastPodStat cgroup.CPUStat // the last readings of the group's cgroup and of its pod's cgroup
	lastThrottledWait        time.Duration  // RunqueueWait.Throttled at the last reading
	lastThrottledIdle        time.Duration  // Container.ThrottledIdle at the last reading

	// The field total is cumulative. For a container, it holds only what cpu.stat lacks. For a pod
	// with a pod-level limit, it holds the pod's effective counters.
	total growth
	// The field last is the growth in the sample with the given tick. The field recent is a sum in
	// which older samples fade.
	last, recent growth
	tick         uint64
}

// countEffective sets Container.Effective from a new reading of cpu.stat. Unlike cpu.stat, the effective
// counters include the throttling by the pod's quota.
func (s *Sampler) countEffective(st *state, cpu cgroup.CPUStat) {
	e := &st.effective
	out := &st.out
	if cpu.Periods < e.lastOwnStat.Periods || cpu.Throttled < e.lastOwnStat.Throttled { // the cgroup was replaced
		*e = effective{}
		out.Uncounted = 0
	}

	// Throttling from before the exporter's start lacks the pod's part, so it is not counted.
	if !e.sampled && (s.ticks == 0 || out.Group.Seen.Before(s.since)) {
		out.Uncounted = cpu.Throttled
	}

	increase := s.measureGrowth(st, cpu)
	e.sampled = true
	e.lastOwnStat = cpu
	e.last = increase
	e.tick = s.ticks

	out.Effective = nil
	if out.PodLevel {
		e.total.add(st.busiestGrowth(s.ticks, increase))
		cpu.Periods = uint64(e.total.periods)
		cpu.Throttled = uint64(e.total.throttledPeriods)
		cpu.ThrottledTime = e.total.throttledTime
		out.Effective = new(cpu)
		out.Uncounted = 0
		return
	}

	// Without throttling by the pod's quota, the container's own counters are already complete.
	// Otherwise e.total holds what those counters lack, as accumulated by measureGrowth.
	if e.total.throttledPeriods >= 1 || e.total.throttledTime > 0 {
		cpu.Throttled += uint64(e.total.throttledPeriods)
		cpu.ThrottledTime += e.total.throttledTime
		out.Effective = new(cpu)
	}
}

// measureGrowth returns the growth of a group's counters since their last reading, with the throttling by
// the pod's quota. For a container in a pod, it also updates st.effective: the field total gains the
// throttling that cpu.stat lacks, and the field recent is a sum with exponential decay.
func (s *Sampler) measureGrowth(st *state, cpu cgroup.CPUStat) growth {
	e := &st.effective
	g := growth{
		usedSeconds:    (cpu.Usage - e.lastOwnStat.Usage).Seconds(),
		periods:        float64(cpu.Periods - e.lastOwnStat.Periods),
		throttledByOwn: float64(cpu.Throttled - e.lastOwnStat.Throttled),
		throttledTime:  cpu.ThrottledTime - e.lastOwnStat.ThrottledTime,
	}

	g.throttledPeriods = g.throttledByOwn
	if idle := s.throttledIdle(st); idle != nil {
		g.throttledIdle = max(*idle-e.lastThrottledIdle, 0)
		e.lastThrottledIdle = *idle
	}

	if st.pod == nil {
		return g
	}
	if cpu.Periods > 0 {
		s.addPodThrottling(st, cpu, &g)
	}

	sinceLastReading := cpu.At.Sub(e.lastOwnStat.At)
	e.recent.fade(math.Exp(-sinceLastReading.Seconds() / s.Window.Seconds()))
	e.recent.add(g)
	return g
}

// addPodThrottling adds the throttling by the pod's quota to a container's growth.
//
// The pod's nr_throttled also counts periods in which this container slept. The container's part of
// those periods follows from the time for which its own threads were throttled. A thread that wakes
// up during a throttled interval waits for half of that interval on average, hence the factor 2. Both
// cgroups often count the same throttling, so the result is the larger count and not the sum.
func (s *Sampler) addPodThrottling(st *state, cpu cgroup.CPUStat, g *growth) {
	e := &st.effective

	threadsThrottled := g.throttledTime
	knowsThreadTime := cpu.Hierarchical
	if waits := s.runqueueWaitOf(st); !knowsThreadTime && waits != nil { // before Linux 6.6
		threadsThrottled = waits.Throttled - e.lastThrottledWait
		knowsThreadTime = true
		e.lastThrottledWait = waits.Throttled
	}

	isFirstReading := e.lastPodStat.At.IsZero()
	mayHaveBeenThrottled := g.usedSeconds != 0
	if knowsThreadTime {
		mayHaveBeenThrottled = threadsThrottled > 0
	}
	if !isFirstReading && !mayHaveBeenThrottled {
		return
	}

	pod, err := s.Tree.CPU(st.pod.out.Group)
	if s.readFailed(st.pod, readerCPU, err) {
		return
	}

	before := e.lastPodStat
	e.lastPodStat = pod
	podThrottledTime := pod.ThrottledTime - before.ThrottledTime
	if isFirstReading || pod.Throttled <= before.Throttled || podThrottledTime <= 0 {
		return
	}

	shareOfPodPeriods := min(1, 2*threadsThrottled.Seconds()/podThrottledTime.Seconds())
	if !knowsThreadTime {
		if st.quiet { // nothing shows whether its threads were among the throttled threads
			return
		}
		shareOfPodPeriods = 1
		threadsThrottled = podThrottledTime
	}

	g.throttledByPod = min(shareOfPodPeriods*float64(pod.Throttled-before.Throttled), g.periods)
	g.throttledPeriods = max(g.throttledByOwn, g.throttledByPod)

	// Run-queue waits are summed over threads, so they can exceed the time that the quotas counted.
	missingTime := max(min(threadsThrottled, podThrottledTime)-g.throttledTime, 0)
	g.throttledTime += missingTime
	// Accumulate only what the container's cpu.stat lacks.
	e.total.add(growth{throttledPeriods: g.throttledPeriods - g.throttledByOwn, throttledTime: missingTime})
}

// busiestGrowth returns the counter growth to report for a pod with a pod-level limit, which is that of its
// busiest container. The growth of the pod's cgroup (ofPod) would dilute the throttle ratio, for example
// from 80% to 17%, because it includes periods in which only a nearly idle sidecar ran.
func (st *state) busiestGrowth(tick uint64, ofPod growth) growth {
	busiest := st.busiest
	if busiest == nil || busiest.effective.lastOwnStat.Periods == 0 {
		return ofPod
	}
	if busiest.effective.tick != tick {
		return growth{} // the container has no new reading
	}

	g := busiest.effective.last
	if !busiest.out.Inherits { // the container's own limit is reported separately
		g.throttledPeriods = g.throttledByPod
		g.throttledTime = ofPod.throttledTime
	}

	g.throttledTime = max(g.throttledTime, ofPod.throttledTime)
	g.throttledIdle = min(g.throttledIdle, g.throttledTime)
	return g
}

func (g *growth) add(o growth) {
	g.usedSeconds += o.usedSeconds
	g.periods += o.periods
	g.throttledByOwn += o.throttledByOwn
	g.throttledPeriods += o.throttledPeriods
	g.throttledTime += o.throttledTime
	g.throttledIdle += o.throttledIdle
}

// fade multiplies the usage and the numbers of periods by a factor, and drops the times.
func (g *growth) fade(factor float64) {
	*g = growth{usedSeconds: g.usedSeconds * factor, periods: g.periods * factor, throttledByOwn: g.throttledByOwn * factor, throttledPeriods: g.throttledPeriods * factor}
}
