package bpf_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// node is a part of this machine's cgroup tree, in which the tests create cgroups as kubelet and
// container runtimes do.
type node struct {
	mounts cgroup.Mounts
	path   string
}

func newNode(t *testing.T) node {
	t.Helper()
	if testing.Short() {
		t.Skip("it uses the real kernel")
	}
	if os.Geteuid() != 0 {
		t.Skip("needs root: it makes cgroups")
	}
	mounts, err := cgroup.FindMounts("", "/proc")
	require.NoError(t, err)
	n := node{mounts, fmt.Sprintf("/kernel-gossip-node-%d", os.Getpid())}
	n.mkdir(t, "", 0)
	weight := map[int][2]string{1: {"cpu.shares", "262144"}, 2: {"cpu.weight", "10000"}}[mounts.Version]
	require.NoError(t, os.WriteFile(filepath.Join(mounts.CPU, n.path, weight[0]), []byte(weight[1]), 0o644))
	return n
}

func (n node) dirs(path string) []string {
	dirs := []string{filepath.Join(n.mounts.CPU, n.path, path)}
	if n.mounts.CPUAcct != "" && n.mounts.CPUAcct != n.mounts.CPU {
		dirs = append(dirs, filepath.Join(n.mounts.CPUAcct, n.path, path))
	}
	return dirs
}

// mkdir creates a cgroup with the given quota per 100 ms. A quota of 0 sets no limit.
func (n node) mkdir(t *testing.T, path string, quota time.Duration) {
	t.Helper()
	for _, dir := range n.dirs(path) {
		if n.mounts.Version == 2 {
			require.NoError(t, os.WriteFile(filepath.Join(filepath.Dir(dir), "cgroup.subtree_control"), []byte("+cpu"), 0o644))
		}
		require.NoError(t, os.Mkdir(dir, 0o755))
		t.Cleanup(func() { n.remove(t, dir) })
	}
	file, value := "cpu.cfs_quota_us", fmt.Sprint(quota.Microseconds())
	if n.mounts.Version == 2 {
		file, value = "cpu.max", value+" 100000"
	}
	if quota > 0 {
		require.NoError(t, os.WriteFile(filepath.Join(n.dirs(path)[0], file), []byte(value), 0o644))
	}
}

func (n node) remove(t *testing.T, dir string) {
	t.Helper()
	assert.Eventually(t, func() bool { // the last process may still be exiting
		err := os.Remove(dir)
		return err == nil || os.IsNotExist(err)
	}, 5*time.Second, 20*time.Millisecond)
}

// compute starts a single-threaded busy loop in a cgroup. It uses a shell, because the kernel would add
// the throttled time of the Go runtime's extra threads to the total.
func (n node) compute(t *testing.T, path string) *os.Process {
	t.Helper()
	cmd := exec.Command("sh", "-c", "read go; while :; do :; done")
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	n.adopt(t, path, cmd.Process)
	_, err = in.Write([]byte("\n"))
	require.NoError(t, err)
	return cmd.Process
}

// adopt moves a process to a cgroup.
func (n node) adopt(t *testing.T, path string, p *os.Process) {
	t.Helper()
	for _, dir := range n.dirs(path) {
		require.Eventually(t, func() bool { // Old kernels reject the move until all threads have run.
			return os.WriteFile(filepath.Join(dir, "cgroup.procs"), []byte(fmt.Sprint(p.Pid)), 0o644) == nil
		}, 5*time.Second, 10*time.Millisecond)
	}
}

// pod creates the cgroups of a pod with one container. As in Kubernetes, the pod's quota is the sum
// of its containers' quotas.
func (n node) pod(t *testing.T, name string, quota time.Duration) (container string) {
	t.Helper()
	pod := fmt.Sprintf("/kubepods-pod%s.slice", strings.ReplaceAll("7c0e5f3a-0000-4000-8000-"+hash(name)[:12], "-", "_"))
	n.mkdir(t, pod, quota)
	container = pod + "/cri-containerd-" + hash(name) + ".scope"
	n.mkdir(t, container, quota)
	return container
}

// crun creates a container's two cgroups as crun does. The systemd scope gets the quota rounded up
// to a multiple of 1% of a CPU, and the cgroup inside it gets the exact quota.
func (n node) crun(t *testing.T, name string, quota time.Duration) (container string) {
	t.Helper()
	scope := "/libpod-" + hash(name) + ".scope"
	n.mkdir(t, scope, (quota + time.Millisecond - 1).Truncate(time.Millisecond))
	n.mkdir(t, scope+"/container", quota)
	return scope
}

func hash(name string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(name))) }

// used returns the CPU time that a process has used, from its own clock.
func used(t *testing.T, p *os.Process) time.Duration {
	t.Helper()
	var ts unix.Timespec
	require.NoError(t, unix.ClockGettime(int32(^p.Pid<<3|2), &ts)) // as clock_getcpuclockid
	return time.Duration(ts.Nano())
}

// If a thread never sleeps, its throttled time must equal the time in which it did not run.
func TestThrottledTimeIsTrue(t *testing.T) {
	n := newNode(t)
	const quota = 4 * time.Millisecond
	for round := range 6 { // Only three processes run at once, so that they hardly wait for a CPU.
		processes := map[string]*os.Process{}
		for i := range 3 {
			name := fmt.Sprint(round, i)
			if round < 5 {
				path := n.pod(t, name, quota)
				processes[path] = n.compute(t, path)
			} else if n.mounts.Version == 2 {
				path := n.crun(t, name, quota+time.Duration(i)*500*time.Microsecond)
				processes[path] = n.compute(t, path+"/container")
			}
		}
		if len(processes) == 0 {
			continue
		}
		tree, err := cgroup.Open(cgroup.Config{Log: slog.New(slog.DiscardHandler)})
		require.NoError(t, err)
		defer tree.Close()
		type reading struct {
			at              time.Time
			throttled, used time.Duration
		}
		// read waits until the kernel updates the throttled time, and returns the counters at that
		// moment.
		read := func(g cgroup.Group, p *os.Process) (r reading) {
			first, err := tree.CPU(g)
			require.NoError(t, err)
			require.Eventually(t, func() bool {
				now, err := tree.CPU(g)
				r = reading{now.At, now.ThrottledTime, used(t, p)}
				return err == nil && now.ThrottledTime != first.ThrottledTime
			}, 10*time.Second, time.Millisecond)
			return r
		}
		readAll := func() map[string]reading {
			all := map[string]reading{}
			for _, g := range tree.Groups() {
				if path := strings.TrimPrefix(g.Path, n.path); processes[path] != nil {
					all[path] = read(g, processes[path])
				}
			}
			require.Len(t, all, len(processes))
			return all
		}
		readAll() // This waits until each process has been throttled.
		before := readAll()
		time.Sleep(4 * time.Second) // This is the measured interval.
		for path, now := range readAll() {
			was := before[path]
			truth := now.at.Sub(was.at) - (now.used - was.used)
			got := now.throttled - was.throttled
			t.Logf("%.20s: throttled for %s of %s, %+.1f%%", path, got, truth, 100*(float64(got)/float64(truth)-1))
			assert.LessOrEqual(t, got, truth+truth/20)
			if guest() { // On a host, the thread also waits for other programs.
				assert.GreaterOrEqual(t, got, truth-truth/20)
			}
		}
		for _, p := range processes {
			require.NoError(t, p.Kill())
		}
	}
}

// guest reports whether this is a guest of the kernel matrix, where no other programs run.
func guest() bool {
	line, _ := os.ReadFile("/proc/cmdline")
	return strings.Contains(string(line), "kg.run=")
}

// crun rounds a limit of 125m up to 130m in the outer of its two cgroups, and leaves a limit of 120m
// unchanged. The recommended limit must not depend on that rounding.
func TestAdviceWithRoundedLimit(t *testing.T) {
	n := newNode(t)
	if n.mounts.Version == 1 {
		t.Skip("crun creates two cgroups only on cgroup v2")
	}
	tracer := bpf.Open(context.Background(), bpf.Config{Probes: []bpf.Probe{bpf.ProbeDemand}})
	defer tracer.Close()
	if s := tracer.Status()[0]; !s.Attached {
		t.Skip(s.Reason) // TestThrottling checks the reason
	}
	limits := []time.Duration{12000 * time.Microsecond, 12500 * time.Microsecond} // 120m, 125m
	paths := make([]string, len(limits))
	for i, limit := range limits {
		paths[i] = n.crun(t, limit.String(), limit)
	}
	tree, err := cgroup.Open(cgroup.Config{Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	defer tree.Close()
	go func() { _ = tree.Run(t.Context()) }()
	s := sampler.New(sampler.Config{Tree: tree, Tracer: tracer, Needed: true, Log: slog.New(slog.DiscardHandler)})
	s.Sample()
	var processes []*os.Process
	for _, path := range paths {
		processes = append(processes, n.compute(t, path+"/container"))
	}
	find := func(path string) *sampler.Container {
		snap := s.Sample()
		for i := range snap.Containers {
			if c := &snap.Containers[i]; c.Group.Path == n.path+path {
				return c
			}
		}
		require.Fail(t, "not found", path)
		return nil
	}
	samples, deadline := time.NewTicker(time.Second), time.Now().Add(2*time.Minute)
	defer samples.Stop()
	for now := range samples.C {
		if cpu := find(paths[0]).CPU; cpu != nil && cpu.Periods >= 200 {
			break
		}
		require.True(t, now.Before(deadline), "the container does not run")
	}
	var throttled []float64
	for i, path := range paths {
		c := find(path)
		require.NotNil(t, c.Limit)
		assert.Equal(t, limits[i], c.Limit.Quota, "the exact limit must be reported")
		require.NotNil(t, c.Denied)
		require.NotNil(t, c.CPU)
		throttled = append(throttled, float64(c.Denied.Count())/float64(c.CPU.Periods))
	}
	t.Logf("throttled in %.2f of the periods", throttled)
	assert.InDelta(t, throttled[0], throttled[1], 0.05)
	assert.Greater(t, throttled[1], 0.9)

	var needed []*sampler.LimitNeeded // The values are complete once the container has ended.
	for i, path := range paths {
		require.NoError(t, processes[i].Kill())
		_, _ = processes[i].Wait()
		n.remove(t, n.dirs(path + "/container")[0])
		n.remove(t, n.dirs(path)[0])
		require.Eventually(t, func() bool {
			c := find(path)
			needed = append(needed[:i], c.Needed)
			return !c.Group.Gone.IsZero() && c.Needed != nil
		}, 5*time.Second, 20*time.Millisecond)
	}
	t.Logf("recommended: %.2f and %.2f cores", needed[0].Recommended, needed[1].Recommended)
	assert.InDelta(t, needed[0].Recommended, needed[1].Recommended, 0.01)
	assert.Equal(t, needed[0].Running.Untold == 0, needed[1].Running.Untold == 0)
}
