package bpf

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// startMixedThreads starts named threads whose runs last from microseconds to several ticks.
func startMixedThreads() {
	for name, busy := range map[string]time.Duration{"short": 50 * time.Microsecond, "medium": time.Millisecond, "long": 10 * time.Millisecond} {
		go func() {
			runtime.LockOSThread()
			check(os.WriteFile("/proc/thread-self/comm", []byte(name), 0o644))
			pause := unix.NsecToTimespec(busy.Nanoseconds())
			for {
				for began := time.Now(); time.Since(began) < busy; {
				}
				_ = unix.Nanosleep(&pause, nil) // A signal only shortens the pause.
			}
		}()
	}
}

// readThreadClocks returns the CPU time of the process's threads, by name.
func (p *process) readThreadClocks(t *testing.T) map[string]time.Duration {
	t.Helper()
	clocks := map[string]time.Duration{}
	for _, dir := range must(filepath.Glob(fmt.Sprintf("/proc/%d/task/*", p.pid))) {
		var ran time.Duration
		_, err := fmt.Sscan(string(must(os.ReadFile(dir+"/schedstat"))), &ran)
		require.NoError(t, err)
		clocks[strings.TrimSpace(string(must(os.ReadFile(dir+"/comm"))))] += ran
	}
	return clocks
}

// awaitSamples returns at least n new samples of the group's quota.
func (g *group) awaitSamples(t *testing.T, tracer *Tracer, n int) (samples []ThreadSample) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); len(samples) < n; {
		require.True(t, time.Now().Before(deadline), "got %d of %d samples", len(samples), n)
		time.Sleep(200 * time.Millisecond)
		for _, s := range must(tracer.ThreadSamples()) {
			if s.Limited == g.id {
				samples = append(samples, s)
			}
		}
	}
	return samples
}

func TestThreadSamplesAgreeWithThreadClocks(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeDemand)
	g := newGroup(t)
	g.favour(t)
	p := g.start(t)
	p.do(t, "mix")
	g.limit(t, 8*time.Millisecond, 15*time.Millisecond)
	g.awaitSamples(t, tracer, 20)

	want := []bounds{atMost(5, "largest error of a share, in points"), atLeast(90, "agreement of the total")}
	results := assertMedians(t, want, func() []float64 {
		before := p.readThreadClocks(t)
		samples := g.awaitSamples(t, tracer, 500)
		clocks := p.readThreadClocks(t)

		var sampledTotal, clockTotal time.Duration
		sampled := map[string]time.Duration{}
		for _, s := range samples {
			sampled[s.Thread] += s.CPU
			sampledTotal += s.CPU
		}
		for name := range clocks {
			clocks[name] -= before[name]
			clockTotal += clocks[name]
		}
		t.Logf("sampled: %v, clocks: %v", sampled, clocks)

		var worst float64
		for name, ran := range clocks {
			worst = max(worst, math.Abs(sampled[name].Seconds()/sampledTotal.Seconds()-ran.Seconds()/clockTotal.Seconds()))
		}
		return []float64{100 * worst, agreement(sampledTotal, clockTotal)}
	})
	report(tracer, ProbeDemand, "threads' shares of the quota, schedstat", 100-results[0])
}

func TestThreadSamplesShowTheOrigin(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeDemand)
	for name, cloneFlags := range map[string]uintptr{"PID 1": unix.CLONE_NEWPID, "command from outside": 0} {
		t.Run(name, func(t *testing.T) {
			pod := newGroup(t)
			g := newGroupIn(t, pod)
			cmd := orders()
			cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: cloneFlags, Setsid: true}
			before := monotonic()
			p := g.run(t, cmd)
			after := monotonic()
			p.do(t, "burn 1 1us")
			pod.favour(t)
			pod.limit(t, 4*time.Millisecond, 40*time.Millisecond)
			p.order(t, "burn 2 2m")

			for _, s := range pod.awaitSamples(t, tracer, 5) {
				assert.Equal(t, g.id, s.Cgroup)
				assert.Equal(t, "exe", s.Process)
				assert.False(t, s.Terminal)
				assert.Positive(t, s.ThrottledPeriods)
				if cloneFlags == 0 {
					assert.IsNonDecreasing(t, []int64{int64(before), int64(s.Entered), int64(after)})
				} else {
					assert.Zero(t, s.Entered)
				}
			}
		})
	}
}

func TestSampleRing(t *testing.T) {
	for name, c := range map[string]struct {
		written      uint64
		after, until time.Duration
		want         int
	}{
		"empty":                 {0, 0, 10, 0},
		"read and young":        {10, 3, 8, 5},
		"across the ring's end": {520, 500, 520, 20},
		"overwritten":           {2000, 0, 2000, 511},
	} {
		ring := demandSampleRing{Written: c.written}
		for i := range c.written {
			ring.Samples[i%uint64(len(ring.Samples))].At = i + 1
		}

		samples := ring.appendSamples(nil, c.after, c.until)
		assert.Len(t, samples, c.want, name)
		for age, s := range samples {
			assert.Equal(t, c.until-time.Duration(age), s.At, name)
		}
	}
}
