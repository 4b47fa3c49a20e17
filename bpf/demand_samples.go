package bpf

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// ThreadSample shows which thread used a part of a cgroup's quota. Its times are on CLOCK_MONOTONIC.
type ThreadSample struct {
	At time.Duration
	// Cgroup is the thread's cgroup. Limited is the cgroup with the quota, which can be an ancestor.
	Cgroup, Limited uint64
	// Quota, Periods and ThrottledPeriods are the quota, nr_periods and nr_throttled of Limited.
	Quota                     time.Duration
	Periods, ThrottledPeriods uint32
	// CPU is the CPU time that the sample represents.
	CPU time.Duration
	// Entered is the start time of the thread's oldest ancestor in Cgroup, so all threads of one
	// "kubectl exec" have the same value. It is 0 if that ancestor is unknown, is PID 1, or has
	// its parent in the pod's PID namespace.
	Entered time.Duration
	// TID is the thread's ID on the host.
	TID uint32
	// Terminal reports whether the process has a controlling terminal.
	Terminal bool
	// Thread and Process are names that the program chose. They can contain any bytes.
	Thread, Process string
}

// minSampleAge keeps the reader away from samples that are still being written. The program can't
// publish a sample with a memory barrier, because Linux 5.10 offers none to BPF.
const minSampleAge = 10 * time.Millisecond

// ThreadSamples returns the samples that ProbeDemand has taken since the last call, oldest first.
// A cgroup that has ever been throttled gives two samples for each quota that it uses. Call
// ThreadSamples every second, because new samples overwrite old samples.
func (t *Tracer) ThreadSamples() ([]ThreadSample, error) {
	p, err := t.attached(ProbeDemand)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	p.indexes.mu.Lock()
	defer p.indexes.mu.Unlock()

	memory, err := p.indexes.memory(p.coll.Maps[demandMapSampleRings])
	if err != nil {
		return nil, fmt.Errorf("reading thread samples: %w", err)
	}

	var all []ThreadSample
	until := monotonic() - minSampleAge
	rings := valuesIn[demandSampleRing](memory)
	for cpu := range rings {
		all = rings[cpu].appendSamples(all, t.sampledUntil, until)
	}
	t.sampledUntil = until
	slices.SortFunc(all, func(a, b ThreadSample) int { return cmp.Compare(a.At, b.At) })

	return all, nil
}

// appendSamples appends the samples of a time range, newest first.
func (r *demandSampleRing) appendSamples(all []ThreadSample, after, until time.Duration) []ThreadSample {
	const size = uint64(len(r.Samples))
	written := r.Written
	for age := range min(written, size-1) { // The oldest slot is the next to be overwritten.
		s := &r.Samples[(written-1-age)%size]
		at := time.Duration(s.At)
		if at <= after {
			break
		}
		if at > until {
			continue
		}

		all = append(all, ThreadSample{
			At:               at,
			Cgroup:           s.Group,
			Limited:          s.Limited,
			Quota:            time.Duration(s.Quota),
			Periods:          s.NrPeriods,
			ThrottledPeriods: s.NrThrottled,
			CPU:              time.Duration(s.Ns),
			Entered:          time.Duration(s.Entered),
			TID:              s.Tid,
			Terminal:         s.Terminal,
			Thread:           unix.ByteSliceToString(s.Thread[:]),
			Process:          unix.ByteSliceToString(s.Process[:]),
		})
	}
	return all
}
