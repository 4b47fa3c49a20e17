package controller

import (
	"log/slog"
	"strings"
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

	"github.com/kernel-gossip/kernel-gossip/internal/annotation"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

// The findings and the rules must get the same answer.
func TestTeamsOfWorkloads(t *testing.T) {
	const key = "example.com/owner"
	labeled := func(namespace, name, key, team string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: map[string]string{key: team}}
	}
	api := fake.NewClientBuilder().WithObjects(
		&corev1.Namespace{ObjectMeta: labeled("", "shop", key, "payments")},
		&appsv1.Deployment{ObjectMeta: labeled("shop", "search", key, "search")},
		&appsv1.Deployment{ObjectMeta: labeled("shop", "web", owner.TeamLabel, "ignored")},
	).WithIndex(&corev1.Namespace{}, "metadata.name", func(o client.Object) []string { return []string{o.GetName()} }).Build()

	filter := &BatchFilter{API: api, TeamLabel: key, Logger: slog.New(slog.DiscardHandler), Now: time.Now}
	assert.Equal(t, "search", filter.TeamOf(t.Context(), owner.NewRef("shop", "Deployment", "search")))
	assert.Equal(t, "payments", filter.TeamOf(t.Context(), owner.NewRef("shop", "Deployment", "web")))
	assert.Equal(t, "payments", filter.TeamOf(t.Context(), owner.NewRef("shop", "Pod", "debug")))
	assert.Empty(t, filter.TeamOf(t.Context(), owner.NewRef("other", "Deployment", "web")))

	b := newBed(t, interceptor.Funcs{})
	b.TeamLabel = key
	require.NoError(t, newBudgets(b.Options, api).read(t.Context()))
	assert.Equal(t, 1, testutil.CollectAndCount(b.Metrics.WorkloadTeams))
	assert.InDelta(t, 1, testutil.ToFloat64(b.Metrics.WorkloadTeams.WithLabelValues("shop", "search", "Deployment", "search")), 0)
	assert.InDelta(t, 1, testutil.ToFloat64(b.Metrics.NamespaceTeams.WithLabelValues("shop", "payments")), 0)
}

// An Event and the command show must report the same mistake.
func TestAnIgnoredMaxDelayIsReported(t *testing.T) {
	with := func(key, value string) map[string]string { return map[string]string{key: value} }
	deployment := func(annotations, labels, ofTemplate map[string]string) client.Object {
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", Annotations: annotations, Labels: labels}}
		d.Spec.Template.Annotations = ofTemplate
		return d
	}
	valid := with(delay.Annotation, "1s")

	for want, object := range map[string]client.Object{
		`"200" has no unit`:                   deployment(with(delay.Annotation, "200"), nil, nil),
		"below the minimum of 10ms":           &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Annotations: with(delay.Annotation, "5ms")}},
		`"kernel-gossip.dev/maxdelay" is ign`: deployment(with("kernel-gossip.dev/maxdelay", "1s"), nil, nil),
		`"kernel-gossip.dev/max-dealy" is ig`: deployment(with("kernel-gossip.dev/max-dealy", "1s"), nil, nil),
		"a label is ignored":                  deployment(nil, valid, nil),
		"on a Job; annotate the namespace":    &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", Annotations: valid}},
		"":                                    deployment(valid, with("example.com/max-delay", "3"), valid),
	} {
		b := newBed(t, interceptor.Funcs{}, object)
		recorded := events.NewFakeRecorder(10)
		b.Recorder = store.NewRecorder(slog.New(slog.DiscardHandler), recorded)
		require.NoError(t, newBudgets(b.Options, b.api).read(t.Context()))

		workload := owner.NewRef("shop", "Deployment", "web")
		if _, isJob := object.(*batchv1.Job); isJob {
			workload.Kind = "job"
		}
		shown := strings.Join(annotation.ReadSetting(t.Context(), b.api, workload).Mistakes, "\n")

		if want == "" {
			assert.Empty(t, recorded.Events)
			assert.Empty(t, shown)
			continue
		}
		require.Len(t, recorded.Events, 1, want)
		assert.Contains(t, <-recorded.Events, want)
		assert.Contains(t, shown, want)
	}
}
