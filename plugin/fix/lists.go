package fix

import (
	"context"
	"iter"
	"maps"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// addToDefaultList handles a block of resources inside a list that exists only in the chart's
// defaults. It proposes to add the settings to that block. Helm can only replace a list as a whole,
// so the edit first copies the list into the environment's values.
func (s *search) addToDefaultList(ctx context.Context, from *state) iter.Seq[proposal] {
	return func(yield func(proposal) bool) {
		places := s.ownValues()
		if s.solvedWithinWorkload || len(places) == 0 {
			return
		}

		merged, _ := s.Source.Helm.MergedValues(ctx, from.changes) // If this call fails, overrideValues reports the error.
		documents, _ := yamledit.Parse(merged)
		if len(documents) == 0 {
			return
		}

		var blocks []yamledit.Path
		yamledit.Walk(documents[0], nil, func(path yamledit.Path, n *yaml.Node) {
			// A list in another values file is not copied, because it may contain secrets.
			if isNestedBlock(path, n) && !s.Source.Helm.SetByUser(from.changes, path.LeadingKeys()) {
				blocks = append(blocks, path)
			}
		})

		own := places[0]
		section := s.pendingSettings(from)[0].section
		copyList := func(text string, block yamledit.Path) (string, error) {
			list := block.LeadingKeys()
			return setDetached(text, own.Below(list), yamledit.Copy(list.In(documents[0])))
		}

		// Find the container's block: give each block its own marker value, and see which one is rendered.
		mark := func(candidates []int) render.Input {
			marked := maps.Clone(from.changes)
			for _, i := range candidates {
				if text, err := copyList(marked.Text(own.File), blocks[i]); err == nil {
					marked[own.File] = text
				}
			}
			for _, i := range candidates {
				markBlock(marked, own.Below(blocks[i]), section, i)
			}
			return render.Input{Changes: marked}
		}

		i, ok := s.findArrivingMarker(ctx, &markers{section: section, mark: mark}, indices(len(blocks)))
		if !ok {
			return
		}

		setInBlock := s.setResources(own.Below(blocks[i]), s.pendingSettings(from))
		copyAndSet := func(text string, spell spelling) (string, error) {
			text, err := copyList(text, blocks[i])
			if err != nil {
				return "", err
			}
			return setInBlock.edit(text, spell)
		}
		yield(proposal{file: own.File, note: repeatedDefaultNote(blocks[i].LeadingKeys()), edit: copyAndSet})
	}
}
