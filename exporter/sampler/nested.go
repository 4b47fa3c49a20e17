package sampler

import (
	"maps"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// withNestedCgroups returns the given groups and the nested cgroups in which their threads have run. The
// probes know only a thread's own cgroup, and crun runs all of a container's threads in a nested cgroup.
func (s *Sampler) withNestedCgroups(groups []uint64) []uint64 {
	all := slices.Clone(groups)
	addIfNested := func(id uint64) {
		st := s.groupAround(id)
		if st != nil && slices.Contains(groups, uint64(st.out.Group.ID)) && !s.hasTighterLimit(id, st) {
			all = append(all, id)
		}
	}

	// Two probes find nested cgroups, so that either can be off.
	for id := range s.waits.readings {
		addIfNested(id)
	}
	for id := range s.nestedLimits {
		addIfNested(id)
	}

	slices.Sort(all)
	return slices.Compact(all)
}

// hasTighterLimit reports whether a container has given a nested cgroup a lower limit than its own. Raising
// the container's limit would not shorten that cgroup's delays.
func (s *Sampler) hasTighterLimit(nestedID uint64, container *state) bool {
	nested := s.nestedLimits[nestedID]
	nestedCores, nestedIsLimited := nested.Cores()
	cores, isLimited := container.out.LimitCores()
	if !nestedIsLimited || !isLimited {
		return nestedIsLimited
	}

	return nestedCores < cores && !container.out.Limit.Rounds(nested)
}

// groupAround returns the group in which a cgroup is nested, or nil.
func (s *Sampler) groupAround(id uint64) *state {
	if s.groups[cgroup.ID(id)] != nil {
		return nil
	}
	return s.ownerOf(id)
}

func (s *Sampler) noteNestedLimits(periods map[uint64][]trace.Period) {
	maps.DeleteFunc(s.nestedLimits, func(id uint64, _ cgroup.CPULimit) bool { return s.ownerOf(id) == nil })
	for id, ps := range periods {
		if s.groupAround(id) != nil {
			s.nestedLimits[id] = limitOf(ps[len(ps)-1])
		}
	}
}

// adoptNestedPeriods moves a nested cgroup's periods to its container, if only the nested cgroup has the
// container's limit. Older versions of crun set limits in that way.
func (s *Sampler) adoptNestedPeriods(periods map[uint64][]trace.Period) {
	for id, limit := range s.nestedLimits {
		st := s.groupAround(id)
		hasContainersLimit := st != nil && st.out.Limit != nil && st.out.Limit.Rounds(limit)
		if !hasContainersLimit || len(periods[id]) == 0 {
			continue
		}

		owner := uint64(st.out.Group.ID)
		_, ownerHasQuota := s.chargeOf(st.out.Group.ID)
		if own := periods[owner]; len(own) > 0 {
			ownerHasQuota = own[0].Quota > 0 // With Config.Unlimited, a cgroup without a quota has periods too.
		}

		if !ownerHasQuota {
			periods[owner] = periods[id]
			delete(periods, id)
		}
	}
}

// withNested merges the periods of nested cgroups into the periods of their containers. It modifies
// the given map.
//
// The period timers of a container's cgroup and its nested cgroup are out of phase. A read can
// therefore happen when only one of two matching periods has ended. That period is then deferred to
// the next read, but only once.
func (s *Sampler) withNested(periods map[uint64][]trace.Period) map[uint64][]trace.Period {
	postponed := s.postponedPeriods
	s.postponedPeriods = map[uint64]trace.Period{}
	if periods == nil {
		periods = map[uint64][]trace.Period{}
	}

	for id, p := range postponed {
		periods[id] = slices.Insert(periods[id], 0, p)
	}

	postponeLast := func(id uint64) {
		ps := periods[id]
		last := ps[len(ps)-1]
		_, hasPostponedAnother := s.postponedPeriods[id]
		wasPostponedBefore := last == postponed[id]
		if hasPostponedAnother || wasPostponedBefore {
			return
		}

		s.postponedPeriods[id] = last
		periods[id] = ps[:len(ps)-1]
		if len(periods[id]) == 0 {
			delete(periods, id)
		}
	}

	for id, nested := range periods {
		group, ok := s.Tree.Owner(cgroup.ID(id))
		owner := uint64(group)
		isNested := ok && owner != id
		if !isNested {
			continue
		}

		own := periods[owner]
		lastNested := nested[len(nested)-1]
		if len(own) == 0 {
			postponeLast(id)
			continue
		}

		lastOwn := own[len(own)-1]
		// If one cgroup's last period began about half a period or more after the other's, its match has
		// not been read yet.
		halfPeriod := lastNested.Length / 2
		switch {
		case lastNested.Start-lastOwn.Start >= halfPeriod:
			postponeLast(id)
		case lastOwn.Start-lastNested.Start > halfPeriod && limitOf(lastOwn).Rounds(limitOf(lastNested)):
			postponeLast(owner)
		}

		joinNested(periods[owner], periods[id])
	}

	return periods
}

// joinNested marks a container's periods as throttled if a nested cgroup with the same limit was
// throttled. crun creates such a cgroup. Either of the two quotas throttles all threads, and both
// quotas record the same throttled time. A nested cgroup with another limit is ignored, because the
// container itself set that limit. Such a limit throttles only a part of the container.
func joinNested(own, nested []trace.Period) {
	if len(own) == 0 {
		return
	}
	distance := func(a, b trace.Period) time.Duration { return (a.Start - b.Start).Abs() }

	closest := 0
	for _, n := range nested {
		if !n.Throttled {
			continue
		}

		// Both lists are sorted by time, so the search continues from the previous match.
		for closest+1 < len(own) && distance(own[closest+1], n) <= distance(own[closest], n) {
			closest++
		}

		sameLimit := limitOf(own[closest]).Rounds(limitOf(n))
		overlaps := distance(own[closest], n) < n.Length+time.Millisecond
		if sameLimit && overlaps {
			own[closest].Throttled = true
			own[closest].Denied = max(own[closest].Denied, n.Denied)
		}
	}
}
