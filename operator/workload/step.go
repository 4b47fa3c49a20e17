package workload

import (
	"cmp"
	"fmt"
	"slices"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// WaitsForPods reports whether a finding is about a container that other pods keep from the CPU, so
// that [RequestStep] applies to it.
func WaitsForPods(w *v1alpha1.KernelWhisper) bool {
	starved := w.Spec.SignalType == event.TypeCPUStarvation
	restartedByNeighbor := w.Spec.SignalType == event.TypeContainerRestart &&
		advice.RestartCause(w.Spec.Evidence.Values) == advice.RestartByNeighbour

	if !starved && !restartedByNeighbor {
		return false
	}

	isPodContainer := w.Spec.CgroupPath == "" && w.Spec.ContainerName != ""
	if w.Status.Phase != v1alpha1.Active || w.Spec.Unverified || !isPodContainer {
		return false
	}

	f := advice.OfWhisper(w)
	isHarmless := evidence.DecodeCPUWait(w.Spec.Evidence.Values).Harmless == evidence.Yes

	return !isHarmless && f.Waiting().Remedy() == cause.HigherRequest
}

// WaitingPod holds what the cluster says about the pod of a finding. The pod must have the finding's
// container.
type WaitingPod struct {
	Pod      podtemplate.Resizable
	Workload change.Workload
	Cluster  podtemplate.Workload
	// BudgetOff reports that the workload accepts any throttling.
	BudgetOff bool
	// WaitingWorkloads is the number of workloads that wait for other pods on the pod's node.
	WaitingWorkloads int
}

// RequestStep returns the recommendation for a finding that satisfies [WaitsForPods]. It has the next
// CPU request to try, or the reason why there is none.
func RequestStep(w *v1alpha1.KernelWhisper, p WaitingPod) v1alpha1.Recommendation {
	f := advice.OfWhisper(w)
	causes := f.Waiting()
	container := p.describeContainer()
	next, withheld := causes.NextRequest(container)
	if withheld != cause.Offered {
		return explainWithheldRequest(withheld, container)
	}

	return p.RecommendRequest(next)
}

// RecommendRequest returns the recommendation to try a CPU request in millicores. Its command resizes the waiting
// pod, because that pod's node is likely to be full, and a rollout could then leave the workload without a pod.
// A user who may not resize pods gets that rollout with a warning.
func (p WaitingPod) RecommendRequest(next int64) v1alpha1.Recommendation {
	review := func(reason string, more ...string) v1alpha1.Recommendation {
		return v1alpha1.Recommendation{Action: advice.ReviewResourceRequests, Confidence: advice.Medium, Reason: change.Explain(reason, more...)}
	}

	_, present := p.Pod.Present(cpu)
	if applied := podtemplate.CurrentResources(p.Pod.Pod, p.Pod.Container); applied.Requests.Cpu().MilliValue() < present {
		return review("The pod's resize to a CPU request of " + admission.Format(cpu, present) + " is pending, which usually means that its node has no room. Move a pod to another node.")
	}
	if present >= next {
		return review("The pod already has a CPU request of " + admission.Format(cpu, present) + ". Check again in a few minutes whether it still waits.")
	}

	// The step is useful only if all pods can get it later. The running pod stands in for an unknown template.
	template := change.NewPlanner(change.Target{Spec: p.Pod.Spec, Container: p.Pod.Container, Pods: admission.Pods{Replicas: 1}})
	if p.Cluster.Target != nil {
		template = change.NewPlanner(*p.Cluster.Target)
	}
	if _, written := template.Present(cpu); written > present {
		return review("The pod template already has a CPU request of " + admission.Format(cpu, written) + ", but this pod does not have it yet.")
	}

	forAll := template.CPURequest(next)
	if forAll.Obstacle != "" {
		return review("A CPU request of "+admission.Format(cpu, forAll.Value)+" is not recommended yet.", forAll.Obstacle)
	}

	r := v1alpha1.Recommendation{Action: advice.RaiseCPURequest, SuggestedValue: admission.Format(cpu, forAll.Value), Confidence: advice.Medium}
	r.Reason = "The container has no request now. " + cause.RequestStepCaveat
	if present > 0 {
		r.Reason = "The request is " + admission.Format(cpu, present) + " now. " + cause.RequestStepCaveat
	}

	resize := podtemplate.Resize{Warnings: []string{p.Cluster.RequestObstacle(template, forAll.Change)}}
	if p.Cluster.Unknown != nil { // An autoscaler may exist.
		resize.Warnings[0] = change.Unchecked(p.Cluster.Unknown)
	}
	if resize.Warnings[0] == "" {
		resize = p.Pod.Check(p.Pod.CPURequest(forAll.Value))
	}
	if resize.Denied && p.Cluster.DryRun != nil {
		x := site{p.Workload, p.Cluster}
		if o := x.check(template, forAll, laterCommand); !o.isBlocked() && x.mayChangeTemplate(o) {
			o.insteadOfResize = x.warnInsteadOfResize()
			x.completeRequest(&r, o)
			return r
		}
	}
	if resize.Command != "" {
		r.Command = resize.Command
		r.Effect = resize.Effect + " If the node has no room, the pod keeps running as it is. After the waiting has ended, kubectl gossip show offers the change of the template."
	} else {
		resize.Warnings = append(resize.Warnings, forAll.Warning)
	}

	r.Referral = resize.Referral
	addWarnings(&r, nil, resize.Warnings...)
	return r
}

// KeepResizedRequest returns the recommendation to put a CPU request into the template, after a resize has given
// that request to one of the pods. It returns nil if there is no such pod.
func KeepResizedRequest(id change.Workload, cluster podtemplate.Workload) *v1alpha1.Recommendation {
	if cluster.Target == nil || cluster.Target.Container == "" || len(cluster.Vertical) > 0 {
		return nil
	}

	x := site{id, cluster}
	planner := change.NewPlanner(*cluster.Target)
	writtenLimit, written := planner.Present(cpu)
	for _, pod := range cluster.Running {
		current := podtemplate.CurrentResources(pod, planner.Container)
		request := current.Requests.Cpu().MilliValue()
		if !podtemplate.WasResized(pod) || request <= written || current.Limits.Cpu().MilliValue() != writtenLimit {
			continue
		}

		plan := planner.CPURequest(request)
		plan.Obstacle = cmp.Or(plan.Obstacle, cluster.RequestObstacle(planner, plan.Change))
		r := &v1alpha1.Recommendation{
			Action:         SetCPURequests,
			SuggestedValue: admission.Format(cpu, plan.Value),
			Confidence:     advice.Medium,
			Reason:         fmt.Sprintf("Pod %s was resized to this request, and has no finding about waiting for a CPU. Its replacement would lose the request.", pod.Name),
		}

		x.completeRequest(r, x.check(planner, plan, laterCommand))
		return r
	}

	return nil
}

// completeRequest writes the command that puts a CPU request into the template, or into its source.
func (x *site) completeRequest(r *v1alpha1.Recommendation, o offer) {
	if m := x.findManager(o.Change); m.HasSource() && !o.isBlocked() {
		r.SourceCommand = x.fixCommand(m, o.Container, "--request", r.SuggestedValue)
	}
	x.completeRecommendation(r, o)
}

// describeContainer returns the facts that decide the container's next CPU request.
func (p WaitingPod) describeContainer() cause.RequestFacts {
	c := cause.RequestFacts{
		PodRequest:       p.Pod.PodRequest(cpu),
		Guaranteed:       p.Pod.Guaranteed(),
		OptedOut:         p.BudgetOff,
		WaitingWorkloads: p.WaitingWorkloads,
		Batch:            p.Workload.Ref().IsBatch(),
		Autoscaled:       slices.ContainsFunc(p.Cluster.Vertical, func(v podtemplate.VerticalAutoscaler) bool { return v.Resource == cpu }),
	}

	c.Limit, c.Request = p.Pod.Present(cpu)
	if r := p.Pod.Spec.Resources; r != nil {
		c.PodLevel = admission.Amount(r.Requests, cpu)+admission.Amount(r.Limits, cpu) > 0
	}

	return c
}

// explainWithheldRequest explains why no request is recommended.
func explainWithheldRequest(why cause.Withheld, c cause.RequestFacts) v1alpha1.Recommendation {
	const move = " Move the pod to a less busy node, or limit the pods that use the CPU."
	action := advice.SpreadLoad
	var because string
	switch why {
	case cause.Batch, cause.OptedOut:
		because = "batch work would take the CPU from servers. If the work finishes in time, no action is needed. Otherwise, run it on a less busy node."
	case cause.Guaranteed:
		because = "the request of a Guaranteed pod must equal its limit." + move
	case cause.Autoscaled:
		action = advice.ReviewResourceRequests
		because = "a VerticalPodAutoscaler would override it. To get a higher request, raise the autoscaler's minAllowed."
	case cause.NodeFull:
		because = fmt.Sprintf("the node is full: %d of its workloads wait for a CPU, and higher requests for all would help none. Add a node, or move pods to other nodes.", c.WaitingWorkloads)
	case cause.LargeRequest:
		because = "the container already requests " + admission.Format(cpu, c.Request) + "." + move
	default:
		because = "the CPU is divided by the requests of whole pods, and a step for this container would not double the pod's request." + move
	}

	return v1alpha1.Recommendation{
		Action:     action,
		Confidence: advice.Medium,
		Reason:     "No higher CPU request is recommended, because " + because,
	}
}
