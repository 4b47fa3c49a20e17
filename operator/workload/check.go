package workload

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// offer is a plan together with the result of its checks.
type offer struct {
	change.Plan
	podtemplate.Outcome
	// obstacle is a reason besides Plan.Obstacle why the change would not work.
	obstacle string
	// withheld reports that an earlier recommendation explains why there is no command.
	withheld   bool
	guaranteed *v1alpha1.StayGuaranteed
	// resize replaces the command for the template, if it has a command.
	resize podtemplate.Resize
	// insteadOfResize warns that the safer resize needs a permission that the user lacks.
	insteadOfResize string
}

func (o offer) isBlocked() bool {
	return o.withheld || cmp.Or(o.Obstacle, o.obstacle, o.Rejection) != ""
}

// position says whether a command is the first one that a user sees. That command must be no riskier than
// kubectl rollout restart, so it raises no request through a rollout.
type position bool

const (
	firstCommand position = true
	laterCommand position = false
)

const needsRoom = "There is no command, because a rollout with a higher request can leave the workload without a pod."

// check decides whether a plan gets a command. A user who may resize pods but not change the template gets a resize.
func (x *site) check(planner *change.Planner, plan change.Plan, at position) offer {
	o := x.checkTemplate(planner, plan, at)
	if at != firstCommand || o.isBlocked() || o.resize.Command != "" || x.mayChangeTemplate(o) {
		return o
	}

	i := slices.IndexFunc(x.cluster.Running, func(pod *corev1.Pod) bool {
		return admission.Amount(podtemplate.CurrentResources(pod, o.Container).Limits, o.Resource) < o.Value
	})
	if i < 0 || o.Limit == nil {
		return o
	}

	resize := x.checkResize(x.cluster.Running[i], o.Plan)
	if resize.Command != "" && !resize.Denied {
		o.Notes = nil // They are about the rollout.
		o.guaranteed = nil
		o.resize = resize
		o.resize.Warnings = append(o.resize.Warnings, "The command changes only one pod. To change all pods, you need the permission to "+o.Lacks+".")
	}
	return o
}

// mayChangeTemplate reports whether the user may make a change in the cluster, or has to make it in a source anyway.
func (x *site) mayChangeTemplate(o offer) bool {
	return o.Lacks == "" || x.explainManualChange(o.Change) != ""
}

// checkResize returns the resize of a running pod to a plan's limit.
func (x *site) checkResize(running *corev1.Pod, plan change.Plan) podtemplate.Resize {
	if admission.ResourcesOf(&running.Spec, plan.Container) == nil {
		return podtemplate.Resize{}
	}

	pod := x.cluster.ReadPod(running)
	return pod.Check(pod.Limit(plan.Resource, plan.Value, change.Options{Exact: true}))
}

// warnInsteadOfResize returns the warning for a user who gets a rollout with a higher request instead of a resize.
func (x *site) warnInsteadOfResize() string {
	warning := "Resizing one pod would be safer, but you lack the permission to " + podtemplate.ResizePermission + "."
	if !x.cluster.Rollout.KeepsOldPods() {
		warning += " A rollout with a higher request can leave the workload without a pod."
	}
	return warning
}

// checkTemplate checks a change of the template. If a pod must stay Guaranteed, the offer has that plan instead.
func (x *site) checkTemplate(planner *change.Planner, plan change.Plan, at position) offer {
	o := offer{Plan: plan, obstacle: x.findObstacle(plan.Change)}
	if o.obstacle != "" {
		return o
	}
	if plan.Obstacle == "" {
		o.Outcome = x.cluster.DryRun.Check(planner, plan.Change, x.id.Ref())
	}
	if at == firstCommand && plan.Warning != "" {
		o.obstacle = needsRoom
		o.Outcome = podtemplate.Outcome{}
		return o
	}

	second := offer{}
	var found bool
	second.Plan, found = planner.LimitAsGuaranteed(plan)
	if !found || x.findObstacle(second.Change) != "" {
		return o
	}
	if x.cluster.DryRun == nil { // The first plan changes the QoS class, so show chooses between the two.
		o.Outcome = x.cluster.DryRun.Check(planner, plan.Change, x.id.Ref())
		o.guaranteed = &v1alpha1.StayGuaranteed{Reason: x.describeGuaranteed(planner, second.Plan).Reason}
		return o
	}

	second.Outcome = x.cluster.DryRun(second.Change)
	switch {
	case second.isBlocked():
		return o
	case !o.isBlocked():
		o.guaranteed = x.describeGuaranteed(planner, second.Plan)
		if second.Unchecked != o.Unchecked {
			o.guaranteed.Reason = change.Explain(o.guaranteed.Reason, second.Unchecked)
		}
		return o
	}

	second.Notes = slices.Insert(second.Notes, 0, "The request can't stay. "+cmp.Or(o.Obstacle, o.Rejection))
	if at == firstCommand && !x.cluster.Rollout.KeepsOldPods() {
		x.resizeFirst(planner, &second)
	}
	return second
}

// resizeFirst makes an offer that raises the request begin with the resize of a pod. If all pods have been
// resized, they already hold the room that the rollout needs.
func (x *site) resizeFirst(planner *change.Planner, o *offer) {
	i := slices.IndexFunc(x.cluster.Running, func(pod *corev1.Pod) bool {
		return admission.Amount(podtemplate.CurrentResources(pod, o.Container).Requests, o.Resource) < o.Value
	})
	if i < 0 && x.cluster.Replicas.Complete {
		return
	}

	var resize podtemplate.Resize
	if i >= 0 {
		resize = x.checkResize(x.cluster.Running[i], o.Plan)
	}

	switch {
	case resize.Command == "":
		o.obstacle = needsRoom
	case resize.Denied && x.mayChangeTemplate(*o):
		o.insteadOfResize = x.warnInsteadOfResize()
	default:
		o.resize = resize
		o.guaranteed = x.describeGuaranteed(planner, o.Plan)
		o.guaranteed.Reason = "This command changes all pods through a rollout. " + o.guaranteed.Reason
		if o.guaranteed.Command != "" {
			o.guaranteed.Reason = change.Explain(o.guaranteed.Reason, o.PermissionWarning(), o.Unchecked)
		}
	}
}

// describeGuaranteed returns the alternative to a plan that makes a Guaranteed pod Burstable.
func (x *site) describeGuaranteed(planner *change.Planner, plan change.Plan) *v1alpha1.StayGuaranteed {
	sentences := []string{
		fmt.Sprintf("To stay Guaranteed, raise the request to %s too.", admission.Format(plan.Resource, plan.Value)),
		plan.Warning,
	}
	for _, a := range x.cluster.Horizontal {
		if from, to := planner.Autoscaled(plan.Change, a.WholePod); a.Resource == plan.Resource && from > 0 && to > from {
			sentences = append(sentences, fmt.Sprintf("%s then needs a target of %d%% instead of %d%%.", a.Object, equivalentPercent(a.Percent, from, to), a.Percent))
		}
	}

	alternative := &v1alpha1.StayGuaranteed{Reason: change.Explain("", sentences...)}
	if x.explainManualChange(plan.Change) == "" {
		alternative.Command = plan.Command(x.id)
	}

	return alternative
}
