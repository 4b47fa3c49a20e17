package bpf

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

const nap = 2 * time.Second

// Since Linux 6.12, a thread can stay on its run queue while it sleeps. If the thread is then migrated,
// schedstat counts the sleep as waiting. The probes must not exceed what the threads' own clocks allow.
func TestSleepIsNotWaiting(t *testing.T) {
	if runtime.NumCPU() < 2 {
		t.Skip("a migration needs two CPUs")
	}
	tracer := attachAll(t, Config{}, ProbeRunqueue, ProbeRequests)
	g := newGroup(t)
	g.favour(t)
	g.serve(t, tracer).server.kill() // The requests probe tracks only the threads of cgroups that have served.
	p := g.start(t)

	readWaits := func() (runqueue, requests time.Duration) {
		var pid uint32
		var thread requestsThread
		threads := tracer.probes[1].coll.Maps[requestsMapThreads].Iterate()
		for threads.Next(&pid, &thread) {
			requests += time.Duration(thread.Waited)
		}
		require.NoError(t, threads.Err())
		return reading(t, tracer.RunqueueWait)[g.id].Sum, requests
	}

	// The Go runtime's own threads wait too, but for much less than one sleep.
	want := []bounds{atMost(0.5, "sleeps that runqueue counts as waiting"), atMost(0.5, "sleeps that requests counts as waiting")}
	assertMedians(t, want, func() []float64 {
		runqueueBefore, requestsBefore := readWaits()
		schedstatBefore := p.waited(t)
		awake := time.Duration(p.do(t, "naps"))
		runqueue, requests := readWaits()
		runqueue -= runqueueBefore
		requests -= requestsBefore

		t.Logf("awake for %v; waited %v by runqueue, %v by requests, %v by schedstat", awake, runqueue, requests, p.waited(t)-schedstatBefore)
		require.Positive(t, runqueue)
		require.Positive(t, requests)
		return []float64{float64(runqueue-awake) / float64(nap), float64(requests-awake) / float64(nap)}
	})
}

// napAndMigrate lets threads compete for CPU 0 and then sleep. The remaining threads move each sleeper to
// CPU 1 at once. The result is the total time for which the threads were awake.
func napAndMigrate() time.Duration {
	pin := func(thread, cpu int) {
		var set unix.CPUSet
		set.Set(cpu)
		check(unix.SchedSetaffinity(thread, &set))
	}

	var started, sleeper, awake atomic.Int64
	began := time.Now()
	inThreads(6, func() {
		pin(0, 0)
		work := time.Duration(started.Add(1)) * 5 * time.Millisecond
		for end := threadTime() + work; threadTime() < end; {
			if thread := sleeper.Swap(0); thread != 0 {
				pin(int(thread), 1)
			}
		}

		// Only a thread that has exceeded its share stays on the run queue. Unlike threadTime, this clock does
		// not make the kernel end the time slice.
		for last := time.Now(); time.Since(last) < 2*time.Millisecond; {
		}
		sleeper.Store(int64(unix.Gettid()))
		left := unix.NsecToTimespec(int64(nap))
		for unix.Nanosleep(&left, &left) != nil { // a signal has interrupted the sleep
		}
		awake.Add(int64(time.Since(began) - nap))
	})
	return time.Duration(awake.Load())
}
