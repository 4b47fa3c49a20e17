package intake

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

type workloads []workload.Report

func (w *workloads) AcceptWorkload(_ context.Context, r workload.Report) error {
	*w = append(*w, r)
	return nil
}

// If two Prometheus servers send the same alert, the finding ends only when both alerts have ended.
func TestAlertsAboutWorkloads(t *testing.T) {
	var got workloads
	b := newBed(Options{Workloads: &got})
	const labels = `"alertname":"KernelGossipCPULimitHarmful","namespace":"shop","workload":"web","workload_kind":"Deployment"`
	of := func(server, status string) string {
		return alertJSON(status, labels+`,"replica":"`+server+`"`, `"evidence":"app/recommended=1.2"`, started)
	}
	assert.Contains(t, b.alerts(t, PathAlertmanager, of("a", "firing"), alertJSON("firing", labels, `"evidence":"1.2"`, started)), "1 stored, 1 invalid")
	assert.Contains(t, b.alerts(t, PathAlertmanager, of("b", "firing")), "1 stored")
	assert.Contains(t, b.alerts(t, PathAlertmanager, of("a", "resolved")), "1 ignored")
	assert.Contains(t, b.alerts(t, PathAlertmanager, of("b", "firing"), of("a", "resolved")), "1 ignored")
	assert.Contains(t, b.alerts(t, PathAlertmanager, of("b", "resolved")), "1 stored")
	require.Len(t, got, 4)
	assert.Equal(t, "web", got[0].Name)
	assert.Equal(t, new(1.2), got[0].Evidence.NeededCPULimitCores)
	assert.False(t, got[3].Firing)
	assert.Empty(t, b.got, "none becomes a signal")
}
