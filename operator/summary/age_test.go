package summary

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

func ago(age time.Duration) *metav1.Time { return &metav1.Time{Time: time.Now().Add(-age)} }

func TestAnOldWindowSaysWhenItEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for w, want := range map[window]string{
			{60, nil}:                     "in the last 60 seconds",
			{60, ago(10 * time.Second)}:   "in the last 60 seconds",
			{60, ago(-time.Minute)}:       "in the last 60 seconds",
			{60, ago(4 * time.Minute)}:    "over 60 seconds ending 4m ago",
			{300, ago(72 * time.Hour)}:    "over 5 minutes ending 3d ago",
			{3600, ago(10 * time.Minute)}: "in the last hour",
			{3600, ago(40 * time.Minute)}: "over one hour ending 40m ago",
		} {
			assert.Equal(t, want, w.String())
		}

		k := &v1alpha1.KernelWhisper{}
		k.Spec.Evidence.Values = map[string]float64{"window_seconds": 66.2}
		k.Spec.Insights = []string{"In the last 67 seconds, the pod waited"}
		k.Status.LastSeen = ago(time.Hour)
		assert.Equal(t, []string{"Reported 60m ago: In the last 67 seconds, the pod waited"}, PodInsights(k))
	})
}

// The workload's finding was written a moment ago, with the values that its pod reported four minutes ago.
func TestValuesAreAsOldAsThePodsReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := &v1alpha1.KernelWhisper{}
		pod.Spec = v1alpha1.KernelWhisperSpec{SignalType: "cpu_throttle", PodName: "web-0", ContainerName: "app", Workload: "deployment/web"}
		pod.Spec.Evidence = v1alpha1.Evidence{ThrottlePercentage: new(80.0), PeriodSeconds: new(60.0)}
		pod.Status.Phase = v1alpha1.Active
		pod.Status.LastSeen = ago(4 * time.Minute)

		w := &v1alpha1.WorkloadWhisper{}
		w.Spec = v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: "web", ContainerName: "app", Finding: v1alpha1.LimitTooLow}
		w.Status.Phase = v1alpha1.Active
		w.Status.LastSeen = ago(0)
		w.Status.WorstReplica = &v1alpha1.Replica{Pod: "web-0", LimitCores: 0.2, ThrottlePercentage: new(80.0), PeriodSeconds: new(60.0)}

		s := All([]*v1alpha1.KernelWhisper{pod}, []*v1alpha1.WorkloadWhisper{w})[0]
		assert.Equal(t, "Throttled in 80% of CPU periods over 60 seconds ending 4m ago", s.Main().Description)
	})
}

func TestAPodsHarmComesWithThePodsValues(t *testing.T) {
	pod := &v1alpha1.KernelWhisper{}
	pod.Spec = v1alpha1.KernelWhisperSpec{SignalType: "cpu_throttle", PodName: "web-0", ContainerName: "app", Workload: "deployment/web"}
	pod.Spec.Evidence = v1alpha1.Evidence{ThrottlePercentage: new(45.0), ActualCPUCores: new(0.058), CPULimitCores: new(0.2)}
	pod.Status.Phase = v1alpha1.Active
	pod.Status.Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.2}

	for name, stored := range map[string]*v1alpha1.Impact{
		"no harm":   {Type: v1alpha1.ImpactNoMeasuredHarm},
		"past harm": {Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.06, LastSeen: ago(time.Hour)},
	} {
		w := &v1alpha1.WorkloadWhisper{}
		w.Spec = v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: "web", ContainerName: "app", Finding: v1alpha1.LimitTooLow}
		w.Status.Phase = v1alpha1.Active
		w.Status.Impact = stored
		w.Status.WorstReplica = &v1alpha1.Replica{Pod: "web-0", LimitCores: 0.2, Impact: stored, ThrottlePercentage: new(16.0)}
		w.Status.WorstReplica.CPUUsageCores = new(0.012)

		s := All([]*v1alpha1.KernelWhisper{pod}, []*v1alpha1.WorkloadWhisper{w})[0]
		assert.Equal(t, pod.Status.Impact, s.Impact, name)
		assert.Equal(t, new(0.058), s.row().CPUUsageCores, name)
		assert.Equal(t, new(45.0), s.row().ThrottlePercentage, name)
	}
}
