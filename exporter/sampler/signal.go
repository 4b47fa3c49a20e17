package sampler

import (
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// Kill is a signal that a container received from a process in another container or on the node.
type Kill struct {
	bpf.Kill
	Of cgroup.ID // the container's cgroup
	By Neighbour // the container or service that sent the signal
}

// readSignals reads the last signal that was sent to each container.
func (s *Sampler) readSignals() {
	raw, err := s.Tracer.Kills()
	if !s.checkProbeRead(readerOf(bpf.ProbeKill), err) {
		return
	}

	for id, signal := range raw {
		st := s.ownerOf(id)
		if st == nil {
			continue
		}

		sentFromInside := s.ownerOf(signal.Group) == st
		isKnown := st.out.Killed != nil && st.out.Killed.At == signal.At
		if !sentFromInside && !isKnown {
			st.out.Killed = &Kill{Kill: signal, Of: st.out.Group.ID, By: s.neighborName(signal.Group)}
		}
	}
}

// inheritSignals copies the signal that killed a container's previous instance to the restarted
// container, because a Snapshot has only one container for each name. The containers must be sorted
// by name, newest first.
func inheritSignals(containers []*Container) {
	for i := len(containers) - 1; i > 0; i-- {
		older := containers[i]
		newer := containers[i-1]
		if newer.Killed == nil && compareNames(older, newer) == 0 {
			newer.Killed = older.Killed
		}
	}
}
