package plugin_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/victoria"
	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey/surveytest"
)

// scrape describes one copy of the kubelets' series.
type scrape struct {
	labels           string
	copiesNodeLabels bool
	// These patterns match the names of labels, and whole samples.
	dropLabels, dropSeries string
	// ofNamesakes replaces the pods with other pods of the same names, which are always throttled.
	ofNamesakes bool
}

// eksctl created the node n1, and Karpenter created n2.
var nodeLabels = map[string]string{
	"n1": `,alpha_eksctl_io_cluster_name="prod",cluster_autoscaler_enabled="true",team="platform"`,
	"n2": `,karpenter_sh_nodepool="default",cluster_autoscaler_enabled="false",team="shop"`,
}

var (
	byOperator       = scrape{labels: `job="kubelet",metrics_path="/metrics/cadvisor",endpoint="https-metrics",service="kubelet"`}
	byCommunityChart = scrape{labels: `job="kubernetes-nodes-cadvisor"`, copiesNodeLabels: true}
	byVMAgent        = scrape{labels: `job="kubelet",metrics_path="/metrics/cadvisor"`, copiesNodeLabels: true, dropLabels: "id|name", dropSeries: "sandbox"}
	ofResources      = scrape{labels: `job="kubelet",metrics_path="/metrics/resource"`, dropLabels: "id|name|cpu", dropSeries: `_cfs_|_spec_|container=""`}
)

func (s scrape) with(labels string) scrape {
	s.labels += "," + labels
	return s
}

func (s scrape) without(series string) scrape {
	s.dropSeries = series
	return s
}

func (s scrape) elsewhere() scrape {
	s.ofNamesakes = true
	return s
}

// record returns the samples of a load that was throttled until an hour ago.
func (s scrape) record(l surveytest.Load, now time.Time) string {
	labels := fmt.Sprintf(",instance=%q,%s", l.Node, s.labels)
	if s.copiesNodeLabels {
		labels += nodeLabels[l.Node]
	}
	if s.ofNamesakes {
		l.Started = l.Started.Add(time.Minute)
		l.Share = 1
	}

	var kept strings.Builder
	isDropped := regexp.MustCompile(s.dropSeries).MatchString
	for line := range strings.Lines(record(l, now, 2, 1, labels)) {
		if s.dropSeries == "" || !isDropped(line) {
			kept.WriteString(line)
		}
	}

	return regexp.MustCompile(`,(`+s.dropLabels+`)="[^"]*"|container="",|,name=""`).ReplaceAllString(kept.String(), "")
}

func startVictoriaMetrics(t *testing.T, history string) string {
	t.Helper()
	if _, err := exec.LookPath("apt-get"); err != nil && os.Getenv("VICTORIAMETRICS_BIN") == "" {
		t.Skip("needs apt-get or VICTORIAMETRICS_BIN")
	}
	programs, err := victoria.Programs(t.Context())
	require.NoError(t, err)
	server, err := victoria.Start(t.Context(), programs, t.TempDir())
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Close()) })

	response, err := http.Post(server.URL+"/api/v1/import/prometheus", "text/plain", strings.NewReader(history))
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	_, err = program.Get(t.Context(), server.URL+"/internal/force_flush")
	require.NoError(t, err)

	return server.URL
}

func TestEveryStackGivesTheSameList(t *testing.T) {
	now := time.Now().Add(-time.Minute).Truncate(time.Minute) // VictoriaMetrics hides the last 30 seconds.
	started := now.Add(-150 * time.Minute)
	loads := []surveytest.Load{
		{Namespace: "shop", Deployment: "web", Node: "n2", Started: started, Limit: 0.2, Usage: 0.1, Share: 0.4, Wanted: 0.7, PodShare: 0.5},
		{Namespace: "shop", Deployment: "dns", Node: "n1", Started: started, Limit: 0.5, Usage: 0.3, Share: 0.2, Wanted: 1},
		{Namespace: "shop", Deployment: "calm", Node: "n1", Started: started, Limit: 2, Usage: 0.05},
	}

	for name, c := range map[string]struct {
		scrapes           []scrape
		inVictoriaMetrics bool
		lacksSeconds      bool // Without the throttled seconds, the estimate has another formula.
		cluster           string
		withoutCluster    string // the error if no cluster is selected
	}{
		"kube-prometheus":            {scrapes: []scrape{byOperator}},
		"kube-prometheus-stack":      {scrapes: []scrape{byOperator.without("_spec_|throttled_seconds")}, lacksSeconds: true},
		"with /metrics/resource":     {scrapes: []scrape{byOperator, ofResources}},
		"the community chart":        {scrapes: []scrape{byCommunityChart}},
		"two jobs":                   {scrapes: []scrape{byOperator, byCommunityChart}},
		"VictoriaMetrics's labels":   {scrapes: []scrape{byVMAgent, ofResources}},
		"victoria-metrics-k8s-stack": {scrapes: []scrape{byVMAgent, ofResources}, inVictoriaMetrics: true},
		"Thanos with both replicas":  {scrapes: []scrape{byCommunityChart.with(`prometheus_replica="0"`), byCommunityChart.with(`prometheus_replica="1"`)}},
		"two clusters": {
			scrapes: []scrape{byCommunityChart.with(`cluster="eu"`), byCommunityChart.with(`cluster="us"`).elsewhere()},
			cluster: "eu", withoutCluster: "several clusters: eu, us",
		},
		"two clusters with an unusual label": {
			scrapes: []scrape{byVMAgent.with(`site="eu"`), byVMAgent.with(`site="us"`).elsewhere()},
			cluster: "eu", withoutCluster: "judging by the label site: eu, us",
		},
		"a second cluster without a label": {
			scrapes: []scrape{byOperator.with(`k8s_cluster_name="eu"`), byOperator.elsewhere()},
			cluster: "eu", withoutCluster: "judging by the label k8s_cluster_name: (no label), eu",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var history strings.Builder
			var containers []*survey.Container
			for _, l := range loads {
				containers = append(containers, survey.ContainersOf(l.Pod())...)
				for _, s := range c.scrapes {
					history.WriteString(s.record(l, now))
				}
			}

			var address string
			if c.inVictoriaMetrics {
				address = startVictoriaMetrics(t, history.String())
			} else {
				address = startPrometheus(t, "global: {}\n", history.String())
			}
			client, err := prometheus.NewClient(address, "")
			require.NoError(t, err)

			if c.withoutCluster != "" {
				_, err = client.CAdvisorMatchers(t.Context(), survey.PeriodsMetric, "", now)
				require.ErrorContains(t, err, c.withoutCluster)
			}
			store := survey.Prometheus{Client: client}
			store.Cluster, err = client.CAdvisorMatchers(t.Context(), survey.PeriodsMetric, c.cluster, now)
			require.NoError(t, err)
			require.NoError(t, store.Measure(t.Context(), containers, now))

			list, estimates := describeRows(t, survey.Rows(containers))
			assert.Equal(t, []string{"web: 40%, 0.10 cores", "dns: 20%, 0.30 cores", "calm: 0%, 0.05 cores"}, list)
			assert.Equal(t, 3, store.HoursWithData())
			if !c.lacksSeconds {
				assert.Equal(t, []float64{1, 1}, estimates)
			}
		})
	}
}

func describeRows(t *testing.T, rows []*survey.Row) (list []string, estimates []float64) {
	t.Helper()
	for _, r := range rows {
		require.NotNil(t, r.Share, r.Workload.Name)
		require.NotNil(t, r.Usage, r.Workload.Name)

		list = append(list, fmt.Sprintf("%s: %.0f%%, %.2f cores", r.Workload.Name, *r.Share*100, *r.Usage))
		if r.Estimate != nil {
			estimates = append(estimates, r.Estimate.Cores)
		}
	}

	return list, estimates
}
