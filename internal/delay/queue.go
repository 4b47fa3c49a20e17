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

// QueueTime estimates how long the slowest 1% of a window's work queued behind the limits. A container that
// is throttled again within a period has not caught up, so such intervals add up.
//
// The result is not a bound. It is far too high for requests that overtake background work.
func QueueTime(window time.Duration, limits ...Intervals) time.Duration {
	intervals := union(limits)

	var sums []time.Duration
	for i, in := range intervals {
		caughtUp := i == 0 || in.start-intervals[i-1].end >= in.period
		if caughtUp {
			sums = append(sums, 0)
		}
		sums[len(sums)-1] += in.length()
	}

	return slowestWait(window, sums)
}

// IsLongQueue reports whether a queue time is worth a finding. seconds may be nil. Set active if the queue
// was already reported.
func IsLongQueue(seconds *float64, active bool) bool {
	return seconds != nil && *seconds > hysteresisFactor(active)*HarmfulSeconds
}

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

// Median returns the typical queue time. The history must not be empty.
func (h *QueueHistory) Median() time.Duration {
	times := make([]time.Duration, len(h.steps))
	for i, step := range h.steps {
		times[i] = step.queueTime
	}

	slices.Sort(times)
	return times[(len(times)-1)/2]
}

// HasEnded reports whether the latest queue time is 0, which the median shows only minutes later. The history
// must not be empty.
func (h *QueueHistory) HasEnded() bool { return h.steps[len(h.steps)-1].queueTime == 0 }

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
