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

// linkPods connects containers with their pods. It returns the states of the groups with the pods at
// the end, because a pod's effective counters are computed from those of its containers.
func (s *Sampler) linkPods(groups []cgroup.Group) []*state {
	order := s.order[:0]
	clear(s.podStates)
	for _, g := range groups {
		st := s.groups[g.ID]
		st.out.Group = g
		st.members = st.members[:0]
		if g.Kind != cgroup.KindPod {
			order = append(order, st)
		} else if g.Gone.IsZero() {
			s.podStates[g.PodUID] = st
		}
	}

	for _, st := range order {
		if g := st.out.Group; g.Kind == cgroup.KindContainer {
			st.pod = s.podStates[g.PodUID]
			st.out.PodEnded = st.ended && st.pod == nil && g.PodUID != ""
			if st.pod != nil && g.Gone.IsZero() {
				st.pod.members = append(st.pod.members, st)
			}
		}
	}

	for _, g := range groups {
		if g.Kind == cgroup.KindPod {
			order = append(order, s.groups[g.ID])
		}
	}

	s.active = slices.DeleteFunc(append(s.active[:0], order...), func(st *state) bool { return st.ended })
	s.order = order
	return order
}

// assignLimits decides for each container of the pod st whether the container's limit or the pod's limit
// causes its throttling. The containers must have been read and named. If the pod has no containers, as
// during the back-off of a crash loop, the last decision stays.
func (st *state) assignLimits() {
	members := slices.DeleteFunc(st.members, func(member *state) bool { return !member.shown }) // drop the pause container
	st.members = members
	st.busiest = nil
	if len(members) == 0 {
		return
	}

	st.busiest = findBusiest(members)

	pod := &st.out
	pod.PodLevel = st.hasPodLevelLimit()
	pod.Busiest = ""
	pod.Victims = nil

	for _, member := range members {
		member.quiet = member.asSharer().Quiet(st.busiest.asSharer())
		member.out.Inherits = pod.PodLevel && st.passesLimitTo(member)
		member.out.ByPod = st.throttlesMember(member)
	}

	// A quiet container that the pod's quota throttles is a victim of the busiest container.
	for _, member := range members {
		c := &member.out
		c.Busiest = ""
		if c.ByPod && member.quiet {
			c.Busiest = st.busiest.out.Container
			pod.Victims = append(pod.Victims, c.Container)
		}
	}

	if pod.PodLevel {
		pod.Busiest = st.busiest.out.Container
		st.started = st.busiest.started
		pod.AwaitsReadiness = st.busiest.out.AwaitsReadiness
	}
}

// throttlesMember reports whether the quota of the pod st throttles a container, instead of the container's own
// quota. The container's fields quiet and Inherits must be set.
func (st *state) throttlesMember(member *state) bool {
	// The container's own quota explains at most a quarter of its throttled periods.
	recent := member.effective.recent
	mostlyByPod := member.asSharer().Affected() && recent.throttledByOwn <= recent.throttledPeriods/4
	hasBothLimits := st.out.PodLevel && !member.out.Inherits

	return mostlyByPod && (member.quiet || hasBothLimits)
}

// asSharer returns a container's recent usage and throttle ratio, by which the containers that share a
// pod's quota are compared.
func (st *state) asSharer() limit.Sharer {
	recent := &st.effective.recent
	return limit.Sharer{Usage: recent.usedSeconds, Throttled: recent.throttledPeriods / max(recent.periods, 1)}
}

// hasPodLevelLimit reports whether the pod's quota is a limit of its own, and not only the sum of
// the containers' limits. A pod-level limit that covers the limits of all containers does not count,
// because the containers' limits are then the ones to raise.
func (st *state) hasPodLevelLimit() bool {
	podCores, limited := st.out.LimitCores()
	specHasNoLimit := st.knownToKubernetes && !st.hasSpecLimit
	if !limited || specHasNoLimit {
		return false
	}

	sumOfContainers := 0.0
	for _, member := range st.members {
		if st.knownToKubernetes && !member.hasSpecLimit {
			return true // the quota can't be a sum if a container has no limit
		}
		containerCores, _ := member.out.LimitCores()
		sumOfContainers += containerCores
	}

	return sumOfContainers > podCores && !event.SameLimit(sumOfContainers, podCores)
}

// findBusiest returns the container with the highest load. There must be at least one container.
func findBusiest(members []*state) *state {
	busiest := members[0]
	for _, member := range members {
		if member.asSharer().Load() > busiest.asSharer().Load() {
			busiest = member
		}
	}
	return busiest
}

// passesLimitTo reports whether a container of a pod with a pod-level limit has no limit of its own.
// The kubelet copies the pod's limit to the cgroup of such a container.
func (st *state) passesLimitTo(member *state) bool {
	if member.knownToKubernetes {
		return !member.hasSpecLimit
	}
	// The container's spec is unknown, so compare the quotas.
	cores, _ := st.out.LimitCores()
	own, limited := member.out.LimitCores()
	return !limited || event.SameLimit(own, cores)
}

// podLimitCores returns 0 if the limit of the container's pod is unknown.
func (st *state) podLimitCores() (cores float64) {
	if st.pod != nil {
		cores, _ = st.pod.out.LimitCores()
	}
	return cores
}
