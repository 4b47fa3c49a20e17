package podtemplate

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

func TestRunningLimits(t *testing.T) {
	limited := func(cpu string) *corev1.ResourceRequirements {
		return &corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}}
	}
	infeasible := corev1.PodStatus{
		Conditions:        []corev1.PodCondition{{Type: corev1.PodResizePending, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{Name: "app", Resources: limited("200m")}},
	}
	bare := owner.Workload{Kind: "Pod"}
	finished := corev1.PodStatus{Phase: corev1.PodSucceeded}

	for name, c := range map[string]struct {
		kind   string
		status corev1.PodStatus
		want   []Pod
	}{
		"running":                            {"Job", corev1.PodStatus{}, []Pod{{Owner: bare, LimitCores: 1.1}}},
		"a resize that the kubelet rejects":  {"Job", infeasible, []Pod{{Owner: bare, LimitCores: 0.2}}},
		"finished":                           {"Job", finished, []Pod{{Owner: bare, LimitCores: 1.1, Ended: true}}},
		"a bare pod with a CronJob's labels": {"CronJob", corev1.PodStatus{}, nil},
	} {
		pod := corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Resources: *limited("1100m")}}}, Status: c.status}
		assert.Equal(t, c.want, (&Reader{}).describeReplicas(c.kind, []corev1.Pod{pod}, "app"), name)
	}
}

func TestSelectCommonKeys(t *testing.T) {
	pods := []runningPod{{labelKeys: []string{"app", "leader", "pool"}}, {labelKeys: []string{"app", "pool"}}}
	assert.Equal(t, "app,pool", selectCommonKeys(pods))
}
