package sampler

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// receiver models a UDP socket, its reader and their CPU limit, in steps of 100 µs. Times begin at 0.
type receiver struct {
	// arriving returns the datagrams per second at a time.
	arriving func(at time.Duration) float64
	cost     time.Duration // CPU time for each datagram
	// After each batch, the reader waits for its backend.
	batch   int
	backend time.Duration
	// hasJob reports whether another thread wants the CPU.
	hasJob func(at time.Duration) bool
	// inCgroup has the socket, and limitedBy has the quota. Both default to the container.
	inCgroup, limitedBy uint64

	now, work, blockedUntil time.Duration
	inFlight                float64
	queued, unreleased      int
	read, dropped           int
}

const (
	modelStep      = 100 * time.Microsecond
	modelPeriod    = 100 * time.Millisecond
	bufferCapacity = 256
)

func steady(perSecond float64) func(time.Duration) float64 {
	return func(time.Duration) float64 { return perSecond }
}

func bursts(count float64, length, every time.Duration) func(time.Duration) float64 {
	return func(at time.Duration) float64 {
		if at%every < length {
			return count / length.Seconds()
		}
		return 0
	}
}

// deliver returns the datagrams that find the buffer full in one step.
func (r *receiver) deliver() (dropped int) {
	for r.inFlight += r.arriving(r.now) * modelStep.Seconds(); r.inFlight >= 1; r.inFlight-- {
		if r.queued+r.unreleased < bufferCapacity {
			r.queued++
		} else {
			dropped++
		}
	}
	r.dropped += dropped
	return dropped
}

func (r *receiver) isReady() bool { return r.queued > 0 && r.now >= r.blockedUntil }

// runReader uses one step of CPU time. Like the kernel, it frees the buffer in quarters.
func (r *receiver) runReader() {
	for r.work += modelStep; r.work >= r.cost && r.isReady(); r.work -= r.cost {
		r.queued--
		r.unreleased++
		r.read++
		if r.queued == 0 || r.unreleased == bufferCapacity/4 {
			r.unreleased = 0
		}
		if r.batch > 0 && r.read%r.batch == 0 {
			r.blockedUntil = r.now + r.backend
		}
	}
}

func (r *receiver) passPeriod(quota time.Duration) (p trace.Period, overflows []bpf.Overflow) {
	p = trace.Period{Start: r.now, Length: modelPeriod, Quota: quota}
	for end := r.now + modelPeriod; r.now < end; r.now += modelStep {
		if dropped := uint64(r.deliver()); dropped > 0 {
			if n := len(overflows); n == 0 || overflows[n-1].At>>23 != r.now>>23 {
				overflows = append(overflows, bpf.Overflow{At: r.now})
			}
			overflows[len(overflows)-1].Drops += dropped
		}

		wantsCPU := r.isReady() || r.hasJob != nil && r.hasJob(r.now)
		switch {
		case !wantsCPU, p.Throttled:
		case p.Used >= quota:
			p.Throttled = true
			p.ThrottledFor = end - r.now
			p.Denied = p.ThrottledFor
		default:
			p.Used += modelStep
			if r.isReady() {
				r.runReader()
			}
		}
	}
	return p, overflows
}

// overflowingMachine also reports the times of drops.
type overflowingMachine struct {
	*machine
	overflows map[uint64][]bpf.Overflow
}

func (m *overflowingMachine) Overflows() (map[uint64][]bpf.Overflow, error) { return m.overflows, nil }

func (m *machine) drop(id uint64, reason string, count, guessed uint64) {
	reasons := bpf.DropReasons()
	i := slices.Index(reasons[:], reason)
	if m.network == nil {
		m.network = map[uint64]bpf.Network{}
	}

	n := m.network[id]
	n.Drops[i] += count
	n.GuessedDrops[i] += guessed
	m.network[id] = n
}

// receive returns the container after some seconds, and the highest harmful rate. Periods arrive one sample late.
func (s sampling) receive(t *testing.T, seconds int, r *receiver) (last Container, highest float64) {
	node := &overflowingMachine{machine: s.m}
	s.Tracer = node
	socket := cmp.Or(r.inCgroup, serverID)
	limited := cmp.Or(r.limitedBy, serverID)

	var late []trace.Period
	for range seconds {
		s.m.periods = map[uint64][]trace.Period{}
		if late != nil {
			s.m.periods[limited] = late
		}
		late = nil
		node.overflows = map[uint64][]bpf.Overflow{}

		before := r.dropped
		for range 10 {
			p, overflows := r.passPeriod(s.m.limit[serverID].Quota)
			late = append(late, p)
			node.overflows[socket] = append(node.overflows[socket], overflows...)
			s.m.run(serverID, p.Used.Seconds(), 1, min(uint64(p.ThrottledFor), 1))
		}
		s.m.drop(socket, bpf.DropBufferFull, uint64(r.dropped-before), 0)

		last = find(t, s.next(), "web")
		highest = max(highest, last.DroppedDatagramsPerSecond)
	}
	return last, highest
}

const (
	receiverPodID    = 100
	receiverNestedID = 101
)

func startReceiver(millicores time.Duration) sampling {
	s := startServer("Deployment", time.Hour, 0)
	s.m.inPod(receiverPodID, "uid-1", "")
	s.m.owners[receiverNestedID] = serverID
	s.resize(millicores)
	s.after(int(idleEvery))
	return s
}

func (s sampling) resize(millicores time.Duration) {
	s.m.limit[serverID] = cgroup.CPULimit{Quota: millicores * modelPeriod / 1000, Period: modelPeriod}
}

func TestDroppedDatagrams(t *testing.T) {
	const µs, ms = time.Microsecond, time.Millisecond
	oneBurst := func(at time.Duration) float64 { return 100 + bursts(50000, time.Second, time.Hour)(at) }
	job := func(at time.Duration) bool { return at%(10*time.Second) < 2*time.Second }

	for name, c := range map[string]struct {
		millicores time.Duration
		receiver
		loses, blamed bool
	}{
		"a steady stream":                        {10, receiver{arriving: steady(330), cost: 50 * µs}, true, true},
		"every burst overflows":                  {20, receiver{arriving: bursts(600, 150*ms, 2150*ms), cost: 100 * µs}, true, true},
		"a burst every minute":                   {20, receiver{arriving: bursts(6000, 5*time.Second, time.Minute), cost: 200 * µs}, true, true},
		"most drops follow the throttled time":   {600, receiver{arriving: steady(6400), cost: 100 * µs}, true, true},
		"the socket is in a nested cgroup":       {10, receiver{arriving: steady(330), cost: 50 * µs, inCgroup: receiverNestedID}, true, true},
		"crun's nested cgroup is throttled":      {10, receiver{arriving: steady(330), cost: 50 * µs, inCgroup: receiverNestedID, limitedBy: receiverNestedID}, true, true},
		"the pod's quota throttles":              {10, receiver{arriving: steady(330), cost: 50 * µs, limitedBy: receiverPodID}, true, true},
		"a relay waits for a fast backend":       {10, receiver{arriving: steady(330), cost: 50 * µs, batch: 200, backend: 50 * ms}, true, true},
		"a relay waits for a slow backend":       {20, receiver{arriving: bursts(100, ms, 300*ms), cost: 50 * µs, batch: 200, backend: time.Second}, true, false},
		"a steady stream to that relay":          {20, receiver{arriving: steady(330), cost: 50 * µs, batch: 200, backend: time.Second}, true, false},
		"a collector reads once a second":        {50, receiver{arriving: steady(700), cost: 50 * µs, batch: 256, backend: time.Second}, true, false},
		"a slow reader":                          {200, receiver{arriving: steady(600), cost: 50 * µs, batch: 1, backend: 10 * ms}, true, false},
		"a slow reader with a throttled job":     {200, receiver{arriving: steady(600), cost: 50 * µs, batch: 1, backend: 10 * ms, hasJob: job}, true, false},
		"one burst":                              {20, receiver{arriving: oneBurst, cost: 100 * µs}, true, false},
		"little is lost":                         {10, receiver{arriving: steady(206), cost: 50 * µs}, true, false},
		"the buffer bridges the throttled times": {20, receiver{arriving: bursts(200, ms, 2*time.Second), cost: 100 * µs}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			const seconds = 300
			last, highest := startReceiver(c.millicores).receive(t, seconds, &c.receiver)

			require.Equal(t, c.loses, c.dropped > 0)
			assert.Equal(t, c.blamed, highest > 0)
			if c.blamed {
				assert.InEpsilon(t, float64(c.dropped)/seconds, last.DroppedDatagramsPerSecond, 0.05, "the whole rate")
			}
		})
	}
}

func overloaded() *receiver { return &receiver{arriving: steady(400), cost: 100 * time.Microsecond} }

func TestDropsWithoutThrottledIntervalsAreNotBlamed(t *testing.T) {
	s := startReceiver(20)
	s.m.detached = map[bpf.Probe]bool{bpf.ProbeDemand: true}

	last, highest := s.receive(t, 90, overloaded())
	assert.Zero(t, highest)
	assert.Positive(t, last.Network.DroppedDatagrams())
}

func TestDroppedDatagramsEnd(t *testing.T) {
	s := startReceiver(20)
	r := overloaded()
	s.receive(t, 60, r)

	r.arriving = bursts(200, time.Millisecond, 2*time.Second)
	last, highest := s.receive(t, 300, r)
	assert.Positive(t, highest)
	assert.Zero(t, last.DroppedDatagramsPerSecond, "five minutes after the peak")
}

func TestLossAfterAResize(t *testing.T) {
	for name, c := range map[string]struct {
		receiver *receiver
		want     float64
	}{
		"the loss ends":            {overloaded(), 0},
		"bursts exceed the buffer": {&receiver{arriving: bursts(456, modelStep, time.Second), cost: 150 * time.Microsecond}, 200},
	} {
		t.Run(name, func(t *testing.T) {
			s := startReceiver(20)
			last, _ := s.receive(t, 90, c.receiver)
			require.Positive(t, last.DroppedDatagramsPerSecond)

			s.resize(1100)
			last, _ = s.receive(t, 10, c.receiver)
			assert.Zero(t, last.DroppedDatagramsPerSecond)
			assert.Nil(t, last.LostDatagramsPerSecond, "too little was measured")

			last, highest := s.receive(t, 60, c.receiver)
			assert.Zero(t, highest)
			require.NotNil(t, last.LostDatagramsPerSecond)
			assert.InDelta(t, c.want, *last.LostDatagramsPerSecond, c.want/20)
		})
	}
}

// At 200m, each receiver does about 50 ms of work for each burst.
func TestTheRecommendedLimitCoversLostDatagrams(t *testing.T) {
	const µs, ms = time.Microsecond, time.Millisecond
	const length, every = 100 * ms, 2110 * ms

	for name, c := range map[string]struct {
		receiver
		want string
	}{
		"the limit causes a loss":            {receiver{arriving: bursts(1000, length, every), cost: 100 * µs}, "1000m"},
		"nothing is lost":                    {receiver{arriving: bursts(250, length, every), cost: 200 * µs}, "750m"},
		"the receiver waits for its backend": {receiver{arriving: steady(330), cost: 200 * µs, batch: 250, backend: every}, "750m"},
	} {
		t.Run(name, func(t *testing.T) {
			s := startReceiver(200)
			s.Needed = true

			last, _ := s.receive(t, 300, &c.receiver)
			require.NotNil(t, last.Needed)
			assert.Equal(t, c.want, limit.Format(last.Needed.Recommended))

			s.resize(time.Duration(limit.Millicores(last.Needed.Recommended)))
			fixed, _ := s.receive(t, 300, &c.receiver)
			assert.Zero(t, fixed.WhatIf.Measured, "the throttling at the recommended limit")
			assert.False(t, fixed.Needed.Step)
		})
	}
}

func TestAPodLevelLimitGetsItsContainersDrops(t *testing.T) {
	inherits := &state{out: Container{Inherits: true, DroppedDatagramsPerSecond: 40, LostDatagramsPerSecond: new(40.0)}}
	hasOwnLimit := &state{out: Container{DroppedDatagramsPerSecond: 70}}
	pod := state{out: Container{PodLevel: true}}
	pod.members = []*state{inherits, hasOwnLimit}

	pod.adoptDroppedDatagrams()

	assert.Equal(t, 40.0, pod.out.DroppedDatagramsPerSecond)
	assert.Equal(t, new(40.0), pod.out.LostDatagramsPerSecond)
	assert.Zero(t, inherits.out.DroppedDatagramsPerSecond)
	assert.Equal(t, 70.0, hasOwnLimit.out.DroppedDatagramsPerSecond)
}

func TestTheLimitForLostDatagramsFollowsTheLoss(t *testing.T) {
	const µs, ms = time.Microsecond, time.Millisecond

	for name, c := range map[string]struct {
		receiver
		need float64
	}{
		"a steady load that loses a third": {receiver{arriving: steady(150), cost: 200 * µs}, 0.03},
		"a steady load that loses 90%":     {receiver{arriving: steady(1000), cost: 200 * µs}, 0.2},
		"peaks of half a second":           {receiver{arriving: bursts(600, 500*ms, 5*time.Second), cost: 100 * µs}, 0.12},
		"peaks of three seconds":           {receiver{arriving: bursts(1200, 3*time.Second, 20*time.Second), cost: 200 * µs}, 0.08},
		"short bursts that lose 80%":       {receiver{arriving: bursts(1500, 100*ms, 4110*ms), cost: 20 * µs}, 0.3},
	} {
		t.Run(name, func(t *testing.T) {
			s := startReceiver(20)
			s.Needed = true

			last, _ := s.receive(t, 310, &c.receiver)
			require.Positive(t, last.DroppedDatagramsPerSecond)
			assert.GreaterOrEqual(t, last.Needed.Recommended, c.need)
			assert.LessOrEqual(t, last.Needed.Recommended, 4*c.need)
			assert.True(t, last.Needed.Step)
		})
	}
}
