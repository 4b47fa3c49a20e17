package controller

import (
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/sensitive"
	"github.com/kernel-gossip/kernel-gossip/operator/notify"
)

func withSensitivity(namespace, name, value string) metav1.ObjectMeta {
	m := metav1.ObjectMeta{Namespace: namespace, Name: name}
	if value != "" {
		m.Annotations = map[string]string{sensitive.Annotation: value}
	}
	return m
}

// Events and the rules must get the same answer.
func TestLatencySensitivityOfAWorkload(t *testing.T) {
	for name, c := range map[string]struct {
		workload, namespace string
		want                bool
		workloadSeries      int
	}{
		"no annotation":               {},
		"on the workload":             {workload: "true", want: true, workloadSeries: 1},
		"on the namespace":            {namespace: "True", want: true},
		"on both":                     {workload: "true", namespace: "true", want: true},
		"the workload opts out":       {workload: "false", namespace: "true", workloadSeries: 1},
		"an invalid value is ignored": {workload: "very", namespace: "true", want: true},
	} {
		t.Run(name, func(t *testing.T) {
			objects := []client.Object{
				&corev1.Namespace{ObjectMeta: withSensitivity("", "shop", c.namespace)},
				&appsv1.Deployment{ObjectMeta: withSensitivity("shop", "web", c.workload)},
				&batchv1.CronJob{ObjectMeta: withSensitivity("shop", "web", c.workload)},
			}
			byName := func(o client.Object) []string { return []string{o.GetName()} }
			api := fake.NewClientBuilder().WithObjects(objects...).WithIndex(&corev1.Namespace{}, "metadata.name", byName).Build()

			next := &lastSignal{}
			f := &BatchFilter{Next: next, API: api, Logger: slog.New(slog.DiscardHandler), Now: time.Now}
			head := event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", WorkloadKind: "Deployment", WorkloadName: "web"}
			require.NoError(t, f.Accept(t.Context(), event.Signal{Head: head}))
			assert.Equal(t, c.want, next.LatencySensitive)
			assert.Equal(t, c.want, f.IsLatencySensitive(t.Context(), "shop", "deployment", "web"))
			assert.Equal(t, c.namespace != "", f.IsLatencySensitive(t.Context(), "shop", "Pod", "web"))
			assert.False(t, f.IsLatencySensitive(t.Context(), "shop", "CronJob", "web"))

			b := newBed(t, interceptor.Funcs{})
			require.NoError(t, newBudgets(b.Options, api).read(t.Context()))
			require.Equal(t, c.workloadSeries, testutil.CollectAndCount(b.Metrics.SensitiveWorkloads))
			assert.Equal(t, c.namespace != "", testutil.CollectAndCount(b.Metrics.SensitiveNamespaces) == 1)
			if c.workloadSeries > 0 {
				assert.Equal(t, c.want, testutil.ToFloat64(b.Metrics.SensitiveWorkloads) == 1)
			}
		})
	}
}

func TestAnIgnoredSensitivityIsReported(t *testing.T) {
	deployment := func(annotations, labels map[string]string) client.Object {
		return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", Annotations: annotations, Labels: labels}}
	}

	for want, object := range map[string]client.Object{
		`"yes" is neither "true" nor "false"`: deployment(map[string]string{sensitive.Annotation: "yes"}, nil),
		"check its spelling":                  deployment(map[string]string{"kernel-gossip.io/latency-sensitive": "true"}, nil),
		"a label is ignored":                  deployment(nil, map[string]string{sensitive.Annotation: "true"}),
		"ignored on a Job":                    &batchv1.Job{ObjectMeta: withSensitivity("shop", "backup", "true")},
		"":                                    deployment(nil, map[string]string{"example.com/latency-sensitive": "true"}),
	} {
		b := newBed(t, interceptor.Funcs{}, object)
		recorded := events.NewFakeRecorder(10)
		b.Recorder = notify.New(slog.New(slog.DiscardHandler), recorded)
		require.NoError(t, newBudgets(b.Options, b.api).read(t.Context()))

		if want == "" {
			assert.Empty(t, recorded.Events)
			continue
		}
		require.Len(t, recorded.Events, 1, want)
		assert.Contains(t, <-recorded.Events, want)
	}
}
