package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

func TestWaitingStartsTracingOnlyBehindOtherProcesses(t *testing.T) {
	const server, neighbor, ms = 2, 3, time.Millisecond
	for name, c := range map[string]struct {
		perSecond map[uint64]time.Duration
		want      bool
	}{
		"no waiting":                      {nil, false},
		"behind its own threads":          {map[uint64]time.Duration{server: 19 * time.Second}, false},
		"mostly behind its own threads":   {map[uint64]time.Duration{server: 19 * time.Second, neighbor: 200 * ms}, false},
		"behind a neighbor":               {map[uint64]time.Duration{neighbor: 20 * ms}, true},
		"behind the node's processes":     {map[uint64]time.Duration{bpf.NodeGroup: 20 * ms}, true},
		"equally behind both":             {map[uint64]time.Duration{server: time.Second, neighbor: time.Second}, true},
		"behind a neighbor, less than 1%": {map[uint64]time.Duration{neighbor: 9 * ms}, false},
	} {
		m := newMachine()
		m.group(server, "/server")
		m.group(neighbor, "/neighbor")
		s := m.sampler(Config{Tracer: m})
		for range 300 {
			m.pass(time.Second)
			m.ran = map[uint64]map[uint64]time.Duration{server: c.perSecond}
			s.Sample()
		}
		assert.Equal(t, c.want, len(m.traced) > 0, name)
	}
}

// busyMachine counts the runs of the requests probe.
type busyMachine struct {
	*machine
	runs uint64
}

func (m *busyMachine) Programs() []bpf.ProgramStats {
	return []bpf.ProgramStats{{Probe: bpf.ProbeRequests, Runs: m.runs}, {Probe: bpf.ProbeRunqueue, Runs: 100 * m.runs}}
}

func TestTracingHasABudget(t *testing.T) {
	const seconds = 600
	for runsPerSecond, share := range map[uint64]float64{1000: 1, maxProbeRunsPerSecond: 1, 4 * maxProbeRunsPerSecond: 0.25, 100 * maxProbeRunsPerSecond: 6.0 / 53} {
		m := &busyMachine{machine: newMachine()}
		m.group(1, "/a")
		s := m.sampler(Config{Tracer: m})
		s.Sample()
		var total bpf.Requests
		var c Container
		for second := range seconds {
			if len(m.traced) > 0 {
				m.runs += runsPerSecond
				total.Buckets[20].Count++
				m.requests = map[uint64]bpf.Requests{1: total}
			}
			m.pass(time.Second)
			m.run(1, 0.2, 10, 5)
			if c = find(t, s.Sample(), "/a"); second > 10 {
				assert.NotZero(t, c.Delayed.Requests, "every window has measured requests")
			}
		}
		measured := time.Duration(total.Buckets[20].Count) * time.Second
		assert.InDelta(t, share, measured.Seconds()/seconds, 0.01, "%d runs per second", runsPerSecond)
		assert.Equal(t, (seconds-1)*time.Second, measured+c.RequestGaps, "each second is measured or marked as a gap")
	}
}
