package bpf

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// memoryGroup is a cgroup with a memory limit.
type memoryGroup struct {
	*group
	dir string // directory in the memory controller's hierarchy
}

func newMemoryGroup(t testing.TB, limit int) memoryGroup {
	t.Helper()
	g := memoryGroup{group: newGroup(t)}
	g.dir = g.dirs[0]
	file := "memory.max"
	if g.v2 {
		require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(g.dir), "cgroup.subtree_control"), []byte("+memory"), 0o644))
	} else {
		g.dir, file = filepath.Join(memoryHierarchy(t), filepath.Base(g.dir)), "memory.limit_in_bytes"
		require.NoError(t, os.Mkdir(g.dir, 0o755))
		t.Cleanup(func() { removeGroup(t, g.dir) })
		g.dirs = slices.Insert(g.dirs, 1, g.dir)
	}
	require.NoError(t, os.WriteFile(filepath.Join(g.dir, file), []byte(strconv.Itoa(limit)), 0o644))
	return g
}

// memoryHierarchy returns the mount point of cgroup v1's memory controller.
func memoryHierarchy(t testing.TB) string {
	t.Helper()
	mounts, err := os.ReadFile("/proc/self/mounts")
	require.NoError(t, err)
	for line := range strings.Lines(string(mounts)) {
		f := strings.Fields(line)
		if len(f) > 3 && f[2] == "cgroup" && slices.Contains(strings.Split(f[3], ","), "memory") {
			return f[1]
		}
	}
	require.Fail(t, "no hierarchy has the memory controller")
	return ""
}

// counter reads a number from one of the group's files. The file either has lines of the form "key
// value", or holds a single number.
func (g memoryGroup) counter(t testing.TB, file, key string) uint64 {
	t.Helper()
	f, err := os.Open(filepath.Join(g.dir, file))
	require.NoError(t, err)
	defer f.Close()
	for lines := bufio.NewScanner(f); lines.Scan(); {
		words := strings.Fields(lines.Text())
		if key == "" || len(words) == 2 && words[0] == key {
			n, err := strconv.ParseUint(words[len(words)-1], 10, 64)
			require.NoError(t, err)
			return n
		}
	}
	require.Fail(t, "no such line", "%s in %s", key, file)
	return 0
}

// stalled returns the total time in memory.pressure, or false if the kernel lacks PSI.
func (g memoryGroup) stalled(t testing.TB) (time.Duration, bool) {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(g.dir, "memory.pressure"))
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, unix.EOPNOTSUPP) {
		return 0, false
	}
	require.NoError(t, err)
	some, _, _ := strings.Cut(string(b), "\n")
	_, total, ok := strings.Cut(some, "total=")
	require.True(t, ok, "%q", b)
	n, err := strconv.ParseInt(total, 10, 64)
	require.NoError(t, err)
	return time.Duration(n) * time.Microsecond, true
}

// pin restricts the process to one CPU, because PSI averages its times over the CPUs that a cgroup
// keeps busy.
func (p *process) pin(t testing.TB) {
	t.Helper()
	var cpus unix.CPUSet
	require.NoError(t, unix.SchedGetaffinity(p.pid, &cpus))
	first := 0
	for !cpus.IsSet(first) {
		first++
	}
	p.pinTo(t, first)
}

func (p *process) pinTo(t testing.TB, cpu int) {
	t.Helper()
	var one unix.CPUSet
	one.Set(cpu)
	tasks, err := os.ReadDir(filepath.Join("/proc", strconv.Itoa(p.pid), "task"))
	require.NoError(t, err)
	for _, task := range tasks {
		tid, err := strconv.Atoi(task.Name())
		require.NoError(t, err)
		require.NoError(t, unix.SchedSetaffinity(tid, &one))
	}
}

const megabyte = 1 << 20

func TestReclaimStallsAgreeWithTheKernel(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeReclaim)
	// The first group reclaims memory alone. The two groups of the pair reclaim memory at the same
	// time, on different CPUs. The rivals do the same work, but take turns on one CPU.
	alone, roomy := newMemoryGroup(t, 48*megabyte), newMemoryGroup(t, 512*megabyte)
	pair := []memoryGroup{newMemoryGroup(t, 48*megabyte), newMemoryGroup(t, 32*megabyte)}
	rivals := []memoryGroup{newMemoryGroup(t, 48*megabyte), newMemoryGroup(t, 32*megabyte)}
	for _, together := range [][]memoryGroup{{alone}, {roomy}, pair, rivals} {
		var processes []*process
		for i, g := range together {
			p := g.start(t)
			if g == pair[1] {
				p.pinTo(t, runtime.NumCPU()-1)
			} else {
				p.pin(t)
			}
			p.order(t, "churn %d", 256/(1+i)*megabyte)
			processes = append(processes, p)
		}
		for _, p := range processes {
			p.answer(t)
		}
	}
	stalls := reading(t, tracer.ReclaimStalls)
	assert.Zero(t, stalls[roomy.id], "a cgroup below its limit must not reclaim")
	for _, g := range append(slices.Concat(pair, rivals), alone) {
		got := stalls[g.id].Memcg
		require.NotZero(t, got.Count())
		assert.NotZero(t, got.Sum)
		if !g.v2 { // memory.failcnt also counts retries.
			assert.LessOrEqual(t, got.Count(), g.counter(t, "memory.failcnt", ""))
		}
	}
	if !alone.v2 {
		report(tracer, ProbeReclaim, "reclaims, at most memory.failcnt", 100)
		return
	}

	// Since Linux 7.0, a rival can be preempted inside a program. The kernel then skips the other's runs.
	var missed uint64
	for _, p := range tracer.Programs() {
		missed += p.Missed
	}

	// If a charge reaches the limit, the kernel counts a "max" event and reclaims once. Kernels after
	// 5.10 also count charges that can't wait for reclaim.
	for i, g := range pair {
		got, hits := stalls[g.id].Memcg, g.counter(t, "memory.events", "max")
		t.Logf("group %d of the pair: %d reclaims, %d times at the limit", i, got.Count(), hits)
		assert.LessOrEqual(t, got.Count(), hits)
		assert.InEpsilon(t, hits, got.Count(), 0.02)

		shared, sharedHits := stalls[rivals[i].id].Memcg, rivals[i].counter(t, "memory.events", "max")
		t.Logf("rival %d: %d reclaims, %d times at the limit, at most %d missed", i, shared.Count(), sharedHits, missed)
		assert.LessOrEqual(t, shared.Count(), sharedHits)

		// On a shared CPU, some kernels count more "max" events than reclaims. The only reference is
		// then the pair's count, which comes from another run of the same work.
		if hasExtraEvents := float64(shared.Count()+missed) < 0.98*float64(sharedHits); hasExtraEvents {
			assert.InEpsilon(t, hits, shared.Count(), 0.1)
		}
	}
	got, hits := stalls[alone.id].Memcg, alone.counter(t, "memory.events", "max")
	assert.LessOrEqual(t, got.Count(), hits)
	assert.InEpsilon(t, hits, got.Count(), 0.02)
	report(tracer, ProbeReclaim, "reclaims, memory.events max", agreement(time.Duration(got.Count()), time.Duration(hits)))
	if psi, ok := alone.stalled(t); ok {
		assert.InEpsilon(t, psi, got.Sum, 0.25)
		report(tracer, ProbeReclaim, "reclaim time, memory.pressure some", agreement(got.Sum, psi))
	}
}

// rss returns the process's resident memory in bytes (Documentation/filesystems/proc.rst, statm).
func rss(t testing.TB, pid int) int64 {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "statm"))
	require.NoError(t, err)
	pages, err := strconv.ParseInt(strings.Fields(string(b))[1], 10, 64)
	require.NoError(t, err)
	return pages * int64(os.Getpagesize())
}

func TestOOMKillReportsWhoAndUnderWhichLimit(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeOOM)
	const limit = 48 * megabyte
	g, quiet := newMemoryGroup(t, limit), newMemoryGroup(t, 512*megabyte)
	p, q := g.start(t), quiet.start(t)
	g.noSwap(t, limit)
	before := rss(t, p.pid)
	for _, p := range []*process{p, q} {
		p.order(t, "hog %d", 96*megabyte)
	}
	q.answer(t)
	require.False(t, p.out.Scan(), "it was to be killed")

	kills := reading(t, tracer.OOMKills)
	assert.NotContains(t, kills, quiet.id)
	require.EqualValues(t, 1, g.counter(t, g.oomFile(), "oom_kill"))
	require.EqualValues(t, 1, kills[g.id].Count)
	k := kills[g.id].Last
	assert.EqualValues(t, p.pid, k.PID)
	assert.Equal(t, "exe", k.Comm)
	assert.Equal(t, "exe", k.TriggerComm)
	assert.NotZero(t, k.TriggerPID)
	assert.EqualValues(t, limit, k.LimitBytes)
	// The RSS can exceed the limit, because some pages are charged to other cgroups. These are the
	// cached pages of the binary, and the pages that the process had before it joined the group.
	binary, err := os.Stat("/proc/self/exe")
	require.NoError(t, err)
	assert.GreaterOrEqual(t, int64(k.RSSBytes), int64(limit-16*megabyte))
	assert.LessOrEqual(t, int64(k.RSSBytes), limit+before+binary.Size())
	var now unix.Timespec
	require.NoError(t, unix.ClockGettime(unix.CLOCK_MONOTONIC, &now))
	assert.Less(t, k.At, time.Duration(now.Nano()))
	assert.Equal(t, OOMCgroup, k.Scope)
	assert.EqualValues(t, limit, k.OwnLimitBytes)
	assert.InEpsilon(t, limit, k.OwnUsageBytes, 0.05)
	report(tracer, ProbeOOM, "kills, oom_kill", 100)
}

func TestOOMKillAtTheLimitOfAParent(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeOOM)
	const parentLimit, ownLimit = 48 * megabyte, 512 * megabyte
	parent := newMemoryGroup(t, parentLimit)
	parent.noSwap(t, parentLimit)
	write := func(dir, file string, value any) {
		require.NoError(t, os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, value), 0o644))
	}

	// The child has only the memory controller, so its kill is counted for the parent.
	child := filepath.Join(parent.dir, "child")
	if !parent.v2 {
		write(parent.dir, "memory.use_hierarchy", 1)
	}
	require.NoError(t, os.Mkdir(child, 0o755))
	t.Cleanup(func() { removeGroup(t, child) })
	p := parent.start(t)
	write(child, "cgroup.procs", p.pid)
	if parent.v2 {
		write(parent.dir, "cgroup.subtree_control", "+memory")
		write(child, "memory.max", ownLimit)
	} else {
		write(child, "memory.limit_in_bytes", ownLimit)
	}

	p.order(t, "hog %d", 96*megabyte)
	require.False(t, p.out.Scan(), "it was to be killed")

	k := reading(t, tracer.OOMKills)[parent.id].Last
	assert.Equal(t, OOMCgroup, k.Scope)
	assert.EqualValues(t, parentLimit, k.LimitBytes)
	assert.EqualValues(t, ownLimit, k.OwnLimitBytes)
}

// If an OOM-killed process has no memory limit at any cgroup level, the reported limit must be 0,
// whatever the page size. The test triggers a kill only in the kernel matrix, where no unrelated
// process can be the victim.
func TestOOMKillWithoutALimit(t *testing.T) {
	for size, want := range map[int]uint64{4 << 10: 1<<51 - 1, 16 << 10: 1<<49 - 1, 64 << 10: 1<<47 - 1} {
		assert.Equal(t, want, noLimit(size), "pages of %d", size)
	}
	if !guest() {
		t.Skip("the kernel is asked to kill a process only in a guest of the kernel matrix")
	}
	tracer := attachAll(t, Config{}, ProbeOOM)
	g := newGroup(t)
	p := g.start(t)
	require.NoError(t, os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", p.pid), []byte("1000"), 0o644))
	require.NoError(t, os.WriteFile("/proc/sysrq-trigger", []byte("f"), 0o200))
	require.False(t, p.out.Scan(), "it was to be killed")
	kills := reading(t, tracer.OOMKills)
	require.EqualValues(t, 1, kills[g.id].Count)
	assert.Zero(t, kills[g.id].Last.LimitBytes)
	assert.Equal(t, OOMNode, kills[g.id].Last.Scope)
}

func TestComm(t *testing.T) {
	assert.Equal(t, "app", comm([]int8{'a', 'p', 'p', 0, 'x'}))
	assert.Equal(t, "full", comm([]int8{'f', 'u', 'l', 'l'}))
	assert.Equal(t, "\uFFFD", comm([]int8{-1, 0}))
}

func TestOOMScope(t *testing.T) {
	for n, want := range []OOMScope{OOMUnknown, OOMCgroup, OOMNode, OOMNode} {
		assert.Equal(t, want, oomScope(uint32(n)))
	}
}
