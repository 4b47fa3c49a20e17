package sampler

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

func TestMemoryIsReadAsConfigured(t *testing.T) {
	m := newMachine()
	m.group(1, "/a")
	m.memory[1] = cgroup.MemoryStat{Usage: 100, WorkingSet: 60}
	m.pressure[1] = cgroup.Pressure{Memory: cgroup.Stall{Some: time.Second, HasSome: true}}
	assert.Equal(t, Memory{}, find(t, m.sampler(Config{}).Sample(), "/a").Memory, "neither memory nor pressure is enabled")

	s := m.sampler(Config{Memory: true, Pressure: true})
	got := find(t, s.Sample(), "/a").Memory
	require.NotNil(t, got.Stat)
	assert.EqualValues(t, 60, got.Stat.WorkingSet)
	assert.Equal(t, &cgroup.MemoryCounts{}, got.Counts)
	assert.Equal(t, time.Second, got.Pressure.Memory.Some)
	assert.Nil(t, got.Reclaim, "there is no tracer")

	m.memory[1] = cgroup.MemoryStat{Usage: 100, Limit: 300}
	assert.EqualValues(t, 300, find(t, s.next(), "/a").Memory.Stat.Limit, "a limit that is set just after the cgroup's creation is seen at once")

	m.pass(newCgroupAge)
	m.memory[1] = cgroup.MemoryStat{Usage: 200}
	fresh := 0
	for range 2 * fullEvery {
		m.run(1, 0.1, 1, 0)
		m.memory[1] = cgroup.MemoryStat{Usage: m.memory[1].Usage + 1}
		if find(t, s.next(), "/a").Memory.Stat.Usage == m.memory[1].Usage {
			fresh++
		}
	}
	assert.Equal(t, 2, fresh, "memory.stat is expensive, so it is not read in each sample")

	m.fails[1] = errors.New("torn")
	s.after(fullEvery)
	got = find(t, s.Snapshot(), "/a").Memory
	assert.Nil(t, got.Counts, "absent, not stale")
	assert.Nil(t, got.Pressure)
	assert.NotZero(t, s.Snapshot().Errors[readerEvents])
	m.fails[1] = cgroup.ErrGone
	m.pass(time.Second)
	failed := s.Snapshot().Errors[readerEvents]
	assert.Equal(t, failed, s.Sample().Errors[readerEvents], "a removed cgroup is not an error")
}

func TestNestedReclaimCountsForTheOwner(t *testing.T) {
	m := newMachine()
	m.group(1, "/a")
	m.owners[11] = 1
	one := bpf.ReclaimStalls{Memcg: bpf.Histogram{Sum: time.Second}, Direct: bpf.Histogram{Sum: time.Millisecond}}
	one.Memcg.Buckets[20], one.Direct.Buckets[10] = 1, 2
	m.reclaims = map[uint64]bpf.ReclaimStalls{1: one, 11: one}
	got := find(t, m.sampler(Config{Tracer: m}).Sample(), "/a").Memory.Reclaim
	require.NotNil(t, got)
	assert.Equal(t, 2*time.Second, got.Memcg.Sum)
	assert.EqualValues(t, 2, got.Memcg.Buckets[20])
	assert.EqualValues(t, 4, got.Direct.Count())
}

// A killed container restarts in a new cgroup. The kill must still be counted after the old cgroup
// is removed.
func TestKillsOutliveTheCgroup(t *testing.T) {
	m := newMachine()
	cart := pods.Container{Namespace: "shop", Pod: "cart-1", Container: "cart", PodUID: "uid-1"}
	for _, id := range []string{"first", "second", "third"} {
		m.containers[id] = cart
	}
	s := m.sampler(Config{Tracer: m, Pods: m})
	kills := func() bpf.OOMKills {
		t.Helper()
		snap := s.next()
		require.Len(t, snap.Containers, 1)
		require.NotNil(t, snap.Containers[0].Memory.OOM)
		return *snap.Containers[0].Memory.OOM
	}
	m.inPod(1, "uid-1", "first")
	assert.Equal(t, bpf.OOMKills{}, kills(), "zero kills are reported as 0, not as absent")
	m.kills[1] = bpf.OOMKills{Count: 1, Last: bpf.OOMKill{At: 10, Comm: "java"}}
	assert.EqualValues(t, 1, kills().Count)

	m.groups[0].Gone = m.wall
	m.inPod(2, "uid-1", "second")
	assert.Equal(t, bpf.OOMKills{Count: 1, Last: bpf.OOMKill{At: 10, Comm: "java"}}, kills(), "the kill in the removed cgroup still counts")
	m.groups = m.groups[1:]
	delete(m.owners, 1)
	delete(m.kills, 1)
	assert.EqualValues(t, 1, kills().Count, "the tombstone is gone")
	m.kills[2] = bpf.OOMKills{Count: 1, Last: bpf.OOMKill{At: 20, Comm: "node"}}
	assert.Equal(t, bpf.OOMKills{Count: 2, Last: bpf.OOMKill{At: 20, Comm: "node"}}, kills())

	m.groups, m.owners, m.kills = nil, map[cgroup.ID]cgroup.ID{}, nil
	m.pass(5 * time.Minute) // CrashLoopBackOff
	s.Sample()
	m.inPod(3, "uid-1", "third")
	assert.EqualValues(t, 2, kills().Count)

	m.groups = nil
	s.Sample()
	m.pass(keepKillsFor + time.Second)
	s.Sample()
	assert.Empty(t, s.killsOfRemoved)
	assert.Empty(t, s.kills.owned)
}

// Tasks waiting for a disk use no CPU, but io.pressure grows.
func TestPressureOfAnIdleStalledGroup(t *testing.T) {
	m := newMachine()
	m.group(1, "/a")
	s := m.sampler(Config{Pressure: true})
	for range newCgroupAge/time.Second + 2 {
		m.run(1, 0.1, 1, 0)
		s.next()
	}
	for i := range 60 {
		stalled := time.Duration(i+1) * time.Second
		m.pressure[1] = cgroup.Pressure{IO: cgroup.Stall{Some: stalled, Full: stalled, HasSome: true, HasFull: true}}
		s.next()
		assert.Equal(t, stalled, find(t, s.Snapshot(), "/a").Memory.Pressure.IO.Full)
	}
}

// systemd creates a new cgroup at the same path when it restarts a service.
func TestKillsOfAServiceAddUp(t *testing.T) {
	m := newMachine()
	s := m.sampler(Config{Tracer: m})
	for life := range uint64(4) {
		m.groups = nil
		m.group(cgroup.ID(10+life), "/system.slice/db.service")
		s.Sample()
		m.kills[10+life] = bpf.OOMKills{Count: 1, Last: bpf.OOMKill{At: m.elapsed}}
		assert.Equal(t, life+1, find(t, s.next(), "/system.slice/db.service").Memory.OOM.Count)
	}
}
