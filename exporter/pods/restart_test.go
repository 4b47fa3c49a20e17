package pods

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestHowAContainerEnded(t *testing.T) {
	ended := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	started, finished := metav1.NewTime(ended.Add(-time.Minute)), metav1.NewTime(ended)
	for name, c := range map[string]struct {
		last *corev1.ContainerStateTerminated
		want Restart
	}{
		"removed": {nil, Restart{ExitCode: ExitUnknown}},
		"OOM kill": {
			&corev1.ContainerStateTerminated{ContainerID: "containerd://abc", Reason: "OOMKilled", ExitCode: 137, StartedAt: started, FinishedAt: finished},
			Restart{ContainerID: "abc", ExitCode: 137, OutOfMemory: true, Lived: time.Minute, Ended: ended},
		},
		"never started": {
			&corev1.ContainerStateTerminated{Reason: "StartError", ExitCode: 128, Message: "exec:\n not found", StartedAt: metav1.Unix(0, 0), FinishedAt: finished},
			Restart{ExitCode: 128, StartFailed: true, StartError: "exec: not found", Ended: ended},
		},
		"all containers":    {&corev1.ContainerStateTerminated{Reason: "RestartingAllContainers", ExitCode: 137}, Restart{ExitCode: ExitUnknown, AllRestarted: true}},
		"made-up exit code": {&corev1.ContainerStateTerminated{Reason: "ContainerStatusUnknown", ExitCode: 137}, Restart{ExitCode: ExitUnknown}},
	} {
		c.want.Count, c.want.Grace = 1, 30*time.Second
		status := &corev1.ContainerStatus{RestartCount: 1, LastTerminationState: corev1.ContainerState{Terminated: c.last}}
		assert.Equal(t, &c.want, restartOf(&corev1.Pod{}, &corev1.Container{}, status), name)
	}
}

func TestProbesAndHooksOfARestart(t *testing.T) {
	r := restartOf(&corev1.Pod{Spec: corev1.PodSpec{TerminationGracePeriodSeconds: new(int64(20))}}, &corev1.Container{
		LivenessProbe: &corev1.Probe{TimeoutSeconds: 5, FailureThreshold: 2},
		StartupProbe:  &corev1.Probe{PeriodSeconds: 2, FailureThreshold: 6, TerminationGracePeriodSeconds: new(int64(3))},
		Lifecycle:     &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Sleep: &corev1.SleepAction{Seconds: 7}}},
	}, &corev1.ContainerStatus{RestartCount: 1})
	assert.Equal(t, &Probe{Timeout: 5 * time.Second, Failures: 2, Grace: 20 * time.Second}, r.Liveness)
	assert.Equal(t, &Probe{Period: 2 * time.Second, Failures: 6, Grace: 3 * time.Second}, r.Startup)
	assert.Equal(t, 7*time.Second, r.PreStop.Sleep)
}

func TestOnlyAResizeThatRestartsChangesTheDefinition(t *testing.T) {
	for policy, changes := range map[corev1.ResourceResizeRestartPolicy]bool{corev1.NotRequired: false, corev1.RestartContainer: true} {
		at := func(limit string) Lifecycle {
			return lifecycleOf(&corev1.Pod{}, &corev1.Container{
				Image: "web:1", LivenessProbe: &corev1.Probe{}, ResizePolicy: []corev1.ContainerResizePolicy{{ResourceName: corev1.ResourceCPU, RestartPolicy: policy}},
				Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(limit)}},
			}, &corev1.ContainerStatus{})
		}
		assert.Equal(t, changes, at("1") != at("2"), policy)
	}
}

func TestTheFatalProbe(t *testing.T) {
	container := &corev1.Container{
		StartupProbe:  &corev1.Probe{FailureThreshold: 30, ProbeHandler: corev1.ProbeHandler{Exec: &corev1.ExecAction{}}},
		LivenessProbe: &corev1.Probe{FailureThreshold: 3},
	}
	started := &corev1.ContainerStatus{Started: new(true)}
	deleted := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: &metav1.Time{}}}

	assert.Equal(t, Probe{Failures: 30, Grace: 30 * time.Second, IsExec: true}, lifecycleOf(&corev1.Pod{}, container, &corev1.ContainerStatus{}).FatalProbe)
	assert.Equal(t, Probe{Failures: 3, Grace: 30 * time.Second}, lifecycleOf(&corev1.Pod{}, container, started).FatalProbe)
	assert.Zero(t, lifecycleOf(deleted, container, started).FatalProbe, "a rollout ends the container")
}
