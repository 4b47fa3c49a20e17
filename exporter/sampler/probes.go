package sampler

import (
	"errors"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// Tracer reads the BPF probes. If a probe is not attached, its method returns bpf.ErrNotAttached.
type Tracer interface {
	Status() []bpf.Status
	SyscallNames() []string
	Syscalls() (map[uint64][]uint64, error)
	ThrottleDurations() (map[uint64]bpf.Histogram, error)
	RunqueueWait() (map[uint64]bpf.RunqueueWait, error)
	ThrottledIdle() (map[uint64]time.Duration, error)
	WaitedFor() (map[uint64]map[uint64]time.Duration, error)
	Demand() (map[uint64][]trace.Period, error)
	ThreadSamples() ([]bpf.ThreadSample, error)
	Charged(id uint64) (trace.Charge, bool)
	ReclaimStalls() (map[uint64]bpf.ReclaimStalls, error)
	OOMKills() (map[uint64]bpf.OOMKills, error)
	Network() (map[uint64]bpf.Network, error)
	Overflows() (map[uint64][]bpf.Overflow, error)
	Security() (map[uint64]bpf.Security, error)
	Requests() (map[uint64]bpf.Requests, error)
	NonTCPRequests() (map[uint64]bpf.Requests, error)
	OpenRequests() (map[uint64]time.Duration, error)
	FollowRequests(ids []uint64) error
	Kills() (map[uint64]bpf.Kill, error)
	OverflowsCounted() bool
	Forget(ids ...uint64)
	Programs() []bpf.ProgramStats
	Maps() []bpf.MapStats
}

// probeTotals holds the totals of the probes.
type probeTotals struct {
	syscalls, durations, waits *totals
	idleThrottling             *totals // throttled time in which the CPU was idle
	reclaims, kills            *totals
	network, security          *totals
	requests, nonTCPRequests   *totals
	totals                     []*totals // all of the totals above

	postponedPeriods map[uint64]trace.Period    // by cgroup, the period that withNested keeps for the next read
	nestedLimits     map[uint64]cgroup.CPULimit // by nested cgroup, the limit in its last period
}

func newProbeTotals() (all probeTotals) {
	register := func(probe bpf.Probe, zeroTotal []uint64) *totals {
		all.totals = append(all.totals, newTotals(probe, zeroTotal))
		return all.totals[len(all.totals)-1]
	}

	all.syscalls = register(bpf.ProbeSyscalls, nil) // New sets the all-zero total, because its length depends on the Tracer
	all.durations = register(bpf.ProbeThrottle, asCounters(&bpf.Histogram{}))
	all.waits = register(bpf.ProbeRunqueue, asCounters(&bpf.RunqueueWait{}))
	all.idleThrottling = register(bpf.ProbeRunqueue, asCounters(new(time.Duration)))
	all.reclaims = register(bpf.ProbeReclaim, asCounters(&bpf.ReclaimStalls{}))
	all.kills = register(bpf.ProbeOOM, nil)
	all.network = register(bpf.ProbeNetwork, asCounters(&bpf.Network{}))
	all.security = register(bpf.ProbeSecurity, nil)
	all.requests = register(bpf.ProbeRequests, nil) // a group that was never traced has no totals
	all.nonTCPRequests = register(bpf.ProbeRequests, nil)
	all.nestedLimits = map[uint64]cgroup.CPULimit{}

	return all
}

// readerOf returns the reader name of a probe. Errors from reading the probe's maps are counted and
// logged under this name.
func readerOf(p bpf.Probe) string { return "bpf_" + string(p) }

// readProbes reads every BPF map once. It returns the number of cgroups that appear in the maps but
// belong to no group.
func (s *Sampler) readProbes() (unowned int) {
	if s.Tracer == nil {
		return 0
	}

	for _, t := range s.totals {
		t.attached = s.isAttached(t.probe)
		t.overflowed = slices.ContainsFunc(s.maps, func(m bpf.MapStats) bool { return m.Probe == t.probe && m.Lost > 0 })
	}

	if raw, err := s.Tracer.Syscalls(); s.checkProbeRead(readerOf(bpf.ProbeSyscalls), err) {
		for id, counts := range raw {
			s.syscalls.addEntry(id, counts, s.Tree.Owner)
		}
	}

	addAll(s, s.durations, s.Tracer.ThrottleDurations)
	addAll(s, s.waits, s.Tracer.RunqueueWait)
	addAll(s, s.idleThrottling, s.Tracer.ThrottledIdle)
	s.readNeighbours()
	addAll(s, s.reclaims, s.Tracer.ReclaimStalls)
	s.readKills()
	addAll(s, s.network, s.splitNodeCounts)
	s.readOverflows()
	s.readSecurity()
	addAll(s, s.requests, s.Tracer.Requests)
	addAll(s, s.nonTCPRequests, s.Tracer.NonTCPRequests)
	s.demandReadAt = time.Time{} // stays zero unless the demand probe can be read
	s.readSignals()
	if periods, err := s.Tracer.Demand(); s.checkProbeRead(readerOf(bpf.ProbeDemand), err) {
		s.demandReadAt = s.Clock.Now()
		s.releaseStrayLimits(periods)
		s.readPeriods(periods)
		s.readThreadSamples()
	}

	// While adding the entries above, each total has noted the IDs that are stale or have no owner.
	var forget []uint64
	for _, t := range s.totals {
		forget = append(forget, t.staleIDs...)
		unowned = max(unowned, t.unowned)
		t.staleIDs = nil
		t.unowned = 0
	}

	s.deleteFromMaps(forget)
	return unowned
}

// addAll adds one reading of a BPF map to its totals.
func addAll[T counters](s *Sampler, t *totals, from func() (map[uint64]T, error)) {
	raw, err := from()
	if !s.checkProbeRead(readerOf(t.probe), err) {
		return
	}
	for id, v := range raw {
		t.addEntry(id, asCounters(&v), s.Tree.Owner)
	}
}

// checkProbeRead reports whether reading a probe succeeded, and logs and counts errors. A probe that is
// not attached does not count as an error, because the probe's status already shows the problem.
func (s *Sampler) checkProbeRead(reader string, err error) bool {
	if err == nil {
		if s.failing[reader] {
			s.failing[reader] = false
			s.Log.Info("The BPF map can be read again", "reader", reader)
		}
		return true
	}

	if errors.Is(err, bpf.ErrNotAttached) {
		return false
	}

	s.errors[reader]++
	if !s.failing[reader] {
		s.failing[reader] = true
		s.Log.Error("Failed to read BPF map; metrics are stale", "reader", reader, "err", err)
	}

	return false
}

// releaseGroups drops the totals of the given groups and deletes their cgroups from the BPF maps. The
// second argument lists groups that were already released once. For these groups, the maps can
// contain only late events, such as events from their sockets.
func (s *Sampler) releaseGroups(groups, releasedBefore []uint64) {
	all := slices.Concat(groups, releasedBefore)
	if s.Tracer == nil || len(all) == 0 {
		return
	}

	ids := slices.Clone(groups)
	for _, t := range s.totals {
		ids = append(ids, t.dropGroups(all)...)
	}

	s.deleteFromMaps(ids)
}

// deleteFromMaps deletes cgroups from the BPF maps.
func (s *Sampler) deleteFromMaps(ids []uint64) {
	if len(ids) > 0 {
		slices.Sort(ids)
		s.Tracer.Forget(slices.Compact(ids)...)
	}
}

// isAttached reports whether a probe is attached. If it is, a cgroup without an entry in the probe's
// map has a measured count of zero.
func (s *Sampler) isAttached(p bpf.Probe) bool {
	for i := range s.probes {
		if status := &s.probes[i]; status.Probe == p {
			return status.Attached
		}
	}
	return false
}

// totalOf returns a group's total, or nil if it is not measured. A missing entry means zero. If the
// probe's map was ever full, a missing entry means unknown, because there may have been no room for
// the group's entry.
func (s *Sampler) totalOf(t *totals, group cgroup.ID) []uint64 {
	if !t.attached {
		return nil
	}
	if total := t.owned[group]; total != nil {
		return total
	}
	if t.overflowed {
		return nil
	}
	return t.zeroTotal
}

// joinProbeTotals copies the probes' totals into a group's Container. The totals can still grow
// after the group is removed, because the BPF maps keep the events of its last second.
func (s *Sampler) joinProbeTotals(st *state) {
	st.out.HarmUnknown = !s.isAttached(bpf.ProbeDemand) && !s.isAttached(bpf.ProbeRequests)
	if st.ended {
		return
	}

	id := st.out.Group.ID
	s.joinNetwork(st)
	st.out.SignalsTraced = s.isAttached(bpf.ProbeKill)
	st.out.Requests = fromCounters[bpf.Requests](s.totalOf(s.requests, id))
	if !st.hasCPUController() { // the probes count this cgroup's events for an ancestor
		st.out.Syscalls = nil
		st.out.Durations = nil
		st.out.Runqueue = nil
		st.out.Denied = nil
		st.out.Security = nil
		st.out.ThrottledIdle = nil
		st.out.Memory.Reclaim = nil
		st.out.Memory.OOM = nil

		return
	}

	st.out.Syscalls = s.totalOf(s.syscalls, id)
	st.out.Durations = fromCounters[bpf.Histogram](s.totalOf(s.durations, id))
	st.out.Runqueue = fromCounters[bpf.RunqueueWait](s.totalOf(s.waits, id))
	st.out.ThrottledIdle = s.throttledIdle(st)
	s.joinMemory(st)
	s.joinSecurity(st)
	if _, limited := st.out.LimitCores(); limited && st.out.Denied == nil && s.isAttached(bpf.ProbeDemand) {
		st.out.Denied = &bpf.Histogram{} // empty means "never throttled", whereas nil means "not measured"
	}
}
