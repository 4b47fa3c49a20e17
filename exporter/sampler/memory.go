package sampler

import (
	"errors"
	"maps"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// Memory holds a cgroup's memory and pressure values.
type Memory struct {
	Stat     *cgroup.MemoryStat // a few seconds old at most
	Counts   *cgroup.MemoryCounts
	Pressure *cgroup.Pressure
	Reclaim  *bpf.ReclaimStalls
	// Shortage says whose memory was recently short. It explains stalls. Each OOM kill has its own scope.
	Shortage evidence.MemoryScope
	// OOM counts the kills in all cgroups that had the container's name, so that the count survives a
	// restart of the container.
	OOM *bpf.OOMKills
}

// keepKillsFor is how long a container's OOM kills are remembered while it has no cgroup. It is longer
// than the longest back-off of a crashing container (5 min).
const keepKillsFor = 15 * time.Minute

// oomTotal holds the OOM kills of removed cgroups. They are carried over to the next cgroup with
// the same container name.
type oomTotal struct {
	bpf.OOMKills
	seen time.Duration // Clock.Elapsed when a cgroup last had this name
}

// readOrSkipMemory reads a group's memory files, unless the group is a pod's cgroup that is not
// shown. Such cgroups are up to half of all groups.
func (s *Sampler) readOrSkipMemory(st *state, now time.Time) {
	if st.isHiddenPod(s.shownPods) {
		st.memorySkipped = true
		st.ranSinceRead = false
		st.pressureMayGrow = false
		st.waitsForMemoryOrDisk = false
		return
	}
	s.readMemory(st, now)
}

// readSkippedMemory reads a pod's memory files in the first sample in which the pod's cgroup is
// shown.
func (s *Sampler) readSkippedMemory(st *state, now time.Time) {
	if st.memorySkipped {
		st.memorySkipped = false
		st.ranSinceRead = true   // readMemory skips a group that has not run
		st.out.Memory.Stat = nil // an earlier reading is outdated
		s.readMemory(st, now)
	}
}

// readMemory reads a live group's memory and pressure files, unless they are unlikely to have changed. An
// error affects only the values from the file that failed.
func (s *Sampler) readMemory(st *state, now time.Time) {
	ran := st.ranSinceRead
	st.ranSinceRead = false
	st.mayHaveAllocated = st.mayHaveAllocated || ran // stays set until the memory files are read

	g := st.out.Group
	memory := &st.out.Memory
	if s.Memory && st.mayHaveAllocated && !s.maySkipMemoryFiles(st, now) {
		st.mayHaveAllocated = false
		reclaim := s.reclaimSinceRead(st)
		earlierCounts := memory.Counts
		st.reclaimsAtLastRead = s.reclaimStallsOf(st)

		counts, err := s.Tree.MemoryCounts(g)
		memory.Counts = valueAfterRead(s, st, readerEvents, memory.Counts, counts, err)

		stat, ok, err := s.Tree.Memory(g)
		memory.Stat = valueAfterRead(s, st, readerMemory, memory.Stat, stat, err)
		if err == nil && !ok {
			memory.Stat = nil
		}

		s.judgeShortage(st, reclaim, earlierCounts)
	}

	// A task that waits for a disk uses no CPU, so the pressure of an idle group can keep growing.
	if s.Pressure && (ran || st.pressureMayGrow) {
		s.readPressure(st, ran)
	}
}

// maySkipMemoryFiles reports whether this sample may skip a group's memory files. The files are still read
// in every tenth sample (the constant slowEvery). A group has headroom if the working set is below 90%
// of the limit, and no thread has reclaimed memory since the last read.
func (s *Sampler) maySkipMemoryFiles(st *state, now time.Time) bool {
	stat := st.out.Memory.Stat
	if stat == nil {
		return false
	}

	stalls := s.reclaimStallsOf(st)
	noNewStalls := stalls != nil && stalls == st.reclaimsAtLastRead // an unchanged total keeps its pointer
	farBelowLimit := stat.Limit == 0 || stat.WorkingSet < stat.Limit/10*9
	readDue := now.Sub(st.out.Group.Seen) <= newCgroupAge || s.isDueEvery(st, slowEvery)

	return farBelowLimit && noNewStalls && !readDue
}

// reclaimStallsOf returns a group's reclaim stalls, or nil. It returns the same pointer until there is a
// new stall.
func (s *Sampler) reclaimStallsOf(st *state) *bpf.ReclaimStalls {
	return fromCounters[bpf.ReclaimStalls](s.totalOf(s.reclaims, st.out.Group.ID))
}

// readPressure reads the pressure files. As long as the group spends noticeable time waiting for
// memory or a disk, the files are read in every sample. Each second then has its own value.
func (s *Sampler) readPressure(st *state, ran bool) {
	last := st.out.Memory.Pressure
	p, err := s.Tree.Pressure(st.out.Group)
	current := valueAfterRead(s, st, readerPressure, last, p, err)
	st.out.Memory.Pressure = current
	st.pressureMayGrow = ran || current != last // an unchanged value keeps its pointer

	st.waitsForMemoryOrDisk = false
	if current != nil && last != nil {
		newStall := max(current.Memory.Some-last.Memory.Some, current.IO.Some-last.IO.Some)
		st.waitsForMemoryOrDisk = newStall >= notableWait
	}
}

// valueAfterRead returns the value to publish after a read. If the read succeeded, it returns the new
// value. If the cgroup was removed, it returns the previous value. After any other error, it
// returns nil.
func valueAfterRead[T comparable](s *Sampler, st *state, reader string, last *T, current T, err error) *T {
	switch {
	case !s.readFailed(st, reader, err):
		return reuseIfEqual(last, current)
	case errors.Is(err, cgroup.ErrGone):
		return last
	}
	return nil
}

// readKills adds each cgroup's OOM kills to the total of the group that owns the cgroup.
func (s *Sampler) readKills() {
	raw, err := s.Tracer.OOMKills()
	if !s.checkProbeRead(readerOf(bpf.ProbeOOM), err) {
		return
	}

	for id, k := range raw {
		s.kills.addEntry(id, []uint64{k.Count}, s.Tree.Owner)
		if st := s.ownerOf(id); st != nil && k.Last.At > st.lastKill.At {
			st.lastKill = k.Last
			st.lastKill.Shortage = s.judgeKill(st, cgroup.ID(id), k.Last)
			s.Log.Warn("The OOM killer killed a process", "cgroup_id", uint64(st.out.Group.ID),
				"victim", k.Last.Comm, "pid", k.Last.PID, "rss_bytes", k.Last.RSSBytes, "limit_bytes", k.Last.LimitBytes,
				"scope", k.Last.Scope, "triggered_by", k.Last.TriggerComm, "trigger_pid", k.Last.TriggerPID)
		}
	}
}

// joinMemory sets a group's totals of reclaim stalls and OOM kills.
func (s *Sampler) joinMemory(st *state) {
	id := st.out.Group.ID
	st.out.Memory.Reclaim = s.reclaimStallsOf(st)
	if s.isAttached(bpf.ProbeOOM) {
		st.out.Memory.OOM = reuseIfEqual(st.out.Memory.OOM, bpf.OOMKills{Count: sumCounters(s.kills.owned[id]), Last: st.lastKill})
	}
}

// carryOverKills keeps a removed group's kills for the next group of the same name.
func (s *Sampler) carryOverKills(st *state, elapsed time.Duration) {
	kills := st.out.Memory.OOM
	if kills == nil || kills.Count == 0 {
		return
	}

	name := st.out.Key()
	earlier := s.killsOfRemoved[name].OOMKills
	s.killsOfRemoved[name] = oomTotal{OOMKills: addKills(earlier, *kills), seen: elapsed}
}

// sumKills returns the OOM kills for each container name, summed over the present and removed cgroups with
// that name. Names without kills are absent. s.killsOfRemoved holds the kills of removed cgroups. sumKills also
// deletes the entries whose name has been unused for keepKillsFor.
func (s *Sampler) sumKills(containers []*Container, elapsed time.Duration) map[reported.Key]bpf.OOMKills {
	sums := make(map[reported.Key]bpf.OOMKills)
	for _, c := range containers {
		if c.Memory.OOM == nil {
			continue
		}

		name := c.Key()
		if carried, restarted := s.killsOfRemoved[name]; restarted {
			carried.seen = elapsed
			s.killsOfRemoved[name] = carried
			if _, added := sums[name]; !added {
				sums[name] = carried.OOMKills
			}
		}

		if c.Memory.OOM.Count > 0 {
			sums[name] = addKills(sums[name], *c.Memory.OOM)
		}
	}

	maps.DeleteFunc(s.killsOfRemoved, func(_ reported.Key, carried oomTotal) bool { return elapsed-carried.seen > keepKillsFor })
	return sums
}

func addKills(a, b bpf.OOMKills) bpf.OOMKills {
	last := a.Last
	if b.Last.At > last.At {
		last = b.Last
	}
	return bpf.OOMKills{Count: a.Count + b.Count, Last: last}
}
