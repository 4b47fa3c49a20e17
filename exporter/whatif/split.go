package whatif

// This file handles bursts that a timer starts. If the timer's interval is a multiple of the period, a period ends at the same
// point of every burst, and the replay never sees a whole burst. The next pod's periods begin at other times.

// isolatedBursts sums up the throttled bursts of a container that is idle between them.
type isolatedBursts struct {
	count float64
	cores float64 // the sum of the limits at which the bursts fit into one period
}

func (b isolatedBursts) plus(o isolatedBursts, weight float64) isolatedBursts {
	return isolatedBursts{count: b.count + weight*o.count, cores: b.cores + weight*o.cores}
}

// need returns the cores for a whole burst, or 0 if the allowed number of throttled periods covers the bursts.
func (b isolatedBursts) need(allowedPeriods float64) float64 {
	if b.count <= allowedPeriods {
		return 0
	}
	return b.cores / b.count
}

// measureIsolatedBursts assumes one thread, so no burst needs more than one core.
func (t *timeline) measureIsolatedBursts(quota, periodLength float64) isolatedBursts {
	const minBursts = 10

	bursts := t.findBursts()
	if len(bursts) < minBursts || !t.isIdleBetween(bursts, quota) {
		return isolatedBursts{}
	}

	count := float64(len(bursts))
	usualCores := min(t.medianWork(bursts)/periodLength, 1)

	return isolatedBursts{count: count, cores: count * usualCores}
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

	slots := len(t.slots)
	used := t.usedIn(episode{to: slots})
	for _, b := range bursts {
		slots -= b.to - b.from
		used -= t.usedIn(b)
	}
	return used <= maxShareOfQuota*quota*float64(max(slots, 1))
}
