package finding

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// ManagerIntake is the field manager under which the operator creates objects. It never writes to another object.
const ManagerIntake = "kernel-gossip-intake"

// IsOperators reports whether the operator created an object, and may therefore delete it. A user's copy of a finding
// has the operator's labels, so they prove nothing.
func IsOperators(o metav1.Object) bool {
	if managers := o.GetManagedFields(); len(managers) > 0 {
		return slices.ContainsFunc(managers, func(m metav1.ManagedFieldsEntry) bool { return m.Manager == ManagerIntake })
	}

	// A file has no field managers, but its copy has another name.
	return o.GetLabels()[LabelManagedBy] == ManagedBy && looksGenerated(o)
}

// looksGenerated reports whether an object has the name and the source that the operator would give it.
func looksGenerated(o metav1.Object) bool {
	switch o := o.(type) {
	case *v1alpha1.KernelWhisper:
		subject := event.Subject{Pod: o.Spec.PodName, Container: o.Spec.ContainerName}
		id := Key{Subject: subject, Signal: string(o.Spec.SignalType), Alert: o.Spec.AlertName}
		return o.Spec.Source != v1alpha1.SourceManual && slices.Contains(id.WhisperNames(), o.Name)
	case *v1alpha1.WorkloadWhisper:
		id := workload.ID{Namespace: o.Namespace, Kind: o.Spec.WorkloadKind, Name: o.Spec.WorkloadName, Container: o.Spec.ContainerName}
		return o.Name == id.ObjectName()
	case *v1alpha1.PodBirthCertificate:
		id := Key{Subject: event.Subject{Pod: o.Spec.PodName}, Signal: event.TypePodCreation}
		return o.Name == id.BirthName()
	}

	return true // Only the metadata is known.
}
