package fix

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

// fixTogether makes the ordinary edits for many targets with a few renderings in total. The size of
// an overlay grows with its workloads, so separate searches would take quadratic time. An edit is
// ordinary if it is the first proposal, and if it changes nothing but its target. Targets that are missing
// from the result still need their own search.
func (p *planner) fixTogether(ctx context.Context, targets []Target) map[manifest.ID]Result {
	results := map[manifest.ID]Result{}
	if p.Source.Helm != nil { // The first proposal for a chart needs several renderings.
		return results
	}

	for _, batch := range splitIntoBatches(targets) {
		var searches []*search
		for _, t := range batch {
			if !p.needsNewLimit(t) {
				continue
			}
			if s, _ := p.newSearch(t); s != nil {
				searches = append(searches, s)
			}
		}
		p.fixBatch(ctx, searches, results)
	}

	return results
}

// splitIntoBatches puts the nth target of each workload into the nth batch. The safe values of a
// container depend on the other containers of its pod, so a batch has only one container of each workload.
func splitIntoBatches(targets []Target) [][]Target {
	var batches [][]Target
	nextBatch := map[manifest.ObjectID]int{}
	for _, t := range targets {
		i := nextBatch[t.ObjectID]
		nextBatch[t.ObjectID]++

		if i == len(batches) {
			batches = append(batches, nil)
		}
		batches[i] = append(batches[i], t)
	}
	return batches
}

// needsNewLimit reports whether a target is valid, and asks for a limit that its container lacks.
func (p *planner) needsNewLimit(t Target) bool {
	if t.Request != nil || p.checkTarget(t.ID) != nil {
		return false
	}

	present := p.current.rendering.Find(t.ID).CPU(manifest.Limits)
	return !manifest.Same(present, &t.Limit)
}

// fixBatch applies the first proposals of all searches, and adds the successes to results. If some
// proposals fail, it tries again without them. If the rendering fails or shows side effects, it tries
// each half of the batch. A single search is left to fixTarget.
func (p *planner) fixBatch(ctx context.Context, searches []*search, results map[manifest.ID]Result) {
	if len(searches) < 2 || ctx.Err() != nil {
		return
	}

	next, notes, err := p.applyFirstProposals(ctx, searches)
	if err == nil {
		solved := slices.DeleteFunc(slices.Clone(searches), func(s *search) bool {
			return len(s.pendingSettings(next)) > 0 || s.checkOwnResources(next) != nil
		})
		if len(solved) < len(searches) {
			p.fixBatch(ctx, solved, results)
			return
		}

		diff := manifest.Compare(p.current.rendering, next.rendering)
		changesOnlyTargets := len(diff.Objects) == 0 && len(diff.Fields) == 0 && len(diff.Containers) == len(searches)
		if changesOnlyTargets {
			p.current = next
			for _, s := range searches {
				results[s.before.ID] = Result{
					ID:      s.before.ID,
					Outcome: Changed,
					Notes:   slices.Concat(s.notes, notes[s]),
				}
			}
			return
		}
	}

	half := len(searches) / 2
	p.fixBatch(ctx, searches[:half], results)
	p.fixBatch(ctx, searches[half:], results)
}

// applyFirstProposals renders the first proposals of all searches together. A proposal may write
// only the limit, so there is a second round for the requests.
func (p *planner) applyFirstProposals(ctx context.Context, searches []*search) (*state, map[*search][]string, error) {
	defer func() { p.traced = nil }()

	from := p.current
	notes := map[*search][]string{}
	for round := range 2 {
		unsolved := slices.DeleteFunc(slices.Clone(searches), func(s *search) bool {
			pending := len(s.pendingSettings(from))
			madeNoProgress := round > 0 && pending == len(s.settings)
			return pending == 0 || madeNoProgress
		})
		if len(unsolved) == 0 {
			break
		}

		var values []*resource.Quantity
		for _, s := range unsolved {
			c := from.rendering.Find(s.before.ID)
			// The limit is always traced, because a missing request is added next to the limit.
			values = append(values, c.CPU(manifest.Limits), c.CPU(s.pendingSettings(from)[0].section))
		}

		// This call sets p.traced, so the searches below need no rendering to trace their values.
		if err := p.traceAll(ctx, from, values); err != nil {
			return nil, nil, err
		}

		changes := maps.Clone(from.changes)
		for _, s := range unsolved {
			for first := range s.proposals(ctx, from) {
				if text, err := first.edit(changes.Text(first.file), first.spellings()[0]); err == nil {
					changes[first.file] = text
					notes[s] = s.withNotes(notes[s], first)
				}
				break
			}
		}

		documents, err := p.Source.Render(ctx, render.Input{Changes: changes})
		if err != nil {
			return nil, nil, err
		}
		from = &state{changes: changes, rendering: manifest.Read(documents)}
	}
	return from, notes, nil
}
