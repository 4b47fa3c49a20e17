package sampler

import (
	"math"
	"sort"
	"time"
)

// This file splits the difference between a container's reported CPU usage and its demand into
// parts. It has no side effects.
//
// The parts are separate because they have different causes and fixes:
//
//   - accounting: the kernel's CPU use minus the reported use, over exactly the same window.
//     The kernel's counter is interpolated at the ends of the reporter's window, so that an
//     offset between the two sampling times does not appear as CPU use. It can be negative,
//     and is close to 0 if the reporter is accurate.
//   - averaging: the usage in the busiest second minus the window's mean usage.
//     A mean over 15 s hides a burst that reached the quota.
//   - throttled: throttled CPU time per second. It is summed over CPUs, so it can exceed one
//     second per second and is not clamped.
//   - contended: run-queue wait that is not explained by throttling.
//   - demand: used + throttled + contended, capped at the CPUs that the group may run on.
//
// The parts have the following known errors:
//
//   - Run-queue wait is summed over threads, but N threads that wait for one CPU do not need N
//     CPUs. The contended part is therefore capped at the CPUs that the group left unused. It is
//     still too high if threads wait for each other.
//   - The kernel counts the whole throttled interval of a CPU as denied, even if the threads on
//     that CPU needed only a tenth of the interval. The throttled part is therefore an upper
//     bound too.
//   - On Linux before 6.6, the throttled part excludes throttling by an ancestor. If late work
//     keeps further work from starting, no part includes that further work. If a group is
//     throttled in nearly every period, the demand is a lower bound.
//   - The counters are assumed to grow evenly between two samples (about 1 s). This smooths
//     the busiest second by up to half a second at its ends.

// maxSpacing is the largest distance between two samples at which the busiest second can still be
// determined.
const maxSpacing = 2 * time.Second

// GapPoint holds the cumulative CPU counters of one cgroup at one time.
type GapPoint struct {
	At        time.Duration // monotonic clock with any fixed origin
	Used      time.Duration // CPU time
	Throttled time.Duration // throttled time, summed over CPUs
	Waited    time.Duration // run-queue wait, summed over threads
	// WaitedThrottled is the part of Waited during which the group was throttled on that CPU.
	WaitedThrottled time.Duration
	// ThrottledIdle is the part of Throttled in which the CPU was idle. [GapSeries.At] does not
	// interpolate this field or the following fields.
	ThrottledIdle             time.Duration
	Periods, ThrottledPeriods uint64 // nr_periods and nr_throttled of cpu.stat
}

// GapSeries holds points in order of time. It also records which fields of the points were measured.
type GapSeries struct {
	Points       []GapPoint
	HasUsed      bool
	HasThrottled bool
	HasWaited    bool
}

// GapWindow is an interval on the points' monotonic clock.
type GapWindow struct{ From, To time.Duration }

// Length returns the length of the window, or 0 if it is empty or reversed.
func (w GapWindow) Length() time.Duration { return max(0, w.To-w.From) }

// GapParts holds the parts in cores (seconds of CPU per second). Nil means "not measured".
type GapParts struct {
	Window     GapWindow
	Used       *float64 // the kernel's mean over the window
	Accounting *float64
	Averaging  *float64
	Throttled  *float64
	Contended  *float64
	Demand     *float64
}

// At interpolates all counters at t. It returns false if the points don't cover t.
func (s GapSeries) At(t time.Duration) (GapPoint, bool) {
	points := s.Points
	i := sort.Search(len(points), func(i int) bool { return points[i].At >= t })
	switch {
	case i == len(points):
		return GapPoint{}, false
	case points[i].At == t:
		return points[i], true
	case i == 0:
		return GapPoint{}, false
	}

	before := points[i-1]
	after := points[i]
	fraction := float64(t-before.At) / float64(after.At-before.At)
	interpolate := func(x, y time.Duration) time.Duration { return x + time.Duration(fraction*float64(y-x)) }

	return GapPoint{
		At:              t,
		Used:            interpolate(before.Used, after.Used),
		Throttled:       interpolate(before.Throttled, after.Throttled),
		Waited:          interpolate(before.Waited, after.Waited),
		WaitedThrottled: interpolate(before.WaitedThrottled, after.WaitedThrottled),
	}, true
}

// Parts returns the parts for the window. The second argument is the number of CPUs that the group
// may run on. The third argument is the reported usage in cores for exactly this window, or nil.
// Parts returns false if the points don't cover the window.
func (s GapSeries) Parts(w GapWindow, cpus float64, reported *float64) (GapParts, bool) {
	length := w.Length().Seconds()
	first, coversStart := s.At(w.From)
	last, coversEnd := s.At(w.To)
	if length <= 0 || !coversStart || !coversEnd {
		return GapParts{}, false
	}
	rate := func(d time.Duration) float64 { return d.Seconds() / length }

	parts := GapParts{Window: w}
	if s.HasThrottled {
		parts.Throttled = new(rate(last.Throttled - first.Throttled))
	}
	if !s.HasUsed {
		return parts, true
	}

	used := rate(last.Used - first.Used)
	parts.Used = &used
	if reported != nil {
		parts.Accounting = new(used - *reported)
	}
	if peak, ok := s.busiestSecond(w, last.Used-first.Used); ok {
		// If the window is not a whole number of seconds, the window's mean can be slightly above
		// the mean of each full second.
		parts.Averaging = new(math.Max(0, peak-used))
	}

	if s.HasWaited {
		waited := last.Waited - first.Waited
		waitedThrottled := last.WaitedThrottled - first.WaitedThrottled
		contended := max(rate(waited-waitedThrottled), 0)
		unusedCPUs := max(0, cpus-used)
		parts.Contended = new(min(contended, unusedCPUs))
	}

	if parts.Throttled != nil {
		demand := used + *parts.Throttled
		if parts.Contended != nil {
			demand += *parts.Contended
		}
		// Interpolation can put the usage slightly above the number of CPUs. Even then, the demand
		// must not be below the usage.
		parts.Demand = new(math.Max(used, math.Min(demand, cpus)))
	}

	return parts, true
}

// busiestSecond returns the highest mean, in cores, of any one second within the window. The
// counter is linear between points, so the busiest second always borders on a point or on an edge
// of the window. If nothing was used in the window, the result is 0.
func (s GapSeries) busiestSecond(w GapWindow, used time.Duration) (float64, bool) {
	const second = time.Second
	switch {
	case w.Length() < second:
		return 0, false
	case used == 0:
		return 0, true
	case s.widestSpacing(w) > maxSpacing:
		return 0, false
	}

	var peak time.Duration
	trySecondFrom := func(from time.Duration) {
		from = min(max(from, w.From), w.To-second)
		start, hasStart := s.At(from)
		end, hasEnd := s.At(from + second)
		if hasStart && hasEnd {
			peak = max(peak, end.Used-start.Used)
		}
	}

	trySecondFrom(w.From)
	trySecondFrom(w.To) // clamped to the window's last second
	for _, p := range s.Points {
		if p.At >= w.From && p.At <= w.To {
			trySecondFrom(p.At)
			trySecondFrom(p.At - second)
		}
	}

	return peak.Seconds(), true
}

// widestSpacing returns the longest distance between neighboring points that overlap the window. It
// skips two neighboring points if their usage counters are equal. No CPU was used between such
// points, so their distance does not matter.
func (s GapSeries) widestSpacing(w GapWindow) time.Duration {
	var widest time.Duration
	for i := 1; i < len(s.Points); i++ {
		previous := &s.Points[i-1]
		current := &s.Points[i]
		overlapsWindow := current.At > w.From && previous.At < w.To
		if overlapsWindow && current.Used != previous.Used {
			widest = max(widest, current.At-previous.At)
		}
	}
	return widest
}
