package operator

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

var withScheduler = flag.Bool("scheduler", false, "Run the tests that need kube-scheduler and kube-controller-manager.")

// pool is a namespace with its own nodes, which have four CPUs each. Its workloads are Guaranteed, have a limit of
// 500m and need 1900m.
type pool struct {
	*bed
	name     string
	operator *process
}

// manifest describes a workload in a pool.
type manifest struct {
	name, kind string
	replicas   int
	// spec has further fields in YAML, each followed by a comma.
	spec string
}

const (
	recreate = "strategy: {type: Recreate},"
	claims   = "volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: local, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}],"
)

// TestCommandsKeepThePodsRunning runs the first command of show in a full cluster, with the real scheduler and the real
// controllers. All pods must then run with the new limit.
func TestCommandsKeepThePodsRunning(t *testing.T) {
	if !*withScheduler {
		t.Skip("run make test-scheduler")
	}
	b := setUp(t)
	b.manifests(t)
	b.startControlPlane(t)
	shipped, err := b.server.UserKubeconfig("system:serviceaccount:kernel-gossip:kernel-gossip-operator", "system:serviceaccounts")
	require.NoError(t, err)
	o := b.startWith(t, shipped, freeAddress(t), "--namespace="+namespace).as(b.exporterToken(t))

	const kept, raised = "500m", "1900m"
	full := []int{1500, 1500, 1500}
	roomOnLast := []int{1500, 0, 1900}
	for name, c := range map[string]struct {
		manifest
		// room has the millicores that other pods leave on each node. The pods start without the last node if lastJoins is true.
		room      []int
		lastJoins bool
		request   string
	}{
		"statefulset":       {manifest{kind: "StatefulSet", replicas: 1}, full, false, kept},
		"statefulset-fits":  {manifest{kind: "StatefulSet", replicas: 1}, []int{1900, 0, 0}, false, raised},
		"statefulset-moves": {manifest{kind: "StatefulSet", replicas: 1}, roomOnLast, true, raised},
		"on-delete":         {manifest{kind: "StatefulSet", replicas: 1, spec: "updateStrategy: {type: OnDelete},"}, full, false, kept},
		"recreate":          {manifest{kind: "Deployment", replicas: 1, spec: recreate}, full, false, kept},
		"no-surge":          {manifest{kind: "Deployment", replicas: 1, spec: "strategy: {rollingUpdate: {maxSurge: 0%, maxUnavailable: 1}},"}, full, false, kept},
		"unavailable":       {manifest{kind: "Deployment", replicas: 1, spec: "strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 1}},"}, full, false, kept},
		"four-replicas":     {manifest{kind: "Deployment", replicas: 4}, []int{1900, 1900, 1900, 1500}, false, kept},
		"four-replicas-fit": {manifest{kind: "Deployment", replicas: 4}, []int{1900, 1900, 3800, 1500}, false, raised},
		"daemonset":         {manifest{kind: "DaemonSet", replicas: 5}, []int{1900, 1900, 1900, 1900, 1500}, false, kept},
		"daemonset-fits":    {manifest{kind: "DaemonSet", replicas: 2}, []int{1900, 1900}, false, raised},
		"local-volume":      {manifest{kind: "StatefulSet", replicas: 1, spec: claims}, roomOnLast, true, kept},
		"local-volume-fits": {manifest{kind: "StatefulSet", replicas: 1, spec: claims}, []int{1900, 0}, false, raised},
		"two-on-a-node":     {manifest{kind: "StatefulSet", replicas: 2}, []int{3000, 0}, false, kept},
		"two-on-a-node-fit": {manifest{kind: "StatefulSet", replicas: 2}, []int{3800, 0}, false, raised},
		"one-node":          {manifest{kind: "Deployment", replicas: 1}, []int{2000}, false, kept},
		"one-node-fits":     {manifest{kind: "Deployment", replicas: 1}, []int{2400}, false, raised},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := pool{b, b.namespace(t, name), o}
			c.name = "db"
			for i, room := range c.room {
				if joinsLater := c.lastJoins && i == len(c.room)-1; joinsLater {
					p.create(t, c.manifest)
				}
				p.addNode(t, i, room)
			}
			p.create(t, c.manifest)
			p.report(t, c.manifest)

			edited := p.fix(t, c.manifest)
			assert.Equal(t, c.request == kept, strings.Contains(edited, "add --keep-request"), edited)
			assert.Equal(t, c.request == raised, strings.Contains(edited, "and the request from 500m to 1900m"), edited)

			p.followShow(t, c.manifest)
			if name == "on-delete" {
				b.kubectl(t, "-n", p.name, "delete", "pod", "db-0")
			}
			p.awaitPods(t, c.manifest, "1900m", c.request)
		})
	}

	t.Run("two workloads get the same room", func(t *testing.T) {
		t.Parallel()
		p := pool{b, b.namespace(t, "rivals"), o}
		p.addNode(t, 0, 2400)
		p.addNode(t, 1, 0)
		first := manifest{name: "db", kind: "StatefulSet", replicas: 1}
		second := manifest{name: "wiki", kind: "Deployment", replicas: 1, spec: recreate}
		p.create(t, first)
		p.create(t, second)
		p.report(t, first)
		p.report(t, second)

		edited := p.fix(t, first, second)
		assert.Equal(t, 1, strings.Count(edited, "and the request from 500m to 1900m"), edited)
		assert.Contains(t, edited, "add --keep-request")

		p.followShow(t, first)
		p.awaitPods(t, first, "1900m", raised)
		p.followShow(t, second)
		p.awaitPods(t, second, "1900m", kept)
	})

	t.Run("two workloads have room", func(t *testing.T) {
		t.Parallel()
		p := pool{b, b.namespace(t, "neighbors"), o}
		p.addNode(t, 0, 3800)
		p.addNode(t, 1, 0)
		both := []manifest{{name: "db", kind: "StatefulSet", replicas: 1}, {name: "wiki", kind: "Deployment", replicas: 1, spec: recreate}}
		for _, m := range both {
			p.create(t, m)
			p.report(t, m)
		}

		edited := p.fix(t, both...)
		assert.Equal(t, 2, strings.Count(edited, "and the request from 500m to 1900m"), edited)
	})

	t.Run("the guide's steps restore a StatefulSet", func(t *testing.T) {
		t.Parallel()
		p := pool{b, b.namespace(t, "stuck"), o}
		p.addNode(t, 0, 1500)
		m := manifest{name: "db", kind: "StatefulSet", replicas: 1}
		p.create(t, m)

		b.kubectl(t, "-n", p.name, "set", "resources", "statefulset/db", "--limits=cpu=1900m", "--requests=cpu=1900m")
		require.Eventually(t, func() bool { return slices.ContainsFunc(p.pods(t, m), isUnschedulable) }, soon, 100*time.Millisecond)

		b.kubectl(t, "-n", p.name, "rollout", "undo", "statefulset/db")
		b.kubectl(t, "-n", p.name, "wait", "statefulset/db", "--for=jsonpath={.status.observedGeneration}=3")
		b.kubectl(t, "-n", p.name, "delete", "pod", "db-0")
		p.awaitPods(t, m, "500m", "500m")
	})
}

// startControlPlane starts the scheduler, the controllers of workloads and volumes, and a substitute for the kubelets.
func (b *bed) startControlPlane(t *testing.T) {
	t.Helper()
	dir, err := program.BuildServers(t.Context(), t.Output(), "kubernetes", "kube-scheduler", "kube-controller-manager")
	require.NoError(t, err)

	logs := t.TempDir()
	common := []string{"--kubeconfig=" + b.server.Kubeconfig(), "--leader-elect=false", "--secure-port=0"}
	for name, args := range map[string][]string{
		"kube-scheduler":          nil,
		"kube-controller-manager": {"--controllers=statefulset,deployment,replicaset,daemonset,persistentvolume-binder"},
	} {
		server := program.NewProcess(logs, name, filepath.Join(dir, name), nil, slices.Concat(common, args)...)
		require.NoError(t, server.Start())
		t.Cleanup(func() { assert.NoError(t, server.Kill()) })
	}

	done := make(chan struct{})
	t.Cleanup(func() { <-done })
	go func() {
		defer close(done)
		wait.UntilWithContext(t.Context(), b.syncPods, 200*time.Millisecond)
	}()

	b.apply(t, "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: local}, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer}")
}

// syncPods makes scheduled pods ready, and removes deleted pods. The next call repeats whatever fails.
func (b *bed) syncPods(ctx context.Context) {
	var pods corev1.PodList
	_ = b.api.List(ctx, &pods)

	for _, pod := range pods.Items {
		switch {
		case pod.DeletionTimestamp != nil:
			_ = b.api.Delete(ctx, &pod, client.GracePeriodSeconds(0), client.Preconditions{UID: &pod.UID})
		case pod.Spec.NodeName != "" && pod.Status.Phase == corev1.PodPending:
			pod.Status.Phase = corev1.PodRunning
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}}
			_ = b.api.Status().Update(ctx, &pod)
		}
	}
}

func (b *bed) apply(t *testing.T, object string) {
	t.Helper()
	_, err := b.server.Kubectl(t.Context(), strings.NewReader("---\n"+object), "apply", "-f", "-")
	require.NoError(t, err)
}

// addNode adds a node with a local volume, and a pod that leaves the given millicores free.
func (p pool) addNode(t *testing.T, index, room int) {
	t.Helper()
	name := fmt.Sprint(p.name, "-", index)
	size := compute("4", "16Gi")
	size[corev1.ResourcePods] = resource.MustParse("110")
	node := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"pool": p.name, corev1.LabelHostname: name}},
		Status:     corev1.NodeStatus{Capacity: size, Allocatable: size},
	}
	require.NoError(t, p.api.Create(t.Context(), node))

	p.pod(t, p.name, name, onNode(name), func(other *corev1.Pod) {
		other.Spec.Containers[0].Resources.Requests = compute(fmt.Sprint(4000-room, "m"), "")
	})
	p.apply(t, fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s}, spec: {storageClassName: local, capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce],
  local: {path: /data}, nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%[1]s]}]}]}}}}`, name))

	node.Spec.Taints = nil // Admission marks a new node as not ready.
	require.NoError(t, p.api.Update(t.Context(), node))
}

func (p pool) render(m manifest) string {
	if m.kind != "DaemonSet" {
		m.spec += fmt.Sprintf(" replicas: %d,", m.replicas)
	}

	return fmt.Sprintf(`apiVersion: apps/v1
kind: %s
metadata: {name: %s, namespace: %s}
spec: {%s selector: {matchLabels: {app: %[2]s}}, template: {metadata: {labels: {app: %[2]s}}, spec: {nodeSelector: {pool: %[3]s},
  containers: [{name: app, image: app, resources: {limits: {cpu: 500m, memory: 1Gi}, requests: {cpu: 500m, memory: 1Gi}}}]}}}
`, m.kind, m.name, p.name, m.spec)
}

// create applies a workload, and waits until its pods run.
func (p pool) create(t *testing.T, m manifest) {
	t.Helper()
	p.apply(t, p.render(m))
	p.awaitPods(t, m, "500m", "500m")
}

func (p pool) pods(t *testing.T, m manifest) []corev1.Pod {
	var pods corev1.PodList
	assert.NoError(t, p.api.List(t.Context(), &pods, client.InNamespace(p.name), client.MatchingLabels{"app": m.name}))
	return pods.Items
}

// awaitPods waits until all replicas run with the given CPU limit and request.
func (p pool) awaitPods(t *testing.T, m manifest, limit, request string) {
	t.Helper()
	want := slices.Repeat([]string{"Running " + limit + " " + request}, m.replicas)

	require.EventuallyWithT(t, func(c *assert.CollectT) {
		var got []string
		for _, pod := range p.pods(t, m) {
			r := pod.Spec.Containers[0].Resources
			got = append(got, fmt.Sprintf("%s %s %s", pod.Status.Phase, r.Limits.Cpu(), r.Requests.Cpu()))
		}
		assert.Equal(c, want, got)
	}, 2*soon, 200*time.Millisecond)
}

func isUnschedulable(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Reason == corev1.PodReasonUnschedulable })
}

// report sends the exporter's event about a pod, and waits for the workload's finding.
func (p pool) report(t *testing.T, m manifest) {
	t.Helper()
	pod := &p.pods(t, m)[0]
	e := predicted(pod)
	e.WorkloadKind = m.kind
	e.WorkloadName = m.name
	e.CPULimit = new(0.5)
	e.RecommendedCPULimit = new(1.9)
	e.WhatIf = nil

	p.operator.send(t, e)
	p.awaitWorkload(t, p.name, strings.ToLower(m.kind)+"."+m.name+".app", recommends("1900m"))
}

// gossip runs the plugin, and returns all output, including that of a refusal.
func (p pool) gossip(t *testing.T, args ...string) string {
	t.Helper()
	args = append(args, "-n", p.name, "--kubeconfig", p.server.Kubeconfig())
	out, _ := exec.CommandContext(t.Context(), build(t, "cmd/kubectl-gossip"), args...).CombinedOutput()
	return string(out)
}

// fix returns the output of fix for a checkout with the given workloads.
func (p pool) fix(t *testing.T, all ...manifest) string {
	t.Helper()
	dir := t.TempDir()
	for _, m := range all {
		require.NoError(t, os.WriteFile(filepath.Join(dir, m.name+".yaml"), []byte(p.render(m)), 0o600))
	}
	return p.gossip(t, "fix", dir)
}

var printedCommand = regexp.MustCompile(`kubectl (set|patch) (.*\\\n)*.*`)

// followShow runs the first command that show prints.
func (p pool) followShow(t *testing.T, m manifest) {
	t.Helper()
	answer := p.gossip(t, "show", strings.ToLower(m.kind)+"/"+m.name)
	t.Log(answer)

	command := printedCommand.FindString(answer)
	require.NotEmpty(t, command)
	_, err := p.run(t.Context(), command)
	require.NoError(t, err)
}
