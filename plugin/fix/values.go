package fix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// valueKey is a key in a chart's values. The key may set a container's CPU limit or request.
type valueKey struct {
	path yamledit.Path
	// isBlock reports that the key holds a block of limits and requests. Other keys hold a single
	// quantity.
	isBlock bool
	// copyWithQuantity is set if the quantity is inside a list or a string, which Helm can
	// only replace as a whole. The function returns the key's whole value, with the quantity
	// replaced.
	copyWithQuantity func(quantity *yaml.Node) *yaml.Node
}

// keyGroup holds the keys whose markers are rendered together.
type keyGroup struct {
	keys []valueKey
	// presentKeyCount is the number of keys, at the start of the list, that hold the container's present value.
	presentKeyCount int
	markers         *markers
}

// overrideValues proposes to add a key to the environment's values. It sets a marker at each key
// that could hold resources in the merged values. It then proposes the key whose marker appears in
// the container. The likely keys are tried first, and the wider guesses later.
func (s *search) overrideValues(ctx context.Context, from *state) iter.Seq[proposal] {
	return func(yield func(proposal) bool) {
		places := s.ownValues()
		if len(places) == 0 {
			return
		}

		anyArrived := false
		for i, group := range s.groupValueKeys(ctx, from) {
			// Skip the wider guesses if a solution already leaves the other workloads unchanged. The
			// consumer of the proposals sets solvedWithinWorkload.
			if anyArrived && s.solvedWithinWorkload {
				return
			}

			for p := range s.setArrivingKeys(ctx, from, group, places) {
				anyArrived = true
				if !yield(p) {
					return
				}
			}

			isLikelyGroup := i == 0
			if isLikelyGroup && !anyArrived {
				for p := range s.setRejectedKeys(from, group, places[0]) {
					if !yield(p) {
						return
					}
				}
			}
		}
	}
}

// groupValueKeys returns the likely, the possible and the remaining keys for the first pending
// setting. If the chart's values can't be read, it records the reason and returns nil.
func (s *search) groupValueKeys(ctx context.Context, from *state) []keyGroup {
	text, err := s.Source.Helm.MergedValues(ctx, from.changes)
	var documents []*yaml.Node
	if err == nil {
		documents, err = yamledit.Parse(text)
	}
	if err == nil && len(documents) == 0 {
		err = errors.New("they are empty")
	}
	if err != nil {
		s.recordFailure(renderingFails, fmt.Errorf("reading the values of the chart: %w", err))
		return nil
	}

	want := s.pendingSettings(from)[0]
	present := s.presentKeys(text, documents[0], from, want)
	guessed := guessKeys(s.before.ID, want.section, documents[0], s.Source.Helm.Templates())
	groups := []keyGroup{
		{keys: slices.Concat(present, guessed.likely), presentKeyCount: len(present)},
		{keys: guessed.possible},
		{keys: guessed.remaining},
	}

	for i, group := range groups {
		mark := func(candidates []int) render.Input {
			return render.Input{Changes: from.changes, Values: markValues(group.keys, candidates, want)}
		}
		groups[i].markers = &markers{section: want.section, mark: mark}
	}
	return groups
}

// setArrivingKeys proposes, for each place, to set the key whose marker appears in the container.
// That key may hide a more specific key, so the search is repeated without the proposed key.
func (s *search) setArrivingKeys(ctx context.Context, from *state, group keyGroup, places []render.Location) iter.Seq[proposal] {
	const maxRounds = 3
	return func(yield func(proposal) bool) {
		candidates := indices(len(group.keys))
		for range maxRounds {
			arrived, ok := s.findArrivingMarker(ctx, group.markers, candidates)
			if !ok {
				return
			}

			key := group.keys[arrived]
			// The first group.presentKeyCount keys hold the present value, and the candidates are in ascending
			// order.
			hasPresentValue := arrived < group.presentKeyCount
			presentKeyWasMarked := candidates[0] < group.presentKeyCount
			for _, at := range s.nearestFirst(places, key.path, from) {
				p := s.setValue(at, key, from)
				p.isPresentKey = hasPresentValue
				p.overridesPresentKey = !hasPresentValue && presentKeyWasMarked
				if !yield(p) {
					return
				}
			}

			candidates = slices.DeleteFunc(candidates, func(i int) bool {
				other := group.keys[i]
				isSameBlock := other.isBlock && key.isBlock && slices.Equal(other.path, key.path)
				return i == arrived || isSameBlock || slices.Contains(group.markers.rejected, i)
			})
		}
	}
}

// setRejectedKeys proposes to set the keys whose markers were rejected. A template that enforces a
// maximum, or requires a complete block, may reject a marker but accept the real edit.
func (s *search) setRejectedKeys(from *state, group keyGroup, at render.Location) iter.Seq[proposal] {
	const maxRejected = 3
	return func(yield func(proposal) bool) {
		rejected := group.markers.rejected
		for _, i := range rejected[:min(len(rejected), maxRejected)] {
			p := s.setValue(at, group.keys[i], from)
			p.isGuess = i >= group.presentKeyCount
			if !yield(p) {
				return
			}
		}
	}
}

// nearestFirst sorts the places for a new key. The environment's own files precede shared files. Within a
// scope, a place wins if more of the key's path already exists there.
func (s *search) nearestFirst(places []render.Location, key yamledit.Path, from *state) []render.Location {
	missingKeys := func(at render.Location) int {
		present := len(key)
		for present > 0 && s.Source.Node(at.Below(key[:present]), from.changes) == nil {
			present--
		}
		return len(key) - present
	}

	return slices.SortedStableFunc(slices.Values(places), func(a, b render.Location) int {
		return cmp.Or(cmp.Compare(a.File.Scope, b.File.Scope), cmp.Compare(missingKeys(a), missingKeys(b)))
	})
}

// markValues returns Helm values that set the marker of each candidate. If two keys conflict, only
// the first is set.
func markValues(keys []valueKey, candidates []int, want setting) *yaml.Node {
	root := yamledit.Mapping()
	markersWithin := map[string]*yaml.Node{}
	for _, i := range candidates {
		path := keys[i].path
		value := yamledit.String(marker(i, ""))
		if keys[i].isBlock {
			path = path.Key(string(want.section), "cpu")
		} else if keys[i].copyWithQuantity != nil {
			// The quantity is inside a list or a string. Candidates in the same list share one copy of it.
			value = keys[i].copyWithQuantity(value)
			if first := markersWithin[path.String()]; first != nil {
				addMarker(first, value, marker(i, ""))
				continue
			}
			markersWithin[path.String()] = value
		}
		setIfAbsent(root, path, value)
	}

	return root
}

// setIfAbsent adds a value at a path, unless the path exists or leads through a scalar or a list.
func setIfAbsent(root *yaml.Node, path yamledit.Path, value *yaml.Node) {
	parent := root
	for len(path) > 0 && yamledit.Get(parent, path[0].Key) != nil {
		parent = yamledit.Get(parent, path[0].Key)
		path = path[1:]
	}

	if len(path) > 0 && parent.Kind == yaml.MappingNode {
		parent.Content = append(parent.Content, yamledit.Nest(path, value).Content...)
	}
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

// setValue proposes to set a key in the environment's values. A key for a block of resources takes all
// settings that the container still lacks. Any other key holds one quantity, so it takes only the first of
// those settings, for which the key was found.
func (s *search) setValue(values render.Location, key valueKey, soFar *state) proposal {
	at := values.Below(key.path)
	if key.isBlock {
		return s.setResources(at, s.pendingSettings(soFar))
	}

	edit := func(text string, toYAML spelling) (string, error) {
		value := toYAML(s.pendingSettings(soFar)[0].value)
		if key.copyWithQuantity != nil {
			// Helm replaces a list or a string as a whole, so write a copy of it with the new quantity
			// inside.
			value = key.copyWithQuantity(value)
		}
		return setDetached(text, at, value)
	}

	p := proposal{file: at.File, edit: edit}
	if key.copyWithQuantity != nil {
		p.note = repeatedDefaultNote(key.path)
	}
	return p
}

// repeatedDefaultNote explains an edit that copies a list or a string from the chart's defaults.
func repeatedDefaultNote(key yamledit.Path) string {
	return fmt.Sprintf("Helm cannot override a part of %s, so the edit repeats the chart's whole default. Later changes to that default will not apply.", key)
}

// presentKeys returns the keys of the merged values that hold the container's present limit or
// request. The arguments text and root are those values, as YAML and parsed.
func (s *search) presentKeys(text string, root *yaml.Node, from *state, want setting) []valueKey {
	var all []valueKey
	for _, at := range findCPUQuantities(text, from.rendering.Find(s.before.ID).CPU(want.section)) {
		_, path, node, whole := scalarAt(text, at)
		if node == nil {
			continue
		}

		keys := path.LeadingKeys()
		hasOwnKey := whole && len(keys) == len(path) // The quantity is not inside a list or a string.
		parent := len(path) - 2
		isCPUEntry := hasOwnKey && parent >= 0 && path.Last() == "cpu"

		switch {
		case isCPUEntry && path[parent].Key == string(want.section):
			all = append(all, blockAt(path[:parent]))
		case isCPUEntry && (path[parent].Key == "limits" || path[parent].Key == "requests"):
			// Skip a key under "requests" when looking for a limit, and vice versa. Its marker
			// could appear only if the template mixes up limits and requests.
		case hasOwnKey:
			all = append(all, valueKey{path: path})
		case !s.Source.Helm.SetByUser(from.changes, keys):
			// Copy only the chart's own defaults. A list from another values file may contain
			// secrets.
			copyWithQuantity := func(quantity *yaml.Node) *yaml.Node {
				edited, err := yamledit.Set(text, 0, path, quantity)
				if !whole || err != nil {
					edited = at.replace(text, quantity.Value)
				}
				if documents, _ := yamledit.Parse(edited); len(documents) > 0 && keys.In(documents[0]) != nil {
					return yamledit.Copy(keys.In(documents[0]))
				}
				return yamledit.Copy(keys.In(root))
			}
			all = append(all, valueKey{path: keys, copyWithQuantity: copyWithQuantity})
		}
	}

	return all
}
