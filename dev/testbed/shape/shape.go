// Package shape generates CPU load in known patterns (shapes) that imitate services, batch workers,
// garbage collectors and timers.
//
// Work is measured in the thread's CPU time, which does not advance while the thread is throttled
// or waits. A shape is therefore the same amount of work at every limit. Counting iterations would
// be less stable, because on a virtual machine, noisy neighbors change the cost of an iteration by
// up to 20% between runs.
package shape

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// Job is work that arrives at one moment and is done by a number of threads.
type Job struct {
	At      time.Duration
	Threads int
	Work    time.Duration // CPU time per thread
}

// Shape is a kind of work. In an open loop, jobs arrive regardless of whether
// earlier jobs have finished. In a closed loop, each thread sleeps for a while
// after its work is done.
type Shape struct {
	Name    string
	Threads int
	jobs    func(rnd *rand.Rand, until time.Duration) []Job
	work    func(rnd *rand.Rand) (work, rest time.Duration) // set for a closed loop
	// busy and idle are the phases of a timed shape, in wall-clock time.
	busy, idle time.Duration
}

const (
	ms = time.Millisecond
	// period is the CFS period that Kubernetes sets.
	period = 100 * ms
)

// every returns jobs that arrive at a fixed interval, with a random phase.
func every(interval, work time.Duration, threads int) func(*rand.Rand, time.Duration) []Job {
	return func(rnd *rand.Rand, until time.Duration) (jobs []Job) {
		phase := time.Duration(rnd.Int64N(int64(interval)))
		for at := phase; at < until; at += interval {
			jobs = append(jobs, Job{at, threads, work})
		}
		return jobs
	}
}

// Periodic returns shapes whose interval is a multiple of the CFS period. Their bursts keep their
// position relative to the period timers, so the phases of those timers decide which cgroup throttles.
func Periodic() []Shape {
	return []Shape{
		{Name: "tick-30", Threads: 1, jobs: every(300*ms, 30*ms, 1)},
		{Name: "tick-70", Threads: 1, jobs: every(300*ms, 70*ms, 1)},
	}
}

// All returns the twelve shapes that do a fixed amount of work.
func All() []Shape {
	arrivals := func(mean time.Duration, work func(*rand.Rand) time.Duration) func(*rand.Rand, time.Duration) []Job {
		return func(rnd *rand.Rand, until time.Duration) (jobs []Job) {
			for at := time.Duration(0); at < until; at += time.Duration(rnd.ExpFloat64() * float64(mean)) {
				jobs = append(jobs, Job{at, 1, work(rnd)})
			}
			return jobs
		}
	}
	return []Shape{
		{Name: "steady", Threads: 1, jobs: every(10*ms, 3*ms, 1)},
		{Name: "single-burst", Threads: 1, jobs: every(500*ms, 70*ms, 1)},
		{Name: "parallel-burst", Threads: 2, jobs: every(310*ms, 45*ms, 2)},
		{Name: "requests", Threads: 4, jobs: arrivals(50*ms, func(r *rand.Rand) time.Duration {
			return time.Duration(r.ExpFloat64() * float64(12*ms))
		})},
		{Name: "heavy-tail", Threads: 2, jobs: arrivals(40*ms, func(r *rand.Rand) time.Duration {
			return min(time.Duration(float64(4*ms)/math.Pow(1-r.Float64(), 1/1.5)), 200*ms)
		})},
		{Name: "rare-spike", Threads: 2, jobs: every(2*time.Second, 120*ms, 2)},
		{Name: "sawtooth", Threads: 1, jobs: func(rnd *rand.Rand, until time.Duration) (jobs []Job) {
			step := rnd.IntN(12)
			for at := time.Duration(0); at < until; at += 100 * ms {
				jobs = append(jobs, Job{at, 1, time.Duration(5+5*(step%12)) * ms})
				step++
			}
			return jobs
		}},
		{Name: "on-off", Threads: 1, jobs: func(rnd *rand.Rand, until time.Duration) (jobs []Job) {
			phase := time.Duration(rnd.Int64N(int64(time.Second)))
			for at := time.Duration(0); at < until; at += 20 * ms {
				if (at+phase)/time.Second%2 == 0 {
					jobs = append(jobs, Job{at, 1, 10 * ms})
				}
			}
			return jobs
		}},
		{Name: "collector", Threads: 3, jobs: func(rnd *rand.Rand, until time.Duration) []Job {
			jobs := append(every(25*ms, 4*ms, 1)(rnd, until), every(900*ms, 60*ms, 2)(rnd, until)...)
			slices.SortFunc(jobs, func(a, b Job) int { return cmp.Compare(a.At, b.At) })
			return jobs
		}},
		{Name: "closed-loop", Threads: 1, work: func(r *rand.Rand) (time.Duration, time.Duration) {
			return time.Duration(5+r.IntN(20)) * ms, 35 * ms
		}},
		{Name: "closed-pair", Threads: 2, work: func(r *rand.Rand) (time.Duration, time.Duration) {
			return time.Duration(10+r.IntN(30)) * ms, time.Duration(40+r.IntN(80)) * ms
		}},
		{Name: "jitter", Threads: 1, jobs: func(rnd *rand.Rand, until time.Duration) (jobs []Job) {
			for at := time.Duration(0); at < until; at += 100 * ms {
				work := time.Duration((38 + 14*rnd.NormFloat64()) * float64(ms))
				jobs = append(jobs, Job{at, 1, max(work, ms)})
			}
			return jobs
		}},
	}
}

// Timed returns shapes that work until a deadline, as polling loops and searches with a time limit do.
// They do not catch up on the work that throttling prevented.
func Timed() []Shape {
	return []Shape{
		{Name: "timed-burst", Threads: 1, busy: 500 * ms, idle: 1500 * ms},
		{Name: "timed-short", Threads: 1, busy: 250 * ms, idle: 1000 * ms},
		{Name: "timed-pair", Threads: 2, busy: 400 * ms, idle: 2000 * ms},
	}
}

// IsTimed reports whether the shape is one of [Timed].
func (s Shape) IsTimed() bool { return s.busy > 0 }

// runTimed runs a timed shape until ctx ends, and returns the CPU time of its threads.
func (s Shape) runTimed(ctx context.Context) time.Duration {
	var worked atomic.Int64
	for ctx.Err() == nil {
		burst, cancel := context.WithTimeout(ctx, s.busy)
		var all sync.WaitGroup
		for range s.Threads {
			all.Go(func() {
				runtime.LockOSThread()
				defer runtime.UnlockOSThread()
				began := threadTime()
				spin(burst, began+s.busy)
				worked.Add(int64(threadTime() - began))
			})
		}
		all.Wait()
		cancel()
		time.Sleep(s.idle)
	}
	return time.Duration(worked.Load())
}

// ByName finds a shape.
func ByName(name string) (Shape, error) {
	for _, s := range slices.Concat(All(), Timed(), Periodic()) {
		if s.Name == name {
			return s, nil
		}
	}
	return Shape{}, fmt.Errorf("unknown shape %q", name)
}

// Run does the work for the given length of time, and drops any work that is still queued at the
// end. It returns the CPU time of the worker threads.
func (s Shape) Run(ctx context.Context, seed uint64, length time.Duration) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	if s.IsTimed() {
		return s.runTimed(ctx)
	}
	var all sync.WaitGroup
	var worked atomic.Int64
	if s.work != nil {
		align()
		for i := range s.Threads {
			all.Go(func() {
				runtime.LockOSThread()
				rnd := rand.New(rand.NewPCG(seed, uint64(i)))
				began := threadTime()
				for due := began; ctx.Err() == nil; {
					work, rest := s.work(rnd)
					due += work
					spin(ctx, due)
					time.Sleep(rest)
				}
				worked.Add(int64(threadTime() - began))
			})
		}
		all.Wait()
		return time.Duration(worked.Load())
	}
	jobs := s.jobs(rand.New(rand.NewPCG(seed, 0)), length)
	queue := make(chan time.Duration, s.Threads*len(jobs))
	for range s.Threads {
		all.Go(func() {
			runtime.LockOSThread()
			began := threadTime()
			due := began
			for work := range queue {
				due += work
				spin(ctx, due)
			}
			worked.Add(int64(threadTime() - began))
		})
	}
	align()
	start := time.Now()
	for _, j := range jobs {
		time.Sleep(j.At - time.Since(start))
		for range j.Threads {
			queue <- j.Work
		}
	}
	close(queue)
	all.Wait()
	return time.Duration(worked.Load())
}

// align sleeps until CLOCK_MONOTONIC is a multiple of the period. A cgroup's period timer keeps a
// fixed phase relative to that clock, so the work then has the same phase in every run.
func align() {
	var now unix.Timespec
	if unix.ClockGettime(unix.CLOCK_MONOTONIC, &now) == nil {
		time.Sleep(period - time.Duration(now.Nano())%period)
	}
}

// Burn uses the given amount of CPU time.
func Burn(work time.Duration) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	spin(context.Background(), threadTime()+work)
}

// sink keeps the compiler from removing the work.
var sink atomic.Uint64

// spin works on the calling thread, in steps of about 50 µs, until the thread's CPU time reaches
// the target in the argument due. If the hypervisor takes the CPU away, one step can be charged
// several milliseconds. The next job is then shorter by that amount, because callers compute each
// target from the previous target.
func spin(ctx context.Context, due time.Duration) {
	for threadTime() < due && ctx.Err() == nil {
		x := uint64(88172645463325252)
		for range 25_000 {
			x ^= x << 13
			x ^= x >> 7
			x ^= x << 17
		}
		sink.Store(x)
	}
}

// threadTime returns the CPU time of the calling thread. The kernel enforces the CPU limit with the
// same clock.
func threadTime() time.Duration {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &now); err != nil {
		panic(err) // Every supported kernel has this clock.
	}
	return time.Duration(now.Nano())
}
