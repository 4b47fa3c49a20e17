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

func TestWhoseRequestsAreHarmed(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		load           traffic
		probes         float64
		server, harmed bool
	}{
		"one slow request per second":    {traffic{measured: 1, delay: 80 * ms, interval: 20 * ms}, 0.2, true, true},
		"a small delay":                  {traffic{measured: 10, delay: 20 * ms, interval: 20 * ms}, 0, true, false},
		"gRPC":                           {traffic{skipped: 10, interval: 60 * ms}, 0.2, true, true},
		"tracing misses the slow work":   {traffic{measured: 10, delay: ms, interval: 60 * ms}, 0, true, true},
		"a slow backend":                 {traffic{measured: 10, backend: 400 * ms, interval: 60 * ms}, 0, true, false},
		"held responses":                 {traffic{skipped: 10, held: 10, interval: 60 * ms}, 0, true, false},
		"a DNS server polls itself":      {traffic{measured: 1, delay: 80 * ms, interval: 90 * ms, morePeriods: 3}, 0.2, false, false},
		"no requests":                    {traffic{interval: 90 * ms}, 0, false, false},
		"a scrape in every fifth second": {traffic{every: 5, measured: 1, delay: 200 * ms, interval: 90 * ms}, 0, false, false},
		"only health checks":             {traffic{measured: 2, delay: 80 * ms, interval: 90 * ms}, 2, false, false},
		"only gRPC health checks":        {traffic{skipped: 6, interval: 90 * ms}, 1, false, false},
	} {
		got := startServer("Deployment", time.Hour, c.probes).serve(t, 120, c.load)
		assert.Equal(t, c.server, got.Latency != nil, name)
		assert.Equal(t, c.harmed, got.RequestsHarmed, name)
	}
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

func TestHarmMustRecurAndEndsWithTheWindow(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.serve(t, 8, slowTraffic())
	assert.False(t, s.serve(t, 90, traffic{measured: 10}).RequestsHarmed, "one burst")
	assert.True(t, s.serve(t, 30, slowTraffic()).RequestsHarmed)
	assert.True(t, s.serve(t, 120, traffic{measured: 10}).RequestsHarmed, "a pause in the bursts")
	assert.False(t, s.serve(t, 200, traffic{measured: 10}).RequestsHarmed)
}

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

func TestLowerThresholdsContinueOnlyLastingHarm(t *testing.T) {
	slight := traffic{measured: 10, delay: 42 * time.Millisecond, interval: 20 * time.Millisecond}
	for badMinutes, want := range map[int]bool{0: false, 1: false, 6: true} {
		s := startServer("Deployment", time.Hour, 0)
		s.serve(t, 60*badMinutes, slowTraffic())
		assert.Equal(t, want, s.serve(t, 600, slight).RequestsHarmed, "after %d bad minutes", badMinutes)
	}
}
