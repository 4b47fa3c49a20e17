package delay

import (
	"slices"
	"time"
)

const (
	// Step is the time by which the Window moves.
	Step = 10 * time.Second
	// minThrottledSteps is how many steps must have throttling, so that one burst does not count as a queue.
	minThrottledSteps = 6
)

// QueueHistory has one queue time for each Step of the Window. The zero value is empty.
type QueueHistory struct{ steps []queueStep }

type queueStep struct {
	queueTime time.Duration
	throttled bool
}

// Add records the queue time at the end of a step, and whether that step had throttling.
func (h *QueueHistory) Add(queueTime time.Duration, throttled bool) {
	if len(h.steps) == int(Window/Step) {
		h.steps = slices.Delete(h.steps, 0, 1)
	}
	h.steps = append(h.steps, queueStep{queueTime, throttled})
}

// Typical returns the median of the queue times, or Saturated if the container is saturated now. The history
// must not be empty.
func (h *QueueHistory) Typical() time.Duration {
	if h.latest() == Saturated {
		return Saturated
	}

	return h.median(func(time.Duration) bool { return true })
}

// TypicalWhileQueuing is like Typical, but omits the steps without a queue time, so that it also describes a short
// peak. After the peak, it omits saturation too, because the backlog no longer grows.
func (h *QueueHistory) TypicalWhileQueuing() time.Duration {
	if h.latest() == Saturated {
		return Saturated
	}

	return h.median(func(queueTime time.Duration) bool {
		isOutdated := queueTime == Saturated && h.HasEnded()
		return queueTime > 0 && !isOutdated
	})
}

// median returns 0 if no queue time counts.
func (h *QueueHistory) median(counts func(time.Duration) bool) time.Duration {
	var times []time.Duration
	for _, step := range h.steps {
		if counts(step.queueTime) {
			times = append(times, step.queueTime)
		}
	}
	if len(times) == 0 {
		return 0
	}

	slices.Sort(times)
	return times[(len(times)-1)/2]
}

// HasEnded reports whether the latest queue time is 0, which the median shows only minutes later. The history
// must not be empty.
func (h *QueueHistory) HasEnded() bool { return h.latest() == 0 }

func (h *QueueHistory) latest() time.Duration { return h.steps[len(h.steps)-1].queueTime }

// Recurs reports whether the container was throttled for longer than one burst.
func (h *QueueHistory) Recurs() bool {
	throttled := 0
	for _, step := range h.steps {
		if step.throttled {
			throttled++
		}
	}
	return throttled >= minThrottledSteps
}
