package loads

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TestManyCgroups runs an exporter with the chart's limits on a machine that has 5,000 cgroups. Of
// these cgroups, 1,000 use the CPU now and then.
func TestManyCgroups(t *testing.T) {
	const pods, containers, running = 1250, 3, 1000
	top := newGroup(t, "kubepods.slice")
	write(t, top+"/cgroup.subtree_control", "+cpu +memory")
	var all []string
	for i := range pods {
		pod := fmt.Sprintf("%s/kubepods-pod%08x_0000_4000_8000_000000000000.slice", top, i)
		require.NoError(t, os.Mkdir(pod, 0o755))
		write(t, pod+"/cgroup.subtree_control", "+cpu +memory")
		for c := range containers {
			all = append(all, fmt.Sprintf("%s/cri-containerd-%064x.scope", pod, i*containers+c))
			require.NoError(t, os.Mkdir(all[len(all)-1], 0o755))
		}
	}
	fmt.Println(pods*(containers+1), "cgroups made")
	e := start(t).ready(t)
	for i := range 5 { // Each process moves through one fifth of the active cgroups in turn.
		const visit = `while :; do for g; do echo 0 >"$g/cgroup.procs"; done; /bin/busybox sleep 1; done`
		cmd := exec.Command("/bin/busybox", "sh", "-c", visit, "visitor")
		cmd.Args = append(cmd.Args, all[i*running/5:(i+1)*running/5]...)
		require.NoError(t, cmd.Start())
		t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	}
	if e == nil {
		time.Sleep(length())
		return
	}
	time.Sleep(length() / 3) // Give the exporter time to discover all cgroups.
	before, began := e.used(t), time.Now()
	time.Sleep(length())
	e.requireRunning(t)
	share := float64(e.used(t)-before) / float64(time.Since(began))
	assert.Less(t, share, 0.1, "the exporter's share of the CPU time")
	assert.Zero(t, field(t, e.group+"/memory.events", "oom_kill"), "the exporter was OOM-killed")
	watches, most := e.watches(t), 0
	_, err := fmt.Sscan(read(t, "/proc/sys/fs/inotify/max_user_watches"), &most)
	require.NoError(t, err)
	assert.LessOrEqual(t, watches, most/4, "inotify watches, out of %d for all processes of a user", most)
	report("with %d cgroups, the exporter uses %.1f%% of the CPU time, %d MiB, and %d of %d inotify watches",
		pods*(containers+1), 100*share, e.peak(t)>>20, watches, most)
}

// peak returns the exporter's peak memory usage, or its current usage if the kernel does not track
// the peak.
func (e *exporter) peak(t *testing.T) (bytes int) {
	t.Helper()
	path := e.group + "/memory.peak" // This file exists since Linux 5.19.
	if _, err := os.Stat(path); err != nil {
		path = e.group + "/memory.current"
	}
	_, err := fmt.Sscan(read(t, path), &bytes)
	require.NoError(t, err)
	return bytes
}

// watches counts the exporter's inotify watches.
func (e *exporter) watches(t *testing.T) (n int) {
	t.Helper()
	infos, err := filepath.Glob(fmt.Sprintf("/proc/%d/fdinfo/*", e.cmd.Process.Pid))
	require.NoError(t, err)
	for _, path := range infos {
		text, err := os.ReadFile(path)
		if err != nil {
			require.ErrorIs(t, err, unix.ENOENT) // The file descriptor was closed meanwhile.
		}
		n += strings.Count(string(text), "inotify wd:")
	}
	return n
}

func read(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}
