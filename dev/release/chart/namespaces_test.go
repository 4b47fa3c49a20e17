package chart

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const (
	nodes = "kernel-gossip-node"
	// withoutCRDs makes Helm several times faster.
	withoutCRDs = "--set=crds.install=false"
)

// addForeignObjects puts a user's Secret and Deployment into each namespace.
func (c cluster) addForeignObjects(namespaces ...string) {
	c.t.Helper()
	for _, namespace := range namespaces {
		c.kubectl("", "-n", namespace, "create", "secret", "generic", "foreign")
		c.kubectl("", "-n", namespace, "create", "deployment", "foreign", "--image=app")
	}
}

// checkForeignObjects checks that the user's objects exist, and that the Deployment's next pod would be admitted.
// No controller empties a deleted namespace here, but such a namespace admits no pod.
func (c cluster) checkForeignObjects(namespaces ...string) {
	c.t.Helper()
	for _, namespace := range namespaces {
		c.kubectl("", "-n", namespace, "get", "secret/foreign", "deployment/foreign")
		c.kubectl("", "-n", namespace, "run", "foreign", "--image=app", "--dry-run=server")
	}
}

func (c cluster) checkCRDsExist() {
	c.t.Helper()
	assert.Empty(c.t, c.kubectl("", "get", "-f", root+"/deploy/crds", "-o", "jsonpath={.items[*].metadata.deletionTimestamp}"))
}

func (c cluster) listWorkloads() string {
	c.t.Helper()
	return c.kubectl("", "get", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "daemonset,deployment", "-o", "name")
}

func TestHelmSparesForeignObjects(t *testing.T) {
	t.Parallel()
	c := start(t)
	earlier := baselineChart(t)

	c.must("install", Release, earlier, "--create-namespace", withoutCRDs)
	c.addForeignObjects(Namespace, nodes)
	for _, command := range [][]string{
		{"upgrade", Release, dir, "--reset-then-reuse-values"},
		{"uninstall", Release},
		{"install", Release, dir, withoutCRDs},
		{"upgrade", Release, dir, withoutCRDs, "--set=namespace.create=true"},
		{"uninstall", Release},
		{"install", "another-name", dir, withoutCRDs},
		{"uninstall", "another-name"},
	} {
		t.Log("helm", command)
		assert.NotContains(t, c.must(command...), "enforce=")
		c.checkForeignObjects(Namespace, nodes)
	}
	assert.Empty(t, c.listWorkloads())

	// With these values, an upgrade no longer asks for the namespace.
	for namespace, value := range map[string]string{
		"disabled":  "exporter.enabled=false",
		"moved":     "exporter.namespace.name=elsewhere",
		"unmanaged": "exporter.namespace.create=false",
	} {
		c.must("install", Release, earlier, withoutCRDs, "--set=exporter.namespace.name="+namespace)
		c.addForeignObjects(namespace)

		c.must("upgrade", Release, dir, "--reset-then-reuse-values", "--set", value)
		c.must("upgrade", Release, dir, "--reset-then-reuse-values")
		c.must("uninstall", Release)

		c.checkForeignObjects(namespace)
		assert.Contains(t, c.kubectl("", "get", "namespace", namespace, "--show-labels"), "enforce=privileged")
	}
}

// The guide's uninstallation of the manifests leaves only the namespaces.
func TestManifestsSpareNamespaces(t *testing.T) {
	t.Parallel()
	c := start(t)
	const manifests = root + "/deploy/manifests"
	guide, err := os.ReadFile(root + "/docs/install.md")
	require.NoError(t, err)
	command := regexp.MustCompile("`kubectl (delete [^`]+) FILE`").FindStringSubmatch(string(guide))
	require.NotNil(t, command)

	c.kubectl("", "apply", "-f", manifests)
	c.kubectl("", append(strings.Fields(command[1]), manifests, "--wait=false")...)

	left := c.kubectl("", "get", "--ignore-not-found", "-f", manifests, "-o", "jsonpath={range .items[*]}{.kind}={.status.phase} {end}")
	assert.Equal(t, "Namespace=Active Namespace=Active ", left)
	c.must("install", Release, dir, withoutCRDs)
}

func TestExportersNamespaceIsNeverRestricted(t *testing.T) {
	out := render(t, set(t, "namespace.create=true,exporter.namespace.name="+Namespace))

	assert.Len(t, objects(t, out["namespaces.yaml"]), 1)
	assert.NotContains(t, out["namespaces.yaml"], "restricted")
}
