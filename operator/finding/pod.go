package finding

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// Pod describes the pod of a signal.
type Pod struct {
	UID string
	// Sought reports whether the pod was looked up in a cluster.
	Sought bool
	// Exists is true if the pod was found in the cluster. UID is then the pod's current UID.
	Exists bool
	// Hash is the annotation kubernetes.io/config.hash of a static pod. The kubelet and cgroup
	// paths use it as the pod's UID, whereas the API server gives the mirror pod a different UID.
	Hash string
	// Node is the pod's node. It is empty if the node was not looked up.
	Node string
	// Team is the team in the pod's own labels, and may be empty.
	Team string
	// Spec is set if the pod's resources are needed.
	Spec *corev1.Pod
}

// setMetadata sets the name and the labels of the object that stores a signal. The pod becomes the
// owner, so that the object is deleted with the pod. blockOwnerDeletion is unset, because it would
// require permission to set the pod's finalizers.
func (p Pod) setMetadata(m *metav1.ObjectMeta, name string, s event.Signal) {
	m.Name = name
	m.Namespace = s.Namespace
	metav1.SetMetaDataLabel(m, LabelSignal, s.Type)
	metav1.SetMetaDataLabel(m, LabelManagedBy, ManagedBy)

	owner := metav1.OwnerReference{APIVersion: "v1", Kind: "Pod", Name: s.PodName, UID: types.UID(p.UID)}
	isOwned := slices.ContainsFunc(m.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == owner.UID })
	if p.Exists && !isOwned {
		m.OwnerReferences = append(m.OwnerReferences, owner)
	}
}

// NeedsSpec reports whether the pod's resources must be looked up to give advice on the signal.
// Only the exporter includes the resources in its reports.
func NeedsSpec(s event.Signal) bool {
	return s.CPU != nil && s.CgroupPath == "" && (s.CPU.QOSClass == "" || s.CPU.CPURequest == nil)
}

// Complete returns the signals with their container's resources filled in from the pod's spec.
func (p Pod) Complete(signals []event.Signal) []event.Signal {
	if p.Spec == nil {
		return signals
	}

	signals = slices.Clone(signals)
	for i := range signals {
		if NeedsSpec(signals[i]) {
			addResources(&signals[i], p.Spec)
		}
	}

	return signals
}

// addResources completes a signal's CPU values with the resources of its container, or with the
// pod-level resources if the signal is about the whole pod.
func addResources(s *event.Signal, pod *corev1.Pod) {
	hasPodLimit := pod.Spec.Resources != nil && !pod.Spec.Resources.Limits.Cpu().IsZero()
	container, sidecar := ContainerOf(pod, s.ContainerName)

	var resources *corev1.ResourceRequirements
	switch {
	case container != nil:
		resources = &container.Resources
	case s.ContainerName == "" && s.Alert == nil && hasPodLimit:
		resources = pod.Spec.Resources
	default:
		return
	}

	cpu := *s.CPU // Copies of the signal share the original.
	hasOwnLimit := container != nil && !container.Resources.Limits.Cpu().IsZero()
	if hasPodLimit && !hasOwnLimit && cpu.PodLimit == nil {
		cpu.PodLimit = &event.PodLimit{} // Even an empty value marks the limit as pod-level.
	}
	// A recommended limit means nothing without the current limit, which Pixie's reports can lack.
	lacksLimit := cpu.RecommendedCPULimit != nil && cpu.CPULimit == nil
	if current := resources.Limits.Cpu(); lacksLimit && !current.IsZero() {
		cpu.CPULimit = new(current.AsApproximateFloat64())
	}

	cpu.QOSClass = string(pod.Status.QOSClass)
	cpu.Sidecar = sidecar
	cpu.CPURequest = new(resources.Requests.Cpu().AsApproximateFloat64())
	s.CPU = &cpu
}

// ContainerOf returns the regular container or the sidecar with the given name, or nil. A sidecar
// is an init container with restartPolicy Always.
func ContainerOf(p *corev1.Pod, name string) (c *corev1.Container, sidecar bool) {
	for i := range p.Spec.Containers {
		if p.Spec.Containers[i].Name == name {
			return &p.Spec.Containers[i], false
		}
	}
	for i := range p.Spec.InitContainers {
		x := &p.Spec.InitContainers[i]
		if x.Name == name && x.RestartPolicy != nil && *x.RestartPolicy == corev1.ContainerRestartPolicyAlways {
			return x, true
		}
	}
	return nil, false
}
