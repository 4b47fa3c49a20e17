package dashboards_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
)

// Alerts about a workload or about the whole cluster have no pod and no instance.
func TestAlertsAreMarked(t *testing.T) {
	r, err := play.Parse(`load 15s
  kernel_gossip_container_info{namespace="shop",workload_kind="Deployment",workload="checkout",pod="a",container="app",instance="n1"} 1x10
  kernel_gossip_container_info{namespace="shop",workload_kind="Deployment",workload="search",pod="b",container="app",instance="n2"} 1x10
  ALERTS{alertname="KernelGossipMetricsLie",alertstate="firing",namespace="shop",pod="a",container="app",instance="n1"} 1x10
  ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing",namespace="shop",workload_kind="Deployment",workload="checkout"} 1x10
  ALERTS{alertname="KernelGossipWaitingForCPU",alertstate="firing",namespace="shop",workload_kind="Deployment",workload="search"} 1x10
  ALERTS{alertname="KernelGossipDegraded",alertstate="firing",reason="MapFull"} 1x10
  ALERTS{alertname="KernelGossipFindingsStale",alertstate="firing",namespace="kernel-gossip"} 1x10`)
	require.NoError(t, err)
	player := openWith(t, r, nil)
	const container, checkout, search = "shop a app", "shop Deployment checkout", "shop Deployment search"
	for _, c := range []struct {
		uid    string
		chosen map[string]string
		want   []string
	}{
		{"kernel-gossip-lying", nil, []string{container, checkout, search}},
		{"kernel-gossip-lying", map[string]string{"workload": "search"}, []string{search}},
		{"kernel-gossip-node", map[string]string{"instance": "n1"}, []string{container, checkout}},
		{"kernel-gossip-container", map[string]string{"pod": "b"}, []string{search}},
		{"kernel-gossip-workload", nil, []string{checkout}},
		{"kernel-gossip-self", map[string]string{"instance": "n2"}, []string{"MapFull", "kernel-gossip"}},
	} {
		d := dashboardOf(t, c.uid)
		variables := everyValue(d)
		maps.Copy(variables, c.chosen)
		i := slices.IndexFunc(d.Annotations.List, func(a annotation) bool { return a.Name == "Alerts" })
		marks, err := player.Range(t.Context(), player.Fill(d.Annotations.List[i].Expr, variables))
		require.NoError(t, err)
		var subjects []string
		for _, mark := range marks {
			subjects = append(subjects, strings.Join(strings.Fields(mark.Metric.Get("subject")), " "))
		}
		assert.ElementsMatch(t, c.want, subjects, "%s %v", c.uid, c.chosen)
	}
}
