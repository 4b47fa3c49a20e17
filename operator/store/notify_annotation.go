package store

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"
)

// BadAnnotation records that an annotation of an object was ignored or not applied as written. The
// Event appears in kubectl describe, where the annotation's author will see it.
func (r *Recorder) BadAnnotation(ctx context.Context, object corev1.ObjectReference, annotation, problem string) {
	r.log.WarnContext(ctx, "Annotation is not applied as written", "annotation", annotation, "kind", object.Kind, "namespace", object.Namespace, "name", object.Name, "problem", problem)
	if r.events != nil && r.eventLimiter.Allow() {
		object.Namespace = cmp.Or(object.Namespace, object.Name) // An Event about a Namespace is stored in that namespace.
		r.events.Eventf(&object, nil, corev1.EventTypeWarning, "InvalidAnnotation", "Read", "%s", truncateNote(annotation+": "+problem))
	}
}
