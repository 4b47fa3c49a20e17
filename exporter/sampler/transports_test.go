package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// nonTCPMachine adds requests over a Unix socket or UDP to each sample in which the server is traced.
type nonTCPMachine struct {
	*machine
	load  traffic
	total bpf.Requests
}

func (m *nonTCPMachine) NonTCPRequests() (map[uint64]bpf.Requests, error) {
	if len(m.traced) == 0 {
		return map[uint64]bpf.Requests{}, nil
	}

	n := time.Duration(m.load.measured)
	m.total.Skipped += m.load.skipped
	m.total.Held += m.load.held
	m.total.Buckets[30].Count += m.load.measured
	m.total.Buckets[30].Duration += n * (m.load.backend + m.load.delay + 10*time.Millisecond)
	m.total.Buckets[30].Throttled += n * m.load.delay
	return map[uint64]bpf.Requests{serverID: m.total}, nil
}

func (s sampling) alsoServe(load traffic) {
	s.Tracer = &nonTCPMachine{machine: s.m, load: load}
}

func TestServersBehindUnixSocketsAndUDP(t *testing.T) {
	const ms = time.Millisecond
	noTCP := traffic{silent: true, interval: 80 * ms}
	backgroundWork := traffic{silent: true, interval: 90 * ms, morePeriods: 3}
	pollsItself := traffic{measured: 1, internal: 1, interval: 80 * ms}

	for name, c := range map[string]struct {
		tcp, nonTCP     traffic
		probes          float64
		harmed, atLeast bool
	}{
		"PHP-FPM":                             {tcp: noTCP, nonTCP: traffic{measured: 2, delay: 200 * ms}, harmed: true},
		"PHP-FPM that gets only probes":       {tcp: noTCP, nonTCP: traffic{measured: 1, delay: 200 * ms}, probes: 1},
		"PHP-FPM with probes and clients":     {tcp: noTCP, nonTCP: traffic{measured: 2, delay: 200 * ms}, probes: 1, harmed: true},
		"PHP-FPM that waits for a backend":    {tcp: noTCP, nonTCP: traffic{measured: 1, delay: 200 * ms, backend: 2000 * ms}},
		"a worker whose supervisor is polled": {tcp: backgroundWork, nonTCP: traffic{measured: 1, delay: 80 * ms}},
		"a worker that also has clients":      {tcp: backgroundWork, nonTCP: traffic{measured: 5, delay: 200 * ms}, harmed: true},
		"a DNS server":                        {tcp: noTCP, nonTCP: traffic{skipped: 50}, harmed: true, atLeast: true},
		"a DNS server that polls itself":      {tcp: pollsItself, nonTCP: traffic{skipped: 50}, harmed: true, atLeast: true},
		"an idle DNS server":                  {tcp: pollsItself},
	} {
		s := startServer("Deployment", time.Hour, c.probes)
		s.alsoServe(c.nonTCP)
		got := s.serve(t, 120, c.tcp)

		assert.Equal(t, c.harmed, got.RequestsHarmed, name)
		assert.Equal(t, c.atLeast, got.HarmfulDelay().AtLeast, name)
		if c.harmed && !c.atLeast {
			assert.InDelta(t, c.nonTCP.delay.Seconds(), got.HarmfulDelay().Seconds, 0.001, name)
		}
	}
}

func TestTCPServerKeepsItsDelay(t *testing.T) {
	clients := traffic{measured: 1, delay: 200 * time.Millisecond, interval: 80 * time.Millisecond}
	for name, other := range map[string]traffic{
		"gossip, or an agent with gRPC": {skipped: 50},
		"an agent with many fast calls": {measured: 1000},
		"an agent with long polls":      {measured: 1, backend: 10 * time.Second, skipped: 1, held: 1},
	} {
		for _, secondsAlone := range []int{0, 90} {
			s := startServer("Deployment", time.Hour, 0)
			s.serve(t, secondsAlone, clients)
			s.alsoServe(other)
			got := s.serve(t, 100-secondsAlone, clients)

			assert.InDelta(t, clients.delay.Seconds(), got.HarmfulDelay().Seconds, 0.001, "%s after %d s", name, secondsAlone)
			assert.Empty(t, got.RequestsWithheld(), "%s after %d s", name, secondsAlone)
		}
	}
}

func TestUDPCountsAgainWithoutTCPClients(t *testing.T) {
	s := startServer("Deployment", time.Hour, 0)
	s.alsoServe(traffic{skipped: 50})
	s.serve(t, 60, slowTraffic())

	got := s.serve(t, 400, traffic{interval: 80 * time.Millisecond})
	assert.True(t, got.HarmfulDelay().AtLeast)
}
