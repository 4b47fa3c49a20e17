package survey

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestLimitsOfAPod(t *testing.T) {
	limits := func(cpu string) *corev1.ResourceRequirements {
		return &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}}
	}
	for name, c := range map[string]struct {
		change func(*corev1.Pod)
		want   map[string]float64
		alone  bool
	}{
		"one container": {func(*corev1.Pod) {}, map[string]float64{"app": 0.2}, true},
		"an init container": {func(p *corev1.Pod) {
			p.Spec.InitContainers = []corev1.Container{{Name: "init", Resources: *limits("1")}}
		}, map[string]float64{"app": 0.2}, true},
		"a sidecar": {func(p *corev1.Pod) {
			p.Spec.InitContainers = []corev1.Container{{Name: "proxy", RestartPolicy: new(corev1.ContainerRestartPolicyAlways)}}
		}, map[string]float64{"app": 0.2, "proxy": 0}, false},
		"a pending resize": {func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources, p.Status.ContainerStatuses[0].Resources = *limits("64"), limits("200m")
		}, map[string]float64{"app": 0.2}, true},
		"a pod-level limit": {func(p *corev1.Pod) {
			p.Spec.Resources, p.Spec.Containers = limits("1"), append(p.Spec.Containers, corev1.Container{Name: "shares"})
		}, map[string]float64{"app": 0.2, WholePod: 1}, false},
	} {
		p := web().Pod()
		c.change(p)
		all, got := ContainersOf(p), map[string]float64{}
		for _, container := range all {
			got[container.Name] = container.Limit
		}
		assert.Equal(t, c.want, got, name)
		assert.Equal(t, c.alone, len(all[0].pod.members) == 1, name)
	}
}

func TestCountersSinceStartAreDroppedAfterAResize(t *testing.T) {
	p := web().Pod()
	total := counters{periods: new(1000.0), throttled: new(800.0)}
	c := ContainersOf(p)[0]
	c.Recent, c.Lifetime = &Counts{Seconds: 40, Periods: 400}, c.sinceStart(total, c.started, time.Now())
	assert.Equal(t, ThrottledEarlier, c.Verdict())

	p.ManagedFields = []metav1.ManagedFieldsEntry{{Subresource: "resize", Time: new(metav1.Now())}}
	c = ContainersOf(p)[0]
	assert.Nil(t, c.sinceStart(total, c.started, time.Now()))
}

func TestIdleCronJobHasTheRequestOfItsPods(t *testing.T) {
	job := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "nightly"}}
	job.Spec.JobTemplate.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{
		Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m"), corev1.ResourceMemory: resource.MustParse("1Gi")},
	}}}
	all, err := IdleCronJobs(t.Context(), fake.NewFakeClient(job), "shop", labels.Everything(), nil)
	require.NoError(t, err)
	require.Len(t, all, 1)

	all[0].Recent = &Counts{Seconds: 40, Periods: 400, ThrottledPeriods: 320, ThrottledSeconds: new(25.0)}
	assert.True(t, Rows(all)[0].RequestEqualsLimit)
}
