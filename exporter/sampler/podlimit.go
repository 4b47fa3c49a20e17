package sampler

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// family relates the cgroups of one pod to each other.
type family struct {
	// These fields belong to a container.
	pod   *state // the pod's cgroup, or nil
	quiet bool   // see limit.Sharer.Quiet

	// These fields belong to a pod.
	members []*state // the containers whose cgroups still exist
	busiest *state   // the member with the highest limit.Sharer.Load, or nil
}

// link connects containers with their pods. It returns the states of the groups with the pods at
// the end, because a pod's effective counters are computed from those of its containers.
func (s *Sampler) link(groups []cgroup.Group) []*state {
	order := s.order[:0]
	clear(s.podStates)
	for _, g := range groups {
		st := s.groups[g.ID]
		st.out.Group, st.members = g, st.members[:0]
		if g.Kind != cgroup.KindPod {
			order = append(order, st)
		} else if g.Gone.IsZero() {
			s.podStates[g.PodUID] = st
		}
	}
	for _, st := range order {
		if g := st.out.Group; g.Kind == cgroup.KindContainer {
			if st.pod = s.podStates[g.PodUID]; st.pod != nil && g.Gone.IsZero() {
				st.pod.members = append(st.pod.members, st)
			}
		}
	}
	for _, g := range groups {
		if g.Kind == cgroup.KindPod {
			order = append(order, s.groups[g.ID])
		}
	}
	s.order = order
	return order
}

// assignLimits decides for a pod whose limit is responsible for each container's throttling. The
// containers must have been read and named. If the pod has no containers, as during the back-off of
// a crash loop, the last decision stays.
func (st *state) assignLimits() {
	members := slices.DeleteFunc(st.members, func(m *state) bool { return !m.shown }) // the sandbox
	if st.members, st.busiest = members, nil; len(members) == 0 {
		return
	}
	st.busiest = members[0]
	for _, m := range members {
		if m.sharer().Load() > st.busiest.sharer().Load() {
			st.busiest = m
		}
	}
	pod := &st.out
	pod.PodLevel, pod.Busiest, pod.Victims = st.hasPodLevelLimit(), "", nil
	for _, m := range members {
		c, recent := &m.out, m.effective.recent
		m.quiet = m.sharer().Quiet(st.busiest.sharer())
		c.Inherits = pod.PodLevel && st.passesLimitTo(m)
		mostlyByPod := m.sharer().Affected() && recent.own <= recent.throttled/4
		c.ByPod, c.Busiest = mostlyByPod && (m.quiet || pod.PodLevel && !c.Inherits), ""
		if c.ByPod && m.quiet {
			c.Busiest, pod.Victims = st.busiest.out.Container, append(pod.Victims, c.Container)
		}
	}
	if pod.PodLevel {
		pod.Busiest, st.started = st.busiest.out.Container, st.busiest.started
	}
}

func (st *state) sharer() limit.Sharer {
	recent := &st.effective.recent
	return limit.Sharer{Usage: recent.used, Throttled: recent.throttled / max(recent.periods, 1)}
}

// hasPodLevelLimit reports whether the pod's quota is a limit of its own, and not only the sum of
// the containers' limits. A pod-level limit that covers the limits of all containers does not count,
// because the containers' limits are then the ones to raise.
func (st *state) hasPodLevelLimit() bool {
	cores, limited := st.out.LimitCores()
	if !limited || st.named && !st.specLimit {
		return false
	}
	sum := 0.0
	for _, m := range st.members {
		if st.named && !m.specLimit {
			return true
		}
		own, _ := m.out.LimitCores()
		sum += own
	}
	return sum > cores && !event.SameLimit(sum, cores)
}

// passesLimitTo reports whether a container of a pod with a pod-level limit has no limit of its own.
// The kubelet copies the pod's limit to the cgroup of such a container.
func (st *state) passesLimitTo(m *state) bool {
	if m.named {
		return !m.specLimit
	}
	cores, _ := st.out.LimitCores()
	own, limited := m.out.LimitCores()
	return !limited || event.SameLimit(own, cores)
}
