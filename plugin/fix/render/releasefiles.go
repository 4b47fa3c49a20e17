package render

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// addReleaseFiles adds the files that a release lists to the command, in their order of precedence. It
// appends the files that it can't find to r.missing.
func (h *Helm) addReleaseFiles(ctx context.Context, r *release) error {
	chart := cmp.Or(r.chart.directory, h.directory, h.chart)
	if err := checkArgoOverrides(r, chart); err != nil {
		return err
	}

	found, missing := h.source.findReleaseFiles(r, chart)
	for _, file := range found {
		if err := h.addReleaseFile(ctx, file); err != nil {
			return err
		}
	}
	r.missing = append(r.missing, missing...)

	if r.replacesDefaults && len(r.missing) == 0 {
		return h.dropDefaults()
	}
	return nil
}

// checkArgoOverrides fails if a file in the chart's directory overrides the resources of an Argo CD Application.
func checkArgoOverrides(r *release, chart string) error {
	for _, name := range []string{".argocd-source.yaml", ".argocd-source-" + r.id.Name + ".yaml"} {
		text, _ := readText(filepath.Join(chart, name), maxTextSize) // The file is optional.
		if typeOf(r.root) == argoApplication && aboutResources.MatchString(text) {
			return fmt.Errorf("the chart's %s overrides the resources of %s; change the limit there", name, r.id)
		}
	}
	return nil
}

// foundFile is an item of a release's values files, with the paths that match its name.
type foundFile struct {
	valuesFile
	paths []string
	// shared reports that another rendered release lists the file.
	shared bool
	// mayBeOverridden reports that values with a higher precedence are missing from the checkout.
	mayBeOverridden bool
}

// findReleaseFiles looks for the files that a release lists. It changes nothing.
func (s *Source) findReleaseFiles(r *release, chart string) (found []foundFile, missing []string) {
	roots := keep([]string{s.references.root, repositoryRoot(chart)}, func(dir string) bool { return dir != "" })
	// So far, r.missing lists only items of valuesFrom, which take precedence over all files.
	lacksLaterValues := len(r.missing) > 0

	for _, file := range r.valuesFiles {
		paths, isAbsent := file.find(chart, roots)
		if len(paths) > 0 {
			found = append(found, foundFile{valuesFile: file, paths: paths, shared: s.isListedByOthers(r, file), mayBeOverridden: lacksLaterValues})
			continue
		}
		if file.optional && isAbsent {
			continue
		}

		missing = append(missing, file.name)
		for i := range found {
			found[i].mayBeOverridden = true
		}
	}

	return found, missing
}

// addReleaseFile passes a file to Helm, either as the value of one key or as a values file.
func (h *Helm) addReleaseFile(ctx context.Context, file foundFile) error {
	if file.key != "" {
		h.command = h.command.withFile(file.key, file.paths[0])
		return nil
	}

	firstAdded := len(h.valuesFiles)
	for _, path := range file.paths {
		if err := h.addValuesFile(ctx, path); err != nil {
			return err
		}
	}

	// An edit must take effect, and must change no other release.
	if !file.mayBeOverridden && !file.shared {
		h.editableFiles = append(h.editableFiles, h.valuesFiles[firstAdded:]...)
	}
	return nil
}

// dropDefaults empties the copy of the chart's values.yaml, unless that file is among the values files.
func (h *Helm) dropDefaults() error {
	defaults := h.defaultsFile()
	if defaults == nil || slices.Contains(h.valuesFiles, defaults) {
		return nil
	}

	defaults.Scope = ReadOnly
	return createFile(h.source.workspace.path(defaults.Path), strings.NewReader(""), 0)
}

// find returns the paths that match the name. If there are none, isAbsent reports that the file
// does not exist for the release either. Otherwise, it may be in another repository.
func (f valuesFile) find(chart string, roots []string) (paths []string, isAbsent bool) {
	var dirs []string
	if f.inChart {
		dirs = append(dirs, chart)
	}
	if f.inRepository {
		dirs = append(dirs, roots...)
	}

	for _, dir := range dirs {
		if path := filepath.Join(dir, f.name); isFile(path) {
			return []string{path}, false
		}
		if paths, _ := filepath.Glob(filepath.Join(dir, f.name)); len(paths) > 0 {
			return paths, false
		}

		// If even the name's first directory is missing, the name may belong to another repository.
		top, _, isNested := strings.Cut(f.name, "/")
		topMatches, _ := filepath.Glob(filepath.Join(dir, top))
		if dir == chart || !isNested || len(topMatches) > 0 {
			isAbsent = true
		}
	}

	isURLOrVariable := strings.Contains(f.name, "://") || strings.Contains(f.name, "$")
	return nil, isAbsent && !isURLOrVariable
}

// isListedByOthers reports whether another rendered release lists the same values file. A name that is
// relative to a chart means the same file only if both releases use that chart.
func (s *Source) isListedByOthers(r *release, file valuesFile) bool {
	out := s.layer.unchanged
	return slices.ContainsFunc(s.releasesIn(out.objects, out.visible), func(other *release) bool {
		hasSameBase := file.inRepository || other.chart.name == r.chart.name
		listsName := slices.ContainsFunc(other.valuesFiles, func(f valuesFile) bool { return f.name == file.name })
		return !r.is(other) && hasSameBase && listsName
	})
}

// chooseReleaseFiles prefers the release's own values files to its inline values, which would hide
// those files. The function markSharedFiles later withdraws the files that have other users.
func (h *Helm) chooseReleaseFiles() {
	s := h.source
	r := h.release
	files := h.editableFiles

	// An Application often deploys a small chart that only holds the values for its dependency.
	hasNoValues := len(r.valuesFiles)+len(r.values) == 0
	if defaults := h.defaultsFile(); hasNoValues && typeOf(r.root) == argoApplication && defaults != nil {
		files = []*File{defaults}
	}
	files = keep(files, func(f *File) bool {
		return f.Scope != ReadOnly && f.Protected == "" && !secretName.MatchString(filepath.Base(f.Path))
	})

	for i, f := range files {
		// Two signs suggest that a file belongs to this environment: it comes last, and it is not generic.
		// Both are required, unless the index of references can reveal the file's other users.
		isLast := i == len(files)-1
		isGeneric := f.InChart || hasGenericName(f)
		isIndexed := slices.ContainsFunc(s.references.usesOf(f.Path), s.isRendered)
		isOwn := isLast && !isGeneric
		if isIndexed { // The index then knows the other users too.
			isOwn = isLast || !isGeneric
		}
		if isOwn {
			f.Scope = Own
			h.OwnValues = slices.Insert(h.OwnValues, 0, s.valuesIn(f))
		}
	}
}
