package render

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// Overlay is a kustomization, or the spec of a Flux Kustomization, to which a patch can be added.
type Overlay struct {
	Location
	// renamers holds the overlay and the overlays that follow it. They rename objects after the patch.
	renamers []*yaml.Node
	// viaDeployer is set if the overlay does not render the object, but the object's Flux Kustomization.
	viaDeployer *manifest.Object
}

// Target returns the name and the namespace by which the overlay's patches select a rendered object. It
// undoes the renaming that follows the patches. A replaced namespace is unknown, so it is left empty.
func (o Overlay) Target(id manifest.ObjectID) manifest.ObjectID {
	for _, n := range slices.Backward(o.renamers) {
		id.Name = strings.TrimPrefix(id.Name, yamledit.Text(n, "namePrefix"))
		id.Name = strings.TrimSuffix(id.Name, yamledit.Text(n, "nameSuffix"))
		setsNamespace := yamledit.Text(n, "namespace") != "" || yamledit.Text(n, "targetNamespace") != ""
		if setsNamespace {
			id.Namespace = ""
		}
	}
	return id
}

// NewPatch returns the location of a new patch's content in a text of the overlay's file. The
// location's scaffold adds the patch. The target may be nil.
func (o Overlay) NewPatch(text string, target *yaml.Node, content string) Location {
	patches := o.Below(yamledit.Keys("patches"))
	itemPath := patches.Path.Index(len(yamledit.Items(patches.In(text))))
	item := patch{target: target, text: content}.entry()

	at := o.Location
	at.Scaffold = &Scaffold{Path: itemPath, Node: item}
	at.Path = itemPath.Key("patch").Embedded()
	if o.viaDeployer == nil {
		return at
	}

	// The overlay renders only the object's Flux Kustomization, so the patch must be added to that.
	wrapper, pathInWrapper := wrapPatch(o.viaDeployer, item)
	at.Scaffold.Node = wrapper.entry()
	at.Path = slices.Concat(at.Path, pathInWrapper).Key("patch").Embedded()
	return at
}

// wrapPatch returns a JSON patch that appends an item to the patches of a Flux Kustomization. It also
// returns the path of the item in the text of the JSON patch.
func wrapPatch(deployer *manifest.Object, item *yaml.Node) (patch, yamledit.Path) {
	operation := yamledit.Strings("op", "add", "path", "/spec/patches/-")
	itemPath := yamledit.Keys("value")
	if !hasPatches(deployer.Root) {
		operation = yamledit.Strings("op", "add", "path", "/spec/patches")
		itemPath = itemPath.Index(0)
	}
	operation.Content = append(operation.Content, yamledit.Nest(itemPath, item).Content...)

	encoded, _ := yamledit.Encode(yamledit.List(operation)) // A tree of strings always encodes.
	target := PatchTarget(manifest.ObjectID{Kind: deployer.Kind, Name: deployer.Name})
	operationPath := yamledit.Path{}.Index(0)

	return patch{target: target, text: encoded}, slices.Concat(operationPath, itemPath)
}

// PatchTarget returns the selector of a patch for one object.
func PatchTarget(id manifest.ObjectID) *yaml.Node {
	return yamledit.Strings("kind", id.Kind, "name", regexp.QuoteMeta(id.Name), "namespace", id.Namespace)
}

// findOverlays returns the overlays of the last layer, the innermost first. An overlay is a place for a new
// patch. Its field "renamers" lists the specs that may rename an object after that patch.
func (s *Source) findOverlays() []Overlay {
	var deployerSpec []*yaml.Node
	if d := s.layer.deployer; d != nil {
		deployerSpec = append(deployerSpec, yamledit.Get(d.Root, "spec"))
	}

	var all []Overlay
	renamers := deployerSpec
	for _, f := range slices.Backward(s.enclosingKustomizations()) {
		at := Location{File: f}
		renamers = slices.Concat([]*yaml.Node{s.Node(at, nil)}, renamers)
		all = slices.Insert(all, 0, Overlay{Location: at, renamers: renamers})
	}
	for _, at := range s.deployerSpecs(s.layer) {
		all = append(all, Overlay{Location: at, renamers: deployerSpec})
	}

	// Several clusters may share the Flux Kustomization too.
	if parent := s.layer.parent; parent != nil && !s.layer.deploysItself() {
		above := s.deployerSpecs(parent)
		if parent.kustomization != nil {
			above = slices.Insert(above, 0, Location{File: parent.kustomization})
		}
		for _, at := range above {
			all = append(all, Overlay{Location: at, renamers: deployerSpec, viaDeployer: s.layer.deployer})
		}
	}
	return all
}

// enclosingKustomizations returns the kustomizations of the last layer that lead to the user's path.
func (s *Source) enclosingKustomizations() []*File {
	var all []*File
	if e := s.environment; e.layer == s.layer {
		all = append(all, s.byPath[kustomizationIn(e.path)])
		for _, ref := range e.chain {
			if ref.route == deployedByFlux {
				break
			}
			all = append(all, s.byPath[ref.from])
		}
	}

	// After flux bootstrap, the cluster's directory has no kustomization of its own.
	bootstrapped := s.byPath[kustomizationIn(filepath.Join(s.layer.path, "flux-system"))]
	all = append(all, cmp.Or(s.layer.kustomization, bootstrapped))
	return slices.Compact(keep(all, func(f *File) bool { return f != nil }))
}

// deployerSpecs returns the specs in which a patch can be added to a layer's Flux Kustomization. If that
// object already has spec.patches, only the definitions with that field count, because a list in another
// definition would replace the existing patches.
func (s *Source) deployerSpecs(l *layer) []Location {
	deployer := l.deployer
	if deployer == nil {
		return nil
	}

	var all []Location
	for at, n := range s.definitionsIn(l.parent.files) {
		isDeployer := typeOf(n) == fluxKustomization && yamledit.Text(n, "metadata", "name") == deployer.Name
		if isDeployer && hasPatches(n) == hasPatches(deployer.Root) {
			all = append(all, at.Below(yamledit.Keys("spec")))
		}
	}
	return all
}

func hasPatches(deployer *yaml.Node) bool {
	return len(yamledit.Items(yamledit.Get(deployer, "spec", "patches"))) > 0
}
