package chart

import (
	"context"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/releases"
)

// helmDirectory returns the directory of the Helm CLI.
var helmDirectory = sync.OnceValues(func() (string, error) { return program.BuildServers(context.Background(), os.Stderr, "helm") })

// helm runs the Helm CLI with a temporary home directory.
type helm struct {
	home, kubeconfig string
	binary           string // the default is Helm 4
}

func (h helm) run(ctx context.Context, args ...string) (string, error) {
	if h.binary == "" {
		dir, err := helmDirectory()
		if err != nil {
			return "", err
		}
		h.binary = filepath.Join(dir, "helm")
	}

	cmd := exec.CommandContext(ctx, h.binary, args...)
	cmd.Env = append(os.Environ(), "KUBECONFIG="+h.kubeconfig,
		"HELM_CACHE_HOME="+h.home, "HELM_CONFIG_HOME="+h.home, "HELM_DATA_HOME="+h.home)
	return program.Output(cmd)
}

// cluster holds an API server and a Helm CLI that is configured for that server.
type cluster struct {
	*apiserver.Server
	helm
	t *testing.T
}

func start(t *testing.T) cluster {
	t.Helper()
	if testing.Short() {
		t.Skip("this test needs an API server")
	}

	s, err := apiserver.Start(t.Context(), apiserver.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Stop()) })
	return cluster{Server: s, helm: helm{home: t.TempDir(), kubeconfig: s.Kubeconfig()}, t: t}
}

func (c cluster) kubectl(in string, args ...string) string {
	c.t.Helper()
	out, err := c.Kubectl(c.t.Context(), strings.NewReader(in), args...)
	require.NoError(c.t, err)
	return out
}

// addCRDs creates the CRDs in the given files of a directory, and waits until they can be used.
func (c cluster) addCRDs(directory string, files ...string) {
	c.t.Helper()
	for _, file := range files {
		c.kubectl("", "create", "-f", filepath.Join(directory, file))
	}
	c.awaitCRDs()
}

// awaitCRDs retries, because kubectl wait fails for a CRD that has no conditions yet.
func (c cluster) awaitCRDs() {
	c.t.Helper()
	require.EventuallyWithT(c.t, func(t *assert.CollectT) {
		_, err := c.Kubectl(c.t.Context(), nil, "wait", "crd", "--all", "--for=condition=Established")
		assert.NoError(t, err)
	}, 2*time.Minute, 100*time.Millisecond)
}

// must runs helm in the chart's namespace.
func (c cluster) must(args ...string) string {
	c.t.Helper()
	out, err := c.run(c.t.Context(), append(args, "--namespace", Namespace)...)
	require.NoError(c.t, err)
	return out
}

// TestTemplate checks that Render returns the same objects as helm template.
func TestTemplate(t *testing.T) {
	h := helm{home: t.TempDir(), kubeconfig: os.DevNull}
	out, err := h.run(t.Context(), "template", Release, dir, "--namespace", Namespace)
	require.NoError(t, err)
	ours := slices.Collect(maps.Values(render(t, nil)))
	assert.Equal(t, objects(t, strings.Join(ours, "\n---\n")), objects(t, out))

	_, err = h.run(t.Context(), "template", Release, dir, "--set", "operator.replica=3")
	require.ErrorContains(t, err, "additional properties 'replica' not allowed", "the error reports the misspelled value")
}

// objects parses the YAML documents in text, and returns them by kind, namespace and name.
func objects(t *testing.T, text string) map[string]any {
	t.Helper()
	found := map[string]any{}
	for doc := range strings.SplitSeq("\n"+text, "\n---\n") {
		var o unstructured.Unstructured
		require.NoError(t, yaml.UnmarshalStrict([]byte(doc), &o.Object))
		if o.Object != nil {
			found[o.GetKind()+" "+o.GetNamespace()+"/"+o.GetName()] = o.Object
		}
	}
	require.NotEmpty(t, found)
	return found
}

// TestLife upgrades from the baseline's chart to the current chart, uninstalls it, and
// installs it again.
func TestLife(t *testing.T) {
	t.Parallel()
	c := start(t)

	c.must("install", Release, baselineChart(t), "--create-namespace", "--set=token.required=false")
	c.awaitCRDs()
	c.kubectl("", "create", "namespace", "shop")
	c.kubectl(`apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata: {name: web-0-kw, namespace: shop}
spec: {signalType: cpu_throttle, podName: web-0, severity: warning, source: manual, detectedAt: "2026-01-02T03:04:05Z", evidence: {throttlePercentage: 92.3}}
`, "apply", "-f", "-")

	requiresToken := func() bool {
		args := c.kubectl("", "get", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "daemonset,deployment", "-o", "jsonpath={.items[*].spec.template.spec.containers[0].args}")
		n := strings.Count(args, "--web.require-token")
		require.Contains(t, []int{0, 4}, n, "both flags of both programs, or none: %s", args)
		return n > 0
	}
	notes := c.must("upgrade", Release, dir)
	assert.False(t, requiresToken(), "an upgrade keeps the user's own value")
	assert.Contains(t, notes, "--set token.required=true")
	c.must("upgrade", Release, dir, "--reset-values")
	assert.True(t, requiresToken())
	assert.Equal(t, "web-0", c.kubectl("", "-n", "shop", "get", "kw", "web-0-kw", "-o", "jsonpath={.spec.podName}"))

	generation := func() string {
		return c.kubectl("", "get", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "daemonset,deployment", "-o", "jsonpath={.items[*].metadata.generation}")
	}
	before := generation()
	c.must("upgrade", Release, dir, "--reset-values")
	assert.Equal(t, before, generation(), "an identical upgrade causes no rollout")
	c.must("upgrade", Release, dir, "--set", "operator.replicas=3,exporter.collectors.syscalls=false")
	assert.NotEqual(t, before, generation())
	assert.Contains(t, c.kubectl("", "-n", "kernel-gossip-node", "get", "ds", "kernel-gossip-exporter", "-o", "jsonpath={.spec.template.spec.containers[0].args}"), "--no-collector.syscalls")

	c.must("uninstall", Release)
	assert.Empty(t, c.kubectl("", "get", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "--ignore-not-found",
		"daemonset,deployment,service,serviceaccount,role,rolebinding,clusterrole,clusterrolebinding,networkpolicy,poddisruptionbudget,priorityclass", "-o", "name"))
	assert.Equal(t, "web-0", c.kubectl("", "-n", "shop", "get", "kw", "web-0-kw", "-o", "jsonpath={.spec.podName}"), "an uninstall keeps CRDs and objects")

	deleteNamespace := func() {
		c.kubectl("", "delete", "namespace", nodes, "--wait=false")
		// No controller runs here to finalize the namespace.
		c.kubectl(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"kernel-gossip-node"},"spec":{"finalizers":[]}}`,
			"replace", "--raw", "/api/v1/namespaces/kernel-gossip-node/finalize", "-f", "-")
	}

	t.Run("into namespaces that were created for Secrets", func(t *testing.T) {
		const hint = "pod-security.kubernetes.io/enforce=privileged"
		deleteNamespace()
		c.kubectl("", "create", "namespace", nodes)

		assert.Contains(t, c.must("install", Release, dir, "--set", "tls.secretName=tls,token.secretName=token,image.pullSecrets={pull}"), hint)
		c.kubectl("", "label", "namespace", nodes, hint)
		assert.NotContains(t, c.must("upgrade", Release, dir), hint)
		c.must("uninstall", Release)

		assert.Equal(t, "Active", c.kubectl("", "get", "namespace", nodes, "-o", "jsonpath={.status.phase}"), "the user's Secrets stay")
	})

	t.Run("over CRDs that kubectl created", func(t *testing.T) {
		deleteNamespace()
		c.kubectl("", "delete", "crd", "--all")
		c.kubectl("", "apply", "--server-side", "-f", root+"/deploy/crds")
		_, err := c.run(t.Context(), "install", Release, dir, "--namespace", Namespace)
		require.ErrorContains(t, err, "cannot be imported into the current release")
		c.must("install", Release, dir, "--take-ownership", "--force-conflicts")
	})
}

// baselineChart extracts the chart from which upgrades are tested, and returns its directory.
func baselineChart(t *testing.T) string {
	t.Helper()
	const commit = releases.Baseline

	return filepath.Join(checkOut(t, commit), "deploy", "chart")
}

// checkOut extracts the files from which a commit's chart is published, and returns their root.
func checkOut(t *testing.T, commit string) string {
	t.Helper()
	to := t.TempDir()
	archive := filepath.Join(to, "chart.tar")
	if err := program.Run(exec.Command("git", "-C", root, "archive", "-o", archive, commit, "deploy/chart", "packaging")); err != nil {
		t.Skipf("the chart of an earlier release needs the full Git history (run git fetch --unshallow): %v", err)
	}
	require.NoError(t, program.Run(exec.Command("tar", "-xf", archive, "-C", to)))
	return to
}
