package controller

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

func TestAnInvalidBudgetIsReportedOnce(t *testing.T) {
	deployment := func(name string, annotations map[string]string) *appsv1.Deployment {
		return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, Annotations: annotations}}
	}
	budget := func(text string) map[string]string { return map[string]string{BudgetAnnotation: text} }
	b := newBed(t, interceptor.Funcs{}, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop", Annotations: budget("5%")}},
		deployment("web", budget("0.1%")), deployment("batch", nil), deployment("plain", budget("1%")), deployment("typo", budget("some")),
		deployment("cron", budget("off")), &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "build"}})
	recorded := events.NewFakeRecorder(10)
	b.Recorder = store.NewRecorder(slog.New(slog.DiscardHandler), recorded)
	reader := newBudgets(b.Options, b.api)
	for range 2 {
		require.NoError(t, reader.read(t.Context()))
	}
	require.Len(t, recorded.Events, 1)
	assert.Contains(t, <-recorded.Events, `Warning InvalidAnnotation kernel-gossip.dev/throttle-budget: the annotation is ignored because "some" is not a share`)
}

func TestWorkloadsEndAndExpire(t *testing.T) {
	w := &v1alpha1.WorkloadWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "deployment.web.app", Labels: operatorsLabels()}}
	w.Spec = v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: "web", ContainerName: "app"}
	w.Status.Phase, w.Status.LastSeen = v1alpha1.Active, at(-time.Hour)
	b := newBed(t, interceptor.Funcs{}, w, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}})
	b.Retention = finding.Retention{TTL: 24 * time.Hour}
	b.Store = store.NewKubernetes(t.Context(), b.client, store.Options{Now: func() time.Time { return b.now() }})
	b.Store.UseCache(apitest.Unindexed{Reader: b.client})
	checkAt := func(d time.Duration) time.Duration {
		b.now = at(d).UTC
		result, err := containers{b.Options}.Reconcile(t.Context(), finding.ContainerIn(w))
		require.NoError(t, err)
		require.True(t, b.exists(w))
		return result.RequeueAfter
	}

	assert.Positive(t, checkAt(time.Hour), "a resolved finding is still checked for changes of the limit")
	assert.Equal(t, v1alpha1.Resolved, w.Status.Phase)
	b.now = at(26 * time.Hour).UTC
	b.look(w)
	assert.False(t, b.exists(w))
}
