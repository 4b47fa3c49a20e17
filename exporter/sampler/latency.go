package sampler

import (
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

const (
	// slotLength is the step in which the window of a Latency moves.
	slotLength = 10 * time.Second
	// Harm is first reported after minSlots, if minThrottledSlots of them had throttling. A single burst is
	// therefore not reported.
	minSlots          = 6
	minThrottledSlots = 3
)

// Latency describes a server's requests in the last five minutes, but only at the current CPU limit.
type Latency struct {
	Requests event.Requests
	// LowerBoundSeconds is the median of [Container.DelayLowerBound], or nil.
	LowerBoundSeconds *float64
}

// Evidence returns the values that decide whether the limit is harmful. l may be nil.
func (l *Latency) Evidence() delay.Evidence {
	if l == nil {
		return delay.Evidence{}
	}
	return delay.EvidenceOf(&event.CPU{Requests: &l.Requests, ThrottleDelayLowerBoundSeconds: l.LowerBoundSeconds})
}

// latencyWindow is the state from which a server's Latency is computed. Times are on Clock.Elapsed.
type latencyWindow struct {
	slots []latencySlot

	// These fields describe the unfinished slot.
	began           time.Duration
	requests        delay.Tally
	throttledBefore uint64
}

type latencySlot struct {
	began     time.Duration
	requests  *event.RecordedRequests
	bound     *time.Duration
	throttled bool
}

// judgeLatencies sets Container.Latency and Container.RequestsHarmed.
func (s *Sampler) judgeLatencies() {
	for _, st := range s.groups {
		s.judgeLatency(st)
	}
	for _, pod := range s.podStates {
		if pod.out.PodLevel {
			pod.adoptWorstLatency()
		}
	}
}

// judgeLatency adds this sample's requests to a server's window. Whenever a slot of the window is
// complete, it updates Container.Latency and Container.RequestsHarmed. A changed limit restarts the
// window.
func (s *Sampler) judgeLatency(st *state) {
	out := &st.out
	cpu := out.EffectiveCPU()
	if !st.requests.serving || cpu == nil {
		st.latency = nil
		out.Latency = nil
		out.RequestsHarmed = false
		return
	}
	if st.latency == nil || s.isDraining(st) {
		st.latency = &latencyWindow{began: s.elapsed, throttledBefore: cpu.Throttled}
		out.Latency = nil
		return
	}

	w := st.latency
	w.requests.Add(out.Served)
	if s.elapsed-w.began < slotLength {
		return
	}

	w.closeSlot(s.elapsed, out.DelayLowerBound, cpu.Throttled)
	out.Latency = w.summarize(out.ProbesPerSecond, out.RequestsHarmed)
	out.RequestsHarmed = w.showsHarm(out.Latency, out.RequestsHarmed)
}

// closeSlot stores the unfinished slot, drops expired slots, and begins the next slot. bound is
// Container.DelayLowerBound, and throttledPeriods is cumulative.
func (w *latencyWindow) closeSlot(now time.Duration, bound *time.Duration, throttledPeriods uint64) {
	slots := slices.DeleteFunc(w.slots, func(s latencySlot) bool { return now-s.began > delay.Window })
	slots = append(slots, latencySlot{
		began:     w.began,
		requests:  w.requests.Recorded(),
		bound:     bound,
		throttled: throttledPeriods > w.throttledBefore,
	})
	*w = latencyWindow{slots: slots, began: now, throttledBefore: throttledPeriods}
}

// summarize adds up the requests of all slots, and takes the median of their lower bounds. It returns nil
// if health checks and scrapes can explain the requests.
func (w *latencyWindow) summarize(healthChecksPerSecond float64, alreadyHarmed bool) *Latency {
	var tally delay.Tally
	var bounds []time.Duration
	for _, slot := range w.slots {
		tally.Add(slot.requests)
		if slot.bound != nil {
			bounds = append(bounds, *slot.bound)
		}
	}

	requests := tally.Requests()
	if !delay.IsServer(requests, healthChecksPerSecond, alreadyHarmed) {
		return nil
	}

	l := &Latency{Requests: *requests}
	if len(bounds) > 0 {
		slices.Sort(bounds)
		l.LowerBoundSeconds = new(bounds[len(bounds)/2].Seconds())
	}
	return l
}

// showsHarm reports whether the limit repeatedly delays requests by a harmful amount. If harm was already
// reported, the thresholds are lower, so that the result does not flap.
func (w *latencyWindow) showsHarm(l *Latency, alreadyHarmed bool) bool {
	throttledSlots := 0
	for _, slot := range w.slots {
		if slot.throttled {
			throttledSlots++
		}
	}
	if len(w.slots) < minSlots {
		return alreadyHarmed && throttledSlots > 0 // too little data, as after a resize: keep the verdict while throttling continues
	}

	_, harmful := l.Evidence().Harm(alreadyHarmed)
	recurs := alreadyHarmed || throttledSlots >= minThrottledSlots
	return harmful && recurs
}

// adoptWorstLatency gives a pod the latency of the server that the pod-level limit delays most, because
// events about that limit are about the pod.
func (st *state) adoptWorstLatency() {
	pod := &st.out
	for _, m := range st.members {
		limitedByPod := m.out.Inherits || m.out.ByPod
		if limitedByPod && m.out.isDelayedMoreThan(pod) {
			pod.Latency = m.out.Latency
			pod.RequestsHarmed = m.out.RequestsHarmed
		}
	}
}

func (c *Container) isDelayedMoreThan(other *Container) bool {
	if c.RequestsHarmed != other.RequestsHarmed {
		return c.RequestsHarmed
	}
	// Only the delays are compared. Harm's argument affects only its second result.
	own, _ := c.Latency.Evidence().Harm(false)
	others, _ := other.Latency.Evidence().Harm(false)
	return other.Latency == nil || own.Seconds > others.Seconds
}
