package chart

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"
)

// No program sends its API server token to another program. This applies to the
// chart, the manifests, and the configurations for Prometheus and Alertmanager.
func TestTokensAreOnlyForKernelGossip(t *testing.T) {
	for name, v := range map[string]values{"defaults": {}, "optional": {"token": values{"required": false}}, "everything": everything()} {
		out := render(t, v)
		assert.Equal(t, []string{"kernel-gossip"}, audiences(t, out["operator.yaml"]), name)
		assert.Equal(t, []string{"kernel-gossip"}, audiences(t, out["exporter.yaml"]), name)
	}
	files, err := filepath.Glob(root + "/rules/*.yml")
	require.NoError(t, err)
	for _, file := range append(files, root+"/deploy/prometheus/scrape.yml", root+"/deploy/monitoring/monitors.yaml", root+"/packaging/compose/compose.yaml") {
		content, err := os.ReadFile(file)
		require.NoError(t, err)
		assert.NotContains(t, string(content), "kubernetes.io/serviceaccount", file)
	}
}

// The DaemonSet controller rounds maxUnavailable up, and counts broken and Pending exporters alike.
func TestUpgradeKeepsHalfOfTheExportersAndToleratesPendingOnes(t *testing.T) {
	setting := regexp.MustCompile(`maxUnavailable: "(.*)"`).FindStringSubmatch(render(t, values{})["exporter.yaml"])
	require.NotNil(t, setting)

	for nodes := 2; nodes <= 100; nodes++ {
		unavailable, err := intstr.GetScaledValueFromIntOrPercent(new(intstr.FromString(setting[1])), nodes, true)
		require.NoError(t, err)

		assert.LessOrEqual(t, 2*unavailable, nodes, "a broken exporter leaves most of %d nodes unmeasured", nodes)
		assert.Greater(t, unavailable, nodes/4, "Pending exporters on a quarter of %d nodes block the upgrade", nodes)
	}
}

func TestTokensAreRequiredUnlessTheValuesSayOtherwise(t *testing.T) {
	for settings, c := range map[string]struct{ pages, metrics string }{
		"":                     {"--web.require-token", "--web.require-token-for-metrics"},
		"token.metrics=false":  {"--web.require-token", "--no-web.require-token-for-metrics"},
		"token.required=false": {"--no-web.require-token", "--no-web.require-token-for-metrics"},
	} {
		out := render(t, set(t, "monitoring.enabled=true,"+settings))
		for _, program := range []string{"exporter.yaml", "operator.yaml"} {
			assert.Contains(t, out[program], strconv.Quote(c.pages), settings)
			assert.Contains(t, out[program], strconv.Quote(c.metrics), settings)
		}

		sendsToken := settings == ""
		assert.Equal(t, sendsToken, strings.Count(out["monitors.yaml"], "credentials: {name: kernel-gossip-metrics") == 2, settings)
		assert.Equal(t, sendsToken, strings.Count(out["metrics-access.yaml"], "kind: Secret") == 2, settings)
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
