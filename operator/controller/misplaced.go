package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/sensitive"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// annotation is an annotation for workloads and namespaces.
type annotation struct {
	key string
	// resembles reports whether a text contains the key, or a misspelling of it.
	resembles func(text string) bool
}

func budgetAnnotation() annotation { return annotation{BudgetAnnotation, resemblesBudget} }

func sensitivityAnnotation() annotation {
	return annotation{sensitive.Annotation, resemblesSensitivity}
}

// findMisplaced returns a warning if a user likely meant to set an annotation on an object that lacks it.
func (b *budgets) findMisplaced(ctx context.Context, a annotation, object corev1.ObjectReference, m *metav1.ObjectMeta) string {
	if key := a.findKey(m.Annotations); key != "" {
		return fmt.Sprintf("the annotation %q is ignored; check its spelling", key)
	}
	if a.findKey(m.Labels) != "" {
		return "a label is ignored; use an annotation"
	}

	// The managed fields name all keys in the template, so only few objects need to be read whole. A
	// generated Job only repeats the template of its owner.
	mentioned := slices.ContainsFunc(m.ManagedFields, func(f metav1.ManagedFieldsEntry) bool {
		return f.FieldsV1 != nil && a.resembles(string(f.FieldsV1.GetRawBytes()))
	})
	isGeneratedJob := object.Kind == "Job" && metav1.GetControllerOfNoCopy(m) != nil
	if mentioned && !isGeneratedJob && b.templateHas(ctx, a, object) {
		return "the annotation is ignored in a template; annotate the " + object.Kind + " itself, or its namespace"
	}

	return ""
}

// templateHas reports whether a workload's pod template or job template has an annotation that resembles a.
func (b *budgets) templateHas(ctx context.Context, a annotation, object corev1.ObjectReference) bool {
	u := &unstructured.Unstructured{}
	u.SetGroupVersionKind(object.GroupVersionKind())
	if b.api.Get(ctx, client.ObjectKey{Namespace: object.Namespace, Name: object.Name}, u) != nil {
		return false // The next listing tries again.
	}

	templatePaths := [][]string{change.TemplatePath(object.Kind), {"spec", "jobTemplate"}}
	return slices.ContainsFunc(templatePaths, func(path []string) bool {
		annotations, _, _ := unstructured.NestedStringMap(u.Object, append(path, "metadata", "annotations")...)
		return a.findKey(annotations) != ""
	})
}

// warnAboutPodAnnotations warns about a workload's annotations on a newly throttled pod. It covers bare pods and
// custom kinds, whose templates the operator does not read.
func (r *reconciler) warnAboutPodAnnotations(ctx context.Context, w *v1alpha1.KernelWhisper) {
	isNew := w.Status.Phase == v1alpha1.Active && w.Status.Occurrences == 1
	hasReadableOwner := budgetKinds()[owner.CanonicalKind(w.Ref().Kind)] != ""
	if !isNew || hasReadableOwner || w.Spec.Workload == "" || w.Spec.SignalType != event.TypeCPUThrottle {
		return
	}

	pod := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}}
	if r.api.Get(ctx, client.ObjectKey{Namespace: w.Namespace, Name: w.Spec.PodName}, pod) != nil {
		return
	}

	object := referenceTo("v1", "Pod", &pod.ObjectMeta)
	for _, a := range []annotation{budgetAnnotation(), sensitivityAnnotation()} {
		if a.findKey(pod.Annotations) != "" {
			r.Recorder.BadAnnotation(ctx, object, a.key, "the annotation is ignored on a pod; annotate the namespace")
		}
	}
}

// findKey returns a key that is the annotation's key or resembles it, or "".
func (a annotation) findKey(values map[string]string) string {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if a.resembles(key) {
			return key
		}
	}
	return ""
}

// resemblesSensitivity needs the project's name, because other tools have keys about latency too.
func resemblesSensitivity(text string) bool {
	text = strings.ToLower(text)
	return strings.Contains(text, "gossip") && (strings.Contains(text, "latency") || strings.Contains(text, "sensitiv"))
}

// resemblesBudget reports whether a text contains two of the three words of BudgetAnnotation.
func resemblesBudget(text string) bool {
	text = strings.ToLower(text)
	found := 0
	for _, word := range []string{"gossip", "throttl", "budget"} {
		if strings.Contains(text, word) {
			found++
		}
	}
	return found >= 2
}
