package podtemplate

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

func TestRunningLimits(t *testing.T) {
	limited := func(cpu string) *corev1.ResourceRequirements {
		return &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}}
	}
	infeasible := corev1.PodStatus{
		Conditions:        []corev1.PodCondition{{Type: corev1.PodResizePending, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{Name: "app", Resources: limited("200m")}},
	}
	finished := corev1.PodStatus{Phase: corev1.PodSucceeded}

	for name, c := range map[string]struct {
		kind     string
		status   corev1.PodStatus
		complete bool
		want     Running
	}{
		"running":                            {"Job", corev1.PodStatus{}, false, Running{true, []float64{1.1}}},
		"a resize that the kubelet rejects":  {"Job", infeasible, true, Running{true, []float64{0.2}}},
		"finished":                           {"Job", finished, true, Running{Known: true}},
		"finished, but there are more pods":  {"Job", finished, false, Running{}},
		"a bare pod with a CronJob's labels": {"CronJob", corev1.PodStatus{}, true, Running{Known: true}},
	} {
		pod := corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Resources: *limited("1100m")}}}, Status: c.status}
		assert.Equal(t, c.want, collectRunningLimits(c.kind, []corev1.Pod{pod}, c.complete, "app"), name)
	}
}
