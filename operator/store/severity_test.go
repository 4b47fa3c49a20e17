package store

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// clusterWithReplicas has a Deployment whose pods have a limit of 500m.
func clusterWithReplicas(t *testing.T, replicas int) *bed {
	objects := []string{web(app(burstable))}
	for i := range replicas {
		objects = append(objects, strings.Replace(podOfWeb(app(burstable), "phase: Running"), "web-0", fmt.Sprint("web-", i), 1))
	}

	b := clusterWith(t, objects, "", nil)
	t.Cleanup(b.cluster.UseCache(b.cluster.client))
	return b
}

func throttledReplica(i int, percent, usedCores float64) event.Signal {
	s := reportOn(fmt.Sprint("web-", i), 1.1)
	s.CPU.PeriodSeconds = 60
	s.CPU.ThrottlePercentage = percent
	s.CPU.ActualCPUUsage = &usedCores
	return s
}

func randomReplica(random *rand.Rand, i int) event.Signal {
	pick := func(values ...float64) float64 { return values[random.IntN(len(values))] }

	s := throttledReplica(i, pick(10, 24, 26, 49, 51, 79, 81, 95), pick(0.01, 0.01, 0.2, 0.45))
	s.CPU.ThrottleNs = new(uint64(1e9 * pick(0.05, 5, 20)))
	s.CPU.Starting = i > 0 && random.IntN(3) == 0

	s.LatencySensitive = i == 1

	switch random.IntN(6) {
	case 0:
		s.CPU.QueueSeconds = new(0.7)
	case 1:
		s.CPU.DroppedDatagramsPerSecond = 150
	case 2:
		s.CPU.Requests = &event.Requests{PerSecond: 20, SlowestSeconds: new(0.6), SlowestThrottledSeconds: new(0.5)}
	case 3:
		s.CPU.RareRequestDelaySeconds = new(1.1)
	}
	return s
}

func (b *bed) reconcileWorkloadOf(pod *v1alpha1.KernelWhisper) *v1alpha1.WorkloadWhisper {
	b.pass(time.Minute)
	_, err := b.ReconcileWorkload(b.t.Context(), finding.ContainerIn(pod))
	require.NoError(b.t, err)

	w := read[*v1alpha1.WorkloadWhisper](b, "deployment.web.app")
	require.NotNil(b.t, w)
	return w
}

func hadHarm(w *v1alpha1.WorkloadWhisper) bool {
	return slices.ContainsFunc(w.Status.Peaks, func(p v1alpha1.Replica) bool { return harm.IsHarm(p.Impact) })
}

// Replicas join one by one, and then change.
func TestWorkloadIsAsSevereAsItsWorstPod(t *testing.T) {
	const replicas = 3

	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 0))
		b := clusterWithReplicas(t, replicas)

		var ofPods [replicas]v1alpha1.Severity
		var stored [replicas]*v1alpha1.KernelWhisper
		for step := range 2 * replicas {
			// Unlike an API server, the fake client keeps the fields that a later apply omits.
			if old := stored[step%replicas]; old != nil {
				require.NoError(t, b.cluster.client.Delete(t.Context(), old))
			}

			pod := b.send(randomReplica(random, step%replicas))
			stored[step%replicas] = pod
			ofPods[step%replicas] = pod.Spec.Severity

			want := harm.MaxSeverity(ofPods[0], harm.MaxSeverity(ofPods[1], ofPods[2]))
			w := b.reconcileWorkloadOf(pod)
			if hadHarm(w) { // The harm may be from an earlier step.
				want = harm.MaxSeverity(want, harm.Warning)
			}
			require.Equal(t, want, w.Spec.Severity, "seed %d, step %d, pods %v", seed, step, ofPods)
		}
	}
}

func TestARestartByTheLimitIsCriticalForPodAndWorkload(t *testing.T) {
	for throttledPercent, want := range map[float64]v1alpha1.Severity{90: harm.Critical, 20: harm.Warning} {
		b := clusterWithReplicas(t, 1)
		restart := reportOn("web-0", 1.1)
		restart.Type = event.TypeContainerRestart
		restart.CPU = nil
		restart.Values = map[string]float64{
			"restarts": 66, "exit_code": 137, "cpu_limit": 0.5, "recommended_cpu_limit": 1.1, "period_seconds": 30,
			"probe_killed": 1, "probe_failed": 3, "probe_timed_out": 3, "stopped_percent": throttledPercent,
		}

		pod := b.send(restart)
		assert.Equal(t, want, pod.Spec.Severity, throttledPercent)
		assert.Equal(t, want, b.reconcileWorkloadOf(pod).Spec.Severity, throttledPercent)
	}
}

func TestOnlyHarmRaisesTheSeverity(t *testing.T) {
	b := clusterWithReplicas(t, 1)
	for _, percent := range []float64{26, 90, 20, 55} {
		pod := b.send(throttledReplica(0, percent, 0.075))
		assert.Equal(t, harm.Info, pod.Spec.Severity, percent)
		assert.Equal(t, harm.Info, b.reconcileWorkloadOf(pod).Spec.Severity, percent)
	}

	calm := b.send(throttledReplica(0, 55, 0.075))
	lossy := throttledReplica(0, 55, 0.075)
	lossy.CPU.DroppedDatagramsPerSecond = 150
	pod := b.send(lossy)

	assert.Equal(t, harm.Warning, pod.Spec.Severity)
	assert.Equal(t, harm.Warning, b.reconcileWorkloadOf(pod).Spec.Severity)
	assert.True(t, finding.News(calm, pod), "harm gets a Warning Event")
}

func TestHarmThatNeedsTheAnnotationEndsWithIt(t *testing.T) {
	for name, staysAnnotated := range map[string]bool{"the load ends": true, "the annotation is removed": false} {
		b := clusterWithReplicas(t, 1)
		isAnnotated := true
		b.cluster.UseLatencySensitivity(func(_ context.Context, _ owner.Ref, container string) bool {
			return isAnnotated && container == "app"
		})

		webhook := throttledReplica(0, 70, 0.07)
		webhook.CPU.RareRequestDelaySeconds = new(1.1)
		webhook.LatencySensitive = true
		pod := b.send(webhook)
		require.True(t, harm.Continues(b.reconcileWorkloadOf(pod).Status.Impact), name)

		// Unlike an API server, the fake client keeps the fields that a later apply omits.
		require.NoError(t, b.cluster.client.Delete(t.Context(), pod))
		isAnnotated = staysAnnotated
		webhook.LatencySensitive = staysAnnotated
		webhook.CPU.RareDelayIsHarmless = staysAnnotated

		w := b.reconcileWorkloadOf(b.send(webhook))
		assert.Equal(t, staysAnnotated, hadHarm(w), name)
		assert.Equal(t, staysAnnotated, w.Spec.Severity == harm.Warning, name)
	}
}

func TestThrottledPodIsNeverToldToLowerItsLimit(t *testing.T) {
	for name, change := range map[string]func(*event.CPU){
		"short bursts":     func(*event.CPU) {},
		"harmless scrapes": func(c *event.CPU) { c.ThrottlingExplained = true },
		"a slow start":     func(c *event.CPU) { c.Starting = true },
		"mild throttling":  func(c *event.CPU) { c.ThrottlePercentage = 20 },
	} {
		b := clusterWithReplicas(t, 1)
		calmWeek := needing(t, lowering(0))
		calmWeek.Evidence.CPULimitCores = new(0.5)
		calmWeek.Evidence.NeededCPULimitCores = new(0.2)
		require.Equal(t, "200m", b.sendWorkload(calmWeek).Status.Columns.SetTo)

		s := throttledReplica(0, 85, 0.04)
		s.CPU.RecommendedCPULimit = new(0.2) // The bursts are still under 1% of the exporter's history.
		change(s.CPU)
		pod := b.send(s)

		answers := summary.All([]*v1alpha1.KernelWhisper{pod}, []*v1alpha1.WorkloadWhisper{b.reconcileWorkloadOf(pod)})
		assert.NotEqual(t, "200m", answers[0].SetTo, name)
		if !s.CPU.Starting {
			assert.Equal(t, &s.CPU.ThrottlePercentage, answers[0].ThrottlePercentage, name)
		}
	}
}

func TestExitWhileThrottledEndsTheAdviceToLowerTheLimit(t *testing.T) {
	for name, c := range map[string]struct {
		container        string
		throttledPercent float64
		want             v1alpha1.Phase
	}{
		"a throttled exit":           {"app", 88, v1alpha1.Resolved},
		"an unthrottled exit":        {"app", 0, v1alpha1.Active},
		"a sidecar's throttled exit": {"proxy", 88, v1alpha1.Active},
	} {
		b := clusterWithReplicas(t, 1)
		calmWeek := needing(t, lowering(0))
		calmWeek.Evidence.CPULimitCores = new(0.5)
		calmWeek.Evidence.NeededCPULimitCores = new(0.2)
		require.Equal(t, "200m", b.sendWorkload(calmWeek).Status.Columns.SetTo)

		exit := reportOn("web-0", 0.2)
		exit.Type = event.TypeContainerRestart
		exit.ContainerName = c.container
		exit.CPU = nil
		exit.Values = map[string]float64{"restarts": 1, "exit_code": 1, "final_throttled_percent": c.throttledPercent}
		b.send(exit)

		b.pass(time.Minute)
		assert.Equal(t, c.want, b.sendWorkload(calmWeek).Status.Phase, name)
	}
}

func TestACurrentCostPrecedesThePast(t *testing.T) {
	queue := func(c *event.CPU) { c.QueueSeconds = new(2.0) }
	rare := func(c *event.CPU) { c.RareRequestDelaySeconds = new(0.9) }
	drop := func(c *event.CPU) { c.DroppedDatagramsPerSecond = 150 }
	both := func(c *event.CPU) {
		queue(c)
		rare(c)
	}

	for row, c := range map[string]struct {
		past, current func(*event.CPU)
		severity      v1alpha1.Severity
		peak          string
	}{
		"rare requests +900ms":                               {queue, rare, harm.Info, "queued ~2s (past)"},
		"rare requests +900ms; drops 150 datagrams/s (past)": {drop, rare, harm.Warning, "drops 150 datagrams/s (past)"},
		"queued ~2s; drops 150 datagrams/s (past)":           {drop, queue, harm.Warning, "drops 150 datagrams/s (past)"},
		"rare requests +900ms, queued ~2s":                   {queue, both, harm.Info, ""},
		"drops 150 datagrams/s (past)":                       {drop, func(*event.CPU) {}, harm.Warning, ""},
	} {
		b := clusterWithReplicas(t, 1)
		first := throttledReplica(0, 70, 0.07)
		c.past(first.CPU)
		pod := b.send(first)
		b.reconcileWorkloadOf(pod)

		// Unlike an API server, the fake client keeps the fields that a later apply omits.
		require.NoError(t, b.cluster.client.Delete(t.Context(), pod))
		second := throttledReplica(0, 70, 0.07)
		c.current(second.CPU)
		pod = b.send(second)
		w := b.reconcileWorkloadOf(pod)

		answer := summary.All([]*v1alpha1.KernelWhisper{pod}, []*v1alpha1.WorkloadWhisper{w})[0]
		assert.Equal(t, row, answer.Columns().Impact)
		assert.Equal(t, c.peak, harm.Cell(answer.Peak), row)
		assert.Equal(t, c.severity, w.Spec.Severity, row)
	}
}

func TestANewReportOutranksTimesInTheFuture(t *testing.T) {
	b := clusterWithReplicas(t, 1)
	b.pass(2 * time.Hour)
	early := throttledReplica(0, 55, 0.07)
	early.Timestamp = b.cluster.opts.Now()
	b.reconcileWorkloadOf(b.send(early))

	b.pass(-2 * time.Hour)
	late := throttledReplica(0, 95, 0.07)
	late.Timestamp = b.cluster.opts.Now().Add(-10 * time.Second)
	pod := b.send(late)
	w := b.reconcileWorkloadOf(pod)

	assert.Equal(t, "95%", pod.Status.Columns.Throttled)
	assert.Equal(t, "95%", w.Status.Columns.Throttled)
	assert.False(t, w.Spec.DetectedAt.After(b.cluster.opts.Now()))
}
