//go:build linux

package cgroup

import (
	"bufio"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// live is a real cgroup on the machine that runs the test.
type live struct {
	Mounts
	path string
}

// liveRoot creates a cgroup for the test. The test is skipped only if no cgroup can be created.
func liveRoot(t testing.TB) live {
	t.Helper()
	m, err := FindMounts("", "/proc")
	if err != nil {
		t.Skipf("this machine shows no usable cgroup hierarchy: %v", err)
	}
	if err := unix.Access(m.CPU, unix.W_OK); err != nil {
		t.Skipf("no cgroup may be created here (needs root and a writable cgroup file system): %v", err)
	}
	root := live{Mounts: m}.child(t, fmt.Sprintf("kernel-gossip-test-%d-%d", os.Getpid(), time.Now().UnixNano()))
	if m.Version == 2 {
		for _, dir := range []string{m.CPU, m.CPU + root.path} {
			if err := os.WriteFile(dir+"/cgroup.subtree_control", []byte("+cpu +memory"), 0o644); err != nil {
				t.Skipf("the controllers can't be enabled here: %v", err)
			}
		}
	}
	return root
}

// dirs returns the cgroup's directory in each hierarchy.
func (c live) dirs() (dirs []string) {
	for _, hierarchy := range []string{c.CPU, c.CPUAcct, c.Memory} {
		if hierarchy != "" {
			dirs = append(dirs, hierarchy+c.path)
		}
	}
	return slices.Compact(dirs)
}

// child creates a cgroup that is removed when the test ends.
func (c live) child(t testing.TB, name string) live {
	c.path += "/" + name
	t.Cleanup(func() { c.remove(t) })
	for _, dir := range c.dirs() {
		mkdir(t, dir)
	}
	return c
}

func (c live) remove(t testing.TB) {
	for _, dir := range c.dirs() { // the last task may still be exiting
		assert.Eventually(t, func() bool { return os.Remove(dir) == nil || !pathExists(dir) }, time.Minute, tick, dir)
	}
}

// limit sets the quota for a period of 10 ms. The quota is a number of microseconds, or "max".
func (c live) limit(t testing.TB, quota string) {
	if c.Version == 2 {
		write(t, c.CPU+c.path+"/cpu.max", quota+" 10000")
		return
	}
	write(t, c.CPU+c.path+"/cpu.cfs_period_us", "10000")
	write(t, c.CPU+c.path+"/cpu.cfs_quota_us", strings.Replace(quota, "max", "-1", 1))
}

// shell returns a command that runs the script. The command's shell first moves itself into the
// cgroup, so that all of its work is counted there. The shell is killed when the test ends.
func (c live) shell(t testing.TB, script string) *exec.Cmd {
	for _, dir := range c.dirs() {
		script = fmt.Sprintf("echo $$ > %q || exit 1; %s", dir+"/cgroup.procs", script)
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Stderr = os.Stderr
	t.Cleanup(func() { _ = cmd.Wait() })
	return cmd
}

// numbers parses a file with lines of the form "key value". A line with only a number is stored
// under the empty key. A missing file results in an empty map.
func numbers(file string) map[string]uint64 {
	b, _ := os.ReadFile(file)
	all := map[string]uint64{}
	for line := range strings.Lines(string(b)) {
		words := strings.Fields(line)
		last := len(words) - 1
		all[strings.Join(words[:last], " ")] = must(strconv.ParseUint(words[last], 10, 64))
	}
	return all
}

// readDirectly reads the periods, throttled periods, usage and throttled time without the Reader. A
// machine has either the v1 field or the v2 field, so the sum of both fields is the value that
// exists.
func (c live) readDirectly() []uint64 {
	stat, local := numbers(c.CPU+c.path+"/cpu.stat"), numbers(c.CPU+c.path+"/cpu.stat.local")
	maps.Copy(stat, local)
	usage := numbers(c.CPUAcct + c.path + "/cpuacct.usage")[""] + 1000*stat["usage_usec"]
	return []uint64{stat["nr_periods"], stat["nr_throttled"], usage, stat["throttled_time"] + 1000*stat["throttled_usec"]}
}

func TestLiveReadingsAreTheKernels(t *testing.T) {
	root := liveRoot(t)
	tree := run(t, openTree(t, Config{}))
	c := root.child(t, "docker-"+cid("live")+".scope")
	root.limit(t, "5000")
	c.limit(t, "2000") // a fifth of a core
	g := alive(t, tree, c.path)
	assert.Equal(t, Identity{Kind: KindContainer, ContainerID: cid("live")}, g.Identity)

	child, start := c.shell(t, "while :; do :; done"), time.Now()
	require.NoError(t, child.Start())
	require.Eventually(t, func() bool { return must(tree.CPU(g)).Throttled >= 20 }, time.Minute, 10*time.Millisecond, "throttled")
	for range 5 {
		before, s, after := c.readDirectly(), must(tree.CPU(g)), c.readDirectly()
		for i, got := range []uint64{s.Periods, s.Throttled, uint64(s.Usage), uint64(s.ThrottledTime)} {
			assert.IsNonDecreasing(t, []uint64{1, before[i], got, after[i]}, "counter %d lies between two direct reads", i)
		}
		assert.True(t, s.HasBandwidth && s.HasUsage)
		assert.Equal(t, pathExists(c.CPU+c.path+"/cpu.stat.local"), s.Hierarchical)
		assert.LessOrEqual(t, s.Usage, time.Since(start)/5+50*time.Millisecond, "with some slack at each end")
	}
	assert.Positive(t, must(tree.CPUs(g)))
	assert.Equal(t, CPULimit{Quota: 2 * time.Millisecond, Period: 10 * time.Millisecond}, must(tree.Limit(g)))
	c.limit(t, "max")
	assert.Zero(t, must(tree.Limit(g)).Quota)

	// The cgroup is removed while its files are open.
	require.NoError(t, child.Process.Kill())
	c.remove(t)
	assert.ErrorIs(t, errOf(tree.CPU(g)), ErrGone)
	dead(t, tree, c.path)
}

// A shell allocates a few megabytes. Then its child allocates more than the limit and is killed.
// The results must match the kernel's files.
func TestLiveMemoryIsTheKernels(t *testing.T) {
	const held, limit = 8 << 20, 48 << 20
	c := liveRoot(t).child(t, cid("memory"))
	require.NotEmpty(t, c.Memory, "there is no memory controller")
	files := c.Memory + c.path + "/memory."
	write(t, files+map[int]string{1: "limit_in_bytes", 2: "max"}[c.Version], strconv.Itoa(limit))
	// Disable swap, so that exceeding the limit causes an OOM kill. On v2, the file exists only with
	// swap accounting.
	if swap := files + map[int]string{1: "swappiness", 2: "swap.max"}[c.Version]; pathExists(swap) {
		write(t, swap, "0")
	}
	tree := openTree(t, Config{})
	g := alive(t, tree, c.path)

	child := c.shell(t, fmt.Sprintf(`x=$(head -c %d /dev/zero | tr '\0' x); echo held; read go; tail /dev/zero; echo "ended $?"; read go`, held))
	in, out := must(child.StdinPipe()), bufio.NewReader(must(child.StdoutPipe()))
	require.NoError(t, child.Start())
	require.Equal(t, "held\n", must(out.ReadString('\n')))
	stat, _, err := tree.Memory(g)
	require.NoError(t, err)
	assert.EqualValues(t, limit, stat.Limit)
	assert.IsNonDecreasing(t, []uint64{held, stat.WorkingSet, stat.Usage, limit})
	assert.GreaterOrEqual(t, stat.Anon, uint64(held))
	assert.Greater(t, stat.Faults, stat.Major)
	counts := must(tree.MemoryCounts(g))
	assert.True(t, counts.Group.Known[EventOOMKill])
	assert.Zero(t, counts.Group.Count[EventOOMKill])

	must(fmt.Fprintln(in))
	require.Equal(t, "ended 137\n", must(out.ReadString('\n')), "the child must be OOM-killed")
	counts = must(tree.MemoryCounts(g))
	assert.EqualValues(t, 1, counts.Group.Count[EventOOMKill])
	if c.Version == 1 {
		assert.Equal(t, numbers(files + "failcnt")[""], counts.Group.Count[EventFailcnt])
		assert.NotZero(t, counts.Group.Count[EventFailcnt])
		return
	}
	n := numbers(files + "events")
	want := events(n["high"], n["max"], n["oom"], n["oom_kill"])
	assert.Equal(t, MemoryCounts{Group: want, Own: want}, counts, "the cgroup has no children, so both counts are equal")
	assert.NotZero(t, counts.Own.Count[EventMax])
	if p := must(tree.Pressure(g)); pathExists("/proc/pressure/memory") {
		assert.True(t, p.Memory.HasSome && p.Memory.HasFull && p.CPU.HasSome && p.IO.HasSome)
		assert.NotZero(t, p.Memory.Some, "the child reclaimed memory before it was killed")
	}
}

// A plain cgroup becomes a Group as soon as it has a quota or a process.
func TestLiveCreationAndRemovalAreNoticed(t *testing.T) {
	root := liveRoot(t)
	tree := run(t, openTree(t, Config{}))
	limited, busy := root.child(t, "limited"), root.child(t, "busy")
	limited.limit(t, "2000")
	alive(t, tree, limited.path)
	require.NoError(t, busy.shell(t, "exec sleep 60").Start())
	alive(t, tree, busy.path)
	limited.remove(t)
	dead(t, tree, limited.path)
	assert.EqualValues(t, 1, tree.Stats().Walks, "inotify reported all changes")
}

// The test creates its cgroups only in the cpu hierarchy. On v1 they therefore have no usage, which
// this test does not need.
func TestLiveChurn(t *testing.T) {
	root := liveRoot(t)
	churn(t, run(t, openTree(t, Config{})), root.path)
}

// BenchmarkLiveRead measures one read of all files of a real cgroup.
func BenchmarkLiveRead(b *testing.B) {
	c := liveRoot(b).child(b, cid("read"))
	tree := openTree(b, Config{})
	g := alive(b, tree, c.path)
	b.ReportAllocs()
	for b.Loop() {
		require.NoError(b, readAll(tree, g))
	}
}
