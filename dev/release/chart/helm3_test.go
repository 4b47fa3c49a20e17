package chart

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

var deployTools = flag.Bool("deploy-tools", false, "run the tests with Argo CD and Helm 3")

// findTool returns the directory of programs that only make test-deploy-tools uses.
func findTool(t *testing.T, name string, programs ...string) string {
	t.Helper()
	if !*deployTools {
		t.Skip("run make test-deploy-tools")
	}

	found, err := program.BuildServers(t.Context(), os.Stderr, name, programs...)
	require.NoError(t, err)
	return found
}

func TestHelm3(t *testing.T) {
	binary := filepath.Join(findTool(t, "helm-3"), "helm")
	c := start(t)
	c.binary = binary
	c.addMonitoringCRDs()

	t.Log("an upgrade from the baseline, and its rollback")
	c.must("install", Release, baselineChart(t), "--create-namespace", "--set=monitoring.enabled=true,priorityClass.value=7")
	c.addForeignObjects(Namespace, nodes)
	installed := c.listWorkloads()

	c.must("upgrade", Release, dir, "--reset-then-reuse-values")
	c.checkClassesAdmitPods(defaultClass + "-7-never")
	assert.Contains(t, c.readExporters("spec.template.spec.containers[0].args"), "--web.require-token")

	c.must("rollback", Release)
	assert.Equal(t, installed, c.listWorkloads())
	c.must("uninstall", Release)
	c.checkForeignObjects(Namespace, nodes)

	t.Log("a new installation, and the rollback of each change that drops a namespace")
	c.must("install", Release, dir, withoutCRDs)
	c.kubectl("", "label", "namespace", nodes, "team=platform")
	for _, settings := range []string{
		"exporter.enabled=false",
		"exporter.namespace.name=elsewhere",
		"exporter.namespace.name=elsewhere", // This time, the namespace exists.
		"exporter.namespace.name=" + Namespace,
		"exporter.namespace.create=false",
	} {
		require.NoError(t, c.change(settings))

		c.must("rollback", Release)

		assert.Equal(t, nodes, c.readExporters("metadata.namespace"), settings)
		labels := c.kubectl("", "get", "namespace", nodes, "--show-labels")
		assert.Contains(t, labels, "enforce=privileged", settings)
		assert.Contains(t, labels, "team=platform", settings)
	}

	c.must("uninstall", Release)
	assert.Empty(t, c.listWorkloads())
	c.checkForeignObjects(Namespace, nodes)
	c.checkCRDsExist()
}
