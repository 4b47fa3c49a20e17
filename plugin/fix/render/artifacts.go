package render

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

// artifactCopy is a directory that Flux's ArtifactGenerator copies from the repository to an artifact.
type artifactCopy struct{ artifact, from, to string }

// addArtifacts records the directories that a Flux ArtifactGenerator copies. Their paths end in **.
func (r *references) addArtifacts(generator *yaml.Node) {
	for _, artifact := range yamledit.Items(yamledit.Get(generator, "spec", "artifacts")) {
		for _, item := range yamledit.Items(yamledit.Get(artifact, "copy")) {
			// Both paths start with an alias, as in @repo/apps/**.
			_, from, _ := strings.Cut(yamledit.Text(item, "from"), "/")
			_, to, _ := strings.Cut(yamledit.Text(item, "to"), "/")
			if from, isDirectory := strings.CutSuffix(from, "**"); isDirectory {
				r.artifacts = append(r.artifacts, artifactCopy{yamledit.Text(artifact, "name"), from, to})
			}
		}
	}
}

// deployedPath returns the path in the repository for the spec of a Flux Kustomization. It returns ""
// if the path is in an artifact whose origin is unknown.
func (r *references) deployedPath(spec *yaml.Node) string {
	path := filepath.Join(r.root, yamledit.Text(spec, "path"))
	if yamledit.Text(spec, "sourceRef", "kind") != "ExternalArtifact" {
		return path
	}

	var found []string
	for _, c := range r.artifacts {
		to := filepath.Join(r.root, c.to)
		if c.artifact == yamledit.Text(spec, "sourceRef", "name") && isInside(path, to) {
			found = append(found, filepath.Join(r.root, c.from, relativeName(to, path)))
		}
	}
	hasOneOrigin := len(slices.Compact(found)) == 1
	if !hasOneOrigin {
		return ""
	}
	return found[0]
}

// addDeployer records the paths that a Flux Kustomization uses. All artifacts must be known.
func (r *references) addDeployer(ref reference) {
	spec := ref.kustomization
	ref.dir = r.deployedPath(spec)

	// An artifact may have been built from any directory of the repository.
	_, err := os.Stat(ref.dir)
	isUnresolved := err != nil || ref.dir == r.root
	isFromGit := slices.Contains([]string{"", "GitRepository"}, yamledit.Text(spec, "sourceRef", "kind"))
	if isUnresolved && !isFromGit {
		r.addComputed(filepath.Join(r.root, "${ARTIFACT}", yamledit.Text(spec, "path")), reference{from: ref.from})
	}
	if ref.dir == "" {
		return
	}

	r.addDeployed(ref.dir, ref)
	for _, component := range stringsAt(spec, "components") {
		r.add(filepath.Join(ref.dir, component), ref)
	}
}
