package sampler

import (
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

// A neighbor's time counts under its name while it is among the top three, and under "other" at all
// other times. No total decreases, and the totals add up to the time that the container waited.
func TestWaitedFor(t *testing.T) {
	m := newMachine()
	for id, path := range []string{"/web", "/a", "/b", "/c", "/d"} {
		m.group(cgroup.ID(id+1), path)
	}
	s := m.sampler(Config{Tracer: m})
	s.Sample()
	all := map[string]time.Duration{}
	wait := func(ms map[uint64]int) {
		m.pass(slowEvery * time.Second)
		m.ran = map[uint64]map[uint64]time.Duration{1: {}}
		for id, n := range ms {
			m.ran[1][id] = time.Duration(n) * time.Millisecond
		}
		before := all
		all = map[string]time.Duration{}
		for _, c := range find(t, s.Sample(), "/web").WaitedFor {
			all[c.Container] = c.Time
			assert.GreaterOrEqual(t, c.Time, before[c.Container], c.Container)
		}
	}
	const ms = time.Millisecond
	wait(map[uint64]int{2: 40, 3: 30, 4: 20, 5: 10, bpf.NodeGroup: 5})
	assert.Equal(t, map[string]time.Duration{"other": 100 * ms, "node": 5 * ms}, all, "no neighbor is listed by name yet")
	wait(map[uint64]int{2: 40, 3: 30, 4: 20, 5: 10, 999: 1})
	assert.Equal(t, map[string]time.Duration{"/a": 40 * ms, "/b": 30 * ms, "/c": 20 * ms, "other": 111 * ms, "node": 5 * ms}, all)
	for range 200 {
		m.pass(slowEvery * time.Second)
		m.ran = map[uint64]map[uint64]time.Duration{1: {5: 10 * ms}}
		s.Sample()
	}
	c := find(t, s.Snapshot(), "/web").WaitedFor
	require.Len(t, c, 3)
	assert.Equal(t, "/d", c[0].Container)
	wait(map[uint64]int{2: 20, 3: 30, 4: 40, 5: 50, 999: 1})
	assert.Equal(t, []Culprit{{Neighbour{Container: "/d"}, 50 * ms}, {Neighbour{Container: "/c"}, 40 * ms}, {Neighbour{Container: "/b"}, 30 * ms}}, find(t, s.Snapshot(), "/web").Behind)
	wait(nil)
	assert.Empty(t, find(t, s.Snapshot(), "/web").Behind, "Behind covers only the last sample")
}

// The groups cover all neighbors, although only three are listed by name.
func TestWaitedForGroups(t *testing.T) {
	const unlistedService = 999
	m := newMachine()
	m.group(3, "/web")
	m.group(2, "/system.slice/backup.service")
	ran := map[uint64]time.Duration{3: 1, 2: 20, bpf.NodeGroup: 300, bpf.OtherGroups: 4000, unlistedService: 50000}
	for i := range 6 {
		m.group(cgroup.ID(10+i), "/kubepods/"+strconv.Itoa(i))
		m.groups[len(m.groups)-1].PodUID = strconv.Itoa(i)
		ran[uint64(10+i)] = time.Second
	}
	s := m.sampler(Config{Tracer: m})
	s.Sample()
	m.pass(time.Second)
	m.ran = map[uint64]map[uint64]time.Duration{3: ran}
	assert.Equal(t, WaitGroups{Own: 1, Pods: 6 * time.Second, System: 50320, Unknown: 4000}, find(t, s.Sample(), "/web").WaitedForGroups)
}

// ThrottledIdle is the part of the throttled time in which nothing else ran.
func TestThrottledIdle(t *testing.T) {
	m := newMachine()
	m.group(1, "/a")
	m.group(2, "/unlimited")
	m.idleThrottling = map[uint64]time.Duration{}
	s := m.sampler(Config{Tracer: m, Window: 10 * time.Second})
	for range 20 {
		m.run(1, 0.2, 10, 10) // 800 ms of throttled time
		m.idleThrottling[1] += 600 * time.Millisecond
		s.next()
	}
	c := find(t, s.Snapshot(), "/a")
	assert.Equal(t, 12*time.Second, *c.ThrottledIdle)
	assert.Equal(t, 6*time.Second, c.Throttling.Idle)
	assert.Nil(t, find(t, s.Snapshot(), "/unlimited").ThrottledIdle)
	m.detached[bpf.ProbeRunqueue] = true
	assert.Nil(t, find(t, s.Sample(), "/a").ThrottledIdle)
}

func TestSteal(t *testing.T) {
	m := newMachine()
	proc := t.TempDir()
	file := filepath.Join(proc, "stat")
	require.NoError(t, os.WriteFile(file, []byte("cpu  1 2 3 4 5 6 7 250 9 10\ncpu0 1 2 3 4 5 6 7 250 9 10\n"), 0o600))
	s := m.sampler(Config{ProcFS: proc})
	assert.Equal(t, 2500*time.Millisecond, *s.Sample().Steal)
	require.NoError(t, os.WriteFile(file, []byte("intr 1\n"), 0o600))
	for range slowEvery + 1 {
		s.Sample()
	}
	assert.EqualValues(t, 1, s.Snapshot().Errors[readerSteal])
}
