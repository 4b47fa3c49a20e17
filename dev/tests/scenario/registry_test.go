package scenario

import (
	"io"
	"log"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/cluster"
)

// pulledBytes is the size of a filler layer that makes the image pull take longer.
const pulledBytes = 8 << 20

// serveImage serves a busybox image on loopback for the duration of the test. One layer of the
// image takes a moment to pull and unpack.
func serveImage(t *testing.T) string {
	busybox := must(exec.LookPath("busybox"))(t)
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	reference := strings.TrimPrefix(server.URL, "http://") + "/busybox:1"
	tag := must(name.NewTag(reference, name.Insecure))(t)
	image := must(cluster.Image{Reference: reference, Files: map[string]string{"bin/busybox": busybox}, Entrypoint: []string{"/bin/busybox"}}.Build())(t)
	layer := must(random.Layer(pulledBytes, types.DockerUncompressedLayer))(t)
	image = must(mutate.AppendLayers(image, layer))(t)
	require.NoError(t, remote.Write(tag, image, remote.WithContext(ctx)), "serving "+reference)
	return reference
}
