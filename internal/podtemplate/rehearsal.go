package podtemplate

import (
	"cmp"
	"context"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

// rehearsal makes the two dry runs of a change of a template: the command's patch of the workload, and the
// controller's creation of the next pod.
type rehearsal struct {
	api      client.Client
	workload Workload
	object   *unstructured.Unstructured
	template corev1.PodTemplateSpec
	existing []corev1.Pod // the newest first
}

const objectsToDryRun = " The dry run fails without the change too. If the policy applies only to you, add --no-dry-run."

func (r rehearsal) run(ctx context.Context, changes []change.Change) Outcome {
	template, ofPatch := r.checkPatch(ctx, changes)
	if ofPatch.Rejection != "" {
		return ofPatch
	}

	outcome := r.checkPod(ctx, template, changes)
	if outcome.Rejection == "" {
		outcome.Unchecked = cmp.Or(outcome.Unchecked, ofPatch.Unchecked)
		outcome.Lacks = ofPatch.Lacks
	}
	return outcome
}

// checkPatch submits the change of the workload. It returns the resulting template, which a webhook may have changed.
func (r rehearsal) checkPatch(ctx context.Context, changes []change.Change) (corev1.PodTemplateSpec, Outcome) {
	kind := r.object.GetKind()
	template := r.template
	template.Spec = *change.ApplyAll(&r.template.Spec, changes)
	if !(change.Workload{Kind: kind}).Patchable() {
		return template, Outcome{}
	}

	stored, err := r.patch(ctx, template)
	if err == nil {
		return stored, Outcome{}
	}

	permission := "patch " + strings.ToLower(kind) + "s"
	outcome := outcomeOf(err, permission)
	if isDenied(err) {
		outcome.Lacks = permission
	}
	if outcome.Rejection == "" || !r.workload.Manager.HasSource() {
		return template, outcome
	}

	// A tool makes the real change, and a policy may let only that tool write to the workload.
	if _, err := r.patch(ctx, r.template); err != nil {
		return template, Outcome{Unchecked: NotChecked("the API server rejects your dry run even without the change")}
	}
	return template, outcome
}

// patch returns the template that the API server would store.
func (r rehearsal) patch(ctx context.Context, template corev1.PodTemplateSpec) (stored corev1.PodTemplateSpec, _ error) {
	kind := r.object.GetKind()
	patch, err := change.TemplatePatch(kind, &r.template.Spec, &template.Spec)
	if err != nil {
		return stored, err
	}

	result := &unstructured.Unstructured{}
	result.SetGroupVersionKind(r.object.GroupVersionKind())
	result.SetNamespace(r.object.GetNamespace())
	result.SetName(r.object.GetName())
	if err := r.api.Patch(ctx, result, client.RawPatch(types.StrategicMergePatchType, patch), client.DryRunAll); err != nil {
		return stored, err
	}

	if !decodeField(result, &stored, change.TemplatePath(kind)...) {
		return template, nil
	}
	return stored, nil
}

// checkPod submits a pod from the changed template.
func (r rehearsal) checkPod(ctx context.Context, template corev1.PodTemplateSpec, changes []change.Change) Outcome {
	target := r.workload.Target
	before, planned := change.NewPlanner(*target).Specs(changes...)

	pod := r.newPod(template)
	err := r.api.Create(ctx, pod, client.DryRunAll)
	if err == nil {
		return r.checkAdmitted(ctx, before, planned, &pod.Spec, changes)
	}

	// The rejection hides the webhooks' changes and all later quotas.
	if excess, isExcess := admission.ParseExcess(err.Error()); isExcess && target.Cluster.Explains(excess, before, planned, target.Pods) {
		return Outcome{Unchecked: NotChecked("ResourceQuota " + excess.Quota + " has room for a new pod only after an old pod has ended")}
	}

	outcome := outcomeOf(err, "create pods")
	isAboutQuota := strings.Contains(outcome.Rejection, "quota") // No quota applies only to the user.
	if outcome.Rejection != "" && !isAboutQuota && r.api.Create(ctx, r.newPod(r.template), client.DryRunAll) != nil {
		outcome.Rejection += objectsToDryRun
	}
	return outcome
}

// checkAdmitted compares the admitted pod with the plan, because defaults and webhooks can derive other values from
// the new values.
func (r rehearsal) checkAdmitted(ctx context.Context, before, planned, admitted *corev1.PodSpec, changes []change.Change) Outcome {
	w := r.workload
	if len(w.Vertical) > 0 { // The autoscaler's webhook sets other values anyway.
		return Outcome{}
	}
	if outcome := checkLimits(admitted, changes); outcome.Rejection != "" {
		return outcome
	}

	for _, name := range admission.Resources() {
		request := func(spec *corev1.PodSpec) int64 { return admission.Amount(admission.Requests(spec), name) }
		if request(admitted) <= request(planned) {
			continue
		}

		// The plan can lack what webhooks add to every pod, such as a sidecar.
		alwaysAdded := max(0, request(r.findPresentSpec(ctx, before))-request(before))
		if request(admitted) > request(planned)+alwaysAdded {
			return Outcome{Rejection: "The API server would raise the pod's request too. " + change.NeedsRoom(name, request(admitted))}
		}
	}

	// The quotas have admitted only one pod of the rollout.
	cluster := w.Target.Cluster
	if cluster.SpendsQuota(planned, admitted) {
		return Outcome{Rejection: cluster.Admit(before, admitted, w.Target.Pods)}
	}
	return Outcome{}
}

// findPresentSpec returns the spec of a pod without the change, or else the expected spec.
func (r rehearsal) findPresentSpec(ctx context.Context, expected *corev1.PodSpec) *corev1.PodSpec {
	if running := r.workload.Running; len(running) > 0 {
		return &running[0].Spec
	}

	pod := r.newPod(r.template)
	if r.api.Create(ctx, pod, client.DryRunAll) != nil {
		return expected
	}
	return &pod.Spec
}

// newPod returns the pod that the workload's controller would create from a template.
func (r rehearsal) newPod(template corev1.PodTemplateSpec) *corev1.Pod {
	template = *template.DeepCopy()
	name := r.object.GetName()

	pod := &corev1.Pod{Spec: template.Spec}
	pod.Namespace = r.object.GetNamespace()
	pod.GenerateName = name + "-"
	pod.Labels = template.Labels
	pod.Annotations = template.Annotations
	pod.OwnerReferences = []metav1.OwnerReference{r.ownerOfPods()}

	var statefulSet appsv1.StatefulSetSpec
	decodeField(r.object, &statefulSet, "spec")
	for _, claim := range statefulSet.VolumeClaimTemplates { // A claim replaces a volume with the same name.
		source := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + name + "-0"}
		pod.Spec.Volumes = slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == claim.Name })
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: claim.Name, PersistentVolumeClaim: source})
	}

	return pod
}

// ownerOfPods returns the owner of an existing pod, or an owner of the same kind, because policies often treat
// bare pods differently.
func (r rehearsal) ownerOfPods() metav1.OwnerReference {
	if len(r.existing) > 0 {
		if ref := metav1.GetControllerOf(&r.existing[0]); ref != nil {
			ref.BlockOwnerDeletion = nil // Setting it can need a permission on the owner.
			return *ref
		}
	}

	ref := *r.workload.Reference
	ref.Controller = new(true)
	switch ref.Kind {
	case "Deployment", "Rollout":
		ref.APIVersion = "apps/v1"
		ref.Kind = "ReplicaSet"
	case "CronJob":
		ref.Kind = "Job"
	}
	return ref
}
