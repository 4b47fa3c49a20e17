package sampler

import (
	"cmp"
	"slices"
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// This file decides what a short run says about the CPU limit. Outside of Jobs, the run's boot raises the limit only
// if throttling made a probe fail. A higher limit does not keep a container running that has ended for another reason.

const (
	// shortRun covers the startup, the first window after it, and a minute for Prometheus to scrape that window.
	shortRun = whatif.Startup + 2*time.Minute
	// longestShutdown is how long a stop signal can precede the end of a container.
	longestShutdown = 2 * time.Minute
)

// youngRun follows a container with a liveness or startup probe while its run is short.
type youngRun struct {
	lifecycle pods.Lifecycle
	throttled []throttledCount // has a value for each sample in which the count changed

	signalSentAt time.Duration // of the latest signal; CLOCK_MONOTONIC
	stoppedAt    time.Time     // when the stop signal was seen; zero if there was none
	// limitFailedProbe reports that the stop signal followed a probe that throttling has made fail.
	limitFailedProbe bool
}

type throttledCount struct {
	at      time.Time
	periods uint64
}

// followYoungRun records what is needed to judge the end of a short run.
func (s *Sampler) followYoungRun(st *state) {
	c := &st.out
	m := st.model
	now := s.Clock.Now()
	if c.Group.Gone.IsZero() && now.Sub(st.started) >= shortRun {
		m.run = nil
		return
	}

	hasProbe := c.Lifecycle.Definition != "" // The status forgets the lifecycle when the container ends.
	if hasProbe {
		m.run = cmp.Or(m.run, &youngRun{})
		m.run.lifecycle = c.Lifecycle
	}

	cpu := c.EffectiveCPU()
	if m.run == nil || cpu == nil || c.Limit == nil {
		return
	}
	if cpu.Throttled > m.run.periodsUntil(now) {
		m.run.throttled = append(m.run.throttled, throttledCount{now, cpu.Throttled})
	}
	if m.run.noteStopSignal(c, now) {
		m.run.judgeStop(syscall.Signal(c.Killed.Signal), st.started, c.Limit.Period)
	}
}

func (r *youngRun) periodsUntil(end time.Time) uint64 {
	for _, count := range slices.Backward(r.throttled) {
		if !count.at.After(end) {
			return count.periods
		}
	}
	return 0
}

// noteStopSignal reports whether a new signal begins the container's shutdown.
func (r *youngRun) noteStopSignal(c *Container, now time.Time) bool {
	kill := c.Killed
	if kill == nil || kill.Of != c.Group.ID || kill.At == r.signalSentAt {
		return false
	}
	r.signalSentAt = kill.At

	signal := syscall.Signal(kill.Signal)
	isStopSignal := signal == syscall.SIGTERM || signal == syscall.SIGKILL || evidence.IsRuntime(kill.Comm)
	endsGracePeriod := signal == syscall.SIGKILL && r.isShuttingDown(now)
	removesLeftovers := signal == syscall.SIGKILL && !kill.First // The main process has exited by itself.
	if !isStopSignal || endsGracePeriod || removesLeftovers {
		return false
	}

	r.stoppedAt = now
	return true
}

func (r *youngRun) isShuttingDown(now time.Time) bool {
	return !r.stoppedAt.IsZero() && now.Sub(r.stoppedAt) <= max(longestShutdown, r.lifecycle.FatalProbe.Grace+timingError)
}

func (r *youngRun) judgeStop(signal syscall.Signal, started time.Time, period time.Duration) {
	probe := r.lifecycle.FatalProbe
	earliest, latest := KillDecisionRange(signal, r.stoppedAt, probe.Grace, r.lifecycle.PreStop)
	kill := ProbeKill{
		Probe:    probe,
		Started:  started,
		Earliest: earliest,
		Latest:   latest,
		Throttled: func(from, to time.Time) time.Duration {
			return time.Duration(r.periodsUntil(to)-r.periodsUntil(from)) * period
		},
	}

	_, neverPaused := kill.ThrottledUntilFailure()
	r.limitFailedProbe = probe != pods.Probe{} && (neverPaused || kill.ThrottledEachCommand())
}

// endShortRun makes the model judge all of a run that has just ended.
func (s *Sampler) endShortRun(st *state) {
	m := st.model
	cores, hasLimit := st.out.LimitCores()
	limitEndedRun := m.run != nil && m.run.limitFailedProbe && m.run.isShuttingDown(s.Clock.Now())
	if hasLimit && !m.Batch && !limitEndedRun {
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
