package render

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// adoptNamespace takes the namespace from the Flux Kustomizations and Applications that deploy the
// source without being rendered, if all of them agree.
func (s *Source) adoptNamespace() {
	if s.layer.deployer != nil {
		return
	}

	users := s.references.usesOf(entryFile(s.layer.path))
	users = slices.CompactFunc(users, func(a, b reference) bool { return a.namespace == b.namespace })
	if len(users) != 1 || users[0].namespace == "" || placeholder.MatchString(users[0].namespace) {
		return
	}

	s.Namespace = users[0].namespace
	s.HasNamespace = true
	s.ForcesNamespace = hasAnyField(users[0], "targetNamespace", "namespace")
}

// markSharedFiles changes the scope of the files that seem to belong to the rendered environment,
// but that other environments use too.
func (s *Source) markSharedFiles() {
	known := map[string][]reference{}
	for _, f := range s.Files {
		if f.Scope != Own {
			continue
		}

		f.shareWith(s.otherUsers(f.Path, known))
		if user := s.describeComputedUser(f.Path); user != "" && f.Scope == Own {
			f.Caveats = append(f.Caveats, fmt.Sprintf("It is unknown whether other environments use %s too, because the paths that %s deploys could not be resolved.", f.Name, user))
		}
	}
}

// shareWith marks the file as shared and records its users. Without users, the scope stays as it is.
func (f *File) shareWith(users []reference) {
	for _, ref := range users {
		f.Scope = Shared
		f.UsedBy = append(f.UsedBy, displayName(ref.from))
	}
	slices.Sort(f.UsedBy)
	f.UsedBy = slices.Compact(f.UsedBy)
}

// describeComputedUser says which file has a computed path that may lead to the given file, or returns "". A
// computed path has variables or comes from a template, so it is known only as a pattern. A pattern that matches
// every path shows no relation between the files, so its file is not named.
func (s *Source) describeComputedUser(path string) (user string) {
	unrelatedPath := filepath.ToSlash(s.references.root) + "/?"
	paths := []string{path}
	for _, ref := range s.references.allUsers(path) {
		paths = append(paths, ref.from)
	}

	for _, ref := range s.references.computed {
		isInputOfTemplate := s.byPath[ref.from] != nil && s.byPath[ref.from].InChart && s.isInFirstLayer(path)
		matches := slices.ContainsFunc(paths, func(path string) bool { return ref.paths.MatchString(filepath.ToSlash(path)) })
		if isInputOfTemplate || !matches {
			continue
		}
		if !ref.paths.MatchString(unrelatedPath) {
			return displayName(ref.from)
		}
		user = "this repository"
	}
	return user
}

// allUsers returns the direct and indirect references to a file.
func (r *references) allUsers(path string) []reference {
	all := r.usesOf(path)
	visited := map[string]bool{path: true}
	for i := 0; i < len(all); i++ {
		if ref := all[i]; !visited[ref.from] {
			visited[ref.from] = true
			all = append(all, r.usesOf(ref.from)...)
		}
	}
	return all
}

// isRendered reports whether a reference is part of the rendered environment.
func (s *Source) isRendered(ref reference) bool {
	f := s.byPath[ref.from]
	switch {
	case f == nil || f.isBystander:
		return false
	case ref.route == asValues:
		return s.Helm != nil && s.Helm.release != nil && s.Helm.release.id.Name == ref.name
	case ref.route != deployedByFlux:
		return ref.route.isByKustomize()
	}

	dir, _ := filepath.EvalSymlinks(ref.dir) // The index has only paths that exist.
	for l := range s.layer.upward {
		if l.deployer != nil && l.path == dir && slices.Contains(l.parent.files, f) {
			return !l.hasSecondDeployer // A second Flux Kustomization for the same path is another environment.
		}
	}
	return false
}

// otherUsers returns the references through which other environments use one of the source's files. The map
// caches the results by path.
func (s *Source) otherUsers(path string, known map[string][]reference) []reference {
	if others, ok := known[path]; ok {
		return others
	}
	known[path] = nil // This ends the recursion if the references have a cycle.

	var others []reference
	isIncluded := false
	for _, ref := range s.references.usesOf(path) {
		if s.isRendered(ref) {
			isIncluded = true
			others = append(others, s.otherUsers(ref.from, known)...)
		} else {
			others = append(others, ref)
		}
	}

	// A single chain of users above the user's own path is the same environment, so only a fork counts.
	if !isIncluded && s.isInFirstLayer(path) {
		_, others = s.followUsers(path)
	}
	known[path] = others
	return others
}

// isInFirstLayer reports whether the user has passed a file. If a release or a Flux Kustomization leads to
// the file instead, even a single further user is another environment.
func (s *Source) isInFirstLayer(path string) bool {
	layers := slices.Collect(s.layer.upward)
	topLayer := layers[len(layers)-1]
	return slices.Contains(topLayer.files, s.byPath[path])
}

// followUsers follows the references to a file that the user has passed. A single chain of users
// deploys the rendered environment itself. If the chain forks or enters another environment,
// followUsers also returns the references at that point.
func (s *Source) followUsers(path string) (chain, fork []reference) {
	isDeployed := false
	visited := map[string]bool{}
	for !visited[path] {
		visited[path] = true
		refs := s.references.usesOf(path)
		if len(refs) != 1 {
			return chain, refs
		}

		ref := refs[0]
		// A later values file that is not among the inputs means that the release is another environment.
		isOverridden := slices.ContainsFunc(ref.overridingFiles, func(path string) bool { return s.byPath[path] == nil })
		isBase := ref.route.isByKustomize() && !isDeployed && isOtherEnvironment(ref, path)
		if ref.route == duplicated || isOverridden || isBase {
			return chain, refs
		}
		if !ref.route.isByKustomize() && visited[ref.from] { // Flux deploys its own directory.
			break
		}

		chain = append(chain, ref)
		path = ref.from
		isDeployed = isDeployed || !ref.route.isByKustomize()
	}
	return chain, nil
}

// Environments returns the paths to pass instead of the user's path, if several environments use that path.
func (s *Source) Environments() []string { return s.environmentsOf(entryFile(s.environment.path)) }

// environmentsOf returns the sorted paths of the environments that share a file.
func (s *Source) environmentsOf(path string) []string {
	_, fork := s.followUsers(path)

	var all []string
	for _, ref := range fork {
		isRelease := ref.route == asValues && ref.name != ""
		if isRelease || ref.route.isByKustomizeOrFlux() {
			all = append(all, displayName(s.references.renderPathOf(ref.from)))
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// isOtherEnvironment reports whether a kustomization derives an environment from a file. Otherwise,
// the kustomization only collects the parts of the file's environment.
func isOtherEnvironment(ref reference, path string) bool {
	dir := filepath.Dir(path)
	fileStage := stageOf(relativeName(ref.dir, dir))
	userStage := stageOf(relativeName(dir, ref.dir))

	switch {
	case isInside(dir, ref.dir): // such as prod, which includes prod/web
		return false
	case filepath.Dir(dir) == filepath.Dir(ref.dir): // such as prod, which includes ../base
		return true
	case fileStage != "" && userStage != "":
		return fileStage != userStage
	}
	return hasAnyField(ref, "namespace", "namePrefix", "nameSuffix") || changesObjects(ref)
}

func changesObjects(ref reference) bool {
	return hasAnyField(ref, "patches", "patchesStrategicMerge", "patchesJson6902", "components", "replacements", "transformers")
}

func hasAnyField(ref reference, keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { return yamledit.Get(ref.kustomization, key) != nil })
}

var stageName = regexp.MustCompile(`(?:^|[^a-z])(production|prod|prd|staging|stage|stg|development|dev|testing|test|qa|uat|preprod)(?:[^a-z]|$)`)

// stageOf returns an abbreviation of the deployment stage in a path, or "". Synonyms get the same
// abbreviation, such as "pr" for production, prod and prd.
func stageOf(path string) string {
	match := stageName.FindStringSubmatch(strings.ToLower(path))
	if match == nil {
		return ""
	}

	stage := match[1]
	prefix := stage[:min(3, len(stage))]
	synonyms := strings.NewReplacer("prd", "pr", "pro", "pr", "stg", "st", "sta", "st")
	return synonyms.Replace(prefix)
}
