package sampler

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// This file measures how long a server's requests wait for a busy CPU. The result is Container.RequestWait.

// RequestWait is the time that the slowest 1% of a server's requests waited for a CPU in up to five minutes.
type RequestWait struct {
	// IsKnown is false unless the requests of the last minute were measured, together with their waits.
	IsKnown bool
	Seconds float64
	// IsLong reports that Seconds exceeds the threshold, and that such waits occurred in the last minute.
	IsLong   bool
	IsFading bool // see fadingTime
}

func waitsBetween(before, now *bpf.Requests) (waits delay.Waits) {
	for i := range now.Buckets {
		b := &now.Buckets[i]
		if old := &before.Buckets[i]; b.Count > old.Count {
			waits.Add(delay.WaitGroup{
				Count:       b.Count - old.Count,
				Seconds:     (b.Duration - old.Duration).Seconds(),
				WaitSeconds: (b.Waited - old.Waited).Seconds(),
			})
		}
	}
	return waits
}

// measureRequestWait sets Container.RequestWait.
func (s *Sampler) measureRequestWait(st *state, closedSlot bool) {
	c := &st.out
	if !c.IsServer() || !c.hasTracedRequests() {
		c.RequestWait = RequestWait{}
		return
	}

	long := &st.verdict.longWaits
	if closedSlot {
		c.RequestWait = st.latency.judgeWaits(long, c.Threshold, c.RequestWait.IsLong, s.elapsed)
	}
	c.RequestWait.IsLong = c.RequestWait.IsLong && long.isCurrent(s.elapsed)
	c.RequestWait.IsFading = long.timeAt(s.elapsed).IsFading
}

// judgeWaits notes in long whether the latest slot has long waits.
func (w *latencyWindow) judgeWaits(long *occurrence, t delay.Threshold, wasLong bool, now time.Duration) RequestWait {
	minSeconds := t.Seconds()
	if wasLong {
		minSeconds *= delay.ContinuingFactor
	}
	if seconds, _ := w.waitSince(w.slots[len(w.slots)-1].began, t); seconds > minSeconds {
		long.note(now)
	}

	latest := now
	if long.isCurrent(now) {
		latest = long.last
	}
	seconds, _ := w.waitSince(0, t)
	recentSeconds, _ := w.waitSince(latest-(harmLasts-fadingTime), t)
	if seconds > easedFactor*recentSeconds { // The window still has an earlier incident.
		seconds = recentSeconds
	}

	_, isKnown := w.waitSince(now-harmLasts, t)
	return RequestWait{IsKnown: isKnown, Seconds: seconds, IsLong: seconds > minSeconds}
}

// waitSince returns the wait of the slowest 1% of requests in the slots that began at or after a time. Even on an idle
// node, some request waits for microseconds, so the waits are unknown if there is none.
func (w *latencyWindow) waitSince(since time.Duration, t delay.Threshold) (seconds float64, isKnown bool) {
	var tally delay.Tally
	var waits delay.Waits
	for _, slot := range w.slots {
		if slot.began < since {
			continue
		}
		tally.Add(slot.requests)
		for _, g := range slot.kinds.waits {
			waits.Add(g)
		}
	}

	return waits.OfSlowest(tally.CountAll(), t), len(waits) > 0
}
