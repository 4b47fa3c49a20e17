package prometheus

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAnEndlessResponseIsAnError(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		for chunk := make([]byte, 1<<20); ; {
			if _, err := w.Write(chunk); err != nil {
				return
			}
		}
	}))
	defer server.Close()

	store, err := NewClientWithOptions(server.URL, ClientOptions{Timeout: time.Hour, MaxResponseBytes: 3 << 20})
	require.NoError(t, err)

	_, err = store.Query(t.Context(), "up", time.Now())
	assert.ErrorContains(t, err, "the response is too large; the limit is 3 MiB")
	assert.Contains(t, problemOf(err).Remedy, "memory limit")
}
