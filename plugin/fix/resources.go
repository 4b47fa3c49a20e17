package fix

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// setDetached returns the text with a value set at the keys below a location. If the path leads through a
// YAML alias, the anchored value is left unchanged.
func setDetached(text string, at render.Location, value *yaml.Node, keys ...string) (string, error) {
	text, err := addScaffold(text, at)
	if err != nil {
		return "", err
	}

	present := yamledit.Text(at.Below(yamledit.Keys(keys...)).In(text))
	if render.HasVariable(present) {
		return "", fmt.Errorf("the value comes from %s; change that variable by hand", present)
	}

	path := at.Path.Key(keys...)
	detached := yamledit.Detach(text, at.Document, path)
	return yamledit.Set(detached, at.Document, path, value)
}

// addScaffold adds the structure that must enclose a location, such as a new patch, if the text lacks it.
func addScaffold(text string, at render.Location) (string, error) {
	if at.Scaffold == nil {
		return text, nil
	}

	scaffold := render.Location{Document: at.Document, Path: at.Scaffold.Path}
	if scaffold.In(text) != nil {
		return text, nil
	}
	return yamledit.Set(text, at.Document, at.Scaffold.Path, at.Scaffold.Node)
}

// setResources proposes to write settings into a block of resources, which need not exist yet.
func (s *search) setResources(at render.Location, settings []setting) proposal {
	write := func(text string, spell spelling) (_ string, err error) {
		for _, want := range settings {
			text, err = setDetached(text, at, spell(want.value), string(want.section), "cpu")
			if err != nil {
				return "", err
			}
		}
		return text, nil
	}

	p := proposal{file: at.File, edit: write}
	p.fallback = func(got *manifest.Container) proposal { return s.preserveOtherResources(p, at, got) }
	return p
}

// preserveOtherResources extends a proposal for a block of resources, so that the container's other
// resources stay as they were. The argument got is the container after the plain proposal, or nil.
func (s *search) preserveOtherResources(plain proposal, at render.Location, got *manifest.Container) proposal {
	lost := differingResources(s.before, got)
	gained := s.gainedResources(got)
	edit := func(text string, spell spelling) (_ string, err error) {
		for _, r := range slices.Concat(lost, gained) {
			if want := s.settingAt(r.keys); want != nil {
				r.value = spell(want.value)
			}
			text, err = setDetached(text, at, r.value, r.keys...)
			if err != nil {
				return "", err
			}
		}
		return plain.edit(text, spell)
	}

	key := at.Path
	if at.Scaffold != nil { // Show only the path inside the embedded document.
		embedded := slices.Index(key, yamledit.Step{Kind: yamledit.EmbeddedStep})
		key = key[embedded+1:]
	}

	p := proposal{file: at.File, copiesDefaults: true, edit: edit}
	p.note = fmt.Sprintf("Setting %s replaces the container's default resources, so the edit also copies the unchanged default values.", key)
	if len(gained) > 0 {
		p.note = fmt.Sprintf("Setting %s would bring back default resources that the container does not have, so the edit sets them to null.", key)
	}
	return p
}

// resourceEntry is an entry in a block of resources, such as limits.memory.
type resourceEntry struct {
	keys  []string
	value *yaml.Node
}

// differingResources returns the resource entries that the first container has, but that are
// missing or different in the second container. In many charts, an edit loses such entries, because
// setting a block of resources replaces a whole preset. Either container may be nil.
func differingResources(c, other *manifest.Container) []resourceEntry {
	if c == nil {
		return nil
	}

	var all []resourceEntry
	for section, list := range yamledit.Entries(c.Resources) {
		if len(yamledit.Items(list)) > 0 { // resource claims
			all = append(all, resourceEntry{[]string{section}, yamledit.Copy(list)})
		}
		for name, value := range yamledit.Entries(list) {
			if yamledit.IsNull(value) {
				continue
			}
			if other == nil || yamledit.Text(other.Resources, section, name) != value.Value {
				all = append(all, resourceEntry{[]string{section, name}, yamledit.Copy(value)})
			}
		}
	}

	return all
}

// gainedResources returns a null entry for each resource that an edit added unintentionally. For
// example, a values file may use null to remove the chart's defaults. If the edit replaces that
// null, the defaults come back.
func (s *search) gainedResources(got *manifest.Container) []resourceEntry {
	var all []resourceEntry
	for _, r := range differingResources(got, s.before) {
		wasAbsent := yamledit.IsNull(yamledit.Get(s.before.Resources, r.keys...))
		isIntended := s.settingAt(r.keys) != nil
		if wasAbsent && !isIntended {
			all = append(all, resourceEntry{r.keys, yamledit.Plain("null")})
		}
	}
	return all
}

// settingAt returns the setting for an entry of a block of resources, or nil.
func (s *search) settingAt(keys []string) *setting {
	for i, want := range s.settings {
		if slices.Equal(keys, []string{string(want.section), "cpu"}) {
			return &s.settings[i]
		}
	}
	return nil
}

// isNestedBlock reports whether a node may be a block of resources inside of a list or a string.
func isNestedBlock(path yamledit.Path, n *yaml.Node) bool {
	isNamedResources := path.Last() == "resources" && isMappingOrNull(n)
	isBlock := hasKey(n, "limits", "requests") || isNamedResources
	isInListOrString := len(path.LeadingKeys()) < len(path)

	return isBlock && isInListOrString
}

// addToNestedBlock proposes to edit a block of resources inside a list or a string. No key in the
// values can override such a block. The function uses markers to find out which of these blocks
// belongs to the container.
func (s *search) addToNestedBlock(ctx context.Context, from *state) iter.Seq[proposal] {
	return func(yield func(proposal) bool) {
		var blocks []render.Location
		for _, f := range s.Source.Files {
			if !s.mayEdit(f) {
				continue
			}
			for i, root := range s.Source.Documents(f, from.changes) {
				yamledit.Walk(root, nil, func(path yamledit.Path, n *yaml.Node) {
					if isNestedBlock(path, n) {
						blocks = append(blocks, render.Location{File: f, Document: i, Path: path})
					}
				})
			}
		}

		if p, found := s.addToTracedBlock(ctx, from, blocks); found {
			yield(p)
		}
	}
}

// addToTracedBlock proposes to edit the block of resources whose marker reaches the container. A marker is a
// unique CPU value that is written into a block for a trial rendering.
func (s *search) addToTracedBlock(ctx context.Context, from *state, blocks []render.Location) (p proposal, found bool) {
	section := s.pendingSettings(from)[0].section
	mark := func(candidates []int) render.Input {
		marked := maps.Clone(from.changes)
		for _, i := range candidates {
			markBlock(marked, blocks[i], section, i)
		}
		return render.Input{Changes: marked}
	}

	i, found := s.findArrivingMarker(ctx, &markers{section: section, mark: mark}, indices(len(blocks)))
	if !found {
		return proposal{}, false
	}
	return s.setResources(blocks[i], s.pendingSettings(from)), true
}

// markBlock writes a candidate's marker into a block of resources, unless the block can't be edited.
func markBlock(changes render.Changes, block render.Location, section manifest.Section, candidate int) {
	value := yamledit.String(marker(candidate, ""))
	text, err := setDetached(changes.Text(block.File), block, value, string(section), "cpu")
	if err == nil {
		changes[block.File] = text
	}
}

// addToContainer proposes to add resources to the list items that may define the container. Such an
// item can be in a manifest, in a patch, or in a Helm value such as a list of sidecars.
func (s *search) addToContainer(_ context.Context, from *state) iter.Seq[proposal] {
	const maxCandidates = 8
	type candidate struct {
		render.Location
		distance int
	}

	var all []candidate
	for _, f := range s.Source.Files {
		// Such a file yields no candidate, but mayEditOrRecord below records the file for the refusal.
		mayExplainRefusal := f.Protected != "" || f.UsedBy != nil
		if !s.mayEdit(f) && !mayExplainRefusal {
			continue
		}

		for i, root := range s.Source.Documents(f, from.changes) {
			yamledit.Walk(root, nil, func(path yamledit.Path, n *yaml.Node) {
				if distance, ok := s.resemblesContainer(root, path, n); ok && s.mayEditOrRecord(f) {
					resources := render.Location{File: f, Document: i, Path: path.Key("resources")}
					all = append(all, candidate{resources, distance})
				}
			})
		}
	}

	// Shared files come first. They are candidates only if the user has explicitly allowed changes
	// to shared files.
	slices.SortStableFunc(all, func(a, b candidate) int {
		return cmp.Or(cmp.Compare(b.File.Scope, a.File.Scope), cmp.Compare(a.distance, b.distance))
	})

	return func(yield func(proposal) bool) {
		for _, c := range all[:min(len(all), maxCandidates)] {
			if !yield(s.setResources(c.Location, s.pendingSettings(from))) {
				return
			}
		}
	}
}

// resemblesContainer reports whether a node may define the container. A lower distance means a more
// likely match.
func (s *search) resemblesContainer(root *yaml.Node, path yamledit.Path, n *yaml.Node) (distance int, ok bool) {
	if s.before.IsPod() {
		if s.Source.Helm != nil || path.Last() != "spec" || !hasKey(n, "containers", "resources") {
			return 0, false
		}
		return s.resemblesObject(root, path)
	}

	isListItem := len(path) >= 2 && path[len(path)-1].Kind == yamledit.IndexStep
	if !isListItem {
		return 0, false
	}

	listKey := path[:len(path)-1].Last()
	if s.Source.Helm != nil {
		return s.resemblesContainerInValues(listKey, n)
	}

	isContainer := listKey == "containers" || listKey == "initContainers"
	if !isContainer || yamledit.Text(n, "name") != s.before.Container {
		return 0, false
	}
	return s.resemblesObject(root, path)
}

// resemblesContainerInValues reports whether an item of a list in Helm values may define the
// container. A lower distance means a more likely match.
func (s *search) resemblesContainerInValues(listKey string, item *yaml.Node) (distance int, ok bool) {
	id := s.before.ID
	name := yamledit.Text(item, "name")
	if name == id.Container && hasKey(item, "image", "resources") {
		return 0, true
	}

	// Some charts have a list of workers or jobs, with one item per workload.
	endsWorkloadName := strings.HasSuffix("-"+id.Name, "-"+name)
	nameFits := name != "" && (name == id.Container || endsWorkloadName)

	unrelatedWords := []string{"port", "env", "volume", "secret", "dependson", "healthchecks", "from", "generator"}
	isUnrelatedList := slices.ContainsFunc(unrelatedWords, func(word string) bool {
		return strings.Contains(strings.ToLower(listKey), word)
	})

	return 1, nameFits && !isUnrelatedList
}

// resemblesObject reports whether a path is inside a definition or a patch of the container's object. The
// distance is the number of characters that Kustomize must have added to the name, so lower is better.
func (s *search) resemblesObject(root *yaml.Node, path yamledit.Path) (distance int, ok bool) {
	id := s.before.ObjectID
	kind := yamledit.Text(root, "kind")
	name := yamledit.Text(root, "metadata", "name")
	namespace := yamledit.Text(root, "metadata", "namespace")
	embedded := slices.Index(path, yamledit.Step{Kind: yamledit.EmbeddedStep})
	isInListOfObjects := strings.HasSuffix(kind, "List") && len(path) > 2 && path[0].Key == "items"

	switch {
	case isInListOfObjects:
		item := path[:2].In(root) // items[i]
		return s.resemblesObject(item, path[2:])
	case !s.Source.UsesKustomize():
		return 0, id == manifest.ObjectID{Kind: kind, Namespace: namespace, Name: name}
	case embedded > 0: // An inline patch gets the largest distance.
		patch := path[:embedded+1].In(root)
		kind = yamledit.Text(patch, "kind")
		name = yamledit.Text(patch, "metadata", "name")
		patchEntry := path[:embedded-1].In(root) // such as patches[i]
		if target := yamledit.Get(patchEntry, "target"); target != nil {
			kind = cmp.Or(yamledit.Text(target, "kind"), id.Kind)
			// The name in a target is a regular expression, so remove its escapes.
			name = strings.ReplaceAll(yamledit.Text(target, "name"), `\`, "")
		}
		return len(id.Name), name != "" && kind == id.Kind && s.mayBeNamed(name)
	}

	return len(id.Name) - len(name), kind == id.Kind && s.mayBeNamed(name)
}

// mayBeNamed reports whether Kustomize may have derived the target's name from the given name, such as
// prod-web from web. The shortest rendered name of the same kind wins: if prod-web exists, web is not the
// origin of prod-web-cache.
func (s *search) mayBeNamed(name string) bool {
	id := s.before.ObjectID
	fitsBetter := func(o *manifest.Object) bool {
		return o.Kind == id.Kind && len(o.Name) < len(id.Name) && strings.Contains(o.Name, name)
	}

	return strings.Contains(id.Name, name) && !slices.ContainsFunc(s.Rendering, fitsBetter)
}
