package podtemplate

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

func TestRequestWithoutLimit(t *testing.T) {
	const burstable = "resources: {limits: {cpu: 500m}, requests: {cpu: 100m}}"
	for name, c := range map[string]struct {
		container, pod, limitRange, quota string
		unknown                           error
		want                              float64
	}{
		"no constraint":              {container: burstable, want: 0.1},
		"an implied request":         {container: "resources: {limits: {cpu: 500m}}", want: 0.5},
		"a range for memory":         {container: burstable, limitRange: "{type: Container, default: {memory: 1Gi}}", want: 0.1},
		"a quota for requests":       {container: burstable, quota: "status: {hard: {requests.cpu: 9}, used: {requests.cpu: 1}}", want: 0.1},
		"a quota for other pods":     {container: burstable, quota: "spec: {hard: {limits.cpu: 9}, scopes: [Terminating]}", want: 0.1},
		"a quota for limits":         {container: burstable, quota: "status: {hard: {limits.cpu: 9}, used: {limits.cpu: 1}}"},
		"a default limit":            {container: burstable, limitRange: "{type: Container, default: {cpu: 200m}}"},
		"a ratio":                    {container: burstable, limitRange: "{type: Container, maxLimitRequestRatio: {cpu: 10}}"},
		"a maximum for the pod":      {container: burstable, limitRange: "{type: Pod, max: {cpu: 4}}"},
		"a pod-level limit":          {container: burstable, pod: "resources: {limits: {cpu: 1}}"},
		"Guaranteed":                 {container: "resources: {limits: {cpu: 1, memory: 1Gi}}"},
		"a limit from a webhook":     {container: "resources: {requests: {cpu: 100m}}"},
		"a request of zero":          {container: "resources: {limits: {cpu: 1}, requests: {cpu: 0}}"},
		"a variable reads the limit": {container: burstable + ", env: [{name: GOMAXPROCS, valueFrom: {resourceFieldRef: {resource: limits.cpu}}}]"},
		"unknown constraints":        {container: burstable, unknown: errors.New("forbidden")},
	} {
		cluster := admission.Cluster{LimitRanges: make([]admission.Range, 1), Quotas: make([]corev1.ResourceQuota, 1)}
		target := &change.Target{Container: "app", Cluster: cluster}
		require.NoError(t, yaml.Unmarshal([]byte("containers: [{name: app, "+c.container+"}]\n"+c.pod), &target.Spec))
		require.NoError(t, yaml.Unmarshal([]byte(c.limitRange), &cluster.LimitRanges[0].LimitRangeItem))
		require.NoError(t, yaml.Unmarshal([]byte(c.quota), &cluster.Quotas[0]))

		assert.Equal(t, c.want, Workload{Target: target, Unknown: c.unknown}.RequestWithoutLimit(), name)
	}
}
