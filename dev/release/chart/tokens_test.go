package chart

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// No program sends its API server token to another program. This applies to the
// chart, the manifests, and the documented configuration of Alertmanager and
// Prometheus.
func TestTokensAreOnlyForKernelGossip(t *testing.T) {
	for name, v := range map[string]values{"defaults": {}, "required": {"token": values{"required": true}}, "everything": everything()} {
		out := render(t, v)
		assert.Equal(t, []string{"kernel-gossip"}, audiences(t, out["operator.yaml"]), name)
		assert.Equal(t, []string{"kernel-gossip"}, audiences(t, out["exporter.yaml"]), name)
	}
	files, err := filepath.Glob(root + "/rules/*.yml")
	require.NoError(t, err)
	for _, file := range files {
		content, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.NotContains(t, string(content), "kubernetes.io/serviceaccount", file)
	}
}

// audiences returns the audiences of the ServiceAccount tokens that a rendered workload sends to
// other programs.
func audiences(t *testing.T, text string) []string {
	t.Helper()
	text, _, _ = strings.Cut(text, "\n---\n")
	var workload struct {
		Spec struct{ Template corev1.PodTemplateSpec }
	}
	require.NoError(t, yaml.Unmarshal([]byte(text), &workload))
	pod := workload.Spec.Template.Spec
	container := pod.Containers[0]
	sent := []string{}
	for _, a := range container.Args {
		if found := regexp.MustCompile(`^--(exporter|whisper)\.token-file=(.*)`).FindStringSubmatch(a); found != nil {
			sent = append(sent, found[2])
		}
	}
	for _, e := range container.Env {
		if e.Name == "WHISPER_TOKEN_FILE" {
			sent = append(sent, e.Value)
		}
	}
	found := []string{}
	for _, path := range sent {
		audience := "that of the API server" // Each pod's default token has this audience.
		for _, mount := range container.VolumeMounts {
			for _, volume := range pod.Volumes {
				if mount.Name == volume.Name && mount.MountPath == filepath.Dir(path) {
					require.NotNil(t, volume.Projected, path)
					audience = volume.Projected.Sources[0].ServiceAccountToken.Audience
				}
			}
		}
		found = append(found, audience)
	}
	return found
}
