package finding

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// IsReplica reports whether w is a finding about a replica of a workload that is throttled, or that
// restarted while it was throttled. The finding must be active, verified, and created by the operator.
// It must be about a container's own limit or about the pod-level limit.
func IsReplica(w *v1alpha1.KernelWhisper) bool {
	if w.Status.Phase != v1alpha1.Active || w.Spec.Source == v1alpha1.SourceManual || w.Spec.Workload == "" || w.Spec.Unverified {
		return false
	}

	switch w.Spec.SignalType {
	case event.TypeContainerRestart:
		recommendsLimit := v1alpha1.ForCPULimit(w.Status.Recommendations) != nil
		return recommendsLimit && advice.LimitOwner(w) != "" && advice.OfWhisper(w).CPULimit() != nil
	case event.TypeCPUThrottle:
		aboutOwnLimit := w.Spec.ContainerName != "" && w.Spec.Evidence.PodLimit == nil
		aboutPodLimit := w.Spec.ContainerName == "" && w.Spec.Evidence.PodLimit != nil
		return (aboutOwnLimit || aboutPodLimit) && w.Spec.Evidence.CPULimitCores != nil
	}

	return false
}

// Container identifies a container of a workload.
type Container struct {
	Workload owner.Ref
	// Name is empty for the pod-level limit.
	Name string
}

// ContainerIn returns the container whose CPU limit a KernelWhisper or a WorkloadWhisper is about.
func ContainerIn(whisper any) Container {
	switch w := whisper.(type) {
	case *v1alpha1.KernelWhisper:
		return Container{w.Ref(), advice.LimitOwner(w)}
	case *v1alpha1.WorkloadWhisper:
		return Container{w.Ref(), w.Spec.ContainerName}
	}
	return Container{}
}

// ID returns the identity of the finding about the container.
func (c Container) ID() workload.ID {
	return workload.ID{Namespace: c.Workload.Namespace, Kind: c.Workload.Kind, Name: c.Workload.Name, Container: c.Name}
}

// ShareLimit copies the limit of a workload's finding, which may be nil, into the finding of a replica. It reports
// whether the status changed. The evidence keeps the limit that was computed for the pod alone. The workload's
// finding reads only that evidence, so a shared limit never flows back.
func ShareLimit(w *v1alpha1.KernelWhisper, of *v1alpha1.WorkloadWhisper) bool {
	if of == nil || of.Status.Phase != v1alpha1.Active || of.Spec.Unverified || !IsReplica(w) {
		return false
	}

	// The limit is read from the status, which users can't write. A finding with a verified reporter can
	// trigger a resize, so it needs a verified reporter for that limit too.
	decision, isDecided := of.Status.Decision()
	isTrusted := of.Status.Reporter != "" || w.Status.Reporter == ""
	if !isDecided || !isTrusted || decision.Cores() <= *advice.OfWhisper(w).CPULimit() || decision.String() == w.Status.Columns.SetTo {
		return false
	}

	shared := *v1alpha1.ForCPULimit(of.Status.Recommendations)
	own, _ := advice.OfWhisper(w).OwnLimit()
	isAhead := own.Cores() > limit.NewEstimateFactor*decision.Cores() && shared.CappedBy == ""
	if isAhead { // The workload's finding will follow.
		return false
	}

	w.Status.Recommendations = advice.ForReplicas(advice.OfWhisper(w), shared)
	setColumns(w)

	return true
}

// LimitedIn is like ContainerIn, but the result ok is false if the finding has no effect on a workload's answer.
func LimitedIn(whisper metav1.Object) (_ Container, ok bool) {
	w, isAboutPod := whisper.(*v1alpha1.KernelWhisper)
	if !isAboutPod {
		return ContainerIn(whisper), true
	}

	isAboutLimit := w.Spec.SignalType == event.TypeCPUThrottle || w.Spec.SignalType == event.TypeContainerRestart
	return ContainerIn(w), isAboutLimit && !w.Ref().IsPod()
}
