package podtemplate

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
)

func TestRollout(t *testing.T) {
	const observed = 5
	for _, c := range []struct {
		kind, spec           string
		replicas, surge      int64
		description, warning string
	}{
		{"Deployment", "{replicas: 10}", 10, 3, "up to 3 extra and 2 unavailable", ""},
		{"Deployment", "{replicas: 1}", 1, 1, "after its replacement is ready", ""},
		{"Deployment", "{replicas: 0}", 0, 1, "scaled to zero", ""},
		{"Deployment", "{replicas: 2, strategy: {rollingUpdate: {maxSurge: 9}}}", 2, 2, "up to 2 at a time", ""},
		{"Deployment", "{replicas: 3, strategy: {type: Recreate}}", 3, 0, "terminated at once", "Recreate"},
		{"Deployment", "{replicas: 3, paused: true, strategy: {type: Recreate}}", 3, 0, "paused", "Recreate"},
		{"Deployment", "{replicas: 3, strategy: {rollingUpdate: {maxUnavailable: 100%}}}", 3, 1, "3 unavailable", "all pods at once"},
		{"Deployment", "{replicas: 1, strategy: {rollingUpdate: {maxSurge: 0}}}", 1, 0, "before its replacement starts", "the only pod"},
		{"StatefulSet", "{replicas: 3}", 3, 0, "one at a time", ""},
		{"StatefulSet", "{replicas: 1}", 1, 0, "one at a time", "the only pod"},
		{"StatefulSet", "{replicas: 1, updateStrategy: {type: OnDelete}}", 1, 0, "only after you delete it", ""},
		{"StatefulSet", "{replicas: 3, updateStrategy: {rollingUpdate: {partition: 2}}}", 3, 0, "ordinal of 2 or higher", ""},
		{"StatefulSet", "{replicas: 3, updateStrategy: {rollingUpdate: {partition: 3}}}", 3, 0, "no pod is replaced", ""},
		{"StatefulSet", "{replicas: 3}, status: {replicas: 3, readyReplicas: 2}", 3, 0, "one at a time", "delete it after the change"},
		{"StatefulSet", "{replicas: 3}, status: {replicas: 3, readyReplicas: 3}", 3, 0, "one at a time", ""},
		{"StatefulSet", "{replicas: 3, podManagementPolicy: Parallel}, status: {replicas: 3}", 3, 0, "one at a time", ""},
		{"DaemonSet", "{}", observed, 0, "one at a time", ""},
		{"DaemonSet", "{updateStrategy: {rollingUpdate: {maxUnavailable: 30%}}}", observed, 0, "up to 2 at a time", ""},
		{"DaemonSet", "{updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}}", observed, 1, "after its replacement is ready", ""},
		{"ReplicaSet", "{replicas: 2}", 2, 0, "only new pods", ""},
		{"CronJob", "{jobTemplate: {spec: {parallelism: 4}}}", 0, 4, "next Job", ""},
		{"Rollout", "{replicas: 2, strategy: {canary: {maxSurge: 1}}}", 2, 0, "according to", ""},
	} {
		t.Run(c.kind+c.spec, func(t *testing.T) {
			u := &unstructured.Unstructured{}
			require.NoError(t, yaml.Unmarshal([]byte("{apiVersion: apps/v1, kind: "+c.kind+", spec: "+c.spec+"}"), u))
			r := RolloutOf(u, observed)
			assert.Equal(t, admission.Pods{Replicas: c.replicas, Surge: c.surge}, r.Pods())
			assert.Contains(t, r.Describe(), c.description)
			assert.Contains(t, r.Warning(), c.warning)
			assert.Equal(t, c.warning == "", r.Warning() == "", r.Warning())
		})
	}
}

func TestFinished(t *testing.T) {
	for fields, want := range map[string]bool{
		"kind: Deployment, status: {observedGeneration: 2, replicas: 3, updatedReplicas: 3}":                     true,
		"kind: Deployment, status: {observedGeneration: 1, replicas: 3, updatedReplicas: 3}":                     false,
		"kind: Deployment, status: {observedGeneration: 2, replicas: 4, updatedReplicas: 3}":                     false,
		"kind: StatefulSet, status: {observedGeneration: 2}":                                                     false,
		"kind: DaemonSet, status: {observedGeneration: 2, currentNumberScheduled: 3, updatedNumberScheduled: 3}": true,
		"kind: DaemonSet, status: {observedGeneration: 2, currentNumberScheduled: 3, updatedNumberScheduled: 2}": false,
		"kind: ReplicaSet, status: {observedGeneration: 2, replicas: 3}":                                         false,
	} {
		u := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte("{apiVersion: apps/v1, metadata: {generation: 2}, "+fields+"}"), u))
		assert.Equal(t, want, RolloutOf(u, 0).Finished, fields)
	}
}
