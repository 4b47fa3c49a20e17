package sampler

import (
	"strings"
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
	runTime time.Duration
	runs    uint64
}

func (m *busyMachine) Programs() []bpf.ProgramStats {
	return []bpf.ProgramStats{{Probe: bpf.ProbeRequests, Runs: m.runs, RunTime: time.Duration(m.runs) * m.runTime}, {Probe: bpf.ProbeRunqueue, Runs: 100 * m.runs}}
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

// The server has a limit of 200m, so tracing may use 2 ms per second. No case exceeds the node's budget.
func TestTracingIsBudgetedByTheServersQuota(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond      uint64
		runTime, delay time.Duration
		turn, gap      int // seconds
	}{
		"within the budget":         {perSecond: 1000, runTime: 400, turn: 120},
		"three times the budget":    {perSecond: 4000, runTime: 400, turn: 6, gap: 12},
		"a slower machine":          {perSecond: 4000, runTime: 900, turn: 6, gap: 30},
		"an interrupted run":        {perSecond: 300, runTime: time.Millisecond, turn: 120},
		"requests wait for seconds": {perSecond: 4000, runTime: 400, delay: 3 * time.Second, turn: 12, gap: 24},
	} {
		t.Run(name, func(t *testing.T) {
			m := &busyMachine{machine: newMachine(), runTime: c.runTime}
			m.group(1, "/a")
			s := m.sampler(Config{Tracer: m})
			s.Sample()

			var total bpf.Requests
			var timeline strings.Builder
			for range 150 {
				state := "-"
				if len(m.traced) > 0 {
					state = "T"
					m.runs += runsPerRequest * c.perSecond
					total.Buckets[20].Count += c.perSecond
					total.Buckets[20].Throttled += time.Duration(c.perSecond) * c.delay
					m.requests = map[uint64]bpf.Requests{1: total}
				}
				timeline.WriteString(state)
				m.pass(time.Second)
				m.run(1, 0.2, 10, 5)

				if served := find(t, s.Sample(), "/a").Served; served != nil {
					assert.InDelta(t, c.perSecond, float64(served.Measured[0].Count)/served.TracedSeconds, 1, "a gap is not a change of the load")
				}
			}

			assert.Contains(t, timeline.String(), "-"+strings.Repeat("T", c.turn)+strings.Repeat("-", c.gap)+"T")
		})
	}
}
