package whisper

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

func withMemory(m sampler.Memory) []sampler.Container {
	c := cart()
	c.Memory = m
	return []sampler.Container{c}
}

// stalling returns the samples of a container that stalls on memory during the given range of
// seconds. The first argument is the stalled share of each second.
func stalling(share float64, begin, end int) func(int) []sampler.Container {
	return func(s int) []sampler.Container {
		stalled := time.Duration(share * float64(max(0, min(s, end)-begin)) * float64(time.Second))
		return withMemory(sampler.Memory{Pressure: &cgroup.Pressure{Memory: cgroup.Stall{Some: stalled, HasSome: true}}})
	}
}

func reclaiming(share float64, s int) *bpf.ReclaimStalls {
	return &bpf.ReclaimStalls{Direct: bpf.Histogram{Sum: time.Duration(share * float64(s) * float64(time.Second))}}
}

func TestMemory(t *testing.T) {
	kills := func(at ...int) func(int) []sampler.Container {
		return func(s int) []sampler.Container {
			n := uint64(0)
			for _, k := range at {
				if s >= k {
					n++
				}
			}
			return withMemory(sampler.Memory{OOM: &bpf.OOMKills{Count: n}})
		}
	}
	play(t, DefaultConfig(), []scenario{
		{"a little stalling", 200, stalling(0.09, 0, 1000), nil},
		{"a lot, once the window is long enough, and again after five minutes", 320, stalling(0.2, 0, 1000), []string{"10s active", "5m10s active"}},
		{"stalls after a quiet minute must outweigh the quiet time", 120, stalling(1, 100, 1000), []string{"1m46s active", "1m58s active"}},
		{"a burst is resolved when it leaves the window", 200, stalling(0.2, 0, 20), []string{"10s active", "1m16s resolved"}},
		{"a kill, at once and for five minutes", 400, kills(7), []string{"7s active", "5m17s resolved"}},
		{"each kill", 400, kills(7, 7, 30), []string{"7s active", "30s active", "5m40s resolved"}},
		{"a kill before the first sample, where the count began with the exporter", 5, kills(0), []string{"0s active"}},
		{"a kill before the first sample, where the count began with the cgroup", 20, func(int) []sampler.Container {
			var counts cgroup.MemoryCounts
			counts.Group.Count[cgroup.EventOOMKill], counts.Group.Known[cgroup.EventOOMKill] = 3, true
			return withMemory(sampler.Memory{Counts: &counts})
		}, nil},
		{"reclaim time is used without PSI", 20, func(s int) []sampler.Container {
			return withMemory(sampler.Memory{Reclaim: reclaiming(0.2, s)})
		}, []string{"10s active"}},
		{"PSI takes precedence over reclaim time", 20, func(s int) []sampler.Container {
			return withMemory(sampler.Memory{Pressure: &cgroup.Pressure{Memory: cgroup.Stall{HasSome: true}}, Reclaim: reclaiming(1, s)})
		}, nil},
		{"gone", 40, until(15, stalling(0.2, 0, 1000)), []string{"10s active", "25s resolved"}},
		{"killed and gone", 400, until(8, kills(7)), []string{"7s active", "5m7s resolved"}},
		{"killed, and back after a long back-off", 400, func(s int) []sampler.Container {
			if s > 8 && s < 320 {
				return nil
			}
			return kills(7)(s)
		}, []string{"7s active", "5m7s resolved"}},
		{"a restarted cgroup counts from zero again", 40, func(s int) []sampler.Container {
			if s > 5 {
				return stalling(0.05, 5, 1000)(s)
			}
			return stalling(0.5, 0, 1000)(s)
		}, nil},
	})
}

func TestMemoryEvidence(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Node = "node-1"
	_, events := observe(cfg, 31, func(s int) []sampler.Container {
		at := time.Duration(s) * time.Second
		m := sampler.Memory{
			Pressure: &cgroup.Pressure{Memory: cgroup.Stall{Some: at / 2, HasSome: true, Full: at / 4, HasFull: true}},
			Reclaim:  reclaiming(0.75, s),
			Stat:     &cgroup.MemoryStat{WorkingSet: 60e6 + uint64(s%2)*1e6, Limit: 100e6, Refaults: uint64(s), HasRefaults: true},
			OOM:      &bpf.OOMKills{},
		}
		if s == 30 {
			m.OOM = &bpf.OOMKills{Count: 2, Last: bpf.OOMKill{At: 1, PID: 7, TriggerPID: 8, RSSBytes: 99e6, LimitBytes: 100e6}}
		}
		c := withMemory(m)
		c[0].Reported = []reported.Usage{{MemoryBytes: new(61e6)}}
		return c
	})
	require.Len(t, events, 2)
	b, err := json.Marshal(events[1])
	require.NoError(t, err)
	assert.JSONEq(t, `{
		"type":"memory_pressure","namespace":"shop","pod_name":"cart-1","container_name":"cart","pod_uid":"uid-1","node_name":"node-1",
		"timestamp":"2027-01-15T08:00:30Z","period_seconds":30,"judgment":{"impact":{"type":"OOMKills","count":2},"severity":"critical"},
		"some_pressure_percent":50,"full_pressure_percent":25,"reclaim_stall_percent":75,"reclaim_stall_seconds":22.5,
		"working_set_bytes":61000000,"reported_memory_bytes":61000000,"memory_limit_bytes":100000000,"refaulted_bytes":122880,
		"oom_kills":2,"oom_victim_pid":7,"oom_trigger_pid":8,"oom_victim_rss_bytes":99000000,"oom_limit_bytes":100000000}`, string(b))
	assert.Nil(t, events[0].(event.MemoryPressure).OOMVictimPID, "nobody was killed yet")
}

func TestGrowth(t *testing.T) {
	growth := func(each func(s int) uint64) *float64 {
		_, events := observe(DefaultConfig(), 601, func(s int) []sampler.Container {
			return withMemory(sampler.Memory{Stat: &cgroup.MemoryStat{WorkingSet: each(s)}, OOM: &bpf.OOMKills{Count: uint64(s / 600)}})
		})
		require.Len(t, events, 1)
		return events[0].(event.MemoryPressure).GrowthBytesPerHour
	}
	rate := growth(func(s int) uint64 { return 100e6 + 1e5*uint64(s) })
	require.NotNil(t, rate)
	assert.InDelta(t, 3.6e8, *rate, 1)
	assert.Nil(t, growth(func(int) uint64 { return 100e6 }), "steady")
	assert.Nil(t, growth(func(s int) uint64 { return 100e6 + 1e6*uint64(s%60) }), "it is collected each minute")
	assert.Nil(t, growth(func(s int) uint64 { return 100e6 + 1e5*uint64(max(s, 500)-500) }), "a step at the end")
}

// Two events about the same container do not supersede each other if their types differ.
func TestQueueKeepsTypesApart(t *testing.T) {
	q := newQueue(5)
	head := event.Head{Type: event.TypeMemoryPressure, Namespace: "shop", PodName: "a", ContainerName: "app"}
	superseded, _ := q.put([]event.Event{throttledEvent("a", 1), event.MemoryPressure{Head: head}, event.MemoryPressure{Head: head}})
	assert.Equal(t, 1, superseded)
	assert.Equal(t, 2, q.len())
}

func TestMemoryReportsAChangedCause(t *testing.T) {
	backupUntil := func(change func(*sampler.Memory)) func(int) []sampler.Container {
		return func(s int) []sampler.Container {
			m := sampler.Memory{Reclaim: reclaiming(0.2, s), Shortage: evidence.ScopeContainer, Stat: &cgroup.MemoryStat{Limit: 100e6, HasRefaults: true}}
			if s >= 60 {
				change(&m)
			}
			return withMemory(m)
		}
	}

	play(t, DefaultConfig(), []scenario{
		{"no change", 100, backupUntil(func(*sampler.Memory) {}), []string{"10s active"}},
		{"the node fills up", 100, backupUntil(func(m *sampler.Memory) { m.Shortage = evidence.ScopeNode }), []string{"10s active", "1m0s active"}},
		{"it rereads files", 100, backupUntil(func(m *sampler.Memory) { m.Stat.Refaults = 1e6 }), []string{"10s active", "1m0s active"}},
	})
}

func TestKillHasItsOwnScopeAndLimit(t *testing.T) {
	killed := func(scope evidence.MemoryScope) event.MemoryPressure {
		_, events := observe(DefaultConfig(), 1, func(int) []sampler.Container {
			kill := bpf.OOMKill{At: 1, LimitBytes: 100e6, Shortage: scope}
			return withMemory(sampler.Memory{Shortage: evidence.ScopeContainer, OOM: &bpf.OOMKills{Count: 1, Last: kill}})
		})
		require.Len(t, events, 1)
		return events[0].(event.MemoryPressure)
	}

	assert.Equal(t, new(100e6), killed(evidence.ScopeContainer).MemoryLimitBytes, "the cgroup's files were never read")

	byNode := killed(evidence.ScopeNode)
	assert.NotNil(t, byNode.OOMNode)
	assert.Nil(t, byNode.AtOwnMemoryLimit)
	assert.Nil(t, byNode.MemoryLimitBytes)
}
