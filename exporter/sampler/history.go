package sampler

import (
	"slices"
	"time"
)

// history is the bounded series of one cgroup's samples, oldest first. If consecutive samples are
// equal, only the first and the last are kept, because most cgroups are idle most of the time.
type history struct{ GapSeries }

// addPoint appends a sample and drops the samples that are older than the given retention time. A
// counter that decreased belongs to a new cgroup, so in that case all earlier samples are dropped.
func (h *history) addPoint(p GapPoint, retention time.Duration) {
	if n := len(h.Points); n > 0 {
		last := h.Points[n-1]
		decreased := p.Used < last.Used || p.Throttled < last.Throttled ||
			p.Periods < last.Periods || p.ThrottledPeriods < last.ThrottledPeriods
		if decreased {
			h.Points = h.Points[:0]
		} else if p.At <= last.At {
			return
		}
	}

	drop := 0 // of the expired samples, only the newest stays
	for drop+1 < len(h.Points) && h.Points[drop+1].At <= p.At-retention {
		drop++
	}
	h.Points = slices.Delete(h.Points, 0, drop) // deleting in place reuses the array

	// Of several equal samples, only the first and the last are kept.
	if n := len(h.Points); n > 1 && h.hasSameCounters(n-2, p) && h.hasSameCounters(n-1, p) {
		h.Points[n-1] = p
		return
	}

	h.Points = append(h.Points, p)
}

// hasSameCounters reports whether p has the same counters as the i-th sample.
func (h *history) hasSameCounters(i int, p GapPoint) bool {
	p.At = h.Points[i].At
	return h.Points[i] == p
}

// setMeasuredFields records which fields are measured in the points that are added from here on. If the
// fields change, the earlier points are dropped, because they can't be compared with later points.
func (h *history) setMeasuredFields(used, throttled, waited bool) {
	if h.HasUsed != used || h.HasThrottled != throttled || h.HasWaited != waited {
		h.Points = h.Points[:0]
	}
	h.HasUsed = used
	h.HasThrottled = throttled
	h.HasWaited = waited
}

// windowStart returns the oldest sample of the trailing window. interval is the time between samples.
func (h *history) windowStart(length, interval time.Duration) GapPoint {
	newest := h.Points[len(h.Points)-1].At
	start := newest - length
	tolerance := interval / 2
	i := slices.IndexFunc(h.Points, func(p GapPoint) bool { return p.At >= start-tolerance })
	p := h.Points[i]

	// An idle stretch keeps only its first and last sample. If p ends such a stretch, p's counters were
	// the same at the window's start.
	if i > 0 && h.hasSameCounters(i-1, p) {
		p.At = min(p.At, start)
	}
	return p
}

// throttlingOver returns the throttling over the trailing window. It returns nil if there is only one
// sample, or if the kernel counts no bandwidth periods for the cgroup.
func (h *history) throttlingOver(length, interval time.Duration) *Throttling {
	n := len(h.Points) - 1
	if n < 1 || !h.HasThrottled {
		return nil
	}

	from := h.windowStart(length, interval)
	last := h.Points[n]
	waitedThrottled := last.WaitedThrottled - from.WaitedThrottled
	return &Throttling{
		Window:          last.At - from.At,
		Periods:         last.Periods - from.Periods,
		Throttled:       last.ThrottledPeriods - from.ThrottledPeriods,
		ThrottledTime:   last.Throttled - from.Throttled,
		Used:            last.Used - from.Used,
		Waited:          last.Waited - from.Waited - waitedThrottled,
		WaitedThrottled: waitedThrottled,
		Idle:            last.ThrottledIdle - from.ThrottledIdle,
	}
}
