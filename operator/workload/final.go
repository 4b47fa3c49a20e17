package workload

import (
	"fmt"
	"github.com/kernel-gossip/kernel-gossip/internal/change"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// adviseAfterChange replaces the advice of a finding that a new limit has resolved. Only a final limit remains to be set.
func adviseAfterChange(w *v1alpha1.WorkloadWhisper, t Template) {
	st := &w.Status
	st.Recommendations = nil
	st.Patch = ""
	st.Withheld = ""
	st.RequestWithoutLimitCores = nil

	final := verdict.FinalLimit(st.Changes)
	if final == 0 || w.Spec.Unverified {
		return
	}

	e := &w.Spec.Evidence
	w.Spec.Finding = v1alpha1.LimitTooLow // The evidence is about the limit that did harm.
	e.NeededCPULimitCores = &final
	e.NextCPULimitCores = nil
	e.RecommendedIsStep = false

	step := *verdict.LastChange(w)
	if event.SameLimit(ptr.Deref(st.TemplateLimitCores, step.LimitCores), step.LimitCores) {
		newRecommender(w, t).offerFinalLimit(step, limit.Millicores(final))
	}
}

// OffersFinalLimit reports whether a resolved finding recommends the measured need in place of a step.
func OffersFinalLimit(w *v1alpha1.WorkloadWhisper) bool {
	r := v1alpha1.ForCPULimit(w.Status.Recommendations)
	return w.Status.Phase == v1alpha1.Resolved && r != nil && r.Action == advice.DecreaseCPULimits
}

// offerFinalLimit recommends a final limit in millicores, if that limit is clearly below the step.
func (x *recommender) offerFinalLimit(step v1alpha1.WorkloadChange, final int64) {
	current := limit.Millicores(step.LimitCores)
	if _, request := x.planner.Present(cpu); !x.planner.Guaranteed() {
		final = max(final, request) // The request is not a part of the step.
	}

	savesOverTenPercent := 10*final < 9*current
	plan := x.planner.Limit(cpu, final, change.Options{})
	if !savesOverTenPercent || plan.Obstacle != "" || plan.Value != final {
		return
	}

	r := v1alpha1.Recommendation{Action: advice.DecreaseCPULimits, Confidence: advice.Medium}
	r.SetDecision(limit.Decision{Millicores: final, Kind: limit.Enough})
	r.Reason = fmt.Sprintf("The limit of %s is safe to keep. Under a load like the peak's, the container needed %s, and this limit adds a margin.",
		limit.Format(step.LimitCores), limit.Format(step.NeededCores))

	x.evidence.CPULimitCores = &step.LimitCores
	x.addCPULimit(r, x.check(x.planner, plan, firstCommand), x.runtimeWarning(current, final))
}
