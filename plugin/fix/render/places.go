package render

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// placesForValues returns the places at which inline values can be added to a release, the best one
// first. These are the environment's own definition or patch of the release, and a new patch.
func (s *Source) placesForValues(r *release) []Location {
	// A patch would replace a list or a string as a whole, so that part must exist already.
	isMergeable := len(r.valuesPath.LeadingKeys()) == len(r.valuesPath)
	names := []string{r.id.Name}
	for _, overlay := range s.Overlays {
		names = append(names, overlay.Target(r.id).Name)
	}

	var all []Location
	for at, n := range s.definitionsIn(s.Files) {
		name := yamledit.Text(n, "metadata", "name")
		hasName := slices.Contains(names, name) || HasVariable(name)
		hasNamespace := s.UsesKustomize() || sameNamespace(yamledit.Text(n, "metadata", "namespace"), r.id.Namespace)
		acceptsValues := isMergeable || r.valuesPath.LeadingKeys().In(n) != nil
		if typeOf(n) == typeOf(r.root) && hasName && hasNamespace && acceptsValues && at.File.Scope != ReadOnly {
			all = append(all, at.Below(r.valuesPath))
		}
	}
	if !isMergeable {
		return all
	}

	for _, overlay := range s.Overlays {
		target := overlay.Target(r.id)
		all = append(all, newReleasePatch(r, overlay, target))
		if written, found := s.WrittenID(target); found {
			all = append(all, newReleasePatch(r, overlay, written))
		}
	}
	return all
}

// WrittenID returns the ID that an object may have before Flux substitutes its name or namespace.
func (s *Source) WrittenID(id manifest.ObjectID) (written manifest.ObjectID, found bool) {
	for _, o := range s.objectsIn(s.layer.files...) {
		hasVariableNamespace := o.Name == id.Name && HasVariable(o.Namespace)
		if o.Kind == id.Kind && (hasVariableNamespace || HasVariable(o.Name)) {
			return manifest.ObjectID{Kind: o.Kind, Name: o.Name}, true
		}
	}
	return id, false
}

// newReleasePatch returns the place of the values in a patch that does not exist yet.
func newReleasePatch(r *release, overlay Overlay, target manifest.ObjectID) Location {
	body := yamledit.Strings("apiVersion", yamledit.Text(r.root, "apiVersion"), "kind", r.id.Kind)
	body.Content = append(body.Content, yamledit.String("metadata"), yamledit.Strings("name", overlay.Target(r.id).Name))
	encoded, _ := yamledit.Encode(body) // A tree of strings always encodes.

	return overlay.NewPatch(overlay.File.Text, PatchTarget(target), encoded).Below(r.valuesPath)
}

// placesBehindValuesFrom returns the environment's sources of a release's valuesFrom, the last one first. It
// also updates the scopes of their files, depending on whether other releases use the same ConfigMap or
// Secret.
func (s *Source) placesBehindValuesFrom(r *release) []Location {
	var all []Location
	for _, from := range r.valuesFrom {
		// The rendering shows whether an edit changes the other releases of the same layer.
		otherUsers := keep(s.references.valuesUsers[from.id.Name], func(ref reference) bool {
			isRendered := slices.Contains(s.layer.files, s.byPath[ref.from])
			return !isRendered && ref.name != r.id.Name && sameNamespace(ref.namespace, r.id.Namespace)
		})

		for _, entry := range s.findData(from.id) {
			switch {
			case entry.key != from.key || entry.definedIn.Scope != Own:
				continue
			case len(otherUsers) > 0 && !slices.ContainsFunc(s.objectsIn(entry.File), isRelease):
				entry.File.shareWith(otherUsers)
			case len(otherUsers) == 0:
				entry.File.Scope = Own
				all = append(all, entry.Location)
			}
		}
	}
	slices.Reverse(all)

	// A file that seems to hold secrets is a candidate only if the user selects the file to change.
	return keep(all, func(at Location) bool {
		return s.spec.File != "" || !secretName.MatchString(filepath.Base(at.File.Path))
	})
}

// dataEntry is the source of an entry in a ConfigMap or a Secret.
type dataEntry struct {
	Location
	// key is empty for an env file and for a generator's literals.
	key string
	// definedIn is the manifest, or the kustomization with the generator.
	definedIn *File
}

// findData returns the sources of a rendered ConfigMap or Secret. Kustomize may have extended its name.
func (s *Source) findData(id manifest.ObjectID) []dataEntry {
	fieldsByKind := map[string]struct{ data, generator string }{
		"ConfigMap": {"data", "configMapGenerator"},
		"Secret":    {"stringData", "secretGenerator"},
	}
	fields := fieldsByKind[id.Kind]

	byName := map[string][]dataEntry{}
	for at, n := range s.definitionsIn(s.Files) {
		if name := yamledit.Text(n, "metadata", "name"); yamledit.Text(n, "kind") == id.Kind {
			for key := range yamledit.Entries(yamledit.Get(n, fields.data)) {
				content := at.Below(yamledit.Keys(fields.data, key).Embedded())
				byName[name] = append(byName[name], dataEntry{Location: content, key: key, definedIn: at.File})
			}
		}
	}
	for _, f := range s.Files {
		list := Location{File: f, Path: yamledit.Keys(fields.generator)}
		for _, generator := range yamledit.Items(s.Node(list, nil)) {
			name := yamledit.Text(generator, "name")
			byName[name] = append(byName[name], s.generatorInputs(list, generator)...)
		}
	}

	// The best match is the longest written name that is a part of the rendered name.
	longest := ""
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if strings.Contains(id.Name, name) && len(name) > len(longest) {
			longest = name
		}
	}
	return byName[longest]
}

// generatorInputs returns the data sources of one item of a configMapGenerator or a secretGenerator. Env
// files and literals can define many keys, so their entries have the key "".
func (s *Source) generatorInputs(list Location, generator *yaml.Node) []dataEntry {
	kustomization := list.File
	var all []dataEntry
	add := func(key, name string) {
		if f := s.fileBeside(kustomization, name); f != nil {
			all = append(all, dataEntry{Location: s.valuesIn(f), key: key, definedIn: kustomization})
		}
	}

	for _, item := range stringsAt(generator, "files") {
		if key, name, hasKey := strings.Cut(item, "="); hasKey {
			add(key, name)
		} else {
			add(filepath.Base(item), item)
		}
	}
	for _, name := range stringsAt(generator, "envs") {
		add("", name)
	}
	if yamledit.Get(generator, "literals") != nil {
		all = append(all, dataEntry{Location: list, definedIn: kustomization})
	}
	return all
}

// fileBeside returns the input file that a kustomization refers to, or nil.
func (s *Source) fileBeside(kustomization *File, name string) *File {
	path, _ := filepath.EvalSymlinks(filepath.Join(filepath.Dir(kustomization.Path), name)) // A missing file is no input.
	return s.byPath[path]
}

// InflatedChart is an item of a kustomization's helmCharts.
type InflatedChart struct {
	// Values lists the places of the item's values, the best place for a new key first.
	Values []Location
	// Defaults are the chart's own values. They may be nil.
	Defaults *yaml.Node
}

// InflatedCharts returns the charts that Kustomize renders.
func (s *Source) InflatedCharts() []InflatedChart {
	var all []InflatedChart
	for _, f := range keep(s.Files, func(f *File) bool { return s.references.isKustomization(f.Path) }) {
		root := s.Node(Location{File: f}, nil)
		for i, item := range yamledit.Items(yamledit.Get(root, "helmCharts")) {
			var chart InflatedChart
			fileNames := append([]string{yamledit.Text(item, "valuesFile")}, stringsAt(item, "additionalValuesFiles")...)
			for _, name := range fileNames {
				if values := s.fileBeside(f, name); values != nil {
					// A later file overrides an earlier file, so the later file goes first.
					chart.Values = slices.Insert(chart.Values, 0, s.valuesIn(values))
				}
			}
			if yamledit.Get(item, "valuesInline") != nil {
				inline := yamledit.Keys("helmCharts").Index(i).Key("valuesInline")
				chart.Values = append(chart.Values, Location{File: f, Path: inline})
			}

			for _, dir := range chartDirectories(filepath.Dir(f.Path), root, item) {
				text, _ := readText(s.workspace.path(filepath.Join(dir, "values.yaml")), maxTextSize) // Only one of the directories exists.
				chart.Defaults = cmp.Or(yamledit.Structure(text), chart.Defaults)
			}
			all = append(all, chart)
		}
	}
	return all
}
