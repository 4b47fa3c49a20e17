package whisper

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestWhichResponsesAreAnOutage(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		body   string
		want   bool
	}{
		"wrong token":          {401, `{"message":"no"}`, true},
		"no permission":        {403, `{"message":"no","field":"namespace"}`, true},
		"failing store":        {503, `{"message":"no"}`, true},
		"service mesh":         {403, "RBAC: access denied", true},
		"operator with TLS":    {400, "Client sent an HTTP request to an HTTPS server.", true},
		"pod has moved":        {403, `{"message":"no","field":"node_name"}`, false},
		"namespace is deleted": {422, `{"message":"no","field":"namespace"}`, false},
		"maximum of findings":  {429, `{"message":"no"}`, false},
	} {
		err := readError(&http.Response{StatusCode: c.status, Body: io.NopCloser(strings.NewReader(c.body))})
		err.retryRequest = shouldRetryRequest(c.status, 0)
		assert.Equal(t, c.want, err.affectsAllEvents(), name)
	}
}

func TestAnOutageLastsUntilASuccess(t *testing.T) {
	var o outage
	start := time.Now()
	later := start.Add(time.Minute)
	assert.False(t, o.isOngoing(start), "nothing was sent")

	o.recordRequest(start, &sendError{retryRequest: true})
	assert.False(t, o.isOngoing(start.Add(time.Second)))

	o.recordRequest(later, &sendError{retryRequest: true})
	assert.True(t, o.isOngoing(later))
	assert.False(t, o.isOngoing(later.Add(outageMemory)), "nothing is left to send")

	o.recordRequest(later, nil)
	assert.False(t, o.isOngoing(later))
}
