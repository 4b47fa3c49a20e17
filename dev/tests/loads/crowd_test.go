package loads

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TestCrowd runs far more busy containers than the machine has CPUs, so the exporter gets hardly
// any CPU time. The containers must still lose little time to the exporter and its BPF programs.
func TestCrowd(t *testing.T) {
	e := start(t, everySyscall).ready(t).serve(t)
	write(t, "/proc/sys/kernel/bpf_stats_enabled", "1")
	for _, size := range []int{60, 300} {
		c := newCrowd(t, fmt.Sprint("crowd", size), size, 2000)
		time.Sleep(3 * time.Second)
		itself := e.used(t)
		all, passed := runs(t)
		itself = e.used(t) - itself
		var inPrograms time.Duration
		for name, r := range all {
			fmt.Printf("%s: %.2f%% of the CPU time\n", name, 100*float64(r.time)/float64(passed))
			inPrograms += r.time
		}
		c.end(t)
		e.requireRunning(t)
		lost := float64(inPrograms+itself) / float64(passed)
		assert.Less(t, lost, 0.1, "the share of CPU time that %d busy containers lose", size)
		report("%d busy containers lose %.1f%% of the CPU time: %.1f%% to the BPF programs and %.1f%% to the exporter",
			size, 100*lost, 100*float64(inPrograms)/float64(passed), 100*float64(itself)/float64(passed))
	}
}

// crowd is a set of containers that are always busy and keep starting processes. Meanwhile, a
// goroutine sends datagrams that the kernel drops.
type crowd struct {
	group string
	all   []*exec.Cmd
	done  chan struct{}
}

// newCrowd starts the given number of containers. Each container repeatedly counts up to the given
// number and then starts a process.
func newCrowd(t *testing.T, name string, size, count int) *crowd {
	t.Helper()
	c := &crowd{group: newGroup(t, name), done: make(chan struct{})}
	write(t, c.group+"/cgroup.subtree_control", "+cpu +memory")
	// Weigh the containers as if each were a sibling of the exporter.
	write(t, c.group+"/cpu.weight", fmt.Sprint(min(100*size, 10000)))
	work := fmt.Sprintf("read begin; while :; do i=0; while [ $i -lt %d ]; do i=$((i+1)); done; /bin/busybox true; done", count)
	// The pipe makes all containers begin together. Otherwise, the first containers would leave
	// little CPU time to start the others.
	begin, all, err := os.Pipe()
	require.NoError(t, err)
	for i := range size {
		cmd := exec.Command("/bin/busybox", "sh", "-c", work)
		cmd.Stdin, cmd.SysProcAttr = begin, into(t, newGroup(t, fmt.Sprintf("%s/%d", name, i)))
		require.NoError(t, cmd.Start())
		c.all = append(c.all, cmd)
	}
	begin.Close()
	all.Close()
	nobody, err := net.Dial("udp", "127.0.0.1:9")
	require.NoError(t, err)
	go func() {
		defer nobody.Close()
		for {
			select {
			case <-c.done:
				return
			case <-time.After(5 * time.Millisecond):
				_, _ = nobody.Write([]byte("x")) // Every second write fails with ECONNREFUSED.
			}
		}
	}()
	return c
}

// freeze freezes or thaws the containers.
func (c *crowd) freeze(t *testing.T, stopped bool) {
	t.Helper()
	state := "0"
	if stopped {
		state = "1"
	}
	write(t, c.group+"/cgroup.freeze", state)
}

func (c *crowd) end(t *testing.T) {
	t.Helper()
	close(c.done)
	c.freeze(t, true)
	dirs, err := filepath.Glob(c.group + "/[0-9]*")
	require.NoError(t, err)
	for _, dir := range dirs {
		assert.Eventually(t, func() bool { killAll(t, dir); return os.Remove(dir) == nil }, patience, 10*time.Millisecond, "the cgroup's processes have exited")
	}
	for _, cmd := range c.all {
		_ = cmd.Wait()
	}
	assert.NoError(t, os.Remove(c.group))
}

// killAll kills the processes of a cgroup one by one, because cgroup.kill needs Linux 5.14.
func killAll(t *testing.T, group string) {
	t.Helper()
	for pid := range strings.FieldsSeq(read(t, group+"/cgroup.procs")) {
		n, err := strconv.Atoi(pid)
		require.NoError(t, err)
		_ = unix.Kill(n, unix.SIGKILL) // The process may have exited.
	}
}

// used returns the exporter's CPU time.
func (e *exporter) used(t *testing.T) time.Duration {
	if e == nil {
		return 0
	}
	var usec int64
	_, err := fmt.Sscanf(read(t, e.group+"/cpu.stat"), "usage_usec %d", &usec)
	require.NoError(t, err)
	return time.Duration(usec) * time.Microsecond
}

// field returns one value from a file that has a name and a number on each line.
func field(t *testing.T, path, name string) (n int) {
	t.Helper()
	for line := range strings.Lines(read(t, path)) {
		if rest, ok := strings.CutPrefix(line, name+" "); ok {
			_, err := fmt.Sscan(rest, &n)
			require.NoError(t, err)
			return n
		}
	}
	require.Fail(t, "missing", "%s in %s", name, path)
	return 0
}
