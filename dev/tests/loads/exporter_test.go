package loads

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

const (
	groups   = "/sys/fs/cgroup"
	patience = 2 * time.Minute // An emulated CPU takes seconds for work that a real CPU does in 50 ms.

	operatorAddress = "127.0.0.1:8080"
	// everySyscall selects the hooks of the full profile, which run for every system call.
	everySyscall = "--collector.syscalls"
)

// exporter is the exporter's process, with the cgroup limits, capabilities and flags that the chart
// gives it.
type exporter struct {
	cmd   *exec.Cmd
	group string
	ended chan error
}

// exporterCommand returns a command that runs the exporter with the recommended profile.
func exporterCommand(args ...string) *exec.Cmd {
	cmd := exec.Command("/proc/self/exe", "/exporter", "--profile=production", "--cgroup.root="+groups)
	cmd.Args = append(cmd.Args, args...)
	cmd.Env = append(os.Environ(), role+"=exporter", "GOMEMLIMIT=128MiB")
	return cmd
}

// start starts the exporter without waiting for it. If the runner asks for a run without the
// exporter, start returns nil, and the methods of a nil exporter do nothing. Such a run shows
// whether the emulator can handle the load.
func start(t *testing.T, flags ...string) *exporter {
	t.Helper()
	if bootSetting("exporter") == "none" {
		return nil
	}
	e := &exporter{group: newGroup(t, "exporter"), ended: make(chan error, 1)}
	write(t, e.group+"/memory.max", fmt.Sprint(384<<20))
	write(t, e.group+"/cpu.weight", "2") // the weight for a request of 50m
	e.cmd = exporterCommand(flags...)
	// Even if no operator listens, this flag enables the same probes as the chart does.
	e.cmd.Args = append(e.cmd.Args, "--whisper.url=http://"+operatorAddress)
	e.cmd.Stdout, e.cmd.Stderr = os.Stdout, os.Stderr
	e.cmd.SysProcAttr = into(t, e.group)
	require.NoError(t, e.cmd.Start())
	go func() { e.ended <- e.cmd.Wait() }()
	t.Cleanup(func() { e.kill() })
	return e
}

// ready waits until the exporter responds. The exporter responds only after its probes are
// attached.
func (e *exporter) ready(t *testing.T) *exporter {
	t.Helper()
	if e == nil {
		return e
	}
	for began := time.Now(); time.Since(began) < patience; time.Sleep(200 * time.Millisecond) {
		e.requireRunning(t)
		if resp, err := http.Get("http://127.0.0.1:9955/-/healthy"); err == nil {
			resp.Body.Close()
			if resp.StatusCode == http.StatusOK {
				return e
			}
		}
	}
	require.Fail(t, "the exporter does not respond")
	return nil
}

// get returns the body of a response.
func get(url string) (string, error) {
	resp, err := http.Get(url)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return string(body), err
}

// serve runs a throttled HTTP server in a container, and waits until the exporter measures the
// server's requests.
func (e *exporter) serve(t *testing.T) *exporter {
	t.Helper()
	group := newGroup(t, "web.service")
	write(t, group+"/cpu.max", "5000 100000")
	cmd := exec.Command("/bin/busybox", "httpd", "-f", "-p", "127.0.0.1:80")
	cmd.SysProcAttr = into(t, group)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	go func() {
		for t.Context().Err() == nil {
			_, _ = get("http://127.0.0.1/") // The server may not be listening yet.
			time.Sleep(20 * time.Millisecond)
		}
	}()
	require.Eventually(t, func() bool {
		metrics, _ := get("http://127.0.0.1:9955/metrics")
		return e == nil || strings.Contains(metrics, "\nkernel_gossip_requests_skipped_total")
	}, patience, time.Second, "requests are traced")
	return e
}

// requireRunning fails the test if the exporter has exited.
func (e *exporter) requireRunning(t *testing.T) {
	t.Helper()
	if e == nil {
		return
	}
	select {
	case err := <-e.ended:
		require.Fail(t, "the exporter exited", "%v", err)
	default:
	}
}

func (e *exporter) signal(s unix.Signal) {
	if e != nil {
		_ = e.cmd.Process.Signal(s)
	}
}

func (e *exporter) kill() { e.signal(unix.SIGKILL) }

// newGroup creates a cgroup with the cpu and memory controllers.
func newGroup(t testing.TB, name string) string {
	t.Helper()
	dir := filepath.Join(groups, name)
	if err := os.Mkdir(dir, 0o755); err != nil {
		require.ErrorIs(t, err, os.ErrExist)
	}
	return dir
}

// into returns the attributes that make a process start in a cgroup.
func into(t testing.TB, group string) *unix.SysProcAttr {
	t.Helper()
	dir, err := os.Open(group)
	require.NoError(t, err)
	t.Cleanup(func() { dir.Close() })
	return &unix.SysProcAttr{UseCgroupFD: true, CgroupFD: int(dir.Fd())}
}

func write(t testing.TB, path, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
}
