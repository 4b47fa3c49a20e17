package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const (
	tag = "try"
	// local is a placeholder registry for images that are loaded into the nodes and never pulled.
	// Without a registry in the name, each container runtime would add a different default.
	local = "kernel-gossip.test"
)

// cluster is the cluster of a kubectl context.
type cluster struct {
	context       string
	load          []string // the command that loads an image archive into a local cluster, without the path argument
	architectures []string
}

// kubectl runs kubectl with the cluster's context, even if the current context has changed in the
// meantime.
func (c cluster) kubectl(ctx context.Context, args ...string) (string, error) {
	return program.Output(c.kubectlCommand(ctx, args...))
}

func (c cluster) kubectlCommand(ctx context.Context, args ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "kubectl", append([]string{"--context", c.context}, args...)...)
}

// loaderPages say how to install the programs that load images.
var loaderPages = map[string]string{
	"kind":     "https://kind.sigs.k8s.io",
	"minikube": "https://minikube.sigs.k8s.io",
	"k3d":      "https://k3d.io",
}

// ofK3d matches the name of a k3d node.
var ofK3d = regexp.MustCompile(`^k3d-(.+)-(?:server|agent)-\d+$`)

// current returns the cluster of the current context. A local cluster is recognized by its nodes,
// because contexts can be renamed.
func current(ctx context.Context) (cluster, error) {
	named, err := program.Output(exec.CommandContext(ctx, "kubectl", "config", "current-context"))
	if err != nil {
		return cluster{}, fmt.Errorf("%w\nSelect a cluster with kubectl config use-context, or create one with kind create cluster", err)
	}
	c := cluster{context: strings.TrimSpace(named)}
	text, err := c.kubectl(ctx, "get", "nodes", "-o", "json")
	if err != nil {
		return cluster{}, err
	}
	var list corev1.NodeList
	if err := json.Unmarshal([]byte(text), &list); err != nil {
		return cluster{}, fmt.Errorf("reading the nodes: %w", err)
	}
	if len(list.Items) == 0 {
		return cluster{}, fmt.Errorf("the cluster of the context %s has no nodes", c.context)
	}
	for _, n := range list.Items {
		if a := n.Status.NodeInfo.Architecture; !slices.Contains(c.architectures, a) {
			c.architectures = append(c.architectures, a)
		}
	}
	node := list.Items[0]
	if id, ok := strings.CutPrefix(node.Spec.ProviderID, "kind://"); ok { // kind://docker/NAME/NODE
		if parts := strings.Split(id, "/"); len(parts) == 3 {
			c.load = []string{"kind", "load", "image-archive", "--name", parts[1]}
		}
	}
	if profile := node.Labels["minikube.k8s.io/name"]; profile != "" {
		c.load = []string{"minikube", "--profile", profile, "image", "load"}
	}
	if found := ofK3d.FindStringSubmatch(node.Name); found != nil {
		c.load = []string{"k3d", "image", "import", "--cluster", found[1]}
	}
	return c, nil
}

// image is a container image of the product or the sample.
type image struct {
	name  string
	index v1.ImageIndex // has an image for each of the cluster's architectures
}

var sampleImage = images.Product{Name: "kernel-gossip-sample", Package: "./demo/cmd/sample", User: "65532:65532", Port: "8000/tcp"}

// reference returns the name under which the cluster finds an image.
func (t *trial) reference(image string) string {
	return strings.TrimSuffix(cmp.Or(t.registry, local), "/") + "/" + image + ":" + tag
}

// buildImages builds the images for the cluster's nodes.
func buildImages(ctx context.Context, t *trial) ([]image, error) {
	work, err := os.MkdirTemp("", "kernel-gossip-try-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	var all []image
	for _, p := range images.Products() {
		index, err := p.Make(ctx, t.root, work, tag, t.ldflags, t.architectures...)
		if err != nil {
			return nil, err
		}
		all = append(all, image{p.Name, index})
	}

	index, err := sampleImage.Make(ctx, filepath.Join(t.root, "dev"), work, tag, t.ldflags, t.architectures...)
	if err != nil {
		return nil, err
	}
	return append(all, image{sampleImage.Name, index}), nil
}

// bring pushes the images to the registry, or loads them into the local cluster.
func (t *trial) bring(ctx context.Context, images []image) error {
	defer t.showProgress("copying the images")()

	if t.registry != "" {
		for _, i := range images {
			to, err := name.NewTag(t.reference(i.name))
			if err == nil {
				err = remote.WriteIndex(to, i.index, remote.WithAuthFromKeychain(authn.DefaultKeychain), remote.WithContext(ctx))
			}
			if err != nil {
				return fmt.Errorf("pushing an image: %w", err)
			}
		}
		return nil
	}
	dir, err := os.MkdirTemp("", "kernel-gossip-try-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	for _, i := range images {
		archive := filepath.Join(dir, i.name+".tar")
		if err := i.save(archive); err != nil {
			return fmt.Errorf("writing the image %s: %w", i.name, err)
		}

		// Always show the tool's output, because k3d logs a failed import and still exits with status 0.
		load := exec.CommandContext(ctx, t.load[0], append(slices.Clone(t.load[1:]), archive)...)
		output, err := load.CombinedOutput()
		fmt.Fprintf(t.out, "%s", output)
		if err != nil {
			return fmt.Errorf("loading the image %s with %s: %w. To use a registry instead, run make try REGISTRY=registry.example/team", i.name, t.load[0], err)
		}
	}
	return nil
}

// save writes the image in the format of `docker save`. All nodes of a local cluster have the same
// architecture.
func (i image) save(path string) error {
	manifest, err := i.index.IndexManifest()
	if err != nil {
		return err
	}
	if len(manifest.Manifests) != 1 {
		return errors.New("the cluster's nodes have several architectures: use a registry")
	}
	one, err := i.index.Image(manifest.Manifests[0].Digest)
	if err != nil {
		return err
	}
	to, err := name.NewTag(local + "/" + i.name + ":" + tag)
	if err != nil {
		return err
	}
	return tarball.WriteToFile(path, to, one)
}
