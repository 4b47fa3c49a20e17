package sampler

import (
	"math"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

const (
	// traceFor is how long a container's requests are measured after it was last throttled or starved.
	traceFor = 5 * time.Minute
	// compareFor is how long requests are measured after a container's start or a change of its
	// limit. Either may be a fix, whose result the operator reports.
	compareFor = 15 * time.Minute
	// tracingBudget is how often per second the requests probe may run on average. While any container
	// is traced, the probe runs for every packet on the node. A run takes about 0.2 µs, so the budget
	// is about 0.5% of one core.
	tracingBudget = 25_000
	// If the probe exceeds the budget during tracingTurn, a gap of up to longestGap follows. Together,
	// they are shorter than the default window, so that every window includes measured requests. Their
	// sum does not divide a minute, so that a periodic load is not always missed.
	tracingTurn = 6 * time.Second
	longestGap  = 47 * time.Second
)

// tracing decides when requests are measured.
type tracing struct {
	ids     []uint64      // the cgroups that the probe traces
	sampled time.Duration // Clock.Elapsed at the last sample
	began   time.Duration // the start of the current turn
	runs    uint64        // the probe's runs before the current turn
	gapEnd  time.Duration
	crowded time.Duration // when a map of the probe was last over half full; 0 if never
	logged  bool
}

// starvation holds how long a container recently waited for a CPU. The times decay, so that under a
// steady load they equal the times of the trailing window.
type starvation struct {
	last        WaitGroups
	own, others float64 // seconds behind the container's own threads, and behind other processes
}

// updateWaits takes the cumulative waits, and reports whether other processes delay the container.
// They must do so for 1% of the window, and cause a fifth of the waiting. The second condition is
// needed because waits are summed over threads: if 20 threads queue for one CPU, each short run of
// another process counts 20 times.
func (w *starvation) updateWaits(current WaitGroups, passed, window time.Duration) bool {
	// Both sums decay exponentially, with the window as the time constant.
	fade := math.Exp(-passed.Seconds() / window.Seconds())
	w.own = fade*w.own + max(0, current.Own-w.last.Own).Seconds()
	w.others = fade*w.others + max(0, current.Pods+current.System-w.last.Pods-w.last.System).Seconds()
	w.last = current

	waitsNoticeably := w.others >= window.Seconds()/100
	causedByOthers := 4*w.others >= w.own // the same as others/(own+others) >= 1/5
	return waitsNoticeably && causedByOthers
}

// wasThrottled reports whether the group's limit or its pod's limit throttled it in the window.
func (t *Throttling) wasThrottled() bool {
	return t != nil && (t.Throttled > 0 || t.WaitedThrottled > 0)
}

// wantsTracing reports whether a container was recently throttled or starved, or may just have been
// fixed. The responses of other containers are not delayed by a lack of CPU.
func (s *Sampler) wantsTracing(st *state, now time.Time) bool {
	c := &st.out
	if c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return false
	}
	if delayed := st.requests.lastDelayed; delayed > 0 && s.elapsed-delayed < traceFor {
		return true
	}
	if c.IsBatch() {
		return false
	}

	// A resize or a rollout may be a fix, so it is traced for a before-and-after comparison. Only changes
	// since the probe's maps were last crowded count, so that delayed containers have room.
	maxAge := compareFor
	if s.tracing.crowded > 0 {
		maxAge = min(maxAge, s.elapsed-s.tracing.crowded)
	}
	resized := st.limitChangedAt() > 0 && s.elapsed-st.limitChangedAt() < maxAge
	rolledOut := c.Workload != nil && now.Sub(st.started) < maxAge
	return resized || rolledOut
}

func isCrowdedRequestMap(m bpf.MapStats) bool {
	return m.Probe == bpf.ProbeRequests && m.Entries > m.Capacity/2
}

// traceRequests takes the requests that the probe has measured, and selects the containers to measure next.
func (s *Sampler) traceRequests(now time.Time, elapsed time.Duration) {
	t := &s.tracing
	attached := s.isAttached(bpf.ProbeRequests)
	passed := elapsed - t.sampled
	wasInGap := t.sampled < t.gapEnd
	t.sampled = elapsed
	if slices.ContainsFunc(s.maps, isCrowdedRequestMap) {
		t.crowded = elapsed
	}

	var ids []uint64
	for id, st := range s.groups {
		starved := st.requests.starvation.updateWaits(st.out.WaitedForGroups, passed, s.Window)
		if starved || st.out.Trailing.wasThrottled() {
			st.requests.lastDelayed = elapsed
		}

		wanted := attached && s.wantsTracing(st, now)
		if wanted {
			ids = append(ids, uint64(id))
		}
		if wanted && wasInGap {
			st.out.RequestGaps += passed
		}

		var measured time.Duration
		if _, followed := slices.BinarySearch(t.ids, uint64(id)); followed && attached {
			measured = passed
		}
		s.updateRequests(st, wanted, measured)
	}

	if len(ids) > 0 && !s.withinBudget(elapsed) {
		ids = nil
	}
	if !attached || len(ids)+len(t.ids) == 0 {
		return
	}
	slices.Sort(ids)
	if s.checkProbeRead(readerOf(bpf.ProbeRequests), s.Tracer.FollowRequests(ids)) {
		t.ids = ids
	}
}

// withinBudget reports whether requests may be measured until the next sample. Tracing runs in turns. At
// the end of a turn, withinBudget begins the next turn, or begins a gap without tracing if the probe ran
// more often than tracingBudget allows.
func (s *Sampler) withinBudget(now time.Duration) bool {
	t := &s.tracing
	switch {
	case now < t.gapEnd:
		return false
	case len(t.ids) > 0 && now-t.began < tracingTurn:
		return true
	}

	runs := s.requestRuns()
	if len(t.ids) > 0 && runs > t.runs {
		// The runs of this turn have used up the budget for this much time.
		budgetUsed := time.Duration(runs-t.runs) * (time.Second / tracingBudget)
		turnLength := now - t.began
		if gap := min(budgetUsed-turnLength, longestGap); gap >= s.Interval {
			if !t.logged {
				s.Log.Info("Measuring requests only part of the time, because the node handles many packets; see kernel_gossip_requests_gap_seconds_total")
			}
			t.gapEnd = now + gap
			t.logged = true
			return false
		}
	}

	t.began = now
	t.runs = runs
	return true
}

// requestRuns returns how often the programs of the requests probe have run.
func (s *Sampler) requestRuns() (runs uint64) {
	for _, p := range s.Tracer.Programs() {
		if p.Probe == bpf.ProbeRequests {
			runs += p.Runs
		}
	}
	return runs
}
