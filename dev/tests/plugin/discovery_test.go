package plugin_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func (b *bed) kubectl(t *testing.T, stdin, args string) string {
	t.Helper()
	out, err := b.Kubectl(t.Context(), strings.NewReader(stdin), strings.Fields(args)...)
	require.NoError(t, err)
	return out
}

// addService creates a namespace with a Service on port 8080, and the objects that the API server
// needs to proxy to a port of nodeAddress. No controller runs here.
func (b *bed) addService(t *testing.T, namespace, name string, port int) {
	t.Helper()
	b.kubectl(t, "", "create namespace "+namespace)
	b.kubectl(t, fmt.Sprintf(`apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Pod
    metadata: {name: %[2]s, labels: {app.kubernetes.io/name: %[2]s}}
    spec: {containers: [{name: server, image: server}]}
  - apiVersion: v1
    kind: Service
    metadata: {name: %[2]s}
    spec: {selector: {app.kubernetes.io/name: %[2]s}, ports: [{name: web, port: 8080}]}
  - apiVersion: v1
    kind: Endpoints
    metadata: {name: %[2]s}
    subsets: [{addresses: [{ip: %[3]s, targetRef: {kind: Pod, namespace: %[1]s, name: %[2]s}}], ports: [{name: web, port: %[4]d}]}]
  - apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata: {name: %[2]s, labels: {kubernetes.io/service-name: %[2]s}}
    addressType: IPv4
    endpoints: [{addresses: [%[3]s], targetRef: {kind: Pod, namespace: %[1]s, name: %[2]s}}]
    ports: [{name: web, port: %[4]d}]
`, namespace, name, nodeAddress, port), "create -f - -n "+namespace)
	b.kubectl(t, "", fmt.Sprintf(`-n %s patch pod %s --subresource=status -p {"status":{"phase":"Running","podIP":%q}}`, namespace, name, nodeAddress))
}

// addStore makes the store at a URL reachable as a Service, and returns a counter of its queries.
// The test fails if a user's credentials reach the store.
func (b *bed) addStore(t *testing.T, namespace, name, store string) *atomic.Int64 {
	t.Helper()
	target, err := url.Parse(store)
	require.NoError(t, err)
	listener, err := net.Listen("tcp", nodeAddress+":0")
	require.NoError(t, err)

	var queries atomic.Int64
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		queries.Add(1)
		assert.Empty(t, r.Header.Get("Authorization"))
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	})}}
	server.Start()
	t.Cleanup(server.Close)

	b.addService(t, namespace, name, listener.Addr().(*net.TCPAddr).Port)
	return &queries
}

// await runs the plugin until it prints a text, because the API server notices new permissions late.
// It returns the standard output.
func (b *bed) await(t *testing.T, kubeconfig, args, text string) (stdout string) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		var stderr string
		stdout, stderr, _ = b.run(t, kubeconfig, args)
		if assert.Contains(c, stdout+stderr, text) {
			t.Logf("kubectl gossip %s\n%s%s", args, stderr, stdout)
		}
	}, time.Minute, 200*time.Millisecond)
	return stdout
}

// testDiscovery grants a user one permission after the other.
func testDiscovery(t *testing.T, b *bed, store string, ranking []string) {
	viewer, err := b.UserKubeconfig("viewer")
	require.NoError(t, err)
	b.kubectl(t, "", "create clusterrole viewer --verb=list --resource=pods,services")
	b.kubectl(t, "", "create clusterrolebinding viewer --clusterrole=viewer --user=viewer")
	b.await(t, viewer, "-A", "found no Service of Prometheus")

	b.addService(t, "down", "prometheus", 1)
	b.await(t, b.Kubeconfig(), "-A --from prometheus", "connection refused")

	queries := b.addStore(t, "monitoring", "prometheus", store)
	b.await(t, viewer, "-A", `monitoring/prometheus:8080: you lack the permission "get services/proxy"`)
	b.await(t, viewer, "-A --prometheus-service monitoring/prometheus:8080", `error: you lack the permission "get services/proxy"`)

	const used = "from Service monitoring/prometheus:8080."
	b.kubectl(t, "", "-n monitoring create role query --verb=get --resource=services/proxy --resource-name=prometheus:8080")
	b.kubectl(t, "", "-n monitoring create rolebinding query --role=query --user=viewer --user=tenant")
	out := b.await(t, viewer, "-A", used)
	assert.Equal(t, ranking, column(out, "WORKLOAD"))
	assert.Positive(t, queries.Load())
	assert.NotRegexp(t, `.{121}`, out)
	assert.Regexp(t, `^(.+\n)+\n(.+\n)+\n(.+\n){1,4}$`, out)
	b.await(t, viewer, "show deploy/db -n shop --token made-up", used) // The viewer has a certificate, which alone sends no header.

	tenant, err := b.UserKubeconfig("tenant")
	require.NoError(t, err)
	for _, namespace := range []string{"shop", "monitoring"} {
		b.kubectl(t, "", "create rolebinding tenant --clusterrole=viewer --user=tenant -n "+namespace)
	}
	b.await(t, tenant, "-n shop", used)

	const choice = "--prometheus-service thanos/thanos-query:8080"
	b.addStore(t, "thanos", "thanos-query", store)
	assert.Empty(t, b.await(t, b.Kubeconfig(), "-A --from prometheus", "  --prometheus-service monitoring/prometheus:8080\n  "+choice))
	assert.Equal(t, ranking, column(b.output(t, "-A --from prometheus "+choice), "WORKLOAD"))
	b.await(t, b.Kubeconfig(), "-A --from prometheus --prometheus-service thanos/typo:8080", `"typo" not found`)
}

// testWhyPermissions grants each permission that the error asks for.
func testWhyPermissions(t *testing.T, b *bed) {
	bin, err := program.BuildServers(t.Context(), os.Stderr, "kubernetes", "kube-apiserver", "kubectl")
	require.NoError(t, err)
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	user, err := b.UserKubeconfig("oncall")
	require.NoError(t, err)
	b.addService(t, "kernel-gossip", "kernel-gossip-operator", 1)

	const why = "why deploy/web -n shop"
	for i, permission := range []string{"get services", "list pods", "get pods", "create pods/portforward"} {
		b.await(t, user, why, fmt.Sprintf("you lack the permission %q", permission))
		verb, resource, _ := strings.Cut(permission, " ")
		b.kubectl(t, "", fmt.Sprintf("-n kernel-gossip create role why-%d --verb=%s --resource=%s", i, verb, resource))
		b.kubectl(t, "", fmt.Sprintf("-n kernel-gossip create rolebinding why-%d --role=why-%[1]d --user=oncall", i))
	}
	b.await(t, user, why, "does not have a host assigned") // The request is authorized, but the pod has no node.
}
