package owner

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestOf(t *testing.T) {
	created := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC) // minute 29,455,384 since 1970
	is := true
	owner := func(kind, name string) []metav1.OwnerReference {
		return []metav1.OwnerReference{{Kind: "Backup", Name: "no-controller"}, {Kind: kind, Name: name, Controller: &is}}
	}
	tests := map[string]struct {
		owners []metav1.OwnerReference
		labels map[string]string
		static bool
		want   Workload
	}{
		"Deployment":               {owner("ReplicaSet", "web-7d9f"), map[string]string{labelTemplateHash: "7d9f"}, false, Workload{"web", "Deployment"}},
		"standalone ReplicaSet":    {owner("ReplicaSet", "web"), nil, false, Workload{"web", "ReplicaSet"}},
		"mismatched template hash": {owner("ReplicaSet", "web-7d9f"), map[string]string{labelTemplateHash: "aaaa"}, false, Workload{"web-7d9f", "ReplicaSet"}},
		"Argo Rollout":             {owner("ReplicaSet", "web-5c4b"), map[string]string{labelRolloutHash: "5c4b"}, false, Workload{"web", "Rollout"}},
		"StatefulSet":              {owner("StatefulSet", "db"), nil, false, Workload{"db", "StatefulSet"}},
		"DaemonSet":                {owner("DaemonSet", "agent"), nil, false, Workload{"agent", "DaemonSet"}},
		"Job":                      {owner("Job", "import"), nil, false, Workload{"import", "Job"}},
		"Job with a date":          {owner("Job", "import-20260102"), nil, false, Workload{"import-20260102", "Job"}},
		"CronJob":                  {owner("Job", "backup-29455380"), nil, false, Workload{"backup", "CronJob"}},
		"a custom resource":        {owner("StrimziPodSet", "kafka"), nil, false, Workload{"kafka", "StrimziPodSet"}},
		"shell code as the kind":   {owner("x;touch ran;#", "web"), nil, false, Workload{"web-0-node-1", "Pod"}},
		"a flag as the name":       {owner("StatefulSet", "--server=x"), nil, false, Workload{"web-0-node-1", "Pod"}},
		"a plain pod":              {nil, nil, false, Workload{"web-0-node-1", "Pod"}},
		"a static pod":             {owner("Node", "node-1"), nil, true, Workload{"web-0", "StaticPod"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			p := &corev1.Pod{
				ObjectMeta: metav1.ObjectMeta{Name: "web-0-node-1", OwnerReferences: test.owners, Labels: test.labels, CreationTimestamp: metav1.NewTime(created)},
				Spec:       corev1.PodSpec{NodeName: "node-1"},
			}
			if test.static {
				p.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: "abc"}
			}
			assert.Equal(t, test.want, Of(p))
		})
	}
}
