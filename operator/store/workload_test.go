package store

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// weekOf is what Prometheus knows about a container. Its week shows no problem if Finding is empty.
type weekOf struct {
	workload.ID
	Finding  v1alpha1.Finding
	Evidence v1alpha1.WorkloadEvidence
}

// reportAbout returns the week of a container of the Deployment web.
func reportAbout(finding v1alpha1.Finding, e v1alpha1.WorkloadEvidence) weekOf {
	return weekOf{workload.ID{Namespace: "shop", Kind: "Deployment", Name: "web", Container: "app"}, finding, e}
}

func tooLow(t *testing.T) weekOf {
	t.Helper()
	return reportAbout(v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{
		ThrottlePercentage: new(40.0), BudgetPercentage: new(1.0), CPULimitCores: new(0.5), NeededCPULimitCores: new(1.2), CPURequestCores: new(0.5), NeededCPURequestCores: new(0.8),
	})
}

func deployment(containers ...corev1.Container) *appsv1.Deployment {
	web := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web", UID: "d1"}}
	web.Spec.Template.Spec.Containers = containers
	return web
}

// reconcileWeek replaces the week of a container, and updates its finding.
func (b *bed) reconcileWeek(r weekOf) error {
	c := finding.Container{Workload: r.Ref(), Name: r.Container}
	if b.weekOf == nil {
		b.weekOf = map[finding.Container]*verdict.Week{}
		b.UseWeeks(func(c finding.Container) *verdict.Week { return b.weekOf[c] })
	}

	if b.cluster != nil {
		b.t.Cleanup(b.cluster.UseCache(b.cluster.client))
	}

	week := &verdict.Week{ReadAt: b.now, Kind: r.Kind, Evidence: r.Evidence, MayLower: r.Finding == v1alpha1.LimitTooHigh}
	if r.Finding == v1alpha1.LimitTooLow {
		week.CostlyCores = *r.Evidence.CPULimitCores
	}
	b.weekOf[c] = week

	_, err := b.ReconcileWorkload(b.t.Context(), c)
	return err
}

// sendWorkload is like reconcileWeek, but returns the WorkloadWhisper, or nil.
func (b *bed) sendWorkload(r weekOf) *v1alpha1.WorkloadWhisper {
	b.t.Helper()
	require.NoError(b.t, b.reconcileWeek(r))
	return read[*v1alpha1.WorkloadWhisper](b, r.ObjectName())
}

func (b *bed) setTemplateLimit(cpu string) {
	web := deployment()
	require.NoError(b.t, b.cluster.client.Get(b.t.Context(), client.ObjectKeyFromObject(web), web))
	web.Spec.Template.Spec.Containers[0].Resources.Limits[corev1.ResourceCPU] = resource.MustParse(cpu)
	require.NoError(b.t, b.cluster.client.Update(b.t.Context(), web))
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
	assert.Contains(t, b.shown(w, false).Patch, "the pod becomes Burstable", "the template is Guaranteed")
	assert.Contains(t, w.Status.Recommendations[0].StayGuaranteed.Reason, "a target of 33% instead of 80%")

	b.setTemplateLimit("1200m")
	w = b.sendWorkload(reportAbout("", v1alpha1.WorkloadEvidence{ThrottlePercentage: new(3.0), CPULimitCores: new(1.2)}))
	require.Len(t, w.Status.Changes, 1)
	assert.Equal(t, new(1.0), w.Status.Changes[0].PredictedPercentage)

	gone := tooLow(t)
	gone.Name = "gone"
	assert.Nil(t, b.sendWorkload(gone), "a deleted workload gets no finding")
}

// One poll can show both a changed limit and a new finding at that limit.
func TestAWorkloadsChangedLimitIsKept(t *testing.T) {
	b := clusterWith(t, []string{web(app(burstable))}, "", nil)
	b.sendWorkload(tooLow(t))
	b.setTemplateLimit("800m")
	w := b.sendWorkload(reportAbout(v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{
		ThrottlePercentage: new(20.0), BudgetPercentage: new(1.0), CPULimitCores: new(0.8), NeededCPULimitCores: new(1.2),
	}))
	require.Len(t, w.Status.Changes, 1)
	assert.Equal(t, 0.5, w.Status.Changes[0].FromCores)
	assert.Equal(t, new(40.0), w.Status.Changes[0].BeforePercentage)
}

func TestWorkloadsInADirectory(t *testing.T) {
	b := inDirectory(t)
	stored := func() *v1alpha1.WorkloadWhisper { return read[*v1alpha1.WorkloadWhisper](b, "deployment.web.app") }
	keep := finding.Retention{TTL: 24 * time.Hour}
	b.sendWorkload(tooLow(t))
	b.UseWeeks(nil)

	b.pass(time.Hour)
	b.reconcile(keep)
	assert.Equal(t, v1alpha1.Active, stored().Status.Phase)

	b.pass(2 * time.Hour)
	b.reconcile(keep)
	assert.Equal(t, v1alpha1.Resolved, stored().Status.Phase, "the operator no longer reads Prometheus")

	b.pass(24 * time.Hour)
	b.reconcile(keep)
	assert.Nil(t, stored())
}

func TestAResolvedWorkloadMakesRoom(t *testing.T) {
	b := inDirectory(t)
	b.opts.Limits.PerNamespace = 1
	first := tooLow(t)
	second := tooLow(t)
	second.Name = "cart"
	b.sendWorkload(first)
	require.ErrorIs(t, b.reconcileWeek(second), event.ErrCapacity)

	first.Finding = ""
	b.sendWorkload(first)
	b.pass(time.Minute)
	b.sendWorkload(second)
	assert.Equal(t, []string{"deployment.cart.app"}, b.names(v1alpha1.WorkloadWhisperKind))
}
