package survey

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
