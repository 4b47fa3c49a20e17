package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// silenceExporter passes time without reports, until the controller ends the pod's finding.
func silenceExporter(w *world) {
	const silence = 15 * time.Minute
	w.nextReport = w.now.Add(48 * time.Hour)
	w.pass(silence)

	pod := w.findings().Whispers[0]
	require.True(w, finding.Retention{Silence: silence}.EndSilent(pod, w.now))
	require.NoError(w, w.api.Status().Update(w.Context(), pod))
	w.nextCheck = w.now
}

func TestSilentHarmKeepsTheTimeOfItsLastReport(t *testing.T) {
	w := newWorld(t, "Deployment", 0)
	w.delayRequests(0.9)
	w.pass(11 * time.Minute)
	silenceExporter(w)

	for _, later := range []time.Duration{time.Minute, 2 * time.Hour} {
		w.pass(later)
		assert.Equal(t, "latency +900ms (stale)", w.summary().Columns().Impact)
		assert.Contains(t, w.summary().Answer().Impact, "by 900 ms on Mar 1 at 12:10 UTC. This is no longer reported, but may continue.")
	}

	w.nextReport = w.now
	w.pass(time.Minute)
	assert.Equal(t, "latency +900ms", w.summary().Columns().Impact)

	w.calm = true
	w.pass(time.Minute)
	assert.Equal(t, "latency +900ms (past)", w.summary().Columns().Impact)
}

func TestSilentThrottlingHasNotRecovered(t *testing.T) {
	w := newWorld(t, "Deployment", 0)
	w.pass(11 * time.Minute)
	silenceExporter(w)
	w.pass(15 * time.Minute)

	assert.Equal(t, v1alpha1.ReasonSilent, w.finding().Status.Reason())
}

func TestADelayIsPastOnlyIfItIsKnownToHaveEnded(t *testing.T) {
	report := func(percent float64, requests *v1alpha1.Requests) verdict.Replica {
		e := v1alpha1.WorkloadEvidence{CPULimitCores: new(0.2), NeededCPULimitCores: new(needed), ThrottlePercentage: &percent, Requests: requests}
		return withEvidence(delayedReplica("web", 0.2, 0.001), func(o *v1alpha1.Observation) { o.Evidence = e })
	}
	slowest := func(seconds, throttled float64) *v1alpha1.Requests {
		return &v1alpha1.Requests{PerSecond: 5, SlowestSeconds: &seconds, SlowestThrottledSeconds: &throttled}
	}

	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	found := &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.5}
	previous := &v1alpha1.WorkloadWhisper{}
	previous.Status.Peaks = []v1alpha1.Replica{harm.PeakEndedAt(v1alpha1.Replica{LimitCores: 0.2, ThrottlePercentage: new(60.0), Impact: found}, now.Add(-time.Minute))}

	for name, c := range map[string]struct {
		current verdict.Replica
		want    string
	}{
		"the slowest requests are fast":           {report(55, slowest(0.02, 0.01)), "latency +500ms (past)"},
		"the throttling has fallen":               {report(10, nil), "latency +500ms (past)"},
		"requests are no longer measured":         {report(55, nil), "latency +500ms (stale)"},
		"the slowest requests wait for a backend": {report(55, slowest(3, 0.01)), "latency +500ms (stale)"},
	} {
		in := verdict.Input{Now: now, Previous: previous, Replicas: []verdict.Replica{c.current}}
		assert.Equal(t, c.want, harm.Cell(verdict.Decide(in).Impact), name)
	}
}
