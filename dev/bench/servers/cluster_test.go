package servers

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
)

const (
	namespace    = "default"
	nodeName     = "node"
	templateHash = "5d8f7c9b6d"
)

// startedAt is the start time in the pods' status. The servers are warm, so their startup is over.
var startedAt = metav1.NewTime(time.Now().Add(-time.Hour))

// cluster is a real API server. Its methods write what the controllers and a kubelet would write.
type cluster struct {
	client.Client
	server *apiserver.Server
}

func startCluster(ctx context.Context, b *testing.B) *cluster {
	server, err := apiserver.Start(ctx, apiserver.Options{CRDs: []string{root + "deploy/crds"}})
	require.NoError(b, err)
	b.Cleanup(func() { assert.NoError(b, server.Stop()) })
	api, err := server.Client()
	require.NoError(b, err)

	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName}}
	node.Status.Capacity = cpu(toMillicores(float64(runtime.NumCPU())))
	require.NoError(b, api.Create(ctx, node))
	require.NoError(b, apiserver.AddExporterPod(ctx, api, nodeName))
	require.NoError(b, api.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "kernel-gossip"}}))
	return &cluster{api, server}
}

func cpu(amount millicores) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(amount.String())}
}

func (a app) workload() string { return strings.ToLower(a.kind) + "/" + a.name }

func (a app) podName() string {
	if a.kind == deployment {
		return a.name + "-" + templateHash + "-x7k2p"
	}
	return a.name + "-x7k2p"
}

// objects returns a program's pod and its owners. Each owner controls the next object.
func (a app) objects() ([]client.Object, *corev1.Pod) {
	labels := map[string]string{"app": a.name, "pod-template-hash": templateHash}
	selector := &metav1.LabelSelector{MatchLabels: labels}
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: labels}
	}

	resources := corev1.ResourceRequirements{Requests: cpu(a.limit / 2), Limits: cpu(a.limit)}
	template := corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: labels},
		Spec:       corev1.PodSpec{NodeName: nodeName, Containers: []corev1.Container{{Name: a.name, Image: a.name, Resources: resources}}},
	}
	if a.probed {
		probe := &corev1.Probe{PeriodSeconds: int32(probePeriod.Seconds())}
		probe.HTTPGet = &corev1.HTTPGetAction{Path: probePath, Port: intstr.FromInt32(8080)}
		template.Spec.Containers[0].LivenessProbe = probe
		template.Spec.Containers[0].ReadinessProbe = probe
	}
	pod := &corev1.Pod{ObjectMeta: named(a.podName()), Spec: template.Spec}

	switch a.kind {
	case job:
		template.Spec.RestartPolicy = corev1.RestartPolicyNever
		return []client.Object{&batchv1.Job{ObjectMeta: named(a.name), Spec: batchv1.JobSpec{Template: template}}}, pod
	case daemonSet:
		return []client.Object{&appsv1.DaemonSet{ObjectMeta: named(a.name), Spec: appsv1.DaemonSetSpec{Selector: selector, Template: template}}}, pod
	default:
		return []client.Object{
			&appsv1.Deployment{ObjectMeta: named(a.name), Spec: appsv1.DeploymentSpec{Selector: selector, Template: template}},
			&appsv1.ReplicaSet{ObjectMeta: named(a.name + "-" + templateHash), Spec: appsv1.ReplicaSetSpec{Selector: selector, Template: template}},
		}, pod
	}
}

// deploy creates a program's workload and pod, and returns the pod's UID.
func (c *cluster) deploy(ctx context.Context, b *testing.B, a app) types.UID {
	owners, pod := a.objects()
	for i, object := range append(owners, pod) {
		if i > 0 {
			require.NoError(b, controllerutil.SetControllerReference(owners[i-1], object, c.Scheme()))
		}
		require.NoError(b, c.Create(ctx, object))
	}

	c.markRunning(ctx, b, a, pod)
	return pod.UID
}

// resize changes the limit in a server's Deployment, and resizes its pod in place.
func (c *cluster) resize(ctx context.Context, b *testing.B, a app, limit millicores) {
	_, err := c.server.Kubectl(ctx, nil, "set", "resources", "deployment", a.name, "--limits=cpu="+limit.String())
	require.NoError(b, err)

	var pod corev1.Pod
	require.NoError(b, c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: a.podName()}, &pod))
	pod.Spec.Containers[0].Resources.Limits = cpu(limit)
	require.NoError(b, c.SubResource("resize").Update(ctx, &pod))
	c.markRunning(ctx, b, a, &pod)
}

func (c *cluster) markRunning(ctx context.Context, b *testing.B, a app, pod *corev1.Pod) {
	pod.Status.Phase = corev1.PodRunning
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: startedAt}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{
		Name:        a.name,
		ContainerID: "containerd://" + a.containerID(),
		Ready:       true,
		Started:     new(true),
		State:       corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: startedAt}},
		Resources:   &pod.Spec.Containers[0].Resources,
	}}
	require.NoError(b, c.Status().Update(ctx, pod))
}

// serveKubeletMetrics serves the pods' CPU usage like a kubelet's /metrics/resource, and returns the URL.
func serveKubeletMetrics(b *testing.B, pods []*pod) string {
	mux := http.NewServeMux()
	mux.HandleFunc("/metrics/resource", func(w http.ResponseWriter, _ *http.Request) {
		for _, p := range pods {
			used, err := p.container.Used()
			assert.NoError(b, err)

			labels := fmt.Sprintf("{container=%q,namespace=%q,pod=%q}", p.name, namespace, p.podName())
			fmt.Fprintln(w, "container_cpu_usage_seconds_total"+labels, used.Seconds(), time.Now().UnixMilli())
			fmt.Fprintln(w, "container_start_time_seconds"+labels, startedAt.Unix())
		}
	})

	kubelet := httptest.NewServer(mux)
	b.Cleanup(kubelet.Close)
	return kubelet.URL
}
