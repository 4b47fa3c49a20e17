package fix

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// patchOverlays proposes to add an inline patch to one of the environment's overlays.
func (s *search) patchOverlays(_ context.Context, from *state) iter.Seq[proposal] {
	var all []proposal
	for _, overlay := range s.Source.Overlays {
		if s.mayEditOrRecord(overlay.File) {
			s.hasOwnPlace = true
			all = append(all, s.patchOverlay(overlay, from)...)
		}
	}
	return slices.Values(all)
}

// patchOverlay returns one proposal for each way in which a patch can address the container's object.
func (s *search) patchOverlay(overlay render.Overlay, from *state) []proposal {
	settings := s.pendingSettings(from)
	id := overlay.Target(s.before.ObjectID)
	written, _ := s.Source.WrittenID(id)
	unqualified := manifest.ObjectID{Kind: id.Kind, Name: id.Name}
	original := manifest.ObjectID{Kind: id.Kind, Name: s.originalName(id)}

	merge := func(id manifest.ObjectID) func(spelling) string {
		return func(spell spelling) string { return s.mergePatch(id, settings, spell) }
	}

	variants := []struct {
		target *yaml.Node
		patch  func(spelling) string
	}{
		{render.PatchTarget(id), merge(unqualified)},
		// Try a patch without a target selector. A selector would also match objects that had this
		// name before a base renamed them.
		{nil, merge(id)},
		// Try the original name, because a transformer may rename the object after the patches are
		// applied.
		{render.PatchTarget(original), merge(original)},
		// Try the name as it is written before Flux substitutes variables.
		{render.PatchTarget(written), merge(unqualified)},
		// Try a JSON patch, because a strategic merge patch would replace the whole list of
		// containers in a custom resource.
		{render.PatchTarget(id), func(spell spelling) string { return s.jsonPatch(from, settings, spell) }},
	}

	var all []proposal
	for _, v := range variants {
		edit := func(text string, spell spelling) (string, error) {
			added := overlay.NewPatch(text, v.target, v.patch(spell)).Scaffold
			return yamledit.Set(text, overlay.Document, added.Path, added.Node)
		}
		all = append(all, proposal{file: overlay.File, edit: edit, onlyForTarget: true})
	}

	return all
}

// originalName guesses an object's name before Kustomize added prefixes and suffixes. It looks for
// names in the source files that are substrings of the rendered name, and returns the longest.
func (s *search) originalName(id manifest.ObjectID) string {
	var longest string
	for _, f := range s.Source.Files {
		for _, o := range manifest.Read(s.Source.Documents(f, nil)) {
			if o.Kind == id.Kind && strings.Contains(id.Name, o.Name) && len(o.Name) > len(longest) {
				longest = o.Name
			}
		}
	}
	return cmp.Or(longest, id.Name)
}

// mergePatch returns a strategic merge patch. Kustomize moves the containers of a patch to the front, so
// the patch also lists the preceding containers to keep their order.
func (s *search) mergePatch(id manifest.ObjectID, settings []setting, spell spelling) string {
	resources := yamledit.Mapping()
	for _, want := range settings {
		section := yamledit.Nest(yamledit.Keys(string(want.section), "cpu"), spell(want.value))
		resources.Content = append(resources.Content, section.Content...)
	}

	c := s.before
	body := yamledit.Nest(c.Path.Key("resources"), resources)
	if !c.IsPod() {
		containers := listContainersThrough(c)
		last := containers.Content[len(containers.Content)-1]
		last.Content = append(last.Content, yamledit.String("resources"), resources)
		body = yamledit.Nest(c.Path.LeadingKeys(), containers)
	}

	patch := yamledit.Strings("apiVersion", yamledit.Text(c.Object.Root, "apiVersion"), "kind", id.Kind)
	metadata := yamledit.Nest(yamledit.Keys("metadata"), yamledit.Strings("name", id.Name, "namespace", id.Namespace))
	patch.Content = slices.Concat(patch.Content, metadata.Content, body.Content)

	text, _ := yamledit.Encode(patch) // A tree of strings always encodes.
	return text
}

// listContainersThrough returns the pod's list of containers or init containers, up to and including c.
// Each item has only a name.
func listContainersThrough(c *manifest.Container) *yaml.Node {
	list := yamledit.List()
	position := slices.Index(c.Object.Containers, c)
	for _, other := range c.Object.Containers[:position+1] {
		if other.Init == c.Init {
			list.Content = append(list.Content, yamledit.Strings("name", other.Container))
		}
	}
	return list
}

// jsonPatch returns a JSON patch. Its first operation fails if the container moves to another index.
func (s *search) jsonPatch(from *state, settings []setting, spell spelling) string {
	c := from.rendering.Find(s.before.ID)
	containerPath := "/" + strings.ReplaceAll(c.Path.LeadingKeys().String(), ".", "/")
	patch := yamledit.List()
	if !c.IsPod() {
		containerPath += fmt.Sprintf("/%d", c.Path[len(c.Path)-1].Index)
		patch = yamledit.List(yamledit.Strings("op", "test", "path", containerPath+"/name", "value", c.Container))
	}

	add := func(path string, value *yaml.Node) {
		op := yamledit.Strings("op", "add", "path", containerPath+path)
		op.Content = append(op.Content, yamledit.String("value"), value)
		patch.Content = append(patch.Content, op)
	}

	if yamledit.IsNull(c.Resources) {
		add("/resources", yamledit.Mapping())
	}

	for _, want := range settings {
		path := "/resources/" + string(want.section)
		if yamledit.IsNull(yamledit.Get(c.Resources, string(want.section))) {
			add(path, yamledit.Nest(yamledit.Keys("cpu"), spell(want.value)))
		} else {
			add(path+"/cpu", spell(want.value))
		}
	}

	text, _ := yamledit.Encode(patch) // A tree of strings always encodes.
	return text
}
