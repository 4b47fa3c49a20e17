package exporter

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func TestAServiceIsAWorkloadOfItsMachine(t *testing.T) {
	app := kingpin.New("exporter", "")
	selection := collector.Flags(app)
	_, err := app.Parse(nil)
	require.NoError(t, err)

	snapshot := func() *sampler.Snapshot {
		var service sampler.Container
		service.Container = "/web.service"
		return &sampler.Snapshot{At: time.Now(), Containers: []sampler.Container{service}}
	}
	set := collector.New(selection, snapshot, time.Now, slog.New(slog.DiscardHandler))

	const workload = `workload="/web.service",workload_kind="Cgroup"`
	for name, c := range map[string]struct {
		target, nodeName string
		inKubernetes     bool
		namespace, want  string
	}{
		"a host":               {target: "web1:9955", namespace: "web1", want: workload},
		"another host":         {target: "[fd00::2]:9955", namespace: "[fd00::2]", want: workload},
		"a tunnel":             {target: "localhost:19955", namespace: "localhost:19955", want: workload},
		"a configured name":    {target: "localhost:9955", nodeName: "web2", namespace: "web2", want: workload},
		"a node's own service": {target: "10.0.0.1:9955", nodeName: "node-1", inKubernetes: true, want: `workload="",workload_kind=""`},
	} {
		handler := &scrapeHandler{
			snapshot:   snapshot,
			containers: (&options{node: c.nodeName}).labelServices(set, c.inKubernetes),
			ownMetrics: promhttp.HandlerFor(prometheus.NewRegistry(), promhttp.HandlerOpts{}),
			inFlight:   make(chan struct{}, 1),
		}
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+c.target+"/metrics", nil))

		assert.Contains(t, response.Body.String(), `namespace="`+c.namespace+`",pod="",pod_team="",qos="",uid="",`+c.want+"} 1", name)
	}
}

func TestHarmToANodesServiceHasItsNodeAndName(t *testing.T) {
	app := kingpin.New("exporter", "")
	selection := collector.Flags(app)
	_, err := app.Parse(nil)
	require.NoError(t, err)

	service := sampler.Container{
		Container: "/agent.service", Settings: &sampler.Settings{}, HasThreshold: true,
		Verdict: &event.Verdict{Harms: []event.Harm{{Kind: event.HarmOOMKill, Multiple: 1}}},
	}
	snapshot := func() *sampler.Snapshot {
		return &sampler.Snapshot{At: time.Now(), Containers: []sampler.Container{service}}
	}
	set := collector.New(selection, snapshot, time.Now, slog.New(slog.DiscardHandler))

	const inKubernetes = true
	var text strings.Builder
	for family := range (&options{node: "node-1"}).labelServices(set, inKubernetes)(time.Time{}, "10.0.0.1:9955") {
		_, err := expfmt.MetricFamilyToText(&text, family)
		require.NoError(t, err)
	}

	assert.Contains(t, text.String(), `kernel_gossip_harm{container="/agent.service",kind="oom_kill",namespace="node-1",pod="",workload="/agent.service",workload_kind="Cgroup"} 1`)
	assert.Regexp(t, `container_settings_info\{.*namespace="",`, text.String(), "the rules join this series with the counters")
}
