package bpf

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cilium/ebpf"
)

//go:generate ./object -target bpfel runqueue runqueue.bpf.c

// ProbeRunqueue records how long runnable threads waited for a CPU, and which cgroups ran in that
// time. It also records how long a cgroup was throttled while the CPU was idle.
const ProbeRunqueue Probe = "runqueue"

func runqueueProbe() definition {
	return definition{
		name: ProbeRunqueue,
		load: loadRunqueue,
		ways: runqueueVariants,
		prepare: func(spec *ebpf.CollectionSpec, s *settings) error {
			if m := spec.Maps[runqueueMapThreadsByPid]; m != nil {
				m.MaxEntries = maxThreads(s.host.procfs)
			}
			return nil
		},
		passing: true,
		indexed: runqueueMapWaits,
		paired:  []string{runqueueMapReasons, runqueueMapCarries},
		lost:    "run queue wait time, CPU contention and its sources, and throttling while the CPU was idle",
		needs:   "the tracepoints sched_switch, sched_wakeup and sched_migrate_task, or CONFIG_SCHED_INFO",
		opened: func(p *probe, _ *settings) error {
			p.companion = &runqueue{ran: make(map[uint64]map[uint64]time.Duration), waited: make(map[uint64]time.Duration), named: make(map[uint64]time.Duration)}
			return nil
		},
		drain: func(p *probe) error { return p.companion.(*runqueue).takePairs(p) },
		forget: func(p *probe, id uint64) []error {
			p.companion.(*runqueue).forget(id)
			return nil
		},
		resumed: func(p *probe) error {
			var epoch uint32
			err := p.coll.Variables[runqueueVarEpoch].Get(&epoch)
			return errors.Join(err, p.coll.Variables[runqueueVarEpoch].Set(epoch+1), clearCPUs(p.coll), clearThreadSlots(p.coll))
		},
	}
}

func runqueueVariants(h host) []variant {
	all := []variant{{
		mode: "tp_btf+thread_hash",
		programs: []string{
			runqueueProgSchedProcessFreeByPid, runqueueProgSchedWakeupByPid, runqueueProgSchedWakeupNewByPid,
			runqueueProgSchedMigrateTaskByPid, runqueueProgSchedSwitchByPid,
		},
		without: []string{runqueueMapThreads},
	}}
	if !h.taskStorage {
		return all
	}
	return slices.Insert(all, 0, variant{
		mode: "tp_btf+task_storage",
		programs: []string{
			runqueueProgSchedProcessFree, runqueueProgSchedWakeup, runqueueProgSchedWakeupNew, runqueueProgSchedMigrateTask, runqueueProgSchedSwitch,
		},
		without: []string{runqueueMapThreadsByPid},
	})
}

// clearThreadSlots frees the map slots of all threads, because threads that exited during a pause did not free
// theirs.
func clearThreadSlots(coll *ebpf.Collection) error {
	places := coll.Maps[runqueueMapPlaces]
	memory, err := places.Memory()
	if err != nil {
		return err
	}
	_, err = memory.WriteAt(make([]byte, int(places.MaxEntries())*int(places.ValueSize())), 0)
	return err
}

// mostThreads limits the preallocated map of threads to 15 MiB.
const mostThreads = 1 << 17

// maxThreads returns the size for the map of threads. The size is the kernel's limit on threads,
// but at least 1024 and at most mostThreads.
func maxThreads(procfs string) uint32 {
	threads := uint64(mostThreads)
	for _, limit := range []string{"threads-max", "pid_max"} {
		file, _ := os.ReadFile(filepath.Join(procfs, "sys/kernel", limit))
		if n, err := strconv.ParseUint(strings.TrimSpace(string(file)), 10, 32); err == nil {
			threads = min(threads, n)
		}
	}
	return uint32(max(threads, 1024))
}

// runqueue accumulates which cgroups ran while others waited, because the BPF map holds that data
// only until it is read.
type runqueue struct {
	noParts
	mu     sync.Mutex
	ran    map[uint64]map[uint64]time.Duration // time since the last call of WaitedFor, keyed by waiting cgroup, then by running cgroup
	waited map[uint64]time.Duration            // contention, as last read by RunqueueWait
	named  map[uint64]time.Duration            // the part of waited already reported by WaitedFor
}

func (r *runqueue) forget(id uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.waited, id)
	delete(r.named, id)
	delete(r.ran, id)
}

// takePairs moves all pairs of waiting and running cgroups from the BPF map into r.ran.
func (r *runqueue) takePairs(p *probe) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	ids, err := p.indexes.ids()
	if err != nil {
		return err
	}
	pairs := p.coll.Maps[runqueueMapPairs]
	err = readBatches(pairs, pairs.BatchLookupAndDelete, 256, 1, func(keys []runqueuePair, times []uint64) bool {
		for i, pair := range keys {
			waited, ok := ids[pair.Waited]
			if !ok {
				continue
			}
			const root = 1<<32 - 2 // NOT_COUNTED
			ran := ids[pair.Ran]   // OtherGroups if unknown
			if pair.Ran == root {
				ran = NodeGroup
			}
			r.add(waited, ran, time.Duration(times[i]))
		}
		return true
	})
	if err = errors.Join(err, p.coll.Variables[runqueueVarPairsFull].Set(uint64(1))); err != nil { // 1 is ROOM in headers/insert.h
		return fmt.Errorf("reading the competing cgroups: %w", err)
	}
	return nil
}

func (r *runqueue) add(waited, ran uint64, d time.Duration) {
	if r.ran[waited] == nil {
		r.ran[waited] = make(map[uint64]time.Duration)
	}
	r.ran[waited][ran] += d
}

// RunqueueWait is the time during which threads of a cgroup were runnable but not running.
type RunqueueWait struct {
	Histogram
	// Throttled is the part of Sum during which the thread's cgroup was throttled on that CPU. The
	// rest of Sum is contention. Throttled never exceeds Sum.
	Throttled time.Duration
}

// Count returns the number of waits. If waits can't be measured, w is nil and Count returns 0.
func (w *RunqueueWait) Count() uint64 {
	if w == nil {
		return 0
	}
	return w.Histogram.Count()
}

// RunqueueWait returns the waits that ended since the probe was attached. Their sums equal the
// second field of /proc/PID/schedstat, summed over a cgroup's threads, without any sleep that the
// kernel has counted there. For the accuracy of the throttled part, see runqueue.bpf.c. If a CPU's
// counter wraps during the call, its bucket is too low by 256 in that one result.
func (t *Tracer) RunqueueWait() (map[uint64]RunqueueWait, error) {
	p, err := t.attached(ProbeRunqueue)
	if err != nil {
		return nil, err
	}
	r := p.companion.(*runqueue)
	r.mu.Lock()
	defer r.mu.Unlock()

	// The carries are read first, so that no wait is counted twice.
	all, err := readGroups(t, ProbeRunqueue, runqueueMapCarries, func(_ uint64, v []runqueueCarries) (w RunqueueWait) {
		w.Buckets = v[0].Buckets
		return w
	})
	if err != nil {
		return nil, err
	}

	err = readIndexed(p.indexes, p.coll.Maps[runqueueMapWaits], func(id uint64, cpus []runqueueWaits) {
		w := all[id]
		for _, cpu := range cpus {
			for i, n := range cpu.Buckets {
				w.Buckets[i] += uint64(n)
			}
			w.Sum += time.Duration(cpu.Sum)
			w.Throttled += time.Duration(cpu.Throttled)
		}
		w.Throttled = min(w.Throttled, w.Sum) // the CPUs are not read at the same instant
		r.waited[id] = w.Sum - w.Throttled
		all[id] = w
	})
	if err != nil {
		return nil, fmt.Errorf("reading the waits for a CPU: %w", err)
	}

	return all, nil
}

// ThrottledIdle returns how long each cgroup was throttled by its own limit while the CPU was idle.
// The result is the total over all CPUs since the probe was attached. It is a part of the throttled
// time in cpu.stat.
func (t *Tracer) ThrottledIdle() (map[uint64]time.Duration, error) {
	return readGroups(t, ProbeRunqueue, runqueueMapReasons, func(_ uint64, v []runqueueReasons) time.Duration {
		return time.Duration(v[0].Needless)
	})
}

// OtherGroups is the ID that WaitedFor uses if the running cgroup is unknown.
const OtherGroups uint64 = 0

// WaitedFor returns which cgroups ran, and for how long, while the threads of each cgroup waited
// for a CPU. It covers the time since the last call. The first key is the ID of the waiting cgroup,
// and the second key is the ID of the running cgroup. The IDs are equal if threads of one cgroup
// waited for each other. Kernel threads and the root cgroup have the ID NodeGroup.
//
// Waits of less than a millisecond are attributed to OtherGroups, and a cgroup that had only such
// waits is omitted. A cgroup's times add up to the contention that RunqueueWait last returned.
func (t *Tracer) WaitedFor() (map[uint64]map[uint64]time.Duration, error) {
	p, err := t.attached(ProbeRunqueue)
	if err != nil {
		return nil, err
	}
	r := p.companion.(*runqueue)
	if err := r.takePairs(p); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.ran
	r.ran = make(map[uint64]map[uint64]time.Duration)
	for id, ran := range all {
		named, before := r.named[id]
		for _, d := range ran {
			named += d
		}
		if rest := r.waited[id] - named; rest > 0 {
			if before {
				ran[OtherGroups] += rest
			}
			named += rest
		}
		r.named[id] = named
	}
	return all, nil
}
