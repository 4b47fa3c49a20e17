package operator

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// If tokens are required, the API server decides who may send reports and who may read findings.
func TestAccess(t *testing.T) {
	t.Parallel()
	b := setUp(t)
	b.manifests(t)
	for _, ns := range []string{"shop", "bank"} {
		b.namespace(t, ns)
		b.kubectl(t, "-n", ns, "create", "serviceaccount", "agent")
	}
	b.kubectl(t, "-n", "shop", "create", "rolebinding", "reports", "--clusterrole=kernel-gossip-reporter", "--serviceaccount=shop:agent")
	b.kubectl(t, "-n", "shop", "create", "role", "viewer", "--verb=get", "--resource=pods")
	b.kubectl(t, "-n", "shop", "create", "rolebinding", "viewer", "--role=viewer", "--serviceaccount=shop:agent")
	o := b.startAsShipped(t, "--web.bearer-token-file="+write(t, "secret"))

	exporter, agent, stranger := b.exporterToken(t), b.token(t, "shop", "agent"), b.token(t, "bank", "agent")
	for name, c := range map[string]struct {
		token, namespace string
		status           int
	}{
		"the exporter":                     {exporter, "shop", http.StatusOK},
		"a tenant's agent":                 {agent, "shop", http.StatusOK},
		"with the token that each pod has": {b.token(t, "shop", "agent", "--duration=1h"), "shop", http.StatusOK},
		"the shared token":                 {"secret", "bank", http.StatusOK},
		"the agent about others":           {agent, "bank", http.StatusForbidden},
		"a pod without permissions":        {stranger, "bank", http.StatusForbidden},
		"made for another audience":        {b.token(t, "shop", "agent", "--audience=vault"), "shop", http.StatusUnauthorized},
		"no token":                         {"", "shop", http.StatusUnauthorized},
	} {
		t.Run("reports: "+name, func(t *testing.T) {
			pod := strings.ReplaceAll(strings.ToLower(strings.ReplaceAll(name, "'", "")), " ", "-")
			status, answer := o.as(c.token).offer(t, throttledPod(c.namespace, pod, "app", ""))
			require.Equal(t, c.status, status, answer)
			assert.Equal(t, status != http.StatusOK, b.lacks(t, c.namespace, pod+"-kw"))
		})
	}
	for name, c := range map[string]struct {
		token, path string
		status      int
	}{
		// Access is allowed, but there is no PodBirthCertificate.
		"one's own pods":            {agent, "/birth/shop/web", http.StatusNotFound},
		"pods of others":            {stranger, "/birth/shop/web", http.StatusForbidden},
		"the list, of one's own":    {agent, "/birth/", http.StatusOK},
		"all pods, with permission": {b.token(t, "kernel-gossip", "kernel-gossip-operator"), "/birth/", http.StatusOK},
		"no token":                  {"", "/birth/shop/web", http.StatusUnauthorized},
		"metrics":                   {"", "/metrics", http.StatusUnauthorized},
	} {
		t.Run("reads: "+name, func(t *testing.T) {
			status, answer := o.ask(t, http.MethodGet, c.path, c.token, "")
			assert.Equal(t, c.status, status, answer)
		})
	}
	for name, c := range map[string]struct {
		token      string
		status     int
		shop, bank bool
	}{
		"who may get pods of one namespace": {agent, http.StatusOK, true, false},
		"who may get none":                  {stranger, http.StatusOK, false, false},
		"the shared token":                  {"secret", http.StatusOK, true, true},
		"no token":                          {"", http.StatusUnauthorized, false, false},
	} {
		t.Run("findings: "+name, func(t *testing.T) {
			var status int
			var page string
			require.Eventually(t, func() bool { // Retry until the operator has read the cluster's objects.
				status, page = o.ask(t, http.MethodGet, "/whispers/", c.token, "")
				return status != http.StatusServiceUnavailable
			}, time.Minute, 200*time.Millisecond)
			assert.Equal(t, c.status, status, page)
			assert.Equal(t, c.shop, strings.Contains(page, "the-exporter"))
			assert.Equal(t, c.bank, strings.Contains(page, "the-shared-token"))
		})
	}
}
