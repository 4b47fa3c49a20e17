package workload

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Effect describes what happens when a user runs a recommendation's command. It returns "" if there is no command.
func Effect(r v1alpha1.Recommendation) string {
	if r.Command == "" {
		return ""
	}
	return r.Effect
}

// site is a workload whose pod template is to be changed.
type site struct {
	id      change.Workload
	cluster podtemplate.Workload
}

// completeRecommendation writes the text and the command of an offer into r.
func (x *site) completeRecommendation(r *v1alpha1.Recommendation, o offer) {
	r.StayGuaranteed = o.guaranteed
	manualSteps := x.explainManualChange(o.Change)
	if o.resize.Command != "" {
		r.Command = o.resize.Command
		r.Effect = o.resize.Effect
		if manualSteps != "" {
			o.resize.Warnings = append(o.resize.Warnings, "The resize lasts only until the pod is replaced. "+manualSteps)
		}
		addWarnings(r, o.Notes, o.resize.Warnings...)
		return
	}

	if manualSteps != "" { // There is no command that could be uncertain.
		o.Referral = ""
		o.Unchecked = ""
		o.Lacks = ""
	}
	if !o.isBlocked() && o.Referral == "" && manualSteps == "" {
		r.Command = o.Command(x.id)
		r.Effect = o.Summary + " " + x.cluster.Rollout.Describe()
		if x.cluster.HasManifest {
			r.Effect += " Change the manifest too, or the next kubectl apply may revert the change."
		}
	}

	r.Referral = o.Referral
	addWarnings(r, o.Notes, o.Obstacle, o.obstacle, o.Rejection, o.Referral, manualSteps, o.insteadOfResize, o.Warning,
		x.cluster.Drift.MemoryWarning(o.Change), x.cluster.Rollout.Warning(), o.PermissionWarning(), o.Unchecked)
}

// addWarnings completes the texts of r. The reason has the whole text. The explanation omits the parts that have
// their own fields.
func addWarnings(r *v1alpha1.Recommendation, notes []string, warnings ...string) {
	repeated := slices.Concat([]string{r.Warnings}, warnings, []string{SourceSentence(*r)})
	r.Warn(warnings...)

	if r.Warnings != "" || r.SourceCommand != "" {
		r.Explanation = change.Explain(r.Reason, slices.Compact(slices.Clone(notes))...)
	}
	r.Reason = change.Explain(r.Reason, slices.Compact(slices.Concat(notes, repeated))...)
}

// SourceSentence returns the sentence with which a recommendation's reason repeats its SourceCommand, or "".
func SourceSentence(r v1alpha1.Recommendation) string {
	if r.SourceCommand == "" {
		return ""
	}
	return "In a checkout of the source, " + printable.Code(r.SourceCommand) + " finds the value and prints the diff."
}

// addCPULimit adds the recommendation of the CPU limit, and the patch. If there is an obstacle, it sets
// x.blocked, so that the later recommendations get no command either.
func (x *recommender) addCPULimit(r v1alpha1.Recommendation, o offer, warning string) {
	st := &x.whisper.Status
	m := x.findManager(o.Change)
	if m.Tool != "" {
		st.ManagedBy = &v1alpha1.Manager{Tool: string(m.Tool), Kind: m.Kind, Namespace: m.Namespace, Name: m.Name}
		x.cluster.Manager = m // The changes that go with the limit belong in the same source.
	}

	x.blocked = o.isBlocked()
	if !x.blocked && o.Referral == "" {
		st.Patch = x.formatPatch(o, m)
	}

	if m.HasSource() && !x.blocked && !o.PodLevel() {
		var flags []string
		if o.Warning != "" {
			flags = []string{"--no-keep-request"}
		} else if o.guaranteed != nil {
			o.guaranteed.Reason += " To choose this, add --no-keep-request."
		}
		r.SourceCommand = x.fixCommand(m, o.Container, flags...)
	}

	if x.raisesOnlyLimit(o.Plan) {
		o.Notes = append(o.Notes, change.ReservesNothing)
	}

	r.Warn(warning)
	o.Notes = append(o.Notes, x.cluster.Drift.Note(o.Change))
	x.addRecommendation(r, o)
}

// formatPatch returns the patch of an offer, or "" if there is no patch. A workload that a controller generates gets no
// patch, because the change belongs in its owner.
func (x *recommender) formatPatch(o offer, m owner.Manager) string {
	plan := o.Plan
	patch := plan.Patch(x.id)
	if patch == "" || m.Tool == owner.Controller {
		return ""
	}

	if o.Unchecked != "" {
		patch = "# " + o.Unchecked + "\n" + patch
	}
	if plan.Warning != "" {
		patch = "# " + plan.Warning + "\n" + patch
	}
	if x.planner.BecomesBurstable(plan.Change) {
		patch = "# The request stays, so the pod becomes Burstable.\n" + patch
	}
	if m.HasSource() {
		patch = fmt.Sprintf("# Managed by %s. Make this change in the source, not in the cluster.\n%s", m, patch)
	}

	return patch
}

// raisesOnlyLimit reports whether a plan is known to raise the CPU limit without reserving more CPU.
func (x *recommender) raisesOnlyLimit(plan change.Plan) bool {
	knowsRequests := x.template.read != nil && x.template.read.Target != nil
	if !knowsRequests || x.blocked || !x.raisesLimit(plan.Value) {
		return false
	}
	if x.planner.BecomesBurstable(plan.Change) { // The plan's own note says that the request stays.
		return false
	}

	// A missing request follows the limit. The command writes that request, but a change by hand may not.
	mayFollowLimit := plan.Request != nil && x.explainManualChange(plan.Change) != ""

	return !mayFollowLimit && x.planner.KeepsRequests(plan.Change)
}

// addRequestOrMemoryLimit adds a recommendation for a request or a memory limit. It adds nothing and returns false
// if the plan keeps the current value, or if Kubernetes would reject a decrease. A rejected
// decrease needs no action.
func (x *recommender) addRequestOrMemoryLimit(action, reason string, plan change.Plan, present int64) bool {
	rejectedDecrease := plan.Value < present && plan.Obstacle != ""
	if plan.Value == present || rejectedDecrease {
		return false
	}
	if plan.Capped {
		reason = limit.CappedReason
	}

	o := offer{Plan: plan, withheld: true}
	if !x.blocked { // Otherwise, the recommendation for the CPU limit already explains the obstacle.
		o = x.check(x.planner, plan, x.nextPosition())
	}
	if x.referral != "" { // A command that raises a request must not become the first.
		o.Referral = x.referral
	}

	x.addRecommendation(v1alpha1.Recommendation{
		Action:         action,
		SuggestedValue: admission.Format(plan.Resource, plan.Value),
		Confidence:     "medium",
		Reason:         reason,
	}, o)
	return true
}

// nextPosition returns the position of the next command. The CPU limit always comes first, if it is recommended.
func (x *recommender) nextPosition() position {
	if v1alpha1.ForCPULimit(x.whisper.Status.Recommendations) == nil {
		return firstCommand
	}
	return laterCommand
}

// addRecommendation completes a recommendation and stores it. Later plans take its plan into account.
func (x *recommender) addRecommendation(r v1alpha1.Recommendation, o offer) {
	x.completeRecommendation(&r, o)
	x.planner.Offer(o.Plan)
	x.whisper.Status.Recommendations = append(x.whisper.Status.Recommendations, r)
	x.referral = cmp.Or(x.referral, o.Referral)
}

// findManager returns the tool that manages the workload. If no tool manages the whole workload, it
// returns the tool that manages one of the changed fields.
func (x *site) findManager(c change.Change) owner.Manager {
	m := x.cluster.Manager
	for _, path := range c.Paths(x.id.Kind) {
		m = cmp.Or(m, owner.ApplierOf(x.cluster.ManagedFields, path...))
	}
	return sanitizeManager(m)
}

// sanitizeManager sanitizes a manager for display, because annotations can have any
// content and length.
func sanitizeManager(m owner.Manager) owner.Manager {
	clean := func(s string) string { return event.Truncate(printable.Line(s), 128) }
	return owner.Manager{Tool: m.Tool, Kind: clean(m.Kind), Namespace: clean(m.Namespace), Name: clean(m.Name)}
}

// findObstacle returns why a change of the template would have no effect, regardless of where the
// change is made. It returns "" if the change would work.
func (x *site) findObstacle(c change.Change) string {
	id := x.id
	if x.cluster.Lacks && c.Container == "" {
		return fmt.Sprintf("The template of %s %s has no pod-level CPU limit, so a webhook sets that limit, or Kubernetes derives it from the containers' limits.", id.Kind, id.Name)
	}
	if x.cluster.Lacks {
		return fmt.Sprintf("The template of %s %s has no container %s, so the container was either injected by a webhook or renamed.%s", id.Kind, id.Name, c.Container, injectionHint(c.Container))
	}

	for _, v := range x.cluster.Vertical {
		if v.Resource == c.Resource && v.Limits {
			return fmt.Sprintf("VerticalPodAutoscaler %s scales the limit with the request, so it would override this limit. First set its controlledValues to RequestsOnly.", v.Name)
		}
	}

	if x.cluster.Unknown != nil && id.Patchable() {
		return change.Unchecked(x.cluster.Unknown)
	}

	return x.cluster.Drift.Obstacle(c)
}

// explainManualChange returns instructions for making a change by hand, if a command would not be safe. It
// returns "" if a command is safe.
func (x *site) explainManualChange(c change.Change) string {
	id := x.id
	m := x.findManager(c)
	name := id.Kind + " " + id.Name
	switch {
	case m.IsProvider():
		return name + " is an add-on. The cluster's provider sets its resources, and reverts a direct change. Use the provider's settings for this add-on, or ask its support."
	case m.Tool == owner.Controller && x.cluster.MayHaveOwner:
		return fmt.Sprintf("%s is generated from %s. Make the change in that object. If that object has an owner, change the owner instead.", name, m)
	case x.cluster.OwnersManager.HasSource():
		return fmt.Sprintf("%s is generated from %s, which is managed by %s. Make the change in its source.", name, m, sanitizeManager(x.cluster.OwnersManager))
	case m.Tool == owner.Controller:
		return fmt.Sprintf("%s is generated from %s. Make the change there.", name, m)
	case m.Tool == owner.Helm:
		return fmt.Sprintf("%s is managed by %s. Make the change in the release's values, because the next helm upgrade would fail on a direct change or revert it.", name, m)
	case m.HasSource():
		return fmt.Sprintf("%s is managed by %s. Make the change in its source, because the next apply would fail on a direct change or revert it.", name, m)
	case id.Kind == "Job" && !id.Custom:
		return fmt.Sprintf("The template of %s is immutable. Make the change where the Job is created.", name)
	case !id.Patchable():
		return fmt.Sprintf("kubectl can't set the resources of %s. Make the change in its manifest. If the workload has an owner, change the owner instead.", name)
	case c.PodLevel():
		return "There is no command that changes a container together with pod-level resources, so make the whole change in the manifest."
	}

	return ""
}

// fixCommand returns the command that makes a change in a checkout of the workload's source. The words in
// capitals are placeholders that the user replaces.
func (x *site) fixCommand(m owner.Manager, container string, flags ...string) string {
	words := []string{"kubectl", "gossip", "fix", x.id.Ref().String(), "-n", x.id.Namespace}
	if container != "" {
		words = append(words, "-c", container)
	}
	words = append(words, flags...)

	switch {
	case m.Tool == owner.Helm:
		release := m.Name
		if len(validation.IsDNS1123Subdomain(release)) > 0 { // The name comes from an annotation, so Helm may not accept it.
			release = "RELEASE"
		}
		words = append(words, "--", "helm", "template", release, "CHART", "-f", "VALUES")
	case m.Kind == "HelmRelease" && len(validation.IsDNS1123Subdomain(m.Name)) == 0:
		words = append(words, "--release", m.Name, "PATH")
	default:
		words = append(words, "PATH")
	}

	return printable.Command(words...)
}

// injectionHint explains how to set the CPU limit of a container that a known webhook injects. It
// returns "" for other containers.
func injectionHint(container string) string {
	const set = " Set its limit with the pod annotation "
	switch container {
	case "istio-proxy":
		return set + "sidecar.istio.io/proxyCPULimit. Also set the annotations for its requests and memory, because setting one annotation disables the defaults of the others."
	case "linkerd-proxy":
		return set + "config.linkerd.io/proxy-cpu-limit."
	case "daprd":
		return set + "dapr.io/sidecar-cpu-limit."
	}
	return ""
}
