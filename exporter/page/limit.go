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

func limitReason(c *sampler.Container) string {
	w := c.WhatIf
	backlog := w.Outcome == whatif.Saturated
	switch {
	case backlog && w.Recommended <= w.Cores:
		return limit.RecentThrottlingReason
	case w.Step:
		return limit.StepReason
	case backlog && c.Needed != nil && c.Needed.Phases.Startup > 0:
		return limit.WaitingThreadsReason
	case backlog:
		return limit.BacklogReason
	}

	return "This limit includes a margin and is expected to throttle at most 1% of periods."
}
