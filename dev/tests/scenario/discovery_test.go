package scenario

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

// testWithoutKubelets runs the plugin as a user who may not read the kubelets.
func testWithoutKubelets(t *testing.T, e *env) {
	require.NotContains(t, e.kubectl(t, "get", "crd"), "kernel-gossip")

	// The API server proxies only to the address of a pod. Prometheus runs on the node, so a pod on the
	// node's network puts it behind the Service that the Prometheus Operator has created.
	standIn := pod("prometheus", unlimited("5m", "-calm"))
	standIn.Labels = map[string]string{"app.kubernetes.io/name": "prometheus"}
	standIn.Spec.HostNetwork = true
	standIn.Spec.Containers[0].Ports = []corev1.ContainerPort{{Name: "web", ContainerPort: 9090}}
	e.in(t, "monitoring").start(t, standIn)

	e = e.in(t, "viewed")
	e.create(t, e.sample(t, "sample"))
	for _, args := range []string{
		"create clusterrole viewer --verb=list --resource=pods,services",
		"create clusterrolebinding viewer --clusterrole=viewer --user=viewer",
		"-n monitoring create role viewer --verb=get --resource=services/proxy",
		"-n monitoring create rolebinding viewer --role=viewer --user=viewer",
	} {
		e.kubectl(t, strings.Fields(args)...)
	}
	kubeconfig := must(e.UserKubeconfig("viewer"))(t)

	var table string
	e.until(t, 2*time.Minute, "the sample in the viewer's list", func(t T) {
		table = must(e.Shell(ctx, root, "KUBECONFIG="+kubeconfig+" kubectl gossip -A"))(t)
		require.Regexp(t, `\nviewed +deployment/sample +app +1 +200m +[1-9]\d+m .* ~1000m\n`, table)
	})
	t.Logf("kubectl gossip -A\n%s", table)
	assert.Contains(t, table, "from Service monitoring/prometheus-operated:9090.")
	assert.NotRegexp(t, `.{121}`, table)
	assert.Regexp(t, `\n\nNAMESPACE (.+\n)+\n(.+\n){1,4}$`, table)
}
