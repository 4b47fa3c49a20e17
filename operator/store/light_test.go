package store

import (
	"testing"

	"github.com/stretchr/testify/assert"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

func lightlyThrottled(i int, neededCores float64) event.Signal {
	s := throttledReplica(i, 12, 0.05)
	s.CPU.RecommendedCPULimit = &neededCores
	s.Judgment = &event.Judgment{Impact: event.Impact{Type: "NoMeasuredHarm"}, Severity: "info", IsLight: true}
	return s
}

func TestLightThrottlingNeedsFewFindings(t *testing.T) {
	const replicas = 30
	b := clusterWithReplicas(t, replicas)
	for i := range replicas - 2 {
		b.send(lightlyThrottled(i, 0.7))
	}
	assert.Equal(t, []string{"web-0-kw"}, b.names(v1alpha1.KernelWhisperKind))

	w := b.reconcileWorkloadOf(b.send(lightlyThrottled(replicas-2, 0.9)))
	assert.Equal(t, "900m", w.Status.Columns.SetTo, "a replica that needs more gets a finding")
	assert.Equal(t, "2+ of 30", summary.All(nil, []*v1alpha1.WorkloadWhisper{w})[0].PodsCell())

	harmed := lightlyThrottled(replicas-1, 0.7)
	harmed.Judgment = &event.Judgment{Impact: event.Impact{Type: "DelayedRequests", DelaySeconds: 0.3}, Severity: "warning"}
	w = b.reconcileWorkloadOf(b.send(harmed))
	assert.Equal(t, "latency +300ms", w.Status.Columns.Impact)
	assert.Equal(t, harm.Warning, w.Spec.Severity)
}
