package workload

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
)

func TestNearlyIdleContainerWarnsOnlyWithEvidence(t *testing.T) {
	type evidence = v1alpha1.WorkloadEvidence
	const harmless = v1alpha1.ImpactNoMeasuredHarm

	for name, c := range map[string]struct {
		share    float64
		evidence evidence
		impact   v1alpha1.ImpactType
		want     v1alpha1.Severity
	}{
		"a sidecar with probes and scrapes": {27.1, evidence{CPUUsageCores: new(0.0025)}, harmless, "info"},
		"a sidecar with only scrapes":       {85, evidence{CPUUsageCores: new(0.0025)}, harmless, "info"},
		"delayed requests":                  {27.1, evidence{CPUUsageCores: new(0.0025)}, v1alpha1.ImpactDelayedRequests, "warning"},
		"queued work":                       {60, evidence{CPUUsageCores: new(0.0025)}, v1alpha1.ImpactQueuedWork, "warning"},
		"its own budget":                    {27.1, evidence{CPUUsageCores: new(0.0025), BudgetPercentage: new(0.1)}, harmless, "warning"},
		"a pod-level limit":                 {27.1, evidence{CPUUsageCores: new(0.0025), PodLimit: &v1alpha1.PodLimit{}}, harmless, "warning"},
		"a replica at a lower limit":        {27.1, evidence{CPUUsageCores: new(0.008), WorstPodLimitCores: 0.02}, harmless, "warning"},
		"a busy container":                  {27.1, evidence{CPUUsageCores: new(0.048)}, harmless, "warning"},
		"an unknown usage":                  {27.1, evidence{}, harmless, "warning"},
	} {
		c.evidence.CPULimitCores = new(0.1)
		c.evidence.ThrottlePercentage = &c.share
		polled := verdict.Verdict{Impact: &v1alpha1.Impact{Type: c.impact}, Observations: []v1alpha1.Observation{{Source: v1alpha1.ObservedByPrometheus}}}

		assert.Equal(t, c.want, severityOf(v1alpha1.WorkloadWhisperSpec{Finding: v1alpha1.LimitTooLow, Evidence: c.evidence}, polled), name)
	}
}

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
