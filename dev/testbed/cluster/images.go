package cluster

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing/fstest"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// PauseImage is the image of the pods' sandboxes.
const PauseImage = "bed.test/pause:1"

// Image is a scratch image of static binaries.
type Image struct {
	Reference  string
	Files      map[string]string // maps a path in the image to a file on this machine
	Entrypoint []string
	User       string
}

// Import builds the image and imports it into containerd, as a pull would.
func (c *Cluster) Import(ctx context.Context, im Image) error {
	return c.importTo(ctx, runtimeSocket, im)
}

func (c *Cluster) importTo(ctx context.Context, socket string, im Image) error {
	img, err := im.Build()
	if err != nil {
		return fmt.Errorf("build image %s: %w", im.Reference, err)
	}
	tag, err := name.NewTag(im.Reference)
	if err != nil {
		return err
	}
	var archive bytes.Buffer
	if err := tarball.Write(tag, img, &archive); err != nil {
		return fmt.Errorf("write image %s: %w", im.Reference, err)
	}
	cmd := exec.CommandContext(ctx, filepath.Join(c.bin.Node, "ctr"), "-a", socket, "-n", "k8s.io", "images", "import", "--local", "-")
	cmd.Stdin = &archive
	return program.Run(cmd)
}

// Unpack imports images into a new containerd root directory, so that a node can start with them.
// An emulated node would need 15 seconds to import them itself.
func (c *Cluster) Unpack(ctx context.Context, root string, images []Image) (err error) {
	state, err := os.MkdirTemp(c.Dir, "unpack-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(state)
	socket, config := filepath.Join(state, "socket"), filepath.Join(state, "config.toml")
	body := fmt.Sprintf("version = 3\nroot = %q\nstate = %q\ndisabled_plugins = ['io.containerd.grpc.v1.cri']\n[grpc]\naddress = %q\n", root, state, socket)
	if err := os.WriteFile(config, []byte(body), 0o644); err != nil {
		return err
	}
	p := program.NewProcess(c.Logs, "containerd-unpack", filepath.Join(c.bin.Node, "containerd"), nil, "--config", config)
	if err := p.Start(); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.Stop()) }()
	if err := await(p, func() error { return syscall.Access(socket, syscall.F_OK) }); err != nil {
		return err
	}
	for _, im := range images {
		if err := c.importTo(ctx, socket, im); err != nil {
			return err
		}
	}
	return nil
}

// Build creates the image from its files.
func (im Image) Build() (v1.Image, error) {
	files := fstest.MapFS{}
	for to, from := range im.Files {
		b, err := os.ReadFile(from)
		if err != nil {
			return nil, err
		}
		files[to] = &fstest.MapFile{Data: b, Mode: 0o755}
	}
	var buf bytes.Buffer
	w := tar.NewWriter(&buf)
	if err := errors.Join(w.AddFS(files), w.Close()); err != nil {
		return nil, err
	}
	// The layer is not compressed, because it never leaves this machine.
	img, err := mutate.AppendLayers(empty.Image, static.NewLayer(buf.Bytes(), types.DockerUncompressedLayer))
	if err != nil {
		return nil, err
	}
	return mutate.ConfigFile(img, &v1.ConfigFile{
		OS: "linux", Architecture: "amd64",
		RootFS: v1.RootFS{Type: "layers", DiffIDs: func() []v1.Hash { f, _ := img.ConfigFile(); return f.RootFS.DiffIDs }()},
		Config: v1.Config{Entrypoint: im.Entrypoint, User: im.User, Env: []string{"PATH=/bin"}},
	})
}
