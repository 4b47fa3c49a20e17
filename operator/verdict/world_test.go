package verdict_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	registry "github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/controller"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// needed is the limit that the modeled container needs.
const needed = 1.1

// world has one workload with one pod. The operator's store, poller and budgets are real. The API
// server, the exporter, Prometheus and the time are modeled.
type world struct {
	*testing.T
	kind     string
	interval time.Duration // between polls; 0 without Prometheus
	now      time.Time
	api      client.Client
	url      string

	template     float64
	pod          *corev1.Pod // nil if no pod runs
	pods         int
	limit        float64 // of the last pod
	costlyLimit  float64 // the highest limit that has throttled the running container
	resized      bool
	calm         bool // the container has no work
	starting     bool
	booting      bool // any limit throttles the container
	booted       bool // the counters in Prometheus include a throttled boot
	unscraped    bool
	requests     *event.Requests // while the container is throttled; nil unless it is a server
	queueSeconds *float64
	endedAt      time.Time

	store  *store.Kubernetes
	sink   *controller.BatchFilter
	poller *prometheus.Poller

	throttled                       bool // as last reported
	nextPoll, nextReport, nextCheck time.Time
}

func newWorld(t *testing.T, kind string, interval time.Duration) *world {
	w := &world{T: t, kind: kind, interval: interval, now: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), template: 0.2}
	scheme := runtime.NewScheme()
	require.NoError(t, errors.Join(corev1.AddToScheme(scheme), appsv1.AddToScheme(scheme), batchv1.AddToScheme(scheme), autoscalingv2.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	builder := fake.NewClientBuilder().WithScheme(scheme)
	for name, valuesOf := range store.Indexes() {
		builder.WithIndex(&v1alpha1.KernelWhisper{}, name, valuesOf)
	}
	w.api = builder.
		WithTypeConverters(managedfields.NewDeducedTypeConverter()).
		WithObjects(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}).
		WithIndex(&corev1.Namespace{}, "metadata.name", func(o client.Object) []string { return []string{o.GetName()} }).
		WithStatusSubresource(&v1alpha1.KernelWhisper{}, &v1alpha1.WorkloadWhisper{}).
		WithInterceptorFuncs(interceptor.Funcs{List: w.list, Apply: applySpec, SubResourceApply: applyStatus}).Build()

	server := httptest.NewServer(http.HandlerFunc(w.answerQuery))
	t.Cleanup(server.Close)
	w.url = server.URL

	require.NoError(t, w.api.Create(t.Context(), w.object()))
	w.startPod()
	w.startOperator()

	return w
}

// list marks resized pods as the API server does.
func (w *world) list(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
	err := c.List(ctx, list, options...)
	if pods, ok := list.(*corev1.PodList); ok && w.resized {
		for i := range pods.Items {
			pods.Items[i].ManagedFields = []metav1.ManagedFieldsEntry{{Subresource: "resize"}}
		}
	}
	return err
}

// applySpec and applyStatus replace a part of an object, as server-side apply does for its only manager.
func applySpec(ctx context.Context, c client.WithWatch, config runtime.ApplyConfiguration, _ ...client.ApplyOption) error {
	u := &unstructured.Unstructured{Object: config.(runtime.Unstructured).UnstructuredContent()}
	defer func() { config.(runtime.Unstructured).SetUnstructuredContent(u.Object) }()
	if u.GetResourceVersion() == "" {
		return c.Create(ctx, u)
	}
	return c.Update(ctx, u)
}

func applyStatus(ctx context.Context, c client.Client, _ string, config runtime.ApplyConfiguration, _ ...client.SubResourceApplyOption) error {
	u := &unstructured.Unstructured{Object: config.(runtime.Unstructured).UnstructuredContent()}
	defer func() { config.(runtime.Unstructured).SetUnstructuredContent(u.Object) }()
	return c.Status().Update(ctx, u)
}

// startOperator replaces everything that the operator has in memory.
func (w *world) startOperator() {
	now := func() time.Time { return w.now }
	log := slog.New(slog.DiscardHandler)
	w.store = store.NewKubernetes(w.Context(), w.api, store.Options{Now: now})
	w.store.UseCache(w.api)
	w.sink = &controller.BatchFilter{Next: w.store, API: w.api, Logger: log, Now: now}
	w.store.UseBudgets(w.sink.BudgetOf)

	queries, err := prometheus.NewClient(w.url, "")
	require.NoError(w, err)
	w.poller = prometheus.New(prometheus.Options{
		Client: queries, Registerer: registry.NewRegistry(), Logger: log, Now: now,
		Workloads: func(context.Context) ([]*v1alpha1.WorkloadWhisper, error) { return w.findings().Workloads, nil },
		Alerts:    func(context.Context, []prometheus.Alert) error { return nil },
	})
	if w.interval > 0 {
		w.store.UseWeeks(w.poller.Week)
	}

	w.nextPoll = w.now
	w.nextCheck = w.now
}

func podSpec(cores float64) corev1.PodSpec {
	c := corev1.Container{Name: "app"}
	c.Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m")}
	if cores > 0 {
		c.Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(limit.Format(cores))}
	}
	return corev1.PodSpec{Containers: []corev1.Container{c}}
}

func (w *world) object() client.Object {
	name := metav1.ObjectMeta{Namespace: "shop", Name: "web"}
	template := corev1.PodTemplateSpec{Spec: podSpec(w.template)}
	switch w.kind {
	case "Deployment":
		return &appsv1.Deployment{ObjectMeta: name, Spec: appsv1.DeploymentSpec{Template: template}}
	case "CronJob":
		return &batchv1.CronJob{ObjectMeta: name, Spec: batchv1.CronJobSpec{JobTemplate: batchv1.JobTemplateSpec{Spec: batchv1.JobSpec{Template: template}}}}
	case "Job":
		return &batchv1.Job{ObjectMeta: name, Spec: batchv1.JobSpec{Template: template}}
	}
	return &corev1.ConfigMap{ObjectMeta: name} // The operator never reads a custom resource.
}

func (w *world) setTemplate(cores float64) {
	w.template = cores
	require.NoError(w, w.api.Update(w.Context(), w.object()))
}

func (w *world) startPod() {
	parent := metav1.OwnerReference{Kind: w.kind, Name: "web", Controller: new(true)}
	switch w.kind {
	case "Deployment":
		parent.Kind = "ReplicaSet"
		parent.Name = "web-abc"
	case "CronJob":
		parent.Kind = "Job"
		parent.Name = fmt.Sprint("web-", w.now.Unix()/60)
	}

	w.pods++
	w.pod = &corev1.Pod{Spec: podSpec(w.template), ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: fmt.Sprint("web-", w.pods), CreationTimestamp: metav1.NewTime(w.now),
		Labels: map[string]string{"pod-template-hash": "abc"}, OwnerReferences: []metav1.OwnerReference{parent},
	}}
	require.NoError(w, w.api.Create(w.Context(), w.pod))
	w.limit = w.template
	w.resized = false
	w.throttled = false
}

// finishPod keeps the pod and its finding, as Kubernetes does after a run.
func (w *world) finishPod() {
	w.pod.Status.Phase = corev1.PodSucceeded
	require.NoError(w, w.api.Status().Update(w.Context(), w.pod))
	w.pod = nil
	w.endedAt = w.now
}

// deletePods also does the work of the garbage collector.
func (w *world) deletePods() {
	if w.pod != nil {
		w.finishPod()
	}
	if len(w.findings().Whispers) > 0 {
		w.nextCheck = w.now
	}
	require.NoError(w, w.api.DeleteAllOf(w.Context(), &corev1.Pod{}, client.InNamespace("shop")))
	require.NoError(w, w.api.DeleteAllOf(w.Context(), &v1alpha1.KernelWhisper{}, client.InNamespace("shop")))
}

func (w *world) isThrottled() bool { return w.booting || (!w.calm && w.limit > 0 && w.limit < needed) }

// pass runs the exporter, the poller and the controller.
func (w *world) pass(d time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); w.now = w.now.Add(time.Minute) {
		w.export()
		if w.isThrottled() && !w.booting {
			w.costlyLimit = max(w.costlyLimit, w.limit)
		}
		if w.interval > 0 && !w.now.Before(w.nextPoll) {
			w.poller.Poll(w.Context(), func(finding.Container) { w.nextCheck = w.now })
			w.nextPoll = w.now.Add(w.interval)
		}

		if !w.now.Before(w.nextCheck) {
			next, err := w.store.ReconcileWorkload(w.Context(), finding.Container{Workload: owner.NewRef("shop", w.kind, "web"), Name: "app"})
			require.NoError(w, err)
			w.nextCheck = w.now.Add(cmp.Or(next, math.MaxInt64))
		}
	}
}

// export reports a change of the throttling at once, and repeats throttling every five minutes.
func (w *world) export() {
	repeats := w.throttled && !w.now.Before(w.nextReport)
	if w.pod == nil || (w.throttled == w.isThrottled() && !repeats) {
		return
	}

	w.throttled = w.isThrottled()
	s := event.Signal{Source: event.SourceEBPF, Head: event.Head{
		Type: event.TypeCPUThrottle, Namespace: "shop", PodName: w.pod.Name, ContainerName: "app", WorkloadKind: w.kind, WorkloadName: "web", Timestamp: w.now,
	}}
	s.Resolved = !w.throttled
	if w.throttled {
		s.CPU = &event.CPU{ThrottlePercentage: 70, CPULimit: new(w.limit), RecommendedCPULimit: new(needed), Prediction: &event.Prediction{Outcome: event.OutcomePredicted}}
		s.CPU.Starting = w.starting || w.booting
		s.CPU.Requests = w.requests
		s.CPU.QueueSeconds = w.queueSeconds
		s.CPU.ActualCPUUsage = new(0.088)
	}
	require.NoError(w, w.sink.Accept(w.Context(), s))
	w.nextReport = w.now.Add(5 * time.Minute)
	w.nextCheck = w.now
}

func (w *world) answerQuery(out http.ResponseWriter, r *http.Request) {
	result := model.Vector{}
	if value, found := w.valueOf(r.FormValue("query")); found && !w.unscraped {
		result = append(result, &model.Sample{Value: model.SampleValue(value), Metric: model.Metric{
			"namespace": "shop", "workload": "web", "container": "app", "limit": model.LabelValue(fmt.Sprint(w.limit)),
			"workload_kind": model.LabelValue(strings.ToLower(w.kind)), // Some stores don't preserve the case.
		}})
	}
	text, _ := json.Marshal(result)
	fmt.Fprintf(out, `{"status":"success","data":{"resultType":"vector","result":%s}}`, text)
}

// valueOf returns ended runs of every kind.
func (w *world) valueOf(query string) (value float64, found bool) {
	switch {
	case strings.HasPrefix(query, "count by"):
		return 1, w.pod != nil
	case strings.Contains(query, "run_timestamp_seconds:ended"):
		return float64(w.endedAt.Unix()), w.pod == nil
	case strings.Contains(query, "cpu_limit_cores:ended"), strings.HasPrefix(query, "min by"):
		return w.limit, w.limit > 0
	case strings.Contains(query, "_limit_enough_"):
		return needed, true
	case strings.Contains(query, "_limit_costly_"):
		return w.costlyLimit, true
	case strings.Contains(query, "_untold_periods_total"):
		return 0, false
	}
	return 0, false
}

func (w *world) findings() store.Findings {
	all, err := w.store.Findings(w.Context())
	require.NoError(w, err)
	return all
}

func (w *world) finding() *v1alpha1.WorkloadWhisper { return cmp.Or(w.findings().Workloads...) }

// state describes the workload's finding, and checks that the plugin and kubectl get agree.
func (w *world) state() string {
	f := w.finding()
	if f == nil {
		return "none"
	}

	columns := f.Status.Columns
	shown := summary.All(w.findings().Whispers, w.findings().Workloads)[0]
	assert.Equal(w, columns.Limit, shown.Columns().Limit)
	if f.Status.Phase == v1alpha1.Resolved {
		assert.Empty(w, shown.SetTo)
		return "resolved at " + cmp.Or(columns.Limit, "no limit")
	}

	assert.Equal(w, columns, shown.Columns())
	if f.Ref().IsRecurring() && shown.Advice() != nil {
		assert.Contains(w, shown.Advice().Command, "--limits=cpu="+columns.SetTo)
	}
	if shown.IsResizedInPlace() {
		return "template " + columns.Limit + " to " + columns.SetTo
	}

	return columns.Limit + " to " + cmp.Or(columns.SetTo, "unknown")
}
