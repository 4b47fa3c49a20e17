package fix

import (
	"context"
	"iter"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

// addToInflatedChart proposes to add a key to the values of a chart that Kustomize renders. A patch
// would hide later changes of those values.
func (s *search) addToInflatedChart(ctx context.Context, from *state) iter.Seq[proposal] {
	return func(yield func(proposal) bool) {
		section := s.pendingSettings(from)[0].section
		for _, chart := range s.Source.InflatedCharts() {
			// Collect the keys that may hold resources, from the chart's defaults and from the given values.
			keys := guessKeys(s.before.ID, section, chart.Defaults, nil).likely
			for _, values := range chart.Values {
				keys = append(keys, guessKeys(s.before.ID, section, s.Source.Node(values, from.changes), nil).likely...)
			}

			for _, values := range chart.Values {
				if !s.mayEdit(values.File) {
					continue
				}

				var blocks []render.Location
				for _, key := range keys {
					blocks = append(blocks, values.Below(key.path))
				}

				p, found := s.addToTracedBlock(ctx, from, blocks)
				p.onlyForTarget = true
				if found && !yield(p) {
					return
				}
			}
		}
	}
}
