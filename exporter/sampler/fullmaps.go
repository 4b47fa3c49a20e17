package sampler

import (
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// logFullMaps logs the first loss of each probe.
func (s *Sampler) logFullMaps() {
	for _, m := range s.maps {
		if m.Lost == 0 || m.Ring || s.loggedFull[m.Probe] {
			continue
		}

		s.loggedFull[m.Probe] = true
		fullest, fix := bpf.FixForFullMap(m.Probe, s.maps)
		s.Log.Warn("A BPF map was full, so some containers are not fully measured",
			"probe", m.Probe, "map", fullest.Map, "entries", fullest.Entries, "capacity", fullest.Capacity, "fix", fix)
	}
}

// releaseStrayLimits frees the map slots of idle cgroups that have a limit, but belong to no group. A cgroup without
// threads of its own is in no other map, so no total would free its slot.
func (s *Sampler) releaseStrayLimits(periods map[uint64][]trace.Period) {
	for id := range periods {
		if s.groups[cgroup.ID(id)] == nil {
			s.strayLimits[id] = s.ticks
		}
	}

	var stale []uint64
	for id, lastPeriodTick := range s.strayLimits {
		if s.groups[cgroup.ID(id)] != nil {
			delete(s.strayLimits, id)
		} else if s.ticks-lastPeriodTick > maxUnchangedReads && s.ownerOf(id) == nil {
			stale = append(stale, id)
			delete(s.strayLimits, id)
		}
	}
	s.deleteFromMaps(stale)
}
