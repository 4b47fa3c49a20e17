package finding

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// HasResizeCommand reports whether a finding has a command that resizes its pod.
func HasResizeCommand(w *v1alpha1.KernelWhisper) bool {
	r := v1alpha1.ForCPULimit(w.Status.Recommendations)
	return r != nil && r.Command != "" && w.Spec.CgroupPath == ""
}

// WithholdResizeCommand removes a resize command that could not be checked, and explains why.
// HasResizeCommand must be true for w.
func WithholdResizeCommand(w *v1alpha1.KernelWhisper, why error) {
	withholdCommand(v1alpha1.ForCPULimit(w.Status.Recommendations), change.Unchecked(why))
}

// CheckResizeCommand adjusts or removes a recommendation's resize command if the cluster would reject it.
// The check is needed because the evidence covers only the container, whereas the pod and its
// namespace also restrict a resize. The function is idempotent.
func CheckResizeCommand(r *v1alpha1.Recommendation, pod podtemplate.Resizable) {
	want, ok := r.Decision()
	if !ok {
		return
	}

	present, _ := pod.Present(corev1.ResourceCPU)
	if r.Action != advice.DecreaseCPULimits && present >= want.Millicores {
		withholdCommand(r, "The pod already has a CPU limit of "+admission.Format(corev1.ResourceCPU, present)+".")
		return
	}

	plan := pod.Limit(corev1.ResourceCPU, want.Millicores, change.Options{Exact: true})
	resize := pod.Check(plan)
	r.Referral = resize.Referral
	if resize.Command == "" {
		withholdCommand(r, resize.Warnings[0])
		return
	}

	if plan.Value != want.Millicores {
		want.Millicores = plan.Value
		r.SetDecision(want)
		r.Predicted = nil // The prediction was for the original value.
	}

	if plan.Value > present && pod.KeepsRequests(plan.Change) {
		plan.Notes = append(plan.Notes, change.ReservesNothing)
	}
	if r.Effect == "" { // An effect shows that an earlier check has already added the notes.
		r.Reason = change.Explain(r.Reason, plan.Notes...)
		for _, warning := range resize.Warnings {
			AddWarning(r, warning)
		}
	}

	r.Command = resize.Command
	r.Effect = resize.Effect
}

// withholdCommand removes a recommendation's command, and adds the reason as a warning.
func withholdCommand(r *v1alpha1.Recommendation, why string) {
	r.Command = ""
	r.Effect = ""
	AddWarning(r, why)
}

// AddWarning adds a warning to r.Reason and r.Warnings. r.Explanation keeps the reason without warnings.
func AddWarning(r *v1alpha1.Recommendation, warning string) {
	if warning == "" {
		return
	}
	r.Explanation = cmp.Or(r.Explanation, r.Reason)
	r.Reason = change.Explain(r.Reason, warning)
	r.Warn(warning)
}

// KeepMemoryRequest removes a recommendation that would lower the container's memory request,
// because a container under memory pressure uses less memory than it needs.
func KeepMemoryRequest(w *v1alpha1.KernelWhisper, pod *corev1.Pod) {
	c := admission.Container(&pod.Spec, w.Spec.ContainerName)
	if c == nil || w.Spec.SignalType != event.TypeMemoryPressure {
		return
	}
	w.Status.Recommendations = slices.DeleteFunc(w.Status.Recommendations, func(r v1alpha1.Recommendation) bool {
		q, err := resource.ParseQuantity(r.SuggestedValue)
		return r.Action == advice.ReviewResourceRequests && err == nil && q.Cmp(*c.Resources.Requests.Memory()) < 0
	})
}
