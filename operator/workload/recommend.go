package workload

import (
	"fmt"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/admission"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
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
	// referral is set after a recommendation has pointed to show. The later recommendations then do so too.
	referral string
}

func newRecommender(w *v1alpha1.WorkloadWhisper, t Template) *recommender {
	cluster := t.resolveWorkload(w.Spec)
	id := change.Workload{
		Kind:      owner.CanonicalKind(w.Spec.WorkloadKind),
		Namespace: w.Namespace,
		Name:      w.Spec.WorkloadName,
		Custom:    cluster.Custom,
	}

	return &recommender{
		site:     site{id, cluster},
		whisper:  w,
		evidence: w.Spec.Evidence,
		template: t,
		planner:  change.NewPlanner(*cluster.Target),
	}
}

// recommend stores the recommendation for the measured CPU limit in the status, together with the
// patch and the recommendations for requests and memory.
func recommend(w *v1alpha1.WorkloadWhisper, t Template, measured limit.Decision) {
	x := newRecommender(w, t)

	w.Status.Recommendations = nil
	w.Status.ManagedBy = nil
	if x.inheritsLimit() {
		x.withholdLimit(advice.InheritedLimit)
		return
	}

	plan, ok := x.recommendCPULimit(measured)
	if w.Spec.ContainerName == "" { // A pod-level limit gets no advice on requests or memory.
		x.recommendAutoscalerTargets(plan)
		x.offerRunningLimit()
		return
	}

	if ok {
		cpuPlan := x.recommendCPURequest(plan)
		x.recommendAutoscalerTargets(cpuPlan)
	}

	memoryPlan := x.recommendMemory()
	x.recommendAutoscalerTargets(memoryPlan)
	x.offerRunningLimit()
}

// addInsight adds an insight, unless the finding already has it.
func (x *recommender) addInsight(insight string) {
	if !slices.Contains(x.whisper.Spec.Insights, insight) {
		x.whisper.Spec.Insights = append(x.whisper.Spec.Insights, insight)
	}
}

// withholdLimit explains why no CPU limit is recommended.
func (x *recommender) withholdLimit(why string) {
	x.whisper.Status.Withheld = why
	x.addInsight(why)
}

// inheritsLimit reports whether the container has no CPU limit other than the pod-level limit.
func (x *recommender) inheritsLimit() bool {
	ownLimit, _ := x.planner.Present(cpu)
	pod := x.planner.Spec.Resources
	inTemplate := x.whisper.Spec.ContainerName != "" && !x.cluster.Lacks
	podHasLimit := pod != nil && admission.Amount(pod.Limits, cpu) > 0

	return inTemplate && ownLimit == 0 && podHasLimit
}

// recommendCPULimit adjusts the measured limit to the request, and then to the rules of the cluster, and
// recommends the result. If the limit must stay as it is, the method adds the reason to the insights
// and returns false.
func (x *recommender) recommendCPULimit(d limit.Decision) (change.Plan, bool) {
	e := x.evidence
	estimate := d.Millicores
	templateLimit, _ := x.planner.Present(cpu)
	running := templateLimit
	if e.CPULimitCores != nil {
		running = limit.Millicores(*e.CPULimitCores)
	}

	want := estimate
	var notes []string
	if want < running {
		if x.whisper.Spec.Finding != v1alpha1.LimitTooHigh { // The limit was raised after the evidence was measured.
			x.explainUnchangedLimit(running, estimate)
			return change.Plan{}, false
		}
		if !e.WeekCovered {
			x.withholdLimit(explainShortHistory(e))
			return change.Plan{}, false
		}
		if least, why := x.leastCPURequest(); want < least {
			want = least
			notes = []string{why + " The limit can't be lower than the request."}
		}
	}

	plan := x.planner.Limit(cpu, want, change.Options{})
	if plan.Capped {
		d.CappedBy = limit.ByNamespace
	}
	plan.Notes = append(notes, plan.Notes...)

	adjustedToRunning := plan.Value == running && estimate != running && plan.Obstacle == ""
	templateDiffers := templateLimit > 0 && templateLimit != running
	templateSuffices := templateLimit <= want
	if x.raisesLimit(estimate) {
		templateSuffices = templateLimit >= want
	}
	var o offer
	switch {
	case adjustedToRunning: // The adjustments lead back to the limit that the pods already have.
		x.explainUnchangedLimit(running, estimate, plan.Notes...)
		return change.Plan{}, false
	case templateDiffers && templateSuffices: // The template is already fixed, but the measured pods are not.
		o.Plan = change.Plan{Change: plan.Change, Value: want, Obstacle: x.explainPendingLimit(templateLimit)}
		o.obstacle = x.findObstacle(plan.Change)
		d.CappedBy = ""
	case plan.Value == estimate: // An adjusted plan keeps its notes, which explain the adjustment.
		o = x.check(x.planner, x.withNeededRequest(plan), firstCommand)
	default:
		o = x.check(x.planner, plan, firstCommand)
	}

	plan = o.Plan
	warning := ""
	if plan.Value < running {
		warning = x.runtimeWarning(running, plan.Value)
	}
	d.Millicores = plan.Value
	r := explainLimit(x.whisper.Spec, d)
	if e.ThrottlePercentage != nil {
		if after := predictThrottling(e, d.Cores()); after != nil {
			r.Predicted = &v1alpha1.PredictedRatio{BeforeRatio: *e.ThrottlePercentage / 100, AfterRatio: *after / 100}
		}
	}
	x.addCPULimit(r, o, warning)

	return plan, true
}

// explainUnchangedLimit records why the running CPU limit stays. The limits are in millicores.
func (x *recommender) explainUnchangedLimit(running, estimate int64, notes ...string) {
	stays := fmt.Sprintf("The CPU limit stays %s, although the estimate is %s.", admission.Format(cpu, running), admission.Format(cpu, estimate))
	x.withholdLimit(change.Explain(stays, notes...))
}

// raisesLimit reports whether the wanted limit exceeds the measured limit. It returns true if that limit is unknown.
func (x *recommender) raisesLimit(millicoresWanted int64) bool {
	return x.evidence.CPULimitCores == nil || millicoresWanted > limit.Millicores(*x.evidence.CPULimitCores)
}

// runtimeBytes is the memory that a container runtime needs in the container's cgroup. The runtime
// needs this memory to start the container, and again for each command that it executes there. runc
// uses 9 to 11 MiB.
const runtimeBytes = 12 << 20

// recommendMemory recommends a memory limit and request. It returns the last plan that changes the request, if any.
// The limit is never lowered, because runtimes size their heaps from it.
func (x *recommender) recommendMemory() (last change.Plan) {
	e := x.evidence
	if e.NeededMemoryRequestBytes == nil || x.verticallyScaled(memory) {
		return last
	}

	workingSet := *e.NeededMemoryRequestBytes
	least := wholeMebibytes(max(workingSet+runtimeBytes, x.template.MemoryFloorBytes))
	presentLimit, presentRequest := x.planner.Present(memory)

	maxRequest := presentLimit
	if need := e.NeededMemoryLimitBytes; presentLimit > 0 && need != nil {
		value := max(wholeMebibytes(*need), least)
		if shouldRaise(presentLimit, int64(*need), value) {
			plan := x.planner.Limit(memory, value, change.Options{})
			const reason = "This limit covers the largest working set of any replica, with a margin and room for the container runtime."
			if x.addRequestOrMemoryLimit(SetMemoryLimits, reason, plan, presentLimit) {
				last = plan
				maxRequest = plan.Value
			}
		}
	}

	if maxRequest > 0 {
		least = min(least, maxRequest) // A request can't exceed the limit.
	}
	if x.shouldChangeMemoryRequest(presentRequest, least, workingSet) {
		plan := x.planner.Request(memory, least)
		const reason = "This request covers the largest working set of any replica, with room for the container runtime."
		if x.addRequestOrMemoryLimit(SetMemoryRequests, reason, plan, presentRequest) {
			last = plan
		}
	}

	return last
}

// shouldChangeMemoryRequest reports whether the memory request should go from its present value to a
// new value. All arguments are in bytes.
func (x *recommender) shouldChangeMemoryRequest(present, value int64, workingSet float64) bool {
	if x.planner.Guaranteed() { // The request of a Guaranteed pod changes only together with its limit.
		return false
	}
	if shouldRaise(present, int64(workingSet), value) {
		return true
	}

	// Lower the request only if the container never reached its limit, because samples of the
	// working set miss short peaks.
	hits := x.evidence.MemoryLimitHits
	neverReachedLimit := hits != nil && *hits == 0 && !x.cluster.OOMKilled

	return neverReachedLimit && workingSet > 0 && x.shouldLower(present, value)
}

func wholeMebibytes(bytes float64) int64 {
	return int64(math.Ceil(bytes/admission.Mebibyte)) * admission.Mebibyte
}

// shouldRaise reports whether a request or a limit should rise from its present value to a new value. The needed
// amount must exceed the present value by more than 10%. The new value may include a margin on top of the needed
// amount.
func shouldRaise(present, need, value int64) bool {
	needsOverTenPercentMore := 10*need > 11*present
	return needsOverTenPercentMore && value > present
}

// verticallyScaled reports whether a VerticalPodAutoscaler sets the request. Such an autoscaler
// would override any recommended request.
func (x *recommender) verticallyScaled(name corev1.ResourceName) bool {
	return slices.ContainsFunc(x.cluster.Vertical, func(v podtemplate.VerticalAutoscaler) bool { return v.Resource == name })
}

// Recheck returns the status of a finding with advice, with commands that are planned again for the workload as it is now.
func Recheck(stored *v1alpha1.WorkloadWhisper, t Template) v1alpha1.WorkloadWhisperStatus {
	w := stored.DeepCopy()
	if OffersFinalLimit(w) {
		adviseAfterChange(w, t)
		return w.Status
	}

	// Only the operator knows the memory floor, so its recommended values take the place of that floor.
	for _, r := range stored.Status.Recommendations {
		value, err := resource.ParseQuantity(r.SuggestedValue)
		if err == nil && (r.Action == SetMemoryLimits || r.Action == SetMemoryRequests) {
			t.MemoryFloorBytes = value.AsApproximateFloat64() // The request comes last.
		}
	}
	if t.MemoryFloorBytes == 0 {
		w.Spec.Evidence.NeededMemoryRequestBytes = nil
	}

	d, known := verdict.NeededLimit(w.Spec.Finding, w.Spec.Evidence)
	if !known { // Someone else wrote the finding.
		d, known = stored.Status.Decision()
	}
	if !known {
		return w.Status
	}

	w.Status.Patch = ""
	w.Status.Withheld = ""
	recommend(w, t, d)
	addCheaperFixes(w, t)

	before := v1alpha1.ForCPULimit(stored.Status.Recommendations)
	if after := v1alpha1.ForCPULimit(w.Status.Recommendations); before != nil && after != nil {
		after.Confidence = before.Confidence
	}

	return w.Status
}
