// Package render renders a checkout with Helm or Kustomize, or reads its plain manifests. Each
// rendering can use changed versions of some files. The package runs the user's installed programs,
// without a shell, on a temporary copy of their input files.
package render

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// Spec describes a source. Either Path or Command is set.
type Spec struct {
	// Path is a Kustomize directory, or a file or directory of manifests.
	Path string
	// Command is a command line with its arguments. The command is "helm template", "kustomize
	// build" or "kubectl kustomize".
	Command []string
	// Workload and OnlyNamespace help to find the release or the Flux Kustomization to render. They
	// may be empty.
	Workload, OnlyNamespace string
	// IsKind reports whether a kind is the kind of Workload. It is required if Workload is set.
	IsKind func(kind string) bool
	// Chart replaces the chart of the HelmRelease or Application that Path or Command yields.
	Chart string
	// Release selects one of several HelmReleases, Applications or Flux Kustomizations.
	Release string
	// Namespace is the default namespace, which is used if the source does not set one.
	Namespace string
	// Capabilities describes the cluster to the chart of a release. It may be nil.
	Capabilities func() Capabilities
	// File is the only file that may change. If it is empty, the source chooses.
	File string
	// Progress may be nil.
	Progress *Progress
}

// Capabilities holds what Helm would learn from the cluster.
type Capabilities struct {
	APIVersions []string
	KubeVersion string
}

// Scope says whether a file may be changed.
type Scope int

const (
	// Own marks files that belong to the environment that is rendered.
	Own Scope = iota
	// Shared marks files that other environments may use.
	Shared
	// ReadOnly marks templates, and files that belong to a packaged chart.
	ReadOnly
)

// File is an input file of the rendering.
type File struct {
	// Path is absolute and has no symbolic links.
	Path string
	// Name is the path to show to the user.
	Name  string
	Text  string
	Scope Scope
	// InChart reports that the file is part of a chart, such as its default values.
	InChart bool
	// NameInRepository is the path below the root of the Git checkout, if there is one.
	NameInRepository string
	// Protected says why the file must never be written, such as "is ignored by Git". It is empty
	// for other files.
	Protected string
	// UsedBy lists the files through which other environments use a file that would otherwise
	// belong to the rendered environment.
	UsedBy []string
	// IsGenerated reports that a tool overwrites the file. Such a file is protected.
	IsGenerated bool
	// Caveats are sentences for the user who changes the file.
	Caveats []string

	// isBystander marks a file that is rendered only because it is deployed together with the user's path.
	isBystander bool
	// variables lists the places that hold variables for Flux.
	variables []Location

	isParsed  bool
	documents []*yaml.Node
	invalid   error
}

// Location is a place in a file.
type Location struct {
	File     *File
	Document int
	Path     yamledit.Path
	// Scaffold is set if the place is inside a patch that may not exist yet.
	Scaffold *Scaffold
}

// Scaffold is a node that must exist before values can be set below it.
type Scaffold struct {
	Path yamledit.Path
	Node *yaml.Node
}

// Below returns the location of a path below the location.
func (l Location) Below(path yamledit.Path) Location {
	l.Path = slices.Concat(l.Path, path)
	return l
}

// In returns the node at the location in a text of its file, or nil.
func (l Location) In(text string) *yaml.Node { return l.Path.In(yamledit.Document(text, l.Document)) }

// Node returns the node at a location after the changes, or nil.
func (s *Source) Node(at Location, changes Changes) *yaml.Node {
	if documents := s.Documents(at.File, changes); at.Document < len(documents) {
		return at.Path.In(documents[at.Document])
	}
	return nil
}

// Changes holds new contents of files.
type Changes map[*File]string

// Text returns the content of a file after the changes.
func (c Changes) Text(f *File) string {
	if text, ok := c[f]; ok {
		return text
	}
	return f.Text
}

// Input holds the changes that apply to one rendering.
type Input struct {
	Changes Changes
	// Values are Helm values that override all values files.
	Values *yaml.Node
	// Trial is true if the values are markers, which may violate the chart's schema.
	Trial bool
	// Fresh renders again even if the result for these changes is known.
	Fresh bool
}

// Source is an open checkout. Close removes its temporary copy.
type Source struct {
	Files []*File
	// Namespace is the default namespace for rendered objects that specify no namespace.
	Namespace string
	// HasNamespace reports that the command or the checkout sets Namespace. Otherwise, Namespace
	// is only the user's default.
	HasNamespace bool
	// ForcesNamespace reports that Namespace also replaces the namespaces of the rendered objects.
	ForcesNamespace bool
	// Warnings describe inputs that are missing from the rendering.
	Warnings []string
	// Helm is nil unless the source is a Helm chart.
	Helm *Helm
	// Overlays lists the places for a new patch, the best one first.
	Overlays []Overlay

	environment environment
	// layer is the last layer, which yields the workloads or their release.
	layer *layer
	// patched lists the names of the objects in the user's path, if that path is a patch.
	patched []string

	spec      Spec
	workspace *workspace
	progress  *Progress
	byPath    map[string]*File
	size      int                     // of all Files
	parsed    map[string][]*yaml.Node // by the text of a document
	// roots are the Git checkouts of the paths that the user has named.
	roots      []string
	references *references
}

// Open reads the files of a source and copies them.
func Open(ctx context.Context, spec Spec) (*Source, error) {
	w, err := newWorkspace()
	if err != nil {
		return nil, err
	}

	s := &Source{
		Namespace: spec.Namespace,
		spec:      spec,
		workspace: w,
		progress:  cmp.Or(spec.Progress, &Progress{}),
		byPath:    map[string]*File{},
		parsed:    map[string][]*yaml.Node{},
	}
	if err := s.open(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// open renders the user's command or path, finds the layer or the release that yields the workload,
// and decides which files may change.
func (s *Source) open(ctx context.Context) (err error) {
	if len(s.spec.Command) > 0 {
		s.environment, err = s.openCommand(ctx, s.spec.Command)
	} else {
		s.environment, err = s.openPath(ctx)
	}
	if err != nil {
		return err
	}

	found, err := s.findOrigin(ctx)
	if err != nil {
		return err
	}
	s.layer = found.layer
	if s.Helm == nil { // At this point, only a Helm command has set s.Helm.
		s.adoptFiles()
		s.adoptNamespace()
		s.markVariables()
		s.Overlays = s.findOverlays()
	}
	if found.release != nil {
		if err := s.openRelease(ctx, found.release); err != nil {
			return err
		}
	}

	return cmp.Or(s.restrictFiles(ctx), ctx.Err())
}

// restrictFiles decides which files may change. If --file selects a file, all other files become protected.
func (s *Source) restrictFiles(ctx context.Context) error {
	s.protectFiles(ctx)
	named, err := s.namedFile()
	if err != nil {
		return err
	}

	for h := s.Helm; h != nil; h = h.parent {
		h.chooseValuesFile(ctx, named)
	}
	s.markSharedFiles()
	if s.Helm != nil {
		// markSharedFiles may have changed scopes, so put the environment's own files first.
		slices.SortStableFunc(s.Helm.OwnValues, func(a, b Location) int { return cmp.Compare(a.File.Scope, b.File.Scope) })
	}

	for _, f := range s.Files {
		if named != nil && f != named {
			f.Protected = cmp.Or(f.Protected, NotSelected)
		}
	}
	return nil
}

func (s *Source) openCommand(ctx context.Context, args []string) (_ environment, err error) {
	var l *layer
	switch program := strings.ToLower(filepath.Base(args[0])); {
	case strings.HasPrefix(program, "helm") && !strings.HasPrefix(program, "helmfile"):
		err = s.openHelmCommand(ctx, args)
		if err == nil {
			l = s.Helm.asLayer()
		}
	case strings.HasPrefix(program, "kustomize"):
		l, err = s.openKustomizeCommand(ctx, args, "build")
	case strings.HasPrefix(program, "kubectl"), strings.TrimSuffix(program, ".exe") == "oc":
		l, err = s.openKustomizeCommand(ctx, args, "kustomize")
	default:
		err = errUnsafeCommand(args[0])
	}
	if err != nil {
		return environment{}, err
	}

	s.references = readReferences(ctx, entryFile(l.path))
	_, err = l.render(ctx, Input{})
	return environment{path: l.path, layer: l}, err
}

func errUnsafeCommand(name string) error {
	return fmt.Errorf("cannot run %q: the command runs several times with marker values, so it must be helm template, kustomize build or kubectl kustomize", name)
}

// Render returns the rendered documents. Except in a trial with markers, it fails if the changes affect a
// release or a Flux Kustomization whose workloads are not rendered.
func (s *Source) Render(ctx context.Context, in Input) ([]*yaml.Node, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if s.Helm != nil {
		return s.Helm.render(ctx, in)
	}

	out, err := s.layer.render(ctx, in)
	if err != nil {
		return nil, err
	}
	if !in.Trial {
		err = checkUnchanged(s.surroundingObjects(nil, s.layer.unchanged), s.surroundingObjects(nil, out))
	}
	return out.documents, err
}

// UsesKustomize reports whether Kustomize renders the workloads or their release.
func (s *Source) UsesKustomize() bool { return s.layer.kustomization != nil || s.layer.deployer != nil }

// Close removes the temporary copy.
func (s *Source) Close() error { return os.RemoveAll(s.workspace.root) }

// addFile reads a file and adds it to the source with the given scope. If the file was added
// before, only its scope is updated.
func (s *Source) addFile(path string, scope Scope) (*File, error) {
	if f := s.byPath[path]; f != nil {
		f.Scope = scope
		return f, nil
	}

	text, err := readText(path, maxTextSize)
	if err != nil {
		return nil, err
	}

	s.size += len(text)
	if s.size > maxTotalSize {
		return nil, fmt.Errorf("with %s, the input files are larger than %d MiB; pass a smaller part of the repository", displayName(path), maxTotalSize>>20)
	}

	f := &File{Path: path, Name: displayName(path), Text: text, Scope: scope}
	s.Files = append(s.Files, f)
	s.byPath[path] = f
	return f, nil
}

// realPath returns the absolute path without symbolic links.
func realPath(path string) (string, error) {
	path, err := absolutePath(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(path)
}

// absolutePath joins a relative path to the working directory. It avoids filepath.Abs, which would remove
// ".." before the symbolic links in the working directory are resolved.
func absolutePath(path string) (string, error) {
	if filepath.IsAbs(path) {
		return path, nil
	}
	dir, err := workingDirectory()
	return filepath.Join(dir, path), err
}

func workingDirectory() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(dir)
}

// displayName returns a path relative to the working directory, with forward slashes.
func displayName(path string) string {
	dir, _ := workingDirectory() // Without a working directory, the path stays absolute.
	return relativeName(dir, path)
}

func relativeName(dir, path string) string {
	if relative, err := filepath.Rel(dir, path); err == nil {
		path = relative
	}
	return filepath.ToSlash(path)
}

func isInside(path, dir string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}
