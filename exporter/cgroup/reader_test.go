package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// readAll reads every file of a cgroup.
func readAll(tree *Tree, g Group) error {
	_, _, memory := tree.Memory(g)
	return errors.Join(errOf(tree.CPU(g)), errOf(tree.Limit(g)), errOf(tree.CPUs(g)), memory, errOf(tree.MemoryCounts(g)), errOf(tree.Pressure(g)))
}

// pass simulates the passing of time by moving the Reader's timestamps back by d.
func pass(tree *Tree, d time.Duration) {
	for _, s := range tree.sets {
		s.createdAt, s.changedAt, s.last.At = s.createdAt.Add(-d), s.changedAt.Add(-d), s.last.At.Add(-d)
	}
}

func TestOlderCrunLimitsOnlyTheNestedCgroup(t *testing.T) {
	tree, g, dir := openGroup(t, "v2-systemd-crio", cid("web/app"))
	write(t, dir+"/cpu.max", "max 100000\n")
	write(t, dir+"/container/cpu.max", "12500 50000\n")
	assert.Equal(t, CPULimit{Quota: 12500 * time.Microsecond, Period: 50 * time.Millisecond}, must(tree.Limit(g)))
}

func TestCrunOnCgroupV1(t *testing.T) {
	root := t.TempDir()
	for file, content := range map[string]string{
		"cgroup.procs":                        "",
		app + "/cpuacct.usage":                "500\n",
		app + "/cpu.cfs_period_us":            "100000\n",
		app + "/cpu.cfs_quota_us":             "13000\n",
		app + "/cpu.stat":                     "nr_periods 83\nnr_throttled 2\nthrottled_time 10\n",
		app + "/container/cpu.cfs_quota_us":   "12500\n",
		app + "/container/cpu.stat":           "nr_periods 82\nnr_throttled 81\nthrottled_time 4150\n",
		app + "/memory.failcnt":               "0\n",
		app + "/container/memory.failcnt":     "7\n",
		app + "/container/memory.oom_control": "oom_kill_disable 0\nunder_oom 0\noom_kill 2\n",
	} {
		write(t, filepath.Join(root, "cpu,cpuacct,memory", file), content)
	}

	tree := openTree(t, Config{Root: root})
	g := alive(t, tree, app)
	assert.EqualValues(t, 81, must(tree.CPU(g)).Throttled)
	assert.Equal(t, 12500*time.Microsecond, must(tree.Limit(g)).Quota)
	assert.Equal(t, [MemoryEventKinds]uint64{EventFailcnt: 7, EventOOMKill: 2}, must(tree.MemoryCounts(g)).Group.Count)
}

// crun sets a container's quota on two nested cgroups, and either quota can throttle the container.
// Both cgroups count the same time and about the same number of throttled periods.
func TestBothQuotasOfCrunCount(t *testing.T) {
	tree, g, dir := openGroup(t, "v2-systemd-crio", cid("web/app"))
	write(t, filepath.Join(dir, "cpu.stat"), "usage_usec 500\nnr_periods 83\nnr_throttled 80\nthrottled_usec 1790\n")
	write(t, filepath.Join(dir, "container/cpu.stat"), "usage_usec 500\nnr_periods 82\nnr_throttled 81\nthrottled_usec 4150\n")
	write(t, filepath.Join(dir, "container/cpu.stat.local"), "throttled_usec 6000\n")
	s := must(tree.CPU(g))
	assert.Equal(t, CPUStat{At: s.At, Usage: 500 * time.Microsecond, HasUsage: true, HasBandwidth: true,
		Periods: 83, Throttled: 81, ThrottledTime: 6 * time.Millisecond, Hierarchical: true}, s)

	// crun rounds the outer limit up to a multiple of 1% of a CPU. If the inner limit is too small
	// for rounding to explain the gap, the container set that limit itself. Such a limit is
	// ignored.
	for nested, want := range map[string]time.Duration{"12500 100000": 12500 * time.Microsecond, "max 100000": 13 * time.Millisecond, "9000 100000": 13 * time.Millisecond} {
		write(t, filepath.Join(dir, "cpu.max"), "13000 100000\n")
		write(t, filepath.Join(dir, "container/cpu.max"), nested+"\n")
		l := must(tree.Limit(g))
		assert.Equal(t, want, l.Quota, nested)
	}

	require.NoError(t, os.Remove(filepath.Join(dir, "container/cpu.stat.local"))) // kernels before 6.6 lack this file
	tree.closeFilesOf(g.Path)
	s = must(tree.CPU(g))
	assert.Equal(t, 4150*time.Microsecond, s.ThrottledTime)
	assert.False(t, s.Hierarchical)

	events := "low 0\nhigh 0\nmax %d\noom %d\noom_kill %d\n"
	write(t, filepath.Join(dir, "memory.events.local"), fmt.Sprintf(events, 1, 0, 0))
	write(t, filepath.Join(dir, "container/memory.events.local"), fmt.Sprintf(events, 4, 2, 2))
	counts := must(tree.MemoryCounts(g))
	assert.Equal(t, [MemoryEventKinds]uint64{EventMax: 5, EventOOM: 2, EventOOMKill: 2}, counts.Own.Count)

	require.NoError(t, os.RemoveAll(filepath.Join(dir, "container")))
	tree.closeFilesOf(g.Path) // unlike a cgroup file, an open regular file is still readable after its removal
	s = must(tree.CPU(g))
	assert.Equal(t, uint64(80), s.Throttled, "runc has one quota")
}

func TestReaderErrorsIncludeFileAndField(t *testing.T) {
	const v1, v2 = "v1-cgroupfs-docker", "v2-cgroupfs-docker"
	for _, test := range []struct{ fixture, hierarchy, file, content, want string }{
		{v2, "", "cpu.stat", "usage_usec x\n", `field usage_usec: "x" is not a number`},
		{v2, "", "cpu.max", "lots 100000\n", `field quota: "lots" is not a number`},
		{v2, "", "cpu.max.burst", "max\n", `field burst: "max" is not a number`},
		{v2, "", "cpu.stat.local", "throttled_usec\n", `field throttled_usec: "" is not a number`},
		{v2, "", "cpu.stat.local", "throttled_time 3\n", "field throttled_usec is missing"},
		{v2, "", "memory.current", "x\n", `field value: "x" is not a number`},
		{v2, "", "memory.max", "", "empty"},
		{v2, "", "memory.stat", "anon 1\n", "field inactive_file is missing"},
		{v2, "", "memory.events", "max -1\n", `field max: "-1" is not a number`},
		{v2, "", "memory.pressure", "some avg10=0.00\n", `field total of some: "" is not a number`},
		{v1, "cpu", "cpu.stat", "nr_periods 1\n", "field nr_throttled is missing"},
		{v1, "cpu", "cpu.stat.local", "throttled_usec 3\n", "field throttled_time is missing"},
		{v1, "cpu", "cpu.cfs_quota_us", "-7\n", `field quota: "-7" is not a number`},
		{v1, "cpu", "cpu.cfs_period_us", "0\n", `field period: "0" is not above 0`},
		{v1, "cpuacct", "cpuacct.usage", "-3\n", `field usage: "-3" is not a number`},
	} {
		root, path := fixture(t, test.fixture), "/docker/"+cid("nginx")
		file := filepath.Join(root, test.hierarchy, path, test.file)
		write(t, file, test.content)
		assert.EqualError(t, readAll(openTree(t, Config{Root: root}), Group{Path: path}), "reading "+file+": "+test.want)
	}
	for file, name := range map[string]string{"cpu.cfs_period_us": v1, "cpu.stat": v2} {
		tree, g, dir := openGroup(t, name, cid("nginx"))
		require.NoError(t, os.Remove(dir+"/"+file))
		assert.ErrorContains(t, readAll(tree, g), file+": no such control file")
	}
}

func TestReaderGone(t *testing.T) {
	tree, g, dir := openGroup(t, "v2-cgroupfs-containerd", "/batch/job")
	fails := func(want error, when string) {
		for _, err := range []error{errOf(tree.CPU(g)), errOf(tree.CPUTime(g)), errOf(tree.Limit(g))} {
			assert.ErrorIs(t, err, want, when)
			assert.ErrorContains(t, err, g.Path, when)
		}
	}
	assert.ErrorIs(t, ErrGone, fs.ErrNotExist)
	require.NoError(t, os.Rename(dir, dir+".old"))
	fails(ErrGone, "removed")
	tree.refreshPath(<-tree.gone)
	dead(t, tree, g.Path)

	write(t, dir+"/cpu.stat", "usage_usec 1\n")
	fails(ErrGone, "another directory in its place")
	tree.close()
	fails(fs.ErrClosed, "closed")
	assert.Zero(t, tree.openFDs)
}

func TestReaderBoundsDescriptors(t *testing.T) {
	cfg := Config{Root: fixture(t, "v2-systemd-containerd")}
	tree, unbounded := openTree(t, cfg), openTree(t, cfg)
	tree.maxOpen = 3
	for _, g := range tree.Groups() {
		want, got := must(unbounded.CPU(g)), must(tree.CPU(g))
		want.At = got.At
		assert.Equal(t, want, got, g.Path)
		assert.Equal(t, must(unbounded.Limit(g)), must(tree.Limit(g)), g.Path)
		assert.Equal(t, 3, tree.openFDs)
	}
	assert.Greater(t, unbounded.openFDs, 10)
}

func TestReaderSeesAControllerEnabledLater(t *testing.T) {
	tree, g, dir := openGroup(t, "v2-systemd-containerd", "editor.service")
	assert.Zero(t, must(tree.Limit(g)))
	write(t, dir+"/cpu.max", "30000 100000\n")
	pass(tree, maxAbsentRetryDelay)
	assert.Equal(t, CPULimit{Quota: 30 * time.Millisecond, Period: 100 * time.Millisecond}, must(tree.Limit(g)))
}

func TestCPUsWithoutACpuset(t *testing.T) {
	r, g := newReader(Mounts{Version: 1}, t.TempDir()), Group{Path: "/demo"}
	assert.ErrorContains(t, errOf(r.CPUs(g)), "counting the CPUs online")
	online := r.sysfs + "/devices/system/cpu/online"
	write(t, online, "0-3,6\n")
	assert.Equal(t, 5, must(r.CPUs(g)))
	write(t, online, "\n")
	assert.ErrorContains(t, errOf(r.CPUs(g)), online)
}

func TestReadGrowsItsBuffer(t *testing.T) {
	tree, g, dir := openGroup(t, "v2-cgroupfs-containerd", "/batch")
	write(t, dir+"/cpu.stat", strings.Repeat("padding 0\n", 2000)+"usage_usec 5\n")
	assert.Equal(t, 5*time.Microsecond, must(tree.CPUTime(g)).Usage)
}

func TestReaderDoesNotAllocate(t *testing.T) {
	for _, name := range []string{"v2-systemd-containerd", "v1-systemd-containerd"} {
		tree := openTree(t, Config{Root: fixture(t, name)})
		all := func() {
			for _, g := range tree.Groups() {
				require.NoError(t, readAll(tree, g))
			}
		}
		all() // opens the files
		assert.Zero(t, testing.AllocsPerRun(20, all), name)
	}
}

// An idle cgroup is not read again for a while. Its files are closed, because each open file costs
// the kernel a page. A cgroup that has used CPU is read again.
func TestIdleCPU(t *testing.T) {
	for _, c := range []struct{ fixture, throttling, throttled, usage, used string }{
		{"v1-systemd-containerd", "/cpu.stat", "nr_periods 8\nnr_throttled 6\nthrottled_time %d000\n", "/cpuacct.usage", "1234567000\n"},
		{"v2-systemd-containerd", "/cpu.stat.local", "throttled_usec %d\n", "/cpu.stat", statV2},
	} {
		t.Run(c.fixture, func(t *testing.T) {
			tree, g, dir := openGroup(t, c.fixture, cid("burstable/app"))
			first := must(tree.CPU(g))
			assert.Positive(t, tree.openFDs)
			pass(tree, settleTime)
			_, ok := tree.Rested(g)
			assert.False(t, ok, "a period may have ended after the only reading")
			must(tree.CPU(g))
			pass(tree, settleTime)
			write(t, dir+c.throttling, fmt.Sprintf(c.throttled, time.Hour.Microseconds()))
			rested, ok := tree.Rested(g)
			assert.True(t, ok)
			assert.Zero(t, tree.openFDs)
			for _, stat := range []CPUStat{rested, must(tree.CPU(g))} {
				assert.True(t, stat.At.After(first.At))
				stat.At = first.At
				assert.Equal(t, first, stat, "no CPU was used since")
			}

			write(t, dir+c.usage, c.used)
			assert.Equal(t, 1234567*time.Microsecond, must(tree.CPU(g)).Usage)
			_, ok = tree.Rested(g)
			assert.False(t, ok, "the counters have just changed")
			for _, d := range []time.Duration{2 * time.Hour, 3 * time.Hour} {
				write(t, dir+c.throttling, fmt.Sprintf(c.throttled, d.Microseconds()))
				assert.Equal(t, d, must(tree.CPU(g)).ThrottledTime, "a throttle can last longer than the usage that caused it")
			}
		})
	}
}
