package render

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
)

// openPlain reads a file, or all manifests below a directory.
func (s *Source) openPlain(path string) (*layer, error) {
	paths, err := manifestsAt(path)
	if err != nil {
		return nil, err
	}

	var files []*File
	for _, p := range paths {
		f, err := s.addFile(p, Shared)
		if errors.Is(err, errTooLarge) && len(paths) > 1 {
			// Keep the file as invalid, so that checkPlain warns about it instead of failing.
			f = &File{Path: p, Name: displayName(p), isParsed: true, invalid: errTooLarge}
		} else if err != nil {
			return nil, err
		}
		files = append(files, f)
	}
	return s.plainLayer(path, files), nil
}

// plainLayer returns a layer that renders files by parsing them.
func (s *Source) plainLayer(path string, files []*File) *layer {
	build := func(_ context.Context, in Input, _ manifest.Rendering) ([]*yaml.Node, error) {
		var all []*yaml.Node
		for _, f := range files {
			documents, err := s.parseFile(f, in.Changes)
			// Only an edited file must parse. The function checkPlain reports files that were invalid
			// before.
			if _, changed := in.Changes[f]; changed && err != nil {
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			}
			all = append(all, documents...)
		}
		return all, nil
	}
	return &layer{path: path, files: files, build: build}
}

// checkPlain returns an error if the files of a layer without a kustomization are not plain manifests. If
// there are several files, an invalid file only adds a warning.
func (s *Source) checkPlain(l *layer) error {
	if l.kustomization != nil {
		return nil
	}
	if err := s.checkPlainDirectory(l); err != nil {
		return err
	}

	for _, f := range l.files {
		switch _, err := s.parseFile(f, nil); {
		case err != nil && len(l.files) == 1:
			return fmt.Errorf("%s: %w%s", f.Name, err, adviceOnTemplate(f.Path))
		case err != nil:
			s.Warnings = append(s.Warnings, fmt.Sprintf("Skipped %s: %v.", f.Name, err))
		}
	}
	return nil
}

func (s *Source) checkPlainDirectory(l *layer) error {
	for _, f := range l.files {
		switch dir := displayName(filepath.Dir(f.Path)); {
		case filepath.Base(f.Path) == "Chart.yaml":
			return fmt.Errorf("%s is a Helm chart; pass the command that renders it: -- helm template RELEASE ./%[1]s -f VALUES", dir)
		case s.references.isKustomization(f.Path):
			return fmt.Errorf("%s contains Kustomize directories, such as %s; pass the directory of one environment", displayName(l.path), dir)
		}
	}
	return nil
}

// withFilesBeside extends the layer of a single Flux file with the manifests in the same directory,
// because they may have its chart, values or variables. If two files define the same object, the
// directory holds several environments, and the layer stays as it is.
func (s *Source) withFilesBeside(l *layer) *layer {
	if !isFile(l.path) || !slices.ContainsFunc(s.objectsIn(l.files...), isFluxObject) {
		return l
	}

	files := slices.Clone(l.files)
	dir := filepath.Dir(l.path)
	entries, _ := os.ReadDir(dir) // A later warning lists the values that are missing.
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if path == l.path || !entry.Type().IsRegular() || !isManifestFile(path) || s.references.isKustomization(path) {
			continue
		}
		if f, err := s.addFile(path, Shared); err == nil {
			files = append(files, f)
		}
	}

	if len(files) == 1 || hasDuplicates(s.objectsIn(files...)) {
		return l
	}
	return s.plainLayer(l.path, files)
}

func hasDuplicates(objects manifest.Rendering) bool {
	seen := map[manifest.ObjectID]bool{}
	for _, o := range objects {
		seen[o.ObjectID] = true
	}
	return len(seen) < len(objects)
}

// adviceOnTemplate returns a line of advice if a file that is not YAML belongs to an unsupported tool.
func adviceOnTemplate(path string) string {
	switch name := filepath.Base(path); {
	case strings.HasPrefix(name, "helmfile"), strings.HasSuffix(name, ".gotmpl"):
		return "\n" + helmfileAdvice
	case strings.HasSuffix(name, "sonnet"): // .jsonnet or .libsonnet
		return "\nJsonnet is not supported."
	}
	return ""
}

func hasManifestExtension(path string) bool {
	return slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path)))
}

// manifestsAt returns the real path of the given file. For a directory, it returns the real paths
// of all YAML and JSON files below that directory.
func manifestsAt(root string) ([]string, error) {
	var all []string
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != root && strings.HasPrefix(entry.Name(), "."):
			return filepath.SkipDir
		case !isFile(path):
			return nil
		case path == root, entry.Name() == "Kustomization", hasManifestExtension(path):
			path, err = filepath.EvalSymlinks(path)
			all = append(all, path)
		}
		return err
	})
	if err == nil && len(all) == 0 {
		err = fmt.Errorf("%s has no .yaml, .yml or .json files", displayName(root))
	}
	slices.Sort(all)
	return slices.Compact(all), err
}
