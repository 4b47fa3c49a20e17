package store

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// workloadWith returns the workload "web". The arguments spec and podSpec are fields in YAML.
func workloadWith(kind, spec, podSpec string) string {
	return fmt.Sprintf("{apiVersion: apps/v1, kind: %s, metadata: {name: web}, spec: {template: {spec: {%s}}, %s}}", kind, podSpec, spec)
}

// replicasOn returns one pod of the workload "web" for each node name.
func replicasOn(kind, podSpec string, nodes ...string) (all []string) {
	owner := "kind: " + kind + ", name: web"
	if kind == "Deployment" {
		owner = "kind: ReplicaSet, name: web-abc"
	}

	for i, node := range nodes {
		all = append(all, fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: web-%d, labels: {app: web, pod-template-hash: abc}, ownerReferences: [{%s, controller: true}]},
			spec: {nodeName: '%s', %s}}`, i, owner, node, podSpec))
	}
	return all
}

// nodesWithRoom returns the nodes n0, n1 and so on, with 8000m each. Another pod leaves the given millicores to the workload.
func nodesWithRoom(millicores ...int) (all []string) {
	for i, room := range millicores {
		all = append(all,
			fmt.Sprintf("{apiVersion: v1, kind: Node, metadata: {name: n%d, labels: {name: n%[1]d}}, spec: {}, status: {allocatable: {cpu: '8', memory: 64Gi, pods: '110'}}}", i),
			fmt.Sprintf("{apiVersion: v1, kind: Pod, metadata: {name: other-%d}, spec: {nodeName: n%[1]d, containers: [{name: app, resources: {requests: {cpu: %dm}}}]}}", i, 8000-room))
	}
	return all
}

// withSecond replaces text in the second node of nodesWithRoom, or in that node's pod.
func withSecond(nodes []string, old, replacement string) []string {
	nodes = slices.Clone(nodes)
	nodes[2] = strings.Replace(nodes[2], old, replacement, 1)
	nodes[3] = strings.Replace(nodes[3], old, replacement, 1)
	return nodes
}

func nodeNames(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint("n", i))
	}
	return names
}

// The pods request 500m, and would request 1200m.
func TestALargerRequestMustBeKnownToFit(t *testing.T) {
	const (
		one          = "replicas: 1"
		volume       = "volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]"
		antiAffinity = "affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: web}}}]}}"
		noRoom       = "No node has room for a pod that requests 1200m of CPU."
		firstIsFull  = "Node n0 has 8000m of allocatable CPU, of which other pods reserve 6801m, so a pod that requests 1200m would not fit."
		daemonSurge  = "updateStrategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}"
	)
	first := []string{"n0"}
	full := nodesWithRoom(1199, 1199, 1199)
	roomOnFirst := nodesWithRoom(1200, 0, 0)
	roomOnSecond := nodesWithRoom(1199, 1200, 0)
	many := func(room int) []string { return nodesWithRoom(slices.Repeat([]int{room}, 51)...) }

	for name, c := range map[string]struct {
		kind, spec string
		// template has further fields of the template and the pods, and admitted those of the pods alone.
		template, admitted string
		on, nodes          []string
		unreadable         string
		// warning says why the request stays. It is empty if the request grows.
		warning string
	}{
		"StatefulSet":                {kind: "StatefulSet", spec: one, on: first, nodes: full, warning: noRoom},
		"StatefulSet, own node":      {kind: "StatefulSet", spec: one, on: first, nodes: roomOnFirst},
		"StatefulSet, another node":  {kind: "StatefulSet", spec: one, on: first, nodes: roomOnSecond},
		"StatefulSet, OnDelete":      {kind: "StatefulSet", spec: one + ", updateStrategy: {type: OnDelete}", on: first, nodes: full, warning: noRoom},
		"StatefulSet, partition":     {kind: "StatefulSet", spec: one + ", updateStrategy: {rollingUpdate: {partition: 1}}", on: first, nodes: full, warning: noRoom},
		"ReplicaSet":                 {kind: "ReplicaSet", spec: one, on: first, nodes: full, warning: noRoom},
		"Recreate":                   {kind: "Deployment", spec: one + ", strategy: {type: Recreate}", on: first, nodes: full, warning: noRoom},
		"no surge":                   {kind: "Deployment", spec: one + ", strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 1}}", on: first, nodes: full, warning: noRoom},
		"no surge, as a percentage":  {kind: "Deployment", spec: one + ", strategy: {rollingUpdate: {maxSurge: 0%, maxUnavailable: 10%}}", on: first, nodes: full, warning: noRoom},
		"surge and unavailable":      {kind: "Deployment", spec: "replicas: 4", on: []string{"n0", "n0", "n1", "n2"}, nodes: full, warning: noRoom},
		"surge and unavailable, fit": {kind: "Deployment", spec: "replicas: 4", on: []string{"n0", "n0", "n1", "n2"}, nodes: nodesWithRoom(1200, 2400, 1200)},

		"the old pod waits":               {kind: "Deployment", spec: one, on: first, nodes: full},
		"the old pod waits, small node":   {kind: "Deployment", spec: one, on: []string{"small"}, nodes: []string{node("small", "1"), node("large", "8")}, warning: "Node small has 1000m"},
		"the old pod waits on its node":   {kind: "Deployment", spec: one, on: first, nodes: nodesWithRoom(1699), warning: "other pods reserve 6801m"},
		"both pods fit on the node":       {kind: "Deployment", spec: one, on: first, nodes: nodesWithRoom(1700)},
		"the old pod waits by its volume": {kind: "Deployment", spec: one, template: volume, on: first, nodes: nodesWithRoom(1699, 8000), warning: "Node n0"},
		"the old pod waits beside a daemon": {kind: "Deployment", spec: one, on: []string{"n1"}, warning: "Node n1",
			nodes: withSecond(full, "name: other-1", "name: agent, ownerReferences: [{kind: DaemonSet, name: agent, controller: true}]")},
		"no pod, a large node":  {kind: "Deployment", spec: one, nodes: []string{node("small", "1"), node("large", "8")}},
		"no pod, no large node": {kind: "Deployment", spec: one, nodes: []string{node("small", "1")}, warning: "Node small"},

		"DaemonSet":             {kind: "DaemonSet", on: nodeNames(2), nodes: roomOnSecond, warning: firstIsFull},
		"DaemonSet, fit":        {kind: "DaemonSet", on: nodeNames(2), nodes: withSecond(nodesWithRoom(1200, 1200), "spec: {}", "spec: {unschedulable: true}")},
		"DaemonSet, surge":      {kind: "DaemonSet", spec: daemonSurge, on: nodeNames(2), nodes: nodesWithRoom(1700, 1699), warning: "Node n1"},
		"DaemonSet, surge, fit": {kind: "DaemonSet", spec: daemonSurge, on: nodeNames(2), nodes: nodesWithRoom(1700, 1700)},

		"a volume":              {kind: "StatefulSet", spec: one, admitted: volume, on: first, nodes: roomOnSecond, warning: firstIsFull},
		"a volume, fit":         {kind: "StatefulSet", spec: one, admitted: volume, on: first, nodes: roomOnFirst},
		"a node selector":       {kind: "StatefulSet", spec: one, template: "nodeSelector: {name: n0}", on: first, nodes: roomOnSecond, warning: firstIsFull},
		"a webhook's selector":  {kind: "StatefulSet", spec: one, admitted: "nodeSelector: {name: n0}", on: first, nodes: roomOnSecond, warning: noRoom},
		"anti-affinity":         {kind: "StatefulSet", spec: one, template: antiAffinity, on: first, nodes: roomOnSecond, warning: firstIsFull},
		"a spread constraint":   {kind: "StatefulSet", spec: one, template: "topologySpreadConstraints: [{whenUnsatisfiable: DoNotSchedule}]", on: first, nodes: roomOnSecond, warning: firstIsFull},
		"a preferred spread":    {kind: "StatefulSet", spec: one, template: "topologySpreadConstraints: [{whenUnsatisfiable: ScheduleAnyway}]", on: first, nodes: roomOnSecond},
		"a cordoned node":       {kind: "StatefulSet", spec: one, on: first, nodes: withSecond(roomOnSecond, "spec: {}", "spec: {unschedulable: true}"), warning: noRoom},
		"a cordoned own node":   {kind: "StatefulSet", spec: one, admitted: volume, on: []string{"n1"}, nodes: withSecond(roomOnSecond, "spec: {}", "spec: {unschedulable: true}"), warning: "node n1 accepts no new pod"},
		"a node that is down":   {kind: "StatefulSet", spec: one, on: first, nodes: withSecond(roomOnSecond, "spec: {}", "spec: {taints: [{key: node.kubernetes.io/not-ready, effect: NoSchedule}]}"), warning: noRoom},
		"a node without memory": {kind: "StatefulSet", spec: one, on: first, nodes: withSecond(roomOnSecond, "64Gi", "512Mi"), warning: noRoom},
		"a node at its maximum": {kind: "StatefulSet", spec: one, on: first, nodes: withSecond(roomOnSecond, "'110'", "'1'"), warning: noRoom},
		"a repelling pod":       {kind: "StatefulSet", spec: one, on: first, nodes: withSecond(roomOnSecond, "nodeName: n1", "nodeName: n1, "+antiAffinity), warning: noRoom},
		"a missing node":        {kind: "StatefulSet", spec: one, admitted: volume, on: []string{"gone"}, nodes: roomOnFirst, warning: "was not found"},

		"two on a node":          {kind: "StatefulSet", spec: "replicas: 2", on: []string{"n0", "n0"}, nodes: nodesWithRoom(2399, 0), warning: "room for only 1 of 2 pods"},
		"two on a node, volumes": {kind: "StatefulSet", spec: "replicas: 2", admitted: volume, on: []string{"n0", "n0"}, nodes: nodesWithRoom(2399, 8000), warning: "2 pods that request 1200m each"},
		"two on a node, fit":     {kind: "StatefulSet", spec: "replicas: 2", admitted: volume, on: []string{"n0", "n0"}, nodes: nodesWithRoom(2400, 0)},
		"the fifth node is full": {kind: "StatefulSet", spec: "replicas: 5", admitted: volume, on: nodeNames(5), nodes: nodesWithRoom(1200, 1200, 1200, 1200, 1199), warning: "Node n4"},

		"a large cluster with room": {kind: "StatefulSet", spec: one, on: first, nodes: many(1200)},
		"a large full cluster":      {kind: "StatefulSet", spec: one, on: first, nodes: many(1199), warning: "too many to check"},
		"a large StatefulSet":       {kind: "StatefulSet", spec: "replicas: 51", admitted: volume, on: nodeNames(51), nodes: many(1200), warning: "too many to check"},
		"forbidden nodes":           {kind: "StatefulSet", spec: one, on: first, nodes: roomOnFirst, unreadable: "Node", warning: "no permission to read nodes"},

		"a custom workload":      {kind: "StrimziPodSet", on: first, nodes: roomOnSecond, warning: firstIsFull},
		"a custom workload, fit": {kind: "StrimziPodSet", on: first, nodes: roomOnFirst},
	} {
		t.Run(name, func(t *testing.T) {
			join := func(fields ...string) string {
				return strings.Join(slices.DeleteFunc(fields, func(f string) bool { return f == "" }), ", ")
			}
			objects := slices.Concat(c.nodes, replicasOn(c.kind, join(app(guaranteed), c.template, c.admitted), c.on...))
			isCustom := c.kind == "StrimziPodSet"
			if !isCustom {
				objects = append(objects, workloadWith(c.kind, c.spec, join(app(guaranteed), c.template)))
			}

			w := clusterWith(t, objects, c.unreadable, nil).sendWorkload(needing(t, func(r *workload.Report) {
				r.Kind = c.kind
				r.Evidence.MemoryLimitBytes = new(float64(1 << 30))
				r.Evidence.MemoryRequestBytes = r.Evidence.MemoryLimitBytes
				r.Evidence.CPURequestCores = new(0.5)
			}))

			s := summary.All(nil, []*v1alpha1.WorkloadWhisper{w})[0]
			action := s.Answer().Action
			require.NotNil(t, action)
			assert.Contains(t, strings.Join(action.Warnings, " "), c.warning)
			assert.Equal(t, c.warning != "", strings.Contains(s.Headline(), "keep the request at 500m"), action.Warnings)
			assert.Equal(t, strings.Contains(c.spec, "OnDelete"), strings.Contains(action.Reason, "only after you delete it"))
			if isCustom {
				return
			}

			request := "1200m"
			if c.warning != "" {
				request = "500m"
				assert.Empty(t, s.Advice().Command)
			}
			assert.Contains(t, action.Command, "--limits=cpu=1200m --requests=cpu="+request)
			assert.Contains(t, w.Status.Patch, "requests:\n            cpu: "+request)
		})
	}
}

func TestAManagedWorkloadWithoutRoomLeadsWithTheFixThatKeepsTheRequest(t *testing.T) {
	release := strings.Replace(workloadWith("StatefulSet", "replicas: 1", app(guaranteed)), "name: web", "name: web, annotations: {meta.helm.sh/release-name: store}", 1)
	objects := slices.Concat([]string{release}, replicasOn("StatefulSet", app(guaranteed), "n0"), nodesWithRoom(1199, 1199))
	w := clusterWith(t, objects, "", nil).sendWorkload(needing(t, func(r *workload.Report) { r.Kind = "StatefulSet" }))

	action := summary.All(nil, []*v1alpha1.WorkloadWhisper{w})[0].Answer().Action
	assert.Equal(t, "kubectl gossip fix statefulset/web -n shop -c app --keep-request -- helm template store CHART -f VALUES", action.Command)
	assert.True(t, action.InCheckout)
}
