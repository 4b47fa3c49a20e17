package sampler

import (
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// shownNeed is the last recommended limit, with the limit and the load under which it was computed.
type shownNeed struct {
	cores, limitCores float64
	// load is the CPU time and the throttled time per second.
	load float64
}

// holdStep keeps a step from growing while the limit and the load stay the same, because users may be acting on it.
// Throttling hides the demand, so a later guess is no better.
func (s *shownNeed) holdStep(next *LimitNeeded, c *Container) {
	t := c.Throttling
	if t == nil || t.Window <= 0 {
		return
	}

	limitCores, _ := c.LimitCores()
	load := (t.Used + t.ThrottledTime).Seconds() / t.Window.Seconds()
	isUnchanged := event.SameLimit(limitCores, s.limitCores) && load <= harm.ComparableLoad*s.load
	isAfterStart := next.Phases.Running >= next.Recommended

	switch {
	case !isAfterStart:
	case next.Step && next.Recommended > s.cores && s.cores > limitCores && isUnchanged:
		next.Recommended = s.cores
		next.Phases.Running = s.cores
		next.Phases.Startup = min(next.Phases.Startup, s.cores)
	case next.Recommended != s.cores || !event.SameLimit(limitCores, s.limitCores):
		*s = shownNeed{next.Recommended, limitCores, load}
	}
}
