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
	e, out := &st.effective, &st.out
	if cpu.Periods < e.own.Periods || cpu.Throttled < e.own.Throttled { // the cgroup was replaced
		*e, out.Uncounted = effective{}, 0
	}
	if !e.sampled && (s.ticks == 0 || out.Group.Seen.Before(s.since)) {
		out.Uncounted = cpu.Throttled
	}
	g := s.grown(st, cpu)
	e.sampled, e.own, e.last, e.tick, out.Effective = true, cpu, g, s.ticks, nil
	if out.PodLevel {
		e.total.add(st.busiestGrowth(s.ticks, g))
		cpu.Periods, cpu.Throttled, cpu.ThrottledTime = uint64(e.total.periods), uint64(e.total.throttled), e.total.time
		out.Effective, out.Uncounted = new(cpu), 0
		return
	}
	if e.total.throttled >= 1 || e.total.time > 0 {
		cpu.Throttled += uint64(e.total.throttled)
		cpu.ThrottledTime += e.total.time
		out.Effective = new(cpu)
	}
}

// grown returns the growth of a group's counters since their last reading, with the throttling by
// the pod's quota.
func (s *Sampler) grown(st *state, cpu cgroup.CPUStat) growth {
	e := &st.effective
	g := growth{
		used: (cpu.Usage - e.own.Usage).Seconds(), periods: float64(cpu.Periods - e.own.Periods),
		own: float64(cpu.Throttled - e.own.Throttled), time: cpu.ThrottledTime - e.own.ThrottledTime,
	}
	g.throttled = g.own
	if idle := s.throttledIdle(st); idle != nil {
		g.idle, e.idle = max(*idle-e.idle, 0), *idle
	}
	if st.pod == nil {
		return g
	}
	if cpu.Periods > 0 {
		s.addPodsPart(st, cpu, &g)
	}
	e.recent.fade(math.Exp(-cpu.At.Sub(e.own.At).Seconds() / s.Window.Seconds()))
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
	local, known := g.time, cpu.Hierarchical
	if waits := s.waited(st); !known && waits != nil { // before Linux 6.6
		local, known = waits.Throttled-e.waited, true
		e.waited = waits.Throttled
	}
	first := e.pod.At.IsZero()
	if !first && (known && local <= 0 || !known && g.used == 0) {
		return
	}
	pod, err := s.Tree.CPU(st.pod.out.Group)
	if s.failed(st.pod, readerCPU, err) {
		return
	}
	before := e.pod
	e.pod = pod
	podTime := pod.ThrottledTime - before.ThrottledTime
	if first || pod.Throttled <= before.Throttled || podTime <= 0 {
		return
	}
	part := min(1, 2*local.Seconds()/podTime.Seconds())
	if !known {
		if st.quiet { // nothing shows whether its threads were among the throttled threads
			return
		}
		part, local = 1, podTime
	}
	st.out.PodThrottling.Periods += pod.Throttled - before.Throttled
	st.out.PodThrottling.Time += podTime
	g.byPod = min(part*float64(pod.Throttled-before.Throttled), g.periods)
	g.throttled = max(g.own, g.byPod)
	// Run-queue waits are summed over threads, so they can exceed the time that the quotas counted.
	missing := max(min(local, podTime)-g.time, 0)
	g.time += missing
	e.total.add(growth{throttled: g.throttled - g.own, time: missing})
}

// busiestGrowth returns the growth of the effective counters of a pod with a pod-level limit. The
// last argument is the growth of the pod's own counters. Those counters include the periods in which
// only a quiet container ran, which can reduce a share of 80% to 17%. The pod therefore gets the
// periods of its busiest container.
func (st *state) busiestGrowth(tick uint64, own growth) growth {
	b := st.busiest
	if b == nil || b.effective.own.Periods == 0 {
		return own
	}
	if b.effective.tick != tick {
		return growth{}
	}
	g := b.effective.last
	if !b.out.Inherits { // the container's own limit is reported separately
		g.throttled, g.time = g.byPod, own.time
	}
	g.time = max(g.time, own.time)
	g.idle = min(g.idle, g.time)
	return g
}

func (g *growth) add(o growth) {
	g.used, g.periods = g.used+o.used, g.periods+o.periods
	g.own, g.throttled = g.own+o.own, g.throttled+o.throttled
	g.time, g.idle = g.time+o.time, g.idle+o.idle
}

// fade multiplies the usage and the numbers of periods by a factor, and drops the times.
func (g *growth) fade(factor float64) {
	*g = growth{used: g.used * factor, periods: g.periods * factor, own: g.own * factor, throttled: g.throttled * factor}
}
