package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/threads"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// queuing adds two throttled periods to each second, which gives a queue time of 150 ms.
func queuing(load traffic) traffic {
	load.interval = 80 * time.Millisecond
	load.morePeriods = 1
	return load
}

func TestWhoGetsAQueueTime(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		load   traffic
		stated bool
	}{
		"a consumer":                      {traffic{}, true},
		"a DNS server that polls itself":  {traffic{measured: 1, delay: 10 * ms}, true},
		"many health checks":              {traffic{measured: 10}, true},
		"gRPC":                            {traffic{skipped: 10}, true},
		"long polls beside fast requests": {traffic{measured: 5, skipped: 5, held: 5, delay: 150 * ms}, true},
		"traced requests":                 {traffic{measured: 10, delay: 150 * ms}, false},
		"a gateway":                       {traffic{measured: 10, backend: 400 * ms}, false},
		"a gateway with held responses":   {traffic{measured: 2, skipped: 8, held: 8, backend: 3000 * ms}, false},
		"only scrapes":                    {traffic{every: 5, measured: 1, delay: 800 * ms}, false},
	} {
		got := startServer("Deployment", time.Hour, 0).serve(t, 120, queuing(c.load))
		assert.InDelta(t, 0.15, *got.RawQueueSeconds, 0.001, name)
		assert.Equal(t, c.stated, got.QueueSeconds != nil, name)
		assert.Equal(t, c.stated, got.KeepsQueuing, name)
	}

	assert.Nil(t, startServer("Job", time.Hour, 0).serve(t, 120, queuing(traffic{})).RawQueueSeconds)
}

func TestQueueTimeShowsADelayThatTracingMisses(t *testing.T) {
	load := traffic{measured: 10, backend: 500 * time.Millisecond, interval: 80 * time.Millisecond, morePeriods: 5}
	c := startServer("Deployment", time.Hour, 0).serve(t, 120, load)

	assert.False(t, c.RequestsHarmed)
	require.NotNil(t, c.QueueSeconds)
	assert.InDelta(t, 0.47, *c.QueueSeconds, 0.001)
}

func TestQueueTimeShowsTheWaitInAPool(t *testing.T) {
	load := traffic{measured: 1000, delay: 80 * time.Millisecond, interval: 80 * time.Millisecond, morePeriods: 5}
	c := startServer("Deployment", time.Hour, 0).serve(t, 120, load)

	assert.True(t, c.RequestsHarmed)
	assert.True(t, delay.MissesQueue(c.Latency.Requests.SlowestSeconds, c.LastingQueue()))
	assert.Equal(t, c.QueueSeconds, c.RawQueueSeconds)
}

// The record, which why and the result of a fix read, has the raw queue time.
func TestASnapshotThatRequestsOvertakeIsNoQueue(t *testing.T) {
	load := traffic{measured: 10, interval: 80 * time.Millisecond, morePeriods: 5}
	c := startServer("Deployment", time.Hour, 0).serve(t, 120, load)

	assert.Nil(t, c.QueueSeconds)
	assert.Nil(t, c.RawQueueSeconds)
	assert.Equal(t, new(false), c.Saturated)
}

func TestAShortPeakShowsTheWaitInAPoolWhileItsHarmLasts(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	calm := traffic{measured: 1000}
	s.serve(t, 1, queuing(calm))
	s.serve(t, 400, calm)

	c := s.serve(t, 70, traffic{measured: 1000, delay: 80 * time.Millisecond, interval: 80 * time.Millisecond, morePeriods: 5})
	require.True(t, c.RequestsHarmed)

	for second := 0; c.RequestsHarmed; second++ {
		require.True(t, delay.MissesQueue(c.Latency.Requests.SlowestSeconds, c.LastingQueue()), "%d s after the peak", second)
		c = s.serve(t, 1, calm)
	}
	assert.False(t, s.serve(t, 10, calm).KeepsQueuing)
}

func TestASaturatedContainerHasNoQueueTime(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 300, queuing(traffic{}))

	c := s.serve(t, 45, traffic{interval: 80 * time.Millisecond, morePeriods: 9})
	assert.Equal(t, delay.Queue{Saturated: true}, c.LastingQueue())
	assert.Nil(t, c.RawQueueSeconds)
}

func TestSaturationEndsWhenAWorkerSleeps(t *testing.T) {
	for busySeconds := 70; busySeconds < 80; busySeconds++ {
		s := startServer("Deployment", time.Hour, 0)
		require.Equal(t, new(true), s.serve(t, busySeconds, traffic{interval: 80 * time.Millisecond, morePeriods: 9}).Saturated)

		c := s.serve(t, 13, traffic{})
		for range 30 {
			require.Equal(t, new(false), c.Saturated, busySeconds)
			require.Zero(t, c.LastingQueue(), busySeconds)

			s.serve(t, 1, traffic{interval: 5 * time.Millisecond})
			c = s.serve(t, 9, traffic{})
		}
	}
}

// One client sends each request as soon as it has the last response.
func TestATracedServersSaturationNeverBecomesAQueueTime(t *testing.T) {
	calm := traffic{measured: 1}
	busy := traffic{measured: 10, delay: 80 * time.Millisecond, interval: 80 * time.Millisecond, morePeriods: 9}
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 1, queuing(calm))
	s.serve(t, 100, calm)

	for _, load := range []traffic{busy, calm} {
		var c Container
		for second := range 145 {
			c = s.serve(t, 1, load)
			require.Nil(t, c.LastingQueue().Seconds, second)
		}
		assert.Equal(t, load == busy, c.RequestsHarmed)
		assert.Equal(t, new(load == busy), c.Saturated)
		assert.Nil(t, c.QueueSeconds)
	}
}

func TestTracedRequestsNeverGetAQueueTime(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 20, queuing(traffic{})) // The queue's window fills before the requests count as harmed.

	for range 90 {
		require.False(t, s.serve(t, 1, queuing(traffic{measured: 10, delay: 150 * time.Millisecond})).KeepsQueuing)
	}
}

func TestAnExecProbeIsNotQueuedWork(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	history := &threads.History{}
	s.groups[serverID].out.QuotaUse = history

	var period threads.Period
	for i := range uint32(120) {
		period.Add(history, &bpf.ThreadSample{At: s.m.elapsed, Entered: s.m.elapsed, CPU: time.Millisecond, Periods: i, ThrottledPeriods: i}, s.m.wall)
		require.False(t, s.serve(t, 1, queuing(traffic{})).KeepsQueuing)
	}
	assert.False(t, s.serve(t, 1, queuing(traffic{})).ThrottlingExplained, "somebody may wait for other commands")

	container := s.m.containers["c1"]
	container.ExecProbes = []pods.ExecProbe{{Name: "readiness", Period: time.Second}}
	s.m.containers["c1"] = container
	assert.True(t, s.serve(t, 20, queuing(traffic{})).ThrottlingExplained)
}

func TestHarmByTheLowerBoundHasItsQueueTime(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	c := s.serve(t, 55, traffic{skipped: 100, interval: 80 * time.Millisecond, morePeriods: 5})

	require.True(t, c.HarmfulDelay().AtLeast)
	require.NotNil(t, c.LastingQueue().Estimate())
	assert.InDelta(t, 6*0.08, *c.QueueSeconds, 0.05)
}

func TestAStartOrOneBurstIsNoQueue(t *testing.T) {
	busy := traffic{interval: 80 * time.Millisecond, morePeriods: 9}
	for age, busySeconds := range map[time.Duration]int{0: 125, time.Hour: 35} {
		s := startServer("Deployment", age, 0)
		assert.Nil(t, s.serve(t, busySeconds, busy).QueueSeconds)
		for range 300 {
			require.False(t, s.serve(t, 1, traffic{}).KeepsQueuing, age)
		}
	}

	s := startServer("Deployment", 0, 0)
	s.serve(t, 125, busy)
	assert.Equal(t, new(0.15), s.serve(t, 90, queuing(traffic{})).QueueSeconds, "only the work after the start counts")
}

func TestQueuingEndsAfterACalmMinute(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 300, queuing(traffic{}))

	assert.True(t, s.serve(t, 40, traffic{}).KeepsQueuing)
	assert.False(t, s.serve(t, 30, traffic{}).KeepsQueuing)
}

func TestQueueTimeCoversOnlyTheCurrentLimit(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 300, queuing(traffic{}))

	s.m.limit[serverID] = cgroup.CPULimit{Quota: 25 * time.Millisecond, Period: 100 * time.Millisecond}
	for range 90 {
		require.True(t, s.serve(t, 1, queuing(traffic{})).KeepsQueuing, "the new limit is too low as well")
	}

	s.m.limit[serverID] = cgroup.CPULimit{Quota: time.Second, Period: 100 * time.Millisecond}
	c := s.serve(t, 30, traffic{})
	assert.False(t, c.KeepsQueuing)
	assert.Equal(t, new(0.0), c.QueueSeconds)
}

func TestStrayPeriodsDoNotMakeOneBurstRecur(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	for range 12 {
		s.serve(t, 1, traffic{interval: 5 * time.Millisecond})
		s.serve(t, 19, traffic{})
	}

	assert.False(t, s.serve(t, 42, traffic{interval: 80 * time.Millisecond, morePeriods: 9}).KeepsQueuing)
}
