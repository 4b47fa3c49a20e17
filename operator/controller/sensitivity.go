package controller

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/sensitive"
)

// sensitivity has the latency-sensitive namespaces, and the workloads that differ from their namespace.
type sensitivity struct {
	namespaces map[string]bool
	workloads  map[objectName]bool
}

func newSensitivity() sensitivity {
	return sensitivity{namespaces: map[string]bool{}, workloads: map[objectName]bool{}}
}

func (b *budgets) addNamespaceSensitivity(ctx context.Context, to sensitivity, m *metav1.ObjectMeta) {
	const byDefault = false
	if b.sensitivityOf(ctx, referenceTo("v1", "Namespace", m), m, byDefault) {
		to.namespaces[m.Name] = true
	}
}

// addWorkloadSensitivity must be called after all namespaces were added.
func (b *budgets) addWorkloadSensitivity(ctx context.Context, to sensitivity, object corev1.ObjectReference, m *metav1.ObjectMeta) {
	if owner.NewRef(m.Namespace, object.Kind, m.Name).IsBatch() {
		if isRequested, _ := sensitive.Parse(m.Annotations[sensitive.Annotation]); isRequested {
			b.warn(ctx, object, sensitive.Annotation, "the annotation is ignored on a "+object.Kind+", because the delay of batch work is not measured")
		}
		return
	}

	inherited := to.namespaces[m.Namespace]
	if own := b.sensitivityOf(ctx, object, m, inherited); own != inherited {
		to.workloads[objectName{m.Namespace, object.Kind, m.Name}] = own
	}
}

// sensitivityOf is like budgetOf.
func (b *budgets) sensitivityOf(ctx context.Context, object corev1.ObjectReference, m *metav1.ObjectMeta, fallback bool) bool {
	text, ok := m.Annotations[sensitive.Annotation]
	if !ok {
		b.warn(ctx, object, sensitive.Annotation, b.findMisplaced(ctx, sensitivityAnnotation(), object, m))
		return fallback
	}

	isSensitive, err := sensitive.Parse(text)
	if err != nil {
		b.warn(ctx, object, sensitive.Annotation, "the annotation is ignored because "+err.Error())
		return fallback
	}

	return isSensitive
}

// exportSensitivity replaces all series about latency sensitivity.
func (b *budgets) exportSensitivity(found sensitivity) {
	b.Metrics.SensitiveNamespaces.Reset()
	for name := range found.namespaces {
		b.Metrics.SensitiveNamespaces.WithLabelValues(name).Set(1)
	}

	b.Metrics.SensitiveWorkloads.Reset()
	for w, isSensitive := range found.workloads {
		series := b.Metrics.SensitiveWorkloads.WithLabelValues(w.namespace, w.name, w.kind) // A new series is 0.
		if isSensitive {
			series.Set(1)
		}
	}
}
