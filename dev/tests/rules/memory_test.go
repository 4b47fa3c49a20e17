package rules_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// The memory alerts can fire from PSI or from the native stall histogram. The operator accepts
// their values in both cases.
func TestOperatorAcceptsMemoryAlerts(t *testing.T) {
	const (
		who  = `namespace="shop",pod="cart-1",container="cart",instance="node-1"`
		load = `load 30s
  kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-1"} 1x60
  kernel_gossip_memory_limit_bytes{` + who + `} 100000000x60
  kernel_gossip_oom_kills_total{` + who + `} 0x48 2x12
`
		psi   = `  kernel_gossip_pressure_seconds_total{` + who + `,resource="memory",kind="some"} 0+10.2x60` + "\n"
		stall = `  kernel_gossip_memory_reclaim_stall_seconds{` + who + `,kind="memcg"} {{schema:0 count:0 sum:0 buckets:[0]}}+{{schema:0 count:15 sum:10.2 buckets:[15]}}x60` + "\n"
	)
	for name, load := range map[string]string{"cgroup v2": load + psi, "cgroup v1": load + stall} {
		t.Run(name, func(t *testing.T) {
			firing := replayEach(t, load, 30*time.Second, 29*time.Minute)
			assert.Len(t, firing, 2)
			values := map[string]map[string]float64{}
			for _, alert := range []string{"KernelGossipMemoryStalled", "KernelGossipOOMKilled"} {
				require.Contains(t, firing, alert)
				got := deliver(t, firing[alert])
				assert.Equal(t, event.TypeMemoryPressure, got.Type)
				assert.Equal(t, []string{"shop", "cart-1", "cart"}, []string{got.Namespace, got.PodName, got.ContainerName})
				assert.Equal(t, 100e6, got.Values["memory_limit_bytes"])
				values[alert] = got.Values
			}
			assert.InDelta(t, 34, values["KernelGossipMemoryStalled"]["some_pressure_percent"], 0.1)
			assert.InDelta(t, 2, values["KernelGossipOOMKilled"]["oom_kills"], 0.2)
		})
	}
}
