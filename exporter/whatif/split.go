package whatif

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file handles bursts that a timer starts. If the timer's interval is a multiple of the period, a period ends at the same
// point of every burst, and the replay never sees a whole burst. The next pod's periods begin at other times.

// timerBursts sums up the bursts that a timer may have started.
type timerBursts struct {
	count float64
	// These are sums of the limits at which the bursts fit into one period, with one thread and with any number of threads.
	cores, parallelCores float64
}

func (b timerBursts) plus(o timerBursts, weight float64) timerBursts {
	return timerBursts{count: b.count + weight*o.count, cores: b.cores + weight*o.cores, parallelCores: b.parallelCores + weight*o.parallelCores}
}

// need returns the cores for a whole burst on one thread, or 0 if the allowed number of throttled periods covers the bursts.
func (b timerBursts) need(allowedPeriods float64) float64 {
	if b.count <= allowedPeriods {
		return 0
	}
	return b.cores / b.count
}

// mayExceed reports whether a limit may be too low for the bursts of several threads.
func (b timerBursts) mayExceed(cores, allowedPeriods float64) bool {
	return b.count > allowedPeriods && b.parallelCores/b.count > cores
}

// measureTimerBursts returns the zero value if the bursts begin at random. The replay then sees some of them whole.
func (t *timeline) measureTimerBursts(quota float64, isLimitEnough bool) timerBursts {
	const minIsolatedBursts = 10

	var bursts []episode
	var mayBeTimer bool
	if isLimitEnough {
		bursts = t.findPeaks()
		mayBeTimer = isRegular(bursts)
	} else {
		bursts = t.findBursts()
		isIsolated := t.isIdleBetween(bursts, quota)
		tooFewToTell := len(bursts) < minRegularBursts
		mayBeIsolatedTimer := isIsolated && (tooFewToTell || len(bursts) >= minIsolatedBursts)
		mayBeTimer = isRegular(bursts) || mayBeIsolatedTimer
	}
	if !mayBeTimer {
		return timerBursts{}
	}

	count := float64(len(bursts))
	usualCores := t.medianBurst(bursts) / float64(t.periodLength)
	threads := 1.0
	if !isLimitEnough {
		threads = limit.BusyCPUs(t.medianWanted() / float64(t.periodLength))
	}

	return timerBursts{count: count, cores: count * min(usualCores, 1), parallelCores: count * min(usualCores, threads)}
}

// minRegularBursts is the number of bursts from which equal pauses are no longer chance.
const minRegularBursts = 4

// isRegular reports whether three quarters of the bursts begin at the usual distance from the previous burst.
func isRegular(bursts []episode) bool {
	if len(bursts) < minRegularBursts {
		return false
	}

	var distances []int
	for i := 1; i < len(bursts); i++ {
		distances = append(distances, bursts[i].from-bursts[i-1].from)
	}
	slices.Sort(distances)

	const jitter = 1 // slot
	usual := distances[len(distances)/2]
	regular := slices.DeleteFunc(slices.Clone(distances), func(d int) bool { return d < usual-jitter || d > usual+jitter })

	return 4*len(regular) >= 3*len(distances)
}

// medianBurst returns the work of a period that has the usual burst and the work that runs in any period.
func (t *timeline) medianBurst(bursts []episode) float64 {
	background := t.meanBetween(bursts)

	var work []float64
	for _, b := range bursts {
		work = append(work, t.usedIn(b)-background*float64(b.to-b.from-1))
	}
	slices.Sort(work)

	return work[len(work)/2]
}

// findPeaks returns the runs of slots with much more than the mean usage, each with the slots next to it.
func (t *timeline) findPeaks() (peaks []episode) {
	if len(t.slots) < minRegularBursts {
		return nil
	}

	var used []float64
	for _, s := range t.slots {
		used = append(used, s.used)
	}
	slices.Sort(used)
	threshold := max((t.meanUsage+used[len(used)-minRegularBursts])/2, 1.5*t.meanUsage)

	previousEnd := 0
	for i := 0; i < len(t.slots); i++ {
		if t.slots[i].used <= threshold {
			continue
		}

		peak := episode{from: max(i-1, previousEnd)}
		runStart := i
		for i < len(t.slots) && t.slots[i].used > threshold {
			i++
		}
		peak.to = min(i+1, len(t.slots))
		previousEnd = peak.to

		if i-runStart <= 2 { // Longer work fills a period at any phase.
			peaks = append(peaks, peak)
		}
	}
	return peaks
}

// findBursts extends each episode by the slot before it, in which its burst may have begun.
func (t *timeline) findBursts() []episode {
	bursts := t.episodes()

	previousEnd := 0
	for i := range bursts {
		bursts[i].from = max(bursts[i].from-1, previousEnd)
		previousEnd = bursts[i].to
	}
	return bursts
}

func (t *timeline) isIdleBetween(bursts []episode, quota float64) bool {
	const maxShareOfQuota = 0.1
	return t.meanBetween(bursts) <= maxShareOfQuota*quota
}

func (t *timeline) meanBetween(bursts []episode) float64 {
	slots := len(t.slots)
	used := t.usedIn(episode{to: slots})
	for _, b := range bursts {
		slots -= b.to - b.from
		used -= t.usedIn(b)
	}
	return used / float64(max(slots, 1))
}
