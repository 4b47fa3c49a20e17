// Package release builds the release artifacts that are derived from the chart: its archive and the
// manifests.
package release

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/Masterminds/semver/v3"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/types"
	chartv2 "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/registry"
	"helm.sh/helm/v4/pkg/strvals"

	"github.com/kernel-gossip/kernel-gossip/dev/release/chart"
	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
)

// Semantic converts a Git tag to the semantic version of the chart. A commit without a tag
// becomes a pre-release of 0.0.0.
func Semantic(version string) string {
	if v, err := semver.NewVersion(version); err == nil && strings.Count(version, ".") >= 2 {
		return v.String()
	}
	return "0.0.0-" + strings.TrimPrefix("g"+version, "gv")
}

// Make writes the chart's archive and the manifests into out/files. It writes the OCI layout of
// the chart and of Artifact Hub's metadata into out/images. The argument root is the repository's
// directory.
func Make(ctx context.Context, root, out, version string) error {
	c, err := load(filepath.Join(root, "deploy", "chart"), version)
	if err != nil {
		return err
	}
	files := filepath.Join(out, "files")
	archive, err := chartutil.Save(c, files)
	if err != nil {
		return fmt.Errorf("packing the chart: %w", err)
	}
	content, err := os.ReadFile(archive)
	if err != nil {
		return err
	}
	metadata, err := json.Marshal(c.Metadata)
	if err != nil {
		return err
	}
	repository, err := os.ReadFile(filepath.Join(root, "packaging", "artifacthub-repo.yml"))
	if err != nil {
		return err
	}
	// Artifact Hub's media types: https://artifacthub.io/docs/topics/repositories/helm-charts
	l, err := layout.Write(filepath.Join(out, "images", "charts", c.Name()), empty.Index)
	if err != nil {
		return err
	}
	for _, a := range []artefact{
		{c.Metadata.Version, registry.ConfigMediaType, metadata, registry.ChartLayerMediaType, filepath.Base(archive), content},
		{
			"artifacthub.io", "application/vnd.cncf.artifacthub.config.v1+yaml", nil,
			"application/vnd.cncf.artifacthub.repository-metadata.layer.v1.yaml", "artifacthub-repo.yml", repository,
		},
	} {
		if err := a.add(l); err != nil {
			return fmt.Errorf("writing the artefact %s: %w", a.tag, err)
		}
	}

	return writeManifests(ctx, c, filepath.Join(files, "kernel-gossip.yaml"))
}

// writeManifests renders the chart into one file.
func writeManifests(ctx context.Context, c *chartv2.Chart, path string) error {
	values, err := strvals.Parse("namespace.create=true")
	if err != nil {
		return err
	}
	rendered, err := chart.RenderChart(ctx, c, values)
	if err != nil {
		return err
	}

	return os.WriteFile(path, []byte(joined(rendered)), 0o644)
}

// load loads the chart, sets its version, and makes the published images its default.
func load(dir, version string) (*chartv2.Chart, error) {
	c, err := loader.LoadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("loading the chart: %w", err)
	}
	c.Metadata.Version, c.Metadata.AppVersion = Semantic(version), version
	published := ""
	for _, program := range []string{"exporter", "operator"} {
		published += fmt.Sprintf("- name: %s\n  image: %s/kernel-gossip-%s:%s\n", program, images.Registry, program, version)
	}
	c.Metadata.Annotations["artifacthub.io/images"] = published
	const unset = "\n  registry: \"\"\n"
	for _, f := range c.Raw {
		if f.Name != chartutil.ValuesfileName {
			continue
		}
		if !bytes.Contains(f.Data, []byte(unset)) {
			return nil, fmt.Errorf("%s has no line %q", f.Name, strings.TrimSpace(unset))
		}
		f.Data = bytes.Replace(f.Data, []byte(unset), []byte("\n  registry: "+images.Registry+"\n"), 1)
	}
	c.Values["image"].(map[string]any)["registry"] = images.Registry
	// Reset the modification times, so that the archive is reproducible.
	c.ModTime = time.Unix(0, 0)
	for _, f := range slices.Concat(c.Raw, c.Templates, c.Files) {
		f.ModTime = c.ModTime
	}
	return c, nil
}

// joined concatenates the objects of all templates. The namespaces and CRDs come first, because the
// other objects need them.
func joined(rendered map[string]string) string {
	first := []string{"namespaces.yaml", "crds.yaml"}
	names := slices.Concat(first, slices.DeleteFunc(slices.Sorted(maps.Keys(rendered)), func(name string) bool {
		return slices.Contains(first, name)
	}))
	documents := make([]string, 0, len(names))
	for _, name := range names {
		documents = append(documents, rendered[name])
	}
	return strings.Join(documents, "---\n")
}

// artefact is an OCI artifact that contains one file.
type artefact struct {
	tag        string
	configType types.MediaType
	config     []byte
	fileType   types.MediaType
	name       string
	file       []byte
}

func (a artefact) add(l layout.Path) error {
	config, err := blob(l, a.configType, a.config)
	if err != nil {
		return err
	}
	file, err := blob(l, a.fileType, a.file)
	if err != nil {
		return err
	}
	file.Annotations = map[string]string{"org.opencontainers.image.title": a.name}
	manifest, err := json.Marshal(v1.Manifest{
		SchemaVersion: 2, MediaType: types.OCIManifestSchema1, Config: config, Layers: []v1.Descriptor{file},
	})
	if err != nil {
		return err
	}
	entry, err := blob(l, types.OCIManifestSchema1, manifest)
	if err != nil {
		return err
	}
	entry.Annotations = map[string]string{images.RefName: a.tag}
	return l.AppendDescriptor(entry)
}

func blob(l layout.Path, kind types.MediaType, content []byte) (v1.Descriptor, error) {
	hash, size, err := v1.SHA256(bytes.NewReader(content))
	if err != nil {
		return v1.Descriptor{}, err
	}
	return v1.Descriptor{MediaType: kind, Size: size, Digest: hash}, l.WriteBlob(hash, io.NopCloser(bytes.NewReader(content)))
}
