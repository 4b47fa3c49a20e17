package release

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/kernel-gossip/kernel-gossip/dev/release/chart"
	"github.com/kernel-gossip/kernel-gossip/dev/release/images"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const root = "../../../.."

func TestSemantic(t *testing.T) {
	for version, want := range map[string]string{
		"v1.2.3": "1.2.3", "v1.0.0-rc.1": "1.0.0-rc.1", "v1.0.0-3-g0281a77": "1.0.0-3-g0281a77",
		"0281a77": "0.0.0-g0281a77", "1234567": "0.0.0-g1234567", "unknown": "0.0.0-gunknown",
	} {
		assert.Equal(t, want, Semantic(version), version)
	}
}

// Helm can pull the pushed chart from a registry, and the chart uses the release's images.
func TestChart(t *testing.T) {
	out := t.TempDir()
	require.NoError(t, Make(t.Context(), root, out, "v1.2.3"))
	server := httptest.NewServer(registry.New())
	t.Cleanup(server.Close)
	address := strings.TrimPrefix(server.URL, "http://")
	pushed, err := images.Push(t.Context(), filepath.Join(out, "images"), address+"/kernel-gossip")
	require.NoError(t, err)
	assert.Len(t, pushed, 2, "the chart, and its metadata for Artifact Hub")

	pulled := t.TempDir()
	helm, err := program.BuildServers(t.Context(), os.Stderr, "helm")
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), filepath.Join(helm, "helm"), "pull", "oci://"+address+"/kernel-gossip/charts/kernel-gossip", "--plain-http", "-d", pulled)
	cmd.Env = append(os.Environ(), "HELM_CACHE_HOME="+out, "HELM_CONFIG_HOME="+out, "HELM_DATA_HOME="+out)
	text, err := cmd.CombinedOutput()
	require.NoError(t, err, string(text))
	got, err := os.ReadFile(filepath.Join(pulled, "kernel-gossip-1.2.3.tgz"))
	require.NoError(t, err)
	want, err := os.ReadFile(filepath.Join(out, "files", "kernel-gossip-1.2.3.tgz"))
	require.NoError(t, err)
	assert.Equal(t, want, got)

	c, err := loader.LoadFile(filepath.Join(pulled, "kernel-gossip-1.2.3.tgz"))
	require.NoError(t, err)
	rendered, err := chart.RenderChart(t.Context(), c, nil)
	require.NoError(t, err)
	assert.Contains(t, rendered["exporter.yaml"], `image: "ghcr.io/kernel-gossip/kernel-gossip-exporter:v1.2.3"`+"\n")
	assert.Contains(t, rendered["operator.yaml"], `image: "ghcr.io/kernel-gossip/kernel-gossip-operator:v1.2.3"`+"\n")

	all, err := os.ReadFile(filepath.Join(out, "files", "kernel-gossip.yaml"))
	require.NoError(t, err)
	assert.Contains(t, string(all), `image: "ghcr.io/kernel-gossip/kernel-gossip-exporter:v1.2.3"`+"\n")
	assert.Less(t, strings.Index(string(all), "kind: Namespace"), strings.Index(string(all), "kind: DaemonSet"))
	assert.Contains(t, string(all), "--profile=production")
}
