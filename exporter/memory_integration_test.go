package exporter

import (
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const megabyte = 1 << 20

// touchMemory writes to the given number of megabytes. If churn is set, it writes repeatedly and
// frees each megabyte right away, so the kernel can reclaim the memory without swap. Otherwise, it
// writes once and keeps the memory.
func touchMemory(megabytes int, churn bool, stop *atomic.Bool) {
	b, err := unix.Mmap(-1, 0, megabytes*megabyte, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	must(err)
	for again := true; again; again = churn && !stop.Load() {
		for chunk := range slices.Chunk(b, megabyte) {
			for page := range slices.Chunk(chunk, os.Getpagesize()) {
				page[0] = 1
			}
			if churn {
				must(unix.Madvise(chunk, unix.MADV_FREE))
			}
		}
	}
	answer(megabytes)
}

func TestMemoryPressureOfARealWorkload(t *testing.T) {
	received, flags := listenFor[event.MemoryPressure](t, event.TypeMemoryPressure)
	short, doomed, quiet := newGroup(t, "short"), newGroup(t, "doomed"), newGroup(t, "calm")
	for g, limit := range map[*group]int{short: 48 * megabyte, doomed: 48 * megabyte, quiet: 512 * megabyte} {
		g.join("memory", g.mounts.Memory)
		g.write(g.mounts.Memory+g.path, g.byVersion("memory.limit_in_bytes", "memory.max"), limit)
	}
	churning, hogging, idling := short.child("churn:192"), doomed.child("keep:96"), quiet.child("keep:96")
	e := startExporter(t, append(flags, "--whisper.memory-threshold=0.01")...)
	for _, g := range []*group{short, doomed, quiet} {
		e.eventually(g.series("memory_limit_bytes"), time.Minute)
	}
	before := 1024 * int64(figure(t, fmt.Sprint("/proc/", hogging.cmd.Process.Pid), "status", "VmRSS:"))
	for _, c := range []*child{churning, hogging, idling} {
		c.begin()
	}

	// The cgroup that exceeds its limit has exactly one OOM kill, and the event identifies the
	// victim.
	var killed event.MemoryPressure
	require.Eventually(t, func() bool {
		for _, ev := range received.of(doomed) {
			if ev.OOMKills != nil && *ev.OOMKills > 0 {
				killed = ev
				return true
			}
		}
		return false
	}, time.Minute, 50*time.Millisecond, "no event reports the kill")
	assert.EqualValues(t, 1, *killed.OOMKills)
	require.NotNil(t, killed.OOMVictimPID)
	assert.EqualValues(t, hogging.cmd.Process.Pid, *killed.OOMVictimPID)
	assert.EqualValues(t, 48*megabyte, *killed.OOMLimitBytes)
	// Part of the victim's RSS is charged to other cgroups. This applies to memory that the process
	// had before it joined the cgroup. It also applies to pages of the binary that other processes
	// read first.
	binary, err := os.Stat("/proc/self/exe")
	require.NoError(t, err)
	assert.GreaterOrEqual(t, int64(*killed.OOMVictimRSSBytes), int64(32*megabyte))
	assert.LessOrEqual(t, int64(*killed.OOMVictimRSSBytes), 48*megabyte+before+binary.Size())
	assert.EqualError(t, hogging.cmd.Wait(), "signal: killed")

	// The cgroup that is short of memory is reported as stalled. It has no OOM kill.
	first := received.first(short, 2*time.Minute)
	require.NotNil(t, first.ReclaimStallPercent)
	assert.GreaterOrEqual(t, *first.ReclaimStallPercent, 1.0)
	assert.EqualValues(t, 48*megabyte, *first.MemoryLimitBytes)
	assert.Zero(t, *first.OOMKills)

	idling.count() // wait until the child has allocated all its memory
	oomKills := doomed.series("memory_events_total", "event", "oom_kill", "scope", doomed.byVersion("group", "own"))
	e.scrapeUntil(oomKills, 0, time.Minute)
	e.scrapeUntil(quiet.series("memory_working_set_bytes"), 96*megabyte-1, time.Minute)
	s := e.scrapeAfter(time.Now())
	stall := func(g *group, suffix string) string {
		return g.series("memory_reclaim_stall_seconds"+suffix, "kind", "memcg")
	}
	assert.Equal(t, 1.0, s[doomed.series("oom_kills_total")])
	assert.Equal(t, 0.0, s[short.series("oom_kills_total")])
	assert.Equal(t, 0.0, s[quiet.series("oom_kills_total")])
	assert.Equal(t, 1.0, s[oomKills])
	assert.NotZero(t, s[stall(short, "_count")])
	assert.NotZero(t, s[stall(short, "_sum")])
	assert.NotContains(t, s, stall(quiet, "_count"), "a cgroup with enough memory does not stall")
	assert.Empty(t, received.of(quiet))
	// Pages of the binary may be charged to the cgroup too, so the exact working set must come from
	// the kernel's files.
	assert.GreaterOrEqual(t, s[quiet.series("memory_working_set_bytes")], float64(96*megabyte))
	dir := quiet.mounts.Memory + quiet.path
	usage := figure(t, dir, quiet.byVersion("memory.usage_in_bytes", "memory.current"), "")
	inactive := figure(t, dir, "memory.stat", quiet.byVersion("total_inactive_file", "inactive_file"))
	assert.InDelta(t, usage-inactive, s[quiet.series("memory_working_set_bytes")], 4*megabyte)
	_, pressure := s[short.series("pressure_seconds_total", "kind", "some", "resource", "memory")]
	assert.Equal(t, short.v2, pressure, "cgroup v1 has no per-cgroup PSI, so the series must be absent")
}
