package reports_test

import (
	"fmt"
	"math/rand/v2"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/apitest"
)

const (
	namespace = "shop"
	// phaseLength is how long a pod's load stays the same.
	phaseLength = 7 * time.Minute
	phases      = 4
	period      = 100 * time.Millisecond
)

var start = time.Date(2026, 3, 2, 8, 0, 0, 0, time.UTC)

// load is the state of a container in one phase. The zero value is calm.
type load struct {
	throttledPeriods uint64 // of 600
	delaySeconds     float64
}

// pod has one container with a limit of 200m.
type pod struct {
	name, workload, node string
	neededCores          float64
	loads                [phases]load
}

// generatePods spreads the replicas of several Deployments over the nodes. Each Deployment has its own delay.
func generatePods(random *rand.Rand, nodes []string) (all []pod) {
	for i, replicas := range []int{1, 1, 1, 2, 3, 6} {
		name := fmt.Sprint("web", i)
		harmed := load{throttledPeriods: 420, delaySeconds: 0.2 * float64(1+i)}

		for n := range replicas {
			p := pod{name: fmt.Sprint(name, "-abc-", n), workload: name, node: nodes[random.IntN(len(nodes))], neededCores: 0.5 + 0.1*float64(i)}
			for k := range p.loads {
				p.loads[k] = []load{{}, {}, harmed}[random.IntN(3)]
			}
			all = append(all, p)
		}
	}
	return all
}

// loadAt returns the load of the last phase for all later times.
func (p pod) loadAt(now time.Time) load { return p.loads[min(phases-1, now.Sub(start)/phaseLength)] }

// sample returns what the exporter's sampler measures.
func (p pod) sample(now time.Time) sampler.Container {
	l := p.loadAt(now)
	requests := event.Requests{WindowSeconds: 300, PerSecond: 40, SlowestSeconds: new(0.02 + l.delaySeconds), SlowestThrottledSeconds: &l.delaySeconds}

	return sampler.Container{
		Namespace: namespace, Pod: p.name, PodUID: p.name, Container: "app",
		Workload: &pods.Workload{Kind: "Deployment", Name: p.workload},
		Group:    cgroup.Group{Identity: cgroup.Identity{Kind: cgroup.KindContainer, QoS: cgroup.QoSBurstable}},
		Settings: &sampler.Settings{Budget: setting.DefaultBudget},
		Limit:    &cgroup.CPULimit{Quota: 20 * time.Millisecond, Period: period},
		Throttling: &sampler.Throttling{
			Window: time.Minute, Periods: 600, Throttled: l.throttledPeriods, ThrottledTime: time.Duration(l.throttledPeriods) * period / 2, Used: 6 * time.Second,
		},
		Latency:        &sampler.Latency{Requests: requests},
		RequestsHarmed: l.delaySeconds > 0,
		Needed:         &sampler.LimitNeeded{Recommended: p.neededCores, Phases: whatif.Phases{Running: p.neededCores}},
		WhatIf:         &whatif.Result{Outcome: whatif.Predicted, Confidence: "high", Periods: 600, Window: time.Minute, Recommended: p.neededCores},
	}
}

// deploy stores the pod and its Deployment.
func (p pod) deploy(api *apitest.Server) {
	labels := map[string]string{"app": p.workload, "pod-template-hash": "abc"}
	spec := corev1.PodSpec{NodeName: p.node, Containers: []corev1.Container{{Name: "app", Resources: corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("200m")},
	}}}}

	api.Put(&appsv1.Deployment{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"},
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: p.workload, UID: types.UID(p.workload)},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
		},
	})
	api.Put(&corev1.Pod{Spec: spec, Status: corev1.PodStatus{Phase: corev1.PodRunning}, ObjectMeta: metav1.ObjectMeta{
		Namespace: namespace, Name: p.name, UID: types.UID(p.name), Labels: labels, CreationTimestamp: metav1.NewTime(start.Add(-time.Hour)),
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: p.workload + "-abc", Controller: new(true)}},
	}})
}
