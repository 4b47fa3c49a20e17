package harm

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

func TestAnAwaitedDelayIsTheLongerOne(t *testing.T) {
	queued := WithRareRequests(&v1alpha1.Impact{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: 0.3}, new(1.1))

	assert.Equal(t, "rare requests +1.1s", Cell(asSensitive(queued, false)))
	assert.Equal(t, "latency ~300ms", Cell(asSensitive(queued, true)))
}

func TestTheAnnotationTurnsWaitingIntoHarm(t *testing.T) {
	type evidence = v1alpha1.Evidence
	queued := func(seconds float64) *v1alpha1.Impact {
		return &v1alpha1.Impact{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: seconds, Saturated: seconds == 0, LatencySensitive: true}
	}

	for name, c := range map[string]struct {
		evidence evidence
		cell     string
		harm     *v1alpha1.Impact // with the annotation
	}{
		"a webhook":             {evidence{RareRequestDelaySeconds: new(1.1)}, "rare requests +1.1s", ofAwaitedRequests(1.1)},
		"a consumer":            {evidence{QueueSeconds: new(0.7)}, "queued ~700ms", queued(0.7)},
		"a saturated consumer":  {evidence{Saturated: true}, "saturated", queued(0)},
		"an overloaded webhook": {evidence{RareRequestDelaySeconds: new(1.1), QueueSeconds: new(3.0)}, "rare requests +1.1s, queued ~3s", WithRareRequests(queued(3), new(1.1))},
		"one slow request":      {evidence{RareRequestDelaySeconds: new(1.1), RareDelayIsHarmless: true}, "rare requests +1.1s", nil},
		"a short delay":         {evidence{RareRequestDelaySeconds: new(0.02)}, "rare requests +20ms", nil},
		"a short queue":         {evidence{QueueSeconds: new(0.02)}, "none measured", nil},
		"no delay":              {evidence{}, "none measured", nil},
	} {
		t.Run(name, func(t *testing.T) {
			var pod v1alpha1.KernelWhisper
			pod.Spec.Evidence = c.evidence
			pod.Spec.Evidence.ThrottlePercentage = new(60.0)
			plain := OfPod(&pod)
			assert.False(t, IsHarm(plain))
			assert.Equal(t, c.cell, Cell(plain))

			pod.Spec.Evidence.LatencySensitive = true
			annotated := OfPod(&pod)
			if queue := c.evidence.QueueSeconds; queue != nil && c.harm != nil {
				assert.Equal(t, "latency ~"+formatCompact(*queue), Cell(annotated))
			} else {
				assert.Equal(t, c.cell, Cell(annotated))
			}
			assert.Equal(t, plain, WithoutSensitivity(annotated))

			if c.harm == nil {
				assert.Equal(t, plain, annotated)
				return
			}
			assert.Equal(t, c.harm, annotated)
			assert.True(t, IsHarm(annotated))
			assert.True(t, HasChanged(plain, annotated))
			assert.Negative(t, Compare(annotated, &v1alpha1.Impact{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: 20}))
		})
	}
}
