package bpf

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// idleClock returns a function that reads a CPU's total idle time.
//
// A host's counters are inexact: the time in which no thread ran includes steal time, and the idle
// time in /proc/stat can miss milliseconds at each wake-up. An emulated guest has no steal time,
// but its perf records yield up to 10% too little idle time.
func idleClock(t testing.TB, cpu int) func() time.Duration {
	t.Helper()
	if guest() {
		return func() time.Duration { return idleFromSchedstat(t, cpu) }
	}
	return idleFromSwitches(t, cpu)
}

// idleFromSchedstat returns the time for which a CPU did not run threads.
func idleFromSchedstat(t testing.TB, cpu int) time.Duration {
	t.Helper()
	var now unix.Timespec
	require.NoError(t, unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	stat, err := os.ReadFile("/proc/schedstat")
	require.NoError(t, err, "the kernel needs CONFIG_SCHEDSTATS")
	_, counters, found := strings.Cut(string(stat), fmt.Sprintf("\ncpu%d ", cpu))
	require.True(t, found, "/proc/schedstat has no CPU %d", cpu)
	ran, err := strconv.ParseInt(strings.Fields(counters)[6], 10, 64)
	require.NoError(t, err)
	return time.Duration(now.Nano() - ran)
}

// switchRecord is a PERF_RECORD_SWITCH_CPU_WIDE. The kernel writes one for the thread that leaves a
// CPU, and one for the thread that arrives.
type switchRecord struct {
	kind     uint32
	misc, _  uint16
	_, other uint32 // the thread on the other side of the switch
	_, own   uint32
	at       time.Duration
}

// beginsIdle reports whether the arriving thread is the idle thread.
func (r switchRecord) beginsIdle() bool {
	if r.misc&unix.PERF_RECORD_MISC_SWITCH_OUT != 0 {
		return r.other == 0
	}
	return r.own == 0
}

// idleFromSwitches sums the idle intervals in perf's record of context switches. Threads outside of
// the test's PID namespace count as idle.
func idleFromSwitches(t testing.TB, cpu int) func() time.Duration {
	t.Helper()
	fd, err := unix.PerfEventOpen(&unix.PerfEventAttr{
		Type:        unix.PERF_TYPE_SOFTWARE,
		Config:      unix.PERF_COUNT_SW_DUMMY,
		Sample_type: unix.PERF_SAMPLE_TID | unix.PERF_SAMPLE_TIME,
		Bits:        unix.PerfBitContextSwitch | unix.PerfBitSampleIDAll,
	}, -1, cpu, -1, unix.PERF_FLAG_FD_CLOEXEC)
	require.NoError(t, err, "perf_event_open")
	t.Cleanup(func() { _ = unix.Close(fd) })

	const capacity, size = 1 << 18, uint64(unsafe.Sizeof(switchRecord{}))
	page := os.Getpagesize()
	memory, err := unix.Mmap(fd, 0, page+int(capacity*size), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	require.NoError(t, err, "mapping perf's ring buffer")
	t.Cleanup(func() { _ = unix.Munmap(memory) })
	header := (*unix.PerfEventMmapPage)(unsafe.Pointer(&memory[0]))
	ring := (*[capacity]switchRecord)(unsafe.Pointer(&memory[page]))

	var total, since time.Duration
	var idle bool
	return func() time.Duration {
		head := atomic.LoadUint64(&header.Data_head)
		for i := header.Data_tail / size; i < head/size; i++ {
			record := ring[i%capacity]
			if record.kind != unix.PERF_RECORD_SWITCH_CPU_WIDE {
				t.Fatalf("CPU %d has more context switches than the test can record. End other work on this machine.", cpu)
			}
			if idle {
				total += record.at - since
			}
			idle, since = record.beginsIdle(), record.at
		}
		atomic.StoreUint64(&header.Data_tail, head)
		return total
	}
}
