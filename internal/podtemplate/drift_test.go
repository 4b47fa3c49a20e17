package podtemplate

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

// The tests for complete recommendations are in package store.

func TestDriftIgnoresPodsThatSayNothingAboutTheTemplate(t *testing.T) {
	const (
		spec    = "spec: {containers: [{name: app, resources: {limits: {cpu: 500m}, requests: {cpu: 100m}}}]}"
		plain   = "{" + spec + "}"
		resized = "{metadata: {managedFields: [{subresource: resize}]}, " + spec + "}"
	)
	overridden := Drift{Overridden: []admission.Difference{{Container: "app", Resource: corev1.ResourceCPU, Limit: true, From: 500, To: 400}}}
	for pods, want := range map[string]Drift{
		plain:                  overridden,
		resized:                {Resized: true},
		resized + ", " + plain: overridden,
		"{status: {phase: Failed}, " + spec + "}":                               {},
		"{metadata: {deletionTimestamp: '2026-01-02T03:04:05Z'}, " + spec + "}": {},
	} {
		w := Workload{Target: &change.Target{Container: "app"}}
		w.Rollout.Finished = true
		require.NoError(t, yaml.Unmarshal([]byte("{containers: [{name: app, resources: {limits: {cpu: 400m}, requests: {cpu: 100m}}}]}"), &w.Target.Spec))
		var all []corev1.Pod
		require.NoError(t, yaml.Unmarshal([]byte("["+pods+"]"), &all))
		assert.Equal(t, want, w.findDrift(all), pods)
	}
}
