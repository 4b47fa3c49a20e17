package chart

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// example returns the objects in the YAML block below a heading of the production checklist.
func example(t *testing.T, heading string) map[string]any {
	t.Helper()
	page, err := os.ReadFile(root + "/docs/production.md")
	require.NoError(t, err)
	block := regexp.MustCompile("(?s)\n## " + heading + "\n.*?```yaml\n(.*?)```").FindSubmatch(page)
	require.NotNil(t, block, heading)
	return objects(t, string(block[1]))
}

// checkProduction renders values without a cluster, and checks what the checklist asks for.
func checkProduction(t *testing.T, v values) {
	t.Helper()
	out := renderWith(t, v, monitoringAPIs...)
	assert.Contains(t, out["exporter.yaml"], "--profile=production")
	assert.Contains(t, out["exporter.yaml"], "pool: canary")
	assert.Contains(t, out["exporter.yaml"], "--web.require-token")
	assert.Contains(t, out["operator.yaml"], "--web.require-token")
	assert.Contains(t, out["prometheus-rules.yaml"], "alert: KernelGossipCPULimitHarmful")
	assert.Contains(t, out["monitors.yaml"], "kind: PodMonitor")
	assert.Contains(t, out["network-policy.yaml"], "kubernetes.io/metadata.name: monitoring")
	assert.Contains(t, out["namespaces.yaml"], "kustomize.toolkit.fluxcd.io/prune: disabled")
	assert.NotContains(t, v, "token", "the example grants more than the defaults")
	checkReportersAreNamed(t, out)
}

// checkReportersAreNamed fails if a binding has the group of all ServiceAccounts in a namespace.
func checkReportersAreNamed(t *testing.T, rendered map[string]string) {
	t.Helper()
	for file, text := range rendered {
		assert.NotContains(t, text, "system:serviceaccounts:", file)
	}
}

func TestArgoCDExample(t *testing.T) {
	var documented application
	decode(t, readApplication(t), &documented)
	checkProduction(t, documented.Spec.Source.Helm.ValuesObject)
}

func TestFluxExample(t *testing.T) {
	all := example(t, "Flux")
	var release struct {
		Spec struct {
			ChartRef         struct{ Kind, Name string }
			Install, Upgrade struct{ DisableWait bool }
			Values           values
		}
	}
	decode(t, all["HelmRelease "+Namespace+"/"+Release], &release)
	assert.Contains(t, all, release.Spec.ChartRef.Kind+" "+Namespace+"/"+release.Spec.ChartRef.Name)
	assert.Contains(t, all, "Namespace /"+Namespace)
	assert.True(t, release.Spec.Install.DisableWait && release.Spec.Upgrade.DisableWait, "Flux would wait for the exporter of an unavailable node")
	checkProduction(t, release.Spec.Values)
}
