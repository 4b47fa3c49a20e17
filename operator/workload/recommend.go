package workload

import (
	"fmt"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	cpu    = corev1.ResourceCPU
	memory = corev1.ResourceMemory
)

// recommender turns the resources that a container needs into recommendations that are safe to follow.
type recommender struct {
	whisper  *v1alpha1.WorkloadWhisper
	evidence v1alpha1.WorkloadEvidence
	template Template
	cluster  podtemplate.Workload
	planner  *change.Planner
	// blocked is true if an obstacle prevents changing the CPU limit. The other recommendations
	// then get no command either, because each command causes a rollout.
	blocked bool
}

// recommend completes r, the recommendation for the CPU limit. The argument target is that limit in
// cores. It stores r in the status, together with the patch and the recommendations for requests
// and memory.
func recommend(w *v1alpha1.WorkloadWhisper, t Template, r v1alpha1.Recommendation, target float64) {
	cluster := t.resolve(w.Spec)
	x := &recommender{whisper: w, evidence: w.Spec.Evidence, template: t, cluster: cluster, planner: change.NewPlanner(*cluster.Target)}
	w.Status.Recommendations, w.Status.ManagedBy = nil, nil
	if plan, ok := x.cpuLimit(r, target); ok {
		x.autoscalers(x.cpuRequest(plan))
	}
	x.autoscalers(x.memory())
}

// unknownWaitNote is added to a recommendation that lowers the request together with the limit. The
// note is needed because waiting for a CPU can make the usage look low.
const unknownWaitNote = "It is unknown whether the container waits for a CPU. Check that first with kubectl gossip why, and keep the request if the container waits."

// cpuLimit recommends the CPU limit. If the limit must stay as it is, cpuLimit adds the reason to
// the insights and returns false.
func (x *recommender) cpuLimit(r v1alpha1.Recommendation, target float64) (change.Plan, bool) {
	e := x.evidence
	want := millicores(max(limit.Round(target), x.template.CPU.Least))
	plan := x.planner.Limit(cpu, want, change.Options{KeepRequest: x.waitsForCPU() && !x.raises(want)})
	written, _ := x.planner.Present(cpu)
	running := written
	if e.CPULimitCores != nil {
		running = millicores(*e.CPULimitCores)
	}
	switch raises := x.raises(want); {
	case plan.Value == running && want != running && plan.Obstacle == "":
		insight := change.Explain(fmt.Sprintf("The CPU limit stays %s, although the estimate is %s.", admission.Format(cpu, running), admission.Format(cpu, want)), plan.Notes...)
		x.whisper.Spec.Insights = append(x.whisper.Spec.Insights, insight)
		return plan, false
	case written != running && written > 0 && (raises && written >= want || !raises && written <= want):
		plan = change.Plan{Change: plan.Change, Value: want, Obstacle: x.pending(written)}
	}
	if _, request := x.planner.Present(cpu); plan.Value < request && e.CPUWaitPercentage == nil {
		plan.Notes = append(plan.Notes, unknownWaitNote)
	}
	if after := predict(e, float64(plan.Value)/1000); after != nil {
		r.Predicted = &v1alpha1.PredictedRatio{BeforeRatio: *e.ThrottlePercentage / 100, AfterRatio: *after / 100}
	}
	x.addMain(r, plan)
	return plan, true
}

func (x *recommender) raises(millicoresWanted int64) bool {
	return x.evidence.CPULimitCores == nil || millicoresWanted > millicores(*x.evidence.CPULimitCores)
}

func (x *recommender) waitsForCPU() bool {
	wait := x.evidence.CPUWaitPercentage
	return x.template.Starved || wait != nil && *wait >= change.WaitingPercent
}

// cpuRequest recommends a CPU request in addition to the plan for the limit. If it recommends a
// request, it returns the plan for that request. Otherwise, it returns the plan for the limit.
func (x *recommender) cpuRequest(forLimit change.Plan) change.Plan {
	e := x.evidence
	if x.planner.Guaranteed() || e.NeededCPURequestCores == nil || x.verticallyScaled(cpu) {
		return forLimit
	}
	need := min(millicores(limit.Round(*e.NeededCPURequestCores)), forLimit.Value)
	if most := x.template.CPU.MostRequest; most > 0 {
		need = min(need, millicores(most))
	}
	_, present := x.planner.Present(cpu)
	// Do not lower the request of a container that waits for a CPU, because its usage understates
	// its need.
	if !x.due(present, need, need, e.CPUWaitPercentage != nil && !x.waitsForCPU()) {
		return forLimit
	}
	plan := x.planner.Request(cpu, need)
	if !x.addOther(SetCPURequests, "This request covers the busiest ten minutes of any replica.", plan, present) {
		return forLimit
	}
	return plan
}

// runtimeBytes is the memory that a container runtime needs in the container's cgroup. The runtime
// needs this memory to start the container, and again for each command that it executes there. runc
// uses 9 to 11 MiB.
const runtimeBytes = 12 << 20

// memory recommends a memory limit and request. It returns the last plan that changes the request, if any.
func (x *recommender) memory() (last change.Plan) {
	e := x.evidence
	if e.NeededMemoryRequestBytes == nil || x.verticallyScaled(memory) {
		return last
	}
	// Lower the memory only if the container never reached its limit, because samples of the
	// working set miss short peaks.
	mayLower := e.MemoryLimitHits != nil && *e.MemoryLimitHits == 0 && !x.cluster.OOMKilled
	workingSet := *e.NeededMemoryRequestBytes
	least := wholeMebibytes(max(workingSet+runtimeBytes, x.template.MemoryFloorBytes))
	presentLimit, presentRequest := x.planner.Present(memory)
	most := presentLimit
	if need := e.NeededMemoryLimitBytes; presentLimit > 0 && need != nil {
		if value := max(wholeMebibytes(*need), least); x.due(presentLimit, int64(*need), value, mayLower) {
			plan := x.planner.Limit(memory, value, change.Options{})
			if x.addOther(SetMemoryLimits, "This limit covers the largest working set of any replica, with a margin and room for the container runtime.", plan, presentLimit) {
				last, most = plan, plan.Value
			}
		}
	}
	if most > 0 {
		least = min(least, most)
	}
	if !x.planner.Guaranteed() && (most == 0 || presentRequest <= most) && x.due(presentRequest, int64(workingSet), least, mayLower) {
		plan := x.planner.Request(memory, least)
		if x.addOther(SetMemoryRequests, "This request covers the largest working set of any replica, with room for the container runtime.", plan, presentRequest) {
			last = plan
		}
	}
	return last
}

func wholeMebibytes(bytes float64) int64 {
	return int64(math.Ceil(bytes/admission.Mebibyte)) * admission.Mebibyte
}

// due reports whether a request or a limit should change from its present value to a new value. An
// increase is due if the needed amount exceeds the present value by more than 10%. A decrease is
// due if the new value is more than 10% below the present value, and there is a day of data.
func (x *recommender) due(present, need, value int64, mayLower bool) bool {
	hours := x.evidence.ObservedHours
	switch {
	case need <= 0:
		return false
	case 10*need > 11*present:
		return value > present
	}
	return mayLower && 10*value < 9*present && hours != nil && *hours >= Day
}

// verticallyScaled reports whether a VerticalPodAutoscaler sets the request. Such an autoscaler
// would override any recommended request.
func (x *recommender) verticallyScaled(name corev1.ResourceName) bool {
	return slices.ContainsFunc(x.cluster.Vertical, func(v podtemplate.VerticalAutoscaler) bool { return v.Resource == name })
}
