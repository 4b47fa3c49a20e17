package whatif

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// interval is a stretch of time during which one cgroup was throttled. Its fields are small,
// because a window holds thousands of intervals.
type interval struct {
	end    time.Duration // on the clock of trace.Period
	length float32       // in ns
	cpus   float32       // the mean number of throttled CPUs
}

func (i interval) start() time.Duration { return i.end - time.Duration(i.length) }

// intervals holds the throttled intervals of all cgroups that enforce a container's limit.
//
// Since Linux 6.4, the period timers of these cgroups are out of phase. Two cgroups can therefore
// throttle the threads at the same time, or one after the other. In the first case, the sum of
// their throttled times is too high. In the second case, the larger of the two times is too low.
// The union of the intervals covers both cases.
type intervals []interval

// add records a period's throttled interval, if the period has one.
func (in *intervals) add(p trace.Period) {
	if p.ThrottledFor > 0 {
		*in = append(*in, interval{
			end:    p.Start + p.Length,
			length: float32(p.ThrottledFor),
			cpus:   float32(p.Denied) / float32(p.ThrottledFor),
		})
	}
}

// take returns all intervals, sorted by their ends. It keeps only those that end after the given
// time, because they also belong to the next window.
func (in *intervals) take(until time.Duration) intervals {
	all := *in
	slices.SortFunc(all, func(a, b interval) int { return cmp.Compare(a.end, b.end) })
	*in = append(intervals(nil), all.endingAfter(until)...)
	return all
}

// endingAfter returns the sorted intervals that end after the given time.
func (in intervals) endingAfter(at time.Duration) intervals {
	i, _ := slices.BinarySearchFunc(in, at+1, func(x interval, t time.Duration) int { return cmp.Compare(x.end, t) })
	return in[i:]
}

// contain reports whether one of the sorted intervals includes the given time.
func (in intervals) contain(at time.Duration) bool {
	const maxCgroups = 3 // a container, its pod and a nested cgroup

	next := in.endingAfter(at)
	return slices.ContainsFunc(next[:min(len(next), maxCgroups)], func(i interval) bool { return i.start() <= at })
}

// deniedDuring returns the CPU time in ns that the union of the sorted intervals denied during a period.
func (in intervals) deniedDuring(p trace.Period) (total float64) {
	end := p.Start + p.Length
	in = in.endingAfter(p.Start)
	beginLater := in.endingAfter(end + p.Length) // No interval is longer than a period.
	in = in[:len(in)-len(beginLater)]

	// Split the period wherever an interval begins or ends. In each piece, the interval with the most CPUs counts.
	for from := p.Start; from < end; {
		to := end
		var cpus float32
		for _, i := range in {
			switch {
			case i.start() > from:
				to = min(to, i.start())
			case i.end > from:
				to = min(to, i.end)
				cpus = max(cpus, i.cpus)
			}
		}
		total += float64(cpus) * float64(to-from)
		from = to
	}
	return total
}
