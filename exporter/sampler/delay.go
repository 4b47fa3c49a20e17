package sampler

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

const (
	// minDelayWindow is the shortest observation for which a lower bound on the delay is computed.
	// If Config.Window is shorter, it is the minimum instead.
	minDelayWindow = 10 * time.Second
	// keepDelayFor is how long a container still has a lower bound after its last throttled interval.
	// The bound is 0 during that time. Without these zeros, a median over the last hour would cover
	// only the throttled minutes.
	keepDelayFor = time.Hour
)

// delayState is the state from which Container.DelayLowerBound is computed. Times are on Clock.Elapsed.
type delayState struct {
	intervals      delay.Intervals // throttled intervals in the trailing window
	usage          delay.Usage     // kept only while the group was throttled recently, because most groups never are
	usageReadAt    time.Duration   // when the latest period of usage was read
	observedSince  time.Duration   // 0 if the demand probe does not observe the group
	lastThrottled  time.Duration   // when the group was last throttled by its limit or by its pod's limit; 0 if never
	throttledShare float64         // of the trailing window's wall-clock time
}

// addThrottledIntervals records the intervals in which a limit throttled a whole group.
func (s *Sampler) addThrottledIntervals(periods map[uint64][]trace.Period) {
	for id, ps := range periods {
		st := s.groups[cgroup.ID(id)]
		nested := false
		if st == nil {
			st = s.ownerOf(id)
			nested = true
		}
		if st == nil || st.ended {
			continue
		}
		if nested && st.out.Limit == nil {
			continue
		}

		keepsUsage := len(st.delay.intervals) > 0 || s.wasThrottledRecently(st)
		if !keepsUsage {
			st.delay.usage = nil
		}

		for _, p := range ps {
			// crun repeats the container's limit on a nested cgroup. Any other nested limit throttles
			// only a part of the container.
			if nested && !st.out.Limit.Rounds(limitOf(p)) {
				continue
			}
			st.delay.intervals.Add(p, s.elapsed)
			if keepsUsage && !nested { // A group's usage includes its nested cgroups.
				st.delay.usage.Add(p, s.Window)
				st.delay.usageReadAt = s.elapsed
			}
			if st.model != nil && !st.model.coarse {
				st.model.AddInterval(p)
			}
		}
	}
}

// setDelayLowerBounds sets Container.DelayLowerBound. The bound covers the trailing window, but only since
// the limit last changed.
func (s *Sampler) setDelayLowerBounds() {
	attached := s.isAttached(bpf.ProbeDemand)
	intervalsByPodUID := map[string]delay.Intervals{}
	for _, st := range s.active {
		d := &st.delay
		if !attached || !st.out.Group.Gone.IsZero() {
			*d = delayState{}
			st.out.DelayLowerBound = nil
			continue
		}

		if d.observedSince == 0 {
			d.observedSince = s.elapsed
		}

		d.intervals.Expire(s.delayWindowStart(st))
		if st.out.Group.Kind == cgroup.KindPod && len(d.intervals) > 0 {
			intervalsByPodUID[st.out.Group.PodUID] = d.intervals
		}
	}

	for _, st := range s.active {
		if st.delay.observedSince > 0 && st.shown && !st.isHiddenPod(s.shownPods) {
			s.setDelayLowerBound(st, intervalsByPodUID[st.out.Group.PodUID])
		}
	}
}

func (s *Sampler) wasThrottledRecently(st *state) bool {
	return st.delay.lastThrottled != 0 && s.elapsed-st.delay.lastThrottled <= keepDelayFor
}

func (s *Sampler) delayWindowStart(st *state) time.Duration {
	return max(s.elapsed-s.Window, st.delay.observedSince, st.limitChangedAt())
}

// setDelayLowerBound sets a group's DelayLowerBound, a lower bound on the delay that throttling adds to requests.
// It uses the throttled intervals of the group and of its pod.
func (s *Sampler) setDelayLowerBound(st *state, podIntervals delay.Intervals) {
	d := &st.delay
	start := s.delayWindowStart(st)
	podIntervals.Expire(start)
	if len(d.intervals)+len(podIntervals) > 0 {
		d.lastThrottled = s.elapsed
	}

	window := s.elapsed - start
	windowTooShort := window < min(minDelayWindow, s.Window)
	switch {
	case !s.wasThrottledRecently(st), windowTooShort:
		d.throttledShare = 0
		st.out.DelayLowerBound = nil
	case st.out.DelayLowerBound == nil || s.isDueEvery(st, fullEvery): // sorting the intervals in each sample would be wasteful
		st.out.DelayLowerBound = reuseIfEqual(st.out.DelayLowerBound, delay.LowerBound(window, d.intervals, podIntervals))
		d.throttledShare = delay.ThrottledShare(window, d.intervals, podIntervals)
	}
}
