package whisper

import (
	"syscall"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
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
	aliveAt time.Time

	cpuLimit, recommended   float64 // in cores; 0 if the value is absent or unknown
	unlimited               bool    // the container is known to have no CPU limit
	cpus                    int
	workingSet, memoryLimit uint64

	definition    string
	signalsTraced bool
	signal        *sampler.Kill // the last signal sent from outside the container
	// These are the times at which the exporter observed each event. A time is zero if the event
	// was not observed.
	signaledAt, oomKilledAt, startupPassedAt, redefinedAt time.Time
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
	if d := c.Lifecycle.Definition; d != "" && d != i.definition && i.redefinedAt.IsZero() {
		i.redefinedAt = now
	}

	if !c.Group.Gone.IsZero() {
		if c.Needed != nil && i.cpuLimit > 0 && c.Needed.Recommended > i.cpuLimit { // The model evaluates a short run when the run ends.
			i.recommended = c.Needed.Recommended
		}
		return
	}

	i.aliveAt = now
	i.signalsTraced = c.SignalsTraced
	if c.Throttling == nil {
		return
	}

	i.cpus = c.CPUs
	i.cpuLimit, _ = c.LimitCores()
	i.unlimited = c.Limit != nil && i.cpuLimit == 0
	if c.Needed != nil && c.Needed.Recommended > i.cpuLimit {
		i.recommended = c.Needed.Recommended
	} else if estimate, ok := estimateLimit(c); ok { // the model needs a minute of data, and a crash-looping container may exit sooner
		i.recommended = estimate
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
	return max(counters.NextLimit(c.CPUs).Cores, limit.Bounded(current, minCores, c.CPUs).Cores), true
}

// happenedNearEnd reports whether the given time is at most d before the instance's end. Any later time
// counts too.
func (i *instance) happenedNearEnd(d time.Duration, at time.Time) bool {
	return !at.IsZero() && !at.Before(i.aliveAt.Add(-d))
}

// wasRedefined reports whether the container's definition changed while the container ran. A later
// change does not explain the restart, because it was made during the back-off, usually as a fix.
func (i *instance) wasRedefined() bool {
	return !i.redefinedAt.IsZero() && i.redefinedAt.Before(i.aliveAt.Add(maxNoticeLag))
}

// exitedBy reports whether an exit code means that a signal killed the process.
func exitedBy(end *pods.Restart, signal syscall.Signal) bool {
	return int(end.ExitCode) == 128+int(signal) // the convention of shells and container runtimes
}

// signalWasCleanup reports whether the last signal merely killed processes that were left over after the
// container had terminated. The runtime sends such a signal if the container shares a PID
// namespace. That signal overwrites the record of any earlier signal.
func (i *instance) signalWasCleanup(end *pods.Restart) bool {
	k := i.signal
	// First means that the target was the first process of a PID namespace. Comm is the sender.
	if k == nil || k.First || syscall.Signal(k.Signal) != syscall.SIGKILL || !evidence.IsRuntime(k.Comm) {
		return false
	}

	exitedOtherwise := end.ExitCode != pods.ExitUnknown && !exitedBy(end, syscall.SIGKILL)
	oomKilled := end.OutOfMemory && i.happenedNearEnd(maxExitTime, i.oomKilledAt)
	return exitedOtherwise || oomKilled
}

// fatalSignal returns the external signal that ended the instance, or nil. Not every signal is
// fatal. For example, many programs reload their configuration when they receive a signal.
func (i *instance) fatalSignal(end *pods.Restart) *sampler.Kill {
	k := i.signal
	if k == nil || i.signalWasCleanup(end) {
		return nil
	}

	signal := syscall.Signal(k.Signal)
	shutdown := max(end.Grace, defaultGrace)
	if probe, _ := i.activeProbe(end); probe != nil {
		shutdown = max(shutdown, probe.Grace)
	}

	toMainProcess := k.First
	isStopSignal := signal == syscall.SIGTERM || signal == syscall.SIGKILL

	// A signal that is known to terminate a container may precede the end by the whole grace period. Any other
	// signal counts only if it went to the main process, and the end followed at once.
	var fatal bool
	switch {
	case evidence.IsRuntime(k.Comm), exitedBy(end, signal), toMainProcess && isStopSignal:
		fatal = i.happenedNearEnd(shutdown+maxNoticeLag, i.signaledAt)
	case toMainProcess:
		fatal = i.happenedNearEnd(maxNoticeLag, i.signaledAt)
	}

	if !fatal {
		return nil
	}

	return k
}

// endedByOOMKill reports whether the OOM killer terminated the instance. end.OutOfMemory is not enough,
// because runtimes set it after any OOM kill in the container, even if the container ran for days afterward.
func (i *instance) endedByOOMKill(end *pods.Restart, gotFatalSignal, oomProbeAttached bool) bool {
	sawOOMKill := !i.oomKilledAt.IsZero()
	exitedBySIGKILL := exitedBy(end, syscall.SIGKILL)

	switch {
	case gotFatalSignal && (!exitedBySIGKILL || syscall.Signal(i.signal.Signal) == syscall.SIGKILL):
		return false // the signal accounts for the exit code
	case exitedBy(end, syscall.SIGTERM):
		return false
	case i.happenedNearEnd(maxExitTime, i.oomKilledAt):
		return true
	case sawOOMKill:
		// The container survived the observed kill. Without the probe, a later kill can be missed, because the
		// cgroup may be removed before its counters are read.
		return end.OutOfMemory && exitedBySIGKILL && !oomProbeAttached
	}

	return end.OutOfMemory && end.ExitCode != 0
}

// activeProbe returns the probe whose failure would have made the kubelet kill the instance, or nil.
func (i *instance) activeProbe(end *pods.Restart) (probe *pods.Probe, startup bool) {
	probe = end.Liveness
	if s := end.Startup; s != nil && i.startupPassedAt.IsZero() {
		// If the instance was never sampled, only its lifetime can show that the startup probe had passed.
		wasSampled := !i.aliveAt.IsZero()
		outlivedProbe := end.Lived > s.Delay+failureTime(s)+probeInterval(s)+s.Grace
		if wasSampled || !outlivedProbe {
			probe = s
			startup = true
		}
	}
	if probe == nil {
		return nil, false
	}

	earliestKill := probe.Delay + time.Duration(probe.Failures-1)*probe.Period
	if end.ExitCode != pods.ExitUnknown && end.Lived+maxNoticeLag < earliestKill {
		return nil, false // the probe cannot have reached its failure threshold yet
	}

	return probe, startup
}
