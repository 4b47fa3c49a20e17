package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// Effect describes what happens when a user runs a recommendation's command. It returns "" if that
// is unknown.
func Effect(r v1alpha1.Recommendation) string {
	switch {
	case r.Command == "":
		return ""
	case r.Effect == "" && strings.HasPrefix(r.Command, "kubectl set resources "): // Earlier releases stored no effect.
		return "The pods are replaced according to the workload's update strategy."
	}
	return r.Effect
}

// addMain adds the recommendation of the CPU limit, and the patch.
func (x *recommender) addMain(r v1alpha1.Recommendation, plan change.Plan) {
	st, m := &x.whisper.Status, x.manager(plan.Change)
	if m.Tool != "" {
		st.ManagedBy = &v1alpha1.Manager{Tool: string(m.Tool), Kind: m.Kind, Namespace: m.Namespace, Name: m.Name}
	}
	x.blocked = plan.Obstacle != "" || x.obstacle(plan.Change) != ""
	if !x.blocked && m.Tool != owner.Controller {
		st.Patch = plan.Patch(x.id())
		if st.Patch != "" && m.HasSource() {
			st.Patch = fmt.Sprintf("# Managed by %s. Make this change in the source, not in the cluster.\n%s", m, st.Patch)
		}
	}
	x.add(r, plan, true)
}

// addOther adds a recommendation for a request or a memory limit. It adds nothing and returns false
// if the plan keeps the current value, or if Kubernetes would reject a decrease. A rejected
// decrease needs no action.
func (x *recommender) addOther(action, reason string, plan change.Plan, present int64) bool {
	if plan.Value == present || plan.Value < present && plan.Obstacle != "" {
		return false
	}
	x.add(v1alpha1.Recommendation{Action: action, Confidence: "medium", Reason: reason}, plan, false)
	return true
}

// add completes a recommendation with its command, or with what to do instead.
func (x *recommender) add(r v1alpha1.Recommendation, plan change.Plan, main bool) {
	r.SuggestedValue = admission.Format(plan.Resource, plan.Value)
	if plan.Capped {
		r.Reason = limit.CappedReason
	}
	where := x.where(plan.Change)
	obstacle := x.obstacle(plan.Change)
	if !x.blocked && plan.Obstacle == "" && where == "" && obstacle == "" {
		r.Command, r.Effect = plan.Command(x.id()), plan.Summary+" "+x.cluster.Rollout.Describe()
		if x.cluster.HasManifest {
			r.Effect += " Change the manifest too, or the next kubectl apply may revert the change."
		}
	}
	if m := x.manager(plan.Change); main && m.HasSource() && !x.blocked && !plan.PodLevel() {
		where += " " + x.fixHint(m)
	}
	if main {
		plan.Notes = append(plan.Notes, x.driftNote(plan.Change))
	} else if x.blocked {
		obstacle = "" // The recommendation for the CPU limit already explains the obstacle.
	}
	r.Reason = change.Explain(r.Reason, slices.Compact(slices.Concat(plan.Notes, []string{plan.Obstacle, obstacle, where, x.cluster.Rollout.Warning()}))...)
	x.planner.Offer(plan)
	x.whisper.Status.Recommendations = append(x.whisper.Status.Recommendations, r)
}

func (x *recommender) id() change.Workload {
	return change.Workload{Kind: x.whisper.Spec.WorkloadKind, Namespace: x.whisper.Namespace, Name: x.whisper.Spec.WorkloadName, Custom: x.cluster.Custom}
}

// manager returns the tool that manages the workload. If no tool manages the whole workload, it
// returns the tool that manages one of the changed fields.
func (x *recommender) manager(c change.Change) owner.Manager {
	m := x.cluster.Manager
	for _, path := range c.Paths(x.id().Kind) {
		m = cmp.Or(m, owner.ApplierOf(x.cluster.ManagedFields, path...))
	}
	return cleaned(m)
}

// cleaned sanitizes a manager for display, because annotations can have any
// content and length.
func cleaned(m owner.Manager) owner.Manager {
	clean := func(s string) string { return event.Truncate(printable.Line(s), 128) }
	return owner.Manager{Tool: m.Tool, Kind: clean(m.Kind), Namespace: clean(m.Namespace), Name: clean(m.Name)}
}

// obstacle returns why a change of the template would have no effect, regardless of where the
// change is made. It returns "" if the change would work.
func (x *recommender) obstacle(c change.Change) string {
	id := x.id()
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
	return x.driftObstacle(c)
}

// where returns instructions for making a change by hand, if a command would not be safe. It
// returns "" if a command is safe.
func (x *recommender) where(c change.Change) string {
	id, m := x.id(), x.manager(c)
	name := id.Kind + " " + id.Name
	switch {
	case m.Tool == owner.Controller && x.cluster.MayHaveOwner:
		return fmt.Sprintf("%s is generated from %s. Make the change in that object. If that object has an owner, change the owner instead.", name, m)
	case x.cluster.OwnersManager.HasSource():
		return fmt.Sprintf("%s is generated from %s, which is managed by %s. Make the change in its source.", name, m, cleaned(x.cluster.OwnersManager))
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

// fixHint returns a sentence with a command that changes the CPU limit. The command runs in a
// checkout of the workload's source. It has placeholders, so it is not used as the recommendation's
// command.
func (x *recommender) fixHint(m owner.Manager) string {
	id := x.id()
	words := []string{"kubectl", "gossip", "fix", strings.ToLower(id.Kind) + "/" + id.Name, "-n", id.Namespace}
	if container := x.whisper.Spec.ContainerName; container != "" {
		words = append(words, "-c", container)
	}
	switch {
	case m.Tool == owner.Helm:
		release := m.Name
		if len(validation.IsDNS1123Subdomain(release)) > 0 { // The name comes from an annotation, so Helm may not accept it.
			release = "RELEASE"
		}
		words = append(words, "--", "helm", "template", release, "CHART", "-f", "VALUES")
	case m.Kind == "HelmRelease":
		words = append(words, "FILE", "--chart", "CHART")
	default:
		words = append(words, "PATH")
	}
	return "In a checkout of the source, " + printable.Code(printable.Command(words...)) + " finds the value and prints the diff."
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
