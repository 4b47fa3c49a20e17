package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

// All periods of a container are counted, and the startup's periods are counted separately. This
// holds even if a container lives for less than a window or runs only occasionally.
func TestLimitNeeded(t *testing.T) {
	m := newMachine()
	s := m.sampler(Config{Tracer: m, Needed: true})
	s.Sample()
	m.pass(500 * time.Millisecond)
	m.group(7, "/a")
	m.pass(500 * time.Millisecond)
	m.run(7, 0.1, 3, 0)
	s.Sample()
	second := func(used time.Duration) *LimitNeeded {
		m.pass(time.Second)
		m.periods = map[uint64][]trace.Period{}
		if used > 0 {
			m.run(7, 0.1, 10, 0)
			for i := range 10 {
				m.periods[7] = append(m.periods[7], trace.Period{
					Start: m.elapsed + time.Duration(i-10)*100*time.Millisecond, Used: used, Quota: 20 * time.Millisecond, Length: 100 * time.Millisecond,
				})
			}
		}
		return find(t, s.Sample(), "/a").Needed
	}
	all := func(n *whatif.Needed) (periods int) {
		for _, n := range n.Periods {
			periods += int(n + 0.5)
		}
		return periods
	}
	first := second(15 * time.Millisecond)
	require.NotNil(t, first.Startup)
	assert.Zero(t, all(first.Startup)+all(&first.Running), "the histograms start at 0")
	for range 9 {
		second(15 * time.Millisecond)
	}
	for range 130 {
		second(0)
	}
	n := second(0)
	assert.Equal(t, 100, all(n.Startup), "the periods are counted although no later period closes the window")
	assert.InDelta(t, 0.2, n.Recommended, 1e-9, "15 ms plus 10%, rounded up")
	for range 170 {
		second(0)
	}
	second(5 * time.Millisecond)
	m.groups[0].Gone = m.wall
	n = second(0)
	assert.Equal(t, 100, all(n.Startup))
	assert.Equal(t, 10, all(&n.Running), "the removal of the cgroup closes the window")
	for range 10 {
		assert.Equal(t, n, second(0), "the last values of a removed container are kept")
	}
	assert.Nil(t, s.groups[7].model, "the state of a removed container is released")
}

func TestPredictions(t *testing.T) {
	const length = 100 * time.Millisecond
	for name, c := range map[string]struct {
		quota     time.Duration // 0: no limit
		unlimited bool
		detached  bool
		want      bool
		at        int
		sure      whatif.Confidence
	}{
		"with a limit":                                  {quota: 60 * time.Millisecond, want: true, at: 4, sure: whatif.High},
		"without periods, from cpu.stat":                {quota: 50 * time.Millisecond, detached: true, want: true, at: 4, sure: whatif.Low},
		"without a limit":                               {},
		"without a limit, with Unlimited":               {unlimited: true, want: true, sure: whatif.High},
		"without a limit, with Unlimited, but no probe": {unlimited: true, detached: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine()
			m.group(7, "/a")
			m.limit[7] = cgroup.CPULimit{Quota: c.quota, Period: length}
			m.detached[bpf.ProbeDemand] = c.detached
			s := m.sampler(Config{Tracer: m, Needed: true, Unlimited: c.unlimited})
			for second := range 90 {
				m.run(7, 0.2, 10, 0)
				if !c.detached && (c.quota > 0 || c.unlimited) {
					for i := range 10 {
						m.periods = map[uint64][]trace.Period{7: append(m.periods[7], trace.Period{
							Start: time.Duration(second*10+i+1) * length, Used: 20 * time.Millisecond, Quota: c.quota, Length: length,
						})}
					}
				}
				s.Sample()
				m.pass(time.Second)
			}
			got := find(t, s.Snapshot(), "/a").WhatIf
			require.Equal(t, c.want, got != nil)
			if !c.want {
				return
			}
			assert.Len(t, got.At, c.at)
			assert.Equal(t, c.sure, got.Confidence)
			if c.sure == "" {
				assert.Equal(t, whatif.TooShort, got.Outcome, "no periods were observed")
				return
			}
			assert.Equal(t, whatif.Predicted, got.Outcome)
			assert.InDelta(t, 0.25, got.Recommended, 1e-9, "the usage plus 10%, rounded up")
			assert.Equal(t, got.Recommended, find(t, s.Snapshot(), "/a").Needed.Recommended)
		})
	}
}

func TestThrottlingByThePodCountsForItsContainer(t *testing.T) {
	const length = 100 * time.Millisecond
	m := newMachine()
	for id, kind := range map[cgroup.ID]cgroup.Kind{7: cgroup.KindPod, 8: cgroup.KindContainer} {
		m.group(id, "/"+string(kind))
		m.groups[len(m.groups)-1].Identity = cgroup.Identity{Kind: kind, PodUID: "uid"}
		m.limit[id] = cgroup.CPULimit{Quota: length / 2, Period: length}
	}
	s := m.sampler(Config{Tracer: m, Needed: true})
	s.Sample()
	for range 62 {
		m.periods = map[uint64][]trace.Period{}
		for i := range time.Duration(10) {
			p := trace.Period{Start: m.elapsed + i*length, Used: length / 2, Denied: length / 5, Throttled: true, Quota: length / 2, Length: length}
			m.periods[8] = append(m.periods[8], p)
			p.Start, p.Denied = p.Start+length/3, 3*length/2
			m.periods[7] = append(m.periods[7], p)
		}
		m.run(8, 0.5, 10, 10)
		m.pass(time.Second)
		s.Sample()
	}
	assert.InDelta(t, 2, s.groups[8].out.Needed.Recommended, 1e-9, "two threads, of which the container's own counters show one")
	assert.Equal(t, 4, s.Snapshot().CPUs)
}
