package workload

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
)

func TestMildThrottlingWarnsOnlyWithHarm(t *testing.T) {
	for name, c := range map[string]struct {
		share, worstShare *float64
		impact            v1alpha1.ImpactType
		want              v1alpha1.Severity
	}{
		"an idle sidecar":       {nil, new(10.7), v1alpha1.ImpactNoMeasuredHarm, "info"},
		"a short backup":        {new(15.0), nil, v1alpha1.ImpactSlowerBatch, "info"},
		"delayed requests":      {new(3.0), new(3.0), v1alpha1.ImpactDelayedRequests, "warning"},
		"one throttled replica": {new(6.0), new(60.0), v1alpha1.ImpactNoMeasuredHarm, "warning"},
		"constant throttling":   {new(90.0), new(95.0), v1alpha1.ImpactSlowerBatch, "critical"},
	} {
		evidence := v1alpha1.WorkloadEvidence{ThrottlePercentage: c.share, WorstThrottlePercentage: c.worstShare}
		polled := verdict.Verdict{Impact: &v1alpha1.Impact{Type: c.impact}, Observations: []v1alpha1.Observation{{Source: v1alpha1.ObservedByPrometheus}}}
		assert.Equal(t, c.want, severityOf(v1alpha1.WorkloadWhisperSpec{Finding: v1alpha1.LimitTooLow, Evidence: evidence}, polled), name)
	}
}
