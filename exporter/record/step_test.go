package record

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

func TestStepsKeepTheVerdicts(t *testing.T) {
	r := New("node-1")
	record(r, 0, 21, func(s int) []sampler.Container {
		c := limited(7, s)
		c.WaitIsHarmless = s <= 10
		c.ThrottlingExplained = s > 10
		if s > 10 {
			c.Latency = &sampler.Latency{}
		}
		c.Memory.Shortage = evidence.ScopeContainer
		c.Memory.Reclaim = &bpf.ReclaimStalls{Memcg: bpf.Histogram{Sum: time.Duration(s) * time.Second}}
		if s >= 15 {
			c.Memory.OOM = &bpf.OOMKills{Count: 1, Last: bpf.OOMKill{Shortage: evidence.ScopeNode}}
		}
		return one(c)
	})

	steps := r.Record(Query{Namespace: "shop", Pod: "cart-1"}).Containers[0].Steps
	assert.True(t, steps[0].WaitIsHarmless)
	assert.False(t, steps[1].WaitIsHarmless)
	assert.False(t, steps[0].ThrottlingExplained)
	assert.True(t, steps[1].ThrottlingExplained)
	assert.False(t, steps[0].Server)
	assert.True(t, steps[1].Server)
	assert.Equal(t, "container", steps[0].MemoryShortage)
	assert.Equal(t, "node", steps[1].MemoryShortage, "an OOM kill outweighs later stalls")
}
