package operator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

func amounts(quantity string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(quantity), corev1.ResourceMemory: resource.MustParse("64Mi")}
}

func deploymentIn(namespace string) *appsv1.Deployment {
	labels := map[string]string{"app": "web"}
	return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "web"}, Spec: appsv1.DeploymentSpec{
		Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{
			{Name: "proxy", Image: "app"}, {Name: "app", Image: "app", Resources: corev1.ResourceRequirements{Limits: amounts("500m"), Requests: amounts("250m")}},
		}}},
	}}
}

// The API server accepts each command that a recommendation prints, and the command has the
// advertised effect.
func TestPrintedCommands(t *testing.T) {
	t.Parallel()
	b := borrow(t)
	b.manifests(t)
	ns := b.namespace(t, "shop")
	o := b.start(t).as(b.exporterToken(t)) // Findings from unverified senders have no commands.
	for name, c := range map[string]struct {
		resources corev1.ResourceRequirements
		sidecar   bool
	}{
		"raised":            {resources: corev1.ResourceRequirements{Limits: amounts("1"), Requests: amounts("200m")}},
		"raised-guaranteed": {resources: corev1.ResourceRequirements{Limits: amounts("1")}},
		"raised-sidecar":    {resources: corev1.ResourceRequirements{Limits: amounts("1"), Requests: amounts("200m")}, sidecar: true},
	} {
		t.Run(name, func(t *testing.T) {
			app := corev1.Container{Name: "app", Image: "app", Resources: c.resources}
			p := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}, Spec: corev1.PodSpec{Containers: []corev1.Container{app}}}
			if c.sidecar {
				app.RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
				p.Spec.InitContainers, p.Spec.Containers = []corev1.Container{app}, []corev1.Container{{Name: "main", Image: "app"}}
			}
			require.NoError(t, b.api.Create(t.Context(), p))
			want := int64(2000) // Without throttled seconds, the estimate stops at the next whole CPU.
			// An alert does not carry the QoS class.
			o.alert(t, fmt.Sprintf(`"alertname":"KernelGossipMetricsLie","namespace":%q,"pod":%q,"container":"app"`, ns, name),
				`"throttle_percentage":"50","limit_cores":"1"`)
			w := b.whisper(t, ns, name+"-kw")
			require.NotEmpty(t, w.Status.Recommendations)
			command := w.Status.Recommendations[0].Command
			if !b.atLeast(t, 33) {
				assert.Empty(t, command, "the API server can't resize pods")
				return
			}
			require.NotEmpty(t, command, w.Status.Recommendations[0])
			_, err := b.run(t.Context(), command)
			require.NoError(t, err, command)
			require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(p), p))
			changed := p.Spec.Containers[0]
			if c.sidecar {
				changed = p.Spec.InitContainers[0]
			}
			assert.Equal(t, want, changed.Resources.Limits.Cpu().MilliValue(), command)
		})
	}

	t.Run("a pod's evidence lowers no limit", func(t *testing.T) {
		p := b.pod(t, ns, "roomy", func(p *corev1.Pod) {
			p.Spec.Containers[0].Resources = corev1.ResourceRequirements{Limits: amounts("2"), Requests: amounts("200m")}
		})
		e := throttledPod(ns, p.Name, "app", string(p.UID))
		o.send(t, e)
		e.Resolved, e.ThrottlePercentage, e.CPULimit, e.RecommendedCPULimit = true, 0, new(2.0), new(0.7)
		e.Timestamp = time.Now().Add(time.Second)
		e.WhatIf = []event.WhatIf{{LimitCores: 0.7, ThrottleRatio: 0}}
		e.Prediction = &event.Prediction{Outcome: "predicted", Confidence: "high", Periods: 1200, WindowSeconds: 120}
		o.send(t, e)
		assert.Empty(t, b.await(t, ns, "roomy-kw", soon, resolved).Status.Recommendations)
	})

	t.Run("a workload's template", func(t *testing.T) {
		web := deploymentIn(ns)
		require.NoError(t, b.api.Create(t.Context(), web))
		id := workload.ID{Namespace: ns, Kind: "Deployment", Name: "web", Container: "app"}
		operatortest.StoreWeek(t, b.newStore(t), id, v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{CPULimitCores: new(0.5), NeededCPULimitCores: new(1.2)})
		w := &v1alpha1.WorkloadWhisper{}
		require.NoError(t, b.api.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "deployment.web.app"}, w))
		require.Len(t, w.OwnerReferences, 1)
		assert.Equal(t, web.UID, w.OwnerReferences[0].UID)
		assert.Equal(t, v1alpha1.Active, w.Status.Phase)
		require.Len(t, w.Status.Recommendations, 1)
		for i, want := range []string{"1200m 250m 64Mi"} {
			command := w.Status.Recommendations[i].Command
			_, err := b.run(t.Context(), command)
			require.NoError(t, err, command)
			require.NoError(t, b.api.Get(t.Context(), client.ObjectKeyFromObject(web), web))
			require.Len(t, web.Spec.Template.Spec.Containers, 2)
			resources := web.Spec.Template.Spec.Containers[1].Resources
			assert.Equal(t, want, strings.Join([]string{resources.Limits.Cpu().String(), resources.Requests.Cpu().String(), resources.Limits.Memory().String()}, " "), command)
		}
		_, err := b.server.Kubectl(t.Context(), strings.NewReader(w.Status.Patch), "apply", "--dry-run=server", "--server-side", "--force-conflicts", "-f", "-")
		require.NoError(t, err, w.Status.Patch)

		list := b.kubectl(t, "get", "kernel-gossip", "-n", ns)
		assert.Contains(t, list, "workloadwhisper.kernel-gossip.dev/deployment.web.app")
		assert.Contains(t, list, "kernelwhisper.kernel-gossip.dev/raised-kw")
	})
}
