package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// limitSection shows the recommended limit, and the throttling that is predicted for other
// limits.
func limitSection(c *sampler.Container) section {
	s := section{Title: "CPU limit", Note: "for this container only; other replicas of its workload may need more"}
	w := c.WhatIf
	if w == nil {
		return s
	}

	if w.Recommended > 0 {
		s.add("recommended", limit.Format(w.Recommended), limitReason(c))
	}
	if n := c.Needed; n != nil && n.Phases.Startup > 0 {
		s.add("startup", limit.Format(n.Phases.Startup), limit.StartupSentence(n.Phases.Startup, n.Phases.Running))
	}
	if w.Reason != "" {
		s.add("predictions", "", w.Reason)
	}
	if w.Outcome == whatif.TooShort {
		return s
	}

	// List the current limit, the recommended limit and the multiples of the current limit. Of equal limits,
	// the first is kept, so a measurement wins over a prediction.
	current := whatif.Prediction{Cores: w.Cores, Ratio: w.Measured}
	var predictions []whatif.Prediction
	if w.Cores > 0 {
		predictions = append(predictions, current)
	}
	predictions = append(predictions, w.AtRecommended)
	predictions = append(predictions, w.At...)
	slices.SortStableFunc(predictions, func(a, b whatif.Prediction) int { return cmp.Compare(a.Cores, b.Cores) })
	predictions = slices.CompactFunc(predictions, func(a, b whatif.Prediction) bool { return event.SameLimit(a.Cores, b.Cores) })

	for _, a := range predictions {
		throttled := fmt.Sprintf("%.0f%% of periods throttled", 100*a.Ratio)
		switch {
		case a == current:
			s.add("at "+limit.Format(a.Cores), throttled, fmt.Sprintf("now: measured in %d periods", w.Periods))
		case a.Outcome == whatif.Predicted:
			s.add("at "+limit.Format(a.Cores), throttled, fmt.Sprintf("predicted, likely %.0f%% to %.0f%%", 100*a.Low, 100*a.High))
		}
	}

	return s
}

// limitReason returns the sentence that explains the recommended limit.
func limitReason(c *sampler.Container) string {
	w := c.WhatIf
	demandUnknown := w.Outcome == whatif.Saturated
	switch {
	case demandUnknown && w.Recommended <= w.Cores: // Cores is the current limit
		return limit.RecentThrottlingReason
	case w.Step: // the recommendation is an intermediate step, and may still be too low
		return limit.StepReason
	case demandUnknown && c.Needed != nil && c.Needed.Phases.Startup > 0:
		return limit.WaitingThreadsReason
	case demandUnknown:
		return limit.BacklogReason
	}

	return "This limit includes a margin and is expected to throttle at most 1% of periods."
}
