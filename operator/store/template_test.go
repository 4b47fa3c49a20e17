package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/yaml"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Resources of the container app, in YAML.
const (
	burstable  = "{limits: {cpu: 500m, memory: 1Gi}, requests: {cpu: 100m, memory: 512Mi}}"
	guaranteed = "{limits: {cpu: 500m, memory: 1Gi}, requests: {cpu: 500m, memory: 1Gi}}"
	fourCPUs   = "{limits: {cpu: 4, memory: 1Gi}}"
)

func app(resources string) string { return "containers: [{name: app, resources: " + resources + "}]" }

// webWith returns a Deployment with 4 replicas. A rollout adds 1 surge pod. The arguments are
// additional fields in YAML.
func webWith(podSpec, metadata, spec string) string {
	return fmt.Sprintf("{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, %s}, spec: {replicas: 4, template: {spec: {%s}}, %s}}", metadata, podSpec, spec)
}

func web(podSpec string) string { return webWith(podSpec, "", "") }

func limitRange(item string) string {
	return "{apiVersion: v1, kind: LimitRange, metadata: {name: small}, spec: {limits: [" + item + "]}}"
}

func resourceQuota(key, hard, used, spec string) string {
	return fmt.Sprintf("{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {%s}, status: {hard: {%s: '%s'}, used: {%[2]s: '%[4]s'}}}", spec, key, hard, used)
}

// podOfWeb returns a pod of the Deployment on the node "small".
func podOfWeb(spec, status string) string {
	return `{apiVersion: v1, kind: Pod, metadata: {name: web-0, labels: {pod-template-hash: abc}, ownerReferences: [{kind: ReplicaSet, name: web-abc, controller: true}]},
		spec: {nodeName: small, ` + spec + "}, status: {" + status + "}}"
}

func vertical(spec string) string {
	return "{apiVersion: autoscaling.k8s.io/v1, kind: VerticalPodAutoscaler, metadata: {name: web}, spec: {targetRef: {kind: Deployment, name: web}, " + spec + "}}"
}

// clusterWith returns a store for a cluster with the given objects. The argument unreadable is the
// name of a type, and listing that type fails with err.
func clusterWith(t *testing.T, objects []string, unreadable string, err error) *bed {
	t.Helper()
	var all []client.Object
	for _, text := range objects {
		u := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(strings.ReplaceAll(text, "\t", " ")), u), text)
		u.SetNamespace("shop")
		all = append(all, u)
	}
	return inCluster(t, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
		if fmt.Sprintf("%T", list) == "*v1."+unreadable+"List" {
			return cmp.Or[error](err, apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no")))
		}
		return c.List(ctx, list, opts...)
	}}, all...)
}

// needing returns a report about a container that has a limit of 500m and needs 1200m. The report
// is based on a week of data.
func needing(t *testing.T, change func(*weekOf)) weekOf {
	t.Helper()
	r := reportAbout(v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{ThrottlePercentage: new(40.0), CPULimitCores: new(0.5), NeededCPULimitCores: new(1.2), ObservedHours: new(168.0), WeekCovered: true})
	if change != nil {
		change(&r)
	}
	return r
}

// lowering returns a function that changes a report, so that the report recommends lowering the
// limit from 4 cores to 1300m.
func lowering(waitPercent float64) func(*weekOf) {
	return func(r *weekOf) {
		r.Finding, r.Evidence.CPULimitCores, r.Evidence.NeededCPULimitCores, r.Evidence.CPUWaitPercentage = v1alpha1.LimitTooHigh, new(4.0), new(1.3), &waitPercent
	}
}

func flagsOf(r v1alpha1.Recommendation) string {
	_, flags, _ := strings.Cut(r.Command, " -c app ")
	return flags
}

// shown returns the status that show prints for a finding. Its dry runs go to the fake cluster.
func (b *bed) shown(w *v1alpha1.WorkloadWhisper, isPinned bool) v1alpha1.WorkloadWhisperStatus {
	reader := podtemplate.NewReader(b.cluster.client, slog.New(slog.DiscardHandler))
	reader.DryRuns = b.cluster.client
	cluster, err := reader.Read(b.t.Context(), change.Workload{Kind: w.Spec.WorkloadKind, Namespace: "shop", Name: "web"}, "app", 0)
	require.NoError(b.t, err)

	template := workload.TemplateOf(cluster)
	template.ExclusiveCPUs = isPinned
	return workload.Recheck(w, template)
}

const refersToShow = "run `kubectl gossip show deployment/web -n shop -c app`"

func TestCommandForTheCPULimit(t *testing.T) {
	const limit = "--limits=cpu=1200m"
	plain := web(app(burstable))
	for name, c := range map[string]struct {
		objects    []string
		report     func(*weekOf)
		unreadable string
		err        error
		refers     bool   // the finding points to show, and the other fields are about show's answer
		flags      string // the command's flags; empty if there is no command
		says       string // text expected in the reason or the effect
		patch      string // text expected in the patch; if this field and flags are both empty, no patch is expected
	}{
		"no constraint":       {objects: []string{plain}, flags: limit, says: "Only the CPU limit changes, to 1200m. A rolling update"},
		"Recreate":            {objects: []string{webWith(app(burstable), "", "strategy: {type: Recreate}")}, flags: limit, says: "Warning: the strategy is Recreate"},
		"an init container":   {objects: []string{web("containers: [{name: main}], initC" + app(burstable)[1:])}, flags: limit},
		"a missing container": {objects: []string{web("containers: [{name: main}]")}, says: "has no container app"},

		"Guaranteed":                               {objects: []string{web(app(guaranteed))}, refers: true, flags: limit, says: "The CPU request stays 500m, so the Guaranteed pod becomes Burstable"},
		"Guaranteed, with a ratio":                 {objects: []string{web(app(guaranteed)), limitRange("{type: Container, maxLimitRequestRatio: {cpu: 2}}")}, refers: true, flags: "--limits=cpu=1000m", says: "A LimitRange allows 1000m"},
		"Guaranteed, with a quota of requests":     {objects: []string{web(app(guaranteed)), resourceQuota("requests.cpu", "4", "2", "")}, refers: true, flags: limit},
		"a limit alone":                            {objects: []string{web(app("{limits: {cpu: 500m}}"))}, flags: limit + " --requests=cpu=500m", says: "The request stays 500m"},
		"default resources":                        {objects: []string{web(app("{}")), limitRange("{type: Container, default: {cpu: 500m}, defaultRequest: {cpu: 50m}}")}, flags: limit + " --requests=cpu=50m"},
		"Guaranteed by defaults":                   {objects: []string{web(app("{}")), limitRange("{type: Container, default: {cpu: 500m, memory: 1Gi}}")}, refers: true, flags: limit + " --requests=cpu=500m"},
		"resources from a webhook":                 {objects: []string{web(app("{}")), podOfWeb(app(burstable), "")}, flags: limit + " --requests=cpu=100m"},
		"Burstable by an injected sidecar":         {objects: []string{web(app(guaranteed)), podOfWeb(app(guaranteed)+", initContainers: [{name: proxy, restartPolicy: Always}]", "")}, flags: limit},
		"whole CPUs":                               {objects: []string{web(app(fourCPUs))}, report: lowering(0), flags: "--limits=cpu=1300m --requests=cpu=1300m", says: "If the container has exclusive CPUs"},
		"Burstable stays Burstable":                {objects: []string{web(app("{limits: {cpu: 4, memory: 1Gi}, requests: {cpu: 2}}"))}, report: lowering(0), flags: "--limits=cpu=1310m --requests=cpu=1300m"},
		"a container that waits keeps its request": {objects: []string{web(app("{limits: {cpu: 4}, requests: {cpu: 2}}"))}, report: lowering(40), flags: "--limits=cpu=2000m", says: "waits for a CPU"},

		"a maximum":          {objects: []string{plain, limitRange("{type: Container, max: {cpu: 1}}")}, flags: "--limits=cpu=1000m", says: "may not be enough. A LimitRange"},
		"a minimum":          {objects: []string{web(app("{limits: {cpu: 4}}")), limitRange("{type: Container, min: {cpu: 2}}")}, report: lowering(0), says: "requires at least 2000m"},
		"a ratio":            {objects: []string{plain, limitRange("{type: Container, maxLimitRequestRatio: {cpu: 5}}")}, says: "raise the request to 240m"},
		"a maximum for pods": {objects: []string{web(app(burstable) + ", initContainers: [{name: log, restartPolicy: Always, resources: {limits: {cpu: 250m}}}]"), limitRange("{type: Pod, max: {cpu: 1}}")}, flags: "--limits=cpu=750m"},
		"a LimitRange that rejects every new pod": {objects: []string{plain, limitRange("{type: Container, max: {memory: 256Mi}}")}, says: "at most 256Mi of memory"},

		"a quota with room for the surge":    {objects: []string{plain, resourceQuota("limits.cpu", "6", "2", "")}, refers: true, flags: limit},
		"a quota without room for the surge": {objects: []string{plain, resourceQuota("limits.cpu", "5", "2", "")}, says: "1 extra pod during the rollout, so raise the quota first, by 1000m"},
		"a quota without room for the autoscaler": {objects: []string{plain, resourceQuota("limits.cpu", "6", "2", ""),
			"{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: 10}}",
		}, says: "maximum of 10 pods, so raise the quota first, by 6000m"},
		"a full quota of memory": {objects: []string{plain, resourceQuota("limits.memory", "4Gi", "4Gi", "")}, says: "raise the quota first, by 1024Mi"},
		"a full quota of pods":   {objects: []string{plain, resourceQuota("pods", "4", "4", "")}, says: "raise the quota first, by 1 pod"},
		"a quota for these pods": {objects: []string{plain, resourceQuota("limits.cpu", "2", "2", "scopes: [NotTerminating]")}, says: "ResourceQuota team"},
		"a quota for other pods": {objects: []string{plain, resourceQuota("limits.cpu", "2", "2", "scopes: [Terminating]")}, flags: limit},

		"within a pod-level limit": {objects: []string{web(app(burstable) + ", resources: {limits: {cpu: 2}}")}, flags: limit},
		"above a pod-level limit":  {objects: []string{web(app(burstable) + ", resources: {limits: {cpu: 1}}")}, says: "from 1000m to 1700m", patch: "      resources:\n        limits:\n          cpu: 1700m"},

		"forbidden quotas":        {objects: []string{plain}, unreadable: "ResourceQuota", says: "no permission to read ResourceQuotas"},
		"unreachable LimitRanges": {objects: []string{plain}, unreadable: "LimitRange", err: errors.New("timeout"), says: "failed to read LimitRanges"},

		"Helm": {objects: []string{webWith(app(burstable), "annotations: {meta.helm.sh/release-name: store, meta.helm.sh/release-namespace: shop}", "")},
			says: "managed by Helm release shop/store", patch: "# Managed by Helm release shop/store."},
		"a line break in a release's name": {objects: []string{webWith(app(burstable), `annotations: {meta.helm.sh/release-name: "a\nb: c"}`, "")},
			says: "-- helm template RELEASE CHART", patch: "# Managed by Helm release a b: c."},
		"a Flux HelmRelease": {objects: []string{webWith(app(burstable), "labels: {helm.toolkit.fluxcd.io/name: store}", "")},
			says: "kubectl gossip fix deployment/web -n shop -c app --release store PATH", patch: "cpu: 1200m"},
		"the order of the template's containers": {objects: []string{
			web("containers: [{name: main}], initContainers: [{name: first}, {name: app, resources: " + burstable + "}]"), podOfWeb("initContainers: [{name: injected}, {name: app, resources: "+burstable+"}]", ""),
		}, flags: limit, patch: "initContainers:\n      - name: first\n      - name: app"},
		"an unknown owner": {objects: []string{webWith(app(burstable), "ownerReferences: [{apiVersion: x/v1, kind: Shop, name: main, controller: true}]", "")}, says: "generated from Shop main. Make the change in that object. If that object has an owner"},
		"the manager of an owner": {objects: []string{
			webWith(app(burstable), "labels: {argocd.argoproj.io/instance: store}", ""),
			strings.Replace(webWith(app(burstable), "ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, controller: true}]", ""), "kind: Deployment", "kind: ReplicaSet", 1),
			strings.Replace(podOfWeb(app(burstable), ""), "web-abc", "web", 1),
		}, report: func(r *weekOf) { r.Kind = "ReplicaSet" }, says: "generated from Deployment web, which is managed by Argo CD Application store"},
		"Strimzi": {objects: []string{`{apiVersion: v1, kind: Pod, metadata: {name: web-0, labels: {strimzi.io/cluster: events, strimzi.io/kind: Kafka},
			ownerReferences: [{kind: StrimziPodSet, name: web, controller: true}]}, spec: {` + app(burstable) + "}}"}, report: func(r *weekOf) { r.Kind = "StrimziPodSet" }, says: "generated from Kafka events"},

		"a VerticalPodAutoscaler":             {objects: []string{plain, vertical("")}, says: "RequestsOnly"},
		"a VerticalPodAutoscaler of requests": {objects: []string{plain, vertical("resourcePolicy: {containerPolicies: [{containerName: '*', controlledValues: RequestsOnly}]}")}, flags: limit},
		"a VerticalPodAutoscaler that is off": {objects: []string{plain, vertical("updatePolicy: {updateMode: 'Off'}")}, flags: limit},
	} {
		t.Run(name, func(t *testing.T) {
			b := clusterWith(t, c.objects, c.unreadable, c.err)
			w := b.sendWorkload(needing(t, c.report))
			require.NotNil(t, w)
			r := v1alpha1.ForCPULimit(w.Status.Recommendations)
			require.NotNil(t, r)
			require.Equal(t, c.refers, strings.Contains(r.Warnings, refersToShow), r.Reason)
			if c.refers {
				assert.Empty(t, r.Command+w.Status.Patch+ptr.Deref(r.StayGuaranteed, v1alpha1.StayGuaranteed{}).Command)
				w.Status = b.shown(w, false)
				r = v1alpha1.ForCPULimit(w.Status.Recommendations)
			}

			assert.Equal(t, c.flags, flagsOf(*r), r.Reason)
			assert.Contains(t, r.Reason+r.Effect, c.says)
			assert.Contains(t, w.Status.Patch, c.patch)
			assert.Equal(t, c.flags != "" || c.patch != "", w.Status.Patch != "", w.Status.Patch)
		})
	}
}

func TestRequestsAndMemory(t *testing.T) {
	cpu := func(cores float64, waitPercent *float64) func(*weekOf) {
		return func(r *weekOf) {
			r.Evidence.NeededCPURequestCores, r.Evidence.CPUWaitPercentage = &cores, waitPercent
		}
	}
	memory := func(mebibytes float64, limitHits *int64) func(*weekOf) {
		return func(r *weekOf) {
			e := &r.Evidence
			e.NeededMemoryRequestBytes, e.NeededMemoryLimitBytes, e.MemoryLimitHits = new(mebibytes*(1<<20)), new(1.25*mebibytes*(1<<20)), limitHits
		}
	}
	plain, never := web(app(burstable)), new(int64(0))
	for name, c := range map[string]struct {
		objects []string
		report  func(*weekOf)
		want    []string // one entry per further recommendation: the command's flags, or the value if there is no command
	}{
		"a higher request":                {[]string{plain}, cpu(0.4, nil), []string{"--requests=cpu=400m"}},
		"a request above the old limit":   {[]string{plain}, cpu(0.8, nil), []string{"--limits=cpu=1200m --requests=cpu=800m"}},
		"a lower request":                 {[]string{plain}, cpu(0.05, new(2.0)), []string{"--requests=cpu=50m"}},
		"no lower request while it waits": {[]string{plain}, cpu(0.05, new(30.0)), nil},
		"no lower request without data":   {[]string{plain}, cpu(0.05, nil), nil},
		"a request beyond a quota":        {[]string{plain, resourceQuota("requests.cpu", "1500m", "400m", "")}, cpu(0.4, nil), []string{"400m"}},
		"an autoscaler of whole pods": {[]string{web("containers: [{name: app, resources: " + burstable + "}, {name: log, resources: {requests: {cpu: 200m}}}]"),
			`{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web}, spec: {scaleTargetRef: {kind: Deployment, name: web},
			metrics: [{resource: {name: cpu, target: {averageUtilization: 80}}}]}}`}, cpu(0.4, nil), []string{"--requests=cpu=400m", "averageUtilization: 40"}},

		"no combination makes the pod Guaranteed": {[]string{plain}, func(r *weekOf) {
			cpu(0.5, nil)(r)
			memory(1020, nil)(r)
			r.Evidence.NeededMemoryLimitBytes = nil
		},
			[]string{"--requests=cpu=500m", "--requests=memory=1023Mi"}},
		"no lower memory limit":                      {[]string{plain}, memory(600, never), []string{"--requests=memory=612Mi"}},
		"a lower memory request, but the same limit": {[]string{plain}, memory(100, never), []string{"--requests=memory=112Mi"}},
		"no less memory for a Guaranteed pod":        {[]string{web(app(guaranteed))}, memory(100, never), nil},
		"no less memory after a hit":                 {[]string{plain}, memory(100, new(int64(1))), nil},
		"no less memory without data":                {[]string{plain}, memory(100, nil), nil},
		"no less memory after OOM kill":              {[]string{plain, podOfWeb(app(burstable), "containerStatuses: [{name: app, lastState: {terminated: {reason: OOMKilled}}}]")}, memory(100, never), nil},
		"a defaulted memory request":                 {[]string{web(app("{limits: {cpu: 500m, memory: 1G}, requests: {cpu: 100m}}"))}, memory(1000, nil), []string{"--limits=memory=1250Mi --requests=memory=1G"}},
		"a maximum of memory":                        {[]string{web(app(guaranteed)), limitRange("{type: Container, max: {memory: 1100Mi}}")}, memory(1000, nil), []string{"--limits=memory=1100Mi"}},
		"a Guaranteed pod keeps its memory request":  {[]string{web(app(guaranteed))}, memory(2000, nil), []string{"--limits=memory=2500Mi"}},
		"memory of a VerticalPodAutoscaler":          {[]string{plain, vertical("resourcePolicy: {containerPolicies: [{containerName: app, controlledResources: [memory]}]}")}, memory(1000, nil), nil},
	} {
		t.Run(name, func(t *testing.T) {
			var got []string
			b := clusterWith(t, c.objects, "", nil)
			w := b.sendWorkload(needing(t, c.report))
			require.NotNil(t, w)
			shown := b.shown(w, false).Recommendations
			if !strings.Contains(w.Status.Recommendations[0].Warnings, refersToShow) {
				assert.Equal(t, w.Status.Recommendations, shown)
			}

			for _, r := range shown[1:] {
				got = append(got, cmp.Or(flagsOf(r), r.SuggestedValue))
			}
			assert.Equal(t, c.want, got)
		})
	}
}

func TestTheLimitMayBeRemovedOnlyIfNothingRequiresIt(t *testing.T) {
	requestToKeep := func(unreadable string, objects ...string) *float64 {
		objects = append(objects, web(app(burstable)))
		return clusterWith(t, objects, unreadable, nil).sendWorkload(needing(t, nil)).Status.RequestWithoutLimitCores
	}

	assert.Equal(t, new(0.1), requestToKeep(""))
	assert.Nil(t, requestToKeep("", resourceQuota("limits.cpu", "100", "2", "")))
	assert.Nil(t, requestToKeep("LimitRange"))
}

func TestAWaitingGuaranteedContainerKeepsItsLimit(t *testing.T) {
	w := clusterWith(t, []string{web(app(fourCPUs))}, "", nil).sendWorkload(needing(t, lowering(40)))
	assert.Empty(t, w.Status.Recommendations)
	assert.Contains(t, strings.Join(w.Spec.Insights, " "), "The CPU limit stays 4000m")
}

func TestADirectoryHasNoCommandForAWorkload(t *testing.T) {
	r := inDirectory(t).sendWorkload(tooLow(t)).Status.Recommendations[0]
	assert.Equal(t, "1200m", r.SuggestedValue)
	assert.Empty(t, r.Command)
	assert.Contains(t, r.Reason, "without access to the cluster")
}

func TestCommandForAPod(t *testing.T) {
	const limit, both = `{"limits":{"cpu":"1500m"}}`, `{"limits":{"cpu":"1500m"},"requests":{"cpu":"1500m"}}`
	oneCore := app("{limits: {cpu: 1}, requests: {cpu: 100m}}")
	burstable := podOfWeb(oneCore, "qosClass: Burstable")
	guaranteed := podOfWeb(app("{limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 1, memory: 1Gi}}"), "qosClass: Guaranteed")
	podLevel := func(cpu string) string {
		return podOfWeb(oneCore+", resources: {limits: {cpu: "+cpu+"}, requests: {cpu: 100m}}", "qosClass: Burstable")
	}
	for name, c := range map[string]struct {
		objects             []string
		version, unreadable string
		resources, says     string // resources is "" if there is no command
	}{
		"no constraint":           {objects: []string{burstable}, resources: limit, says: "without a restart"},
		"Guaranteed":              {objects: []string{guaranteed}, resources: both, says: "reserve 0.5 more cores."},
		"a maximum":               {objects: []string{burstable, limitRange("{type: Container, max: {cpu: 1200m}}")}, says: "LimitRange small"},
		"a ratio":                 {objects: []string{burstable, limitRange("{type: Container, maxLimitRequestRatio: {cpu: 10}}")}, says: "raise the request to 150m"},
		"a quota with room":       {objects: []string{burstable, resourceQuota("limits.cpu", "1500m", "1", "")}, says: "run `kubectl gossip show pod/web-0 -n shop -c app`"},
		"a full quota":            {objects: []string{burstable, resourceQuota("limits.cpu", "1", "1", "")}, says: "ResourceQuota team"},
		"forbidden quotas":        {objects: []string{burstable}, unreadable: "ResourceQuota", says: "no permission"},
		"Kubernetes 1.32":         {objects: []string{burstable}, version: "v1.32.9-eks-1234", says: "before 1.33"},
		"pod-level limit in 1.35": {objects: []string{podLevel("2")}, version: "v1.35.0", says: "before Kubernetes 1.36"},
		"pod-level limit in 1.36": {objects: []string{podLevel("2")}, version: "v1.36.0", resources: limit},
		"above a pod-level limit": {objects: []string{podLevel("1")}, version: "v1.36.0", says: "pod-level CPU limit must grow"},
		"an init container":       {objects: []string{strings.Replace(burstable, "containers", "initContainers", 1)}, says: "Only regular containers"},
		"a resize that restarts": {objects: []string{strings.Replace(burstable, "name: app", "name: app, resizePolicy: [{resourceName: cpu, restartPolicy: RestartContainer}]", 1)},
			resources: limit, says: "Warning"},
	} {
		t.Run(name, func(t *testing.T) {
			b := clusterWith(t, c.objects, c.unreadable, nil)
			b.cluster.UseServerVersion(func(context.Context) (string, error) { return c.version, nil })
			s := throttled(noon())
			s.CPU.RecommendedCPULimit = new(1.5)
			if name == "an init container" {
				s.CPU.QOSClass, s.CPU.CPURequest = "Burstable", new(0.1) // as the exporter reports it
			}
			r := v1alpha1.ForCPULimit(b.send(s).Status.Recommendations)
			require.NotNil(t, r)
			_, resources, _ := strings.Cut(strings.TrimSuffix(r.Command, "}]}}'"), `"resources":`)
			assert.Equal(t, c.resources, resources, r.Reason)
			assert.Contains(t, r.Reason+r.Effect, c.says)
			again := b.send(from(event.SourceAlertmanager, s)) // The alert adds no evidence.
			assert.Equal(t, r, v1alpha1.ForCPULimit(again.Status.Recommendations))
		})
	}
}

func TestNoLowerMemoryRequestIsRecommendedForAPod(t *testing.T) {
	memory := throttled(noon())
	memory.Type, memory.CPU = event.TypeMemoryPressure, nil
	memory.Values = map[string]float64{"some_pressure_percent": 30, "working_set_bytes": 100 << 20, "memory_limit_bytes": 1 << 30, "at_own_memory_limit": 1}
	cpu := throttled(noon())
	cpu.CPU.ActualCPUUsage = new(0.05)
	for _, s := range []event.Signal{memory, cpu} {
		all := clusterWith(t, []string{podOfWeb(app(burstable), "qosClass: Burstable")}, "", nil).send(s).Status.Recommendations
		require.NotEmpty(t, all)
		for _, r := range all {
			assert.NotEqual(t, "review_resource_requests", r.Action, r)
		}
	}
}

func TestAPinnedContainerGetsWholeCPUsButNoCommand(t *testing.T) {
	const oneCPU = "{limits: {cpu: 1, memory: 1Gi}, requests: {cpu: 1, memory: 1Gi}}"
	for isPinned, flags := range map[bool]string{false: "--limits=cpu=1200m", true: ""} {
		b := clusterWith(t, []string{web(app(oneCPU)), podOfWeb(app(oneCPU), "qosClass: Guaranteed")}, "", nil)
		t.Cleanup(b.cluster.UseCache(b.cluster.client))
		s := throttled(noon())
		s.WorkloadKind = "Deployment"
		s.WorkloadName = "web"
		s.CPU.RecommendedCPULimit = new(1.2)
		s.CPU.ExclusiveCPUs = isPinned
		b.send(s)

		w := b.sendWorkload(needing(t, func(r *weekOf) { r.Evidence.CPULimitCores = new(1.0) }))

		assert.Equal(t, isPinned, w.Status.Columns.SetTo == "2000m")
		r := v1alpha1.ForCPULimit(b.shown(w, isPinned).Recommendations)
		require.NotNil(t, r)
		assert.Equal(t, flags, flagsOf(*r))
		assert.Equal(t, isPinned, r.StayGuaranteed == nil)
		assert.Equal(t, isPinned, strings.Contains(r.Warnings, "needs 2000m of CPU on its node"), r.Warnings)
	}
}
