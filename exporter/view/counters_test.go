package view

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

func TestOnlyUnusedCacheExcusesAStall(t *testing.T) {
	stalled := func(scope evidence.MemoryScope, refaults uint64) string {
		var h counterHistory
		for minute := range uint64(2) {
			elapsed := time.Duration(minute) * time.Minute
			h.add(&sampler.Container{Memory: sampler.Memory{
				Shortage: scope,
				Reclaim:  &bpf.ReclaimStalls{Memcg: bpf.Histogram{Sum: elapsed / 2}},
				Stat:     &cgroup.MemoryStat{WorkingSet: 50, Limit: 100, Refaults: minute * refaults, HasRefaults: true},
			}}, start.Add(elapsed))
		}
		return harm.Cell(h.impactOfMemory())
	}

	assert.Equal(t, "none measured", stalled(evidence.ScopeContainer, 0))
	assert.Equal(t, "stalled 50%", stalled(evidence.ScopeContainer, 6000))
	assert.Equal(t, "stalled 50%", stalled(evidence.ScopeNode, 0))
}

func TestHarmlessWaitingIsNoHarm(t *testing.T) {
	for harmless, want := range map[bool]string{true: "none measured", false: "stalled 75%"} {
		waits := &sampler.Throttling{Window: time.Minute, Used: 10 * time.Second, Waited: 30 * time.Second}
		assert.Equal(t, want, harm.Cell(impactOfWaiting(&sampler.Container{Pod: "build", Throttling: waits, WaitIsHarmless: harmless})))
	}
}
