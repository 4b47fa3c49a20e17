package operator

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/history"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
)

const sharingPod = "web-7d4b9c5f6-x2x4q"

// sharers describes the containers of a pod with a pod-level limit of 150m. The values are per second.
func sharers() map[string]struct{ cores, periods, throttled float64 } {
	return map[string]struct{ cores, periods, throttled float64 }{"app": {0.025, 2.5, 2}, "log": {0.015, 10, 1.5}}
}

// sharingMetrics returns the exporter's metrics about the pod. The raw counters see almost none of the throttling.
func sharingMetrics(t *testing.T, now time.Time) string {
	h := history.New(now)
	for _, container := range []string{"", "app", "log"} {
		labels := fmt.Sprintf(`instance="n1",namespace="shop",pod=%q,container=%q`, sharingPod, container)
		h.Gauge("kernel_gossip_container_info", labels+`,workload="web",workload_kind="Deployment"`, 1)
		h.Gauge("kernel_gossip_cpu_limit_cores", labels, 0.15)
		c := sharers()[container]
		if container == "" {
			h.Gauge("kernel_gossip_cpu_recommended_limit_cores", labels, 1.1)
			verdict := labels + `,workload="web",workload_kind="Deployment"`
			h.Gauge("kernel_gossip_cpu_recommended_limit_by_phase_cores", verdict+`,phase="running",budget="0.01"`, 1.1)
			h.Gauge("kernel_gossip_cpu_limit_too_low_cores", verdict, 0.15)
			h.Gauge("kernel_gossip_cpu_request_cores", labels, 0.02)
			h.Counter("kernel_gossip_cpu_effective_periods_total", labels, sharers()["app"].periods)
			c.cores, c.periods, c.throttled = 0.04, 10, sharers()["app"].throttled
		} else {
			h.Gauge("kernel_gossip_cpu_limit_inherited", labels, 1)
		}
		h.Counter("kernel_gossip_cpu_usage_seconds_total", labels, c.cores)
		h.Counter("kernel_gossip_cpu_periods_total", labels, c.periods)
		h.Counter("kernel_gossip_cpu_throttled_periods_total", labels, c.throttled/10)
		h.Counter("kernel_gossip_cpu_effective_throttled_periods_total", labels, c.throttled)
		h.Counter("kernel_gossip_cpu_throttled_seconds_total", labels, c.throttled*0.085)
	}
	return h.Serve(t, "{}")
}

// sharingRecord serves the exporter's record of the pod.
func sharingRecord(w http.ResponseWriter, r *http.Request) {
	now := time.Now()
	record := event.Record{Node: "n1", Covered: []event.Span{{Start: now.Add(-event.RecordKept), End: now}}}
	for name, c := range sharers() {
		if asked := r.FormValue("container"); asked == "" || asked == name {
			record.Containers = append(record.Containers, event.ContainerRecord{
				Namespace: "shop", PodName: sharingPod, Workload: "deployment/web", ContainerName: name, CPULimit: new(0.15), CPULimitInherited: true,
				Steps: []event.RecordedStep{{
					Start: now.Add(-100 * time.Second), Seconds: 100, CPUSeconds: new(100 * c.cores),
					Periods: new(uint64(100 * c.periods)), ThrottledPeriods: new(uint64(100 * c.throttled)), ThrottledSeconds: new(8.5 * c.throttled),
				}},
			})
		}
	}
	_ = json.NewEncoder(w).Encode(record)
}

// A pod-level limit gets one recommended limit in every view, and its containers get none.
func TestPodLevelLimit(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	if !b.atLeast(t, 34) {
		t.Skip("pod-level limits need Kubernetes 1.34")
	}
	b.manifests(t)
	ns, now := b.namespace(t, "shop"), time.Now()
	deployment := deploymentIn(ns)
	deployment.Spec.Template.Spec = corev1.PodSpec{
		Containers: []corev1.Container{{Name: "app", Image: "app"}, {Name: "log", Image: "app"}},
		Resources:  &corev1.ResourceRequirements{Limits: amounts("150m"), Requests: amounts("20m")},
	}
	require.NoError(t, b.api.Create(t.Context(), deployment))
	pod := b.pod(t, ns, sharingPod, func(p *corev1.Pod) {
		p.Spec, p.Annotations = *deployment.Spec.Template.Spec.DeepCopy(), map[string]string{resize.Annotation: "true"}
		p.Labels = map[string]string{"app": "web", "pod-template-hash": "7d4b9c5f6"}
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-7d4b9c5f6", UID: "1", Controller: new(true)}}
	})
	server := httptest.NewServer(http.HandlerFunc(sharingRecord))
	t.Cleanup(server.Close)
	exporter := b.pod(t, b.namespace(t, "exporters"), "exporter", onNode("n1"), func(p *corev1.Pod) {
		p.Labels = map[string]string{"app.kubernetes.io/name": "kernel-gossip-exporter"}
		p.Spec.Containers[0].Ports = []corev1.ContainerPort{{Name: "metrics", ContainerPort: int32(server.Listener.Addr().(*net.TCPAddr).Port)}}
	})
	exporter.Status = corev1.PodStatus{Phase: corev1.PodRunning, PodIP: "127.0.0.1", PodIPs: []corev1.PodIP{{IP: "127.0.0.1"}}}
	require.NoError(t, b.api.Status().Update(t.Context(), exporter))
	o := b.start(t, "--exporter.namespace=exporters", "--resize.enabled", "--prometheus.url="+sharingMetrics(t, now)).as(b.exporterToken(t))
	plugin := build(t, "cmd/kubectl-gossip")
	gossip := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), plugin, append(args, "-n", ns, "--kubeconfig", b.server.Kubeconfig())...).CombinedOutput()
		require.NoError(t, err, string(out))
		t.Logf("kubectl gossip %s\n%s", strings.Join(args, " "), out)
		return string(out)
	}
	const victim = "Container log is a victim. It is throttled because container app uses most of the pod-level CPU limit"

	// The pod needs 750m, but the week needed 1100m.
	e := predicted(pod)
	e.ContainerName, e.WorkloadKind, e.WorkloadName, e.ThrottlePercentage = "", "Deployment", "web", 80
	e.CPULimit, e.CPURequest, e.PodLimit = new(0.15), new(0.02), &event.PodLimit{Busiest: "app", Victims: []string{"log"}}
	o.send(t, e)
	assert.Contains(t, b.await(t, ns, sharingPod+"-kw", soon, active).Spec.Insights, victim)
	whisper := b.await(t, ns, sharingPod+"-kw", soon, func(w *v1alpha1.KernelWhisper) bool { return w.Status.Columns.SetTo == "1100m" })
	b.awaitWorkload(t, ns, "pod-level.deployment.web", func(w *v1alpha1.WorkloadWhisper) bool { return w.Status.Columns.Throttled != "" })

	findings := &v1alpha1.WorkloadWhisperList{}
	require.NoError(t, b.api.List(t.Context(), findings))
	require.Len(t, findings.Items, 1, "the containers get no findings")
	assert.Regexp(t, `pod-level\.deployment\.web +none measured +\d+m +80% +150m +1100m +1 +Active`, b.kubectl(t, "get", "workloadlimits", "-n", ns))
	require.Len(t, findings.Items[0].Status.Recommendations, 1)
	command := findings.Items[0].Status.Recommendations[0].Command
	require.NotEmpty(t, command, findings.Items[0].Status.Recommendations[0].Reason)

	o.send(t, event.ContainerRestart{
		Head:     event.Head{Type: event.TypeContainerRestart, Namespace: ns, PodName: sharingPod, PodUID: string(pod.UID), ContainerName: "log", WorkloadKind: "Deployment", WorkloadName: "web", Timestamp: now},
		Restarts: 1, ExitCode: new(uint64(137)), ProbeTimeoutSeconds: new(1.0), ProbeFailures: new(uint64(3)), Signal: new(uint64(15)),
		Process:       &event.Process{Event: "kill", Comm: "runc"},
		PeriodSeconds: new(30.0), StoppedPercent: new(85.0), CPULimit: new(0.15), PodCPULimit: new(0.15), RecommendedCPULimit: new(1.1),
	})
	var restart v1alpha1.KernelWhisper
	require.Eventually(t, func() bool {
		all := b.whispers(t, ns)
		i := slices.IndexFunc(all, func(w v1alpha1.KernelWhisper) bool { return w.Spec.ContainerName == "log" && active(&w) })
		if i >= 0 {
			restart = all[i]
		}
		return i >= 0
	}, soon, 100*time.Millisecond)
	assert.Contains(t, restart.Spec.Insights[0], "pod-level CPU limit")
	assert.Empty(t, restart.Status.Columns.SetTo)

	list := gossip()
	assert.Regexp(t, `deployment/web +\(pod\) +1 restart +\d+m +80% +150m +1100m`, list)
	assert.Contains(t, list, "1 workload is throttled")
	assert.Contains(t, gossip("-o", "json"), `"container": "(pod)"`)
	age := regexp.MustCompile(`in the last 60 seconds|over 60 seconds ending \w+ ago`) // It grows between two commands.
	for _, container := range []string{"", "(pod)", "app", "log"} {
		show := gossip("show", "deployment/web", "--container="+container)
		for _, want := range []string{"Set the pod-level CPU limit to 1100m (now 150m).", command, "Throttled in 80% of CPU periods", victim, sharingPod + ", container log: "} {
			assert.Contains(t, show, want)
		}
		assert.NotContains(t, show, "Others")
		why := gossip("why", "deployment/web", "--container="+container, "--operator-url", o.url, "-o", "wide")
		assert.True(t, strings.HasPrefix(age.ReplaceAllString(why, ""), age.ReplaceAllString(show, "")), "why opens with the short answer")
		for _, want := range []string{"its pod-level CPU limit throttled", command, victim} {
			assert.Contains(t, why, want)
		}
		assert.Equal(t, container == "log", strings.Contains(why, "because container app used most of that limit"))
		assert.Equal(t, container != "log", strings.Contains(why, "80.0% throttled"))
	}
	assert.Contains(t, gossip("patch", "deployment/web"), "    spec:\n      resources:\n        limits:\n          cpu: 1100m\n")
	_, page := o.ask(t, http.MethodGet, "/whispers/", "", "")
	assert.Equal(t, 1, strings.Count(page, "Set the pod-level CPU limit to 1100m"), page)
	assert.NotContains(t, page, "CPU limit of container")
	assert.Contains(t, page, victim)

	// The operator has resized nothing, and both commands change only the pod-level limit.
	require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(pod), pod))
	assert.Equal(t, deployment.Spec.Template.Spec.Resources, pod.Spec.Resources)
	assert.Nil(t, b.whisper(t, ns, whisper.Name).Status.Resize)
	raised := &corev1.ResourceRequirements{Limits: amounts("1100m"), Requests: amounts("20m")}
	_, err := b.run(t.Context(), command)
	require.NoError(t, err, command)
	require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(deployment), deployment))
	assert.Equal(t, raised, deployment.Spec.Template.Spec.Resources)
	assert.Zero(t, deployment.Spec.Template.Spec.Containers[0].Resources)
	inPlace := v1alpha1.ForCPULimit(whisper.Status.Recommendations).Command
	require.Equal(t, b.atLeast(t, 36), inPlace != "")
	if inPlace != "" {
		_, err := b.run(t.Context(), inPlace)
		require.NoError(t, err, inPlace)
		require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(pod), pod))
		assert.Equal(t, raised, pod.Spec.Resources)
	}
}
