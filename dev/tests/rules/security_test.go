package rules_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// The operator accepts each security event's alert, and gives it the same severity as the rule
// does.
func TestOperatorAcceptsSecurityAlerts(t *testing.T) {
	for e := range bpf.SecurityEvents {
		name := e.String()
		t.Run(name, func(t *testing.T) {
			const who = `namespace="shop",pod="cart-1",container="cart",instance="node-1",allowed="false"`
			firing := replayEach(t, `load 30s
  kernel_gossip_exporter_build_info{job="kernel-gossip",instance="node-1"} 1x60
  kernel_gossip_security_events_total{`+who+`,event="`+name+`"} _x50 3x10
`, 30*time.Second, 29*time.Minute)
			assert.Len(t, firing, 1, "no other alert fires")
			require.Contains(t, firing, "KernelGossipSecurityEvent")
			alert := firing["KernelGossipSecurityEvent"]
			got := deliver(t, alert)
			assert.Equal(t, event.TypeSecurityEvent, got.Type)
			assert.Equal(t, []string{"shop", "cart-1", "cart"}, []string{got.Namespace, got.PodName, got.ContainerName})
			assert.Equal(t, map[string]float64{name: 3, "period_seconds": 600}, got.Values)
			a := advice.For(advice.Of(got))
			assert.Equal(t, string(a.Severity), alert.Labels.Get("severity"))
			assert.NotEmpty(t, a.Recommendations)
			assert.Contains(t, a.Insights[1], name)
		})
	}
}
