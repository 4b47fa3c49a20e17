package finding

import (
	"reflect"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// Part returns one field of an object. The field's name is "Spec" or "Status".
func Part(o client.Object, name string) any {
	return reflect.ValueOf(o).Elem().FieldByName(name).Interface()
}

// SameSpec reports whether a and b have the same spec, labels and owners.
func SameSpec(a, b client.Object) bool {
	return equality.Semantic.DeepEqual(Part(a, "Spec"), Part(b, "Spec")) &&
		equality.Semantic.DeepEqual(a.GetLabels(), b.GetLabels()) &&
		equality.Semantic.DeepEqual(a.GetOwnerReferences(), b.GetOwnerReferences())
}

// LastOfExporter returns the head of the last signal that a finding has from an exporter, or false if there is none.
func LastOfExporter(w *v1alpha1.KernelWhisper) (event.Signal, bool) {
	source := sourceOf(&w.Status, event.SourceEBPF)
	if source == nil || !IsOperators(w) {
		return event.Signal{}, false
	}

	head := event.Head{
		Type:          string(w.Spec.SignalType),
		Namespace:     w.Namespace,
		PodName:       w.Spec.PodName,
		PodUID:        w.Spec.PodUID,
		ContainerName: w.Spec.ContainerName,
		CgroupPath:    w.Spec.CgroupPath,
		NodeName:      w.Spec.NodeName,
		Timestamp:     source.ObservedAt.Time,
		Resolved:      !source.Active,
	}

	// A finding that has fallen silent must take the same event again.
	isSilent := w.Status.Reason() == v1alpha1.ReasonSilent
	return event.Signal{Head: head, Source: event.SourceEBPF, FromReport: source.FromReport}, !isSilent
}
