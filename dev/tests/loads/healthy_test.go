package loads

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// TestHealthyNodeIsSilent runs programs that some kernels make look unhealthy: a sleeping thread pool, idle
// connections with keepalives, and a container runtime outside of systemd. Only a second pool, which is
// really starved, may get a finding.
func TestHealthyNodeIsSilent(t *testing.T) {
	const duration = 330 * time.Second // Starvation is reported after five minutes.

	wakeThreadsDirectly(t)
	findings := receiveFindings(t)
	startRuntime(t)
	if start(t, "--node-name=node", "--kubeconfig="+serveNodeWithoutPods(t)).ready(t) == nil {
		t.Skip("there are no findings")
	}
	startProgram(t, "keepalives.service", "keepalives")
	startProgram(t, "hog.service", "hog")
	pools := []*child{startProgram(t, "healthy.service", "pool", "healthy"), startProgram(t, "starved.service", "pool", "starved")}

	time.Sleep(15 * time.Second)
	before := []waits{pools[0].readWaits(t), pools[1].readWaits(t)}
	time.Sleep(duration)

	for i, pool := range pools {
		after := pool.readWaits(t)
		own := (after.own - before[i].own) / duration.Seconds()
		exported := (after.exported - before[i].exported) / duration.Seconds()
		report("%s waited %.0f ms per second by its own clocks, and %.0f ms by the exporter", pool.group, 1000*own, 1000*exported)
		assert.InDelta(t, own, exported, max(0.2*own, 0.02), pool.group)
	}
	assert.Greater(t, readMetric(t, "network_tcp_segments_total", "keepalives.service"), 200.0, "keepalives were sent")
	assert.Equal(t, []string{event.TypeCPUStarvation + " of /starved.service"}, findings())
}

// wakeThreadsDirectly makes a waking CPU put the thread on its run queue. Otherwise, the thread's CPU does
// that after an interrupt, and the thread's clock would include the emulator's delay in delivering it.
func wakeThreadsDirectly(t *testing.T) {
	features := "/sys/kernel/debug/sched/features"
	if _, err := os.Stat(features); err != nil {
		features = "/sys/kernel/debug/sched_features" // before Linux 5.13
	}
	write(t, features, "NO_TTWU_QUEUE")
}

// receiveFindings takes the operator's place. The result lists the distinct findings so far.
func receiveFindings(t *testing.T) (list func() []string) {
	var mu sync.Mutex
	var findings []string
	receive := func(_ http.ResponseWriter, r *http.Request) {
		var events []event.Head
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&events))

		mu.Lock()
		defer mu.Unlock()
		for _, e := range events {
			findings = append(findings, e.Type+" of "+e.CgroupPath)
		}
	}

	listener, err := net.Listen("tcp", operatorAddress)
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() { _ = http.Serve(listener, http.HandlerFunc(receive)) }()

	return func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Compact(slices.Sorted(slices.Values(findings)))
	}
}

// serveNodeWithoutPods takes the API server's place, and returns the path of a kubeconfig.
func serveNodeWithoutPods(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch query := r.URL.Query(); {
		case r.URL.Path != "/api/v1/pods", query.Has("sendInitialEvents"):
			http.NotFound(w, r)
		case query.Has("watch"):
			<-r.Context().Done()
		default:
			fmt.Fprint(w, `{"apiVersion": "v1", "kind": "PodList", "metadata": {"resourceVersion": "1"}}`)
		}
	}))
	t.Cleanup(server.Close)

	path := filepath.Join(t.TempDir(), "kubeconfig")
	write(t, path, fmt.Sprintf(`
clusters: [{name: test, cluster: {server: %q}}]
contexts: [{name: test, context: {cluster: test}}]
current-context: test`, server.URL))
	return path
}

// startRuntime keeps mounting file systems in the cgroup in which Talos runs containerd.
func startRuntime(t *testing.T) {
	write(t, newGroup(t, "podruntime")+"/cgroup.subtree_control", "+cpu")
	cmd := exec.Command("/bin/sh", "-c", "mkdir /tmp/volume; while mount -t tmpfs volume /tmp/volume; do umount /tmp/volume; sleep 20; done")
	cmd.SysProcAttr = into(t, newGroup(t, "podruntime/runtime"))
	runUntilCleanup(t, cmd)
}

// runUntilCleanup starts a command, and fails the test if the command exits by itself.
func runUntilCleanup(t *testing.T, cmd *exec.Cmd) {
	cmd.Stderr = os.Stderr
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		assert.EqualError(t, cmd.Wait(), "signal: killed")
	})
}

// child is a program from programs_test.go in its own cgroup.
type child struct {
	group string
	in    io.Writer
	out   io.Reader
}

func startProgram(t *testing.T, group, name string, args ...string) *child {
	cmd := exec.Command("/proc/self/exe", args...)
	cmd.Env = append(os.Environ(), role+"="+name, "GOGC=off", "GODEBUG=asyncpreemptoff=1")
	cmd.SysProcAttr = into(t, newGroup(t, group))
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)

	runUntilCleanup(t, cmd)
	return &child{group, in, out}
}

// waits holds the seconds for which a pool has waited for a CPU.
type waits struct{ own, exported float64 }

func (c *child) readWaits(t *testing.T) waits {
	var own time.Duration
	fmt.Fprintln(c.in)
	_, err := fmt.Fscanln(c.out, &own)
	require.NoError(t, err)

	return waits{own.Seconds(), readMetric(t, "cpu_runqueue_wait_seconds_sum", c.group)}
}

// readMetric returns the value of a group's first series of a metric.
func readMetric(t *testing.T, name, group string) float64 {
	t.Helper()
	metrics, err := get("http://127.0.0.1:9955/metrics")
	require.NoError(t, err)

	found := regexp.MustCompile(name + `\{container="/` + group + `".*\} (\S+)`).FindStringSubmatch(metrics)
	require.NotNil(t, found, "%s of %s", name, group)
	value, err := strconv.ParseFloat(found[1], 64)
	require.NoError(t, err)
	return value
}
