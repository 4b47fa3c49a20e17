package bpf

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// The probe's ring holds 64 periods. If the periods are short, the ring covers less than one
// second, which is the time between two calls of Demand. Even then, no period may be lost.
func TestShortPeriodsAreAllRead(t *testing.T) {
	for _, length := range []time.Duration{20 * time.Millisecond, 10 * time.Millisecond, 5 * time.Millisecond} {
		t.Run(length.String(), func(t *testing.T) {
			tracer := attachAll(t, Config{}, ProbeDemand)
			agreed := assertMedian(t, atLeast(97, "agreement with cpu.stat, in percent"), func() float64 {
				g := newGroup(t)
				g.limit(t, length/5, length)
				g.favour(t)
				p := g.start(t)
				p.do(t, "burn 1 50ms") // The tracer learns the length of the group's periods.
				var periods, throttled int
				var denied time.Duration
				collect := func() {
					demand := reading(t, tracer.Demand)
					periods += len(demand[g.id])
					for _, p := range demand[g.id] {
						denied += p.Denied
						if p.Throttled {
							throttled++
						}
					}
				}
				// The kernel counts idle periods after a load, which the probe reports only with the next
				// load. These periods cancel out, because both readings are taken while the group is idle.
				awaitIdle(t, length, g)
				collect()
				unseen := g.stat(t).periods - periods
				p.order(t, "burn 1 1500ms")
				for range 2 {
					time.Sleep(time.Second) // the sampler's interval
					collect()
				}
				p.answer(t)
				awaitIdle(t, length, g)
				collect()
				kernel := g.stat(t)
				t.Logf("%d of %d periods, %d of %d throttled, %v of %v denied", periods, kernel.periods-unseen, throttled, kernel.throttledPeriods, denied, kernel.throttled)
				return min(agreement(denied, kernel.throttled), agreement(time.Duration(throttled), time.Duration(kernel.throttledPeriods)),
					agreement(time.Duration(periods), time.Duration(kernel.periods-unseen)))
			})
			report(tracer, ProbeDemand, "short periods, nr_periods, nr_throttled and throttled time", agreed)
		})
	}
}

func (g *group) startRealTime(t *testing.T) *process {
	t.Helper()
	if _, err := os.Stat(filepath.Join(g.dirs[0], "cpu.rt_runtime_us")); err == nil {
		g.write(t, "cpu.rt_runtime_us", "400000")
	}
	p := g.start(t)
	threads, err := os.ReadDir(filepath.Join("/proc", strconv.Itoa(p.pid), "task"))
	require.NoError(t, err)
	for _, thread := range threads {
		id, err := strconv.Atoi(thread.Name())
		require.NoError(t, err)
		err = unix.SchedSetAttr(id, &unix.SchedAttr{Size: unix.SizeofSchedAttr, Policy: unix.SCHED_FIFO, Priority: 1}, 0)
		if errors.Is(err, unix.EPERM) {
			t.Skip("real-time threads are not permitted in this cgroup")
		}
		require.NoError(t, err)
	}
	return p
}

// A CPU limit does not apply to real-time threads, so their CPU time must not count as demand. Since
// Linux 6.8, the tracepoint sched_stat_runtime also fires for real-time threads.
func TestRealTimeThreadsNeedNoLimit(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeDemand)
	g := newGroup(t)
	g.limit(t, 20*time.Millisecond, 100*time.Millisecond)
	p := g.startRealTime(t)
	used := func() (sum time.Duration) {
		demand := reading(t, tracer.Demand)
		for _, period := range demand[g.id] {
			sum += period.Used
		}
		return sum
	}

	// The threads can run before their policy changes. Demand returns that time only after its period has ended.
	awaitIdle(t, 100*time.Millisecond, g)
	used()

	before := g.stat(t).used
	p.do(t, "burn 1 1s")
	awaitIdle(t, 100*time.Millisecond, g)
	require.Greater(t, g.stat(t).used-before, 300*time.Millisecond, "the thread must use more than the limit allows")
	assert.Less(t, used(), 20*time.Millisecond)
}
