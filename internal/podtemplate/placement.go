package podtemplate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

// Reading the pods of a node costs one request, so the number of inspected nodes is limited.
const (
	// maxInspectedNodes applies if the new pods must be known to fit.
	maxInspectedNodes = 50
	// maxSampledNodes applies otherwise.
	maxSampledNodes = 3
)

var (
	errTooManyNodes = fmt.Errorf("more than %d nodes are too many to check", maxInspectedNodes)
	errTooManyPods  = fmt.Errorf("more than %d pods are too many to check", maxPods)
	errNodeNotFound = errors.New("the node of a pod was not found")
)

// replacement describes the pods that a change of a template replaces.
type replacement struct {
	rollout Rollout
	spec    *corev1.PodSpec
	// pods has the newest pod first.
	pods       []corev1.Pod
	hasAllPods bool
	podsErr    error
}

// place returns where the new pods of a workload must fit.
func (r *Reader) place(ctx context.Context, x replacement) (admission.Placement, error) {
	x.pods = slices.DeleteFunc(slices.Clone(x.pods), func(p corev1.Pod) bool { return hasEnded(&p) || p.Spec.NodeName == "" })
	usedNames := x.usedNodeNames()
	all, err := r.listNodesWith(ctx, usedNames)
	if err != nil || len(all) == 0 {
		return admission.Placement{}, err
	}

	used := selectNamed(all, usedNames)
	allowed := selectNodes(all, func(n *corev1.Node) bool { return allowsNode(x.spec, n) })
	isDaemonSet := x.rollout.Kind == "DaemonSet"
	isBatch := x.rollout.Kind == "CronJob" || x.rollout.Kind == "Job"
	replacesPods := len(x.pods) > 0 && !isBatch
	staysOnNode := isDaemonSet || len(allowed) == 1 || x.anySpec(hasPersistentVolume)
	endsPodsFirst := x.rollout.EndsPodsFirst()

	switch {
	case x.podsErr != nil && endsPodsFirst:
		return admission.Placement{}, x.podsErr
	case isDaemonSet && !replacesPods:
		return r.placeOnEach(ctx, x, allowed)
	case !replacesPods, !endsPodsFirst && !staysOnNode:
		return r.placeOnSample(ctx, x, used, allowed), nil
	case !x.hasAllPods:
		return admission.Placement{}, errTooManyPods
	case !staysOnNode && !x.anySpec(hasUncheckedConstraints):
		return r.placeOnAny(ctx, x, all), nil
	case len(used) < len(usedNames):
		return admission.Placement{}, errNodeNotFound
	}

	// A DaemonSet's pods also start on a cordoned node.
	if i := slices.IndexFunc(used, func(n *corev1.Node) bool { return !x.mayRunOn(n) }); i >= 0 && !isDaemonSet {
		return admission.Placement{}, fmt.Errorf("node %s accepts no new pod of the workload", used[i].Name)
	}

	placement, err := r.placeOnEach(ctx, x, used)
	if len(allowed) == 1 && len(placement.Nodes) == 1 { // The replicas that are not scheduled yet need that node too.
		placement.Nodes[0].Pods = max(1, x.rollout.Replicas)
	}

	return placement, err
}

// placeOnEach requires each node to have room for the pods that run on it, and for at least one pod.
func (r *Reader) placeOnEach(ctx context.Context, x replacement, nodes []*corev1.Node) (admission.Placement, error) {
	if len(nodes) > maxInspectedNodes {
		return admission.Placement{}, errTooManyNodes
	}

	placement := admission.Placement{Overlaps: !x.rollout.EndsPodsFirst()}
	for _, n := range nodes {
		node := r.inspectNode(ctx, n, x.isOtherPod)
		node.Replaced = x.reservationsOn(n)
		node.Pods = max(1, int64(len(node.Replaced)))
		placement.Nodes = append(placement.Nodes, node)
	}

	return placement, nil
}

// placeOnAny lets the pods use any node that accepts them. Their own nodes come first, and then the largest nodes.
func (r *Reader) placeOnAny(ctx context.Context, x replacement, all []*corev1.Node) admission.Placement {
	usedNames := x.usedNodeNames()
	accepting := selectNodes(all, x.mayRunOn)
	unused := selectNodes(accepting, func(n *corev1.Node) bool {
		isHealthy := toleratesTaints(x.tolerations(), n, func(*corev1.Taint) bool { return true })
		return isHealthy && !slices.Contains(usedNames, n.Name)
	})
	slices.Reverse(unused)

	placement := admission.Placement{Movable: x.rollout.Replicas}
	nodes := slices.Concat(selectNamed(accepting, usedNames), unused)
	if len(nodes) > maxInspectedNodes {
		nodes = nodes[:maxInspectedNodes]
		placement.Omitted = errTooManyNodes
	}

	for _, n := range nodes {
		node := r.inspectNode(ctx, n, x.isOtherPod)
		node.Replaced = x.reservationsOn(n)
		node.Reserved = r.fillIfRepelled(ctx, node, x)
		placement.Nodes = append(placement.Nodes, node)
	}

	return placement
}

// fillIfRepelled returns a node's function Reserved, changed so that the node is full if another pod's
// anti-affinity keeps the workload's pods away.
func (r *Reader) fillIfRepelled(ctx context.Context, node admission.Node, x replacement) func() (corev1.ResourceList, error) {
	repels := func(p resident) bool { return x.isOtherPod(p) && p.repels(labels.Set(x.pods[0].Labels)) }

	return func() (corev1.ResourceList, error) {
		residents, err := r.listResidents(ctx, node.Name)
		if err != nil || slices.ContainsFunc(residents, repels) {
			return node.Allocatable, err
		}
		return node.Reserved()
	}
}

// placeOnSample applies if a Pending pod costs no running pod. It only requires that the pods' nodes are large
// enough for one pod. If no pod runs, the largest allowed node stands in for those nodes.
func (r *Reader) placeOnSample(ctx context.Context, x replacement, used, allowed []*corev1.Node) (placement admission.Placement) {
	nodes := used
	if len(used) == 0 && len(allowed) > 0 {
		nodes = allowed[len(allowed)-1:]
	}

	// If a pod can move to another node, it competes only with the pods that run on every node.
	competes := func(p resident) bool { return x.isOtherPod(p) && (p.onEveryNode || len(allowed) == 1) }
	for i, n := range nodes {
		node := r.inspectNode(ctx, n, competes)
		node.Pods = 1
		if i >= maxSampledNodes {
			node.Reserved = func() (corev1.ResourceList, error) { return nil, nil }
		}
		placement.Nodes = append(placement.Nodes, node)
	}

	return placement
}

// placeResize returns where a pod must fit if it is resized in place.
func (r *Reader) placeResize(ctx context.Context, pod *corev1.Pod) (placement admission.Placement, _ error) {
	x := replacement{pods: []corev1.Pod{*pod}}
	names := x.usedNodeNames()
	all, err := r.listNodesWith(ctx, names)

	for _, n := range selectNamed(all, names) {
		node := r.inspectNode(ctx, n, x.isOtherPod)
		node.Pods = 1
		placement.Nodes = append(placement.Nodes, node)
	}

	return placement, err
}

// placeWithoutTemplate returns a function that places the pods of a workload whose template and strategy are
// unknown. Each pod must be able to grow on its node.
func (r *Reader) placeWithoutTemplate(ctx context.Context, id change.Workload) func() (admission.Placement, error) {
	return sync.OnceValues(func() (admission.Placement, error) {
		running, _ := r.findRunning(ctx, id, "") // The container's name matters only for the limits.
		if !running.Complete {
			return admission.Placement{}, errors.New("kernel-gossip failed to read pods")
		}

		podCounts := map[string]int64{}
		for _, p := range running.Pods {
			podCounts[p.Node]++
		}
		delete(podCounts, "") // pods that are not scheduled yet

		return r.placeGrowth(ctx, podCounts)
	})
}

// placeGrowth requires each named node to have room for the growth of the given number of pods.
func (r *Reader) placeGrowth(ctx context.Context, podCounts map[string]int64) (admission.Placement, error) {
	names := slices.Collect(maps.Keys(podCounts))
	all, err := r.listNodesWith(ctx, names)
	used := selectNamed(all, names)

	switch {
	case err != nil || len(all) == 0:
		return admission.Placement{}, err
	case len(used) < len(names):
		return admission.Placement{}, errNodeNotFound
	case len(used) > maxInspectedNodes:
		return admission.Placement{}, errTooManyNodes
	}

	placement := admission.Placement{ReservedHasOwnPods: true}
	for _, n := range used {
		node := r.inspectNode(ctx, n, func(resident) bool { return true })
		node.Pods = podCounts[n.Name]
		placement.Nodes = append(placement.Nodes, node)
	}

	return placement, nil
}

// inspectNode returns a node that reads its pods on demand, and adds up the requests of the pods that count.
func (r *Reader) inspectNode(ctx context.Context, n *corev1.Node, counts func(resident) bool) admission.Node {
	sumRequests := func() (corev1.ResourceList, error) {
		residents, err := r.listResidents(ctx, n.Name)
		sum := corev1.ResourceList{}
		for _, p := range residents {
			if counts(p) {
				addResources(sum, p.requests)
			}
		}
		return sum, err
	}

	return admission.Node{Name: n.Name, Allocatable: n.Status.Allocatable, Reserved: sync.OnceValues(sumRequests)}
}

func addResources(sum, list corev1.ResourceList) {
	for name := range list {
		sum[name] = admission.Quantity(name, admission.Amount(sum, name)+admission.Amount(list, name))
	}
}

func (x replacement) usedNodeNames() (names []string) {
	for i := range x.pods {
		if name := x.pods[i].Spec.NodeName; name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

func (x replacement) isOtherPod(p resident) bool {
	for i := range x.pods {
		if client.ObjectKeyFromObject(&x.pods[i]) == p.key {
			return false
		}
	}
	return true
}

// reservationsOn returns the reservation of each of the workload's pods on a node.
func (x replacement) reservationsOn(n *corev1.Node) (all []corev1.ResourceList) {
	for i := range x.pods {
		if p := &x.pods[i]; p.Spec.NodeName == n.Name {
			all = append(all, admission.Reservation(p))
		}
	}
	return all
}

// anySpec reports whether the template or the newest pod meets a condition. Only the pod has the volumes of a
// StatefulSet's claims, and the constraints that are added on admission.
func (x replacement) anySpec(meets func(*corev1.PodSpec) bool) bool {
	return meets(x.spec) || (len(x.pods) > 0 && meets(&x.pods[0].Spec))
}

// tolerations includes the tolerations that are added on admission. The workload must have a pod.
func (x replacement) tolerations() []corev1.Toleration {
	return slices.Concat(x.spec.Tolerations, x.pods[0].Spec.Tolerations)
}

// mayRunOn reports whether a node accepts a new pod, apart from temporary conditions. The workload must have a pod.
func (x replacement) mayRunOn(n *corev1.Node) bool {
	spec := *x.spec
	spec.Tolerations = x.tolerations()
	isCordoned := n.Spec.Unschedulable && spec.NodeName == "" // A pod that names its node bypasses the scheduler.

	return !isCordoned && allowsNode(&spec, n) && matchesAffinity(&x.pods[0].Spec, n)
}

// hasPersistentVolume reports whether a volume may tie a pod to its node. The operator may not read
// PersistentVolumes, so every claim counts as a local volume.
func hasPersistentVolume(spec *corev1.PodSpec) bool {
	return slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.PersistentVolumeClaim != nil })
}

// hasUncheckedConstraints reports whether a pod has scheduling constraints that this package does not evaluate. Only the
// pod's present node is known to meet them.
func hasUncheckedConstraints(spec *corev1.PodSpec) bool {
	affinity := ptr.Deref(ptr.Deref(spec.Affinity, corev1.Affinity{}).PodAffinity, corev1.PodAffinity{})
	hasAffinity := len(affinity.RequiredDuringSchedulingIgnoredDuringExecution)+len(requiredAntiAffinity(spec)) > 0
	mustSpread := slices.ContainsFunc(spec.TopologySpreadConstraints, func(c corev1.TopologySpreadConstraint) bool {
		return c.WhenUnsatisfiable == corev1.DoNotSchedule
	})
	hasEphemeralVolume := slices.ContainsFunc(spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })
	hasOtherScheduler := spec.SchedulerName != "" && spec.SchedulerName != corev1.DefaultSchedulerName

	return hasAffinity || mustSpread || hasEphemeralVolume || hasOtherScheduler || len(spec.ResourceClaims) > 0 || hasHostPort(spec)
}

func hasHostPort(spec *corev1.PodSpec) bool {
	for c := range admission.Containers(spec) {
		if slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.HostPort != 0 }) {
			return true
		}
	}
	return false
}
