package fix

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

func (b tools) testOneClusterChanges(t *testing.T) {
	dir := b.checkout(t, archive(t, "flux-clusters"), "")
	want := b.renderClusters(t, dir)
	require.Contains(t, want["staging"], "cpu: 600m")
	want["staging"] = strings.Replace(want["staging"], "cpu: 600m", "cpu: 750m", 1)

	_, stderr, code := b.run(t, dir, "fix deploy/web -n shop --limit 750m --write clusters/staging/apps.yaml")

	require.Zero(t, code, stderr)
	assert.Equal(t, want, b.renderClusters(t, dir))
}

// renderClusters builds the shared directory for each cluster, independently of the plugin.
func (b tools) renderClusters(t *testing.T, checkout string) map[string]string {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(checkout)))

	all := map[string]string{}
	for _, cluster := range []string{"dev", "staging", "prod"} {
		var flux struct {
			Spec struct {
				Resources, Components []string
				Patches               []yaml.Node
			}
		}
		require.NoError(t, yaml.Unmarshal([]byte(contents(t, dir)["/clusters/"+cluster+"/apps.yaml"]), &flux))
		flux.Spec.Resources = []string{"api.yaml", "web.yaml"}
		kustomization, err := yaml.Marshal(flux.Spec)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(dir, "apps/kustomization.yaml"), kustomization, 0o644))

		out, err := exec.Command(b.kubectl, "kustomize", filepath.Join(dir, "apps")).CombinedOutput()
		require.NoError(t, err, "%s", out)
		all[cluster] = string(out)
	}
	return all
}
