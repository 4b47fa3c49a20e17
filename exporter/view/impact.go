package view

import (
	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

const delayPendingNote = "Measuring began less than two minutes ago, and a delay needs more time. Harm may be missing until then."

// ImpactText returns the row's impact in a few words, or "" if there is none.
func (r *Row) ImpactText() string {
	if r.DelayPending {
		return "needs more time"
	}
	return harm.Cell(r.Impact)
}

// setImpact copies the container's verdict to its row.
func (r *Row) setImpact(snap *sampler.Snapshot) {
	r.Impact = harm.OfVerdict(r.Sampled.Verdict, snap.At)

	showsNoHarm := harm.TypeOf(r.Impact) == v1alpha1.ImpactNoMeasuredHarm && !harm.HasRareRequests(r.Impact)
	r.DelayPending = showsNoHarm && (snap.IsEarly() || r.Sampled.IsNewlyThrottled)
}

// describeImpact returns sentences without a final period.
func (r *Row) describeImpact() string {
	if !r.DelayPending {
		return harm.Describe(r.Impact)
	}

	text := "The delay is still being measured, which takes up to two minutes"
	if seconds := r.Impact.DelaySeconds; seconds > 0 {
		text += ". The first measurements show a delay of " + harm.FormatSeconds(seconds)
	}
	return text
}

// Rank returns the live containers of a sample, the worst impact first. It returns nil before the first sample.
func Rank(snap *sampler.Snapshot) *Ranking {
	ranking := rankingOf(snap)
	if ranking == nil {
		return nil
	}

	for i := range ranking.Containers {
		ranking.Containers[i].setImpact(snap)
	}
	Sort(ranking.Containers, ByImpact, false)

	return ranking
}
