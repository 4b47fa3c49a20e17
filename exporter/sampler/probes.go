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
	Charged(id uint64) (trace.Charge, bool)
	ReclaimStalls() (map[uint64]bpf.ReclaimStalls, error)
	OOMKills() (map[uint64]bpf.OOMKills, error)
	Network() (map[uint64]bpf.Network, error)
	Security() (map[uint64]bpf.Security, error)
	Requests() (map[uint64]bpf.Requests, error)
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
	requests                   *totals
	totals                     []*totals // all of the totals above

	unpaired map[uint64]trace.Period // by cgroup, the period that withNested keeps for the next read
}

func newProbeTotals() (in probeTotals) {
	totals := func(probe bpf.Probe, none []uint64) *totals {
		in.totals = append(in.totals, newTotals(probe, none))
		return in.totals[len(in.totals)-1]
	}
	in.syscalls = totals(bpf.ProbeSyscalls, nil) // New sets the all-zero total, because its length depends on the Tracer
	in.durations = totals(bpf.ProbeThrottle, numbers(&bpf.Histogram{}))
	in.waits = totals(bpf.ProbeRunqueue, numbers(&bpf.RunqueueWait{}))
	in.idleThrottling = totals(bpf.ProbeRunqueue, numbers(new(time.Duration)))
	in.reclaims = totals(bpf.ProbeReclaim, numbers(&bpf.ReclaimStalls{}))
	in.kills = totals(bpf.ProbeOOM, nil)
	in.network = totals(bpf.ProbeNetwork, numbers(&bpf.Network{}))
	in.security = totals(bpf.ProbeSecurity, nil)
	in.requests = totals(bpf.ProbeRequests, nil) // a group that was never traced has no totals
	return in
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
		t.attached = s.attached(t.probe)
		t.overflowed = slices.ContainsFunc(s.maps, func(m bpf.MapStats) bool { return m.Probe == t.probe && m.Lost > 0 })
	}
	if raw, err := s.Tracer.Syscalls(); s.readable(readerOf(bpf.ProbeSyscalls), err) {
		for id, counts := range raw {
			s.syscalls.add(id, counts, s.Tree.Owner)
		}
	}
	addAll(s, s.durations, s.Tracer.ThrottleDurations)
	addAll(s, s.waits, s.Tracer.RunqueueWait)
	addAll(s, s.idleThrottling, s.Tracer.ThrottledIdle)
	s.readNeighbours()
	addAll(s, s.reclaims, s.Tracer.ReclaimStalls)
	s.readKills()
	addAll(s, s.network, s.splitNodeCounts)
	s.readSecurity()
	addAll(s, s.requests, s.Tracer.Requests)
	s.chargedAt = time.Time{}
	s.readSignals()
	if periods, err := s.Tracer.Demand(); s.readable(readerOf(bpf.ProbeDemand), err) {
		s.chargedAt = s.Clock.Now()
		s.readPeriods(periods)
		s.readThreadSamples()
	}
	var forget []uint64
	for _, t := range s.totals {
		forget, unowned = append(forget, t.forget...), max(unowned, t.unowned)
		t.forget, t.unowned = nil, 0
	}
	s.forget(forget)
	return unowned
}

// addAll adds one reading of a BPF map to its totals.
func addAll[T counters](s *Sampler, t *totals, from func() (map[uint64]T, error)) {
	raw, err := from()
	if !s.readable(readerOf(t.probe), err) {
		return
	}
	for id, v := range raw {
		t.add(id, numbers(&v), s.Tree.Owner)
	}
}

// readable reports whether reading a probe succeeded, and logs and counts errors. A probe that is
// not attached does not count as an error, because the probe's status already shows the problem.
func (s *Sampler) readable(reader string, err error) bool {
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

// release drops the totals of the given groups and deletes their cgroups from the BPF maps. The
// second argument lists groups that were already released once. For these groups, the maps can
// contain only late events, such as events from their sockets.
func (s *Sampler) release(groups, again []uint64) {
	all := slices.Concat(groups, again)
	if s.Tracer == nil || len(all) == 0 {
		return
	}
	ids := slices.Clone(groups)
	for _, t := range s.totals {
		ids = append(ids, t.drop(all)...)
	}
	s.forget(ids)
}

// forget deletes cgroups from the BPF maps.
func (s *Sampler) forget(ids []uint64) {
	if len(ids) > 0 {
		slices.Sort(ids)
		s.Tracer.Forget(slices.Compact(ids)...)
	}
}

// attached reports whether a probe is attached. If it is, a cgroup without an entry in the probe's
// map has a measured count of zero.
func (s *Sampler) attached(p bpf.Probe) bool {
	for i := range s.probes {
		if st := &s.probes[i]; st.Probe == p {
			return st.Attached
		}
	}
	return false
}

// total returns a group's total, or nil if it is not measured. A missing entry means zero. If the
// probe's map was ever full, a missing entry means unknown, because there may have been no room for
// the group's entry.
func (s *Sampler) total(t *totals, group cgroup.ID) []uint64 {
	if !t.attached {
		return nil
	}
	if total := t.owned[group]; total != nil || t.overflowed {
		return total
	}
	return t.none
}

// join copies the probes' totals into a group's Container. The totals can still grow after the
// group is removed, because the BPF maps keep the events of its last second.
func (s *Sampler) join(st *state) {
	if st.ended {
		return
	}
	id := st.out.Group.ID
	s.joinNetwork(st)
	st.out.SignalsTraced = s.attached(bpf.ProbeKill)
	st.out.Requests = fromNumbers[bpf.Requests](s.total(s.requests, id))
	if !st.scheduled() {
		st.out.Syscalls, st.out.Durations, st.out.Runqueue = nil, nil, nil
		st.out.Denied, st.out.Security, st.out.ThrottledIdle = nil, nil, nil
		st.out.Memory.Reclaim, st.out.Memory.OOM = nil, nil
		return
	}
	st.out.Syscalls = s.total(s.syscalls, id)
	st.out.Durations = fromNumbers[bpf.Histogram](s.total(s.durations, id))
	st.out.Runqueue = fromNumbers[bpf.RunqueueWait](s.total(s.waits, id))
	st.out.ThrottledIdle = s.throttledIdle(st)
	s.joinMemory(st)
	s.joinSecurity(st)
	if _, limited := st.out.LimitCores(); limited && st.out.Denied == nil && s.attached(bpf.ProbeDemand) {
		st.out.Denied = &bpf.Histogram{}
	}
}
