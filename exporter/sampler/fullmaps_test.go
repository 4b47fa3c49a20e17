package sampler

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
)

func TestFullMapIsLoggedOnceWithItsFlag(t *testing.T) {
	m := newMachine()
	m.maps = []bpf.MapStats{
		{Probe: bpf.ProbeRunqueue, Map: "waits", Entries: 1024, Capacity: 1024},
		{Probe: bpf.ProbeRequests, Map: "requests", Entries: 3, Capacity: 512},
		{Probe: bpf.ProbeRequests, Map: "conns", Entries: 10000, Capacity: 10000},
	}
	var log strings.Builder
	s := m.sampler(Config{Tracer: m})
	s.Log = slog.New(slog.NewTextHandler(&log, nil))
	s.after(2 * slowEvery)
	assert.Empty(t, log.String(), "nothing was lost")

	m.maps[0].Lost = 5
	m.maps[1].Lost = 7
	s.after(3 * slowEvery)
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	require.Len(t, lines, 2)
	assert.Regexp(t, `WARN.*map=waits.*Raise --bpf.max-cgroups`, lines[0])
	assert.Regexp(t, `WARN.*map=conns.*Raise --requests.max-connections`, lines[1])
}

// A cgroup with a limit and without threads is known only to the demand probe.
func TestSlotOfAStrayLimitIsFreed(t *testing.T) {
	const group, nested, removed, active = 1, 11, 50, 51
	period := func() []trace.Period {
		return []trace.Period{{Quota: 20 * time.Millisecond, Length: 100 * time.Millisecond}}
	}
	m := newMachine()
	m.group(group, "/a")
	m.owners[nested] = group
	s := m.sampler(Config{Tracer: m})
	m.periods = map[uint64][]trace.Period{group: period(), nested: period(), removed: period()}
	for range maxUnchangedReads + 5 {
		s.next()
		m.periods = map[uint64][]trace.Period{active: period()}
	}
	assert.Equal(t, []uint64{removed}, m.forgotten)
}

func TestEndOfAPod(t *testing.T) {
	const pod, container cgroup.ID = 1, 2
	m := newMachine()
	m.inPod(pod, "uid-1", "")
	m.inPod(container, "uid-1", "a")
	m.run(container, 1, 0, 0)
	s := m.sampler(Config{Tracer: m})
	s.next()

	m.groups[1].Gone = m.wall
	assert.False(t, s.after(10).Containers[0].PodEnded, "the container may restart")

	m.groups[0].Gone = m.wall
	last := s.after(10).Containers
	require.Len(t, last, 1)
	assert.True(t, last[0].PodEnded)
	assert.Equal(t, time.Second, last[0].CPU.Usage, "the final counters stay for the next scrape")
	assert.NotContains(t, s.groups, pod)
	assert.ElementsMatch(t, []uint64{1, 2}, m.forgotten)

	m.groups = nil
	s.next()
	assert.Empty(t, s.groups)
	assert.Empty(t, s.endedPods)
}
