package advice

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// raise suggests a higher limit. It returns false if the current limit is sufficient.
func raise(f Finding, v view) (Recommendation, bool) {
	e, p := &f.Evidence, f.Evidence.Prediction
	target, backlog := e.RecommendedCPULimitCores, p != nil && p.Outcome == event.OutcomeSaturated
	if backlog && p.NextCPULimitCores != nil {
		target = p.NextCPULimitCores
	}
	var r Recommendation
	switch {
	case target == nil && p != nil:
		r = Recommendation{Action: IncreaseCPULimits, Confidence: Low, Reason: "The recommended limit is not known yet. A recommendation usually needs a minute of measurements at the current limit."}
	case target == nil:
		r = fromTotals(e, v)
	case v.limit != nil && !limit.TooLow(*v.limit, *target, true):
		return r, false
	case e.RecommendedIsStep, backlog && v.limit != nil && limit.ExceedsStep(*v.limit, *target):
		r = Recommendation{Action: RaiseAndRemeasure, SuggestedValue: Quantity(*target), Confidence: Medium, Reason: limit.StepReason}
		if p != nil && p.Confidence == Low {
			r.Confidence = Low
		}
	case backlog:
		r = Recommendation{Action: RaiseAndRemeasure, SuggestedValue: Quantity(*target), Confidence: Medium, Reason: limit.BacklogReason}
	case p != nil && p.Outcome == event.OutcomePredicted:
		r = predicted(f)
	default:
		r = withoutPrediction(e, v)
	}
	if sentence := startupSentence(e); sentence != "" && r.SuggestedValue != "" {
		if r.Reason == limit.BacklogReason { // Omit the advice to run for a week, because running shows nothing about the next startup.
			r.Reason = limit.WaitingThreadsReason
		}
		r.Reason += " " + sentence
	}
	if target != nil && fillsNode(e, *target) {
		r.Reason += " There is no command, because a Guaranteed pod would then request all CPUs of its node. Use a larger node, fewer threads, or a request below the limit."
	}
	r.Command = resizeCommand(f, r.SuggestedValue)
	return r, true
}

// enoughInThePast reports whether the current limit has proved sufficient. That is the case if the
// container was observed long enough at this limit, and the exporter recommends no higher limit.
func enoughInThePast(e *v1alpha1.Evidence) bool {
	measured := e.Prediction != nil && e.Prediction.Outcome != event.OutcomeTooShort
	return measured && e.CPULimitCores != nil && e.RecommendedCPULimitCores != nil && *e.RecommendedCPULimitCores <= *e.CPULimitCores
}

// startupSentence compares the limit needed during startup with the limit needed afterward. It
// returns "" if startup needs no higher limit.
func startupSentence(e *v1alpha1.Evidence) string {
	if e.StartupCPULimitCores == nil {
		return ""
	}
	return limit.StartupSentence(*e.StartupCPULimitCores, *cmp.Or(e.RunningCPULimitCores, new(0.0)))
}

// fromTotals recommends a provisional limit. It is used if the sender reports only totals and does
// not recommend a limit.
func fromTotals(e *v1alpha1.Evidence, v view) Recommendation {
	r := Recommendation{Action: IncreaseCPULimits, Confidence: Low, Reason: fmt.Sprintf("The container is throttled in %.1f%% of periods", v.throttled)}
	share, cores := v.throttled/100, v.limit
	switch {
	case cores != nil:
		r.Reason += " at a limit of " + limit.Format(*cores) + "."
	case e.ActualCPUCores != nil && *e.ActualCPUCores > 0 && v.throttled >= severe:
		cores = new(*e.ActualCPUCores / share) // The container used its whole quota in each throttled period.
		r.Reason += ". Its limit is not known, but its usage shows that the limit is at most " + limit.Format(*cores) + "."
	default:
		r.Reason += ". No value can be recommended, because its limit is not known."
		return r
	}
	denied := *cmp.Or(v.denied, new(0.0))
	if denied > 0 {
		r.Reason += fmt.Sprintf(" In a throttled period, it would use about %s more.", limit.Format(denied/share))
	}
	r.SuggestedValue = Quantity(whatif.Bound(*cores, share, denied))
	r.Reason += " " + limit.StepReason
	return r
}

// withoutPrediction suggests the sender's recommended limit if the model has no result at the current limit.
func withoutPrediction(e *v1alpha1.Evidence, v view) Recommendation {
	r := Recommendation{Action: IncreaseCPULimits, SuggestedValue: Quantity(*e.RecommendedCPULimitCores), Confidence: Medium}
	if v.throttled >= saturated {
		r.Reason = limit.StepReason
		return r
	}
	r.Reason = "This limit includes a margin and is expected to end the throttling."
	if w := atRecommended(e); w != nil && w.High != nil {
		r.Reason += fmt.Sprintf(" The prediction is %s of periods throttled, and at most %s.", percent(w.ThrottleRatio), percent(*w.High))
		if *w.High <= 0.05 {
			r.Confidence = High
		}
	}
	return r
}

// ForReplicas returns the recommendations for a throttled pod, but replaces the pod's own CPU limit
// with the argument shared. That argument is the higher limit that is recommended for the workload
// or for another replica.
func ForReplicas(f Finding, shared Recommendation) []Recommendation {
	all := For(f).Recommendations
	if own := v1alpha1.ForCPULimit(all); own != nil && own.SuggestedValue == shared.SuggestedValue {
		return all
	}
	reason := "This limit applies to all replicas of " + f.Workload + ". "
	switch {
	case strings.Contains(shared.Reason, limit.CappedReason):
		reason += limit.CappedReason
	case strings.Contains(shared.Reason, limit.StepReason):
		reason += "It is based on the replica that needs the most. " + limit.StepReason
	default:
		reason += "It is based on the replica that needs the most."
	}
	if f.Evidence.PodLimit != nil {
		reason += " " + sharedLimit
	}
	at := max(0, slices.IndexFunc(all, Recommendation.SetsCPULimit))
	return slices.Insert(slices.DeleteFunc(all, Recommendation.SetsCPULimit), at, Recommendation{
		Action: shared.Action, SuggestedValue: shared.SuggestedValue, Confidence: shared.Confidence, Command: resizeCommand(f, shared.SuggestedValue), Reason: reason,
	})
}

// atRecommended returns the prediction for the recommended limit, or nil.
func atRecommended(e *v1alpha1.Evidence) *v1alpha1.WhatIf {
	cores := *e.RecommendedCPULimitCores
	for i := range e.WhatIf {
		if math.Abs(e.WhatIf[i].LimitCores-cores) <= 0.01*cores {
			return &e.WhatIf[i]
		}
	}
	return nil
}

// predicted recommends the model's limit. It compares the measured share of throttled periods with the
// prediction for that limit.
func predicted(f Finding) Recommendation {
	e, p := &f.Evidence, f.Evidence.Prediction
	r := Recommendation{Action: IncreaseCPULimits, SuggestedValue: Quantity(*e.RecommendedCPULimitCores), Confidence: p.Confidence}
	r.Command = resizeCommand(f, r.SuggestedValue)
	r.Reason = fmt.Sprintf("The container is throttled in %s of %d periods", percent(p.ThrottleRatio), p.Periods)
	if e.CPULimitCores != nil {
		r.Reason += " at " + limit.Format(*e.CPULimitCores)
	}
	w := atRecommended(e)
	if w == nil {
		r.Reason += fmt.Sprintf(". A limit of %s includes a margin and is expected to be enough.", r.SuggestedValue)
		return r
	}
	r.Predicted = &Predicted{BeforeRatio: p.ThrottleRatio, AfterRatio: w.ThrottleRatio, Low: w.Low, High: w.High}
	r.Reason += fmt.Sprintf(". At %s, the prediction is %s", r.SuggestedValue, percent(w.ThrottleRatio))
	if w.Low != nil && w.High != nil {
		r.Reason += fmt.Sprintf(" (likely %s to %s)", percent(*w.Low), percent(*w.High))
	}
	r.Reason += "."
	return r
}

// changed describes the effect of the last CPU limit change, and compares the effect with the
// prediction.
func changed(c *v1alpha1.LimitChange) []string {
	if c == nil {
		return nil
	}
	line := fmt.Sprintf("The limit went from %s to %s: %s of periods were throttled before, and %s after", limit.Format(c.FromCores), limit.Format(c.LimitCores), percent(c.BeforeRatio), percent(c.MeasuredRatio))
	if c.FromCores == 0 {
		line = fmt.Sprintf("A limit of %s was set where there was none: %s of periods are throttled", limit.Format(c.LimitCores), percent(c.MeasuredRatio))
	}
	if c.PredictedRatio != nil {
		line += fmt.Sprintf(". The prediction was %s", percent(*c.PredictedRatio))
		if c.Low != nil && c.High != nil {
			line += fmt.Sprintf(" (likely %s to %s)", percent(*c.Low), percent(*c.High))
		}
	}
	return []string{line}
}

func percent(ratio float64) string { return fmt.Sprintf("%.1f%%", 100*ratio) }
