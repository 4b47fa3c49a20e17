package render

import (
	"context"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
)

// layer is one step from the files to the workloads. The first layer renders a path or a command.
// Each further layer renders the directory of a Flux Kustomization that the layer above it yields.
type layer struct {
	parent *layer
	// deployer is the Flux Kustomization in the parent's output. The first layer has none.
	deployer *manifest.Object
	// hasSecondDeployer reports that another Flux Kustomization of the parent deploys the same path.
	hasSecondDeployer bool

	path  string
	files []*File
	// kustomization is nil unless the path is a Kustomize directory.
	kustomization *File
	// build renders the files. The objects are the output of all layers above, the nearest first.
	build func(ctx context.Context, in Input, above manifest.Rendering) ([]*yaml.Node, error)

	unchanged, latest *output
}

// output is a rendering of a layer.
type output struct {
	changes   Changes
	documents []*yaml.Node
	objects   manifest.Rendering
	// visible holds the objects, followed by the objects of the layers above.
	visible manifest.Rendering
}

// upward yields the layer and the layers above it.
func (l *layer) upward(yield func(*layer) bool) {
	if l != nil && yield(l) {
		l.parent.upward(yield)
	}
}

// reads reports whether a file is an input of the layer or of a layer above it.
func (l *layer) reads(f *File) bool {
	return l != nil && (slices.Contains(l.files, f) || l.parent.reads(f))
}

// render returns the layer's output. Most edits concern only the last layer, so outputs are reused.
func (l *layer) render(ctx context.Context, in Input) (*output, error) {
	in.Changes = maps.Clone(in.Changes)
	maps.DeleteFunc(in.Changes, func(f *File, _ string) bool { return !l.reads(f) })
	for _, known := range []*output{l.unchanged, l.latest} {
		if known != nil && !in.Fresh && maps.Equal(known.changes, in.Changes) {
			return known, nil
		}
	}

	above, err := l.renderAbove(ctx, in)
	if err != nil {
		return nil, err
	}
	documents, err := l.build(ctx, in, above)
	if err != nil {
		return nil, err
	}

	objects := manifest.Read(documents)
	l.latest = &output{
		changes:   in.Changes,
		documents: documents,
		objects:   objects,
		visible:   slices.Concat(objects, above),
	}
	if len(in.Changes) == 0 && l.unchanged == nil {
		l.unchanged = l.latest
	}
	return l.latest, nil
}

// renderAbove returns the objects of the layers above. It fails if an edit changes a workload, a release or
// a Flux Kustomization there, other than the Flux Kustomization that deploys this layer.
func (l *layer) renderAbove(ctx context.Context, in Input) (manifest.Rendering, error) {
	if l.parent == nil {
		return nil, nil
	}
	out, err := l.parent.render(ctx, Input{Changes: in.Changes, Trial: in.Trial})
	if err != nil {
		return nil, err
	}
	// Skip the check for markers, for the first rendering, and if the layer above has the same objects.
	if in.Trial || l.unchanged == nil || l.deploysItself() {
		return out.visible, nil
	}

	others := func(all manifest.Rendering) manifest.Rendering {
		return keep(all, func(o *manifest.Object) bool { return leadsToPods(o) && o.ObjectID != l.deployer.ObjectID })
	}
	return out.visible, checkUnchanged(others(l.parent.unchanged.objects), others(out.objects))
}

// deploysItself reports whether the layer yields its own deployer, as after flux bootstrap. The layer
// above then renders the same objects.
func (l *layer) deploysItself() bool {
	return findObject(l.unchanged.objects, l.deployer.ObjectID) != nil
}

// OtherWorkloadError reports that an edit changes an object beside the rendered release or Flux
// Kustomization. The effect of that change is unknown.
type OtherWorkloadError struct{ Object manifest.ObjectID }

func (e *OtherWorkloadError) Error() string { return "would also change " + e.Object.String() }

// checkUnchanged returns an error with an object that differs between two renderings, or nil.
func checkUnchanged(before, after manifest.Rendering) error {
	switch d := manifest.Compare(before, after); {
	case len(d.Objects) > 0:
		return &OtherWorkloadError{d.Objects[0]}
	case len(d.Containers) > 0:
		return &OtherWorkloadError{d.Containers[0].Before.ObjectID}
	case len(d.Fields) > 0:
		return &OtherWorkloadError{d.Fields[0].Object}
	}
	return nil
}

// findObject returns an object, or nil. An empty namespace matches any namespace.
func findObject(objects manifest.Rendering, id manifest.ObjectID) *manifest.Object {
	for _, o := range objects {
		if o.Kind == id.Kind && o.Name == id.Name && sameNamespace(o.Namespace, id.Namespace) {
			return o
		}
	}
	return nil
}

// keep returns the items that satisfy a condition.
func keep[S ~[]E, E any](all S, condition func(E) bool) S {
	return slices.DeleteFunc(slices.Clone(all), func(item E) bool { return !condition(item) })
}

// prefer is like keep, but it returns all items if none satisfies the condition.
func prefer[S ~[]E, E any](all S, condition func(E) bool) S {
	if some := keep(all, condition); len(some) > 0 {
		return some
	}
	return all
}
