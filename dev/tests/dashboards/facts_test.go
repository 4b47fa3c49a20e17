package dashboards_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// last returns the last value of each query of a panel, by legend.
func last(t *testing.T, player *play.Player, p panel, variables map[string]string) map[string]float64 {
	t.Helper()
	out := map[string]float64{}
	for _, q := range p.Targets {
		matrix, err := player.Range(t.Context(), player.Fill(q.Expr, variables))
		require.NoError(t, err)
		for _, s := range matrix {
			if len(s.Floats) > 0 {
				out[q.LegendFormat] = s.Floats[len(s.Floats)-1].F
			}
		}
	}
	return out
}

func parse(t *testing.T, series ...string) play.Recording {
	t.Helper()
	r, err := play.Parse("load 15s\n  " + strings.Join(series, "\n  "))
	require.NoError(t, err)
	return r
}

func load(t *testing.T, series ...string) *play.Player {
	t.Helper()
	return open(t, parse(t, series...))
}

// The counter's series first appears with the first OOM kill, so the series shows no increase yet
// when the alert fires.
func TestFirstOOMKillShows(t *testing.T) {
	const of = `{namespace="shop",pod="a",container="app",instance="n"} `
	player := load(t, "kernel_gossip_cpu_usage_seconds_total"+of+"0+1x20", "kernel_gossip_oom_kills_total"+of+"_x10 1x10")
	v := map[string]string{"cluster": "", "instance": ".+", "namespace": "shop", "pod": "a", "container": "app"}
	assert.Equal(t, map[string]float64{"OOM kills": 1}, last(t, player, panelOf(t, "kernel-gossip-container", 31), v))
}

// If a workload has several replicas, both the reported and the measured usage must be summed over
// them. Otherwise, equal values would appear to differ.
func TestReplicasHaveNoGap(t *testing.T) {
	var series []string
	for _, pod := range []string{"a", "b", "c"} {
		of := `{namespace="shop",pod="` + pod + `",container="app",instance="n"} `
		reported := strings.Replace(of, "}", `,source="kubelet"}`, 1)
		series = append(series, "kernel_gossip_cpu_usage_seconds_total"+of+"0+6x20", "kernel_gossip_cpu_reported_cores"+reported+"0.4x20",
			"kernel_gossip_cpu_demand_cores"+of+"0.4x20", "kernel_gossip_cpu_limit_cores"+of+"1x20")
	}
	v := map[string]string{"cluster": "", "instance": ".+", "namespace": "shop", "pod": ".*", "container": "app"}
	got := last(t, load(t, series...), panelOf(t, "kernel-gossip-container", 7), v)
	for name, want := range map[string]float64{"reported": 1200, "usage": 1200, "usage plus waiting": 1200, "limit": 3000} {
		assert.InDelta(t, want, got[name], 0.001, name)
	}
}

// Without native histograms, the needed limit is the highest recommendation among the replicas, and
// the legend says so.
func TestWorkloadWithoutNativeHistograms(t *testing.T) {
	var series []string
	for pod, recommended := range map[string]string{"a": "0.4", "b": "0.6"} {
		of := `{namespace="shop",pod="` + pod + `",container="app",instance="n"} `
		info := strings.Replace(of, "}", `,workload="web",workload_kind="Deployment"}`, 1)
		series = append(series, "kernel_gossip_container_info"+info+"1x20", "kernel_gossip_cpu_limit_cores"+of+"0.2x20",
			"kernel_gossip_cpu_request_cores"+of+"0.1x20", "kernel_gossip_cpu_recommended_limit_cores"+of+recommended+"x20")
	}
	player := load(t, series...)
	v := map[string]string{"cluster": "", "namespace": "shop", "workload_kind": "Deployment", "workload": "web", "container": "app"}
	got := last(t, player, panelOf(t, "kernel-gossip-workload", 9), v)
	assert.Equal(t, map[string]float64{"limit": 200, "needed for 1%{{source}}": 600}, got)
	matrix, err := player.Range(t.Context(), player.Fill(panelOf(t, "kernel-gossip-workload", 9).Targets[3].Expr, v))
	require.NoError(t, err)
	assert.Equal(t, ", by replica", matrix[0].Metric.Get("source"))
}
