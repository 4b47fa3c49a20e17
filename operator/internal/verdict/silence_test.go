package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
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

func TestHarmFromASilentAlertHasNotEnded(t *testing.T) {
	w := newWorld(t, "Deployment", 0)
	w.delayRequests(0.9)
	w.pass(11 * time.Minute)

	found := w.finding()
	require.Len(t, found.Status.Observations, 1)
	alert := &found.Status.Observations[0]
	alert.Source = v1alpha1.ObservedByAlert
	reported := alert.ObservedAt.Time

	require.True(t, w.retention().EndSilent(found, w.retention().SilentAt(found)))
	require.Len(t, found.Status.Peaks, 1)
	assert.True(t, found.Status.Peaks[0].Impact.SourceSilent)
	assert.WithinDuration(t, reported, found.Status.Peaks[0].Impact.LastSeen.Time, 0)
}
