// Package images builds the product's container images from its static binaries alone. The images
// are multi-architecture, include a software bill of materials, and are reproducible byte for byte.
package images

import (
	"archive/tar"
	"bytes"
	"cmp"
	"context"
	"debug/buildinfo"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/CycloneDX/cyclonedx-go"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// RefName is the annotation that holds the tag of an entry in an OCI image layout.
const RefName = "org.opencontainers.image.ref.name"

// Product describes one of the images, with the same settings as its Dockerfile.
type Product struct {
	Name    string
	Package string // in the root module
	User    string
	Port    string
}

// Products returns all images.
func Products() []Product {
	return []Product{
		{"kernel-gossip-exporter", "./cmd/kernel-gossip-exporter", "0", "9955/tcp"},
		{"kernel-gossip-operator", "./cmd/kernel-gossip-operator", "65532:65532", "8080/tcp"},
	}
}

// Binary builds the product's binary for one architecture. The argument root is the module's
// directory.
func (p Product) Binary(ctx context.Context, root, architecture, ldflags, to string) error {
	// Version control information is left out, because it would differ between clones.
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", ldflags, "-o", to, p.Package)
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+architecture)
	return program.Run(cmd)
}

// Index returns the product's multi-architecture image. The argument binaries maps each
// architecture to the path of its binary.
func (p Product) Index(version string, architectures []string, binaries map[string]string) (v1.ImageIndex, error) {
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, architecture := range architectures {
		img, err := p.image(version, architecture, binaries[architecture])
		if err != nil {
			return nil, fmt.Errorf("making the image of %s for %s: %w", p.Name, architecture, err)
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{
			Add: img, Descriptor: v1.Descriptor{Platform: &v1.Platform{OS: "linux", Architecture: architecture}},
		})
	}
	return index, nil
}

// Write writes an image index to dir as an OCI image layout. The layout has a single entry,
// which is named after the tag. `crane push` and `skopeo copy oci:…` accept only layouts with
// exactly one entry.
func Write(dir, tag string, index v1.ImageIndex) error {
	l, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}
	named := layout.WithAnnotations(map[string]string{RefName: tag})
	return l.AppendIndex(index, named)
}

func (p Product) image(version, architecture, binary string) (v1.Image, error) {
	content, err := os.ReadFile(binary)
	if err != nil {
		return nil, err
	}
	bom, err := BOM(binary, p.Name, version)
	if err != nil {
		return nil, err
	}
	return Image(architecture, v1.Config{
		Entrypoint: []string{"/" + p.Name}, User: p.User, ExposedPorts: map[string]struct{}{p.Port: {}},
		Labels: map[string]string{ // https://specs.opencontainers.org/image-spec/annotations/
			"org.opencontainers.image.title":    p.Name,
			"org.opencontainers.image.version":  version,
			"org.opencontainers.image.licenses": "Apache-2.0",
			"org.opencontainers.image.source":   "https://github.com/kernel-gossip/kernel-gossip",
		},
	}, File{p.Name, 0o755, content}, File{"sbom.cdx.json", 0o644, bom})
}

// File is a file of an image.
type File struct {
	Name string
	Mode int64
	Body []byte
}

// Image returns an image with a single layer that contains only the given files.
func Image(architecture string, settings v1.Config, files ...File) (v1.Image, error) {
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for _, f := range files {
		// The modification time is left at zero (1970), so that the image is reproducible.
		if err := w.WriteHeader(&tar.Header{Name: f.Name, Mode: f.Mode, Size: int64(len(f.Body))}); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.Body); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	content, err := tarball.LayerFromOpener(func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(layer.Bytes())), nil },
		tarball.WithMediaType(types.OCILayer))
	if err != nil {
		return nil, err
	}
	img, err := mutate.AppendLayers(mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON), content)
	if err != nil {
		return nil, err
	}
	config, err := img.ConfigFile()
	if err != nil {
		return nil, err
	}
	config.OS, config.Architecture, config.Config = "linux", architecture, settings
	return mutate.ConfigFile(img, config)
}

// BOM returns the bill of materials of a Go binary, as CycloneDX 1.6 JSON. It reads the binary's
// build information, so it lists only the modules that were linked. It has no timestamp and no
// serial number, so the same binary always gives the same result.
func BOM(binary, name, version string) ([]byte, error) {
	info, err := buildinfo.ReadFile(binary)
	if err != nil {
		return nil, fmt.Errorf("reading the modules of %s: %w", binary, err)
	}
	component := func(kind cyclonedx.ComponentType, path, version string) cyclonedx.Component {
		purl := "pkg:golang/" + path + "@" + strings.ReplaceAll(version, "+", "%2B")
		return cyclonedx.Component{Type: kind, BOMRef: purl, Name: path, Version: version, PackageURL: purl}
	}
	main := component(cyclonedx.ComponentTypeApplication, info.Main.Path, version)
	main.Name = name
	main.Licenses = &cyclonedx.Licenses{{License: &cyclonedx.License{ID: "Apache-2.0"}}}
	components := []cyclonedx.Component{component(cyclonedx.ComponentTypeLibrary, "std", strings.TrimPrefix(info.GoVersion, "go"))}
	for _, module := range info.Deps {
		module = cmp.Or(module.Replace, module)
		components = append(components, component(cyclonedx.ComponentTypeLibrary, module.Path, module.Version))
	}
	bom := cyclonedx.NewBOM()
	bom.SerialNumber = ""
	bom.Metadata = &cyclonedx.Metadata{Component: &main}
	bom.Components = &components
	var out bytes.Buffer
	if err := cyclonedx.NewBOMEncoder(&out, cyclonedx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cyclonedx.SpecVersion1_6); err != nil {
		return nil, fmt.Errorf("writing the bill of materials: %w", err)
	}
	return out.Bytes(), nil
}

// Make builds the product's binary for each architecture in the given work directory, and returns
// the image index.
func (p Product) Make(ctx context.Context, root, work, version, ldflags string, architectures ...string) (v1.ImageIndex, error) {
	binaries := map[string]string{}
	for _, architecture := range architectures {
		binaries[architecture] = filepath.Join(work, architecture, p.Name)
		if err := p.Binary(ctx, root, architecture, ldflags, binaries[architecture]); err != nil {
			return nil, err
		}
	}
	return p.Index(version, architectures, binaries)
}
