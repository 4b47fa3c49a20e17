package sampler

import (
	"maps"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// Security holds the security events of a container's processes.
type Security struct {
	bpf.Security
	// Allowed marks the events that are expected from the container (Config.Allowed).
	Allowed [bpf.SecurityEvents]bool
}

// In a total, these counters follow the counts of the events.
const (
	imageKnownIndex = bpf.SecurityEvents + iota
	routineGainsIndex
	securityCounters
)

// readSecurity adds the counts of security events to the owners' totals, and keeps the last event
// of each kind.
func (s *Sampler) readSecurity() {
	raw, err := s.Tracer.Security()
	if !s.checkProbeRead(readerOf(bpf.ProbeSecurity), err) {
		return
	}
	var total [securityCounters]uint64
	for id, r := range raw {
		if st := s.ownerOf(id); st != nil {
			st.keepEvidence(r.Last)
		}
		copy(total[:], r.Counts[:])
		total[routineGainsIndex] = r.RoutineGains
		if total[imageKnownIndex] = 0; r.ImageKnown {
			total[imageKnownIndex] = 1
		}
		s.security.addEntry(id, total[:], s.Tree.Owner)
	}
}

// keepEvidence stores each event that is newer than the stored event of the same kind.
func (st *state) keepEvidence(last map[bpf.SecurityEvent]bpf.SecurityEvidence) {
	for event, e := range last {
		if e.At > st.evidence[event].At {
			st.evidence = maps.Collect(maps.All(st.evidence)) // copy, because Snapshots share the old map, which may be nil
			st.evidence[event] = e
			st.out.Security = nil // the old value refers to the old map
		}
	}
}

// isHostService reports whether a group holds a daemon of the host. Without systemd, as on Talos, the
// daemons' cgroups have no known name. Outside of Kubernetes, such a cgroup may also be a container.
func (s *Sampler) isHostService(g cgroup.Group) bool {
	unnamedOnNode := g.Kind == cgroup.KindOther && s.Pods != nil
	return g.Kind == cgroup.KindService || unnamedOnNode
}

// joinSecurity sets a container's security events. The container must already have its name. Host
// services are left out, because the administrator controls what they do, and because a service's
// startup can't be distinguished from normal operation.
func (s *Sampler) joinSecurity(st *state) {
	isOwnContainer := st.out.Group.Path == "/" // The exporter would report its own use of BPF.
	if isOwnContainer || s.isHostService(st.out.Group) || !s.isAttached(bpf.ProbeSecurity) {
		return
	}
	id := st.out.Group.ID
	now := Security{Security: bpf.Security{Last: st.evidence}}
	if total := s.security.owned[id]; total != nil {
		copy(now.Counts[:], total)
		now.RoutineGains = total[routineGainsIndex]
		now.ImageKnown = total[imageKnownIndex] > 0
	}
	if s.Allowed != nil {
		now.Allowed = s.Allowed(st.out.Namespace, st.out.Labels)
	}
	if last := st.out.Security; last == nil || last.Counts != now.Counts || last.ImageKnown != now.ImageKnown || last.Allowed != now.Allowed {
		st.out.Security = new(now)
	}
}
