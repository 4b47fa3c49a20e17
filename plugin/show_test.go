package plugin

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

func podFinding(signal v1alpha1.SignalType, deployment string) *v1alpha1.KernelWhisper {
	w := &v1alpha1.KernelWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: deployment + "-kw"}}
	w.Spec = v1alpha1.KernelWhisperSpec{
		SignalType: signal, Severity: "warning", PodName: deployment + "-5d4f-0", ContainerName: "app", Workload: "deployment/" + deployment, Insights: []string{"The diagnosis."},
	}
	w.Status.SetPhase(v1alpha1.Active, v1alpha1.ReasonSignalled, "", time.Now())
	return w
}

func endedFinding(deployment string, changes ...v1alpha1.WorkloadChange) *v1alpha1.WorkloadWhisper {
	w := &v1alpha1.WorkloadWhisper{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "deployment." + deployment + ".app"}}
	w.Spec = v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: deployment, ContainerName: "app"}
	w.Spec.Evidence = v1alpha1.WorkloadEvidence{CPULimitCores: new(0.1), ThrottlePercentage: new(50.0)}
	w.Status.Changes = changes
	w.Status.SetPhase(v1alpha1.Resolved, v1alpha1.ReasonMeasured, "", time.Now().Add(-time.Hour))
	return w
}

func TestShowMeasuresAnInstalledClusterOnlyOnRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unmeasured := v1alpha1.WorkloadChange{FromCores: 0.1, LimitCores: 0.6}
		c := installFindings(t, podFinding("container_restart", "calm"), endedFinding("db", unmeasured), endedFinding("deleted"))

		start := time.Now()
		for name, want := range map[string]string{
			"web":     `no finding .*\n\nNodes .* being measured.*\nMeasure .*\n +kubectl gossip show deployment/web -n shop --from kubelets\n$`,
			"calm":    `Problem +calm-5d4f-0: The diagnosis`,
			"db":      `has not been measured yet`,
			"free":    `^Container app has no CPU limit.\n\nNodes .*\n$`,
			"deleted": `has ended`,
		} {
			assert.Regexp(t, want, c.output(t, "show deploy/"+name))
		}
		assert.Zero(t, time.Since(start))

		assert.Contains(t, c.output(t, "show deploy/db --from kubelets"), "Container app is throttled in 25% of CPU periods, limit 600m")
		assert.Regexp(t, `(?s)The diagnosis.*"verdict": "NotThrottled"`, c.output(t, "show deploy/calm -o json"))
	})
}

// The operator has no finding about the workload yet.
func TestShowChangesTheDeploymentInItsFirstMinutes(t *testing.T) {
	pod := podFinding("cpu_throttle", "young")
	pod.Spec.Evidence = v1alpha1.Evidence{CPULimitCores: new(0.2), ThrottlePercentage: new(80.0), ActualCPUCores: new(0.047)}
	pod.Status.Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.068}
	pod.Status.Recommendations = []v1alpha1.Recommendation{{Action: "raise_and_remeasure", SuggestedValue: "1000m", LimitKind: "Backlog", Command: "kubectl patch pod"}}
	withDeployment := func(paused bool) *bareCluster {
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "young"}}
		d.Spec.Paused = paused
		d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m")},
			Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m")},
		}}}

		c := installFindings(t, pod.DeepCopy())
		require.NoError(t, clientgoscheme.AddToScheme(c.Scheme()))
		require.NoError(t, c.Create(t.Context(), d))
		return c
	}

	c := withDeployment(false)
	assert.Equal(t, `Set the CPU limit of container app to 1000m (now 200m).

Impact   The CPU limit delays the slowest 1% of requests by 68 ms.
Problem  Throttled in 80% of CPU periods. The CPU usage was 47m.
Note     A limit must cover bursts, not the average usage: 200m allows 20 ms of CPU time per 100 ms, and 1000m lets one thread run without a pause. This limit is a step that may be higher than needed, because throttling hides the demand. The request stays, so no more CPU is reserved. Apply it, and run show again in ten minutes.
Run      kubectl set resources deployment/young -n shop -c app --limits=cpu=1000m
Or try   Remove the limit if your policies allow it. Keep the 50m request.
`, c.output(t, "show deploy/young"))
	assert.Contains(t, c.output(t, "show deploy/young -o wide"), "A rolling update")
	assert.Contains(t, c.output(t, "patch deploy/young"), "cpu: 1000m")

	pod.Spec.Evidence.StartupCPULimitCores = new(1.0)
	pod.Spec.Evidence.RunningCPULimitCores = new(0.4)
	assert.Contains(t, withDeployment(false).output(t, "show deploy/young"), "The startup determines this limit, and the running container needs only 400m.")

	assert.Contains(t, withDeployment(true).output(t, "show deploy/young"), "The Deployment is paused")
	assert.Regexp(t, `Warning +The command changes only one pod`, installFindings(t, pod).output(t, "show deploy/young"))
}

func TestShowHasTheLimitOfARestart(t *testing.T) {
	c := newBareCluster(t)
	c.installed = true
	w := podFinding("container_restart", "web")
	w.Spec.Evidence.Values = map[string]float64{"cpu_limit": 0.2}
	w.Status.Recommendations = []v1alpha1.Recommendation{{Action: "increase_cpu_limits", SuggestedValue: "1100m"}}
	require.NoError(t, c.Create(t.Context(), w))
	assert.Contains(t, c.output(t, "show deploy/web"), "Set the CPU limit of container app to 1100m (now 200m).")
}

func TestNewThrottlingReplacesAFindingThatHasEnded(t *testing.T) {
	for podLimit, want := range map[float64]string{0.2: "Set the CPU limit of container app to 1100m (now 200m).", 0.1: "is enough (now 200m)."} {
		c := newBareCluster(t)
		c.installed = true
		w := podFinding("cpu_throttle", "web")
		w.Spec.Evidence = v1alpha1.Evidence{CPULimitCores: &podLimit, ThrottlePercentage: new(80.0)}
		w.Status.Recommendations = []v1alpha1.Recommendation{{Action: "increase_cpu_limits", SuggestedValue: "1100m"}}
		require.NoError(t, c.Create(t.Context(), w))
		require.NoError(t, c.Create(t.Context(), endedFinding("web", v1alpha1.WorkloadChange{FromCores: 0.1, LimitCores: 0.2, MeasuredPercentage: new(0.0)})))
		assert.Contains(t, c.output(t, "show deploy/web"), want)
	}
}

// The list, show and patch name the same problem and the same limit.
func TestOneAnswerEverywhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := installedCluster(t)
		list := c.output(t, "list -o wide")
		for name, want := range map[string]struct{ row, headline, problem string }{
			"checkout": {`app +none measured +- +81% +200m +1100m +2 .* cpu_throttle`, "Set the CPU limit of container app to 1100m (now 200m).", "Throttled in 81% of CPU periods in the last hour, across 2 pods."},
			"podlevel": {`\(pod\) +none measured +- +81% +150m +1100m .* cpu_throttle`, "Set the pod-level CPU limit to 1100m (now 150m).", "Throttled in 81% of CPU periods."},
			"probed":   {`app +restarts +- +- +60m +1100m +1 .* container_restart`, "Set the CPU limit of container app to 1100m (now 60m).", "probed-a: Killed by the kubelet."},
			"free":     {`app +none measured +- +- +- +- +1 .* cpu_starvation`, "Container app waits for a CPU. Spread the load over more nodes.", "CPU starvation: threads waited"},
		} {
			assert.Regexp(t, "deployment/"+name+" +"+want.row+" ", list)
			show := c.output(t, "show deploy/"+name)
			assert.True(t, strings.HasPrefix(show, want.headline+"\n\n"), show)
			assert.Contains(t, show, "\nProblem  "+want.problem)
			assert.NotContains(t, show, "no finding")
			if patch, _, err := c.run(t, "patch deploy/"+name); err != nil {
				assert.ErrorContains(t, err, want.headline)
			} else {
				assert.Equal(t, "kind: Deployment # "+name+"\n", patch)
			}
		}
	})
}

func TestShowMentionsFindingsOfOtherTypes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newBareCluster(t)
		c.installed = true
		for _, name := range []string{"calm", "db"} {
			w := podFinding("network_issue", name)
			w.Labels = map[string]string{owner.IndexLabel: w.Ref().IndexValue()}
			require.NoError(t, c.Create(t.Context(), w))
		}

		out := c.output(t, "show deploy/calm")
		assert.Regexp(t, "Also +The diagnosis. See finding calm-kw.", out)
		assert.NotContains(t, out, "db-kw")
		assert.Contains(t, out, "no finding about the throttling")
	})
}

func TestShowLeadsToTheCopyThatRuns(t *testing.T) {
	for _, text := range []string{
		"{apiVersion: apps/v1, kind: Deployment, metadata: {name: cart-primary, ownerReferences: [{apiVersion: flagger.app/v1beta1, kind: Canary, controller: true}]}}",
		"{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: store}, spec: {workloadRef: {kind: Deployment, name: cart}}}",
	} {
		running := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte(text), &running.Object))
		running.SetNamespace("shop")
		finding := limitFinding(running.GetName(), "app", v1alpha1.LimitTooLow, "1100m")
		finding.Spec.WorkloadKind = running.GetKind()
		if value := finding.Ref().IndexValue(); value != "" {
			finding.Labels = map[string]string{owner.IndexLabel: value}
		}

		c := newBareCluster(t)
		c.installed = true
		require.NoError(t, c.Create(t.Context(), running))
		require.NoError(t, c.Create(t.Context(), finding))

		assert.Contains(t, c.output(t, "show deploy/cart"), "1100m")
	}
}
