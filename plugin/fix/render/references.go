package render

import (
	"cmp"
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// route is the way in which one file uses another.
type route int

const (
	included       route = iota // A kustomization lists the file.
	patching                    // A kustomization lists the file as a patch.
	deployedByFlux              // A Flux Kustomization deploys the file.
	deployedByArgo              // An Argo CD Application deploys the file.
	asValues                    // A release lists the file as Helm values.
	duplicated                  // A symbolic link or an ApplicationSet gives the file to further environments.
)

// isByKustomize reports whether a kustomization lists the file, as a patch or otherwise.
func (r route) isByKustomize() bool { return r == included || r == patching }

// isByKustomizeOrFlux reports whether a kustomization or a Flux Kustomization uses the file.
func (r route) isByKustomizeOrFlux() bool { return r.isByKustomize() || r == deployedByFlux }

// reference is one use of a file.
type reference struct {
	from  string // the real path of the file that has the reference
	route route
	// name is the name of the release or the Flux Kustomization that has the reference.
	name string
	// kustomization holds the changes that the user of the file makes to it. It may be nil.
	kustomization *yaml.Node
	// dir is the directory to which the paths in the kustomization are relative.
	dir string
	// overridingFiles lists the values files that take precedence over the file.
	overridingFiles []string
	// recursive reports that a deployed directory includes its subdirectories.
	recursive bool
	// namespace is the namespace into which the file is deployed. It may be empty.
	namespace string
}

// references is an index of the files in a repository that use other files.
type references struct {
	root string
	// to holds the references to each file. A reference to a Kustomize directory counts as a
	// reference to its kustomization file.
	to map[string][]reference
	// toDirectory holds the references to directories of plain manifests.
	toDirectory    map[string][]reference
	kustomizations map[string]bool // by directory
	// fluxNamesakes holds the Flux Kustomizations whose files are named like a kustomization.
	fluxNamesakes map[string]bool
	// computed holds the references whose paths are known only when they are deployed.
	computed []computedReference
	// valuesUsers holds the HelmReleases by the names in their valuesFrom.
	valuesUsers map[string][]reference
	fluxSources manifest.Rendering
	artifacts   []artifactCopy
	// deployers holds the Flux Kustomizations, whose paths are resolved last.
	deployers []reference
}

// computedReference is a reference to some of the paths that match a pattern.
type computedReference struct {
	reference
	paths *regexp.Regexp
}

var (
	placeholder = regexp.MustCompile(`\{\{.*?\}\}|\$\{.*?\}|\$ARGOCD_\w+`)
	// patchedPath matches a patch that sets the path or the values files of a deployment.
	patchedPath  = regexp.MustCompile(`/spec/(source/|sources/\d+/)?path\b|valueFiles`)
	deployerKind = regexp.MustCompile(`(?m)^kind: *(Application|ApplicationSet|Kustomization)\s*$`)
	chartKey     = regexp.MustCompile(`(?m)^[ -]*chart:`)
	pathKey      = regexp.MustCompile(`\b(path|valueFiles)\b`)
)

// addComputed records a path with placeholders, such as apps/${STAGE}. Each placeholder matches any text,
// so the reference applies to apps/prod, apps/dev and everything below them.
func (r *references) addComputed(path string, ref reference) {
	parts := placeholder.Split(strings.ToValidUTF8(filepath.ToSlash(path), ""), -1)
	for i, part := range parts {
		parts[i] = regexp.QuoteMeta(part)
	}
	if paths, err := regexp.Compile("^" + strings.Join(parts, ".*") + "(/|$)"); err == nil {
		r.computed = append(r.computed, computedReference{ref, paths})
	}
}

// isKustomization reports whether a path is a kustomization file of Kustomize.
func (r *references) isKustomization(path string) bool {
	return slices.Contains(kustomizationNames(), filepath.Base(path)) && !r.fluxNamesakes[path]
}

// renderPathOf returns the directory of a kustomization file, and any other path unchanged.
func (r *references) renderPathOf(path string) string {
	if r.isKustomization(path) {
		return filepath.Dir(path)
	}
	return path
}

var mayRefer = regexp.MustCompile(`\.fluxcd\.io/|argoproj\.io/|(?m:^releases:)`)

// readReferences indexes the repository that contains a path. Outside of Git, the working directory
// stands in for the repository.
func readReferences(ctx context.Context, path string) *references {
	r := &references{
		root:           repositoryRoot(path),
		to:             map[string][]reference{},
		toDirectory:    map[string][]reference{},
		kustomizations: map[string]bool{},
		fluxNamesakes:  map[string]bool{},
		valuesUsers:    map[string][]reference{},
	}

	for _, path := range r.listFiles(ctx, path) {
		if ctx.Err() == nil {
			r.scanFile(path)
		}
	}

	// scanFile has only collected the Flux Kustomizations, because their paths may depend on artifacts that
	// other files define.
	for _, ref := range r.deployers {
		r.addDeployer(ref)
	}
	return r
}

// scanFile indexes a path if it is a link, a kustomization, or a manifest that may refer to other files.
func (r *references) scanFile(path string) {
	const maxSize = 2 << 20 // Larger files are generated manifests.

	info, err := os.Lstat(path)
	if err != nil {
		return
	}
	if info.Mode()&fs.ModeSymlink != 0 {
		r.addLink(path)
	}

	isKustomization := slices.Contains(kustomizationNames(), filepath.Base(path))
	isManifest := info.Mode().IsRegular() && hasManifestExtension(path)
	if !isKustomization && !isManifest {
		return
	}

	text, err := readText(path, maxSize)
	if err != nil {
		return
	}
	if isKustomization || mayRefer.MatchString(text) {
		r.addFile(path, text)
	}
}

// addFile records the references in a file. If a template or a patch decides which path is deployed,
// the file counts as a possible user of the whole repository.
func (r *references) addFile(path, text string) {
	documents, err := yamledit.Parse(text)
	if slices.ContainsFunc(manifest.Read(documents), isDeployer) {
		// A Flux Kustomization may be in a file named kustomization.yaml. From now on, isKustomization is
		// false for that file.
		r.fluxNamesakes[path] = r.isKustomization(path)
	}

	isTemplate := strings.Contains(text, "{{") && (err != nil || strings.Contains(relativeName(r.root, path), "templates/"))
	if isTemplate && deployerKind.MatchString(text) {
		deploysOnlyRemoteCharts := chartKey.MatchString(text) && !pathKey.MatchString(text)
		if !deploysOnlyRemoteCharts {
			r.addComputed(r.root, reference{from: path})
		}
		return
	}
	if r.isKustomization(path) && patchedPath.MatchString(text) {
		r.addComputed(r.root, reference{from: path})
	}

	for _, root := range documents {
		if r.isKustomization(path) {
			r.addKustomization(path, root)
		} else {
			r.addObject(path, root)
		}
	}
}

// listFiles returns the paths in the repository. Outside of Git, it first sets the root to a directory
// that contains the path near.
func (r *references) listFiles(ctx context.Context, near string) []string {
	if r.root == "" {
		r.root, _ = workingDirectory()
		if !isInside(near, r.root) {
			r.root = filepath.Dir(near)
		}
		return r.walkFiles(ctx)
	}

	names, err := queryGit(ctx, r.root, nil, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--deduplicate")
	if err != nil {
		return r.walkFiles(ctx)
	}

	var all []string
	for _, name := range names {
		all = append(all, filepath.Join(r.root, name))
	}
	return all
}

// walkFiles returns a limited number of paths below the root. It skips hidden directories.
func (r *references) walkFiles(ctx context.Context) []string {
	const maxWalked = 50_000

	var all []string
	_ = filepath.WalkDir(r.root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case len(all) >= maxWalked || ctx.Err() != nil:
			return filepath.SkipAll
		case err == nil && entry.IsDir() && path != r.root && strings.HasPrefix(entry.Name(), "."):
			return filepath.SkipDir
		}
		all = append(all, path)
		return nil
	})
	return all
}

// add records a reference to a file or a directory, if that path exists. A deployed path with placeholders
// is recorded as a pattern.
func (r *references) add(path string, ref reference) {
	if !ref.route.isByKustomize() && placeholder.MatchString(path) {
		r.addComputed(path, ref)
	}

	path, err := filepath.EvalSymlinks(path)
	if err != nil {
		return
	}

	switch kustomization := kustomizationIn(path); {
	case kustomization != "":
		r.to[kustomization] = append(r.to[kustomization], ref)
	case isFile(path):
		r.to[path] = append(r.to[path], ref)
	case !ref.route.isByKustomize(): // Kustomize cannot include a plain directory.
		r.toDirectory[path] = append(r.toDirectory[path], ref)
	}
}

// addLink records a symbolic link as a further user of its target, if the target is a file or a directory
// beside the link. A link to any other directory is only a way to include that directory, so it counts only
// through the references that pass through the link.
func (r *references) addLink(path string) {
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return
	}
	if isFile(target) || filepath.Dir(target) == filepath.Dir(path) {
		r.add(target, reference{from: path, route: duplicated, recursive: true})
	}
}

// addKustomization records a reference for each string of a kustomization that may be a path.
func (r *references) addKustomization(path string, root *yaml.Node) {
	dir := filepath.Dir(path)
	r.kustomizations[dir] = true

	routes := map[string]route{}
	pathKeys := []string{"", "path", "env", "valuesFile"} // An item of a list has the empty key.
	yamledit.Walk(root, nil, func(at yamledit.Path, n *yaml.Node) {
		isOneLine := n.Kind == yaml.ScalarNode && !strings.Contains(n.Value, "\n")
		if isOneLine && slices.Contains(pathKeys, at.Last()) {
			name := n.Value[strings.Index(n.Value, "=")+1:] // Generators accept key=path.
			routes[filepath.Join(dir, name)] = included
		}
	})
	for _, p := range patchesIn(root) {
		routes[filepath.Join(dir, p.path)] = patching
	}
	delete(routes, dir) // An empty name, such as the path of an inline patch, yields the directory itself.

	for target, route := range routes {
		r.add(target, reference{from: path, route: route, kustomization: root, dir: dir})
	}
}

// addObject records the references in a document for Flux, Argo CD or Helmfile.
func (r *references) addObject(path string, root *yaml.Node) {
	spec := yamledit.Get(root, "spec")
	name := yamledit.Text(root, "metadata", "name")
	if strings.HasPrefix(string(typeOf(root)), "source.toolkit.fluxcd.io ") {
		r.fluxSources = append(r.fluxSources, manifest.Read([]*yaml.Node{root})...)
	}
	for _, item := range yamledit.Items(yamledit.Get(root, "items")) {
		r.addObject(path, item)
	}

	switch typeOf(root) {
	case fluxKustomization:
		r.deployers = append(r.deployers, reference{
			from:          path,
			name:          name,
			route:         deployedByFlux,
			kustomization: spec,
			recursive:     true,
			namespace:     yamledit.Text(spec, "targetNamespace"),
		})
	case fluxArtifacts:
		r.addArtifacts(root)
	case fluxRelease:
		chart := yamledit.Get(spec, "chart", "spec")
		files := []string{filepath.Join(yamledit.Text(chart, "chart"), "values.yaml")}
		r.addValues(reference{from: path, name: name, route: asValues}, r.root, append(files, chartValuesFiles(chart)...))
		for _, from := range yamledit.Items(yamledit.Get(spec, "valuesFrom")) {
			id := referredID(from, yamledit.Text(root, "metadata", "namespace"))
			r.valuesUsers[id.Name] = append(r.valuesUsers[id.Name], reference{from: path, name: name, namespace: id.Namespace})
		}
	case argoApplication:
		r.addApplication(path, name, spec, deployedByArgo, asValues)
	case argoApplicationSet:
		r.addApplication(path, name, yamledit.Get(spec, "template", "spec"), duplicated, duplicated)
	default:
		for _, release := range yamledit.Items(yamledit.Get(root, "releases")) { // Helmfile
			r.addValues(reference{from: path, route: asValues}, filepath.Dir(path), stringsAt(release, "values"))
		}
	}
}

// addApplication records the directories and the values files in the spec of an Application. The path is the
// file that defines the Application.
func (r *references) addApplication(path, application string, spec *yaml.Node, dirRoute, valuesRoute route) {
	sources := append(yamledit.Items(yamledit.Get(spec, "sources")), yamledit.Get(spec, "source"))
	for _, source := range sources {
		dir := filepath.Join(r.root, yamledit.Text(source, "path"))
		var files []string
		if isFile(filepath.Join(dir, "Chart.yaml")) {
			files = append(files, filepath.Join(dir, "values.yaml"))
		} else {
			r.addDeployed(dir, reference{
				from:          path,
				route:         dirRoute,
				kustomization: yamledit.Get(source, "kustomize"),
				dir:           dir,
				recursive:     yamledit.Text(source, "directory", "recurse") == "true",
				namespace:     cmp.Or(yamledit.Text(source, "kustomize", "namespace"), yamledit.Text(spec, "destination", "namespace")),
			})
		}

		for _, name := range stringsAt(source, "helm", "valueFiles") {
			switch name, fromRoot := argoPath(name); {
			case fromRoot:
				files = append(files, filepath.Join(r.root, name))
			case yamledit.Get(source, "chart") != nil:
				continue // The file is part of a remote chart.
			case yamledit.Get(source, "path") == nil: // A patch leaves the path to its base.
				files = append(files, filepath.Join(r.root, "${PATH}", filepath.Base(name)))
			default:
				files = append(files, filepath.Join(dir, name))
			}
		}
		r.addValues(reference{from: path, name: application, route: valuesRoute}, "", files)
	}
}

// addDeployed records a deployed directory.
func (r *references) addDeployed(dir string, ref reference) {
	if !r.isOtherRoot(dir, ref.kustomization) {
		r.add(dir, ref)
	}
}

// isOtherRoot reports whether a deployed directory is probably the root of another repository. The path
// "./" exists in every repository, so it means this checkout only if the source is flux-system, which flux
// bootstrap creates, and the root has a kustomization.
func (r *references) isOtherRoot(dir string, spec *yaml.Node) bool {
	if dir != r.root {
		return false
	}

	isBootstrapped := yamledit.Text(spec, "sourceRef", "name") == "flux-system"
	mayBePatch := yamledit.Get(spec, "path") == nil
	isOwnRoot := isBootstrapped && !mayBePatch && kustomizationIn(dir) != ""
	return !isOwnRoot
}

// addValues records the values files of a release. The names may be patterns, and are relative to dir.
func (r *references) addValues(ref reference, dir string, names []string) {
	var files []string
	for _, name := range names {
		pattern := filepath.Join(dir, name)
		if placeholder.MatchString(name) {
			r.addComputed(pattern, ref)
		}
		matches, _ := filepath.Glob(pattern) // A name that is no valid pattern stands for itself.
		for _, match := range append(matches, pattern) {
			if path, err := filepath.EvalSymlinks(match); err == nil && isFile(path) && !slices.Contains(files, path) {
				files = append(files, path)
			}
		}
	}
	for i, path := range files {
		ref.overridingFiles = files[i+1:]
		r.add(path, ref)
	}
}

// usesOf returns the references to a file, including those to a directory that contains the file.
func (r *references) usesOf(path string) []reference {
	all := slices.Clone(r.to[path])

	// Walk up through the plain directories above the file.
	dir := filepath.Dir(path)
	if r.isKustomization(path) {
		dir = filepath.Dir(dir)
	}
	for isInside(dir, r.root) && dir != r.root && !r.kustomizations[dir] {
		for _, ref := range r.toDirectory[dir] {
			isDirectParent := dir == filepath.Dir(path)
			if ref.recursive || isDirectParent {
				all = append(all, ref)
			}
		}
		dir = filepath.Dir(dir)
	}

	return slices.DeleteFunc(all, func(ref reference) bool { return ref.from == path })
}

// stringsAt returns the strings in the list below nested keys.
func stringsAt(n *yaml.Node, keys ...string) []string {
	var all []string
	for _, item := range yamledit.Items(yamledit.Get(n, keys...)) {
		if item.Kind == yaml.ScalarNode {
			all = append(all, item.Value)
		}
	}
	return all
}
