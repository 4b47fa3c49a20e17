package source

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"
)

// specs holds Services by name. NAME and COMPONENT stand for Kubernetes's recommended labels.
var specs = map[string]string{
	"operated":     `{clusterIP: None, selector: {NAME: prometheus}, ports: [{name: web, port: 9090}]}`,
	"stack":        `{selector: {NAME: prometheus, prometheus: a}, ports: [{name: reloader-web, port: 8080}, {name: http-web, port: 9090}]}`,
	"stack-public": `{selector: {NAME: prometheus, prometheus: a}, ports: [{port: 8000, targetPort: 9090}]}`,
	"second":       `{selector: {NAME: prometheus, prometheus: b}, ports: [{name: https, port: 443, targetPort: 9090}]}`,
	"sidecar":      `{selector: {NAME: prometheus, prometheus: a}, ports: [{name: grpc, port: 10901}, {name: http, port: 10902}]}`,
	"server":       `{selector: {NAME: prometheus, COMPONENT: server}, ports: [{name: http, port: 80, targetPort: 9090}]}`,
	"exporter":     `{selector: {NAME: prometheus-node-exporter}, ports: [{name: web, port: 9100}]}`,
	"query":        `{selector: {NAME: thanos, COMPONENT: query}, ports: [{name: grpc, port: 10901}, {name: http, port: 9090}]}`,
	"compactor":    `{selector: {NAME: thanos, COMPONENT: compactor}, ports: [{name: http, port: 9090}]}`,
	"vmsingle":     `{selector: {NAME: vmsingle}, ports: [{name: http, port: 8429}]}`,
	"vmselect":     `{clusterIP: None, selector: {NAME: vmselect}, ports: [{name: http, port: 8481}]}`,
}

func TestFind(t *testing.T) {
	for _, c := range []struct{ services, failing, found, problem string }{
		{services: "operated", found: "m/operated:9090"},
		{services: "operated stack stack-public sidecar exporter", found: "m/stack:9090"},
		{services: "operated stack", failing: "stack", found: "m/operated:9090"},
		{services: "server exporter", found: "m/server:80"},
		{services: "query compactor", found: "m/query:9090"},
		{services: "vmsingle server", failing: "server", found: "m/vmsingle:8429"},
		{services: "vmselect", found: "m/vmselect:8481/select/0/prometheus"},
		{services: "operated stack second", failing: "second", found: "m/stack:9090"},
		{services: "operated stack second", problem: "flags:\n  --prometheus-service m/https:second:443\n  --prometheus-service m/stack:9090"},
		{services: "operated query", problem: "several stores"},
		{services: "server", failing: "server", problem: "m/server:80: no series"},
		{services: "exporter sidecar", problem: "found no Service"},
	} {
		api := fake.NewClientBuilder()
		for name := range strings.FieldsSeq(c.services) {
			service := &corev1.Service{}
			spec := strings.NewReplacer("NAME", nameLabel, "COMPONENT", componentLabel).Replace(specs[name])
			require.NoError(t, yaml.UnmarshalStrict([]byte("metadata: {namespace: m, name: "+name+"}\nspec: "+spec), service))
			api.WithObjects(service)
		}

		found, err := FindPrometheus(t.Context(), api.Build(), "", func(_ context.Context, s Service) error {
			if s.Name == c.failing {
				return errors.New("no series")
			}
			return nil
		})

		if c.problem != "" {
			require.ErrorContains(t, err, c.problem, c.services)
			continue
		}
		require.NoError(t, err, c.services)
		assert.Equal(t, c.found, found.String(), c.services)
	}
}

func TestRedirectGetsNoCredentials(t *testing.T) {
	login := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the client followed a redirect") }))
	defer login.Close()
	apiServer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "GET /clusters/a/api/v1/namespaces/m/services/store:80/proxy/prefix/api/v1/query", r.Method+" "+r.URL.Path)
		assert.Equal(t, "Bearer made-up", r.Header.Get("Authorization"))
		http.Redirect(w, r, login.URL, http.StatusFound)
	}))
	defer apiServer.Close()

	proxy := Proxy{&rest.Config{Host: apiServer.URL + "/clusters/a", BearerToken: "made-up"}}
	require.ErrorContains(t, proxy.Check(t.Context(), Service{Namespace: "m", Name: "store", Port: "80", Path: "/prefix"}), "302")
}

func FuzzParseService(f *testing.F) {
	for _, seed := range []string{"m/store:9090", "m/https:store:web/select/0:1/prometheus/", "m/https:80", "m/store", "m/store:80/../x"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if s, err := ParseService(text); err == nil {
			assert.Equal(t, path.Clean(strings.TrimSpace(text)), s.String())
		}
	})
}

func TestNotFoundSuggestsAPath(t *testing.T) {
	apiServer := httptest.NewServer(http.NotFoundHandler())
	defer apiServer.Close()

	err := Proxy{&rest.Config{Host: apiServer.URL}}.Check(t.Context(), Service{Namespace: "m", Name: "store", Port: "80", Path: "/wrong"})
	require.ErrorContains(t, err, "--prometheus-service m/store:80/PREFIX")
}
