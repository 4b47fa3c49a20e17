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
	used, periods float64 // used is in seconds
	// These fields count the periods that were throttled by the container's quota, by the pod's
	// quota, and by either quota.
	own, byPod, throttled float64
	time, idle            time.Duration // the throttled time, and its part in which the CPU was idle
}

// effective is the state from which Container.Effective is computed.
type effective struct {
	sampled  bool
	own, pod cgroup.CPUStat // the last readings of the group's cgroup and of its pod's cgroup
	waited   time.Duration  // RunqueueWait.Throttled at the last reading
	idle     time.Duration  // Container.ThrottledIdle at the last reading

	// The field total is cumulative. For a container, it holds only what cpu.stat lacks. For a pod
	// with a pod-level limit, it holds the pod's effective counters.
	total growth
	// The field last is the growth in the sample with the given tick. The field recent is a sum in
	// which older samples fade.
	last, recent growth
	tick         uint64
}

// PodThrottling is the throttling of a pod's cgroup while one of its containers was throttled.
type PodThrottling struct {
	Periods uint64
	Time    time.Duration // summed over CPUs
}

// countEffective sets Container.Effective from a new reading of the group's counters.
func (s *Sampler) countEffective(st *state, cpu cgroup.CPUStat) {
	e := &st.effective
	out := &st.out
	if cpu.Periods < e.own.Periods || cpu.Throttled < e.own.Throttled { // the cgroup was replaced
		*e = effective{}
		out.Uncounted = 0
	}

	// Throttling from before the exporter's start lacks the pod's part, so it is not counted.
	if !e.sampled && (s.ticks == 0 || out.Group.Seen.Before(s.since)) {
		out.Uncounted = cpu.Throttled
	}

	increase := s.measureGrowth(st, cpu)
	e.sampled = true
	e.own = cpu
	e.last = increase
	e.tick = s.ticks

	out.Effective = nil
	if out.PodLevel {
		e.total.add(st.busiestGrowth(s.ticks, increase))
		cpu.Periods = uint64(e.total.periods)
		cpu.Throttled = uint64(e.total.throttled)
		cpu.ThrottledTime = e.total.time
		out.Effective = new(cpu)
		out.Uncounted = 0
		return
	}

	// Without throttling by the pod's quota, the container's own counters are already complete.
	// Otherwise e.total holds what those counters lack, as accumulated by measureGrowth.
	if e.total.throttled >= 1 || e.total.time > 0 {
		cpu.Throttled += uint64(e.total.throttled)
		cpu.ThrottledTime += e.total.time
		out.Effective = new(cpu)
	}
}

// measureGrowth returns the growth of a group's counters since their last reading, with the throttling by
// the pod's quota. For a container in a pod, it also updates st.effective: the field total gains the
// throttling that cpu.stat lacks, and the field recent is a sum with exponential decay.
func (s *Sampler) measureGrowth(st *state, cpu cgroup.CPUStat) growth {
	e := &st.effective
	g := growth{
		used:    (cpu.Usage - e.own.Usage).Seconds(),
		periods: float64(cpu.Periods - e.own.Periods),
		own:     float64(cpu.Throttled - e.own.Throttled),
		time:    cpu.ThrottledTime - e.own.ThrottledTime,
	}

	g.throttled = g.own
	if idle := s.throttledIdle(st); idle != nil {
		g.idle = max(*idle-e.idle, 0)
		e.idle = *idle
	}

	if st.pod == nil {
		return g
	}
	if cpu.Periods > 0 {
		s.addPodsPart(st, cpu, &g)
	}

	sinceLastReading := cpu.At.Sub(e.own.At)
	e.recent.fade(math.Exp(-sinceLastReading.Seconds() / s.Window.Seconds()))
	e.recent.add(g)
	return g
}

// addPodsPart adds the throttling by the pod's quota to a container's growth.
//
// The pod's nr_throttled also counts periods in which this container slept. The container's part of
// those periods follows from the time for which its own threads were throttled. A thread that wakes
// up during a throttled interval waits for half of that interval on average, hence the factor 2. Both
// cgroups often count the same throttling, so the result is the larger count and not the sum.
func (s *Sampler) addPodsPart(st *state, cpu cgroup.CPUStat, g *growth) {
	e := &st.effective

	threadsThrottled := g.time
	knowsThreadTime := cpu.Hierarchical
	if waits := s.runqueueWaitOf(st); !knowsThreadTime && waits != nil { // before Linux 6.6
		threadsThrottled = waits.Throttled - e.waited
		knowsThreadTime = true
		e.waited = waits.Throttled
	}

	isFirstReading := e.pod.At.IsZero()
	mayHaveBeenThrottled := g.used != 0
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

	before := e.pod
	e.pod = pod
	podTime := pod.ThrottledTime - before.ThrottledTime
	if isFirstReading || pod.Throttled <= before.Throttled || podTime <= 0 {
		return
	}

	part := min(1, 2*threadsThrottled.Seconds()/podTime.Seconds())
	if !knowsThreadTime {
		if st.quiet { // nothing shows whether its threads were among the throttled threads
			return
		}
		part = 1
		threadsThrottled = podTime
	}

	st.out.PodThrottling.Periods += pod.Throttled - before.Throttled
	st.out.PodThrottling.Time += podTime
	g.byPod = min(part*float64(pod.Throttled-before.Throttled), g.periods)
	g.throttled = max(g.own, g.byPod)

	// Run-queue waits are summed over threads, so they can exceed the time that the quotas counted.
	missing := max(min(threadsThrottled, podTime)-g.time, 0)
	g.time += missing
	// Accumulate only what the container's cpu.stat lacks.
	e.total.add(growth{throttled: g.throttled - g.own, time: missing})
}

// busiestGrowth returns the growth of the effective counters of a pod with a pod-level limit. The
// last argument is the growth of the pod's own counters. Those counters include the periods in which
// only a quiet container ran, which can reduce a share of 80% to 17%. The pod therefore gets the
// periods of its busiest container.
func (st *state) busiestGrowth(tick uint64, own growth) growth {
	busiest := st.busiest
	if busiest == nil || busiest.effective.own.Periods == 0 {
		return own
	}
	if busiest.effective.tick != tick {
		return growth{} // the container has no new reading
	}

	g := busiest.effective.last
	if !busiest.out.Inherits { // the container's own limit is reported separately
		g.throttled = g.byPod
		g.time = own.time
	}

	g.time = max(g.time, own.time)
	g.idle = min(g.idle, g.time)
	return g
}

func (g *growth) add(o growth) {
	g.used += o.used
	g.periods += o.periods
	g.own += o.own
	g.throttled += o.throttled
	g.time += o.time
	g.idle += o.idle
}

// fade multiplies the usage and the numbers of periods by a factor, and drops the times.
func (g *growth) fade(factor float64) {
	*g = growth{used: g.used * factor, periods: g.periods * factor, own: g.own * factor, throttled: g.throttled * factor}
}
