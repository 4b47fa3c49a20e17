// Package prometheus_test tests the operator's polling against real Prometheus servers.
package prometheus_test

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	polled "github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

const (
	minutes = 240
	raised  = 180 // the minute in which the limit is raised to a sufficient value
)

func start() time.Time { return time.Now().Add(-minutes * time.Minute).Truncate(time.Minute) }

// history returns the exporters' metrics for three throttled replicas, starting at the given
// minute. A second cluster has replicas with the same names, which need twice as much CPU.
func history(t0 time.Time, from int, clusters ...string) string {
	var out strings.Builder
	if clusters == nil {
		clusters = []string{""}
	}
	series := func(name string, labels string, value func(minute int) float64) {
		fmt.Fprintf(&out, "# TYPE %s gauge\n", name)
		for i, cluster := range clusters {
			for _, pod := range []string{"web-1", "web-2", "web-3"} {
				for m := from; m < minutes; m++ {
					v := value(m)
					if math.IsNaN(v) { // The series is absent.
						continue
					}
					if strings.Contains(name, "recommended") {
						v *= float64(i + 1)
					}
					fmt.Fprintf(&out, "%s{cluster=%q,instance=\"n1\",namespace=\"shop\",container=\"app\",pod=%q,uid=\"%s%s\"%s} %g %d\n",
						name, cluster, pod, cluster, pod, labels, v, t0.Add(time.Duration(m)*time.Minute).Unix())
				}
			}
		}
	}

	const workload = `,workload="web",workload_kind="Deployment"`
	series("kernel_gossip_container_info", workload, func(int) float64 { return 1 })
	series("kernel_gossip_cpu_limit_cores", "", func(m int) float64 {
		if m >= raised {
			return 1
		}
		return 0.2
	})
	series("kernel_gossip_cpu_periods_total", "", func(m int) float64 { return float64(600 * m) })
	series("kernel_gossip_cpu_throttled_periods_total", "", func(m int) float64 { return float64(480 * min(m, raised)) })
	series("kernel_gossip_cpu_recommended_limit_cores", "", func(int) float64 { return 0.9 })
	series("kernel_gossip_cpu_recommended_limit_by_phase_cores", workload+`,phase="running",budget="0.01"`, func(int) float64 { return 0.9 })
	series("kernel_gossip_cpu_limit_too_low_cores", workload, func(m int) float64 {
		if m >= raised {
			return math.NaN()
		}
		return 0.2
	})
	out.WriteString("# EOF\n")
	return out.String()
}

// serve starts a Prometheus that already holds the given samples.
func serve(t *testing.T, text string) *server {
	t.Helper()
	dir := t.TempDir()
	input, config := filepath.Join(dir, "history"), filepath.Join(dir, "prometheus.yml")
	require.NoError(t, os.WriteFile(input, []byte(text), 0o600))
	require.NoError(t, os.WriteFile(config, []byte("global: {}\n"), 0o600))
	out, err := exec.CommandContext(t.Context(), programtest.Server(t, "promtool"), "tsdb", "create-blocks-from", "openmetrics", input, filepath.Join(dir, "data")).CombinedOutput()
	require.NoError(t, err, string(out))
	address := nettest.ReservedAddress(t)
	s := &server{t: t, url: "http://" + address, Process: program.NewProcess(dir, "prometheus", programtest.Server(t, "prometheus"), nil,
		"--config.file="+config, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)}
	t.Cleanup(func() { _ = s.Kill() })
	s.start()
	return s
}

type server struct {
	*program.Process
	t   *testing.T
	url string
}

func (s *server) start() {
	s.t.Helper()
	require.NoError(s.t, s.Start())
	require.Eventually(s.t, func() bool { _, err := program.Get(s.t.Context(), s.url+"/-/ready"); return err == nil }, time.Minute, 50*time.Millisecond, program.Tail(s.Log))
}

// A finding ends only when the limit is raised. No finding may begin, end or be duplicated because
// Prometheus is unreachable, restarts, or runs as two replicas.
func TestOnlyMetricsEndAFinding(t *testing.T) {
	t.Parallel()
	t0 := start()
	first, second := serve(t, history(t0, 0)), serve(t, history(t0, 60))
	var asked atomic.Pointer[url.URL]
	use := func(s *server) {
		to, err := url.Parse(s.url)
		require.NoError(t, err)
		asked.Store(to)
	}
	use(first)
	pair := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(asked.Load()) }, ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }})
	t.Cleanup(pair.Close)

	now := t0
	clock := func() time.Time { return now }
	dir, err := store.OpenDirectory(t.Context(), t.TempDir(), store.Options{Now: clock})
	require.NoError(t, err)
	t.Cleanup(func() { _ = dir.Close() })
	client, err := polled.NewClient(pair.URL, "")
	require.NoError(t, err)
	workloads := func(ctx context.Context) ([]*v1alpha1.WorkloadWhisper, error) {
		f, err := dir.Findings(ctx)
		return f.Workloads, err
	}
	poller := polled.New(polled.Options{
		Client: client, Workloads: workloads, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: clock,
		Alerts: func(context.Context, []polled.Alert) error { return nil },
	})
	var phases []string
	until := func(minute int, each func(minute int)) {
		for ; now.Before(t0.Add(time.Duration(minute) * time.Minute)); now = now.Add(time.Minute) {
			if each != nil {
				each(int(now.Sub(t0).Minutes()))
			}
			operatortest.Poll(t, poller, dir)
			require.NoError(t, dir.Reconcile(t.Context(), finding.Retention{}))
			all, err := workloads(t.Context())
			require.NoError(t, err)
			phase := ""
			for _, w := range all {
				phase += fmt.Sprintf("%s %s %s", w.Name, w.Spec.Finding, w.Status.Phase)
			}
			if len(phases) == 0 && phase != "" || len(phases) > 0 && phases[len(phases)-1] != phase {
				phases = append(phases, phase)
			}
		}
	}
	until(10, nil)
	require.Equal(t, []string{"deployment.web.app LimitTooLow Active"}, phases, "within ten minutes")
	found, err := workloads(t.Context())
	require.NoError(t, err)
	assert.Equal(t, "900m", found[0].Status.Recommendations[0].SuggestedValue)

	require.NoError(t, first.Kill())
	until(30, nil)
	first.start()
	until(70, nil)
	until(120, func(m int) { use([]*server{first, second}[m%2]) })
	until(170, nil)
	require.Len(t, phases, 1)

	until(raised+15, nil)
	assert.Equal(t, []string{"deployment.web.app LimitTooLow Active", "deployment.web.app LimitTooLow Resolved"}, phases)
}

// The operator ignores workloads with the same names in other clusters. It recognizes its cluster
// as the cluster that contains the operator's pod.
func TestSeveralClusters(t *testing.T) {
	t.Parallel()
	t0 := start()
	client, err := polled.NewClient(serve(t, history(t0, 0, "west", "east")).url, "")
	require.NoError(t, err)
	for uid, want := range map[string]string{"eastweb-1": "1800m", "westweb-1": "900m", "": ""} {
		now := t0.Add(10 * time.Minute)
		dir, err := store.OpenDirectory(t.Context(), t.TempDir(), store.Options{Now: func() time.Time { return now }})
		require.NoError(t, err)
		t.Cleanup(func() { _ = dir.Close() })
		poller := polled.New(polled.Options{
			Client: client, PodUID: uid, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return now },
			Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return nil, nil },
			Alerts:    func(context.Context, []polled.Alert) error { return nil },
		})
		for range 4 {
			operatortest.Poll(t, poller, dir)
			now = now.Add(time.Minute)
		}
		found, err := dir.Findings(t.Context())
		require.NoError(t, err)
		if want == "" {
			assert.Empty(t, found.Workloads, "the operator cannot identify its own cluster")
			continue
		}
		require.Len(t, found.Workloads, 1)
		assert.Equal(t, want, found.Workloads[0].Status.Columns.SetTo)
	}
}

// If there are no findings, the page shows the number of containers in the operator's own cluster,
// and the time of the last scrape.
func TestContainers(t *testing.T) {
	t.Parallel()
	t0 := start()
	client, err := polled.NewClient(serve(t, history(t0, 10, "west", "east")).url, "")
	require.NoError(t, err)
	n, scraped, err := client.Containers(t.Context(), "", "eastweb-1", t0.Add(20*time.Minute+7*time.Second))
	require.NoError(t, err)
	assert.Equal(t, 3, n)
	assert.WithinDuration(t, t0.Add(20*time.Minute), scraped, 0)
	n, _, err = client.Containers(t.Context(), "", "", t0)
	require.NoError(t, err)
	assert.Zero(t, n, "before the first scrape")
}
