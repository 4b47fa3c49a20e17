package whisper

import (
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/threads"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

const (
	// maxNoticeLag is the longest time that the exporter may take to notice an event in the kernel
	// or the kubelet.
	maxNoticeLag = 3 * time.Second
	// maxExitTime is how long a process may take to exit after it received a signal or one of its
	// children was killed.
	maxExitTime = 10 * time.Second
	// defaultGrace is the kubelet's default termination grace period.
	defaultGrace = 30 * time.Second
)

// instance is one run of a container, from a start to the next restart. It holds the values from
// that run's latest sample.
type instance struct {
	group cgroup.Group
	// aliveAt is the time of the last sample before the cgroup was removed, or zero.
	lastAliveAt time.Time

	cpuLimit, recommendedLimit float64 // in cores; 0 if the value is absent or unknown
	unlimited                  bool    // the container is known to have no CPU limit
	cpuPeriod                  time.Duration
	workingSet, memoryLimit    uint64
	quotaUse                   *threads.History

	definition    string
	signalsTraced bool
	signal        *sampler.Kill // the last signal sent from outside the container
	// These are the times at which the exporter observed each event. A time is zero if the event
	// was not observed.
	signaledAt, oomKilledAt, startupPassedAt, specChangedAt time.Time
}

func newInstance(c *sampler.Container) instance {
	return instance{group: c.Group, definition: c.Lifecycle.Definition}
}

// noteSignal records a signal that was sent to this instance. Later samples repeat the same signal, so only
// its first appearance sets the time.
func (i *instance) noteSignal(now time.Time, signal *sampler.Kill) {
	if signal == nil || signal.Of != i.group.ID {
		return
	}
	if i.signal == nil || *signal != *i.signal {
		i.signal = signal
		i.signaledAt = now
	}
}

// observeSample remembers the values that will be needed to explain the instance's end.
func (i *instance) observeSample(now time.Time, c *sampler.Container) {
	if c.Lifecycle.StartupPassed && i.startupPassedAt.IsZero() {
		i.startupPassedAt = now
	}
	specChanged := c.Lifecycle.Definition != "" && c.Lifecycle.Definition != i.definition
	if specChanged && i.specChangedAt.IsZero() {
		i.specChangedAt = now
	}

	if !c.Group.Gone.IsZero() {
		// The cgroup was removed. The recommendation for a short run becomes available only now.
		if c.Needed != nil && i.cpuLimit > 0 && c.Needed.Recommended > i.cpuLimit {
			i.recommendedLimit = c.Needed.Recommended
		}
		return
	}

	i.lastAliveAt = now
	i.signalsTraced = c.SignalsTraced
	i.quotaUse = c.QuotaUse
	if c.Throttling == nil {
		return
	}

	if c.Limit != nil {
		i.cpuPeriod = c.Limit.Period
	}
	i.cpuLimit, _ = c.LimitCores()
	i.unlimited = c.Limit != nil && i.cpuLimit == 0
	if c.Needed != nil && c.Needed.Recommended > i.cpuLimit {
		i.recommendedLimit = c.Needed.Recommended
	} else if estimate, ok := estimateLimit(c); ok { // the model needs a minute of data, and a crash-looping container may exit sooner
		i.recommendedLimit = estimate
	}

	if s := c.Memory.Stat; s != nil {
		i.workingSet = s.WorkingSet
		i.memoryLimit = s.Limit
	}
}

// estimateLimit estimates a sufficient CPU limit from the container's throttling counters.
func estimateLimit(c *sampler.Container) (cores float64, ok bool) {
	current, _ := c.LimitCores()
	t := c.Throttling
	counters := limit.Counters{
		Limit:            current,
		Periods:          float64(t.Periods),
		ThrottledPeriods: float64(t.Throttled),
		ThrottledSeconds: t.ThrottledTime.Seconds(),
	}

	if current == 0 || counters.ThrottledPeriods == 0 {
		return 0, false
	}

	// A container that is killed early never shows its full demand, so it gets at least one CPU.
	const minCores = 1
	estimate := counters.NextLimit(c.CPUs).Cores
	floor := limit.Bounded(current, minCores, c.CPUs).Cores // lower if one CPU is too large a step

	return max(estimate, floor), true
}

// happenedNearEnd reports whether an event happened no earlier than maxLead before the instance was last seen
// alive. A zero eventAt means that the event never happened.
func (i *instance) happenedNearEnd(maxLead time.Duration, eventAt time.Time) bool {
	earliest := i.lastAliveAt.Add(-maxLead)
	return !eventAt.IsZero() && !eventAt.Before(earliest)
}

// specChangedWhileRunning reports whether the container's definition changed while the container ran. A later
// change does not explain the restart, because it was made during the back-off, usually as a fix.
func (i *instance) specChangedWhileRunning() bool {
	return !i.specChangedAt.IsZero() && i.specChangedAt.Before(i.lastAliveAt.Add(maxNoticeLag))
}

// exitedBy reports whether an exit code means that a signal killed the process.
func exitedBy(restart *pods.Restart, signal syscall.Signal) bool {
	return int(restart.ExitCode) == 128+int(signal) // the convention of shells and container runtimes
}

// signalWasCleanup reports whether the last signal merely killed processes that were left over after the
// container had terminated. The runtime sends such a signal if the container shares a PID
// namespace. That signal overwrites the record of any earlier signal.
func (i *instance) signalWasCleanup(restart *pods.Restart) bool {
	kill := i.signal
	if kill == nil {
		return false
	}

	toMainProcess := kill.First
	sigkillFromRuntime := syscall.Signal(kill.Signal) == syscall.SIGKILL && evidence.IsRuntime(kill.Comm)
	if toMainProcess || !sigkillFromRuntime {
		return false
	}

	// The SIGKILL was only cleanup if something else ended the main process.
	exitedOtherwise := restart.ExitCode != pods.ExitUnknown && !exitedBy(restart, syscall.SIGKILL)
	oomKilled := restart.OutOfMemory && i.happenedNearEnd(maxExitTime, i.oomKilledAt)
	return exitedOtherwise || oomKilled
}

// fatalSignal returns the external signal that ended the instance, or nil. Not every signal is
// fatal. For example, many programs reload their configuration when they receive a signal.
func (i *instance) fatalSignal(restart *pods.Restart) *sampler.Kill {
	kill := i.signal
	if kill == nil || i.signalWasCleanup(restart) {
		return nil
	}

	signal := syscall.Signal(kill.Signal)
	grace := max(restart.Grace, defaultGrace)
	if probe, _ := i.activeProbe(restart); probe != nil {
		grace = max(grace, probe.Grace)
	}

	toMainProcess := kill.First
	isStopSignal := signal == syscall.SIGTERM || signal == syscall.SIGKILL
	knownToTerminate := evidence.IsRuntime(kill.Comm) || exitedBy(restart, signal) || (toMainProcess && isStopSignal)

	// A signal that is known to terminate a container may precede the end by the whole grace period. Any other
	// signal counts only if it went to the main process, and the end followed at once.
	var fatal bool
	switch {
	case knownToTerminate:
		fatal = i.happenedNearEnd(grace+maxNoticeLag, i.signaledAt)
	case toMainProcess:
		fatal = i.happenedNearEnd(maxNoticeLag, i.signaledAt)
	}

	if !fatal {
		return nil
	}

	return kill
}

// endedByOOMKill reports whether the OOM killer terminated the instance. enrich.OutOfMemory is not enough,
// because runtimes set it after any OOM kill in the container, even if the container ran for days afterward.
func (i *instance) endedByOOMKill(restart *pods.Restart, gotFatalSignal, oomProbeAttached bool) bool {
	sawOOMKill := !i.oomKilledAt.IsZero()
	exitedBySIGKILL := exitedBy(restart, syscall.SIGKILL)

	// The OOM killer uses SIGKILL, so another signal does not explain an exit by SIGKILL.
	signalExplainsExit := gotFatalSignal && (!exitedBySIGKILL || syscall.Signal(i.signal.Signal) == syscall.SIGKILL)
	if signalExplainsExit || exitedBy(restart, syscall.SIGTERM) {
		return false
	}

	switch {
	case i.happenedNearEnd(maxExitTime, i.oomKilledAt):
		return true
	case sawOOMKill:
		// The container survived the observed kill. Without the probe, a later kill can be missed, because the
		// cgroup may be removed before its counters are read.
		return restart.OutOfMemory && exitedBySIGKILL && !oomProbeAttached
	}

	return restart.OutOfMemory && restart.ExitCode != 0
}

// activeProbe returns the probe whose failure would have made the kubelet kill the instance, or nil.
func (i *instance) activeProbe(restart *pods.Restart) (probe *pods.Probe, startup bool) {
	probe = restart.Liveness
	startup = i.endedInStartupProbe(restart)
	if startup {
		probe = restart.Startup
	}
	if probe == nil {
		return nil, false
	}

	earliestKill := probe.Delay + time.Duration(probe.Failures-1)*probe.Period
	lifetimeKnown := restart.ExitCode != pods.ExitUnknown
	if lifetimeKnown && restart.Lived+maxNoticeLag < earliestKill {
		return nil, false // the probe cannot have reached its failure threshold yet
	}

	return probe, startup
}

// endedInStartupProbe reports whether the instance had a startup probe, and ended before passing it.
func (i *instance) endedInStartupProbe(restart *pods.Restart) bool {
	probe := restart.Startup
	seenPassing := !i.startupPassedAt.IsZero()
	if probe == nil || seenPassing {
		return false
	}

	// If the instance was never sampled, only its lifetime can show that the probe had passed.
	wasSampled := !i.lastAliveAt.IsZero()
	maxLifeIfFailing := probe.Delay + probe.TimeToFail() + probe.Interval() + probe.Grace
	return wasSampled || restart.Lived <= maxLifeIfFailing
}
