package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// openPlain reads a file, or all manifests below a directory. Plain manifests are rendered by
// parsing them.
func (s *Source) openPlain(path string) error {
	paths, err := manifestsAt(path)
	if err != nil {
		return err
	}
	for _, p := range paths {
		switch dir := displayName(filepath.Dir(p)); {
		case s.spec.Chart != "": // Only the file of the release counts.
		case filepath.Base(p) == "Chart.yaml":
			return fmt.Errorf("%s is a Helm chart; pass the command that renders it: -- helm template RELEASE ./%[1]s -f VALUES", dir)
		case slices.Contains(kustomizationNames(), filepath.Base(p)):
			return fmt.Errorf("%s contains Kustomize directories, such as %s; pass the directory of one environment", displayName(path), dir)
		}
	}
	for _, p := range paths {
		scope := Own
		if !isInside(p, path) { // A link leads out of the directory.
			scope = Shared
		}
		f, err := s.addFile(p, scope)
		if err == nil {
			if _, err = s.parseFile(f, nil); err != nil {
				err = fmt.Errorf("%s: %w", f.Name, err)
			}
		} else if !errors.Is(err, errTooLarge) {
			return err
		}
		switch {
		case err != nil && len(paths) == 1:
			return fmt.Errorf("%w%s", err, adviceOnTemplate(p))
		case err != nil && s.spec.Chart == "":
			s.Warnings = append(s.Warnings, fmt.Sprintf("Skipped %v.", err))
		}
	}
	files := slices.Clone(s.Files)
	s.render = func(_ context.Context, in Input) ([]*yaml.Node, error) {
		var all []*yaml.Node
		for _, f := range files {
			documents, err := s.parseFile(f, in.Changes)
			if _, changed := in.Changes[f]; changed && err != nil {
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			}
			all = append(all, documents...)
		}
		return all, nil
	}
	return nil
}

// adviceOnTemplate returns a line of advice if a file that is not YAML belongs to an unsupported tool.
func adviceOnTemplate(path string) string {
	switch name := filepath.Base(path); {
	case strings.HasPrefix(name, "helmfile"), strings.HasSuffix(name, ".gotmpl"):
		return "\n" + helmfileAdvice
	case strings.HasSuffix(name, "sonnet"):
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
