package bpf

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cilium/ebpf/btf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// unthrottled waits until a throttled interval ends, because only then does the kernel add the
// interval to cpu.stat. It returns the group's total throttled time.
func (g *group) unthrottled(t testing.TB) time.Duration {
	t.Helper()
	for before, end := g.stat(t).throttled, time.Now().Add(5*time.Second); time.Now().Before(end); time.Sleep(time.Millisecond) {
		if now := g.stat(t).throttled; now != before {
			return now
		}
	}
	require.Fail(t, "not throttled")
	return 0
}

// duty starts a process with one thread on a CPU, or on any CPU if cpu is negative. The thread
// alternates between computing and sleeping, for the two given durations. If rest == 0, the thread
// never sleeps.
func (g *group) duty(t testing.TB, cpu int, busy, rest time.Duration) *process {
	t.Helper()
	cmd := exec.Command("/proc/self/exe")
	cmd.Env = append(os.Environ(), asChild+"="+fmt.Sprintf("duty %s %s", busy, rest), "GOMAXPROCS=1", "GOGC=off", "GODEBUG=asyncpreemptoff=1")
	if rest == 0 {
		cmd = exec.Command("/bin/sh", "-c", "read go; echo 1; while :; do :; done")
	}
	p := g.run(t, cmd)
	if cpu >= 0 {
		p.pinTo(t, cpu)
	}
	p.do(t, "go")
	return p
}

// takeTurns runs in the child that duty starts. Its cycles are aligned to the clock, so that late
// wake-ups do not add up.
func takeTurns(busy, rest time.Duration) {
	for {
		began := time.Now().Truncate(busy + rest)
		for time.Since(began) < busy {
		}
		time.Sleep(time.Until(began.Add(busy + rest)))
	}
}

func (p *process) kill() { _ = unix.Kill(p.pid, unix.SIGKILL) }

// guest reports whether this is a guest of the kernel matrix, where no other programs run.
func guest() bool {
	line, _ := os.ReadFile("/proc/cmdline")
	return strings.Contains(string(line), "kg.run=")
}

// awaitRun waits until the group runs again. At that moment, the preceding idle time of its CPU has
// been counted.
func (g *group) awaitRun(t *testing.T) {
	t.Helper()
	for used := g.stat(t).used; g.stat(t).used == used; {
		time.Sleep(time.Millisecond)
	}
}

// A thread that never sleeps is limited to a fifth of a CPU, and a neighbor may compete for that CPU.
// The CPU can be idle only while the thread is throttled, so ThrottledIdle must equal the idle time.
func TestNeedlessThrottling(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeRunqueue)
	const cpu = 0
	for _, c := range []struct {
		name       string
		busy, rest time.Duration // duty cycle of the neighbor
		pod        bool          // The limit is set on the parent cgroup.
		least      float64       // This field and the next bound the idle share of the throttled time, in percent.
		most       float64
	}{
		{name: "alone", least: 95, most: 100},
		{name: "next to a full hog", busy: time.Second, most: 5},
		// The cycle is out of step with the period and the kernel's tick, so that an error at one phase does
		// not repeat in every period. The share can be below 50%, because wake-ups are slow in an emulator.
		{name: "next to one that runs half of the time", busy: 11300 * time.Microsecond, rest: 11300 * time.Microsecond, least: 35, most: 55},
		{name: "alone, with the limit of the pod", pod: true, least: 95, most: 100},
	} {
		t.Run(c.name, func(t *testing.T) {
			g, other := newGroup(t), newGroup(t)
			g.limit(t, 20*time.Millisecond, 101300*time.Microsecond) // The period is out of step with the tick too.
			g.favour(t)
			home := g
			if c.pod {
				home = newGroupIn(t, g)
			}
			defer home.duty(t, cpu, time.Second, 0).kill()
			if c.busy != 0 {
				defer other.duty(t, cpu, c.busy, c.rest).kill()
			}
			idleTime := idleClock(t, cpu)
			read := func() (throttled, idle, needless time.Duration) {
				g.awaitRun(t)
				throttled = g.unthrottled(t)
				all := reading(t, tracer.ThrottledIdle)
				return throttled, idleTime(), all[g.id]
			}
			g.awaitPeriods(t, 3)
			want := []bounds{atMost(3, "difference from the idle time, in percentage points")}
			if guest() { // On a host, other programs use the CPU too.
				want = append(want, bounds{"idle share of the throttled time, in percent", c.least, c.most})
			}
			difference := assertMedians(t, want, func() []float64 {
				throttled, idle, needless := read()
				g.awaitPeriods(t, 40) // A round is long, because the kernel's idle time can lag by 70 ms.
				throttledLater, idleLater, needlessLater := read()
				percent := func(d time.Duration) float64 { return 100 * float64(d) / float64(throttledLater-throttled) }
				ours, kernels := percent(needlessLater-needless), min(100, percent(idleLater-idle))
				t.Logf("the CPU was idle for %.1f%% of the throttled time; the probe reports %.1f%%", kernels, ours)
				return []float64{math.Abs(kernels - ours), ours}[:len(want)]
			})[0]
			report(tracer, ProbeRunqueue, "throttled while the CPU was idle, "+c.name+", idle time", 100-difference)
		})
	}
}

// The kubelet limits the pod's cgroup to the sum of the containers' limits. Since Linux 6.4, the
// periods of a pod and its container begin at different times. The pod's limit therefore often
// throttles a container that has quota left.
func TestNeedlessThrottlingInAPod(t *testing.T) {
	var queue *btf.Struct
	if !kernelType(btf.NewCache(), "cfs_rq", &queue) || !slices.ContainsFunc(queue.Members, func(m btf.Member) bool { return m.Name == "throttled_clock_self_time" }) {
		t.Skip("before Linux 6.6, only throttling by the container's own limit is counted")
	}
	tracer := attachAll(t, Config{}, ProbeRunqueue)
	const cpu = 0
	if !guest() {
		// Some host kernels do not report every switch to the idle task, and the probe then misses the
		// time until the next switch. A process that wakes up often keeps this error small.
		defer newGroup(t).duty(t, cpu, 100*time.Microsecond, 5*time.Millisecond).kill()
	}
	idleTime := idleClock(t, cpu)
	deadline := time.Now().Add(12 * time.Minute) // Beside a compiler, the CPU is rarely idle.
	agreed := assertMedian(t, atLeast(96, "agreement with the idle time, in percent"), func() float64 {
		pod := newGroup(t)
		container := newGroupIn(t, pod)
		for _, g := range []*group{pod, container} {
			g.limit(t, 20*time.Millisecond, 100*time.Millisecond)
		}
		pod.favour(t)
		defer container.duty(t, cpu, time.Second, 0).kill()
		read := func() (idle, reported time.Duration) {
			container.awaitRun(t)
			all := reading(t, tracer.ThrottledIdle)
			return idleTime(), all[container.id]
		}
		pod.awaitPeriods(t, 3)
		// On a host, other programs may occupy the CPU. A round therefore waits for periods in which
		// either source reports an idle CPU.
		var kernels, ours time.Duration
		idle, reported := read()
		for periods := 0; periods < 20; {
			require.True(t, time.Now().Before(deadline), "CPU %d is too rarely idle. End other work on this machine.", cpu)
			pod.awaitPeriods(t, 1)
			idleLater, reportedLater := read()
			if guest() || max(idleLater-idle, reportedLater-reported) > 20*time.Millisecond {
				kernels += idleLater - idle
				ours += reportedLater - reported
				periods++
			}
			idle, reported = idleLater, reportedLater
		}
		t.Logf("the CPU was idle for %s, and the probe reports %s", kernels, ours)
		return agreement(ours, kernels)
	})
	report(tracer, ProbeRunqueue, "throttled while the CPU was idle, in a pod with the same limit, idle time", agreed)
}

// Two cgroups with known duty cycles compete with a thread that never sleeps. The wait that is
// attributed to these cgroups must match the thread's schedstat. The cgroup that ran most must be
// ranked first.
func TestWhoRanMeanwhile(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeRunqueue)
	for _, cpu := range []int{0, -1} {
		t.Run(map[int]string{0: "one CPU", -1: "any CPU"}[cpu], func(t *testing.T) {
			waiter, big, small := newGroup(t), newGroup(t), newGroup(t)
			p := waiter.duty(t, cpu, time.Second, 0)
			defer p.kill()
			// The big cgroup runs on each CPU that the waiter may use. Otherwise the scheduler could keep them apart.
			for i := range map[int]int{0: 1, -1: runtime.NumCPU()}[cpu] {
				defer big.duty(t, i, time.Second, 0).kill()
			}
			defer small.duty(t, cpu, 5*time.Millisecond, 60*time.Millisecond).kill() // In an emulator, each wake-up costs another 5 ms.
			read := func() map[uint64]time.Duration {
				_, err := tracer.RunqueueWait()
				require.NoError(t, err)
				return reading(t, tracer.WaitedFor)[waiter.id]
			}
			waiter.awaitUsage(t, 100*time.Millisecond)
			before := p.waited(t) // Read the kernel's value first, so that its measurement spans the probe's measurement.
			read()
			const runs = 20
			first, sum, by := 0, time.Duration(0), map[uint64]time.Duration{}
			for range runs {
				waiter.awaitUsage(t, 150*time.Millisecond)
				ran := read()
				if d := ran[big.id]; d > ran[small.id] && d > ran[NodeGroup] && d > ran[OtherGroups] {
					first++
				}
				for id, d := range ran {
					by[id] += d
					sum += d
				}
			}
			kernels := p.waited(t) - before
			t.Logf("waited %s; of that for the big hog %s, the small one %s, the node %s, others %s; the big one first in %d of %d", kernels,
				by[big.id], by[small.id], by[NodeGroup], by[OtherGroups], first, runs)
			assert.NotZero(t, by[big.id])
			assert.LessOrEqual(t, sum, kernels+100*time.Millisecond)
			if cpu == 0 {
				assert.InEpsilon(t, kernels, sum, 0.05)
			}
			if guest() && cpu == 0 { // On a host, other programs use the CPU too.
				assert.GreaterOrEqual(t, first, runs*95/100)
				report(tracer, ProbeRunqueue, "runs in which who took the CPU came first", 100*float64(first)/runs)
			}
			if cpu == 0 {
				report(tracer, ProbeRunqueue, "time by who ran, schedstat", agreement(sum, kernels))
			}
		})
	}
}

// A new cgroup may reuse the index of a removed cgroup. The waits that the removed cgroup caused
// must not be lost, and must not be attributed to the new cgroup.
func TestPairsOfAForgottenGroup(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeRunqueue)
	waiter, hog := newGroup(t), newGroup(t)
	processes := []*process{waiter.duty(t, 0, time.Second, 0), hog.duty(t, 0, time.Second, 0)}
	waiter.awaitUsage(t, 300*time.Millisecond)
	for _, p := range processes {
		p.kill()
		require.False(t, p.out.Scan(), "the process exits")
	}
	tracer.Forget(hog.id)
	next := newGroup(t)
	next.duty(t, 0, time.Millisecond, time.Millisecond).kill()
	all := reading(t, tracer.WaitedFor)
	assert.NotZero(t, all[waiter.id][hog.id])
	assert.Less(t, all[waiter.id][next.id], 10*time.Millisecond)
}

func TestCountersThatOverflow(t *testing.T) {
	var all totals
	assert.Equal(t, []uint64{math.MaxUint32 - 1, 0}, all.add(7, []uint32{math.MaxUint32 - 1, 0}))
	assert.Equal(t, []uint64{math.MaxUint32 + 2, 1}, all.add(7, []uint32{1, 1}))
	all.forget(7)
	assert.Equal(t, []uint64{0, 1}, all.add(7, []uint32{0, 1}))
}
