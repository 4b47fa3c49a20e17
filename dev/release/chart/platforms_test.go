package chart

import (
	"maps"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
	"sigs.k8s.io/yaml"
)

// Exporters are scheduled only on nodes that can run them. On other nodes they would stay Pending,
// count as unavailable, and block rollouts.
func TestNodesOfExporters(t *testing.T) {
	out := render(t, nil)
	var ds appsv1.DaemonSet
	require.NoError(t, yaml.UnmarshalStrict([]byte(out["exporter.yaml"]), &ds))
	wanted := nodeaffinity.GetRequiredNodeAffinity(&corev1.Pod{Spec: ds.Spec.Template.Spec})
	for _, c := range []struct {
		name   string
		labels map[string]string
		want   bool
	}{
		{"an ordinary node", nil, true},
		{"EKS, EC2", map[string]string{"eks.amazonaws.com/compute-type": "ec2"}, true},
		{"EKS, Fargate", map[string]string{"eks.amazonaws.com/compute-type": "fargate"}, false},
		{"AKS, virtual node", map[string]string{"type": "virtual-kubelet"}, false},
		{"Windows", map[string]string{"kubernetes.io/os": "windows"}, false},
		{"another architecture", map[string]string{"kubernetes.io/arch": "s390x"}, false},
	} {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a", Labels: map[string]string{"kubernetes.io/os": "linux", "kubernetes.io/arch": "arm64"}}}
		maps.Copy(node.Labels, c.labels)
		got, err := wanted.Match(node)
		require.NoError(t, err)
		assert.Equal(t, c.want, got, c.name)
	}
}

// On managed clusters, a token from `kubectl create token` expires after a day or two. The chart
// can therefore create a long-lived token in a Secret.
func TestTokenThatDoesNotExpire(t *testing.T) {
	out, err := Render(t.Context(), dir, values{"token": values{"reporters": []any{
		values{"namespace": "pl", "name": "plugin", "secret": true}, values{"namespace": "monitoring"},
	}}})
	require.NoError(t, err)
	var secrets []corev1.Secret
	for doc := range strings.SplitSeq(out["operator-rbac.yaml"], "\n---\n") {
		var s corev1.Secret
		if strings.Contains(doc, "kind: Secret\n") {
			require.NoError(t, yaml.UnmarshalStrict([]byte(doc), &s))
			secrets = append(secrets, s)
		}
	}
	require.Len(t, secrets, 1)
	assert.Equal(t, corev1.SecretTypeServiceAccountToken, secrets[0].Type)
	assert.Equal(t, "pl/kernel-gossip-plugin", secrets[0].Namespace+"/"+secrets[0].Name)
	assert.Equal(t, "plugin", secrets[0].Annotations[corev1.ServiceAccountNameKey])

	_, err = Render(t.Context(), dir, values{"token": values{"reporters": []any{values{"namespace": "pl", "secret": true}}}})
	assert.ErrorContains(t, err, "/token/reporters/0")
}

func TestOpenShift(t *testing.T) {
	const (
		scc       = "kernel-gossip-exporter has system:openshift:scc:privileged in "
		discovery = "prometheus-k8s has kernel-gossip-discovery in "
	)
	chart, err := loader.LoadDir(dir)
	require.NoError(t, err)
	on := values{"enabled": true}
	assert.NotContains(t, render(t, values{"monitoring": on}), "openshift.yaml")

	for name, c := range map[string]struct {
		values values
		want   []string
	}{
		"a mounted Secret":   {values{"token": values{"secretName": "token"}}, []string{scc + "kernel-gossip-node"}},
		"monitoring":         {values{"monitoring": on}, []string{scc + "kernel-gossip-node", discovery + "kernel-gossip-node", discovery + Namespace}},
		"an extra container": {values{"operator": values{"extraContainers": []any{values{"name": "proxy", "image": "proxy"}}}}, []string{scc + "kernel-gossip-node"}},
		"one namespace": {
			values{"monitoring": on, "exporter": values{"namespace": values{"name": Namespace}}}, []string{scc + Namespace, discovery + Namespace},
		},
	} {
		out, err := renderInto(t.Context(), chart, Namespace, c.values, "security.openshift.io/v1")
		require.NoError(t, err, name)
		assert.NotRegexp(t, "runAsUser|runAsGroup|fsGroup", out["operator.yaml"], name)
		assert.Contains(t, out["exporter.yaml"], "seLinuxOptions: {type: spc_t}", name)

		var granted []string
		for doc := range strings.SplitSeq(strings.TrimSuffix(out["openshift.yaml"]+"---\n"+out["discovery.yaml"], "---\n"), "\n---\n") {
			if strings.Contains(doc, "\nkind: Role\n") {
				require.NoError(t, yaml.UnmarshalStrict([]byte(doc), &rbacv1.Role{}), name)
				continue
			}
			var binding rbacv1.RoleBinding
			require.NoError(t, yaml.UnmarshalStrict([]byte(doc), &binding), name)
			granted = append(granted, binding.Subjects[0].Name+" has "+binding.RoleRef.Name+" in "+binding.Namespace)
		}
		assert.Equal(t, c.want, granted, name)
	}
}
