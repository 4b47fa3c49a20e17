package store

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

const sharedLimit = "containers: [{name: app}, {name: log}], resources: {limits: {cpu: 1}, requests: {cpu: 100m}}"

func TestAnInheritingContainerGetsNoLimit(t *testing.T) {
	b := clusterWith(t, []string{web(sharedLimit), podOfWeb(sharedLimit, "qosClass: Burstable")}, "", nil)
	w := b.sendWorkload(needing(t, func(r *weekOf) { r.Evidence.NeededCPURequestCores = new(0.4) }))
	assert.Nil(t, w)

	alert := from(event.SourceAlertmanager, throttled(noon()))
	alert.CPU.RecommendedCPULimit = new(1.5)
	assert.Equal(t, []v1alpha1.Recommendation{{Action: advice.IncreaseCPULimits, Confidence: advice.Medium, Reason: advice.InheritedLimit}}, b.send(alert).Status.Recommendations)
}

// An alert does not say that it is about a pod-level limit, but the pod's spec does.
func TestCommandForAPodLevelLimit(t *testing.T) {
	const command = `kubectl patch pod web-0 --namespace shop --subresource resize --patch '{"spec":{"resources":{"limits":{"cpu":"1500m"}}}}'`
	for name, c := range map[string]struct{ spec, version, command, says string }{
		"Kubernetes 1.36": {sharedLimit, "v1.36.0", command, "The pod is resized without a restart."},
		"Kubernetes 1.35": {sharedLimit, "v1.35.0", "", "change the pod template"},
		"a restart":       {strings.Replace(sharedLimit, "name: log", "name: log, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]", 1), "v1.36.0", command, "Warning"},
		"already raised":  {strings.Replace(sharedLimit, "cpu: 1}", "cpu: 2}", 1), "v1.36.0", "", "already has a CPU limit of 2000m"},
	} {
		t.Run(name, func(t *testing.T) {
			b := clusterWith(t, []string{podOfWeb(c.spec, "qosClass: Burstable")}, "", nil)
			b.cluster.UseServerVersion(func(context.Context) (string, error) { return c.version, nil })
			s := from(event.SourceAlertmanager, throttled(noon()))
			s.ContainerName, s.CPU.RecommendedCPULimit = "", new(1.5)
			r := v1alpha1.ForCPULimit(b.send(s).Status.Recommendations)
			require.NotNil(t, r)
			assert.Equal(t, "1500m", r.SuggestedValue)
			assert.Equal(t, c.command, r.Command)
			assert.Contains(t, r.Reason, "pod-level limit in spec.resources")
			assert.Contains(t, r.Reason+r.Effect, c.says)
		})
	}
}
