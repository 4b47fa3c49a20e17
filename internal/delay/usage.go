package delay

import (
	"cmp"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// Usage holds how much of its quota a cgroup used in each period, oldest first. A missing period was idle.
// The zero value is empty.
type Usage []periodUsage

type periodUsage struct {
	end time.Duration // on the clock of trace.Period
	// used is the time in which the limit grants the CPU time that the period used.
	used time.Duration
}

// Add records a period of a cgroup with a limit, and forgets the periods that a window of the given length
// no longer needs.
func (u *Usage) Add(p trace.Period, window time.Duration) {
	if p.Quota == 0 {
		return
	}

	share := p.Used.Seconds() / p.Quota.Seconds()
	end := p.Start + p.Length
	*u = append(*u, periodUsage{end: end, used: time.Duration(share * float64(p.Length))})
	*u = (*u)[u.countUntil(end-window-window/edgeDivisor):]
}

// WithIdleTime returns the usage with an idle time after its latest period. The kernel reports no periods while
// a cgroup sleeps.
func (u Usage) WithIdleTime(idle time.Duration) Usage {
	if len(u) == 0 || idle <= 0 {
		return u
	}
	return append(slices.Clip(u), periodUsage{end: u.end() + idle})
}

// end returns the end of the latest period, or 0.
func (u Usage) end() time.Duration {
	if len(u) == 0 {
		return 0
	}
	return u[len(u)-1].end
}

// countUntil returns the number of periods that ended until the given time. The ends of periods jitter.
func (u Usage) countUntil(t time.Duration) int {
	const jitter = 500 * time.Microsecond // half of the shortest period
	n, _ := slices.BinarySearchFunc(u, t+jitter, func(p periodUsage, t time.Duration) int { return cmp.Compare(p.end, t) })
	return n
}

// unusedShare returns the share of the quota that was left unused. start must precede end.
func (u Usage) unusedShare(start, end time.Duration) float64 {
	var used time.Duration
	for _, p := range u[u.countUntil(start):u.countUntil(end)] {
		used += p.used
	}
	return max(0, 1-used.Seconds()/(end-start).Seconds())
}
