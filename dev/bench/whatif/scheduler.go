package whatif

import (
	"math"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// This file simulates CFS bandwidth control on many idle CPUs, following kernel/sched/fair.c. A
// thread wakes up on the CPU where it last ran. Time is charged only at ticks and context switches,
// so a CPU can overdraw its runtime and has to repay it later. All times are in milliseconds.
const (
	simPeriod = 100.0
	simSlice  = 5.0 // sched_cfs_bandwidth_slice_us
	simKeep   = 1.0 // min_cfs_rq_runtime: the runtime that an idle CPU keeps
	simTick   = 4.0 // CONFIG_HZ=250
	never     = math.MaxFloat64
)

type role int

const (
	worker role = iota
	poller
	client
	collector
	batch
)

type thread struct {
	role role
	cpu  int
	left float64 // the CPU time that the thread's current work still needs
	wake float64 // when a sleeping client wakes up
	busy bool
}

type cpu struct {
	queue     []*thread
	local     float64 // the runtime that was left after the last charge
	charged   float64 // time of the last charge
	throttled bool
	since     float64 // when the CPU was throttled
}

type scheduler struct {
	now, quota, pool   float64
	used, denied       float64 // in the current period
	slack              float64 // when the slack timer fires
	cpus               []cpu
	running, throttled []int // indexes into cpus
	active, idle       bool  // as in cfs_bandwidth
	periods            []trace.Period
}

func (s *scheduler) charge(c *cpu) {
	ran := s.now - c.charged
	c.charged, c.local, s.used = s.now, c.local-ran, s.used+ran
	c.queue[0].left -= ran
}

// assign corresponds to assign_cfs_rq_runtime and throttle_cfs_rq.
func (s *scheduler) assign(i int) {
	c := &s.cpus[i]
	if c.local > 0 {
		return
	}
	take := min(simSlice-c.local, s.pool)
	s.pool, c.local, s.active = s.pool-take, c.local+take, true
	s.idle = s.idle && take == 0
	if c.local <= 0 {
		c.throttled, c.since = true, s.now
		s.throttled = append(s.throttled, i)
		s.halt(i)
	}
}

func (s *scheduler) halt(i int) {
	if k := slices.Index(s.running, i); k >= 0 {
		s.running = slices.Delete(s.running, k, k+1)
	}
}

// wake puts a thread on the first CPU that looks idle. As in the kernel's available_idle_cpu, a
// throttled CPU counts as idle.
func (s *scheduler) wake(t *thread) {
	t.busy = true
	for k := range s.cpus {
		if i := (t.cpu + k) % len(s.cpus); s.cpus[i].throttled || len(s.cpus[i].queue) == 0 {
			t.cpu = i
			break
		}
	}
	s.enqueue(t)
}

func (s *scheduler) enqueue(t *thread) {
	c := &s.cpus[t.cpu]
	c.queue = append(c.queue, t)
	if len(c.queue) == 1 && !c.throttled {
		c.charged, s.running = s.now, append(s.running, t.cpu)
		s.assign(t.cpu)
	}
}

// dequeue removes a CPU's running thread after the thread has finished its work.
func (s *scheduler) dequeue(i int) {
	c := &s.cpus[i]
	c.queue[0].busy, c.queue[0].left = false, 0
	if c.queue = c.queue[1:]; len(c.queue) == 0 {
		s.halt(i)
	}
	s.assign(i)
}

// returnRuntime corresponds to return_cfs_rq_runtime, for a CPU that finds no other thread to run.
func (s *scheduler) returnRuntime(i int, boundary float64) {
	const slackPeriod, minExpiration = 5, 2
	c := &s.cpus[i]
	if len(c.queue) > 0 || c.throttled || s.pull(i) || c.local <= simKeep {
		return
	}
	s.pool, c.local = s.pool+c.local-simKeep, simKeep
	if s.pool > simSlice && len(s.throttled) > 0 && s.slack == never && boundary-s.now > slackPeriod+minExpiration {
		s.slack = s.now + slackPeriod
	}
}

// pull moves a waiting thread to an idle CPU, and reports whether any thread was waiting.
func (s *scheduler) pull(to int) bool {
	for _, i := range s.running {
		if c := &s.cpus[i]; len(c.queue) > 1 {
			t := c.queue[len(c.queue)-1]
			c.queue, t.cpu = c.queue[:len(c.queue)-1], to
			s.enqueue(t)
			return true
		}
	}
	return false
}

// distribute corresponds to distribute_cfs_runtime.
func (s *scheduler) distribute() {
	for len(s.throttled) > 0 && s.pool > 0 {
		i := s.throttled[0]
		c := &s.cpus[i]
		give := min(1e-6-c.local, s.pool)
		s.pool, c.local = s.pool-give, c.local+give
		if c.local <= 0 {
			return
		}
		s.throttled, c.throttled, s.denied = s.throttled[1:], false, s.denied+s.now-c.since
		if len(c.queue) > 0 {
			c.charged, s.running = s.now, append(s.running, i)
		}
	}
}

// endPeriod corresponds to do_sched_cfs_period_timer.
func (s *scheduler) endPeriod() {
	throttled, counted := len(s.throttled) > 0, s.active
	s.active = s.active && (!s.idle || throttled)
	s.pool, s.idle = s.quota, !throttled
	s.distribute()
	if counted || s.used > 0 {
		duration := func(millis float64) time.Duration { return time.Duration(math.Round(millis * 1e6)) }
		s.periods = append(s.periods, trace.Period{
			Start: duration(s.now - simPeriod), Used: duration(s.used), Denied: duration(s.denied), Throttled: throttled,
			Quota: duration(s.quota), Length: duration(simPeriod),
		})
	}
	s.used, s.denied = 0, 0
}

// tick charges the running threads, rotates the queues, and moves waiting threads to idle CPUs.
func (s *scheduler) tick() {
	waiting := false
	for _, i := range slices.Clone(s.running) {
		c := &s.cpus[i]
		s.charge(c)
		if len(c.queue) > 1 {
			c.queue, waiting = append(c.queue[1:], c.queue[0]), true
		}
		s.assign(i)
	}
	for i := 0; waiting && i < len(s.cpus); i++ {
		if c := &s.cpus[i]; len(c.queue) == 0 && !c.throttled {
			waiting = s.pull(i)
		}
	}
}
