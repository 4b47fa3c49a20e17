package admission

import (
	"cmp"
	"fmt"

	corev1 "k8s.io/api/core/v1"
)

// Rejection is the reason why Kubernetes would not run a pod.
type Rejection struct {
	// By is the object that rejects the pod, such as "LimitRange small". It is empty if the pod is invalid.
	By string
	// Reason explains the rejection in a sentence that mentions that object.
	Reason string
}

// newRejection builds a sentence whose subject is the rejecting object, such as "LimitRange small".
func newRejection(by, format string, args ...any) *Rejection {
	return &Rejection{By: by, Reason: by + " " + fmt.Sprintf(format, args...) + "."}
}

// Pods says how many pods a change affects.
type Pods struct {
	// Replicas is the number of existing pods that the change applies to.
	Replicas int64
	// Surge is the number of pods that are created in addition to the existing ones.
	Surge int64
	// InPlace reports that the pods are resized and not replaced.
	InPlace bool
}

// Admit checks a change of the pods' spec. It returns why the API server would reject the changed
// pods, or nil if the pods would be accepted. Both specs must have their defaults applied (see
// [Cluster.Default]).
func (c Cluster) Admit(before, after *corev1.PodSpec, pods Pods) *Rejection {
	return cmp.Or(Validate(after), c.checkResize(after, pods), c.checkRanges(after), c.checkQuotas(before, after, pods))
}

// checkResize rejects an in-place resize that would add defaults to the pod. The API server applies
// the current defaults to a resized pod, even if the pod is older than these defaults.
func (c Cluster) checkResize(spec *corev1.PodSpec, pods Pods) *Rejection {
	if !pods.InPlace {
		return nil
	}

	withoutDefaults := Cluster{}.defaultContainers(spec) // An empty Cluster has no LimitRanges.
	added := Differences(withoutDefaults, c.Default(spec))
	if len(added) == 0 {
		return nil
	}

	return &Rejection{Reason: fmt.Sprintf("A resize would also change %s, because the API server applies current defaults, such as those of a LimitRange. "+
		"Change the pod template instead.", added[0])}
}

// Validate returns why the resources of a pod contradict each other, or nil.
func Validate(spec *corev1.PodSpec) *Rejection {
	for _, name := range Resources() {
		if rejection := validateResource(spec, name); rejection != nil {
			return rejection
		}
	}
	return nil
}

// validateResource returns the first contradiction among the requests and limits of one resource.
func validateResource(spec *corev1.PodSpec, name corev1.ResourceName) *Rejection {
	var first *Rejection
	requireAtMost := func(valueName string, values corev1.ResourceList, boundName string, bounds corev1.ResourceList) {
		value := Amount(values, name)
		bound := Amount(bounds, name)
		_, hasBound := bounds[name]
		if first == nil && hasBound && value > bound {
			first = &Rejection{Reason: fmt.Sprintf("The %s %s (%s) would exceed %s (%s).",
				Noun(name), valueName, Format(name, value), boundName, Format(name, bound))}
		}
	}

	for c := range Containers(spec) {
		requireAtMost("request of container "+c.Name, c.Resources.Requests, "its limit", c.Resources.Limits)
	}

	if pod := spec.Resources; pod != nil {
		for c := range Containers(spec) {
			requireAtMost("limit of container "+c.Name, c.Resources.Limits, "the pod-level limit", pod.Limits)
		}
		requireAtMost("requests of the containers", ContainerRequests(spec), "the pod-level request", pod.Requests)
		requireAtMost("request of the pod", pod.Requests, "the pod-level limit", pod.Limits)
	}

	return first
}
