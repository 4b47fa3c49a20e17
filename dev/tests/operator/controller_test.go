package operator

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
)

// holder returns the replica that holds the controller's lease, or "" if there is none.
func (b *bed) holder(t *testing.T) string {
	t.Helper()
	lease := &coordinationv1.Lease{}
	err := b.api.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: "kernel-gossip-operator"}, lease)
	if apierrors.IsNotFound(err) || lease.Spec.HolderIdentity == nil {
		return ""
	}
	require.NoError(t, err)
	return *lease.Spec.HolderIdentity
}

func (b *bed) leads(t *testing.T, not string) string {
	t.Helper()
	var holder string
	require.Eventually(t, func() bool {
		holder = b.holder(t)
		return holder != "" && holder != not
	}, soon, 50*time.Millisecond, "a replica other than %q should become the leader", not)
	return holder
}

// byHand applies a KernelWhisper's spec with kubectl, and waits until the controller has analyzed
// it.
func (b *bed) byHand(t *testing.T, namespace, name string) *v1alpha1.KernelWhisper {
	t.Helper()
	b.kubectl(t, "apply", "-f", write(t, fmt.Sprintf(`apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata: {name: %s, namespace: %s}
spec:
  signalType: cpu_throttle
  podName: by-hand
  containerName: app
  evidence: {throttlePercentage: 92.3, reportedCPUCores: 0.48, cpuLimitCores: 1}
`, name, namespace)))
	return b.await(t, namespace, name, soon, analysed)
}

func analysed(w *v1alpha1.KernelWhisper) bool {
	return active(w) && w.Status.ObservedGeneration == w.Generation
}

func TestController(t *testing.T) {
	t.Parallel()
	b := setUp(t)

	t.Run("a manually applied finding is analyzed", func(t *testing.T) {
		ns := b.namespace(t, "by-hand")
		o := b.start(t)
		w := b.byHand(t, ns, "mine")
		assert.Equal(t, v1alpha1.SourceManual, w.Spec.Source)
		assert.Equal(t, []string{
			"CPU throttling detected: 92.3% throttled",
			"Metrics show 48% usage, kernel shows 92% throttled",
			"Application experiencing severe resource starvation",
		}, w.Spec.Insights)
		assert.Equal(t, v1alpha1.Severity("critical"), w.Spec.Severity)
		assert.NotEmpty(t, w.Status.Recommendations)
		assert.EqualValues(t, 1, w.Status.Occurrences)

		// The controller keeps the fields that the user set, and analyzes the changed spec again.
		b.kubectl(t, "patch", "kw", "mine", "-n", ns, "--type=merge", "-p", `{"spec":{"severity":"info","evidence":{"throttlePercentage":30}}}`)
		w = b.await(t, ns, "mine", soon, analysed)
		assert.Equal(t, v1alpha1.Severity("info"), w.Spec.Severity)
		assert.Equal(t, "CPU throttling detected: 30.0% throttled", w.Spec.Insights[0])
		o.stop(t)
	})

	t.Run("a pod owns its finding and gets an Event", func(t *testing.T) {
		ns := b.namespace(t, "owned")
		o := b.start(t)
		pod := b.pod(t, ns, "web")
		o.send(t, throttledPod(ns, "web", "app", string(pod.UID)))
		w := b.whisper(t, ns, "web-kw")
		assert.Equal(t, []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "web", UID: pod.UID}}, w.OwnerReferences)
		assert.Equal(t, string(pod.UID), w.Spec.PodUID)

		assert.Contains(t, b.hasEvent(t, pod, "KernelWhisper", corev1.EventTypeNormal), "Throttled in 92% of periods at a CPU limit of 500m; set it to 1000m (not verified)")
		over := throttledPod(ns, "web", "app", string(pod.UID))
		over.Resolved = true
		o.send(t, over)
		assert.Contains(t, b.hasEvent(t, pod, "KernelWhisperResolved", corev1.EventTypeNormal), "cpu_throttle is over (reports: 1)")

		// A new pod takes the same name. The finding must belong to the new pod, and start over.
		require.NoError(t, b.api.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
		again := b.pod(t, ns, "web")
		require.NotEqual(t, pod.UID, again.UID)
		o.send(t, throttledPod(ns, "web", "app", string(again.UID)))
		w = b.whisper(t, ns, "web-kw")
		assert.Equal(t, []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: "web", UID: again.UID}}, w.OwnerReferences)
		assert.EqualValues(t, 1, w.Status.Occurrences)
		o.stop(t)
	})

	t.Run("replicas get the same limit without another report", func(t *testing.T) {
		ns := b.namespace(t, "replicas")
		b.manifests(t)
		o := b.start(t)
		o.token = b.exporterToken(t)
		web := deploymentIn(ns)
		require.NoError(t, b.api.Create(t.Context(), web))
		ofWeb := func(p *corev1.Pod) {
			p.Spec = *web.Spec.Template.Spec.DeepCopy()
			p.Labels = map[string]string{"app": "web", "pod-template-hash": "7d4b9c5f6"}
			p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-7d4b9c5f6", UID: "1", Controller: new(true)}}
		}
		pods := []*corev1.Pod{b.pod(t, ns, "web-0", ofWeb), b.pod(t, ns, "web-1", ofWeb)}
		all := func(limit string) {
			for _, p := range pods {
				b.await(t, ns, p.Name+"-kw", soon, func(w *v1alpha1.KernelWhisper) bool { return w.Status.Columns.SetTo == limit })
			}
		}
		for i, p := range pods {
			s := throttledPod(ns, p.Name, "app", string(p.UID))
			s.WorkloadName, s.WorkloadKind, s.RecommendedCPULimit = "web", "Deployment", new(float64(1+i))
			o.send(t, s)
		}
		all("2000m")
		assert.Eventually(t, func() bool {
			return strings.Count(b.kubectl(t, "get", "events", "-n", ns, "--field-selector=involvedObject.kind=Pod"), "set it to 2000m") == len(pods)
		}, soon, 100*time.Millisecond, "an Event on each pod")
		o.stop(t)
	})

	t.Run("kubectl get shows every column", func(t *testing.T) {
		ns := b.namespace(t, "columns")
		o := b.start(t)
		o.send(t, throttledPod(ns, "web", "app", ""))
		out := b.kubectl(t, "get", "kw", "-n", ns, "-o", "wide")
		lines := strings.Split(strings.TrimSpace(out), "\n")
		require.Len(t, lines, 2, out)
		assert.Equal(t, strings.Fields("NAME WORKLOAD PROBLEM IMPACT USAGE THROTTLED LIMIT SET TO STATE SINCE POD CONTAINER SEVERITY ALERTS SUMMARY"), strings.Fields(lines[0]))
		// The WORKLOAD cell is empty, because the workload is unknown.
		assert.Regexp(t, `^web-kw +cpu_throttle +none measured +\d+m +92% +500m +1000m \(not verified\) +Active +\d+s +web +app +info +CPU throttling detected: 92.3% throttled$`, lines[1])
		t.Log("\n" + out)
		for _, name := range []string{"kernelwhispers", "kernel-gossip"} { // the resource's plural name and its category
			out := b.kubectl(t, "get", name, "-n", ns, "-o", "name")
			assert.Equal(t, "kernelwhisper.kernel-gossip.dev/web-kw\n", out)
		}
		o.stop(t)
	})

	t.Run("a killed leader's lease is taken over", func(t *testing.T) {
		ns := b.namespace(t, "leader")
		first := b.start(t)
		was := b.leads(t, "")
		second := b.start(t)
		began := time.Now()
		first.kill()
		is := b.leads(t, was)
		t.Logf("taken over after %.1f s", time.Since(began).Seconds())
		b.byHand(t, ns, "after") // The new leader must analyze this finding.

		// On SIGTERM, the leader releases the lease, so the next leader does not wait for it to
		// expire.
		b.start(t)
		second.stop(t)
		began = time.Now()
		b.leads(t, is)
		t.Logf("handed over after %.1f s", time.Since(began).Seconds())
		b.byHand(t, ns, "later")
	})

	t.Run("expired findings are deleted", func(t *testing.T) {
		ns := b.namespace(t, "ttl")
		o := b.start(t, "--whisper.ttl=12s", "--whisper.resolved-ttl=1s")
		for _, pod := range []string{"over", "stale", "kept"} {
			o.send(t, throttledPod(ns, pod, "app", ""))
		}
		over := throttledPod(ns, "over", "app", "")
		over.Resolved = true
		o.send(t, over)
		// A finding that is reported repeatedly is kept for longer than both TTLs.
		require.Eventually(t, func() bool {
			o.send(t, throttledPod(ns, "kept", "app", ""))
			return b.lacks(t, ns, "over-kw") && b.lacks(t, ns, "stale-kw")
		}, soon, 500*time.Millisecond)
		w := b.whisper(t, ns, "kept-kw")
		assert.Equal(t, v1alpha1.Active, w.Status.Phase)
		assert.Greater(t, w.Status.Occurrences, int64(1))
		o.stop(t)
	})

	t.Run("at the limit, new findings are rejected and existing findings are updated", func(t *testing.T) {
		full, room := b.namespace(t, "full"), b.namespace(t, "room")
		o := b.start(t, "--whisper.max-per-namespace=3", fmt.Sprintf("--whisper.max=%d", len(b.whispers(t, ""))+5))
		for i := range 3 {
			o.send(t, throttledPod(full, fmt.Sprint("pod-", i), "app", ""))
		}
		code, answer := o.offer(t, throttledPod(full, "pod-3", "app", ""))
		assert.Equal(t, http.StatusTooManyRequests, code)
		assert.Contains(t, answer, "--whisper.max-per-namespace")
		o.send(t, throttledPod(full, "pod-0", "app", ""))
		for i := range 2 {
			o.send(t, throttledPod(room, fmt.Sprint("pod-", i), "app", ""))
		}
		code, answer = o.offer(t, throttledPod(room, "pod-2", "app", ""))
		assert.Equal(t, http.StatusTooManyRequests, code)
		assert.Contains(t, answer, "--whisper.max ")
		assert.True(t, b.lacks(t, room, "pod-2-kw"))
		o.stop(t)
	})

	t.Run("a finding that outlives its pod is resolved", func(t *testing.T) {
		ns := b.namespace(t, "deleted")
		o := b.start(t)
		pod := b.pod(t, ns, "web")
		o.send(t, throttledPod(ns, "web", "app", string(pod.UID)))
		// Imitate `kubectl delete --cascade=orphan`, because no garbage collector runs here.
		b.kubectl(t, "patch", "kw", "web-kw", "-n", ns, "--type=json", "-p", `[{"op":"remove","path":"/metadata/ownerReferences"}]`)
		require.NoError(t, b.api.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
		b.await(t, ns, "web-kw", 2*soon, resolved)
		o.stop(t)
	})
}
