package admission

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func parse[T any](t *testing.T, text string) *T {
	t.Helper()
	v := new(T)
	require.NoError(t, yaml.UnmarshalStrict([]byte(text), v))
	return v
}

func TestQuotaScopes(t *testing.T) {
	const (
		high   = "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: In, values: [high]}]}"
		others = "scopeSelector: {matchExpressions: [{scopeName: PriorityClass, operator: NotIn, values: [high]}]}"
	)
	for _, c := range []struct {
		quota, pod string
		want       bool
	}{
		{"{}", "{}", true},
		{"scopes: [Terminating]", "activeDeadlineSeconds: 60", true},
		{"scopes: [NotTerminating]", "activeDeadlineSeconds: 60", false},
		{"scopes: [NotTerminating, NotBestEffort]", "containers: [{name: app}]", false},
		{"scopes: [PriorityClass]", "{}", false},
		{high, "priorityClassName: high", true},
		{high, "{}", false},
		{others, "{}", true},
		{"scopes: [CrossNamespacePodAffinity]", "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{namespaces: [db]}]}}", true},
		{"scopes: [CrossNamespacePodAffinity]", "affinity: {}", false},
		{"scopes: [VolumeAttributesClass]", "{}", false},
	} {
		quota := &corev1.ResourceQuota{Spec: *parse[corev1.ResourceQuotaSpec](t, c.quota)}
		assert.Equal(t, c.want, inScope(quota, parse[corev1.PodSpec](t, c.pod)), c)
	}
}

func TestQuotaRoom(t *testing.T) {
	pod := func(cpu string) *corev1.PodSpec {
		return parse[corev1.PodSpec](t, "containers: [{name: app, resources: {limits: {cpu: "+cpu+"}}}]")
	}
	for name, c := range map[string]struct {
		status, to string // the CPU limit starts at 2, and the field "to" is the new limit
		pods       Pods
		rejection  string
	}{
		"the end of a rollout":           {"{hard: {limits.cpu: 8}, used: {limits.cpu: 4}}", "3", Pods{Replicas: 2, Surge: 1}, "with 1 extra pod during the rollout, so raise the quota first, by 1000m of limits.cpu"},
		"a rollout without surge":        {"{hard: {limits.cpu: 6}, used: {limits.cpu: 4}}", "3", Pods{Replicas: 2}, ""},
		"an autoscaler with room":        {"{hard: {limits.cpu: 30}, used: {limits.cpu: 4}}", "3", Pods{Replicas: 2, Surge: 1, MaxReplicas: 10}, ""},
		"an autoscaler without room":     {"{hard: {limits.cpu: 25}, used: {limits.cpu: 4}}", "3", Pods{Replicas: 2, MaxReplicas: 10}, "maximum of 10 pods, so raise the quota first, by 5000m of limits.cpu. Or lower maxReplicas to 8."},
		"no room for the replicas":       {"{hard: {limits.cpu: 5}, used: {limits.cpu: 4}}", "3", Pods{Replicas: 2, MaxReplicas: 10}, "If you lower maxReplicas to 2, 1000m more is enough."},
		"an autoscaler, a lower limit":   {"{hard: {limits.cpu: 4}, used: {limits.cpu: 4}}", "1", Pods{Replicas: 2, MaxReplicas: 10}, ""},
		"a replica that is missing":      {"{hard: {limits.cpu: 5}, used: {limits.cpu: 2}}", "3", Pods{Replicas: 2, Missing: 1}, "by 1000m"},
		"a pod from an older template":   {"{hard: {limits.cpu: 2}, used: {limits.cpu: 1}}", "3", Pods{Replicas: 1, Running: []*corev1.PodSpec{pod("1")}}, "by 1000m"},
		"a pod that was resized":         {"{hard: {limits.cpu: 3}, used: {limits.cpu: 3}}", "3", Pods{Replicas: 1, Running: []*corev1.PodSpec{pod("3")}}, ""},
		"a lower limit with surge":       {"{hard: {limits.cpu: 4}, used: {limits.cpu: 4}}", "1", Pods{Replicas: 2, Surge: 1}, "by 1000m"},
		"a lower limit":                  {"{hard: {limits.cpu: 4}, used: {limits.cpu: 4}}", "1", Pods{Replicas: 2}, ""},
		"an exceeded quota":              {"{hard: {limits.cpu: 2}, used: {limits.cpu: 4}}", "1", Pods{Replicas: 2}, "by 1000m"},
		"a resize that lowers the limit": {"{hard: {limits.cpu: 2}, used: {limits.cpu: 4}}", "1", Pods{Replicas: 1, InPlace: true}, ""},
		"unknown usage":                  {"{hard: {limits.cpu: 100}}", "3", Pods{Replicas: 1}, "does not report its usage"},
		"a required limit":               {"{hard: {limits.memory: 1Gi}, used: {limits.memory: 0}}", "3", Pods{Replicas: 1}, "requires limits.memory for container app"},
	} {
		t.Run(name, func(t *testing.T) {
			cluster := Cluster{Quotas: []corev1.ResourceQuota{{Status: *parse[corev1.ResourceQuotaStatus](t, c.status)}}}
			rejection := cluster.Admit(pod("2"), pod(c.to), c.pods)
			require.Equal(t, c.rejection != "", rejection != "", rejection)
			assert.Contains(t, rejection, c.rejection)
		})
	}
}
