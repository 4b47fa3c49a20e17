package servers

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api"
	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
)

const prometheusConfig = `
global: {scrape_interval: 15s, evaluation_interval: 30s}
rule_files: [%q]
scrape_configs:
  - {job_name: kernel-gossip-exporter, honor_labels: true, static_configs: [targets: [%q]]}
  - {job_name: node-exporter, static_configs: [targets: [%q]]}
`

// monitoring is one exporter that reports to two operators. Each operator has its own cluster, and
// only one operator uses Prometheus.
type monitoring struct {
	with, without *cluster
	// twinUIDs maps a pod's UID in the cluster with Prometheus, which the exporter watches, to its
	// UID in the other cluster.
	twinUIDs   map[types.UID]types.UID
	prometheus promv1.API
}

func startClusters(ctx context.Context, b *testing.B) *monitoring {
	return &monitoring{with: startCluster(ctx, b), without: startCluster(ctx, b), twinUIDs: map[types.UID]types.UID{}}
}

// deploy creates a program's objects in both clusters, and returns the pod's UID as the exporter sees it.
func (m *monitoring) deploy(ctx context.Context, b *testing.B, a app) types.UID {
	uid := m.with.deploy(ctx, b, a)
	m.twinUIDs[uid] = m.without.deploy(ctx, b, a)
	return uid
}

// start starts the exporter, Prometheus and both operators.
func (m *monitoring) start(ctx context.Context, b *testing.B, pods []*pod) {
	token := filepath.Join(b.TempDir(), "token")
	require.NoError(b, os.WriteFile(token, []byte(rand.Text()), 0o600))

	relay := httptest.NewUnstartedServer(nil)
	b.Cleanup(relay.Close)
	exporter := startProgram(ctx, b, "exporter", root+"bin/kernel-gossip-exporter",
		"--profile=production", "--kubernetes=on", "--node-name="+nodeName, "--kubeconfig="+m.with.server.Kubeconfig(),
		"--kubelet.url="+serveKubeletMetrics(b, pods), "--whisper.url=http://"+relay.Listener.Addr().String(), "--whisper.token-file="+token)

	scraped := pods[slices.IndexFunc(pods, func(p *pod) bool { return p.name == nodeExporter.name })]
	prometheus := startPrometheus(ctx, b, exporter.Host, scraped.address)
	client, err := api.NewClient(api.Config{Address: prometheus})
	require.NoError(b, err)
	m.prometheus = promv1.NewAPI(client)

	const operator = root + "bin/kernel-gossip-operator"
	with := startProgram(ctx, b, "operator-with-prometheus", operator, "--web.bearer-token-file="+token,
		"--kubeconfig="+m.with.server.Kubeconfig(), "--exporter.url="+exporter.String(), "--prometheus.url="+prometheus)
	without := startProgram(ctx, b, "operator-without-prometheus", operator, "--web.bearer-token-file="+token,
		"--kubeconfig="+m.without.server.Kubeconfig(), "--exporter.url="+exporter.String())

	relay.Config.Handler = m.relayEvents(b, with, without)
	relay.Start()
}

func startPrometheus(ctx context.Context, b *testing.B, exporter, nodeExporter string) string {
	rules, err := filepath.Abs(root + "rules/*.rules.yml")
	require.NoError(b, err)
	config := filepath.Join(b.TempDir(), "prometheus.yml")
	require.NoError(b, os.WriteFile(config, fmt.Appendf(nil, prometheusConfig, rules, exporter, nodeExporter), 0o644))

	binary := programtest.Server(b, "prometheus")
	return startProgram(ctx, b, "monitoring", binary, "--config.file="+config, "--storage.tsdb.path="+b.TempDir()).String()
}

// relayEvents passes each request of the exporter to both operators.
func (m *monitoring) relayEvents(b *testing.B, with, without *url.URL) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		assert.NoError(b, err)
		r.Body = io.NopCloser(bytes.NewReader(body))
		httputil.NewSingleHostReverseProxy(with).ServeHTTP(w, r)

		for uid, twin := range m.twinUIDs {
			body = bytes.ReplaceAll(body, []byte(uid), []byte(twin))
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		httputil.NewSingleHostReverseProxy(without).ServeHTTP(httptest.NewRecorder(), r)
	}
}

// query returns the value of a metric for a container, or 0 if the series is absent.
func (m *monitoring) query(ctx context.Context, b *testing.B, metric, container string) float64 {
	return m.queryMax(ctx, b, fmt.Sprintf("%s{container=%q}", metric, container))
}

// queryMax returns the highest value of an expression, or 0 if it has no result.
func (m *monitoring) queryMax(ctx context.Context, b *testing.B, expression string) float64 {
	value, _, _, err := m.prometheus.Query(ctx, "max("+expression+") or vector(0)", time.Now())
	require.NoError(b, err)
	return float64(value.(model.Vector)[0].Value)
}

func startProgram(ctx context.Context, b *testing.B, name, binary string, args ...string) *url.URL {
	p, err := program.StartCommand(ctx, logged(b, name, exec.Command(binary, args...)))
	require.NoError(b, err, program.Tail(logPath(name)))
	b.Cleanup(p.Stop)

	address, err := url.Parse(p.URL)
	require.NoError(b, err)
	return address
}

func logPath(name string) string { return filepath.Join(outputDir, name+".log") }

// logged sends a command's output to a log file.
func logged(b *testing.B, name string, cmd *exec.Cmd) *exec.Cmd {
	log, err := os.Create(logPath(name))
	require.NoError(b, err)
	b.Cleanup(func() { assert.NoError(b, log.Close()) })

	cmd.Stdout = log
	cmd.Stderr = log
	return cmd
}
