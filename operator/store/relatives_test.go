package store

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestRequestStepConsidersTheAutoscalersOfRelatives(t *testing.T) {
	spec := app("{requests: {cpu: 100m}}")
	ownedBy := func(apiVersion, kind string) string {
		return fmt.Sprintf("ownerReferences: [{apiVersion: %s, kind: %s, name: gateway, controller: true}]", apiVersion, kind)
	}
	byCollector := ownedBy("example.com/v1", "Collector")
	pod := podOfWeb(spec, "")

	for name, c := range map[string]struct {
		target  string
		objects []string
		counts  bool
	}{
		"the owner":    {"Collector", []string{pod, webWith(spec, byCollector, "")}, true},
		"another kind": {"Proxy", []string{pod, webWith(spec, byCollector, "")}, false},
		"the owner's owner": {"Collector", []string{pod, webWith(spec, ownedBy("apps/v1", "StatefulSet"), ""),
			"{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: gateway, " + byCollector + "}}"}, true},
		"a custom workload": {"Collector", []string{"{apiVersion: v1, kind: Pod, metadata: {name: web-0, " + byCollector + "}, spec: {" + spec + "}}"}, true},
		"a user of the template": {"Rollout", []string{pod, web(spec),
			"{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: gateway}, spec: {workloadRef: {kind: Deployment, name: web}}}"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			hpa := `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: h}, spec: {scaleTargetRef: {kind: ` + c.target + `, name: gateway},
				metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization, averageUtilization: 80}}}]}}`

			r := clusterWith(t, append(c.objects, hpa), "", nil).firstAdvice(waitingFor("web-0", event.WaitGroups{PodsPercent: 90}))

			assert.Equal(t, c.counts, strings.Contains(r.Reason, "averageValue: 80m"), r.Reason)
		})
	}
}
