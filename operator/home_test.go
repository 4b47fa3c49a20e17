package operator

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestHomeLeadsToTheFindingsBehindAProxy(t *testing.T) {
	request := httptest.NewRequest(http.MethodGet, "/proxy/", http.NoBody)
	response := httptest.NewRecorder()
	http.StripPrefix("/proxy", http.HandlerFunc(redirectToFindings)).ServeHTTP(response, request)

	target, err := request.URL.Parse(response.Header().Get("Location"))
	require.NoError(t, err)
	assert.Equal(t, http.StatusFound, response.Code)
	assert.Equal(t, "/proxy/whispers/", target.Path)
}
