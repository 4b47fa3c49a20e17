package bpf

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestRunsAreCountedAndTimed(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSyscalls)
	coll := tracer.probes[0].coll
	stats, err := ebpf.EnableStats(unix.BPF_STATS_RUN_TIME)
	require.NoError(t, err)
	defer stats.Close()
	process := newGroup(t).start(t)
	read := func() (ProgramStats, *ebpf.ProgramStats) {
		all := tracer.Programs()
		require.Len(t, all, 1)
		kernel, err := coll.Programs[all[0].Program].Stats()
		require.NoError(t, err)
		return all[0], kernel
	}
	// One run in a thousand is timed, so an interrupt during that run counts a thousand times.
	assertMedian(t, atMost(2, "run time relative to the kernel's statistics"), func() float64 {
		before, kernelBefore := read()
		process.do(t, "call %d", 200_000)
		now, kernel := read()
		took, kernelTook := now.RunTime-before.RunTime, kernel.Runtime-kernelBefore.Runtime
		t.Logf("%s took %v; by the kernel's statistics %v", now.Program, took, kernelTook)
		assert.InEpsilon(t, kernel.RunCount-kernelBefore.RunCount, now.Runs-before.Runs, 0.05)
		assert.Positive(t, took)
		return float64(took) / float64(kernelTook)
	})
}

// A scrape and the breaker can make the first read at the same time. The race detector checks this test.
func TestProgramsCanBeReadConcurrently(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeSyscalls)

	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() { assert.NotEmpty(t, tracer.Programs()) })
	}
	readers.Wait()
}

// A program that is made slow on purpose must be paused within ten seconds, and must work again
// after the pause. The test runs the breaker's checks itself with a fake clock, so that each check
// sees enough timed runs on any machine.
func TestSlowProgramIsPaused(t *testing.T) {
	const (
		pause        = 5 * time.Second
		timedRuns    = 20                   // between two checks
		inTenSeconds = 10 - relaxedInterval // checks
	)
	for _, name := range []Probe{ProbeSyscalls, ProbeRunqueue, ProbeDemand} {
		t.Run(string(name), func(t *testing.T) {
			if guest() && name != ProbeSyscalls {
				t.Skip("an emulator switches contexts too rarely, because only one run in a thousand is timed")
			}
			tracer := attachAll(t, Config{SyscallNames: []string{"getppid"}}, name)
			p := tracer.probes[0]
			slow := func(readings uint32) { require.NoError(t, signalPrograms(p.coll, readings)) }
			paused := func() bool { return tracer.Status()[0].Paused }
			g := newGroup(t)
			g.limit(t, 400*time.Millisecond, 100*time.Millisecond)
			process := g.start(t)
			load := "pingpong 1000"
			if name == ProbeSyscalls {
				load = "call 10000"
			}
			workUntil := func(failure string, done func() bool) {
				for deadline := time.Now().Add(time.Minute); !done(); process.do(t, "%s", load) {
					require.True(t, time.Now().Before(deadline), failure)
				}
			}
			timed := func() (n uint64) {
				for _, r := range reading(t, p.readRuns) {
					n += r.timed
				}
				return n
			}
			workFor := func(runs uint64) {
				want := timed() + runs
				workUntil("the programs do not run", func() bool { return timed() >= want })
			}

			workFor(10 * timedRuns)
			bound := 2 * time.Microsecond
			for _, p := range tracer.Programs() { // Programs take longer in an emulator.
				bound = max(bound, 5*p.Mean)
			}
			b := &breaker{maxRun: bound, pause: pause, programs: map[*ebpf.Program]*watched{}, probes: map[*probe]*pauses{}}
			now := time.Now()
			checkAfter := func(d time.Duration) {
				now = now.Add(d)
				require.NoError(t, tracer.check(b, p, now))
			}
			pausedWithin := func(checks int) bool {
				for i := 0; i < checks && !paused(); i++ {
					workFor(timedRuns)
					checkAfter(time.Second)
				}
				return paused()
			}
			require.False(t, pausedWithin(1+overruns), "a fast program was paused")

			slow(255)
			require.True(t, pausedWithin(inTenSeconds), "a slow program was not paused")
			status := tracer.Status()[0]
			assert.False(t, status.Attached)
			assert.NotEmpty(t, status.Lost)
			assert.Contains(t, status.Reason, "the limit is "+bound.String())
			process.do(t, "%s", load) // Runs that began before the pause end meanwhile.
			before := reading(t, p.readRuns)
			process.do(t, "%s", load)
			assert.Equal(t, before, reading(t, p.readRuns), "a paused program must return at once")

			checkAfter(pause - time.Second)
			require.True(t, paused(), "the pause ended early")
			checkAfter(time.Second)
			require.False(t, pausedWithin(1+overruns), "the program was not resumed")
			assert.True(t, tracer.Status()[0].Attached)

			// The exporter's loop, which runs the checks with the real clock, pauses the program too.
			slow(255)
			ctx, cancel := context.WithCancel(t.Context())
			done := make(chan error)
			go func() { done <- tracer.watch(ctx, &breaker{maxRun: bound, pause: time.Hour}, 50*time.Millisecond) }()
			defer func() {
				cancel()
				assert.NoError(t, <-done)
			}()
			workUntil("watch did not pause a slow program", paused)
		})
	}
}

func TestBoundOfARun(t *testing.T) {
	const runs = 100
	for _, c := range []struct {
		name                string
		maxRun, first, then time.Duration
		paused              bool
	}{
		{"always short", 0, 200 * time.Nanosecond, 200 * time.Nanosecond, false},
		{"longer, but still short", 0, 200 * time.Nanosecond, 4 * time.Microsecond, false},
		{"much longer", 0, 200 * time.Nanosecond, 6 * time.Microsecond, true},
		{"less than ten times as long", 0, 2 * time.Microsecond, 19 * time.Microsecond, false},
		{"over ten times as long", 0, 2 * time.Microsecond, 21 * time.Microsecond, true},
		{"slow from the beginning", 0, 1100 * time.Microsecond, 1100 * time.Microsecond, true},
		{"within the configured bound", 30 * time.Microsecond, time.Microsecond, 25 * time.Microsecond, false},
		{"over the configured bound", 30 * time.Microsecond, time.Microsecond, 35 * time.Microsecond, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := breaker{maxRun: c.maxRun, programs: make(map[*ebpf.Program]*watched)}
			var total ran
			now, paused := time.Now(), 0
			for second := range 80 {
				took := c.first
				if second > 65 {
					took = c.then
				}
				total = ran{total.runs + 1000*runs, total.timed + runs, total.time + runs*took}
				now = now.Add(time.Second)
				if mean, _ := b.observe(nil, total, now); mean > 0 {
					assert.Equal(t, took, mean)
					paused++
				}
			}
			assert.Equal(t, c.paused, paused > 0)
		})
	}
}

// A single interrupted run raises the mean for only one second, so it must not pause the probe.
func TestSingleLongRunIsNoReasonToPause(t *testing.T) {
	b := breaker{maxRun: time.Microsecond, programs: make(map[*ebpf.Program]*watched)}
	var total ran
	now := time.Now()
	for second := range 100 {
		total.timed++
		total.time += 100 * time.Nanosecond
		if second%10 == 0 {
			total.time += time.Second
		}
		now = now.Add(time.Second)
		mean, _ := b.observe(nil, total, now)
		require.Zero(t, mean)
	}
}
