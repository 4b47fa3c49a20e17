package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const serverID = 2

// traffic describes requests that take 10 ms plus a delay, and a throttled interval in each second.
type traffic struct {
	every             int // seconds between arrivals
	measured, skipped uint64
	internal          uint64 // the part of measured
	delay, interval   time.Duration
	held              uint64        // the part of skipped
	backend           time.Duration // added to each request
	morePeriods       int           // throttled periods that follow the first
	silent            bool          // The container has never responded to a request.
}

func startServer(kind string, age time.Duration, probesPerSecond float64) sampling {
	m := newMachine()
	m.containers["c1"] = pods.Container{
		Namespace: "shop", Pod: "web-0", PodUID: "uid-1", Container: "web",
		Workload: &pods.Workload{Kind: kind, Name: "web"}, Started: m.wall.Add(-age), ProbesPerSecond: probesPerSecond,
	}
	m.inPod(serverID, "uid-1", "c1")
	m.limit[serverID] = cgroup.CPULimit{Quota: 20 * time.Millisecond, Period: 100 * time.Millisecond}
	m.requests = map[uint64]bpf.Requests{}
	m.run(serverID, 0.1, 0, 0)

	s := m.sampler(Config{Tracer: m, Pods: m})
	s.Sample()
	return s
}

func (s sampling) serve(t *testing.T, seconds int, load traffic) Container {
	t.Helper()
	for second := range seconds {
		if len(s.m.traced) > 0 && !load.silent && second%max(load.every, 1) == 0 {
			total := s.m.requests[serverID]
			total.Skipped += load.skipped
			total.Held += load.held
			total.Internal += load.internal
			total.Buckets[20].Count += load.measured
			total.Buckets[20].Duration += time.Duration(load.measured) * (load.backend + load.delay + 10*time.Millisecond)
			total.Buckets[20].Throttled += time.Duration(load.measured) * load.delay
			if i := bucketOfLostTime(load.delay); i >= 0 {
				total.Lost[i] += load.measured
			}
			s.m.requests[serverID] = total
		}
		if load.interval > 0 {
			var periods []throttledOncePerSecond
			for i := range time.Duration(1 + load.morePeriods) {
				periods = append(periods, throttledOncePerSecond{serverID, s.m.limit[serverID].Quota, i * 100 * time.Millisecond, load.interval})
			}
			s.throttle(1, periods...)
			continue
		}
		s.m.run(serverID, 0.02, 1, 0)
		s.next()
	}
	return find(t, s.Snapshot(), "web")
}

func slowTraffic() traffic {
	return traffic{measured: 10, delay: 200 * time.Millisecond, interval: 80 * time.Millisecond}
}

func TestRequestsToItselfAreNoClients(t *testing.T) {
	const seconds = 15
	for name, c := range map[string]struct {
		requests, internal, probes uint64 // in those seconds
		exec                       []pods.ExecProbe
		server                     bool
	}{
		"an idle sidecar passes a scrape and a probe on": {requests: 9, internal: 4, probes: 4},
		"as many requests from clients":                  {requests: 9, probes: 4, server: true},
		"a proxy and its backend in one container":       {requests: 18, internal: 9, probes: 4, server: true},
		"an exec probe is subtracted once":               {requests: 10, internal: 5, probes: 5, exec: []pods.ExecProbe{{Period: 3 * time.Second}}, server: true},
		"a busy client in the container":                 {requests: 60, internal: 60, server: true},
	} {
		s := startServer("Deployment", time.Hour, float64(c.probes)/seconds)
		container := s.m.containers["c1"]
		container.ExecProbes = c.exec
		s.m.containers["c1"] = container

		got := s.serve(t, 400, traffic{every: seconds, measured: c.requests, internal: c.internal, delay: 300 * time.Millisecond, interval: 80 * time.Millisecond})
		assert.Equal(t, c.server, got.Latency != nil, name)
		assert.Equal(t, c.server, got.RequestsHarmed, name)
	}
}

func TestHarmMustRecurAndEndsAfterAMinute(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 8, slowTraffic())
	assert.False(t, s.serve(t, 90, traffic{measured: 10}).RequestsHarmed, "one burst")
	assert.True(t, s.serve(t, 30, slowTraffic()).RequestsHarmed)
	assert.True(t, s.serve(t, 40, traffic{measured: 10}).RequestsHarmed, "a pause in the bursts")

	s.serve(t, 65, traffic{measured: 10})
	for second := range 400 {
		c := s.serve(t, 1, traffic{measured: 10})
		require.False(t, c.RequestsHarmed, second)
		require.Zero(t, c.HarmlessDelay(), second)
	}
}

func TestASmallDelayAfterAnIncidentHasItsOwnSize(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 120, traffic{measured: 10, delay: 3 * time.Second, interval: 80 * time.Millisecond})
	require.False(t, s.serve(t, 110, traffic{measured: 10}).RequestsHarmed)

	c := s.serve(t, 20, traffic{measured: 10, delay: 90 * time.Millisecond, interval: 20 * time.Millisecond})
	assert.InDelta(t, 0.09, c.HarmfulDelay().Seconds, 1e-3)
}

// hasHarmfulWindow reports whether the next delay is harm at once.
func (s sampling) hasHarmfulWindow() bool { return s.groups[serverID].verdict.isHarmed }

func TestLatencyCoversOnlyTheCurrentLimit(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 120, slowTraffic())

	s.m.limit[serverID] = cgroup.CPULimit{Quota: 25 * time.Millisecond, Period: 100 * time.Millisecond}
	for range 90 {
		require.True(t, s.serve(t, 1, slowTraffic()).RequestsHarmed, "the new limit is too low as well")
	}

	s.m.limit[serverID] = cgroup.CPULimit{Quota: time.Second, Period: 100 * time.Millisecond}
	c := s.serve(t, 50, traffic{measured: 10})
	assert.False(t, c.RequestsHarmed)
	assert.Zero(t, c.Delayed.Delay)
	assert.Zero(t, *c.Latency.LowerBoundSeconds)
	assert.InDelta(t, 0.01, *c.Latency.Requests.SlowestSeconds, 1e-9)
	assert.InDelta(t, 10, c.Latency.Requests.PerSecond, 1e-9)

	assert.NotNil(t, s.serve(t, 600, traffic{measured: 10}).Served, "tracing lasts until the result of the change is final")
}

func TestNewContainersAreTracedForAComparison(t *testing.T) {
	healthy := traffic{measured: 10}
	s := startServer("Deployment", 0, 0)
	c := s.serve(t, 600, healthy)
	assert.EqualValues(t, 10, c.Served.Measured[0].Count)
	assert.Nil(t, c.Requests, "a healthy container gets no series")
	assert.Nil(t, s.serve(t, 310, healthy).Served)

	assert.Nil(t, startServer("Job", 0, 0).serve(t, 30, healthy).Served)

	s = startServer("Deployment", 0, 0)
	s.m.maps = []bpf.MapStats{{Probe: bpf.ProbeRequests, Entries: 6, Capacity: 10}}
	s.serve(t, 30, healthy)
	s.m.maps = nil
	assert.Nil(t, s.serve(t, 30, healthy).Served, "the container would crowd the maps again")
}

func TestPodLevelLimitHasTheWorstLatency(t *testing.T) {
	member := func(bound float64, inherits bool) *state {
		return &state{out: Container{Inherits: inherits, RequestsHarmed: true, Latency: &Latency{LowerBoundSeconds: &bound}}}
	}
	var pod state
	pod.members = []*state{member(0.04, true), member(0.06, true), member(0.09, false), {out: Container{Inherits: true}}}

	pod.adoptWorstLatency()
	assert.True(t, pod.out.RequestsHarmed)
	assert.Same(t, pod.members[1].out.Latency, pod.out.Latency)
}

func TestLowerThresholdsEndAfterThreeMinutes(t *testing.T) {
	slight := traffic{measured: 10, delay: 42 * time.Millisecond, interval: 20 * time.Millisecond}
	for _, badMinutes := range []int{1, 6} {
		s := startServer("Deployment", time.Hour, 0)
		s.serve(t, 60*badMinutes, slowTraffic())

		// The slow requests stay in the window for five minutes.
		assert.False(t, s.serve(t, 110, slight).RequestsHarmed, "the incident is over")
		s.serve(t, 8*60-140, slight)
		assert.True(t, s.hasHarmfulWindow(), badMinutes)
		assert.False(t, s.serve(t, 40, slight).RequestsHarmed, badMinutes)
		assert.False(t, s.hasHarmfulWindow(), badMinutes)
		assert.True(t, s.serve(t, 20, slowTraffic()).RequestsHarmed, "the next peak")
	}
}

func TestHarmOfEveryMinuteDoesNotBlink(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	for minute := range 12 {
		s.serve(t, 5, slowTraffic())
		for second := range 58 {
			c := s.serve(t, 1, traffic{measured: 10})
			require.True(t, minute < 3 || c.RequestsHarmed, "minute %d, second %d", minute, second)
		}
	}
	assert.False(t, s.serve(t, 50, traffic{measured: 10}).RequestsHarmed)
}

// A collapsed server's requests wait for so long that they look like long polls.
func TestHeldResponsesContinueHarmOnlyDuringSaturation(t *testing.T) {
	const interval = 80 * time.Millisecond
	overloaded := traffic{measured: 10, delay: 3 * time.Second, interval: interval, morePeriods: 9}
	heldAndSaturated := traffic{skipped: 10, held: 10, interval: interval, morePeriods: 9}
	held := traffic{skipped: 10, held: 10, interval: interval}

	for name, c := range map[string]struct {
		first, then traffic
		isHarmed    bool
	}{
		"an overloaded server collapses":             {overloaded, heldAndSaturated, true},
		"an overload ends, and long polls remain":    {overloaded, held, false},
		"long polls run beside a busy worker thread": {heldAndSaturated, heldAndSaturated, false},
	} {
		s := startServer("Deployment", time.Hour, 0)
		s.serve(t, 120, c.first)
		s.serve(t, 15*60, c.then)

		for second := range 120 {
			require.Equal(t, c.isHarmed, s.serve(t, 1, c.then).RequestsHarmed, "%s, second %d", name, second)
		}
	}
}
