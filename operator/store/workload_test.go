package store

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// alert returns one about a Deployment with a limit of 500m that needs 1.2 cores.
func alert(t *testing.T, name string, annotations map[string]string) workload.Report {
	t.Helper()
	r, _, err := workload.Decode(map[string]string{
		"alertname": name, "namespace": "shop", "workload": "web", "workload_kind": "Deployment", "container": "app",
	}, annotations, true, noon())
	require.NoError(t, err)
	return r
}

func tooLow(t *testing.T) workload.Report {
	t.Helper()
	return alert(t, workload.AlertTooLow, map[string]string{
		"throttle_percentage": "40", "budget_percentage": "1", "limit_cores": "0.5", "needed_limit_cores": "1.2", "request_cores": "0.5", "needed_request_cores": "0.8",
	})
}

func deployment(containers ...corev1.Container) *appsv1.Deployment {
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "d1"}}
	web.Spec.Template.Spec.Containers = containers
	return web
}

// sendWorkload stores a report and returns its whisper, or nil.
func (b *bed) sendWorkload(r workload.Report) *v1alpha1.WorkloadWhisper {
	b.t.Helper()
	require.NoError(b.t, b.AcceptWorkload(b.t.Context(), r))
	return read[*v1alpha1.WorkloadWhisper](b, r.ObjectName())
}

func TestWorkloadsInACluster(t *testing.T) {
	half := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m"), corev1.ResourceMemory: resource.MustParse("1Gi")}
	web := deployment(corev1.Container{Name: "app", Resources: corev1.ResourceRequirements{Limits: half, Requests: half}})
	scaler := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}}
	scaler.Spec.ScaleTargetRef = autoscalingv2.CrossVersionObjectReference{Kind: "Deployment", Name: "web"}
	scaler.Spec.Metrics = []autoscalingv2.MetricSpec{{Resource: &autoscalingv2.ResourceMetricSource{Name: "cpu", Target: autoscalingv2.MetricTarget{AverageUtilization: new(int32(80))}}}}
	b := inCluster(t, interceptor.Funcs{}, web, scaler)
	w := b.sendWorkload(tooLow(t))
	assert.Equal(t, v1alpha1.Active, w.Status.Phase)
	require.Len(t, w.OwnerReferences, 1)
	assert.EqualValues(t, "d1", w.OwnerReferences[0].UID)
	assert.Contains(t, w.Status.Patch, "requests:\n            cpu: 1200m", "the template is Guaranteed")
	assert.Contains(t, w.Status.Recommendations[len(w.Status.Recommendations)-1].SuggestedValue, "averageUtilization: 33")

	w = b.sendWorkload(alert(t, workload.AlertChanged, map[string]string{"throttle_percentage": "3", "limit_cores": "1.2"}))
	require.Len(t, w.Status.Changes, 1)
	assert.Equal(t, new(1.0), w.Status.Changes[0].PredictedPercentage)
	assert.Equal(t, new(3.0), w.Status.Changes[0].MeasuredPercentage)
	assert.Equal(t, 1, testutil.CollectAndCount(b.opts.Metrics.errors))

	gone := tooLow(t)
	gone.Name = "gone"
	assert.Nil(t, b.sendWorkload(gone), "a workload that is gone has none")
}

// The alert that reports the new limit may also have the next finding.
func TestAWorkloadsChangedLimitIsKept(t *testing.T) {
	b := inCluster(t, interceptor.Funcs{}, &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}})
	b.sendWorkload(tooLow(t))
	w := b.sendWorkload(alert(t, workload.AlertTooLow, map[string]string{
		"throttle_percentage": "20", "budget_percentage": "1", "limit_cores": "0.8", "needed_limit_cores": "1.2",
	}))
	require.Len(t, w.Status.Changes, 1)
	assert.Equal(t, 0.5, w.Status.Changes[0].FromCores)
	assert.Equal(t, new(40.0), w.Status.Changes[0].BeforePercentage)
}

func TestWorkloadsInADirectory(t *testing.T) {
	b := inDirectory(t)
	stored := func() *v1alpha1.WorkloadWhisper { return read[*v1alpha1.WorkloadWhisper](b, "deployment.web.app") }
	keep := finding.Retention{TTL: 24 * time.Hour, AlertSilence: 2 * time.Hour}
	b.sendWorkload(tooLow(t))
	b.pass(time.Hour)
	b.reconcile(keep)
	assert.Equal(t, v1alpha1.Active, stored().Status.Phase)
	b.pass(time.Hour)
	b.reconcile(keep)
	assert.Equal(t, v1alpha1.Resolved, stored().Status.Phase, "Alertmanager has not repeated it")
	b.pass(24 * time.Hour)
	b.reconcile(keep)
	assert.Nil(t, stored())
}

// What else in the cluster decides about the resources of a Deployment's pods.
func TestWhatDecidesAboutResources(t *testing.T) {
	cpu := func(s string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(s)}
	}
	vertical := func(mode, values string) *unstructured.Unstructured {
		v := &unstructured.Unstructured{Object: map[string]any{"spec": map[string]any{
			"targetRef":      map[string]any{"kind": "Deployment", "name": "web"},
			"updatePolicy":   map[string]any{"updateMode": mode},
			"resourcePolicy": map[string]any{"containerPolicies": []any{map[string]any{"containerName": "*", "controlledValues": values}, map[string]any{"containerName": "log", "mode": "Off"}}},
		}}}
		v.SetAPIVersion("autoscaling.k8s.io/v1")
		v.SetKind("VerticalPodAutoscaler")
		v.SetNamespace("shop")
		v.SetName("vertical")
		return v
	}
	limits := func(item corev1.LimitRangeItem) *corev1.LimitRange {
		return &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "small"}, Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{item}}}
	}
	quota := func(hard, used string) *corev1.ResourceQuota {
		q := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "all"}}
		q.Status.Hard, q.Status.Used = corev1.ResourceList{corev1.ResourceLimitsCPU: resource.MustParse(hard)}, corev1.ResourceList{corev1.ResourceLimitsCPU: resource.MustParse(used)}
		return q
	}
	for name, c := range map[string]struct {
		other  client.Object
		change func(*appsv1.Deployment)
		want   workload.Template
	}{
		"nothing":                              {},
		"a renamed container":                  {change: func(d *appsv1.Deployment) { d.Spec.Template.Spec.Containers[0].Name = "web" }, want: workload.Template{Lacks: true}},
		"a VerticalPodAutoscaler":              {other: vertical("Auto", ""), want: workload.Template{Vertical: &workload.VerticalAutoscaler{Name: "vertical", Limits: true}}},
		"a VerticalPodAutoscaler of requests":  {other: vertical("Auto", "RequestsOnly"), want: workload.Template{Vertical: &workload.VerticalAutoscaler{Name: "vertical"}}},
		"a VerticalPodAutoscaler that advises": {other: vertical("Off", "")},
		"a LimitRange for containers": {other: limits(corev1.LimitRangeItem{Type: "Container", Max: cpu("1"), Min: cpu("100m"), MaxLimitRequestRatio: cpu("4")}),
			want: workload.Template{CPU: workload.Allowed{Least: 0.1, Most: 1, By: "LimitRange small", Ratio: 4}}},
		"a LimitRange for pods": {other: limits(corev1.LimitRangeItem{Type: "Pod", Max: cpu("1")}), want: workload.Template{CPU: workload.Allowed{Most: 0.75, By: "LimitRange small"}}},
		"a ResourceQuota":       {other: quota("4", "3"), want: workload.Template{CPU: workload.Allowed{Most: 1.5, By: "ResourceQuota all"}}},
		"an owner": {change: func(d *appsv1.Deployment) {
			d.OwnerReferences = []metav1.OwnerReference{{APIVersion: "x/v1", Kind: "Shop", Name: "main", UID: "s1", Controller: new(true)}}
		}, want: workload.Template{Controller: "Shop main"}},
		"Argo CD": {change: func(d *appsv1.Deployment) {
			d.Annotations = map[string]string{"argocd.argoproj.io/tracking-id": "shop:apps/Deployment:shop/web"}
		}, want: workload.Template{Source: "Argo CD (Application shop)"}},
		"Flux": {change: func(d *appsv1.Deployment) {
			d.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "apps", "kustomize.toolkit.fluxcd.io/namespace": "flux-system"}
		}, want: workload.Template{Source: "Flux (Kustomization flux-system/apps)"}},
	} {
		t.Run(name, func(t *testing.T) {
			web := deployment(corev1.Container{Name: "app"}, corev1.Container{Name: "log", Resources: corev1.ResourceRequirements{Limits: cpu("250m")}})
			if c.change != nil {
				c.change(web)
			}
			objects := []client.Object{web}
			if c.other != nil {
				objects = append(objects, c.other)
			}
			b := inCluster(t, interceptor.Funcs{}, objects...)
			got, err := b.cluster.template(t.Context(), tooLow(t))
			require.NoError(t, err)
			got.Owner = nil
			assert.Equal(t, c.want, got)
		})
	}
}
