package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// environment is the path that the user has named, together with the files that deploy only that path.
type environment struct {
	path string
	// chain holds the references that are rendered with the path, the nearest first.
	chain []reference
	// layer is the layer that renders the path.
	layer *layer
	// named holds the objects that come from the path. It is nil if all objects of the layer do.
	named map[manifest.ObjectID]bool
}

// isNamed reports whether an object of a layer comes from the path that the user has named.
func (e environment) isNamed(l *layer, id manifest.ObjectID) bool {
	isFiltered := l == e.layer && e.named != nil
	return !isFiltered || e.named[id]
}

// IsNamed reports whether a rendered object comes from the user's path, and not from a file beside it.
func (s *Source) IsNamed(id manifest.ObjectID) bool {
	return s.Helm != nil || s.environment.isNamed(s.layer, id)
}

// openPath renders the user's path. The rendering starts as far above the path as possible, because
// each kustomization and Flux Kustomization on the way can patch the next.
func (s *Source) openPath(ctx context.Context) (environment, error) {
	path, err := s.resolvePath(ctx)
	if err != nil {
		return environment{}, err
	}
	alone, err := s.openLayer(ctx, path)
	if err != nil {
		return environment{}, err
	}

	// Shorten the chain until it renders, and warn only about the last failure.
	var failure string
	defer func() {
		if failure != "" {
			s.Warnings = append(s.Warnings, failure)
		}
	}()
	for chain := s.chainToRender(alone); len(chain) > 0; chain = chain[:len(chain)-1] {
		e, err := s.openChain(ctx, alone, chain)
		if err == nil {
			return e, nil
		}
		outermost := displayName(chain[len(chain)-1].from)
		failure = fmt.Sprintf("The patches and variables of %s were not applied: %s.", outermost, errorForWarning(err))
	}

	if err := s.checkPlain(alone); err != nil {
		return environment{}, err
	}
	return s.openChain(ctx, alone, nil)
}

// errorForWarning omits a program's message, which may quote secrets. Warnings appear in pull requests.
func errorForWarning(err error) string {
	if failure, ok := errors.AsType[*ProgramError](err); ok {
		return failure.Command + " failed"
	}
	return err.Error()
}

// resolvePath returns the real path to render, and builds the index s.references. A kustomization and its
// patches stand for their directory.
func (s *Source) resolvePath(ctx context.Context) (string, error) {
	s.noteRepository(s.spec.Path)
	path, err := realPath(s.spec.Path)
	if err != nil {
		return "", err
	}
	s.references = readReferences(ctx, entryFile(path))

	if !isFile(path) && kustomizationIn(path) == "" {
		path, err = s.narrowToRelease(path)
		if err != nil {
			return "", err
		}
	}
	if !isFile(path) || s.references.isKustomization(path) {
		return s.references.renderPathOf(path), nil
	}

	return s.resolvePatch(path)
}

// resolvePatch returns the directory of the kustomization that uses a file as a patch, and records
// the names of the patched objects. If the file is not a patch, resolvePatch returns the file's path.
func (s *Source) resolvePatch(path string) (string, error) {
	users := keep(s.references.usesOf(path), func(ref reference) bool { return ref.route.isByKustomize() })
	if !slices.ContainsFunc(users, func(ref reference) bool { return ref.route == patching }) {
		return path, nil
	}
	if len(users) > 1 {
		return "", fmt.Errorf("%s is only a patch, and several kustomizations use it; pass the directory of one environment, such as %s", displayName(path), displayName(users[0].dir))
	}

	f, err := s.addFile(path, Own)
	if err != nil {
		return "", err
	}
	for _, o := range s.objectsIn(f) {
		s.patched = append(s.patched, o.Name)
	}
	return users[0].dir, nil
}

// entryFile returns the file under which a path's users are looked up: the file itself, or a directory's
// kustomization. A plain directory gets the made-up name dir/*, which stands for any file in it.
func entryFile(path string) string {
	if isFile(path) {
		return path
	}
	return cmp.Or(kustomizationIn(path), filepath.Join(path, "*"))
}

func (s *Source) openLayer(ctx context.Context, path string) (*layer, error) {
	if kustomizationIn(path) != "" {
		return s.openKustomize(ctx, nil, path)
	}
	return s.openPlain(path)
}

// chainToRender returns the references above a path that must be rendered with the path. The layer alone
// renders just that path. The references are needed only if Flux is involved, or if they may patch an Argo
// CD Application.
func (s *Source) chainToRender(alone *layer) []reference {
	chain, _ := s.followUsers(entryFile(alone.path))
	if i := slices.IndexFunc(chain, func(ref reference) bool { return !ref.route.isByKustomizeOrFlux() }); i >= 0 {
		chain = chain[:i]
	}

	objects := s.objectsIn(alone.files...)
	isDeployedByFlux := slices.ContainsFunc(chain, func(ref reference) bool { return ref.route == deployedByFlux })
	isPatchedApplication := slices.ContainsFunc(objects, isRelease) && slices.ContainsFunc(chain, changesObjects)
	if isDeployedByFlux || isPatchedApplication || slices.ContainsFunc(objects, isFluxObject) {
		return chain
	}
	return nil
}

// openChain renders the layers from the end of a chain down to the user's path. The chain lists the users of
// that path, the nearest first. The layer alone renders just that path.
func (s *Source) openChain(ctx context.Context, alone *layer, chain []reference) (e environment, err error) {
	l := alone
	if len(chain) > 0 {
		outermost := s.references.renderPathOf(chain[len(chain)-1].from)
		l, err = s.openLayer(ctx, outermost)
		if err != nil {
			return e, err
		}
	}
	l = s.withFilesBeside(l)
	if _, err := l.render(ctx, Input{}); err != nil {
		return e, err
	}

	for _, ref := range slices.Backward(chain) {
		if ref.route != deployedByFlux {
			continue
		}
		dir, _ := filepath.EvalSymlinks(ref.dir) // The index has only paths that exist.
		deployers := s.deployersOf(dir, l)
		if len(deployers) != 1 {
			return e, fmt.Errorf("%d of the rendered Flux Kustomizations deploy %s", len(deployers), displayName(dir))
		}
		l, err = s.openDeployed(ctx, l, deployers[0])
		if err != nil {
			return e, err
		}
	}

	e = environment{path: alone.path, chain: chain, layer: l}
	rendersOnlyPath := l.path == alone.path && !isFile(l.path)
	// The layer may render more than the user's path, so find the objects that come from the path.
	if l != alone && !rendersOnlyPath {
		e.named, err = s.traceObjects(ctx, alone, l)
	}
	return e, err
}

// deployersOf returns the Flux Kustomizations of a layer that deploy a directory.
func (s *Source) deployersOf(dir string, l *layer) manifest.Rendering {
	return keep(l.unchanged.objects, func(o *manifest.Object) bool {
		return isDeployer(o) && s.deployedDirectory(l, o) == dir
	})
}

// traceObjects returns the objects of a layer that come from a part of its files. It follows an
// annotation, because Kustomize can change names and namespaces.
func (s *Source) traceObjects(ctx context.Context, part, whole *layer) (map[manifest.ObjectID]bool, error) {
	const annotation = "kernel-gossip.io/traced"

	marked := s.annotateObjects(part, annotation)
	if len(marked) == 0 { // A file with values stands for its kustomization.
		return nil, nil
	}

	out, err := whole.render(ctx, Input{Changes: marked, Trial: true})
	if err != nil {
		return nil, err
	}
	named := map[manifest.ObjectID]bool{}
	for _, o := range out.objects {
		if yamledit.Get(o.Root, "metadata", "annotations", annotation) != nil {
			named[o.ObjectID] = true
		}
	}
	if len(named) == 0 {
		return nil, fmt.Errorf("the output has no object of %s", displayName(part.path))
	}
	return named, nil
}

// annotateObjects returns the changes that add an annotation to the objects of a layer.
func (s *Source) annotateObjects(l *layer, annotation string) Changes {
	changes := Changes{}
	annotate := func(f *File, document int, annotations yamledit.Path) {
		at := annotations.Key(annotation)
		detached := yamledit.Detach(changes.Text(f), document, at)
		if text, err := yamledit.Set(detached, document, at, yamledit.String("here")); err == nil {
			changes[f] = text
		}
	}

	if l.kustomization != nil {
		annotate(l.kustomization, 0, yamledit.Keys("commonAnnotations"))
		return changes
	}

	for at, n := range s.definitionsIn(l.files) {
		isPatch := slices.Contains(at.Path, yamledit.Step{Kind: yamledit.EmbeddedStep})
		if !isPatch && slices.ContainsFunc(manifest.Read([]*yaml.Node{n}), leadsToPods) {
			annotate(at.File, at.Document, at.Path.Key("metadata", "annotations"))
		}
	}
	return changes
}

// adoptFiles reduces the source to the files of its layers, and marks the files that seem to belong
// to the environment. The function markSharedFiles later checks who else uses those files.
func (s *Source) adoptFiles() {
	e := s.environment
	ownPaths := []string{e.path}
	isRendered := map[*File]bool{}
	isReached := map[*File]bool{} // from the user's path

	// Walk up from the last layer. The layer that renders the user's path is the last one that counts
	// as below that path, and only if all of its objects come from the path.
	isBelowPath := true
	for l := range s.layer.upward {
		if l == e.layer && e.named != nil {
			isBelowPath = false
		}
		if isBelowPath {
			ownPaths = append(ownPaths, l.path)
		}
		ownPaths = append(ownPaths, l.componentDirectories()...)
		for _, f := range l.files {
			isRendered[f] = true
			isReached[f] = isReached[f] || isBelowPath
		}
		if l == e.layer {
			isBelowPath = false
		}
	}

	s.Files = keep(s.Files, func(f *File) bool { return isRendered[f] })
	maps.DeleteFunc(s.byPath, func(_ string, f *File) bool { return !isRendered[f] })

	for _, f := range s.Files {
		isBeside := len(e.chain) == 0 && isFile(e.path) && filepath.Dir(f.Path) == filepath.Dir(e.path)
		isInOwnPath := slices.ContainsFunc(ownPaths, func(dir string) bool { return isInside(f.Path, dir) })

		f.Scope = Shared
		if isBeside || s.belongsToChain(f) || isInOwnPath {
			f.Scope = Own
		}
		f.isBystander = f.Scope == Shared && !isReached[f]
	}
}

// belongsToChain reports whether a file is in the environment's chain, or is a manifest or a patch
// that a file of the chain lists in its own directory.
func (s *Source) belongsToChain(f *File) bool {
	users := s.references.usesOf(f.Path)
	for _, link := range s.environment.chain {
		isListed := slices.ContainsFunc(users, func(ref reference) bool { return ref.from == link.from })
		isPart := isListed && isInside(f.Path, link.dir) && !s.references.isKustomization(f.Path)
		if isPart || f.Path == link.from {
			return true
		}
	}
	return false
}
