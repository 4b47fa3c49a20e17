package delay

import (
	"cmp"
	"slices"
)

// This file computes the time that requests lose while they wait for a busy CPU.

// WaitGroup holds the totals of requests with similar durations.
type WaitGroup struct {
	Count                uint64
	Seconds, WaitSeconds float64
}

// Waits holds requests that waited for a CPU. The zero value is empty.
type Waits []WaitGroup

// Add merges a group with the requests whose mean duration is in the same power of two.
func (w *Waits) Add(g WaitGroup) {
	if g.Count == 0 || g.WaitSeconds <= 0 {
		return
	}

	i := slices.IndexFunc(*w, func(known WaitGroup) bool { return known.index() == g.index() })
	if i < 0 {
		*w = append(*w, g)
		return
	}

	sum := &(*w)[i]
	sum.Count += g.Count
	sum.Seconds += g.Seconds
	sum.WaitSeconds += g.WaitSeconds
}

func (g WaitGroup) index() int { return groupOf(g.Seconds / float64(g.Count)) }

// OfSlowest returns the mean wait in seconds of the slowest 1% of a number of requests. It passes over requests that
// are slow for another reason, so that a slow route neither hides the waits of other routes nor counts as harm.
func (w Waits) OfSlowest(all uint64, t Threshold) (seconds float64) {
	slowestFirst := slices.SortedFunc(slices.Values(w), func(a, b WaitGroup) int { return cmp.Compare(b.index(), a.index()) })

	wanted := SlowestShare * float64(all)
	remaining := wanted
	for _, g := range slowestFirst {
		if remaining > 0 && g.WaitSeconds > t.Share()*g.Seconds {
			taken := min(remaining, float64(g.Count))
			seconds += g.WaitSeconds / float64(g.Count) * taken / wanted
			remaining -= taken
		}
	}
	return seconds
}
