package recorded

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"time"
	"unsafe"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// player is the sampler's Tree and Tracer. It presents one sample of a tape at a time.
type player struct {
	tape   *Tape
	sample int
	// clockShift converts the recording's CLOCK_MONOTONIC to this machine's.
	clockShift time.Duration

	// The recording traced all containers. The player counts only what happened while the sampler asked for it.
	traced           []uint64
	requests, nonTCP map[uint64]bpf.Requests
	requestsCost     bpf.ProgramStats

	forgotten map[uint64]bool
}

func newPlayer(tape *Tape) *player {
	return &player{
		tape:         tape,
		clockShift:   uptime() - tape.Uptime,
		requests:     map[uint64]bpf.Requests{},
		nonTCP:       map[uint64]bpf.Requests{},
		requestsCost: bpf.ProgramStats{Probe: bpf.ProbeRequests},
		forgotten:    map[uint64]bool{},
	}
}

func (p *player) advanceTo(sample int) {
	p.sample = sample
	for _, id := range p.traced {
		if c := p.tape.Cgroups[id]; c != nil {
			addRequests(p.requests, id, c.Requests, sample)
			addRequests(p.nonTCP, id, c.NonTCPRequests, sample)
		}
	}

	if len(p.traced) > 0 {
		before, _ := p.tape.RequestsCost.asOf(sample - 1)
		now, _ := p.tape.RequestsCost.asOf(sample)
		p.requestsCost.Runs += now.Runs - before.Runs
		p.requestsCost.RunTime += now.RunTime - before.RunTime
	}
}

func addRequests(totals map[uint64]bpf.Requests, id uint64, recorded Table[bpf.Requests], sample int) {
	if len(recorded.in(sample)) == 0 {
		return
	}

	before, _ := recorded.asOf(sample - 1)
	now, _ := recorded.asOf(sample)
	total := totals[id]
	for i, n := range countersOf(&now) {
		countersOf(&total)[i] += n - countersOf(&before)[i]
	}
	totals[id] = total
}

func countersOf(r *bpf.Requests) []uint64 {
	return unsafe.Slice((*uint64)(unsafe.Pointer(r)), unsafe.Sizeof(*r)/8)
}

func (t Table[T]) firstRowOf(sample int) int {
	row, _ := slices.BinarySearchFunc(t, sample, func(r Row[T], sample int) int { return cmp.Compare(r.Sample, sample) })
	return row
}

// asOf returns the last value that was read until a sample.
func (t Table[T]) asOf(sample int) (value T, exists bool) {
	if next := t.firstRowOf(sample + 1); next > 0 {
		return t[next-1].Value, true
	}
	return value, false
}

// in returns the values that were read in a sample.
func (t Table[T]) in(sample int) (values []T) {
	for _, r := range t[t.firstRowOf(sample):t.firstRowOf(sample+1)] {
		values = append(values, r.Value)
	}
	return values
}

func totalsIn[T comparable](p *player, table func(*Cgroup) Table[T]) map[uint64]T {
	all := map[uint64]T{}
	for id, c := range p.tape.Cgroups {
		if value, exists := table(c).asOf(p.sample); exists && !p.forgotten[id] {
			all[id] = value
		}
	}
	return all
}

func eventsIn[T comparable](p *player, table func(*Cgroup) Table[T]) map[uint64][]T {
	all := map[uint64][]T{}
	for id, c := range p.tape.Cgroups {
		if values := table(c).in(p.sample); len(values) > 0 {
			all[id] = values
		}
	}
	return all
}

// The cgroup files.

func (p *player) Groups() (groups []cgroup.Group) {
	for _, g := range p.tape.Groups {
		if g.Gone.After(time.Now()) {
			g.Gone = time.Time{}
		}
		if p.isListed(g) {
			groups = append(groups, g.Group)
		}
	}
	return groups
}

func (p *player) isListed(g Group) bool { return g.First <= p.sample && p.sample <= g.Last }

func (p *player) findGroup(id cgroup.ID) (Group, bool) {
	i, exists := slices.BinarySearchFunc(p.tape.Groups, id, func(g Group, id cgroup.ID) int { return cmp.Compare(g.ID, id) })
	if !exists {
		return Group{}, false
	}
	return p.tape.Groups[i], p.isListed(p.tape.Groups[i])
}

func (p *player) Owner(id cgroup.ID) (cgroup.ID, bool) {
	if owner, isListed := p.findGroup(p.cgroup(id).Owner); isListed {
		return owner.ID, true
	}
	return 0, false
}

func (p *player) cgroup(id cgroup.ID) *Cgroup {
	if c := p.tape.Cgroups[uint64(id)]; c != nil {
		return c
	}
	return &Cgroup{}
}

// CPU presents a group whose readings were dropped as idle.
func (p *player) CPU(g cgroup.Group) (cgroup.CPUStat, error) {
	stat, exists := p.cgroup(g.ID).CPU.asOf(p.sample)
	if !exists {
		stat = cgroup.CPUStat{HasUsage: true, HasBandwidth: true}
	}
	stat.At = time.Now()
	return stat, nil
}

func (p *player) Limit(g cgroup.Group) (cgroup.CPULimit, error) {
	limit, _ := p.cgroup(g.ID).Limit.asOf(p.sample)
	return limit, nil
}

func (p *player) CPUs(g cgroup.Group) (int, error) {
	recorded, _ := p.findGroup(g.ID)
	return recorded.CPUs, nil
}

// The probes' maps.

func (p *player) Status() []bpf.Status         { return p.tape.Probes }
func (p *player) OverflowsCounted() bool       { return p.tape.OverflowsCounted }
func (p *player) Programs() []bpf.ProgramStats { return []bpf.ProgramStats{p.requestsCost} }

func (p *player) Requests() (map[uint64]bpf.Requests, error)       { return maps.Clone(p.requests), nil }
func (p *player) NonTCPRequests() (map[uint64]bpf.Requests, error) { return maps.Clone(p.nonTCP), nil }

// OpenRequests returns nothing, because a recording has only completed requests.
func (*player) OpenRequests() (_ map[uint64]time.Duration, _ error) { return }

func (p *player) FollowRequests(ids []uint64) error {
	p.traced = ids
	return nil
}

func (p *player) Forget(ids ...uint64) {
	for _, id := range ids {
		p.forgotten[id] = true
		delete(p.requests, id)
		delete(p.nonTCP, id)
	}
}

func (p *player) RunqueueWait() (map[uint64]bpf.RunqueueWait, error) {
	return totalsIn(p, func(c *Cgroup) Table[bpf.RunqueueWait] { return c.Waits }), nil
}

func (p *player) ThrottledIdle() (map[uint64]time.Duration, error) {
	return totalsIn(p, func(c *Cgroup) Table[time.Duration] { return c.ThrottledIdle }), nil
}

func (p *player) Network() (map[uint64]bpf.Network, error) {
	return totalsIn(p, func(c *Cgroup) Table[bpf.Network] { return c.Network }), nil
}

func (p *player) Kills() (map[uint64]bpf.Kill, error) {
	return totalsIn(p, func(c *Cgroup) Table[bpf.Kill] { return c.Kill }), nil
}

func (p *player) Demand() (map[uint64][]trace.Period, error) {
	return eventsIn(p, func(c *Cgroup) Table[trace.Period] { return c.Periods }), nil
}

func (p *player) Overflows() (map[uint64][]bpf.Overflow, error) {
	return eventsIn(p, func(c *Cgroup) Table[bpf.Overflow] { return c.Overflows }), nil
}

func (p *player) WaitedFor() (map[uint64]map[uint64]time.Duration, error) {
	waiters := eventsIn(p, func(c *Cgroup) Table[Neighbor] { return c.WaitedFor })

	all := map[uint64]map[uint64]time.Duration{}
	for id, neighbors := range waiters {
		all[id] = map[uint64]time.Duration{}
		for _, n := range neighbors {
			all[id][n.ID] = n.Ran
		}
	}
	return all, nil
}

func (p *player) ThreadSamples() (all []bpf.ThreadSample, _ error) {
	byCgroup := eventsIn(p, func(c *Cgroup) Table[bpf.ThreadSample] { return c.Threads })

	now := p.tape.Uptime + time.Since(p.tape.Began)
	for _, id := range slices.Sorted(maps.Keys(byCgroup)) {
		for _, s := range byCgroup[id] {
			s.At = now + p.clockShift
			if s.Entered != 0 {
				s.Entered += p.clockShift
			}
			all = append(all, s)
		}
	}
	return all, nil
}

// The sampler's shortcuts are unavailable, so it reads cpu.stat in every sample.

func (p *player) CPUTime(g cgroup.Group) (cgroup.CPUStat, error) { return p.CPU(g) }
func (*player) Rested(cgroup.Group) (cgroup.CPUStat, bool)       { return cgroup.CPUStat{}, false }
func (*player) Charged(uint64) (trace.Charge, bool)              { return trace.Charge{}, false }

// The rest is not recorded.

func (*player) Stats() cgroup.Stats                                  { return cgroup.Stats{} }
func (*player) Maps() []bpf.MapStats                                 { return nil }
func (*player) SyscallNames() []string                               { return nil }
func (*player) Syscalls() (map[uint64][]uint64, error)               { return nil, bpf.ErrNotAttached }
func (*player) ThrottleDurations() (map[uint64]bpf.Histogram, error) { return nil, bpf.ErrNotAttached }
func (*player) ReclaimStalls() (map[uint64]bpf.ReclaimStalls, error) { return nil, bpf.ErrNotAttached }
func (*player) OOMKills() (map[uint64]bpf.OOMKills, error)           { return nil, bpf.ErrNotAttached }
func (*player) Security() (map[uint64]bpf.Security, error)           { return nil, bpf.ErrNotAttached }

func (*player) Memory(cgroup.Group) (cgroup.MemoryStat, bool, error) {
	return cgroup.MemoryStat{}, false, errors.ErrUnsupported
}

func (*player) MemoryCounts(cgroup.Group) (cgroup.MemoryCounts, error) {
	return cgroup.MemoryCounts{}, errors.ErrUnsupported
}

func (*player) Pressure(cgroup.Group) (cgroup.Pressure, error) {
	return cgroup.Pressure{}, errors.ErrUnsupported
}
