package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// restartHold is how long a container must go without a restart before its crash loop is reported
// as resolved. It is longer than the kubelet's longest back-off.
const restartHold = 10 * time.Minute

// restartFollower reports each restart of a container. The event includes the kernel's measurements from
// the time before the container terminated.
type restartFollower struct {
	queryHistory func(record.Query) event.Record

	exporterStart time.Time // when the exporter started; earlier restarts are not reported
	sampledBefore bool
	podUID        string
	lastRestart   *pods.Restart // the latest restart; nil if there was none
	activeUntil   time.Time

	current, previous instance
	oomKills          uint64 // total for all instances, because the sampler counts kills per container name
}

// read requests an event for each new restart, and keeps the condition active for restartHold afterward.
func (r *restartFollower) read(now time.Time, c *sampler.Container, _ *condition) (result reading) {
	if c == nil || c.Group.Kind == cgroup.KindPod {
		return reading{activeUntil: r.activeUntil}
	}

	if c.PodUID != r.podUID { // a new StatefulSet pod reuses the name, but its restart count starts at 0
		r.podUID = c.PodUID
		r.lastRestart = nil
	}

	r.trackInstance(now, c)
	if restart := c.Restart; restart != nil && r.isNew(restart) {
		r.lastRestart = restart
		// The first sample may show a restart from before the exporter started, which is not reported.
		if r.sampledBefore || restart.Ended.After(r.exporterStart) {
			r.activeUntil = now.Add(restartHold)
			result.forceEvent = true
		}
	}
	r.sampledBefore = true

	result.activeUntil = r.activeUntil
	return result
}

// isNew reports whether a restart must be reported. That is the case if the restart is new, or if
// it has an exit code that the last report lacked.
func (r *restartFollower) isNew(restart *pods.Restart) bool {
	if r.lastRestart == nil || restart.Count > r.lastRestart.Count {
		return true
	}
	return r.lastRestart.ExitCode == pods.ExitUnknown && restart.ExitCode != pods.ExitUnknown
}

// trackInstance updates the current and the previous run of the container. A new cgroup means a restart. A
// signal or OOM kill that ended one run may first appear in a sample of the next run.
func (r *restartFollower) trackInstance(now time.Time, c *sampler.Container) {
	oomVictim := &r.current // the run to which a new OOM kill is attributed
	if c.Group.ID != r.current.group.ID {
		r.previous = r.current
		r.current = newInstance(c)
		oomVictim = &r.previous
	}

	if kills, ok := oomKillsOf(&c.Memory); ok {
		if kills > r.oomKills && r.sampledBefore {
			oomVictim.oomKilledAt = now
		}
		r.oomKills = kills
	}

	// Each run ignores a signal that was sent to another cgroup.
	r.previous.noteSignal(now, c.Killed)
	r.current.noteSignal(now, c.Killed)
	r.current.observeSample(now, c)
}

// endedInstance returns the instance that terminated in the last restart. The instance is empty if that
// container was never sampled.
func (r *restartFollower) endedInstance() *instance {
	switch r.lastRestart.ContainerID {
	case "", r.previous.group.ContainerID: // if the ID is unknown, assume the previous instance
		return &r.previous
	case r.current.group.ContainerID:
		return &r.current
	}
	return &instance{}
}

// event describes the container's last restart and the evidence for its cause.
func (r *restartFollower) event(head event.Head, c *sampler.Container) event.Event {
	out := event.ContainerRestart{Head: head}
	restart := r.lastRestart
	if restart == nil {
		return out
	}

	out.Restarts = uint64(max(restart.Count, 0))
	if restart.ExitCode != pods.ExitUnknown {
		out.ExitCode = new(uint64(max(restart.ExitCode, 0)))
	}

	out.LivedSeconds = positiveOrNil(restart.Lived.Seconds())
	if !restart.Ended.IsZero() {
		out.EndedSeconds = new(max(head.Timestamp.Sub(restart.Ended).Seconds(), 0))
	}

	if restart.StartFailed {
		out.StartFailed = oneIf(true)
		out.Process = &event.Process{Event: "start_error", Detail: restart.StartError}
		return out
	}

	ended := r.endedInstance()
	ended.addKillCause(&out, restart, c.Memory.OOM)
	out.DefinitionChanged = oneIf(ended.specChangedWhileRunning())
	out.AllRestarted = oneIf(restart.AllRestarted)
	out.WorkingSetBytes = positiveOrNil(float64(ended.workingSet))
	out.MemoryLimitBytes = positiveOrNil(float64(ended.memoryLimit))
	out.CPULimit = positiveOrNil(ended.cpuLimit)
	out.PodCPULimit = positiveOrNil(restart.PodCPULimitCores)
	out.RecommendedCPULimit = positiveOrNil(ended.recommendedLimit)
	out.Guaranteed = oneIf(ended.group.QoS == cgroup.QoSGuaranteed)

	ended.addProbeFailure(&out, restart, r.queryHistory(record.Query{
		Namespace: head.Namespace,
		Pod:       head.PodName,
		PodUID:    head.PodUID,
		Step:      time.Second,
	}))

	return out
}

// addKillCause extends the event with the OOM kill or the signal that terminated the instance. The
// argument oom describes the last OOM kill, and may be nil.
func (i *instance) addKillCause(out *event.ContainerRestart, restart *pods.Restart, oom *bpf.OOMKills) {
	signal := i.fatalSignal(restart)
	gotFatalSignal := signal != nil
	oomProbeAttached := oom != nil
	if i.endedByOOMKill(restart, gotFatalSignal, oomProbeAttached) {
		out.OutOfMemory = oneIf(true)
		if oom != nil && oom.Last.At > 0 {
			out.Process = &event.Process{Event: "oom_kill", Comm: oom.Last.Comm, PID: new(uint64(oom.Last.PID))}
			out.OOMVictimRSSBytes = new(float64(oom.Last.RSSBytes))
			out.OOMNode = oneIf(oom.Last.Shortage == evidence.ScopeNode)
			out.AtParentMemoryLimit = oneIf(oom.Last.Shortage == evidence.ScopeParent)
		}
		return
	}

	out.SurvivedOOMKill = oneIf(restart.OutOfMemory || !i.oomKilledAt.IsZero())
	// A preStop hook that is not a sleep can make the container exit without an external signal.
	hookMayHaveEndedIt := restart.PreStop.Exists && restart.PreStop.Sleep <= 0

	switch {
	case signal != nil:
		out.Signal = new(uint64(signal.Signal))
		out.Process = &event.Process{
			Event:  "kill",
			Comm:   signal.Comm,
			PID:    new(uint64(signal.PID)),
			Detail: senderName(signal.By),
		}
	case i.signalsTraced && !i.signalWasCleanup(restart) && !hookMayHaveEndedIt:
		out.Signal = new(uint64(0)) // 0 rules out an external signal; nil would mean unknown
	}
}

// oneIf encodes a flag for an event, whose flags are optional numbers: 1 for true, and nil for false.
func oneIf(set bool) *uint64 {
	if !set {
		return nil
	}
	return new(uint64(1))
}

// senderName returns the sender of a signal, or "" if the sender belongs to no container or
// service.
func senderName(n sampler.Neighbour) string {
	switch n {
	case sampler.Neighbour{Container: sampler.OtherNeighbour}, sampler.Neighbour{Container: sampler.NodeNeighbour}:
		return ""
	}
	return n.String()
}
