package bpf

import (
	"math"
	"time"
)

// Probe is the name of a group of BPF programs. Each probe is attached, and can fail, independently
// of the others.
type Probe string

// Status is the state of a probe.
type Status struct {
	Probe    Probe
	Attached bool
	Mode     string // how it is attached: tp_btf, raw_tp, kprobe, fentry, …
	Reason   string // why it is not attached, in a sentence that states the requirement
	Lost     string // the data that is missing because the probe is not attached or is in a fallback mode
	// Missing lists the system calls or security events that an attached probe does not see, because it
	// hooks no system call. FixForMissing restores them.
	Missing []string
	// Overhead describes what an attached probe costs because the kernel lacks cheaper hooks, or
	// because a map is full. It is usually empty.
	Overhead string
	// Paused is true while the probe's programs are disabled because they took too long. Attached
	// is then false.
	Paused bool
	// Unsupported is true if the probe is not attached because the kernel lacks a feature that only
	// this probe needs. No setting can fix that.
	Unsupported bool
}

// Histogram counts durations in the buckets of a Prometheus native histogram with schema 0.
// Buckets[i] counts the durations in (2^(i+HistogramMinExp-1), 2^(i+HistogramMinExp)] seconds. The
// first bucket includes all shorter durations, and the last bucket all longer durations. All values
// are cumulative since the probe was attached.
type Histogram struct {
	Buckets [HistogramBuckets]uint64
	Sum     time.Duration
}

// The range of a Histogram: 2^-20 s (about 1 µs) to 2^7 s.
const (
	HistogramMinExp  = -20
	HistogramBuckets = 28
)

// Count returns the number of durations.
func (h *Histogram) Count() uint64 {
	var n uint64
	for _, b := range h.Buckets {
		n += b
	}
	return n
}

// Observe adds a duration.
func (h *Histogram) Observe(d time.Duration) {
	bucket := 0
	for bucket < HistogramBuckets-1 && d.Seconds() > math.Ldexp(1, HistogramMinExp+bucket) {
		bucket++
	}
	h.Buckets[bucket]++
	h.Sum += d
}

// ProgramStats holds a program's statistics since it was attached. If the program forwards events
// to other programs (see relay), those programs are not included.
type ProgramStats struct {
	Probe   Probe
	Program string
	Runs    uint64
	RunTime time.Duration // extrapolated from one run in a thousand
	Mean    time.Duration // average time of a run; 0 if none was measured
	// Missed counts the events for which the kernel skipped the program because the program was
	// already running on that CPU. The kernel counts them since Linux 5.12.
	Missed uint64
}

// MapStats describes how full a map is, and how many updates it has lost.
type MapStats struct {
	Probe    Probe
	Map      string
	Entries  int
	Capacity int
	Lost     uint64 // updates that found the map full; for a ring, lost events
	Ring     bool   // the map is a ring buffer, so Entries and Capacity are in bytes
}
