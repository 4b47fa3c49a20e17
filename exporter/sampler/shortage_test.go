package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// containerOnNode returns a sampler for a container with the limit 100, on a node with 1000 allocatable bytes.
func containerOnNode(usage uint64, pod cgroup.MemoryStat, nodeUsage uint64) (*machine, sampling) {
	m := newMachine()
	m.inPod(1, "uid", "app")
	m.owners[11] = 1
	m.memory[1] = cgroup.MemoryStat{Usage: usage, Limit: 100}
	m.ancestorMemory = map[string]cgroup.MemoryStat{"/kubepods/uid": pod, "/kubepods": {Usage: nodeUsage, Limit: 1000}}

	s := m.sampler(Config{Tracer: m, Memory: true})
	s.after(20)
	return m, s
}

func (s sampling) reclaimFor(seconds int, each reclaimTimes) evidence.MemoryScope {
	for range seconds {
		total := s.m.reclaims[1]
		total.Memcg.Sum += each.memcg
		total.Direct.Sum += each.direct
		s.m.reclaims[1] = total
		s.m.run(1, 0.1, 0, 0)
		s.next()
	}
	return s.Snapshot().Containers[0].Memory.Shortage
}

func TestWhoseMemoryAStallLacks(t *testing.T) {
	atLimit := reclaimTimes{memcg: time.Second}
	onMachine := reclaimTimes{direct: time.Second}

	for name, c := range map[string]struct {
		usage, podUsage, nodeUsage uint64
		reclaim                    reclaimTimes
		want                       evidence.MemoryScope
	}{
		"its own limit": {99, 99, 500, atLimit, evidence.ScopeContainer},
		"its own limit, and the node is full of cache": {99, 99, 999, atLimit, evidence.ScopeContainer},
		"the pod's limit":        {50, 150, 500, atLimit, evidence.ScopeParent},
		"the allocatable memory": {50, 50, 999, atLimit, evidence.ScopeNode},
		"the machine":            {50, 50, 500, onMachine, evidence.ScopeNode},
		"the machine, and the container is full of cache": {99, 99, 500, onMachine, evidence.ScopeNode},
		"nothing is full any more":                        {50, 50, 900, atLimit, evidence.ScopeUnknown},
	} {
		_, s := containerOnNode(c.usage, cgroup.MemoryStat{Usage: c.podUsage, Limit: 150}, c.nodeUsage)
		assert.Equal(t, c.want, s.reclaimFor(fullEvery, c.reclaim), name)
	}
}

func TestShortageFollowsTheUsage(t *testing.T) {
	atLimit := reclaimTimes{memcg: time.Second}
	m, s := containerOnNode(10, cgroup.MemoryStat{}, 999)

	m.memory[1] = cgroup.MemoryStat{Usage: 100, Limit: 100}
	assert.Equal(t, evidence.ScopeContainer, s.reclaimFor(1, atLimit), "the first stall has a cause")

	m.memory[1] = cgroup.MemoryStat{Usage: 10, Limit: 100}
	assert.Equal(t, evidence.ScopeContainer, s.reclaimFor(30, atLimit), "a dip does not blame the node")
	assert.Equal(t, evidence.ScopeNode, s.reclaimFor(120, atLimit))
	assert.Equal(t, evidence.ScopeUnknown, s.reclaimFor(150, reclaimTimes{}))
}

func TestWhoseMemoryAKillLacked(t *testing.T) {
	const own, nested = 1, 11
	inCgroup := func(reached, ownLimit, ownUsage uint64) bpf.OOMKill {
		return bpf.OOMKill{Scope: bpf.OOMCgroup, LimitBytes: reached, OwnLimitBytes: ownLimit, OwnUsageBytes: ownUsage}
	}

	for name, c := range map[string]struct {
		victim, podLimit uint64
		kill             bpf.OOMKill
		want             evidence.MemoryScope
	}{
		"its own limit":                   {own, 150, inCgroup(100, 100, 100), evidence.ScopeContainer},
		"a limit that was not read yet":   {own, 150, inCgroup(64, 64, 64), evidence.ScopeContainer},
		"the only container of a pod":     {own, 100, inCgroup(100, 100, 98), evidence.ScopeContainer},
		"an inherited pod-level limit":    {own, 100, inCgroup(100, 100, 50), evidence.ScopeParent},
		"the pod's limit":                 {own, 150, inCgroup(150, 100, 50), evidence.ScopeParent},
		"the allocatable memory":          {own, 100, inCgroup(1000, 100, 50), evidence.ScopeNode},
		"the machine":                     {own, 100, bpf.OOMKill{Scope: bpf.OOMNode, LimitBytes: 100}, evidence.ScopeNode},
		"no scope":                        {own, 100, bpf.OOMKill{LimitBytes: 100, OwnLimitBytes: 100}, evidence.ScopeUnknown},
		"a nested cgroup without a limit": {nested, 100, inCgroup(100, 0, 50), evidence.ScopeContainer},
		"the limit of a nested cgroup":    {nested, 100, inCgroup(20, 20, 20), evidence.ScopeUnknown},
	} {
		m, s := containerOnNode(10, cgroup.MemoryStat{Limit: c.podLimit}, 0)
		c.kill.At = m.elapsed
		m.kills[c.victim] = bpf.OOMKills{Count: 1, Last: c.kill}
		assert.Equal(t, c.want, s.next().Containers[0].Memory.OOM.Last.Shortage, name)
	}
}
