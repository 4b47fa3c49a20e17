package store

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// rolledOut returns a Deployment whose pods all come from its current template.
func rolledOut(podSpec string) string {
	return strings.TrimSuffix(web(podSpec), "}") + ", status: {replicas: 4, updatedReplicas: 4}}"
}

func TestThePodsAreBelievedMoreThanTheTemplate(t *testing.T) {
	const (
		limit    = "--limits=cpu=1200m"
		defaults = "{type: Container, default: {memory: 256Mi}}"
	)
	with := func(from, to string) string { return app(strings.Replace(burstable, from, to, 1)) }
	pod := podOfWeb(app(burstable), "")
	sidecar := func(resources string) string {
		return app(burstable) + ", initContainers: [{name: log, restartPolicy: Always, resources: " + resources + "}]"
	}
	for name, c := range map[string]struct {
		objects     []string
		flags, says string
	}{
		"the same values":              {[]string{rolledOut(app(burstable)), pod}, limit, ""},
		"an overridden limit":          {[]string{rolledOut(with("500m", "400m")), pod}, "", "limit of container app is 500m in the pods and 400m in the template"},
		"an overridden high limit":     {[]string{rolledOut(with("500m", "2")), pod}, "", "500m in the pods and 2000m in the template"},
		"an overridden request":        {[]string{rolledOut(with("100m", "200m")), pod}, limit, "request of container app is 100m in the pods"},
		"a request that would be set":  {[]string{rolledOut(with("cpu: 100m, ", "")), pod}, "", "100m in the pods and 500m in the template"},
		"overridden memory":            {[]string{rolledOut(with("1Gi", "2Gi")), pod}, limit, "1024Mi in the pods and 2048Mi in the template"},
		"an unfinished rollout":        {[]string{web(with("500m", "2")), pod}, "", "no running pod has the new limit"},
		"a rollout under way":          {[]string{web(with("500m", "2")), pod, strings.Replace(podOfWeb(with("500m", "2"), ""), "web-0", "web-1", 1)}, "", "not all pods have it yet"},
		"an autoscaled request":        {[]string{rolledOut(with("100m", "200m")), pod, vertical("resourcePolicy: {containerPolicies: [{containerName: '*', controlledValues: RequestsOnly}]}")}, limit, ""},
		"a newer LimitRange":           {[]string{web(sidecar("{}")), podOfWeb(sidecar("{}"), ""), limitRange(defaults)}, "", "memory limit of container log from none to 256Mi"},
		"a changed LimitRange":         {[]string{web(sidecar("{}")), podOfWeb(sidecar("{limits: {memory: 1Gi}}"), ""), limitRange(defaults)}, "", "from 1024Mi to 256Mi"},
		"a LimitRange that pods match": {[]string{web(sidecar("{}")), podOfWeb(sidecar("{limits: {memory: 256Mi}, requests: {memory: 256Mi}}"), ""), limitRange(defaults)}, limit, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := clusterWith(t, c.objects, "", nil).sendWorkload(needing(t, nil))
			r := v1alpha1.ForCPULimit(w.Status.Recommendations)
			require.NotNil(t, r)
			assert.Equal(t, c.flags, flagsOf(*r), r.Reason)
			assert.Equal(t, c.flags != "", w.Status.Patch != "")
			assert.Contains(t, r.Reason, c.says)
			assert.Equal(t, strings.Count(c.says, "in the pods"), strings.Count(r.Reason, "Something else sets"), r.Reason)
		})
	}
}

func TestWorkloadsOfOtherProjects(t *testing.T) {
	const (
		kruise = "{apiVersion: v1, kind: Pod, metadata: {name: web-0, ownerReferences: [{apiVersion: apps.kruise.io/v1beta1, kind: StatefulSet, name: web, controller: true}]}, spec: {containers: [{name: app, resources: " + burstable + "}]}}"
		canary = "name: web-primary, ownerReferences: [{apiVersion: flagger.app/v1beta1, kind: Canary, name: release, controller: true}],"
	)
	plain := web(app(burstable))
	primary := strings.Replace(plain, "name: web,", canary, 1)
	for name, c := range map[string]struct {
		objects          []string
		kind, name, says string
	}{
		"OpenKruise":                {[]string{kruise}, "StatefulSet", "web", "kubectl can't set the resources of StatefulSet web"},
		"OpenKruise and a leftover": {[]string{kruise, strings.Replace(plain, "Deployment", "StatefulSet", 1)}, "StatefulSet", "web", "kubectl can't set"},
		"Volcano":                   {[]string{strings.Replace(kruise, "apps.kruise.io/v1beta1, kind: StatefulSet", "batch.volcano.sh/v1alpha1, kind: Job", 1)}, "Job", "web", "kubectl can't set"},
		"Flagger":                   {[]string{primary, plain}, "Deployment", "web-primary", "generated from Deployment web. Make the change there."},
		"Flagger and Flux": {[]string{primary, webWith(app(burstable), "labels: {helm.toolkit.fluxcd.io/name: store}", "")},
			"Deployment", "web-primary", "generated from Deployment web, which is managed by Flux HelmRelease store"},
	} {
		t.Run(name, func(t *testing.T) {
			b := clusterWith(t, c.objects, "", nil)
			r := needing(t, func(r *weekOf) { r.Kind, r.Name = c.kind, c.name })
			w := b.sendWorkload(r)
			main := v1alpha1.ForCPULimit(w.Status.Recommendations)
			require.NotNil(t, main)
			assert.Contains(t, main.Reason, c.says)
			assert.Empty(t, main.Command+w.Status.Patch)
		})
	}
}

func TestAResizeHasNoCommandIfItWouldFailOrDoMore(t *testing.T) {
	const oneCore = "{limits: {cpu: 1}, requests: {cpu: 100m}}"
	running := func(resources string) string {
		return podOfWeb(app(oneCore), "qosClass: Burstable, containerStatuses: [{name: app, state: {running: {}}"+resources+"}]")
	}
	pod := running(", resources: " + oneCore)
	for says, objects := range map[string][]string{
		"": {pod, limitRange("{type: Container, default: {cpu: 100m}}")},
		"the memory limit of container app from none to 256Mi": {pod, limitRange("{type: Container, default: {memory: 256Mi}}")},
		"requires limits.memory for container app":             {pod, resourceQuota("limits.memory", "100Gi", "0", "")},
		"The kubelet on the pod's node can't resize":           {running("")},
	} {
		s := throttled(noon())
		s.CPU.RecommendedCPULimit = new(1.5)
		r := v1alpha1.ForCPULimit(clusterWith(t, objects, "", nil).send(s).Status.Recommendations)
		require.NotNil(t, r)
		assert.Contains(t, r.Reason, says)
		assert.Equal(t, says == "", r.Command != "", r.Reason)
	}
}
