package advice

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestNearlyIdlePodWarnsOnlyWithEvidence(t *testing.T) {
	type evidence = v1alpha1.Evidence
	idle := new(0.0025)
	slow := &v1alpha1.Requests{SlowestSeconds: new(0.4), SlowestThrottledSeconds: new(0.35)}

	for name, c := range map[string]struct {
		share    float64
		evidence evidence
		want     Severity
	}{
		"a sidecar with probes and scrapes": {28, evidence{ActualCPUCores: idle, ReportedCPUCores: idle}, Info},
		"a sidecar with only scrapes":       {85, evidence{ActualCPUCores: idle}, Info},
		"delayed requests":                  {28, evidence{ActualCPUCores: idle, Requests: slow}, Warning},
		"queued work":                       {60, evidence{ActualCPUCores: idle, QueueSeconds: new(0.7)}, Warning},
		"a pod-level limit":                 {60, evidence{ActualCPUCores: idle, PodLimit: &v1alpha1.PodLimit{}}, Warning},
		"a busy container":                  {60, evidence{ActualCPUCores: new(0.048)}, Warning},
		"only the reported usage is low":    {60, evidence{ReportedCPUCores: idle}, Warning},
	} {
		c.evidence.CPULimitCores = new(0.1)
		c.evidence.ThrottlePercentage = &c.share
		c.evidence.ThrottledSeconds = new(0.7)
		c.evidence.PeriodSeconds = new(60.0)
		spec := v1alpha1.KernelWhisperSpec{SignalType: event.TypeCPUThrottle, Evidence: c.evidence}

		assert.Equal(t, c.want, For(OfWhisper(&v1alpha1.KernelWhisper{Spec: spec})).Severity, name)
	}
}
