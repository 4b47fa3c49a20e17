package images

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// Registry is the prefix of the published images. packaging/check-tag reads this line.
const Registry = "ghcr.io/kernel-gossip"

// Push pushes each OCI image layout under dir to the registry. The layout's relative path is the
// name of the repository. Push returns a digest reference for each pushed entry. It uses the
// credentials of `docker login`.
func Push(ctx context.Context, dir, registry string) ([]name.Digest, error) {
	var pushed []name.Digest
	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Base(path) != "oci-layout" {
			return err
		}
		repository, err := filepath.Rel(dir, filepath.Dir(path))
		if err != nil {
			return err
		}
		index, err := layout.ImageIndexFromPath(filepath.Dir(path))
		if err != nil {
			return err
		}
		manifest, err := index.IndexManifest()
		if err != nil {
			return err
		}
		for _, entry := range manifest.Manifests {
			tag, err := name.NewTag(registry + "/" + filepath.ToSlash(repository) + ":" + entry.Annotations[RefName])
			if err != nil {
				return err
			}
			content, err := contentOf(index, entry)
			if err != nil {
				return err
			}
			if err := remote.Push(tag, content, remote.WithContext(ctx), remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
				return fmt.Errorf("pushing %s: %w", tag, err)
			}
			pushed = append(pushed, tag.Digest(entry.Digest.String()))
		}
		return nil
	})
	return pushed, err
}

func contentOf(index v1.ImageIndex, entry v1.Descriptor) (remote.Taggable, error) {
	if entry.MediaType.IsIndex() {
		return index.ImageIndex(entry.Digest)
	}
	return index.Image(entry.Digest)
}
