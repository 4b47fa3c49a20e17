package store

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestAnEventWithoutNewsReadsNothing(t *testing.T) {
	reads := 0
	var uncounted client.Reader
	b := inCluster(t, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
			reads++
			uncounted = c
			return c.Get(ctx, key, o, options...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			reads++
			return c.List(ctx, list, options...)
		},
	}, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web-0", UID: "a"}, Spec: corev1.PodSpec{NodeName: "n1"}})

	signal := func(percent, recommended float64) event.Signal {
		s := throttled(b.now)
		s.PodUID = "a"
		s.OnlyNode = "n1"
		s.CPU = &event.CPU{
			ThrottlePercentage: percent, CPULimit: new(0.2), CPURequest: new(0.1), QOSClass: "Burstable", ActualCPUUsage: new(percent / 500),
			RecommendedCPULimit: &recommended, Prediction: &event.Prediction{Outcome: event.OutcomePredicted},
		}
		return s
	}
	name := b.send(signal(70, 1.1)).Name
	defer b.cluster.UseCache(uncounted)()

	for _, c := range []struct {
		name                 string
		after                time.Duration
		percent, recommended float64
		wantsReads           bool
	}{
		{"a repeat", 5 * time.Minute, 73, 1.1, false},
		{"a higher need", 5 * time.Minute, 73, 2.4, true},
		{"another repeat", 5 * time.Minute, 71, 2.4, false},
		{"old advice", time.Hour, 72, 2.4, true},
	} {
		b.pass(c.after)
		reads = 0
		require.NoError(t, b.Accept(t.Context(), signal(c.percent, c.recommended)))
		assert.Equal(t, c.wantsReads, reads > 0, c.name)
		assert.Equal(t, &c.percent, b.whisper(name).Spec.Evidence.ThrottlePercentage, c.name)
	}

	fromOtherNode := signal(72, 2.4)
	fromOtherNode.OnlyNode = "n2"
	assert.ErrorContains(t, b.Accept(t.Context(), fromOtherNode), "is not a pod of node n2")
}

func TestAJudgmentIsStoredUnchanged(t *testing.T) {
	for severity, impact := range map[v1alpha1.Severity]v1alpha1.ImpactType{"critical": v1alpha1.ImpactStalled, "info": v1alpha1.ImpactSlowerBatch} {
		s := event.Signal{Head: throttled(noon()).Head, Source: event.SourceEBPF, Values: map[string]float64{"runqueue_wait_percent": 70}}
		s.Type = event.TypeCPUStarvation
		s.Judgment = &event.Judgment{Impact: event.Impact{Type: string(impact)}, Severity: string(severity)}

		w := inDirectory(t).send(s)
		assert.Equal(t, impact, w.Status.Impact.Type)
		assert.Equal(t, severity, w.Spec.Severity)
	}
}
