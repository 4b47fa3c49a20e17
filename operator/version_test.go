package operator

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

func TestServerVersionIsReadForAnAbortedReport(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "/version", r.URL.Path)
		_, _ = io.WriteString(w, `{"gitVersion": "v1.33.2"}`)
	}))
	defer server.Close()

	core, err := corev1client.NewForConfig(&rest.Config{Host: server.URL})
	require.NoError(t, err)

	aborted, abort := context.WithCancel(t.Context())
	abort()

	version, err := serverVersion(aborted, core.RESTClient())
	require.NoError(t, err)
	assert.Equal(t, "v1.33.2", version)
}
