package sampler

import (
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file decides what a short run says about the CPU limit. The run's boot raises the limit only if the container
// was still throttled at its end. Otherwise, the container has booted, and has failed for another reason.

const (
	// shortRun covers the startup, the first window after it, and a minute for Prometheus to scrape that window.
	shortRun = whatif.Startup + 2*time.Minute
	// longestShutdown is how long a stop signal can precede the end of a container.
	longestShutdown = 2 * time.Minute
	// spanBeforeSignal is short, because an idle container can be throttled only by the probe that times out.
	spanBeforeSignal = 2 * time.Second
)

// stopSignal is the signal that began a container's shutdown.
type stopSignal struct {
	sentAt       time.Duration // CLOCK_MONOTONIC
	seenAt       time.Duration // Clock.Elapsed; 0 if there was no signal
	wasThrottled bool
}

func (s stopSignal) isRecent(now time.Duration) bool {
	return s.seenAt > 0 && now-s.seenAt <= longestShutdown
}

// noteStopSignal records whether the container was throttled when it was told to stop. Its last seconds can show the
// opposite, because a shutdown needs CPU time, and a boot can finish during the grace period.
func (s *Sampler) noteStopSignal(st *state) {
	kill := st.out.Killed
	stop := &st.model.stop
	isNew := kill != nil && kill.Of == st.out.Group.ID && kill.At != stop.sentAt
	if !isNew || st.model.coarse {
		return
	}

	signal := syscall.Signal(kill.Signal)
	isStopSignal := signal == syscall.SIGTERM || signal == syscall.SIGKILL || evidence.IsRuntime(kill.Comm)
	endsGracePeriod := signal == syscall.SIGKILL && stop.isRecent(s.elapsed)
	if !isStopSignal || endsGracePeriod {
		stop.sentAt = kill.At
		return
	}

	limits := []delay.Intervals{st.delay.intervals}
	if st.pod != nil {
		limits = append(limits, st.pod.delay.intervals)
	}
	throttled := delay.ThrottledPeriodsBetween(kill.At-spanBeforeSignal, kill.At, limits...)

	*stop = stopSignal{sentAt: kill.At, seenAt: s.elapsed, wasThrottled: isStillThrottled(throttled, spanBeforeSignal)}
}

// wasThrottledAtEnd needs a container with a limit.
func (s *Sampler) wasThrottledAtEnd(st *state) bool {
	if stop := st.model.stop; stop.isRecent(s.elapsed) {
		return stop.wasThrottled
	}

	last := st.throttlingOver(limit.FinalSpan, s.Interval)
	if last == nil { // The run was too short for two samples, so it had no time to sleep.
		return true
	}
	return isStillThrottled(time.Duration(last.Throttled)*st.out.Limit.Period, last.Window)
}

// isStillThrottled takes the total length of the throttled periods in a span.
func isStillThrottled(throttled, span time.Duration) bool {
	return throttled.Seconds() >= limit.StillThrottledShare*span.Seconds()
}

// endShortRun makes the model judge all of a run that has just ended.
func (s *Sampler) endShortRun(st *state) {
	m := st.model
	cores, hasLimit := st.out.LimitCores()
	if hasLimit && !m.Batch && !s.wasThrottledAtEnd(st) {
		m.ceiling = max(cores, m.Recommended())
	}

	m.End()
}

func (m *needs) exceedsCeiling() bool { return m.ceiling > 0 && m.Recommended() > m.ceiling }

// inheritNeeds sets Container.InheritedNeed. The need of a short run is known only when the run ends, and the restart
// often comes before the next scrape. The containers must be sorted by name, newest first.
func inheritNeeds(containers []*Container) {
	for i, c := range containers {
		c.InheritedNeed = nil

		hasPredecessor := i+1 < len(containers) && compareNames(c, containers[i+1]) == 0
		awaitsOwnNeed := c.Needed != nil && c.Needed.Recommended == 0
		if !hasPredecessor || !awaitsOwnNeed {
			continue
		}

		previous := containers[i+1]
		cores, hasLimit := c.LimitCores()
		if hasLimit && previous.wasKilledDuringStartup() && !previous.ByPod && previous.Needed.Recommended > cores {
			c.InheritedNeed = previous.Needed
		}
	}
}

// wasKilledDuringStartup is false for a container that exits by itself, because a higher limit would not keep it running.
func (c *Container) wasKilledDuringStartup() bool {
	wasKilled := c.Killed != nil && c.Killed.Of == c.Group.ID
	return wasKilled && c.Needed != nil && c.Needed.Batch
}
