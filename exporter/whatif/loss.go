package whatif

import (
	"cmp"
	"slices"
	"time"
)

// This file estimates the work that a receiver has lost with its datagrams. The kernel counts the dropped datagrams,
// but not the delivered ones. A throttled receiver reads nothing, so its drops show the rate at which datagrams arrive.
// The datagrams that arrived at that rate and were not dropped account for the CPU time that was used.

const (
	// lossMargin applies to the work of a receiver that loses datagrams. It reads its backlog in batches, which
	// takes less CPU time than waking up for each datagram.
	lossMargin = 1.2
	// assumedDeliveredPerDrop applies if the datagrams arrive too fast to measure their rate.
	assumedDeliveredPerDrop = 1
	// minDeliveredShare bounds the effect of a small error in the rate.
	minDeliveredShare = 0.05
	// dropsLength is about how long one value of [Drops] counts.
	dropsLength = 8 * time.Millisecond
)

// Drops counts the datagrams that a full receive buffer has dropped within a few milliseconds.
type Drops struct {
	At    time.Duration // the first drop, on the clock of trace.Period
	Count uint64
}

// takeDrops removes the drops before the given time, and returns them in order.
func takeDrops(all *[]Drops, until time.Duration) []Drops {
	slices.SortFunc(*all, func(a, b Drops) int { return cmp.Compare(a.At, b.At) })
	taken := dropsBetween(*all, 0, until)
	*all = append([]Drops(nil), (*all)[len(taken):]...)
	return taken
}

func dropsBetween(sorted []Drops, from, until time.Duration) []Drops {
	index := func(at time.Duration) int {
		i, _ := slices.BinarySearchFunc(sorted, at, func(d Drops, t time.Duration) int { return cmp.Compare(d.At, t) })
		return i
	}
	return sorted[index(from):index(until)]
}

// lossyEpisode is an episode in which datagrams were dropped.
type lossyEpisode struct {
	episode
	dropped float64
	// arrivedFor is the time from the first throttling to the last datagram. The rest of the episode empties the buffer.
	arrivedFor time.Duration
}

// loss describes the datagrams that a timeline's episodes have dropped.
type loss struct {
	episodes    []lossyEpisode
	workPerDrop float64 // in ns
	maxWork     float64 // per slot, or 0 for no bound
}

// measureLoss takes sorted drops, and the throttled intervals of all cgroups that enforce the limit.
func (t *timeline) measureLoss(drops []Drops, union intervals) (l loss) {
	rate := t.datagramRate(drops)

	// Nothing shows when a burst began, so the work and the datagrams count from the first throttling on.
	var used, usedLater, dropped, arrived float64
	for _, e := range t.episodes() {
		first := t.slots[e.from]
		own := dropsBetween(drops, first.throttledFrom, t.startOf(e.to))
		if len(own) == 0 {
			continue
		}

		lossy := lossyEpisode{episode: e, arrivedFor: t.endOfArrivals(own[len(own)-1], union) - first.throttledFrom}
		for _, d := range own {
			lossy.dropped += float64(d.Count)
		}
		l.episodes = append(l.episodes, lossy)

		used += t.usedIn(e)
		usedLater += t.usedIn(e) - first.used
		dropped += lossy.dropped
		arrived += rate * lossy.arrivedFor.Seconds()
	}

	switch {
	case dropped == 0:
	case rate == 0:
		// An assumption about the typical burst says nothing about an outlier, whose buffer was already full.
		l.workPerDrop = used / assumedDeliveredPerDrop / dropped
		l.maxWork = l.medianWork(t)
	default:
		delivered := max(arrived-dropped, minDeliveredShare*dropped)
		l.workPerDrop = usedLater / delivered
	}
	return l
}

// endOfArrivals estimates when the datagrams stopped arriving. If the throttling ended soon after the last drop, more
// may have been delivered until the next throttling.
func (t *timeline) endOfArrivals(last Drops, union intervals) time.Duration {
	if union.contain(last.At + 2*dropsLength) {
		return last.At + dropsLength/2
	}
	return last.At + t.periodLength/2
}

// datagramRate returns the datagrams per second that arrived while the buffer was full, or 0 if that is unknown.
func (t *timeline) datagramRate(drops []Drops) float64 {
	const minGaps = 10

	var gaps int
	var count, seconds float64
	for i, s := range t.slots {
		if !s.throttled {
			continue
		}

		unread := dropsBetween(drops, s.throttledFrom, t.startOf(i+1))
		for j := 1; j < len(unread); j++ {
			gaps++
			count += float64(unread[j-1].Count)
			seconds += (unread[j].At - unread[j-1].At).Seconds()
		}
	}

	if gaps < minGaps || seconds == 0 {
		return 0
	}
	return count / seconds
}

// workPerSlot returns the work that arrived in each of an episode's first slots, including the lost work and its margin.
func (l loss) workPerSlot(t *timeline, e lossyEpisode) (work float64, slots int) {
	periods := max(1, float64(e.arrivedFor)/float64(t.periodLength))
	total := lossMargin * (t.usedIn(e.episode) + e.dropped*l.workPerDrop)

	work = total / periods
	if l.maxWork > 0 {
		work = min(work, l.maxWork)
	}

	return work, min(int(periods), e.to-e.from)
}

func (l loss) medianWork(t *timeline) float64 {
	all := make([]float64, len(l.episodes))
	for i, e := range l.episodes {
		all[i], _ = l.workPerSlot(t, e)
	}
	slices.Sort(all)

	return all[len(all)/2]
}

// correct replaces the demand of the lossy episodes, whose drops show that the work did not arrive at once.
func (l loss) correct(t *timeline, demand []float64, maxWork float64) {
	for _, e := range l.episodes {
		work, slots := l.workPerSlot(t, e)
		for i := e.from; i < e.to; i++ {
			demand[i] = t.meanOutside
			if i < e.from+slots {
				demand[i] = min(work, maxWork)
			}
		}
	}
}

// highestWork returns the work per slot of the heaviest lossy episode, or 0.
func (l loss) highestWork(t *timeline) (highest float64) {
	for _, e := range l.episodes {
		work, _ := l.workPerSlot(t, e)
		highest = max(highest, work)
	}
	return highest
}
