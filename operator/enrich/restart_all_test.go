package enrich

import (
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// Another container of the pod exited, and its restartPolicyRules have the action RestartAllContainers.
// The kubelet then kills this container without a grace period, and the Event's message is "killing".
func TestRestartAllContainersIsNotAProbeFailure(t *testing.T) {
	k, next := newKubelet(nil), &restartSink{}
	start := k.clock.Now()
	k.clock.SetTime(start.Add(60 * time.Second))
	k.say("Normal", "Killing", "killing")
	k.clock.SetTime(start.Add(61 * time.Second))
	k.say("Normal", "Started", "Container started")
	k.clock.SetTime(start.Add(62 * time.Second))
	s := NewRestarts(next, k, k.clock.Now, prometheus.NewRegistry(), slog.New(slog.DiscardHandler))
	report := stoppedByRuntime(k.clock.Now(), map[string]float64{"exit_code": 137, "probe_timeout_seconds": 1, "probe_failures": 3, "stopped_percent": 60})
	require.NoError(t, s.Accept(t.Context(), report))
	assert.Equal(t, advice.RestartByKubelet, advice.RestartCause(next.last.Values), advice.For(advice.Of(next.last)).Insights)
}
