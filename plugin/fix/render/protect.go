package render

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var sopsMetadata = regexp.MustCompile(`(?m)(^\s*|[{,]\s*|")(sops_)?mac"?\s*[:=]\s*["']?ENC\[`)

// NotSelected is the reason for which --file protects all other files.
const NotSelected = "is not the file that --file selects"

var (
	leadingComments = regexp.MustCompile(`^\x{feff}?(\s*(#.*|---.*)\n)*`)
	generatedHeader = regexp.MustCompile(`(?im)` +
		`do(n't| not) (manually )?(edit|modify)( this file| manually| by hand| directly|\s*[.!,;:#*-]|\s*$)|@generated|` +
		`^\W*((warning|note|code|this|file|manifest|is|was|has been)\W+)*(auto\W?generated|automatically generated|generated (by|from|file|automatically))\b`)
	helmOutputHeader = regexp.MustCompile(`(?m)^# Source: \S+/templates/`)
)

func (f *File) markGenerated() {
	f.IsGenerated = true
	f.Protected = "is generated"
}

// protectFiles marks the files that must never be written, because they hold secrets, because the
// change would not last, or because Git could not show or revert the change.
func (s *Source) protectFiles(ctx context.Context) {
	byRoot := map[string]map[string]*File{} // the files to check with Git, by repository and name
	rootOf := map[string]string{}           // the repository of each directory
	for _, f := range s.Files {
		if f.Scope == ReadOnly {
			continue
		}
		dir := filepath.Dir(f.Path)
		if _, known := rootOf[dir]; !known {
			rootOf[dir] = repositoryRoot(dir)
		}

		header := leadingComments.FindString(f.Text)
		if helmOutputHeader.MatchString(header) {
			f.Caveats = append(f.Caveats, f.Name+" is the output of helm template. If that command runs again, it reverts the change.")
		}

		switch root := rootOf[dir]; {
		case strings.Contains(f.Text, "ENC[") && sopsMetadata.MatchString(f.Text):
			f.Protected = "is encrypted with SOPS"
		// flux bootstrap writes gotk-components.yaml.
		case generatedHeader.MatchString(header), filepath.Base(f.Path) == "gotk-components.yaml":
			f.markGenerated()
		case s.isOutside(f):
			f.Protected = "is outside of the repository"
		case root != "":
			if byRoot[root] == nil {
				byRoot[root] = map[string]*File{}
			}
			f.NameInRepository = relativeName(root, f.Path)
			byRoot[root][f.NameInRepository] = f
		}
	}

	for root, files := range byRoot {
		if err := protectByGit(ctx, root, files); err != nil {
			s.Warnings = append(s.Warnings, fmt.Sprintf("It was not checked whether Git ignores or filters the files: %v.", err))
		}
	}
	for h := s.Helm; h != nil; h = h.parent {
		h.protectChart(ctx)
	}
}

// noteRepository records the repository of a path that the user has named. A link in the path does
// not make its target a part of that repository.
func (s *Source) noteRepository(path string) {
	if path, err := absolutePath(path); err == nil {
		if root := repositoryRoot(path); root != "" {
			s.roots = append(s.roots, root)
		}
	}
}

// isOutside reports whether a file is outside of all repositories that the user's arguments lead to.
// The file that --file selects never counts as outside.
func (s *Source) isOutside(f *File) bool {
	if named, err := absolutePath(s.spec.File); err == nil && named == f.Path {
		return false
	}
	return len(s.roots) > 0 && !slices.ContainsFunc(s.roots, func(root string) bool { return isInside(f.Path, root) })
}

// protectByGit protects the files that Git ignores, filters or marks as generated. The keys of the map
// are the names of the files below the repository's root.
func protectByGit(ctx context.Context, root string, files map[string]*File) error {
	names := slices.Sorted(maps.Keys(files))
	ignored, err := queryGit(ctx, root, names, "check-ignore", "-z", "--stdin")
	if err != nil {
		return err
	}

	for _, name := range ignored {
		if f := files[name]; f != nil {
			f.Protected = "is ignored by Git"
		}
	}

	attributes, err := queryGit(ctx, root, names, "check-attr", "-z", "--stdin", "filter", "linguist-generated")
	for record := range slices.Chunk(attributes, 3) { // the path, the attribute and its value
		f := files[record[0]]
		value := record[len(record)-1]
		switch {
		case f == nil, slices.Contains([]string{"unspecified", "unset", "false"}, value):
			continue
		case slices.Contains(record, "filter"):
			f.Protected = "passes through a Git filter"
		default:
			f.markGenerated()
		}
	}
	return err
}

// namedFile returns the input file that Spec.File names, or nil if Spec.File is empty.
func (s *Source) namedFile() (*File, error) {
	if s.spec.File == "" {
		return nil, nil
	}

	path, err := realPath(s.spec.File)
	switch f := s.byPath[path]; {
	case err != nil:
		return nil, fmt.Errorf("--file: %w", err)
	case f == nil || f.Scope == ReadOnly:
		return nil, fmt.Errorf("--file %s is not among the values files and manifests that are rendered", s.spec.File)
	case f.Protected != "":
		return nil, fmt.Errorf("--file %s %s, so it is never changed", s.spec.File, f.Protected)
	default:
		return f, nil
	}
}
