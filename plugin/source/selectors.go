package source

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// findingSelectors returns selectors for the findings that may concern the target. A pod, a ReplicaSet or a Job
// can belong to a workload with any name, so all findings may concern such a target. The findings of Rollouts
// have no label, so they are always selected. There are two selectors, because a single selector cannot express
// "or".
func (t Target) findingSelectors() []labels.Selector {
	kind, builtin := BuiltinKind(t.Kind)
	own := owner.NewRef("", kind.Kind, t.Name)
	flaggersCopy := owner.NewRef("", kind.Kind, t.Name+"-primary")
	values := []string{own.IndexValue(), flaggersCopy.IndexValue()}

	unlabeled, unlabeledErr := labels.NewRequirement(owner.IndexLabel, selection.DoesNotExist, nil)
	labeled, labeledErr := labels.NewRequirement(owner.IndexLabel, selection.In, values)
	mayHaveOwner := builtin && !own.IsRecurring()
	if mayHaveOwner || unlabeledErr != nil || labeledErr != nil {
		return []labels.Selector{labels.Everything()}
	}

	return []labels.Selector{labels.NewSelector().Add(*unlabeled), labels.NewSelector().Add(*labeled)}
}

// selectorOf returns the selector of a workload's pods and revisions. If the workload has none, or
// can't be read, the result selects everything.
func (c *Cluster) selectorOf(ctx context.Context, namespace, typeName, name string) labels.Selector {
	kind, builtin := BuiltinKind(typeName)
	if !builtin || namespace == "" {
		return labels.Everything()
	}

	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind.GroupVersionKind())
	if err := c.API.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, object); err != nil {
		return labels.Everything()
	}

	fields, _, _ := unstructured.NestedMap(object.Object, "spec", "selector")
	var written metav1.LabelSelector
	decodeErr := runtime.DefaultUnstructuredConverter.FromUnstructured(fields, &written)
	selector, err := metav1.LabelSelectorAsSelector(&written)
	if decodeErr != nil || err != nil {
		return labels.Everything()
	}

	return selector
}
