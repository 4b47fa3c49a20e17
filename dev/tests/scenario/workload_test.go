package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// WorkloadRules is the name of the file with the rules about workloads.
const WorkloadRules = "kernel-gossip-workload.rules.yml"

// hurriedWorkload replaces the one-hour windows in WorkloadRules with five minutes. Shorter windows
// would be empty, because exporters update kernel_gossip_cpu_limit_needed_cores every two minutes.
func hurriedWorkload(rules string) string {
	return strings.NewReplacer(
		"interval: 1h", "interval: 30s", "interval: 3m", "interval: 5s", "[1h]", "[5m]", "[1h:5m]", "[5m:1m]", "[10m]", "[4m]",
		"offset 10m", "offset 4m", "[12m]", "[2m]",
	).Replace(rules)
}

const (
	replicas     = 3
	workloadName = "orders"
	// points is the largest allowed error of a prediction, in percentage points.
	points = 2.0
)

// raiseWorkloadLimit runs a Deployment whose first replica has most of the load. It checks the alert,
// the finding, the patch and the rollout, and returns the finding from before the patch.
func (e *env) raiseWorkloadLimit(t *testing.T) *v1alpha1.WorkloadWhisper {
	// The load uses half of its limit. Close to the limit, a backlog would often hide its demand.
	c := load("app", "300m", "-calm", "-shape=single-burst")
	c.Resources.Requests[corev1.ResourceCPU] = resource.MustParse("50m")
	d := e.deploymentOf(workloadName, replicas, c)
	scaler := &autoscalingv2.HorizontalPodAutoscaler{ObjectMeta: metav1.ObjectMeta{Name: d.Name, Namespace: d.Namespace}, Spec: autoscalingv2.HorizontalPodAutoscalerSpec{
		ScaleTargetRef: autoscalingv2.CrossVersionObjectReference{APIVersion: "apps/v1", Kind: "Deployment", Name: d.Name}, MinReplicas: new(int32(replicas)), MaxReplicas: replicas,
		Metrics: []autoscalingv2.MetricSpec{{Type: autoscalingv2.ResourceMetricSourceType, Resource: &autoscalingv2.ResourceMetricSource{
			Name: corev1.ResourceCPU, Target: autoscalingv2.MetricTarget{Type: autoscalingv2.UtilizationMetricType, AverageUtilization: new(int32(80))},
		}}},
	}}
	e.create(t, d)
	e.create(t, scaler)
	busy := e.skew(t, d)
	note(t, "%d replicas have a limit of 300m, and the load is on %s", replicas, busy)

	// kube-prometheus-stack inhibits info alerts in a namespace without warnings, so any state is right.
	e.until(t, 15*time.Minute, limitLowAlert+" in Alertmanager", func(t T) { e.stateOf(t, limitLowAlert, "workload", workloadName) })
	note(t, "%s fires", limitLowAlert)
	w := e.workloadWhisper(t, d.Name, "Active, with its evidence", func(t T, w *v1alpha1.WorkloadWhisper) { checkWorkload(t, w, d, busy) })
	ev := w.Spec.Evidence
	note(t, "%s: %s; set it to %.0fm. %s", w.Name, w.Spec.Insights[0], 1000**ev.NeededCPULimitCores, v1alpha1.ForCPULimit(w.Status.Recommendations).Reason)
	e.asked(t, "kubectl gossip", func(t T) {
		out := e.kubectl(t, "gossip", "--namespace", e.Namespace)
		require.Contains(t, out, "deployment/"+workloadName)
	})
	var why string
	e.asked(t, "kubectl gossip why", func(t T) {
		why = e.kubectl(t, "gossip", "why", "deployment/"+workloadName, "--namespace", e.Namespace)
		require.Contains(t, why, "its CPU limit throttled it for")
	})
	note(t, "kubectl gossip why: %s", strings.Split(why, "\n")[0])

	var command string
	e.asked(t, "kubectl gossip show", func(t T) {
		command = printedCommand.FindString(e.kubectl(t, "gossip", "show", "deployment/"+workloadName, "--namespace", e.Namespace))
		require.NotEmpty(t, command)
	})
	e.asked(t, command, func(t T) { must(e.Shell(ctx, root, command))(t) })
	note(t, "applied: %s", command)
	e.kubectl(t, "-n", e.Namespace, "rollout", "status", "deployment/"+d.Name, "--timeout=5m")
	busy = e.skew(t, d)
	note(t, "after the rollout, the load is on %s", busy)
	began := time.Now()
	e.workloadWhisper(t, d.Name, "Resolved", func(t T, w *v1alpha1.WorkloadWhisper) {
		require.Equal(t, v1alpha1.Resolved, w.Status.Phase)
	})
	note(t, "Resolved %.0f s after the rollout", time.Since(began).Seconds())
	return w
}

// testPrediction raises a limit, and waits ten more minutes for the measured throttling.
func testPrediction(t *testing.T, e *env) {
	e = e.in(t, "prediction")
	w := e.raiseWorkloadLimit(t)
	after := e.workloadWhisper(t, workloadName, "predicted and measured", func(t T, w *v1alpha1.WorkloadWhisper) {
		n := len(w.Status.Changes)
		require.True(t, n > 0 && w.Status.Changes[n-1].MeasuredPercentage != nil, "the changes are %v", w.Status.Changes)
	})
	change := after.Status.Changes[len(after.Status.Changes)-1]
	note(t, "%s", workload.Summary(change))
	require.True(t, after.UID == w.UID && change.BeforePercentage != nil, "%s (%s, before %s) has an incomplete change: %+v", after.Name, after.UID, w.UID, change)
	require.Equal(t, change.RecommendedIsStep, change.PredictedPercentage == nil, "only a step has no prediction")
	if change.PredictedPercentage != nil {
		require.InDelta(t, *change.MeasuredPercentage, *change.PredictedPercentage, points)
	}
}

// deploymentOf returns a Deployment that runs the container on the node.
func (e *env) deploymentOf(name string, count int32, c corev1.Container) *appsv1.Deployment {
	match := map[string]string{"app": name}
	p := e.place(pod("", c))
	return &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: e.Namespace}, Spec: appsv1.DeploymentSpec{
		Replicas: &count, Selector: &metav1.LabelSelector{MatchLabels: match}, Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: match}, Spec: p.Spec},
	}}
}

// testSaturated tests a Deployment that is throttled all the time, so that its demand is unknown.
func testSaturated(t *testing.T, e *env) {
	d := e.deploymentOf("batch", 1, load("app", "100m", "-threads=1", "-busy=1h"))
	e.create(t, d)
	w := e.workloadWhisper(t, d.Name, "Active, with a step to measure at", func(t T, w *v1alpha1.WorkloadWhisper) {
		require.True(t, w.Status.Phase == v1alpha1.Active && w.Spec.Finding == v1alpha1.LimitUntold, "the finding is %s, %s", w.Status.Phase, w.Spec.Finding)
	})
	r, needed := w.Status.Recommendations, w.Spec.Evidence.NeededCPULimitCores
	require.True(t, len(r) > 0 && r[0].Action == "raise_and_remeasure" && r[0].SuggestedValue == "1000m" && needed == nil, "%s recommends %+v, and needs %v", w.Name, r, needed)
	note(t, "%s: %s; the next step is 1000m", w.Name, strings.Join(w.Spec.Insights, "; "))
}

// runningOf waits until a Deployment has exactly its desired pods and all of them run. It returns
// the pods' names.
func (e *env) runningOf(t T, d *appsv1.Deployment) (names []string, took time.Duration) {
	took = e.until(t, 5*time.Minute, fmt.Sprintf("%d pods of %s running", *d.Spec.Replicas, d.Name), func(t T) {
		var list corev1.PodList
		require.NoError(t, e.API.List(ctx, &list, client.InNamespace(d.Namespace), client.MatchingLabels(d.Spec.Selector.MatchLabels)))
		names = nil
		for _, p := range list.Items {
			if p.Status.Phase == corev1.PodRunning && p.DeletionTimestamp.IsZero() {
				names = append(names, p.Name)
			}
		}
		n := int(*d.Spec.Replicas)
		require.True(t, len(names) == n && len(list.Items) == n, "%d of %d pods are running", len(names), len(list.Items))
	})
	return names, took
}

// skew waits for the replicas, starts the load on the first replica, and returns that replica's
// name.
func (e *env) skew(t T, d *appsv1.Deployment) (busy string) {
	names, _ := e.runningOf(t, d)
	busy = slices.Min(names)
	e.order(t, busy, "burst")
	return busy
}

func (e *env) workloadWhisper(t T, name, what string, check func(T, *v1alpha1.WorkloadWhisper)) *v1alpha1.WorkloadWhisper {
	w := &v1alpha1.WorkloadWhisper{}
	key := client.ObjectKey{Namespace: e.Namespace, Name: "deployment." + name + ".app"}
	e.until(t, 12*time.Minute, "WorkloadWhisper "+key.Name+": "+what, func(t T) {
		require.NoError(t, e.API.Get(ctx, key, w))
		check(t, w)
	})
	return w
}

// checkWorkload checks that the WorkloadWhisper describes the Deployment completely and correctly.
func checkWorkload(t T, w *v1alpha1.WorkloadWhisper, d *appsv1.Deployment, busy string) {
	ev := w.Spec.Evidence
	known := func(values ...*float64) bool { return !slices.Contains(values, nil) }
	require.True(t, w.Status.Phase == v1alpha1.Active && w.Spec.Finding == v1alpha1.LimitTooLow, "the finding is %s, %s", w.Status.Phase, w.Spec.Finding)
	require.True(t, len(w.OwnerReferences) == 1 && w.OwnerReferences[0].UID == d.UID, "the owners are %v", w.OwnerReferences)
	require.True(t, known(ev.CPULimitCores, ev.NeededCPULimitCores, ev.BudgetPercentage, ev.ThrottlePercentage,
		ev.CPURequestCores, ev.NeededCPURequestCores, ev.MemoryLimitBytes, ev.NeededMemoryLimitBytes, ev.MemoryRequestBytes, ev.NeededMemoryRequestBytes), "the evidence is incomplete: %+v", ev)
	require.False(t, ev.StartupOnly, "the demand after startup is not known yet")
	require.True(t, ev.Replicas != nil && *ev.Replicas == replicas && ev.WorstPod == busy, "the finding has %v replicas, and the worst pod is %s instead of %s", ev.Replicas, ev.WorstPod, busy)
	require.True(t, slices.ContainsFunc(w.Status.Recommendations, func(r v1alpha1.Recommendation) bool {
		return strings.HasPrefix(r.SuggestedValue, "averageUtilization: ")
	}), "no recommendation adjusts the HorizontalPodAutoscaler")
}
