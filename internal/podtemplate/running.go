package podtemplate

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// Running describes a container in the pods of a workload that have not ended.
type Running struct {
	// Known is false if the pods could not be read.
	Known bool
	// LimitCores has the container's CPU limit in each pod. The value is 0 if a pod has no such limit.
	LimitCores []float64
}

// collectRunningLimits collects the container's CPU limit in each running pod of a workload. complete says that the
// list has all pods of the workload. An incomplete list can't show that no pod runs.
func collectRunningLimits(kind string, pods []corev1.Pod, complete bool, container string) (running Running) {
	for i := range pods {
		p := &pods[i]
		isStranger := kind == "CronJob" && metav1.GetControllerOfNoCopy(p) == nil // A CronJob adopts no pods.
		if IsRunning(p) && !isStranger {
			running.LimitCores = append(running.LimitCores, CPULimitOf(p, container))
		}
	}
	running.Known = complete || len(running.LimitCores) > 0

	return running
}

// IsRunning reports whether a pod runs or will run.
func IsRunning(p *corev1.Pod) bool { return !hasEnded(p) && p.DeletionTimestamp == nil }

// CPULimitOf returns the CPU limit with which a container runs, in cores, or 0. The empty name stands
// for the pod-level limit. A resize does not count while the kubelet defers or rejects it.
func CPULimitOf(p *corev1.Pod, container string) float64 {
	resources := admission.ResourcesOf(&p.Spec, container)

	pending := slices.ContainsFunc(p.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodResizePending && c.Status == corev1.ConditionTrue
	})
	if pending {
		resources = cmp.Or(appliedResources(p, container), resources)
	}
	if resources == nil {
		return 0
	}

	return float64(resources.Limits.Cpu().MilliValue()) / 1000
}

// appliedResources returns the resources that the kubelet has applied to a container, or nil. The empty
// name stands for the pod-level resources.
func appliedResources(p *corev1.Pod, container string) *corev1.ResourceRequirements {
	if container == "" {
		return p.Status.Resources
	}

	for _, s := range slices.Concat(p.Status.ContainerStatuses, p.Status.InitContainerStatuses) {
		if s.Name == container {
			return s.Resources
		}
	}

	return nil
}

// runningPod is what is cached about each pod of a namespace.
type runningPod struct {
	limitCores map[string]float64 // by container
	custom     bool
	generator  owner.Manager
}

// limitedContainers returns the sorted names of the containers that have a CPU limit. The empty name
// stands for a pod-level limit.
func (p runningPod) limitedContainers() []string {
	names := slices.Sorted(maps.Keys(p.limitCores))
	return slices.DeleteFunc(names, func(name string) bool { return p.limitCores[name] == 0 })
}

// findRunning returns the container's CPU limits in a workload's running pods, and one of those pods. It
// needs no selector, because it lists the whole namespace and groups the pods by their owners.
func (r *Reader) findRunning(ctx context.Context, id change.Workload, container string) (running Running, example runningPod) {
	all, err := readCached(r, listKey{"running pods", id.Namespace}, func() (map[owner.Ref][]runningPod, time.Duration, error) {
		all, err := r.listRunning(ctx, id.Namespace)
		if err != nil {
			return nil, failureTTL(err), r.logReadFailure(ctx, "pods", id.Namespace, err)
		}
		return all, listTTL, nil
	})

	running.Known = err == nil
	for _, p := range all[id.Ref()] {
		running.LimitCores = append(running.LimitCores, p.limitCores[container])
		example = p
	}

	return running, example
}

func (r *Reader) listRunning(ctx context.Context, namespace string) (map[owner.Ref][]runningPod, error) {
	// A namespace for CI can have far more finished pods than running pods.
	options := &client.ListOptions{
		Namespace: namespace,
		Limit:     maxPods,
		Raw:       &metav1.ListOptions{FieldSelector: "status.phase!=Succeeded,status.phase!=Failed"},
	}
	all := map[owner.Ref][]runningPod{}
	for {
		var page corev1.PodList
		if err := r.client.List(ctx, &page, options); err != nil {
			return nil, err
		}

		for i := range page.Items {
			if p := &page.Items[i]; IsRunning(p) {
				workload := owner.Of(p).In(namespace)
				all[workload] = append(all[workload], summarizePod(p))
			}
		}
		if page.Continue == "" {
			return all, nil
		}
		options.Continue = page.Continue
	}
}

func summarizePod(p *corev1.Pod) runningPod {
	limits := map[string]float64{"": CPULimitOf(p, "")} // The empty name stands for the pod-level limit.
	for _, c := range slices.Concat(p.Spec.Containers, p.Spec.InitContainers) {
		limits[c.Name] = CPULimitOf(p, c.Name)
	}
	return runningPod{limitCores: limits, custom: hasCustomOwner(p), generator: owner.GeneratorOf(p.Labels)}
}

// UseClock sets the clock by which cached lists expire. Call UseClock before the first read.
func (r *Reader) UseClock(clock cache.Clock) {
	r.lists = cache.NewLRUExpireCacheWithClock(maxLists, clock)
}
