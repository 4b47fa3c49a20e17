package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// limitSection shows the recommended limit, and the throttling that is predicted for higher
// limits. It never suggests a lower limit, because only a week of data from all replicas can justify that.
func limitSection(c *sampler.Container) section {
	s := section{Title: "CPU limit", Note: "for this container only; other replicas of its workload may need more"}
	model := c.WhatIf
	if model == nil {
		return s
	}

	if model.Recommended > model.Cores {
		reason := limitReason(c) + " " + limit.PoolCaveat(model.Cores, model.Recommended)
		s.add("recommended", limit.Format(model.Recommended), strings.TrimSpace(reason))
	}
	if n := c.Needed; n != nil && n.Phases.Startup > model.Cores {
		s.add("startup", limit.Format(n.Phases.Startup), limit.StartupSentence(n.Phases.Startup, n.Phases.Running))
	}
	if model.Reason != "" {
		s.add("predictions", "", model.Reason)
	}
	if model.Outcome == whatif.TooShort {
		return s
	}

	current := whatif.Prediction{Cores: model.Cores, Ratio: model.Measured}
	for _, p := range limitsToCompare(model, current) {
		throttled := fmt.Sprintf("%.0f%% of periods throttled", 100*p.Ratio)
		switch {
		case p == current:
			s.add("at "+limit.Format(p.Cores), throttled, fmt.Sprintf("now: measured in %d periods", model.Periods))
		case p.Outcome == whatif.Predicted:
			s.add("at "+limit.Format(p.Cores), throttled, fmt.Sprintf("predicted, likely %.0f%% to %.0f%%", 100*p.Low, 100*p.High))
		}
	}

	return s
}

// limitsToCompare returns the throttling at the current limit (if any), at the recommended limit, and at
// higher multiples of the current limit, sorted by limit. If two limits are equal, the measurement wins.
func limitsToCompare(w *whatif.Result, current whatif.Prediction) []whatif.Prediction {
	var predictions []whatif.Prediction
	if w.Cores > 0 {
		predictions = append(predictions, current)
	}
	predictions = append(predictions, w.AtRecommended)
	predictions = append(predictions, w.At...)
	predictions = slices.DeleteFunc(predictions, func(p whatif.Prediction) bool { return p.Cores < w.Cores })

	slices.SortStableFunc(predictions, func(a, b whatif.Prediction) int { return cmp.Compare(a.Cores, b.Cores) })
	return slices.CompactFunc(predictions, func(a, b whatif.Prediction) bool { return event.SameLimit(a.Cores, b.Cores) })
}

// limitReason returns the sentence that explains the recommended limit.
func limitReason(c *sampler.Container) string {
	model := c.WhatIf
	demandUnknown := model.Outcome == whatif.Saturated
	switch {
	case model.Step:
		step := limit.Decision{Millicores: limit.Millicores(model.Recommended), Kind: limit.Step}
		return limit.CaveatFrom(step, model.Cores)
	case demandUnknown:
		return limit.BacklogReason
	}

	return "This limit includes a margin and is expected to throttle at most 1% of periods."
}
