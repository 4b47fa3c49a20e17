package podtemplate

import (
	"context"
	"slices"
	"strings"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// flaggerSuffix ends the name of the copy that Flagger runs instead of a workload.
const flaggerSuffix = "-primary"

// flaggerSource returns the name of the object that Flagger copies an object from. The copy's owner
// is a Canary, but a Canary has neither resources nor autoscaling targets.
func flaggerSource(o metav1.Object) (name string, found bool) {
	ref := metav1.GetControllerOfNoCopy(o)
	name, isCopy := strings.CutSuffix(o.GetName(), flaggerSuffix)
	ownedByCanary := ref != nil && ref.Kind == "Canary" && strings.HasPrefix(ref.APIVersion, "flagger.app/")
	return name, isCopy && ownedByCanary
}

func isKnativeRevision(o metav1.Object) bool {
	ref := metav1.GetControllerOfNoCopy(o)
	return ref != nil && ref.Kind == "Revision" && strings.HasPrefix(ref.APIVersion, "serving.knative.dev/")
}

// TemplateSource returns the workload from which a workload takes its pod template, as Flagger's copy
// and a Rollout with a workloadRef do. For any other or an unreadable workload, it returns the argument.
func (r *Reader) TemplateSource(ctx context.Context, id change.Workload) change.Workload {
	mayBeCopy := id.Kind == "Rollout" || strings.HasSuffix(id.Name, flaggerSuffix)
	if !mayBeCopy || owner.APIVersion(id.Kind) == "" {
		return id
	}

	origin, _ := readCached(r, listKey{"template of " + id.Ref().String(), id.Namespace}, func() (change.Workload, time.Duration, error) {
		u, err := r.getObject(ctx, id)
		if err != nil {
			return id, failureTTL(err), err
		}

		ref := autoscalingv2.CrossVersionObjectReference{Kind: id.Kind, Name: id.Name}
		decodeField(u, &ref, "spec", "workloadRef") // overwrites ref if the field exists
		if name, found := flaggerSource(u); found {
			ref.Name = name
		}
		return change.Workload{Kind: ref.Kind, Namespace: id.Namespace, Name: ref.Name}, listTTL, nil
	})
	return origin
}

// RunningCopy returns Flagger's copy of a workload. If there is no copy, it returns the argument.
func (r *Reader) RunningCopy(ctx context.Context, id change.Workload) change.Workload {
	primary := id
	primary.Name += flaggerSuffix
	if r.TemplateSource(ctx, primary) == id {
		return primary
	}
	return id
}

// owners holds what the metadata of a workload or its pods says about the workload's owners.
type owners struct {
	manager    owner.Manager
	references []metav1.OwnerReference
}

// followOwners returns the direct and indirect owners of a workload, as far as the owners can be read.
func (r *Reader) followOwners(ctx context.Context, namespace string, known owners) []change.Workload {
	const maxOwners = 8 // Owner references can form a cycle.

	var all []change.Workload
	if m := known.manager; m.Tool == owner.Controller {
		all = append(all, change.Workload{Kind: m.Kind, Name: m.Name})
	}

	refs := slices.Clone(known.references)
	for i := 0; i < len(refs) && i < maxOwners; i++ { // The list grows in the loop.
		all = append(all, change.Workload{Kind: refs[i].Kind, Name: refs[i].Name})
		refs = append(refs, r.readOwnerReferences(ctx, namespace, refs[i])...)
	}
	return all
}

// readOwnerReferences returns the owner references of an owner, or nil if the owner can't be read.
func (r *Reader) readOwnerReferences(ctx context.Context, namespace string, of metav1.OwnerReference) []metav1.OwnerReference {
	const ownersTTL = 10 * time.Minute // Owners rarely change.

	refs, _ := readCached(r, listKey{"owners of " + of.Kind + "/" + of.Name, namespace}, func() ([]metav1.OwnerReference, time.Duration, error) {
		u := &unstructured.Unstructured{}
		u.SetAPIVersion(of.APIVersion)
		u.SetKind(of.Kind)
		err := r.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: of.Name}, u)
		if err != nil && !apierrors.IsForbidden(err) {
			return nil, listTTL, err
		}
		// Reading most custom kinds is forbidden. u is then empty, and that result is cached just as long.
		return u.GetOwnerReferences(), ownersTTL, nil
	})
	return refs
}

// matchScaleTargets returns a function that reports whether an autoscaler's target controls the pods
// of a workload. The target may be the workload, an owner, or a user of the workload's template.
func (r *Reader) matchScaleTargets(ctx context.Context, id change.Workload, known owners) func(autoscalingv2.CrossVersionObjectReference) bool {
	return func(target autoscalingv2.CrossVersionObjectReference) bool {
		isTarget := func(w change.Workload) bool { return refersTo(target, w) }
		if isTarget(id) || slices.ContainsFunc(r.followOwners(ctx, id.Namespace, known), isTarget) {
			return true
		}

		// An Argo Rollout can run a Deployment's template through its workloadRef. Flagger's copy of a
		// workload needs no such check, because Flagger copies the autoscaler too.
		rollout := change.Workload{Kind: "Rollout", Namespace: id.Namespace, Name: target.Name}
		return isTarget(rollout) && id.Kind == "Deployment" && r.TemplateSource(ctx, rollout) == id
	}
}
