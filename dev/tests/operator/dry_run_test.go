package operator

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// These policies apply to the pods that have their name as the value of the label "policy".
const (
	onlyGuaranteed = "only-guaranteed"
	atMostTwoCPUs  = "at-most-two-cpus"
)

const policyManifest = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}
  validations: [{expression: %[2]q}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny], matchResources: {objectSelector: {matchLabels: {policy: %[1]s}}}}
`

// addPolicies returns when the policies are enforced. It returns false if the API server is too old for them.
func (b *bed) addPolicies(t *testing.T) bool {
	if !b.atLeast(t, 30) {
		return false
	}

	namespace := b.namespace(t, "policies")
	for name, expression := range map[string]string{
		onlyGuaranteed: "object.status.qosClass == 'Guaranteed'",
		atMostTwoCPUs:  "object.spec.containers.all(c, !quantity(c.?resources.?limits.?cpu.orValue('0')).isGreaterThan(quantity('2')))",
	} {
		b.kubectl(t, "apply", "-f", write(t, fmt.Sprintf(policyManifest, name, expression)))
		require.EventuallyWithT(t, func(c *assert.CollectT) {
			pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "large", Labels: map[string]string{"policy": name}}}
			pod.Spec.Containers = []corev1.Container{{Name: "app", Image: "app", Resources: corev1.ResourceRequirements{Limits: compute("3", "")}}}
			assert.ErrorContains(c, b.api.Create(t.Context(), pod, client.DryRunAll), "failed expression")
		}, soon, 100*time.Millisecond)
	}
	return true
}

// shown returns what show says about a workload or a pod.
func (b *bed) shown(t *testing.T, api client.Client, namespace, name string) *source.Workload {
	t.Helper()
	all, err := source.Findings(t.Context(), api, namespace)
	require.NoError(t, err)
	all = slices.DeleteFunc(all, func(w *source.Workload) bool {
		return w.Name != name && !slices.ContainsFunc(w.PodFindings, func(k *v1alpha1.KernelWhisper) bool { return k.Spec.PodName == name })
	})
	require.NotEmpty(t, all)

	core, err := corev1client.NewForConfig(b.server.Config())
	require.NoError(t, err)
	get := func(ctx context.Context, path string) (io.ReadCloser, error) {
		return core.RESTClient().Get().AbsPath(path).Stream(ctx)
	}

	(&source.Cluster{API: api, Get: get}).UpdateAdvice(t.Context(), all)
	return all[0]
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// clientWith returns a client that may read everything, and use more verbs on pods and StatefulSets. It counts the requests that are not reads.
func (b *bed) clientWith(t *testing.T, user, verbs string, writes *atomic.Int64) client.Client {
	b.kubectl(t, "create", "clusterrole", user, "--verb="+verbs, "--resource=pods,statefulsets")
	b.kubectl(t, "create", "clusterrolebinding", user, "--clusterrole="+user, "--user="+user)
	b.kubectl(t, "create", "clusterrolebinding", user+"-reads", "--clusterrole=reads", "--user="+user)

	kubeconfig, err := b.server.UserKubeconfig(user)
	require.NoError(t, err)
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper {
		return roundTripper(func(r *http.Request) (*http.Response, error) {
			if r.Method != http.MethodGet {
				writes.Add(1)
			}
			return next.RoundTrip(r)
		})
	})

	api, err := client.New(config, client.Options{Scheme: b.api.Scheme()})
	require.NoError(t, err)
	return api
}

func TestShowMakesTwoDryRunsForEachCommand(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	b.manifests(t)
	ns := b.namespace(t, "shop")
	b.kubectl(t, "apply", "-f", write(t, `apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: reads}
rules: [{apiGroups: ["*"], resources: ["*"], verbs: [get, list]}]`))
	var writes atomic.Int64
	editor := b.clientWith(t, "editor", "create,patch", &writes)
	viewer := b.clientWith(t, "viewer", "get", &writes)

	// The template of a StatefulSet is no valid pod without the volumes of its claims.
	template := deploymentIn(ns).Spec.Template
	template.Spec.Containers = []corev1.Container{{
		Name: "app", Image: "app",
		Resources:    corev1.ResourceRequirements{Limits: amounts("200m")},
		VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/data"}},
	}}
	claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data"}}
	claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	require.NoError(t, b.api.Create(t.Context(), &appsv1.StatefulSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "web"},
		Spec:       appsv1.StatefulSetSpec{Selector: deploymentIn(ns).Spec.Selector, Template: template, VolumeClaimTemplates: []corev1.PersistentVolumeClaim{claim}},
	}))
	b.pod(t, ns, "web-0", func(p *corev1.Pod) {
		p.Labels = template.Labels
		p.Spec.Containers[0].Resources = corev1.ResourceRequirements{Limits: amounts("200m")}
	})
	b.tooLow(t, ns, "StatefulSet", 1.2)

	dryRunsOf := map[client.Client]int{editor: 4, viewer: 4}
	if b.atLeast(t, 33) {
		dryRunsOf[viewer]++ // The viewer also tries a resize.
	}
	for api, dryRuns := range dryRunsOf {
		writes.Store(0)
		r := b.shown(t, api, ns, "web").Advice()

		assert.Contains(t, r.Command, "--limits=cpu=1200m --requests=cpu=200m", r.Reason)
		require.NotNil(t, r.StayGuaranteed)
		assert.Contains(t, r.StayGuaranteed.Command, "--requests=cpu=1200m")
		assert.EqualValues(t, dryRuns, writes.Load())
		assert.Equal(t, api == viewer, strings.Contains(r.Warnings, "you may not create pods"), r.Warnings)
		assert.Equal(t, api == viewer, strings.Contains(r.Warnings, "you need the permission to patch statefulsets"), r.Warnings)
	}

	writes.Store(0)
	all, err := source.Findings(t.Context(), editor, ns)
	require.NoError(t, err)
	(&source.Cluster{API: editor, NoDryRun: true}).UpdateAdvice(t.Context(), all)
	assert.Zero(t, writes.Load())
	assert.Contains(t, all[0].Advice().Command, "--limits=cpu=1200m")
	assert.Contains(t, all[0].Advice().Warnings, "not fully checked whether the cluster accepts the change, because --no-dry-run is set")
	assert.Contains(t, all[0].Patch, "# It was not fully checked")

	assert.Equal(t, "pod/web-0\n", b.kubectl(t, "get", "pods,persistentvolumeclaims", "-n", ns, "-o", "name"))

	if !b.atLeast(t, 33) {
		return
	}
	resize := func(resources string) {
		b.kubectl(t, "patch", "pod", "web-0", "-n", ns, "--subresource=resize", "--patch", `{"spec": {"containers": [{"name": "app", "resources": `+resources+`}]}}`)
	}
	resize(`{"limits": {"memory": "1Gi"}, "requests": {"memory": "1Gi"}}`)
	assert.Contains(t, b.shown(t, editor, ns, "web").Advice().Warnings, "undoes an in-place resize, and lowers the memory limit of container app from 1024Mi to 64Mi")
}

func TestShowOffersTheTemplateAfterAResizeHasHelped(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	if !b.atLeast(t, 33) {
		t.Skip("the API server can't resize pods")
	}
	b.manifests(t)
	ns := b.namespace(t, "shop")
	o := b.start(t).as(b.exporterToken(t))

	web := deploymentIn(ns)
	web.Spec.Template.Spec.Containers[1].Resources = corev1.ResourceRequirements{Requests: compute("100m", "")}
	require.NoError(t, b.api.Create(t.Context(), web))
	pod := b.pod(t, ns, "web-abc-0", func(p *corev1.Pod) {
		p.Labels = map[string]string{"app": "web", "pod-template-hash": "abc"}
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-abc", UID: "abc", Controller: new(true)}}
		p.Spec.Containers = web.Spec.Template.Spec.Containers
	})

	o.reportWaiting(t, pod, "Deployment")
	const inTemplate = "kubectl set resources deployment/web -n shop -c app --requests=cpu=400m"
	for _, m := range b.addTeam(t, false).members {
		step, _ := b.shown(t, m.api, ns, "web").RequestStep()
		require.NotNil(t, step, m.name)

		getsTemplate := m.edits && !m.resizes
		assert.Equal(t, getsTemplate, step.Command == inTemplate, "%s: %s", m.name, step.Command)
		assert.Equal(t, getsTemplate, strings.Contains(step.Warnings, "stays Pending"), "%s: %s", m.name, step.Warnings)
		assert.Equal(t, m.resizes, !strings.Contains(step.Warnings, "get and patch pods/resize"), "%s: %s", m.name, step.Warnings)
	}

	step, _ := b.shown(t, b.api, ns, "web").RequestStep()
	require.NotNil(t, step)
	_, err := b.run(t.Context(), step.Command)
	require.NoError(t, err, step)

	waiting := b.shown(t, b.api, ns, "web")
	assert.Contains(t, waiting.Main().Recommendations[0].Reason, "already has a CPU request of 400m")
	assert.Nil(t, waiting.KeepResize)

	waiting.Problems = nil // The finding is resolved.
	(&source.Cluster{API: b.api}).UpdateAdvice(t.Context(), []*source.Workload{waiting})
	require.NotNil(t, waiting.KeepResize)
	assert.Equal(t, inTemplate, waiting.KeepResize.Command)
	assert.Contains(t, waiting.KeepResize.Warnings, "needs 400m of CPU on its node")
}

// reportWaiting reports that the container app in a pod of the workload web waits for other pods.
func (o *process) reportWaiting(t *testing.T, p *corev1.Pod, kind string) {
	const report = `{"type": "cpu_starvation", "namespace": %q, "pod_name": %q, "pod_uid": %q, "container_name": "app", "timestamp": %q, "workload": "web", "workload_kind": %q,
		"runqueue_wait_percent": 85, "period_seconds": 300, "server": 1, "cpu_wait_groups": {"own_percent": 2, "pods_percent": 95, "system_percent": 3}}`
	o.post(t, "/webhook/ebpf", fmt.Sprintf(report, p.Namespace, p.Name, p.UID, time.Now().Format(time.RFC3339), kind))
}
