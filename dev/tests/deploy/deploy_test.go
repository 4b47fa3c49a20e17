// Package deploy applies the shipped manifests to a real API server.
package deploy

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/apiserver"
)

const (
	root     = "../../../deploy/"
	exporter = "system:serviceaccount:kernel-gossip-node:kernel-gossip-exporter"
	operator = "system:serviceaccount:kernel-gossip:kernel-gossip-operator"
)

// server is an API server without controllers. It validates and stores objects, but starts nothing.
type server struct{ *apiserver.Server }

func start(t *testing.T) server {
	t.Helper()
	s, err := apiserver.Start(t.Context(), apiserver.Options{})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Stop()) })
	return server{s}
}

// kubectl runs a command that must succeed, and returns its standard output.
func (s server) kubectl(t *testing.T, args ...string) string {
	t.Helper()
	out, err := s.Kubectl(t.Context(), nil, args...)
	require.NoError(t, err)
	return out
}

func TestManifests(t *testing.T) {
	s := start(t)

	t.Run("every file passes a dry run", func(t *testing.T) {
		// A dry run would not create the namespaces that the other objects need.
		s.kubectl(t, "apply", "-f", root+"manifests/0-namespaces.yaml")
		files, err := filepath.Glob(root + "*/*.yaml") // This excludes the chart's templates.
		require.NoError(t, err)
		require.NotEmpty(t, files)
		for _, f := range files {
			if strings.Contains(f, "/monitoring/") || strings.Contains(f, "/chart/") {
				continue // These files need the Prometheus Operator's CRDs, or are Helm values.
			}
			s.kubectl(t, "apply", "--server-side", "--dry-run=server", "--validate=strict", "-f", f)
		}
		s.kubectl(t, "delete", "-f", root+"manifests/0-namespaces.yaml", "--wait=false")
	})

	t.Run("twice by kustomize, then by files", func(t *testing.T) {
		s := start(t)
		assert.Contains(t, s.kubectl(t, "apply", "-k", root+"manifests"), "daemonset.apps/kernel-gossip-exporter created")
		again := s.kubectl(t, "apply", "-k", root+"manifests")
		s.unchanged(t)
		byFile := s.kubectl(t, "apply", "-f", root+"crds", "-f", root+"manifests")
		assert.Equal(t, strings.Count(again, "\n"), strings.Count(byFile, "\n"), "both methods apply the same objects")
		s.unchanged(t)

		t.Run("permissions", func(t *testing.T) { s.permissions(t) })
		t.Run("pod security", func(t *testing.T) { s.podSecurity(t) })
		t.Run("token", func(t *testing.T) { s.token(t) })
	})

	t.Run("from nothing by files", func(t *testing.T) {
		s := start(t)
		s.kubectl(t, "apply", "-f", root+"crds", "-f", root+"manifests")
	})
}

// unchanged checks that applying the manifests again left every object's metadata.generation at 1.
// kubectl's output is no proof, because it always prints "configured" for a PodDisruptionBudget.
func (s server) unchanged(t *testing.T) {
	out := s.kubectl(t, "get", "-A", "-l", "app.kubernetes.io/part-of=kernel-gossip", "daemonset,deployment,service,poddisruptionbudget,networkpolicy",
		"-o", `jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.generation}{"\n"}{end}`)
	assert.GreaterOrEqual(t, strings.Count(out, "\n"), 6, out)
	for line := range strings.Lines(out) {
		if !strings.HasPrefix(line, "Service/") { // A Service has no generation.
			assert.True(t, strings.HasSuffix(line, " 1\n"), line)
		}
	}
}

// permissions checks each permission that the product uses, and some permissions that the product
// must not have.
func (s server) permissions(t *testing.T) {
	for _, c := range []struct {
		who  string
		may  bool
		args string
	}{
		{exporter, true, "list pods -A"},
		{exporter, true, "watch pods -A"},
		{exporter, true, "get nodes"},
		{exporter, true, "get nodes --subresource=metrics"},
		{exporter, false, "get nodes --subresource=proxy"},
		{exporter, false, "get nodes --subresource=stats"},
		{exporter, false, "list nodes"},
		{exporter, false, "get secrets -A"},
		{exporter, false, "create pods -A"},
		{exporter, false, "create kernelwhispers.kernel-gossip.dev -A"},
		{operator, true, "create kernelwhispers.kernel-gossip.dev -A"},
		{operator, true, "patch kernelwhispers.kernel-gossip.dev -A"},
		{operator, true, "watch kernelwhispers.kernel-gossip.dev -A"},
		{operator, true, "delete podbirthcertificates.kernel-gossip.dev -A"},
		{operator, true, "patch kernelwhispers.kernel-gossip.dev --subresource=status -A"},
		{operator, true, "get pods -A"},
		{operator, true, "create events.events.k8s.io -A"},
		{operator, true, "create events -n kernel-gossip"}, // for Events about the leader election lease
		{operator, false, "create events -A"},
		{operator, true, "update leases.coordination.k8s.io/kernel-gossip-operator -n kernel-gossip"},
		{operator, true, "create leases.coordination.k8s.io -n kernel-gossip"},
		{operator, false, "update leases.coordination.k8s.io/another -n kernel-gossip"},
		{operator, false, "create leases.coordination.k8s.io -n kube-system"},
		{operator, true, "list pods -A"}, // to find the pods of the workload that an alert refers to
		{operator, false, "watch pods -A"},
		{operator, false, "delete pods -A"},
		{operator, false, "get secrets -n kernel-gossip"},
		{operator, false, "update pods --subresource=finalizers -A"},
	} {
		// kubectl also exits with status 1 if the answer is "no".
		out, err := s.Kubectl(t.Context(), nil, append([]string{"auth", "can-i", "--as", c.who}, strings.Fields(c.args)...)...)
		assert.Equal(t, c.may, strings.TrimSpace(out) == "yes", "%s: %s: %v", c.who, c.args, err)
	}
}

// podSecurity checks that Pod Security admission accepts the pods in the namespaces of the
// manifests. It also checks why the stricter levels reject the exporter.
func (s server) podSecurity(t *testing.T) {
	for _, level := range []string{"baseline", "restricted"} {
		s.kubectl(t, "create", "namespace", level)
		s.kubectl(t, "label", "namespace", level, "pod-security.kubernetes.io/enforce="+level)
	}

	var d appsv1.Deployment
	require.NoError(t, json.Unmarshal([]byte(s.kubectl(t, "-n", "kernel-gossip", "get", "deployment", "kernel-gossip-operator", "-o", "json")), &d))
	assert.Equal(t, "restricted", s.kubectl(t, "get", "namespace", "kernel-gossip", "-o", `jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}`))
	require.NoError(t, s.admit(t.Context(), "kernel-gossip", d.Spec.Template.Spec))

	var ds appsv1.DaemonSet
	require.NoError(t, json.Unmarshal([]byte(s.kubectl(t, "-n", "kernel-gossip-node", "get", "daemonset", "kernel-gossip-exporter", "-o", "json")), &ds))
	require.NoError(t, s.admit(t.Context(), "kernel-gossip-node", ds.Spec.Template.Spec))
	err := s.admit(t.Context(), "kernel-gossip", ds.Spec.Template.Spec)
	require.ErrorContains(t, err, "violates PodSecurity", "the operator's namespace rejects the exporter")

	// The only violations must be the capabilities, the cgroup mount, and running as root.
	for level, wants := range map[string][]string{
		"baseline":   {`must not include "BPF", "PERFMON"`, "hostPath volumes"},
		"restricted": {`must not include "BPF", "PERFMON"`, `uses restricted volume type "hostPath"`, "runAsNonRoot", "runAsUser=0"},
	} {
		err := s.admit(t.Context(), level, ds.Spec.Template.Spec)
		require.Error(t, err)
		_, why, found := strings.Cut(err.Error(), `violates PodSecurity "`+level+`:latest": `)
		require.True(t, found, err)
		for _, want := range wants {
			assert.Contains(t, why, want)
		}
		for _, no := range []string{"privileged", "hostPID", "host namespaces", "seccompProfile", "allowPrivilegeEscalation"} {
			assert.NotContains(t, why, no)
		}
	}
}

// admit creates a pod in a namespace as a dry run.
func (s server) admit(ctx context.Context, namespace string, spec corev1.PodSpec) error {
	p := corev1.Pod{}
	p.APIVersion, p.Kind, p.Name, p.Namespace = "v1", "Pod", "try", namespace
	p.Spec = spec
	p.Spec.ServiceAccountName = "" // The service account does not exist in that namespace.
	off := false
	p.Spec.AutomountServiceAccountToken = &off
	body, err := json.Marshal(p)
	if err != nil {
		return err
	}
	if _, err := s.Kubectl(ctx, nil, "-n", namespace, "create", "serviceaccount", "default"); err != nil && !strings.Contains(err.Error(), "already exists") {
		return err
	}
	_, err = s.Kubectl(ctx, strings.NewReader(string(body)), "create", "--dry-run=server", "-f", "-")
	return err
}

// token applies the variant in which the operator requires a token. The operator then accepts the
// shared token from a Secret, or the ServiceAccount token that the exporters always send.
func (s server) token(t *testing.T) {
	out := s.kubectl(t, "apply", "-k", root+"token")
	assert.Contains(t, out, "deployment.apps/kernel-gossip-operator configured")
	args := s.kubectl(t, "-n", "kernel-gossip", "get", "deployment/kernel-gossip-operator", "-o", "jsonpath={.spec.template.spec.containers[0].args}")
	assert.Contains(t, args, "--web.bearer-token-file=/etc/kernel-gossip/token")
	assert.Equal(t, "kernel-gossip-token", s.kubectl(t, "-n", "kernel-gossip", "get", "deployment/kernel-gossip-operator", "-o",
		"jsonpath={.spec.template.spec.volumes[?(@.name=='token')].secret.secretName}"))
	assert.Equal(t, "/var/run/secrets/kernel-gossip/token", s.kubectl(t, "-n", "kernel-gossip-node", "get", "daemonset/kernel-gossip-exporter", "-o",
		"jsonpath={.spec.template.spec.containers[0].env[?(@.name=='WHISPER_TOKEN_FILE')].value}"))
}

// TestDockerfiles checks each Dockerfile's base image, entrypoint and Go version.
func TestDockerfiles(t *testing.T) {
	for _, name := range []string{"exporter", "operator"} {
		b, err := os.ReadFile(root + "Dockerfile." + name)
		require.NoError(t, err)
		last := string(b)[strings.LastIndex(string(b), "\nFROM "):]
		assert.Contains(t, last, "FROM scratch\n")
		assert.Contains(t, last, `ENTRYPOINT ["/kernel-gossip-`+name+`"]`)
		goMod, err := os.ReadFile("../../../go.mod")
		require.NoError(t, err)
		_, version, _ := strings.Cut(string(goMod), "\ngo ")
		version, _, _ = strings.Cut(version, "\n")
		assert.Contains(t, string(b), "golang:"+version[:strings.LastIndex(version, ".")], "the toolchain of go.mod")
	}
}
