package render

import (
	"path/filepath"
	"regexp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// laterStep is a reference on the way from the rendered files to a cluster.
type laterStep struct {
	reference
	// object is what a patch must select at this step: the workload, or a Flux Kustomization above it.
	object manifest.ObjectID
	// isComputed reports that the way passes a path with variables, which may belong to any environment.
	isComputed bool
}

// findLaterSteps returns the steps between a file with a workload and all clusters. It searches
// breadth-first through the file's users, their users, and so on.
func (r *references) findLaterSteps(path string, workload manifest.ObjectID) []laterStep {
	type visit struct {
		path       string
		object     manifest.ObjectID
		isComputed bool
	}

	var all []laterStep
	visits := []visit{{path: path, object: workload}}
	for i := 0; i < len(visits); i++ {
		at := visits[i]
		for _, ref := range slices.Concat(r.usesOf(at.path), r.computedDeployersOf(at.path)) {
			next := visit{path: ref.from, object: at.object, isComputed: at.isComputed || HasVariable(ref.dir)}
			all = append(all, laterStep{reference: ref, object: at.object, isComputed: next.isComputed})

			if ref.route == deployedByFlux {
				// Above a Flux Kustomization, a patch can reach the workload only through that object.
				next.object = manifest.ObjectID{Kind: "Kustomization", Name: ref.name}
			}
			if ref.route.isByKustomizeOrFlux() && !slices.Contains(visits, next) {
				visits = append(visits, next)
			}
		}
	}
	return all
}

// computedDeployersOf returns the Flux Kustomizations whose paths have variables and may lead to a file.
func (r *references) computedDeployersOf(path string) []reference {
	var all []reference
	for _, ref := range r.computed {
		if ref.route == deployedByFlux && ref.paths.MatchString(filepath.ToSlash(path)) {
			all = append(all, ref.reference)
		}
	}
	return all
}

// PatchedLater returns the files whose patches may change a workload's resources after the source is
// rendered. The first list may belong to the rendered environment, and the second belongs to others.
func (s *Source) PatchedLater(workload manifest.ObjectID) (own, others []string) {
	if s.Helm != nil && s.Helm.release != nil {
		// Later patches see the HelmRelease or the Application, not the workload in its chart.
		workload = s.Helm.release.id
	}

	rendersDeployer := s.layer.deployer != nil
	entries := s.layer.files
	if s.layer.kustomization != nil {
		entries = []*File{s.layer.kustomization}
	}

	for _, f := range entries {
		chain, _ := s.followUsers(f.Path)
		for _, step := range s.references.findLaterSteps(f.Path, workload) {
			// If the Flux Kustomization is rendered, the rendering already has the patches of all input
			// files.
			isApplied := rendersDeployer && s.byPath[step.from] != nil
			if isApplied || !step.mayPatchResources(step.object) {
				continue
			}

			isInChain := slices.ContainsFunc(chain, func(link reference) bool { return link.from == step.from })
			mayBeOwn := step.isComputed || isInChain
			switch name := displayName(step.from); {
			case mayBeOwn && !rendersDeployer:
				own = append(own, name)
			case !slices.Contains(others, name):
				others = append(others, name)
			}
		}
	}
	return own, others
}

// SuggestCluster returns the path of a cluster that may deploy the source through a path with variables, or
// "". It prefers a cluster of the same stage, such as prod, as the user's path.
func (s *Source) SuggestCluster() string {
	var all []string
	for _, step := range s.references.findLaterSteps(entryFile(s.layer.path), manifest.ObjectID{}) {
		if step.isComputed && len(s.environmentsOf(step.from)) == 0 {
			all = append(all, displayName(s.references.renderPathOf(step.from)))
		}
	}
	if len(all) == 0 {
		return ""
	}

	stage := stageOf(displayName(s.environment.path))
	return prefer(all, func(path string) bool { return stageOf(path) == stage })[0]
}

var setsResources = regexp.MustCompile(`\b(limits|requests)\b|[/\s{]resources\b`)

// mayPatchResources reports whether a patch of the referring kustomization, or of its components,
// may change the resources of a workload.
func (ref reference) mayPatchResources(workload manifest.ObjectID) bool {
	patches := map[string][]patch{ref.dir: patchesIn(ref.kustomization)}
	for _, name := range stringsAt(ref.kustomization, "components") {
		dir := filepath.Join(ref.dir, name)
		text, _ := readText(kustomizationIn(dir), maxTextSize) // A component may be remote.
		patches[dir] = patchesIn(yamledit.Structure(text))
	}

	for dir, list := range patches {
		for _, p := range list {
			if p.path != "" {
				p.text, _ = readText(filepath.Join(dir, p.path), maxTextSize) // Kustomize itself reports a missing file.
			}
			if setsResources.MatchString(p.text) && p.maySelect(workload) {
				return true
			}
		}
	}
	return false
}
