package workload

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// neededRequest returns the CPU request to recommend with the given limit, and the reason. It returns 0 if the
// request should stay. The limit and the request are in millicores.
func (x *recommender) neededRequest(newLimit int64) (need int64, reason string) {
	e := x.evidence
	// A pod-level limit (no container) gets no advice on requests, and a Guaranteed pod's request equals its
	// limit.
	if x.planner.Container == "" || x.planner.Guaranteed() || e.NeededCPURequestCores == nil || x.verticallyScaled(cpu) {
		return 0, ""
	}

	need = min(limit.Millicores(limit.Round(*e.NeededCPURequestCores)), newLimit)
	if most := x.template.CPU.MostRequest; most > 0 {
		need = min(need, limit.Millicores(most))
	}

	_, present := x.planner.Present(cpu)
	reason = "This request covers the busiest ten minutes of any replica."
	if least, why := x.leastCPURequest(); need < least {
		need = least
		reason += " " + why
	}

	if !shouldRaise(present, need, need) && !x.shouldLower(present, need) {
		return 0, ""
	}

	return need, reason
}

// withNeededRequest makes the plan for a limit set the recommended request, if that plan has to write
// a request anyway. Otherwise, the command for the limit would undo the command for the request.
func (x *recommender) withNeededRequest(plan change.Plan) change.Plan {
	if plan.Request == nil || plan.Obstacle != "" {
		return plan
	}

	need, _ := x.neededRequest(plan.Value)
	if need == 0 {
		return plan
	}

	both := x.planner.LimitWithRequest(cpu, plan.Value, need)
	addsPodLevelChange := both.PodLevel() && !plan.PodLevel()
	if both.Obstacle != "" || addsPodLevelChange {
		return plan
	}

	return both
}

// recommendCPURequest recommends a CPU request in addition to the plan for the limit. If it recommends a
// request, it returns the plan for that request. Otherwise, it returns the plan for the limit.
func (x *recommender) recommendCPURequest(forLimit change.Plan) change.Plan {
	need, reason := x.neededRequest(forLimit.Value)
	if need == 0 {
		return forLimit
	}

	plan := x.planner.Request(cpu, need)
	bothPossible := forLimit.Obstacle == "" && plan.Obstacle == ""
	requestsDiffer := forLimit.Request != nil && *forLimit.Request != plan.Value
	if bothPossible && requestsDiffer {
		return forLimit // The command for the limit would undo this request.
	}

	_, present := x.planner.Present(cpu)
	added := x.addRequestOrMemoryLimit(SetCPURequests, reason, plan, present)
	if !added {
		return forLimit
	}

	return plan
}

// keepRequest returns the cheap alternative to a plan that raises the request of a Guaranteed pod to
// several times its usage, or to more than the cluster accepts. It returns nil for other plans.
func (x *recommender) keepRequest(plan change.Plan) *v1alpha1.KeepRequest {
	presentLimit, request := x.planner.Present(cpu)
	usage := presentLimit // The usage can't exceed the limit.
	if cores := cmp.Or(x.evidence.NeededCPURequestCores, x.evidence.CPUUsageCores); cores != nil {
		usage = limit.Millicores(*cores)
	}

	raisesRequest := plan.Request != nil && *plan.Request > request
	costly := raisesRequest && *plan.Request >= limit.CostlyRequestFactor*usage
	isRejected := raisesRequest && plan.Obstacle != ""
	if !x.planner.Guaranteed() || (!costly && !isRejected) {
		return nil
	}

	cheap := x.planner.LimitAsBurstable(cpu, plan.Value)
	if cheap.Obstacle != "" || cheap.PodLevel() || x.findObstacle(cheap.Change) != "" {
		return nil
	}

	k := &v1alpha1.KeepRequest{Request: admission.Format(cpu, request), Required: isRejected}
	k.Reason = fmt.Sprintf("To reserve no more CPU, keep the request at %s. The pod then becomes Burstable, so it gets only its request's share of a busy node, and can be evicted or OOM-killed earlier.", k.Request)
	if limit.IsWhole(float64(presentLimit) / 1000) { // Only whole cores qualify for exclusive CPUs.
		k.Reason += " It also loses any exclusive CPUs."
	}
	if slices.ContainsFunc(x.cluster.Horizontal, func(a podtemplate.HorizontalAutoscaler) bool { return a.Resource == cpu }) {
		k.Reason += " The autoscaler then keeps its target."
	}
	if x.explainManualChange(cheap.Change) == "" {
		k.Command = cheap.Command(x.id)
	}

	// If this is the only command, no other text says when the change reaches the pods.
	pace := x.cluster.Rollout.Describe()
	if k.Required && k.Command != "" && !podtemplate.IsOrdinaryRollout(pace) && x.cluster.Rollout.Warning() == "" {
		k.Reason += " " + pace
	}

	return k
}
