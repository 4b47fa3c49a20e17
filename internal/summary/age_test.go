package summary

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func ago(age time.Duration) *metav1.Time { return &metav1.Time{Time: time.Now().Add(-age)} }

func TestDated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			text string
			age  time.Duration
			want string
		}{
			{"80% in the last 60 seconds.", 10 * time.Second, "80% in the last 60 seconds."},
			{"80% in the last 60 seconds.", -time.Minute, "80% in the last 60 seconds."},
			{"80% in the last 60 seconds.", 4 * time.Minute, "80% over 60 seconds ending 4m ago."},
			{"80% in the last 5 minutes at 200m", 72 * time.Hour, "80% over 5 minutes ending 3d ago at 200m"},
			{"In the last 67 seconds, the pod waited", time.Hour, "Over 67 seconds ending 60m ago, the pod waited"},
			{"80% in the last hour", 10 * time.Minute, "80% in the last hour"},
			{"80% within the last hour", 40 * time.Minute, "80% within one hour ending 40m ago"},
		} {
			assert.Equal(t, c.want, Dated(c.text, ago(c.age)))
		}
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
