package render

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// patch is a patch for Kustomize. Kustomizations, Flux and Argo CD list patches in the same way.
type patch struct {
	target *yaml.Node
	// Either text or path is set.
	text, path string
}

// patchesIn returns the patches of a kustomization.
func patchesIn(kustomization *yaml.Node) []patch {
	var all []patch
	for _, field := range []string{"patchesStrategicMerge", "patches", "patchesJson6902"} {
		for _, item := range yamledit.Items(yamledit.Get(kustomization, field)) {
			all = append(all, readPatch(item))
		}
	}
	return all
}

// readPatch reads an item of a list of patches. The item has the field "path" or "patch", or is
// itself a file name or a patch.
func readPatch(item *yaml.Node) patch {
	p := patch{target: yamledit.Get(item, "target"), path: yamledit.Text(item, "path")}
	if p.path != "" {
		return p
	}

	content := cmp.Or(yamledit.Get(item, "patch"), item)
	isFileName := content == item && !strings.Contains(item.Value, "\n")
	switch {
	case content.Kind != yaml.ScalarNode:
		p.text, _ = yamledit.Encode(yamledit.Copy(content)) // A parsed tree always encodes.
	case isFileName:
		p.path = item.Value
	default:
		p.text = content.Value
	}
	return p
}

// maySelect reports whether a patch may apply to an object. It ignores selectors and namespaces.
func (p patch) maySelect(id manifest.ObjectID) bool {
	if p.target != nil {
		matches := func(field, text string) bool {
			pattern := yamledit.Text(p.target, field)
			ok, err := regexp.MatchString("^(?:"+pattern+")$", text)
			return pattern == "" || ok || err != nil
		}
		return matches("kind", id.Kind) && matches("name", id.Name)
	}

	documents, _ := yamledit.Parse(p.text) // Kustomize itself reports an invalid patch.
	if len(documents) > 0 && documents[0].Kind == yaml.SequenceNode {
		return true // A JSON patch does not name its object.
	}
	return slices.ContainsFunc(manifest.Read(documents), func(o *manifest.Object) bool { return o.Kind == id.Kind && o.Name == id.Name })
}

// postRender applies the patches of a post-renderer to the workloads among the documents.
func (s *Source) postRender(ctx context.Context, documents []*yaml.Node, patches []patch) ([]*yaml.Node, error) {
	var untouched []*yaml.Node
	var input strings.Builder
	used := make([]bool, len(patches))
	for _, o := range manifest.Read(documents) {
		isSelected := false
		for i, p := range patches {
			if len(o.Containers) > 0 && p.maySelect(o.ObjectID) {
				isSelected = true
				used[i] = true
			}
		}
		if !isSelected {
			untouched = append(untouched, o.Root)
			continue
		}
		text, err := yamledit.Encode(yamledit.Copy(o.Root))
		if err != nil {
			return nil, err
		}
		input.WriteString("---\n" + text)
	}

	if input.Len() == 0 {
		return documents, nil
	}
	list := yamledit.List()
	for i, p := range patches {
		if used[i] {
			list.Content = append(list.Content, p.entry())
		}
	}

	patched, err := s.applyPatches(ctx, input.String(), list)
	if err != nil {
		return nil, err
	}
	return append(untouched, patched...), nil
}

// applyPatches runs Kustomize on manifests with a post-renderer's list of patches.
func (s *Source) applyPatches(ctx context.Context, manifests string, patches *yaml.Node) ([]*yaml.Node, error) {
	kustomization, err := yamledit.Encode(yamledit.Mapping(
		yamledit.String("resources"), yamledit.List(yamledit.String("all.yaml")),
		yamledit.String("patches"), patches,
	))
	if err != nil {
		return nil, err
	}
	if _, err := s.workspace.write("post-renderer/all.yaml", manifests); err != nil {
		return nil, err
	}

	path, err := s.workspace.write("post-renderer/kustomization.yaml", kustomization)
	if err != nil {
		return nil, err
	}

	// Trial keeps the output out of the cache of unchanged documents.
	patched, err := s.runRenderer(ctx, Input{Trial: true}, installedKustomize(false).withWord(filepath.Dir(path)))
	if err != nil {
		return nil, fmt.Errorf("applying the post-renderer: %w", err)
	}
	return patched, nil
}

// entry returns an inline patch as an item of the field "patches".
func (p patch) entry() *yaml.Node {
	entry := yamledit.Mapping(yamledit.String("patch"), yamledit.String(p.text))
	if p.target != nil {
		entry.Content = slices.Insert(entry.Content, 0, yamledit.String("target"), yamledit.Copy(p.target))
	}
	return entry
}
