package source

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

func TestATooLargeResponseSuggestsANamespace(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", strconv.Itoa(survey.MaxResponseBytes+1))
	}))
	defer server.Close()

	for namespace, want := range map[string]string{"": "250 MiB; select one namespace with -n$", "shop": "250 MiB$"} {
		c := &Cluster{Namespace: namespace, Prometheus: Prometheus{URL: server.URL}}
		_, err := c.measurePrometheus(t.Context(), nil)
		require.Error(t, err)
		assert.Regexp(t, want, err.Error())
	}
}
