package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// openDeployed renders the directory of a Flux Kustomization as kustomize-controller does.
func (s *Source) openDeployed(ctx context.Context, parent *layer, deployer *manifest.Object) (*layer, error) {
	dir := s.deployedDirectory(parent, deployer)
	if dir == "" {
		return nil, fmt.Errorf("%s deploys the path %q of the source %q, which was not found in this checkout; pass the directory that has those files",
			deployer.ObjectID, yamledit.Text(deployer.Root, "spec", "path"), yamledit.Text(deployer.Root, "spec", "sourceRef", "name"))
	}

	l := &layer{parent: parent, deployer: deployer, path: dir, hasSecondDeployer: len(s.deployersOf(dir, parent)) > 1}
	resources, err := s.readDeployed(ctx, l)
	if err != nil {
		return nil, err
	}
	l.build = func(ctx context.Context, in Input, above manifest.Rendering) ([]*yaml.Node, error) {
		current := findObject(above, deployer.ObjectID)
		if current == nil {
			return nil, fmt.Errorf("%s is no longer defined", deployer.ObjectID)
		}
		documents, err := s.buildDeployed(ctx, l, in, resources, yamledit.Get(current.Root, "spec"))
		if err != nil {
			return nil, err
		}
		return readVariables(current, above).substitute(documents)
	}

	if _, err := l.render(ctx, Input{}); err != nil {
		return nil, fmt.Errorf("rendering %s: %w", deployer.ObjectID, err)
	}
	return l, nil
}

// deployedDirectory returns the real path that a Flux Kustomization deploys, or "" if that path is
// not in the checkout.
func (s *Source) deployedDirectory(parent *layer, deployer *manifest.Object) string {
	spec := yamledit.Get(deployer.Root, "spec")
	dir, err := filepath.EvalSymlinks(s.references.deployedPath(spec))
	if err != nil || s.references.isOtherRoot(dir, spec) || !isInside(dir, s.references.root) {
		return ""
	}

	origin := referredID(yamledit.Get(spec, "sourceRef"), deployer.Namespace)
	if s.isOtherRepository(origin, parent.unchanged.visible) {
		return ""
	}
	return dir
}

// isOtherRepository reports whether a Flux source is known to differ from the bootstrapped repository. It
// compares the last element of the URL with that of the source flux-system, which flux bootstrap creates.
func (s *Source) isOtherRepository(origin manifest.ObjectID, visible manifest.Rendering) bool {
	repositoryName := func(id manifest.ObjectID) string {
		url := strings.TrimRight(yamledit.Text(s.findFluxSource(id, visible), "spec", "url"), "/")
		return strings.TrimSuffix(url[strings.LastIndex(url, "/")+1:], ".git")
	}
	ours := repositoryName(manifest.ObjectID{Kind: origin.Kind, Name: "flux-system"})
	theirs := repositoryName(origin)

	return ours != "" && theirs != "" && ours != theirs
}

// referredID reads a reference, such as a sourceRef, of an object in the given namespace.
func referredID(ref *yaml.Node, namespace string) manifest.ObjectID {
	return manifest.ObjectID{
		Kind:      yamledit.Text(ref, "kind"),
		Namespace: cmp.Or(yamledit.Text(ref, "namespace"), namespace),
		Name:      yamledit.Text(ref, "name"),
	}
}

// findFluxSource returns a source such as a HelmRepository, or nil. Another Flux Kustomization often
// deploys the sources, so the repository's definitions count too, if they agree.
func (s *Source) findFluxSource(id manifest.ObjectID, visible manifest.Rendering) *yaml.Node {
	if o := findObject(visible, id); o != nil {
		return o.Root
	}

	found := keep(s.references.fluxSources, func(o *manifest.Object) bool { return o.Kind == id.Kind && o.Name == id.Name })
	found = prefer(found, func(o *manifest.Object) bool { return sameNamespace(o.Namespace, id.Namespace) })

	// If all definitions agree, exactly one remains.
	found = slices.CompactFunc(found, func(a, b *manifest.Object) bool {
		hasSameURL := yamledit.Text(a.Root, "spec", "url") == yamledit.Text(b.Root, "spec", "url")
		return hasSameURL && pinnedVersion(a.Root) == pinnedVersion(b.Root)
	})
	if len(found) != 1 {
		return nil
	}
	return found[0].Root
}

// componentDirectories returns the directories of the components that the layer's deployer adds.
func (l *layer) componentDirectories() []string {
	if l.deployer == nil {
		return nil
	}

	var all []string
	mayBeMissing := yamledit.Text(l.deployer.Root, "spec", "ignoreMissingComponents") == "true"
	for _, name := range stringsAt(l.deployer.Root, "spec", "components") {
		if dir := filepath.Join(l.path, name); kustomizationIn(dir) != "" || !mayBeMissing {
			all = append(all, dir)
		}
	}
	return all
}

// readDeployed copies the files of a layer. If the directory has no kustomization, readDeployed
// returns the resources of the kustomization that Flux generates.
func (s *Source) readDeployed(ctx context.Context, l *layer) (resources []string, err error) {
	reader := s.newKustomizeReader(l)
	if kustomizationIn(l.path) != "" {
		l.kustomization, err = reader.readDirectory(ctx, l.path)
	} else {
		resources, err = scanResources(l.path)
	}

	const isPlugin = false
	for _, path := range slices.Concat(resources, l.componentDirectories()) {
		err = errors.Join(err, reader.readReference(ctx, l.path, path, isPlugin))
	}
	return resources, err
}

// scanResources returns the manifests and the outermost Kustomize directories below a directory.
func scanResources(dir string) ([]string, error) {
	var all []string
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && kustomizationIn(path) != "":
			all = append(all, path)
			return filepath.SkipDir
		case isManifestFile(path):
			all = append(all, path)
		}
		return nil
	})
	return all, err
}

// isManifestFile reports whether a path is a YAML file that seems to have Kubernetes objects.
func isManifestFile(path string) bool {
	if !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(path)) || !isFile(path) {
		return false
	}
	text, _ := readText(path, maxTextSize) // An unreadable file has no objects.
	return strings.Contains(text, "apiVersion") && strings.Contains(text, "metadata")
}

// buildDeployed runs Kustomize with the spec of a Flux Kustomization. Flux extends the directory's
// own kustomization, which gives another order of steps than an overlay would.
func (s *Source) buildDeployed(ctx context.Context, l *layer, in Input, resources []string, spec *yaml.Node) ([]*yaml.Node, error) {
	file := l.kustomization
	dir := s.workspace.path(l.path)
	if file == nil { // Like Flux, generate a kustomization that lists the resources.
		dir = filepath.Join(s.workspace.root, "flux")
		file = &File{Path: filepath.Join(dir, "kustomization.yaml")}
	}
	relative := func(paths []string) (names []*yaml.Node) {
		for _, path := range paths {
			names = append(names, yamledit.String(relativeName(dir, s.workspace.path(path))))
		}
		return names
	}

	var original *yaml.Node
	if documents := s.Documents(file, in.Changes); len(documents) > 0 {
		original = documents[0]
	}
	text, err := yamledit.Encode(extendKustomization(original, spec, relative(resources), relative(l.componentDirectories())))
	if err != nil {
		return nil, err
	}

	changes := Changes{}
	maps.Copy(changes, in.Changes)
	changes[file] = text

	const inflatesCharts = false
	return s.runRenderer(ctx, Input{Changes: changes}, installedKustomize(inflatesCharts).withWord(dir))
}

// extendKustomization returns a copy of a kustomization with the settings in the spec of a Flux
// Kustomization, and with more resources and components. The original may be nil.
func extendKustomization(original, spec *yaml.Node, resources, components []*yaml.Node) *yaml.Node {
	fields := maps.Collect(yamledit.Entries(original))

	overrides := map[string]string{"targetNamespace": "namespace", "namePrefix": "namePrefix", "nameSuffix": "nameSuffix"}
	for from, to := range overrides {
		if text := yamledit.Text(spec, from); text != "" {
			fields[to] = yamledit.String(text)
		}
	}

	added := map[string][]*yaml.Node{"resources": resources, "components": components, "patches": nil}
	for _, p := range patchesIn(spec) {
		added["patches"] = append(added["patches"], p.entry())
	}
	for key, items := range added {
		fields[key] = yamledit.List(append(yamledit.Items(fields[key]), items...)...)
	}

	kustomization := yamledit.Mapping()
	for key, value := range fields {
		kustomization.Content = append(kustomization.Content, yamledit.String(key), yamledit.Copy(value))
	}
	return kustomization
}
