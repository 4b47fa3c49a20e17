package workload

import (
	"fmt"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

const (
	cpu    = corev1.ResourceCPU
	memory = corev1.ResourceMemory
)

// recommender turns the resources that a container needs into recommendations that are safe to follow.
type recommender struct {
	site
	whisper  *v1alpha1.WorkloadWhisper
	evidence v1alpha1.WorkloadEvidence
	template Template
	planner  *change.Planner
	// blocked is true if an obstacle prevents changing the CPU limit. The other recommendations
	// then get no command either, because each command causes a rollout.
	blocked bool
}

// recommend stores the recommendation for the measured CPU limit in the status, together with the
// patch and the recommendations for requests and memory.
func recommend(w *v1alpha1.WorkloadWhisper, t Template, measured limit.Decision) {
	cluster := t.resolve(w.Spec)
	id := change.Workload{Kind: owner.CanonicalKind(w.Spec.WorkloadKind), Namespace: w.Namespace, Name: w.Spec.WorkloadName, Custom: cluster.Custom}
	x := &recommender{site: site{id, cluster}, whisper: w, evidence: w.Spec.Evidence, template: t, planner: change.NewPlanner(*cluster.Target)}
	w.Status.Recommendations, w.Status.ManagedBy = nil, nil
	if x.inheritsLimit() {
		x.withhold(advice.InheritedLimit)
		return
	}
	plan, ok := x.cpuLimit(measured)
	if w.Spec.ContainerName == "" { // A pod-level limit gets no advice on requests or memory.
		x.autoscalers(plan)
		return
	}
	if ok {
		x.autoscalers(x.cpuRequest(plan))
	}
	x.autoscalers(x.memory())
}

// note adds an insight, unless the finding already has it.
func (x *recommender) note(insight string) {
	if !slices.Contains(x.whisper.Spec.Insights, insight) {
		x.whisper.Spec.Insights = append(x.whisper.Spec.Insights, insight)
	}
}

// withhold explains why no CPU limit is recommended.
func (x *recommender) withhold(why string) {
	x.whisper.Status.Withheld = why
	x.note(why)
}

// inheritsLimit reports whether the container has no CPU limit other than the pod-level limit.
func (x *recommender) inheritsLimit() bool {
	own, _ := x.planner.Present(cpu)
	pod := x.planner.Spec.Resources
	return x.whisper.Spec.ContainerName != "" && !x.cluster.Lacks && own == 0 && pod != nil && admission.Amount(pod.Limits, cpu) > 0
}

// cpuLimit adjusts the measured limit to the request, and then to the rules of the cluster, and
// recommends the result. If the limit must stay as it is, cpuLimit adds the reason to the insights
// and returns false.
func (x *recommender) cpuLimit(d limit.Decision) (change.Plan, bool) {
	e := x.evidence
	estimate := max(d.Millicores, limit.Millicores(x.template.CPU.Least))
	written, _ := x.planner.Present(cpu)
	running := written
	if e.CPULimitCores != nil {
		running = limit.Millicores(*e.CPULimitCores)
	}
	stays := func(notes ...string) (change.Plan, bool) {
		x.withhold(change.Explain(fmt.Sprintf("The CPU limit stays %s, although the estimate is %s.", admission.Format(cpu, running), admission.Format(cpu, estimate)), notes...))
		return change.Plan{}, false
	}
	want, notes := estimate, []string(nil)
	if want < running {
		if x.whisper.Spec.Finding != v1alpha1.LimitTooHigh { // The limit was raised after the evidence was measured.
			return stays()
		}
		if !e.WeekCovered {
			x.withhold(shortHistory(e))
			return change.Plan{}, false
		}
		if least, why := x.leastCPURequest(); want < least {
			want, notes = least, []string{why + " The limit can't be lower than the request."}
		}
	}
	plan := x.planner.Limit(cpu, want, change.Options{})
	if plan.Capped {
		d.CappedBy = limit.ByNamespace
	}
	plan.Notes = append(notes, plan.Notes...)
	switch raises := x.raises(estimate); {
	case plan.Value == running && estimate != running && plan.Obstacle == "":
		return stays(plan.Notes...)
	case written != running && written > 0 && (raises && written >= want || !raises && written <= want):
		plan = change.Plan{Change: plan.Change, Value: want, Obstacle: x.pending(written)}
		d.CappedBy = ""
	case plan.Value == estimate: // An adjusted plan keeps its notes, which explain the adjustment.
		plan = x.withNeededRequest(plan)
	}
	warning := ""
	if plan.Value < running {
		warning = x.runtimeWarning(running, plan.Value)
	}
	d.Millicores = plan.Value
	x.addMain(d, plan, warning)
	return plan, true
}

func (x *recommender) raises(millicoresWanted int64) bool {
	return x.evidence.CPULimitCores == nil || millicoresWanted > limit.Millicores(*x.evidence.CPULimitCores)
}

// runtimeBytes is the memory that a container runtime needs in the container's cgroup. The runtime
// needs this memory to start the container, and again for each command that it executes there. runc
// uses 9 to 11 MiB.
const runtimeBytes = 12 << 20

// memory recommends a memory limit and request. It returns the last plan that changes the request, if any.
// The limit is never lowered, because runtimes size their heaps from it.
func (x *recommender) memory() (last change.Plan) {
	e := x.evidence
	if e.NeededMemoryRequestBytes == nil || x.verticallyScaled(memory) {
		return last
	}
	// Lower the request only if the container never reached its limit, because samples of the
	// working set miss short peaks.
	mayLower := e.MemoryLimitHits != nil && *e.MemoryLimitHits == 0 && !x.cluster.OOMKilled
	workingSet := *e.NeededMemoryRequestBytes
	least := wholeMebibytes(max(workingSet+runtimeBytes, x.template.MemoryFloorBytes))
	presentLimit, presentRequest := x.planner.Present(memory)
	most := presentLimit
	if need := e.NeededMemoryLimitBytes; presentLimit > 0 && need != nil {
		if value := max(wholeMebibytes(*need), least); shouldRaise(presentLimit, int64(*need), value) {
			plan := x.planner.Limit(memory, value, change.Options{})
			if x.addOther(SetMemoryLimits, "This limit covers the largest working set of any replica, with a margin and room for the container runtime.", plan, presentLimit) {
				last, most = plan, plan.Value
			}
		}
	}
	if most > 0 {
		least = min(least, most)
	}
	if !x.planner.Guaranteed() && (shouldRaise(presentRequest, int64(workingSet), least) || mayLower && workingSet > 0 && x.shouldLower(presentRequest, least)) {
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

// shouldRaise reports whether a request or a limit should rise from its present value to a new
// value. The needed amount must exceed the present value by more than 10%.
func shouldRaise(present, need, value int64) bool {
	return 10*need > 11*present && value > present
}

// verticallyScaled reports whether a VerticalPodAutoscaler sets the request. Such an autoscaler
// would override any recommended request.
func (x *recommender) verticallyScaled(name corev1.ResourceName) bool {
	return slices.ContainsFunc(x.cluster.Vertical, func(v podtemplate.VerticalAutoscaler) bool { return v.Resource == name })
}
