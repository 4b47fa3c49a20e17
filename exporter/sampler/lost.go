package sampler

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// This file reads the counts of requests by the time that they lost to the CPU limit.

// lostCounts is the growth of bpf.Requests.Lost.
type lostCounts [bpf.LostBuckets]uint64

func lostBetween(before, now *bpf.Requests) (c lostCounts) {
	for i := range c {
		c[i] = now.Lost[i] - before.Lost[i]
	}
	return c
}

func (c *lostCounts) add(more lostCounts) {
	for i, n := range more {
		c[i] += n
	}
}

// above counts the requests that lost more than a bound from bpf.LostBounds.
func (c *lostCounts) above(bound time.Duration) (n uint64) {
	for i, b := range bpf.LostBounds() {
		if b >= bound {
			n += c[i]
		}
	}
	return n
}

// mostDelayedSeconds returns a lower bound on the mean time that the most delayed 1% of all requests have lost.
func (c *lostCounts) mostDelayedSeconds(all uint64) (seconds float64) {
	const overBound = 100 * time.Microsecond // Each request lost more than its bound.

	wanted := delay.SlowestShare * float64(all)
	remaining := wanted
	for i, n := range slices.Backward(c[:]) {
		if taken := min(remaining, float64(n)); taken > 0 {
			seconds += (bpf.LostBounds()[i] + overBound).Seconds() * taken / wanted
			remaining -= taken
		}
	}
	return seconds
}

// delayBeyondStatedThreshold returns the time that the most delayed 1% lost at least, or 0 unless that time keeps exceeding
// a threshold that the owner has stated. These requests can have any duration, so the slowest requests may not show it.
func (w *latencyWindow) delayBeyondStatedThreshold(t delay.Threshold, needs thresholds) float64 {
	minSeconds := t.Seconds()
	if needs.wasHarmed() {
		minSeconds *= delay.ContinuingFactor
	}

	var delays recurrence
	for _, slot := range w.slots {
		if slot.mostDelayedSeconds > minSeconds {
			delays.add(slot.began)
		}
	}

	tally, _ := w.addUp()
	kinds := w.addUpKinds()
	if seconds := kinds.lost.mostDelayedSeconds(tally.CountAll()); t.IsStated && seconds > minSeconds && delays.outlasts(longestBurst) {
		return seconds
	}
	return 0
}

// DelayedShare returns the share of a server's requests that lost more than delay.HarmfulSeconds in up to five minutes. It returns
// false if the requests that were not measured whole could make that share much higher. l may be nil.
func (l *Latency) DelayedShare() (share float64, isKnown bool) {
	const maxError = 0.25
	if l == nil || l.Requests.SlowestSeconds == nil {
		return 0, false
	}

	missesWork := l.Evidence().IsStreamed() || delay.MissesWork(l.Requests.SlowestSeconds, l.LowerBoundSeconds)
	skipsMany := l.skippedShare > max(delay.SlowestShare, maxError*l.delayedShare)
	return l.delayedShare, !missesWork && !skipsMany
}

// WhyShareIsUnknown returns why DelayedShare has no result, or "" if it has one. l may be nil.
func (l *Latency) WhyShareIsUnknown() v1alpha1.ShareUnknownReason {
	switch _, isKnown := l.DelayedShare(); {
	case isKnown, l == nil:
		return ""
	case l.Withheld == event.RequestsHeld:
		return v1alpha1.ShareHeld
	case l.Withheld == event.RequestsMultiplexed:
		return v1alpha1.ShareMultiplexed
	case l.Evidence().IsStreamed():
		return v1alpha1.ShareStreamed
	}
	return v1alpha1.ShareIncomplete
}

// MeanDelaySeconds returns the mean time that the delayed requests of the trailing window lost, or 0 if it is unknown.
func (c *Container) MeanDelaySeconds() float64 {
	if c.Delayed == nil || c.Delayed.Throttled == 0 {
		return 0
	}
	return c.Delayed.Delay.Seconds() / float64(c.Delayed.Throttled)
}

// LostTime is a histogram of the time that each request lost. Its counts are estimates of all requests, so that replicas add
// up even if some are traced only in turns.
type LostTime struct {
	Count, Seconds float64
	// Within[i] counts the requests that lost at most bpf.LostBounds()[i].
	Within [bpf.LostBuckets]float64
}

// lostTimeState is the state from which Container.LostTime is computed.
type lostTimeState struct {
	total *LostTime // nil until the container is first throttled
	// These sums fade with delay.Window as their time constant.
	tracedSeconds, wantedSeconds float64
	gaps                         time.Duration // Container.RequestGaps in the last sample
}

// countLostTime sets Container.LostTime.
func (s *Sampler) countLostTime(st *state) {
	c := &st.out
	t := &st.lostTime
	weight := t.weighTracedTime(c)

	c.LostTime = nil
	_, isKnown := c.Latency.DelayedShare()
	if !isKnown || !s.wasThrottledRecently(st) || c.RequestsWithheld() != "" {
		return
	}

	if c.Served != nil && len(c.Served.Measured) > 0 {
		t.add(c.Served.Measured, st.requests.servedKinds.lost, weight)
	}
	c.LostTime = t.total
}

// weighTracedTime returns for how many requests each traced request stands.
func (t *lostTimeState) weighTracedTime(c *Container) float64 {
	var traced float64
	if c.Served != nil {
		traced = c.Served.TracedSeconds
	}
	passed := traced + (c.RequestGaps - t.gaps).Seconds()
	t.gaps = c.RequestGaps

	fade := max(0, 1-passed/delay.Window.Seconds())
	t.tracedSeconds = fade*t.tracedSeconds + traced
	t.wantedSeconds = fade*t.wantedSeconds + passed

	return t.wantedSeconds / t.tracedSeconds
}

// add changes a copy, because Snapshots share the total.
func (t *lostTimeState) add(measured []event.RequestGroup, lost lostCounts, weight float64) {
	next := ptr.Deref(t.total, LostTime{})
	var count float64
	for _, g := range measured {
		count += float64(g.Count)
		next.Seconds += weight * g.ThrottledSeconds
	}

	// A reading can have a request's lost time, but not yet its count. A bucket must not decrease because of that.
	next.Count += weight * count
	for i, bound := range bpf.LostBounds() {
		next.Within[i] += weight * max(0, count-float64(lost.above(bound)))
	}

	t.total = &next
}
