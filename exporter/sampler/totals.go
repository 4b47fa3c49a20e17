package sampler

import (
	"slices"
	"time"
	"unsafe"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// maxUnchangedReads is a number of readings. If an entry has no owner and stays unchanged for that many
// readings, it is deleted from the BPF map. Such an entry belongs to a cgroup that was removed or
// is not monitored.
const maxUnchangedReads = 300

// counters lists the types of probe values that consist only of 64-bit counters.
type counters interface {
	bpf.Histogram | bpf.RunqueueWait | bpf.ReclaimStalls | bpf.Network | bpf.Requests | time.Duration
}

// asCounters returns the counters of a value as a slice that shares the value's memory.
func asCounters[T counters](value *T) []uint64 {
	return unsafe.Slice((*uint64)(unsafe.Pointer(value)), unsafe.Sizeof(*value)/8)
}

// fromCounters is the inverse of asCounters. It returns nil for a nil slice.
func fromCounters[T counters](values []uint64) *T {
	return (*T)(unsafe.Pointer(unsafe.SliceData(values)))
}

// totals keeps one total per group. The total is the sum of the kernel's cumulative readings for
// all cgroup IDs that the group owns. A total never decreases, even if a nested cgroup is removed.
// A total that grows is replaced with a new slice, so that Snapshots can share the unchanged
// totals.
type totals struct {
	probe     bpf.Probe
	zeroTotal []uint64 // the total of a group without events
	readings  map[uint64]*reading
	owned     map[cgroup.ID][]uint64

	// The following fields describe the last reading.
	attached   bool
	overflowed bool     // the map was full at some time
	unowned    int      // number of IDs without an owner
	staleIDs   []uint64 // IDs to delete from the BPF map
}

type reading struct {
	owner          cgroup.ID // 0 if no owner has been found yet
	counted        []uint64  // the part already in the owner's total
	sum            uint64
	unchangedReads int // number of readings since the sum last changed
}

func newTotals(probe bpf.Probe, zeroTotal []uint64) *totals {
	return &totals{probe: probe, zeroTotal: zeroTotal, readings: map[uint64]*reading{}, owned: map[cgroup.ID][]uint64{}}
}

// addEntry adds the growth of one BPF map entry to the total of the group that owns the cgroup id. If the
// owner is not known yet, a later call adds the counts, so no events are lost. It does not retain values.
func (t *totals) addEntry(id uint64, values []uint64, ownerOf func(cgroup.ID) (cgroup.ID, bool)) {
	r := t.readings[id]
	if r == nil {
		r = &reading{counted: make([]uint64, len(values))}
		t.readings[id] = r
	}

	total := sumCounters(values)
	r.unchangedReads++
	if total != r.sum {
		r.sum = total
		r.unchangedReads = 0
	}

	owner, inTree := ownerOf(cgroup.ID(id))
	mayHaveUncounted := r.unchangedReads == 0
	if inTree && owner != r.owner {
		r.owner = owner
		mayHaveUncounted = true
	}

	if r.owner == 0 {
		t.unowned++
	} else if mayHaveUncounted {
		t.owned[r.owner] = r.addGrowthTo(t.owned[r.owner], values)
	}

	isStale := !inTree && r.unchangedReads > maxUnchangedReads
	if isStale {
		t.staleIDs = append(t.staleIDs, id)
		delete(t.readings, id)
	}
}

// addGrowthTo adds the growth of the counters since the last reading to the given total, and returns the
// result. It changes a copy, because Snapshots share the total.
func (r *reading) addGrowthTo(total, values []uint64) []uint64 {
	isShared := total != nil
	if !isShared {
		total = make([]uint64, len(values))
	}

	for i, v := range values {
		if v > r.counted[i] {
			if isShared {
				total = slices.Clone(total)
				isShared = false
			}
			total[i] += v - r.counted[i]
			r.counted[i] = v
		}
	}

	return total
}

// dropGroups deletes the totals of the given groups, and returns the IDs of the cgroups that these groups
// owned.
func (t *totals) dropGroups(groups []uint64) (forget []uint64) {
	for _, group := range groups {
		delete(t.owned, cgroup.ID(group))
	}

	for id, r := range t.readings {
		ownerWasDropped := r.owner != 0 && t.owned[r.owner] == nil
		if ownerWasDropped {
			forget = append(forget, id)
			delete(t.readings, id)
		}
	}

	return forget
}

func sumCounters(values []uint64) (n uint64) {
	for _, v := range values {
		n += v
	}
	return n
}
