package finding

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// The operator can learn of an annotation minutes before or after the exporter does.
func TestTheSeverityFollowsTheVerdict(t *testing.T) {
	queued := event.Impact{Type: string(v1alpha1.ImpactQueuedWork), QueueSeconds: 0.7}
	awaited := queued
	awaited.LatencySensitive = true

	for name, c := range map[string]struct {
		verdict     *event.Verdict
		isAnnotated bool // according to the operator
		want        v1alpha1.Severity
	}{
		"only the operator knows the annotation": {&event.Verdict{OfLimit: &queued}, true, harm.Info},
		"only the exporter knows the annotation": {&event.Verdict{OfLimit: &awaited}, false, harm.Warning},
		"no verdict, but an annotation":          {nil, true, harm.Warning},
		"no verdict and no annotation":           {nil, false, harm.Info},
	} {
		now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
		report := event.Signal{
			Head:             event.Head{Type: event.TypeCPUThrottle, Timestamp: now},
			Source:           event.SourceEBPF,
			CPU:              &event.CPU{ThrottlePercentage: 60, CPULimit: new(0.1), QueueSeconds: &queued.QueueSeconds, Verdict: c.verdict},
			LatencySensitive: c.isAnnotated,
		}
		w := MergeWhisper(nil, "web", Pod{}, []event.Signal{report}, now)

		assert.Equal(t, c.want, w.Spec.Severity, name)
		assert.Equal(t, c.want, Advise(w).Severity, "%s, from the stored finding", name)
		assert.Equal(t, c.want != harm.Info, harm.IsHarm(w.Status.Impact), name)
	}
}
