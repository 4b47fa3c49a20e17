package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// settleTime ends a container's startup early. If the container has been unthrottled for this
	// long in total, its startup counts as finished. A starting program is throttled continuously,
	// whereas a program that serves requests has idle gaps.
	settleTime = 10 * time.Second
	// confirmTime is how long throttling must continue after startup to count as a lasting problem.
	confirmTime = 30 * time.Second
)

// startup tracks whether a container's throttling may be caused by its startup alone.
type startup struct {
	id       cgroup.ID
	starting bool

	checkedAt   time.Time
	throttled   uint64        // throttled periods at the last check
	unthrottled time.Duration // total time without throttling since the container was first throttled

	settledAt      time.Time // when startup finished; zero until then
	cpuWhenSettled cgroup.CPUStat
}

// update sets s.starting, which says whether the startup alone may explain the throttling. That is never
// assumed for a batch run, or after a restart during startup. The window and the threshold are those of the
// throttling rule.
func (s *startup) update(now time.Time, c *sampler.Container, window time.Duration, threshold float64) {
	if s.checkedAt.IsZero() || c.Group.ID != s.id {
		*s = startup{id: c.Group.ID, checkedAt: now, starting: now.Sub(c.Started) < limit.Startup}
	}

	cpu := c.EffectiveCPU()
	restartedEarly := c.Restart != nil && c.Restart.Lived < limit.Startup
	if !s.starting || cpu == nil || restartedEarly || c.IsBatch() {
		s.starting = false
		return
	}

	if s.throttled > 0 && cpu.Throttled == s.throttled {
		s.unthrottled += now.Sub(s.checkedAt)
	}
	s.checkedAt = now
	s.throttled = cpu.Throttled

	if s.settledAt.IsZero() {
		if s.unthrottled >= settleTime || now.Sub(c.Started) >= limit.Startup {
			s.settledAt = now
			s.cpuWhenSettled = *cpu
		}
		return
	}

	// The startup is over, but its throttled periods are still in the trailing window. s.starting stays set
	// until they have left the window, or until the throttling proves to be lasting.
	sinceSettled := sampler.Throttling{
		Window:    now.Sub(s.settledAt),
		Periods:   cpu.Periods - s.cpuWhenSettled.Periods,
		Throttled: cpu.Throttled - s.cpuWhenSettled.Throttled,
	}

	persists := sinceSettled.Window >= confirmTime && sinceSettled.Periods >= minPeriods && throttleRatio(&sinceSettled) >= threshold
	s.starting = !persists && sinceSettled.Window < window
}

// withinBudget reports whether the container is still starting, and its number of throttled periods
// is within the budget for startup.
func (s *startup) withinBudget() bool {
	return s.starting && float64(s.throttled) <= limit.StartupBudget(limit.Period)
}
