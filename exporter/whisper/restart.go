package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// restartHold is how long a container must go without a restart before its crash loop is reported
// as resolved. It is longer than the kubelet's longest back-off.
const restartHold = 10 * time.Minute

// restartFollower reports each restart of a container. The event includes the kernel's measurements from
// the time before the container terminated.
type restartFollower struct {
	record func(record.Query) event.Record

	exporterStart time.Time // when the exporter started; earlier restarts are not reported
	sampled       bool
	podUID        string
	last          *pods.Restart // the latest restart; nil if there was none
	until         time.Time

	current, previous instance
	oomKills          uint64 // total for all instances, because the sampler counts kills per container name
}

func (r *restartFollower) read(now time.Time, c *sampler.Container, _ *condition) (result reading) {
	if c != nil && c.Group.Kind != cgroup.KindPod {
		if c.PodUID != r.podUID { // a new StatefulSet pod reuses the name, but its restart count starts at 0
			r.podUID = c.PodUID
			r.last = nil
		}

		r.trackInstance(now, c)
		if end := c.Restart; end != nil && r.isNew(end) {
			r.last = end
			// The first sample may show a restart from before the exporter started, which is not reported.
			if r.sampled || end.Ended.After(r.exporterStart) {
				r.until = now.Add(restartHold)
				result.news = true
			}
		}

		r.sampled = true
	}

	result.until = r.until
	return result
}

// isNew reports whether a restart must be reported. That is the case if the restart is new, or if
// it has an exit code that the last report lacked.
func (r *restartFollower) isNew(end *pods.Restart) bool {
	if r.last == nil || end.Count > r.last.Count {
		return true
	}
	return r.last.ExitCode == pods.ExitUnknown && end.ExitCode != pods.ExitUnknown
}

// trackInstance updates the instance that a sample belongs to. An instance's last signal and last
// OOM kill may first appear in a sample of the next instance.
func (r *restartFollower) trackInstance(now time.Time, c *sampler.Container) {
	oomVictim := &r.current
	if c.Group.ID != r.current.group.ID {
		r.previous = r.current
		r.current = newInstance(c)
		oomVictim = &r.previous
	}

	if kills, ok := killsOf(&c.Memory); ok {
		if kills > r.oomKills && r.sampled {
			oomVictim.oomKilledAt = now
		}
		r.oomKills = kills
	}

	r.previous.noteSignal(now, c.Killed)
	r.current.noteSignal(now, c.Killed)
	r.current.observeSample(now, c)
}

// endedInstance returns the instance that terminated in the last restart. The instance is empty if that
// container was never sampled.
func (r *restartFollower) endedInstance() *instance {
	switch r.last.ContainerID {
	case "", r.previous.group.ContainerID: // if the ID is unknown, assume the previous instance
		return &r.previous
	case r.current.group.ContainerID:
		return &r.current
	}
	return &instance{}
}

func (r *restartFollower) event(head event.Head, c *sampler.Container) event.Event {
	out := event.ContainerRestart{Head: head}
	end := r.last
	if end == nil {
		return out
	}

	out.Restarts = uint64(max(end.Count, 0))
	if end.ExitCode != pods.ExitUnknown {
		out.ExitCode = new(uint64(max(end.ExitCode, 0)))
	}

	out.LivedSeconds = positiveOrNil(end.Lived.Seconds())
	if !end.Ended.IsZero() {
		out.EndedSeconds = new(max(head.Timestamp.Sub(end.Ended).Seconds(), 0))
	}

	if end.StartFailed {
		out.StartFailed = oneIf(true)
		out.Process = &event.Process{Event: "start_error", Detail: end.StartError}
		return out
	}

	ended := r.endedInstance()
	ended.addEnd(&out, end, c.Memory.OOM)
	out.DefinitionChanged = oneIf(ended.wasRedefined())
	out.AllRestarted = oneIf(end.AllRestarted)
	out.WorkingSetBytes = positiveOrNil(float64(ended.workingSet))
	out.MemoryLimitBytes = positiveOrNil(float64(ended.memoryLimit))
	out.CPULimit = positiveOrNil(ended.cpuLimit)
	out.PodCPULimit = positiveOrNil(end.PodCPULimitCores)
	out.RecommendedCPULimit = positiveOrNil(ended.recommended)
	out.Guaranteed = oneIf(ended.group.QoS == cgroup.QoSGuaranteed)

	ended.addProbeFailure(&out, end, r.record(record.Query{
		Namespace: head.Namespace,
		Pod:       head.PodName,
		PodUID:    head.PodUID,
		Container: head.ContainerName,
		Step:      time.Second,
	}))

	return out
}

// addEnd extends the event with the OOM kill or the signal that terminated the instance. The
// argument oom describes the last OOM kill, and may be nil.
func (i *instance) addEnd(out *event.ContainerRestart, end *pods.Restart, oom *bpf.OOMKills) {
	signal := i.fatalSignal(end)
	if i.endedByOOMKill(end, signal != nil, oom != nil) {
		out.OutOfMemory = oneIf(true)
		if oom != nil && oom.Last.At > 0 {
			out.Process = &event.Process{Event: "oom_kill", Comm: oom.Last.Comm, PID: new(uint64(oom.Last.PID))}
			out.OOMVictimRSSBytes = new(float64(oom.Last.RSSBytes))
			out.OOMNode = oneIf(oom.Last.Scope == bpf.OOMNode)
		}
		return
	}

	out.SurvivedOOMKill = oneIf(end.OutOfMemory || !i.oomKilledAt.IsZero())
	// A preStop hook that is not a sleep can make the container exit without an external signal.
	hookMayHaveEndedIt := end.HasPreStop && end.PreStopSleep <= 0

	switch {
	case signal != nil:
		out.Signal = new(uint64(signal.Signal))
		out.Process = &event.Process{
			Event:  "kill",
			Comm:   signal.Comm,
			PID:    new(uint64(signal.PID)),
			Detail: senderName(signal.By),
		}
	case i.signalsTraced && !i.signalWasCleanup(end) && !hookMayHaveEndedIt:
		out.Signal = new(uint64(0)) // it is known that no signal ended the container
	}
}

// oneIf returns 1 for true, and nil for false.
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
