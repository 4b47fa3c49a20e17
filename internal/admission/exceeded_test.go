package admission

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
)

func exceeded(quota, key, requested, used, limited string) string {
	return fmt.Sprintf(`pods "web-x" is forbidden: exceeded quota: %s, requested: %s=%s, used: %[2]s=%[4]s, limited: %[2]s=%[5]s`, quota, key, requested, used, limited)
}

func TestOnlyTheOldPodExplainsAnExceededQuota(t *testing.T) {
	pod := func(cpu string) *corev1.PodSpec {
		return parse[corev1.PodSpec](t, "containers: [{name: app, resources: {limits: {cpu: "+cpu+"}, requests: {cpu: 100m, example.com/gpu: 1}}}]")
	}
	cluster := Cluster{Quotas: []corev1.ResourceQuota{
		*parse[corev1.ResourceQuota](t, "{metadata: {name: team}, status: {hard: {limits.cpu: 4, cpu: 1, pods: 2, requests.example.com/gpu: 1}}}"),
		*parse[corev1.ResourceQuota](t, "{metadata: {name: jobs}, spec: {scopes: [Terminating]}, status: {hard: {limits.cpu: 4}}}"),
	}}
	replaced := Pods{Replicas: 1}

	for name, c := range map[string]struct {
		message     string
		pods        Pods
		isExplained bool
	}{
		"the old pod fills the quota":  {exceeded("team", "limits.cpu", "600m", "3600m", "4"), replaced, true},
		"the old pod has the last GPU": {exceeded("team", "requests.example.com/gpu", "1", "1", "1"), replaced, true},
		"the old pod is the last pod":  {exceeded("team", "pods", "1", "2", "2"), replaced, true},
		"a CronJob's pod is running":   {exceeded("team", "pods", "1", "2", "2"), Pods{Surge: 1}, true},
		"a CronJob needs more":         {exceeded("team", "limits.cpu", "600m", "3600m", "4"), Pods{Surge: 1}, false},
		"the old pod frees too little": {exceeded("team", "limits.cpu", "600m", "3700m", "4"), replaced, false},
		"the old pod stays":            {exceeded("team", "limits.cpu", "600m", "3600m", "4"), Pods{Replicas: 1, Surge: 1}, false},
		"an unread quota":              {exceeded("cluster", "limits.cpu", "600m", "3600m", "4"), replaced, false},
		"an unread quota of that name": {exceeded("team", "limits.cpu", "600m", "2600m", "3"), replaced, false},
		"an unread key":                {exceeded("team", "requests.cpu", "100m", "1", "1"), replaced, false},
		"a quota for other pods":       {exceeded("jobs", "limits.cpu", "600m", "3600m", "4"), replaced, false},
		"a webhook raises the request": {exceeded("team", "cpu", "600m", "500m", "1"), replaced, false},
		"a policy uses the same words": {"denied request: exceeded quota: team", replaced, false},
		"the amount is not a quantity": {exceeded("team", "limits.cpu", "much", "3600m", "4"), replaced, false},
	} {
		excess, isExcess := ParseExcess(c.message)
		assert.Equal(t, c.isExplained, isExcess && cluster.Explains(excess, pod("200m"), pod("600m"), c.pods), name)
	}
}

func FuzzParseExcess(f *testing.F) {
	f.Add(exceeded("team", "limits.cpu", "600m", "3600m", "4"))
	f.Fuzz(func(t *testing.T, message string) {
		if excess, isExcess := ParseExcess(message); isExcess {
			assert.Contains(t, message, excess.Quota)
			assert.NotEmpty(t, excess.requested)
		}
	})
}
