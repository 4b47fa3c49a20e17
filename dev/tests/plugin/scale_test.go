package plugin_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/procfs"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/history"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/terminal"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

// TestTwoHundredNodes surveys 200 nodes with 100 one-container pods each. Each kubelet's response
// is about 4 MB in size.
func TestTwoHundredNodes(t *testing.T) {
	if os.Getenv("SCALE") == "" {
		t.Skip("set SCALE=1; creating 20,000 pods takes minutes")
	}
	if !isolated(t) {
		return
	}
	const nodes, podsPerNode, replicas = 200, 100, 10
	b := newBed(t)
	loads := make([]surveytest.Load, nodes*podsPerNode)
	for i := range loads {
		deployment := i / replicas
		loads[i] = surveytest.Load{
			Namespace: fmt.Sprint("team-", deployment%50), Deployment: fmt.Sprint("app-", deployment), Replica: i % replicas,
			Node: fmt.Sprint("node-", i%nodes), Started: time.Now().Add(-time.Hour), Limit: 0.5, Usage: 0.2, Wanted: 1,
		}
		if deployment%20 == 0 {
			loads[i].Share = 0.9 - float64(deployment)/2500
		}
	}
	var filler []byte
	for metric := range 10 {
		for _, l := range loads[:podsPerNode] {
			for _, s := range l.Series(time.Now())[:12] {
				filler = fmt.Appendf(filler, "container_fs_%d_total{%s} %g 1\n", metric, s.Labels, s.Value)
			}
		}
	}
	var requests atomic.Int64
	for i := range nodes {
		name := fmt.Sprint("node-", i)
		handler := kubelet(name, loads, filler)
		b.addNode(t, name, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			handler.ServeHTTP(w, r)
		}))
	}
	b.addPods(t, loads, false)

	var out strings.Builder
	cmd := b.command(t, b.Kubeconfig(), "-A")
	cmd.Stdout, cmd.Stderr = &out, os.Stderr
	began := time.Now()
	require.NoError(t, cmd.Start())
	peak := make(chan uint64)
	go func() { peak <- peakMemory(cmd.Process.Pid) }()
	require.NoError(t, cmd.Wait())
	took, mebibytes := time.Since(began), <-peak>>20
	t.Logf("%.0f s, %.1f s of CPU time, %d MiB at most; %.1f MB of other series per page",
		took.Seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), mebibytes, float64(len(filler))/1e6)
	assert.EqualValues(t, 2*nodes, requests.Load(), "each kubelet is read twice")
	assert.True(t, mebibytes > 0 && mebibytes < 200, "%d MiB", mebibytes)
	assert.NotContains(t, out.String(), "Could not measure")
	assert.Contains(t, out.String(), "Not listed: 19000 containers with little or no throttling.")
	listed := column(out.String(), "WORKLOAD")
	require.Len(t, listed, 100)
	assert.Equal(t, "deployment/app-0", listed[0])
}

// TestThreeThousandPods counts the queries of one list. 900 of the pods were throttled all day,
// except in the last hour.
func TestThreeThousandPods(t *testing.T) {
	if os.Getenv("SCALE") == "" {
		t.Skip("set SCALE=1; loading a day of 3,000 pods takes minutes")
	}
	if !isolated(t) {
		return
	}
	const pods, replicas, age = 3000, 3, 25 * time.Hour
	b := newBed(t)
	now := time.Now()
	day := history.New(now)
	loads := make([]surveytest.Load, pods)
	for i := range loads {
		deployment := i / replicas
		l := surveytest.Load{Namespace: fmt.Sprint("team-", deployment%50), Deployment: fmt.Sprint("app-", deployment), Replica: i % replicas, Node: "n1", Started: now.Add(-age), Limit: 0.5}
		if deployment%10 < 3 {
			l.Share = 0.9 - float64(deployment)/1250
		}
		loads[i] = l

		addCounter := func(name string, rate float64, until time.Duration) {
			labels := fmt.Sprintf(`namespace=%q,pod=%q,container="app"`, l.Namespace, l.Name())
			day.Add(name, labels, age, 20*time.Minute, func(ago time.Duration) float64 { return rate * (age - max(ago, until)).Seconds() })
		}
		addCounter("container_cpu_usage_seconds_total", 0.45, 0)
		addCounter("container_cpu_cfs_periods_total", 10, 0)
		addCounter("container_cpu_cfs_throttled_periods_total", 10*l.Share, time.Hour)
		addCounter("container_cpu_cfs_throttled_seconds_total", l.Share/2, time.Hour)
	}
	b.addPods(t, loads, false)
	store := day.Serve(t, "global: {}", "--query.lookback-delta=25m")
	queries := b.addStore(t, "monitoring", "prometheus", store)

	out := b.output(t, "-A --from prometheus")
	t.Logf("%d queries", queries.Load())
	assert.LessOrEqual(t, queries.Load(), int64(200))
	require.Len(t, column(out, "WORKLOAD"), 300)
	assert.Equal(t, "90%", column(out, "THROTTLED")[0])

	screen, err := terminal.Start(b.command(t, b.Kubeconfig(), "-A --from prometheus"), 120, 24)
	require.NoError(t, err)
	require.NoError(t, screen.Wait(t.Context()))
	assert.Regexp(t, `(?s)Read \d+ of 24 hours.*deployment/app-0 .*To see all rows`, screen.Output())
	assert.Less(t, strings.Count(screen.Output(), "\n"), 24)
}

// peakMemory polls a process until it exits, and returns its peak resident memory. The value in
// rusage would include the memory of this test, from which the process was forked.
func peakMemory(pid int) (bytes uint64) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0
	}
	ticker := time.NewTicker(20 * time.Millisecond)
	defer ticker.Stop()
	for range ticker.C {
		status, err := process.NewStatus()
		if err != nil || status.VmHWM == 0 {
			break
		}
		bytes = status.VmHWM
	}
	return bytes
}
