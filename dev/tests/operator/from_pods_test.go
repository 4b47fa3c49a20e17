package operator

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// web creates the Deployment "web" with one container, and a pod of it.
func (b *bed) web(t *testing.T, ns, request, limit string, annotations map[string]string) *corev1.Pod {
	t.Helper()
	d := deploymentIn(b.namespace(t, ns))
	d.Annotations = annotations
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: "app", Resources: corev1.ResourceRequirements{Limits: amounts(limit), Requests: amounts(request)}}}
	require.NoError(t, b.api.Create(t.Context(), d))
	return b.pod(t, ns, "web-7d4b9c5f6-x2x4q", func(p *corev1.Pod) {
		p.Spec, p.Labels = d.Spec.Template.Spec, map[string]string{"app": "web", "pod-template-hash": "7d4b9c5f6"}
		p.OwnerReferences = []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-7d4b9c5f6", UID: "1", Controller: new(true)}}
	})
}

// killedByProbe returns the event of a container that was throttled while its probe failed.
func killedByProbe(p *corev1.Pod, restarts uint64, recommended float64) event.ContainerRestart {
	return event.ContainerRestart{
		Head: event.Head{
			Type: event.TypeContainerRestart, Namespace: p.Namespace, PodName: p.Name, PodUID: string(p.UID), ContainerName: "app",
			WorkloadKind: "Deployment", WorkloadName: "web", Timestamp: time.Now(),
		},
		Restarts: restarts, ExitCode: new(uint64(137)), ProbeTimeoutSeconds: new(1.0), ProbeFailures: new(uint64(3)), Signal: new(uint64(15)),
		Process: &event.Process{Event: "kill", Comm: "runc"}, PeriodSeconds: new(30.0), StoppedPercent: new(85.0),
		CPULimit: new(p.Spec.Containers[0].Resources.Limits.Cpu().AsApproximateFloat64()), RecommendedCPULimit: &recommended,
	}
}

// awaitWorkload waits until a WorkloadWhisper meets a condition, and returns the WorkloadWhisper.
func (b *bed) awaitWorkload(t *testing.T, ns, name string, met func(*v1alpha1.WorkloadWhisper) bool) (w *v1alpha1.WorkloadWhisper) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		w = &v1alpha1.WorkloadWhisper{}
		require.NoError(c, b.api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, w))
		assert.True(c, met(w), "%+v", w)
	}, soon, 100*time.Millisecond)
	return w
}

func recommends(limit string) func(*v1alpha1.WorkloadWhisper) bool {
	return func(w *v1alpha1.WorkloadWhisper) bool {
		return w.Status.Phase == v1alpha1.Active && w.Status.Columns.SetTo == limit
	}
}

// removePod deletes a pod and does the work of the garbage collector, which does not run here.
func (b *bed) removePod(t *testing.T, p *corev1.Pod) {
	t.Helper()
	require.NoError(t, b.api.Delete(t.Context(), p))
	require.NoError(t, b.api.DeleteAllOf(t.Context(), &v1alpha1.KernelWhisper{}, client.InNamespace(p.Namespace)))
}

func (b *bed) misplaceBudgets(t *testing.T, ns string) {
	t.Helper()
	b.namespace(t, ns)
	off := map[string]string{"kernel-gossip.dev/throttle-budget": "off"}
	for name, annotate := range map[string]func(*appsv1.Deployment){
		"right": func(d *appsv1.Deployment) { d.Annotations = off },
		"unrelated": func(d *appsv1.Deployment) {
			d.Annotations = map[string]string{"finance/budget": "1", "kernel-gossip.dev/resize": "true"}
		},
		"label":    func(d *appsv1.Deployment) { d.Labels = off },
		"template": func(d *appsv1.Deployment) { d.Spec.Template.Annotations = off },
		"typo": func(d *appsv1.Deployment) {
			d.Annotations = map[string]string{"kernel-gossip.dev/throtle-budget": "off"}
		},
	} {
		d := deploymentIn(ns)
		d.Name = name
		d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Image: "app"}}
		annotate(d)
		require.NoError(t, b.api.Create(t.Context(), d))
	}
}

const webApp = "deployment.web.app"

func TestWorkloadsWithoutPrometheus(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	b.manifests(t)
	b.misplaceBudgets(t, "budgets") // The operator lists the annotations when it starts.
	o := b.startAsShipped(t).as(b.exporterToken(t))

	t.Run("a budget in the wrong place gets a warning", func(t *testing.T) {
		pod := b.pod(t, "budgets", "bare", func(p *corev1.Pod) { p.Annotations = map[string]string{"kernel-gossip.dev/throttle-budget": "off"} })
		e := throttledPod("budgets", pod.Name, "app", string(pod.UID))
		e.WorkloadKind = "Pod"
		e.WorkloadName = pod.Name
		o.send(t, e)

		require.EventuallyWithT(t, func(c *assert.CollectT) {
			var events corev1.EventList
			require.NoError(c, b.api.List(t.Context(), &events, client.InNamespace("budgets"), client.MatchingFields{"reason": "InvalidAnnotation"}))
			warned := map[string]bool{}
			for _, e := range events.Items {
				warned[e.InvolvedObject.Name] = true
			}
			assert.Equal(c, map[string]bool{"bare": true, "label": true, "template": true, "typo": true}, warned)
		}, soon, 100*time.Millisecond)
	})

	t.Run("the advice for the template outlasts a resize", func(t *testing.T) {
		if !b.atLeast(t, 33) {
			t.Skip("pods can't be resized")
		}
		pod := b.web(t, "resized", "10m", "60m", nil)
		o.send(t, killedByProbe(pod, 1, 1.1))
		b.awaitWorkload(t, "resized", webApp, recommends("1100m"))

		b.kubectl(t, "-n", "resized", "patch", "pod", pod.Name, "--subresource=resize", "-p", `{"spec":{"containers":[{"name":"app","resources":{"limits":{"cpu":"1100m"}}}]}}`)
		require.NoError(t, b.api.DeleteAllOf(t.Context(), &v1alpha1.KernelWhisper{}, client.InNamespace("resized")))
		w := b.awaitWorkload(t, "resized", webApp, func(w *v1alpha1.WorkloadWhisper) bool { return w.Status.Reason() == v1alpha1.ReasonResizedInPlace })
		assert.Equal(t, v1alpha1.Columns{Impact: "none measured", Limit: "60m", SetTo: "1100m"}, w.Status.Columns)
		assert.Contains(t, w.Status.Patch, "cpu: 1100m")
	})

	t.Run("a crash loop keeps its limit until the command ends it", func(t *testing.T) {
		pod := b.web(t, "loop", "10m", "60m", nil)
		var w *v1alpha1.WorkloadWhisper
		for i, estimate := range []float64{1.1, 0.95, 1.3} {
			o.send(t, killedByProbe(pod, uint64(i+1), estimate))
			w = b.awaitWorkload(t, "loop", webApp, func(w *v1alpha1.WorkloadWhisper) bool {
				return w.Spec.Evidence.Restarts != nil && *w.Spec.Evidence.Restarts == int64(i+1) && w.Status.ObservedGeneration == w.Generation
			})
			assert.Equal(t, v1alpha1.Columns{Impact: printable.Count(i+1, "restart"), Limit: "60m", SetTo: "1100m"}, w.Status.Columns)
			assert.Equal(t, w.Status.Columns, b.whispers(t, "loop")[0].Status.Columns)
		}
		r := v1alpha1.ForCPULimit(w.Status.Recommendations)
		assert.Equal(t, "kubectl set resources deployment/web -n loop -c app --limits=cpu=1100m", r.Command)
		assert.Equal(t, "Step", r.LimitKind)
		assert.Contains(t, w.Status.Patch, "cpu: 1100m")
		_, err := b.run(t.Context(), r.Command)
		require.NoError(t, err)
		b.removePod(t, pod)
		w = b.awaitWorkload(t, "loop", webApp, func(w *v1alpha1.WorkloadWhisper) bool { return w.Status.Phase == v1alpha1.Resolved })
		require.Len(t, w.Status.Changes, 1)
		assert.Equal(t, []float64{0.06, 1.1}, []float64{w.Status.Changes[0].FromCores, w.Status.Changes[0].LimitCores})
	})

	t.Run("a Helm release points to its source, and a LimitRange caps every finding", func(t *testing.T) {
		pod := b.web(t, "helm", "10m", "60m", map[string]string{"meta.helm.sh/release-name": "web"})
		require.NoError(t, b.api.Create(t.Context(), &corev1.LimitRange{ObjectMeta: metav1.ObjectMeta{Namespace: "helm", Name: "small"}, Spec: corev1.LimitRangeSpec{
			Limits: []corev1.LimitRangeItem{{Type: corev1.LimitTypeContainer, Max: compute("500m", "")}},
		}}))
		o.send(t, killedByProbe(pod, 1, 1.1))
		r := v1alpha1.ForCPULimit(b.awaitWorkload(t, "helm", webApp, recommends("500m")).Status.Recommendations)
		assert.Empty(t, r.Command)
		assert.Equal(t, "kubectl gossip fix deployment/web -n helm -c app -- helm template web CHART -f VALUES", r.SourceCommand)
		assert.Contains(t, r.Warnings, "managed by Helm release web")
		own := b.await(t, "helm", b.whispers(t, "helm")[0].Name, soon, func(w *v1alpha1.KernelWhisper) bool { return w.Status.Columns.SetTo == "500m" })
		assert.Equal(t, []string{"Namespace", "Namespace"}, []string{r.CappedBy, own.Status.Recommendations[0].CappedBy})
	})

	t.Run("a Guaranteed pod keeps its request at first", func(t *testing.T) {
		e := predicted(b.web(t, "ledger", "200m", "200m", nil))
		e.WorkloadKind, e.WorkloadName, e.ActualCPUUsage = "Deployment", "web", new(0.008)
		o.send(t, e)
		r := v1alpha1.ForCPULimit(b.awaitWorkload(t, "ledger", webApp, recommends("750m")).Status.Recommendations)
		assert.Empty(t, r.Command)
		assert.Contains(t, r.Warnings, "kubectl gossip show deployment/web -n ledger")

		r = b.shown(t, b.api, "ledger", "web").Advice()
		require.NotNil(t, r.StayGuaranteed)
		for _, step := range [][2]string{{r.Command, "200m"}, {r.StayGuaranteed.Command, "750m"}} {
			command, request := step[0], step[1]
			_, err := b.run(t.Context(), command)
			require.NoError(t, err, command)
			d := deploymentIn("ledger")
			require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(d), d))
			assert.Equal(t, corev1.ResourceRequirements{Limits: amounts("750m"), Requests: amounts(request)}, d.Spec.Template.Spec.Containers[0].Resources)
		}
	})

	t.Run("a CronJob keeps its finding after a short run", func(t *testing.T) {
		spec := corev1.PodSpec{RestartPolicy: corev1.RestartPolicyNever, Containers: []corev1.Container{
			{Name: "app", Image: "app", Resources: corev1.ResourceRequirements{Limits: compute("100m", ""), Requests: compute("20m", "")}},
		}}
		job := &batchv1.CronJob{ObjectMeta: metav1.ObjectMeta{Namespace: b.namespace(t, "cron"), Name: "report"}, Spec: batchv1.CronJobSpec{Schedule: "@daily"}}
		job.Spec.JobTemplate.Spec.Template.Spec = spec
		require.NoError(t, b.api.Create(t.Context(), job))
		pod := b.pod(t, "cron", "report-1", func(p *corev1.Pod) {
			p.Spec, p.OwnerReferences = spec, []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: fmt.Sprint("report-", time.Now().Unix()/60), UID: "1", Controller: new(true)}}
		})
		e := throttledPod("cron", pod.Name, "app", string(pod.UID))
		e.WorkloadKind, e.WorkloadName = "CronJob", "report"
		e.CPU = event.CPU{
			ThrottlePercentage: 100, CPULimit: new(0.1), ActualCPUUsage: new(0.1), PeriodSeconds: 3, ThrottleNs: new(uint64(2.7e9)), Prediction: &event.Prediction{Outcome: event.OutcomeTooShort},
		}
		o.send(t, e)
		w := b.awaitWorkload(t, "cron", "cronjob.report.app", recommends("1000m"))
		assert.Equal(t, "kubectl set resources cronjob/report -n cron -c app --limits=cpu=1000m", v1alpha1.ForCPULimit(w.Status.Recommendations).Command)
	})

	t.Run("a pod that belongs to another workload has no say", func(t *testing.T) {
		pod := b.web(t, "other", "10m", "60m", nil)
		stranger := b.pod(t, "other", "stranger", func(p *corev1.Pod) { p.Spec = pod.Spec })
		o.send(t, killedByProbe(stranger, 1, 8))
		o.send(t, killedByProbe(pod, 1, 1.1))
		b.awaitWorkload(t, "other", webApp, recommends("1100m"))
	})
}

// A crash loop does not wait for Prometheus.
func TestCrashLoopWithPrometheus(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	b.manifests(t)
	empty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, `{"status":"success","data":{"resultType":"vector","result":[]}}`)
	}))
	t.Cleanup(empty.Close)
	o := b.start(t, "--prometheus.url="+empty.URL).as(b.exporterToken(t))
	pod := b.web(t, "shop", "10m", "60m", nil)
	o.send(t, killedByProbe(pod, 1, 1.1))
	b.awaitWorkload(t, "shop", webApp, recommends("1100m"))
}
