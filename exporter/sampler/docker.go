package sampler

import (
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file keeps the model's limits for a Docker container within the machine's CPUs.

func (st *state) highestLimit() float64 {
	return owner.HighestLimit(st.out.Group.Path, max(st.out.NodeCPUs, st.out.CPUs))
}

func (n *LimitNeeded) capAt(highest float64) {
	n.Recommended = min(n.Recommended, highest)
	n.Phases.Startup = min(n.Phases.Startup, highest)
	n.Phases.Running = min(n.Phases.Running, highest)
}

func capResult(r whatif.Result, highest float64) *whatif.Result {
	if r.Recommended > highest {
		r.Recommended = highest
		r.AtRecommended = whatif.Prediction{Cores: highest, Outcome: whatif.KnifeEdge} // The limit has no margin.
	}
	return &r
}
