package fix

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/source"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/yamledit"
)

// valueKey is a key in a chart's values. The key may set a container's CPU limit or request.
type valueKey struct {
	path yamledit.Path
	// isBlock reports that the key holds a block of limits and requests. Other keys hold a single
	// quantity.
	isBlock bool
	// The function "within" is set if the quantity is inside a list or a string, which Helm can
	// only replace as a whole. The function returns the key's whole value, with the quantity
	// replaced.
	within func(quantity *yaml.Node) *yaml.Node
}

// overrideValues proposes to add a key to the environment's values. It sets a marker at each key
// that could hold resources in the merged values. It then proposes the key whose marker appears in
// the container. That key may hide a more specific key, so the search is repeated without the
// proposed key.
func (s *search) overrideValues(ctx context.Context, from *state) iter.Seq[proposal] {
	const maxRounds, maxRejected = 3, 3
	return func(yield func(proposal) bool) {
		places := s.ownValues()
		if len(places) == 0 {
			return
		}
		text, err := s.Source.Helm.MergedValues(ctx, from.changes)
		var documents []*yaml.Node
		if err == nil {
			documents, err = yamledit.Parse(text)
		}
		if err != nil || len(documents) == 0 {
			s.reject(renderingFails, fmt.Errorf("reading the values of the chart: %w", err))
			return
		}
		want, arrived := s.pending(from)[0], false
		present := s.presentKeys(text, documents[0], from, want)
		guessed := guessKeys(s.before.ID, want.section, documents[0], s.Source.Helm.Templates())
		for group, keys := range [][]valueKey{slices.Concat(present, guessed.likely), guessed.possible, guessed.remaining} {
			if arrived && s.foundConfined {
				return
			}
			m := &markers{section: want.section, mark: func(candidates []int) source.Input {
				return source.Input{Changes: from.changes, Values: markValues(keys, candidates, want)}
			}}
			candidates := indices(len(keys))
			for range maxRounds {
				k, ok := s.arrival(ctx, m, candidates)
				if !ok {
					break
				}
				arrived = true
				for _, at := range s.nearestFirst(places, keys[k].path, from) {
					p := s.setValue(at, keys[k], from)
					p.isTraced = group == 0 && k < len(present)
					if p.hidesTraced = group == 0 && !p.isTraced && candidates[0] < len(present); !yield(p) {
						return
					}
				}
				candidates = slices.DeleteFunc(candidates, func(other int) bool {
					return other == k || slices.Contains(m.rejected, other) || keys[other].isBlock && keys[k].isBlock && slices.Equal(keys[other].path, keys[k].path)
				})
			}
			if group > 0 || arrived {
				continue
			}
			// Also try the keys whose markers were rejected. A template that enforces a maximum, or
			// requires a complete block, may reject a marker but accept the real edit.
			for _, k := range m.rejected[:min(len(m.rejected), maxRejected)] {
				p := s.setValue(places[0], keys[k], from)
				if p.isGuess = k >= len(present); !yield(p) {
					return
				}
			}
		}
	}
}

// nearestFirst moves the environment's places that already have more of a key's path to the front.
func (s *search) nearestFirst(places []source.Location, key yamledit.Path, from *state) []source.Location {
	missingKeys := func(at source.Location) int {
		present := len(key)
		for present > 0 && s.Source.Node(at.Below(key[:present]), from.changes) == nil {
			present--
		}
		return len(key) - present
	}

	return slices.SortedStableFunc(slices.Values(places), func(a, b source.Location) int {
		return cmp.Or(cmp.Compare(a.File.Scope, b.File.Scope), cmp.Compare(missingKeys(a), missingKeys(b)))
	})
}

// markValues returns Helm values that set the marker of each candidate. If two keys conflict, only
// the first is set.
func markValues(keys []valueKey, candidates []int, want setting) *yaml.Node {
	root := yamledit.Mapping()
	markersWithin := map[string]*yaml.Node{}
	for _, i := range candidates {
		path, value := keys[i].path, yamledit.String(marker(i, ""))
		if keys[i].isBlock {
			path = path.Key(string(want.section), "cpu")
		} else if keys[i].within != nil {
			value = keys[i].within(value)
			if first := markersWithin[path.String()]; first != nil {
				addMarker(first, value, marker(i, ""))
				continue
			}
			markersWithin[path.String()] = value
		}
		at := root
		for len(path) > 0 && yamledit.Get(at, path[0].Key) != nil {
			at, path = yamledit.Get(at, path[0].Key), path[1:]
		}
		if len(path) > 0 && at.Kind == yaml.MappingNode {
			at.Content = append(at.Content, yamledit.Nest(path, value).Content...)
		}
	}
	return root
}

// addMarker transfers a marker between two copies of a list, and keeps the marker's position.
func addMarker(to, from *yaml.Node, marker string) {
	if from.Value == marker {
		*to = *from
	}
	for i := range min(len(to.Content), len(from.Content)) {
		addMarker(to.Content[i], from.Content[i], marker)
	}
}

// setValue proposes to set a key in the environment's values.
func (s *search) setValue(values source.Location, key valueKey, from *state) proposal {
	at := values.Below(key.path)
	if key.isBlock {
		return s.setResources(at, s.pending(from))
	}
	p := proposal{file: at.File, edit: func(text string, spell spelling) (string, error) {
		value := spell(s.pending(from)[0].value)
		if key.within != nil {
			value = key.within(value)
		}
		return setDetached(text, at, value)
	}}
	if key.within != nil {
		p.note = repeatedDefaultNote(key.path)
	}
	return p
}

// repeatedDefaultNote explains an edit that copies a list or a string from the chart's defaults.
func repeatedDefaultNote(key yamledit.Path) string {
	return fmt.Sprintf("Helm cannot override a part of %s, so the edit repeats the chart's whole default. Later changes to that default will not apply.", key)
}

// presentKeys returns the keys of the merged values that hold the container's present limit or
// request.
func (s *search) presentKeys(text string, root *yaml.Node, from *state, want setting) []valueKey {
	var all []valueKey
	for _, at := range occurrences(text, from.rendering.Find(s.before.ID).CPU(want.section)) {
		_, path, node, whole := scalarAt(text, at)
		keys := path.LeadingKeys()
		switch n := len(path) - 2; {
		case node == nil:
		case whole && len(keys) == len(path) && n >= 0 && path.Last() == "cpu" && path[n].Key == string(want.section):
			all = append(all, valueKey{path: path[:n], isBlock: true})
		case whole && len(keys) == len(path) && n >= 0 && path.Last() == "cpu" && (path[n].Key == "limits" || path[n].Key == "requests"):
			// Skip a key under "requests" when looking for a limit, and vice versa. Its marker
			// could appear only if the template mixes up limits and requests.
		case whole && len(keys) == len(path):
			all = append(all, valueKey{path: path})
		case !s.Source.Helm.SetByUser(from.changes, keys):
			// Copy only the chart's own defaults. A list from another values file may contain
			// secrets.
			all = append(all, valueKey{path: keys, within: func(quantity *yaml.Node) *yaml.Node {
				edited, err := yamledit.Set(text, 0, path, quantity)
				if !whole || err != nil {
					edited = at.replace(text, quantity.Value)
				}
				if documents, _ := yamledit.Parse(edited); len(documents) > 0 && keys.In(documents[0]) != nil {
					return yamledit.Copy(keys.In(documents[0]))
				}
				return yamledit.Copy(keys.In(root))
			}})
		}
	}
	return all
}
