package prometheus

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRetries(t *testing.T) {
	for name, c := range map[string]struct {
		status, times int
		retryAfter    string
		requests      int
		fails         bool
	}{
		"briefly overloaded":          {status: http.StatusTooManyRequests, times: 2, requests: 3},
		"down":                        {status: http.StatusBadGateway, times: 100, requests: 1 + maxRetries, fails: true},
		"a pause beyond the deadline": {status: http.StatusTooManyRequests, times: 1, retryAfter: "3600", requests: 1, fails: true},
		"a permanent error":           {status: http.StatusUnauthorized, times: 1, requests: 1, fails: true},
		"unknown parameters":          {status: http.StatusBadRequest, times: 1, requests: 2},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int64
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				assert.Equal(t, "up", r.FormValue("query"))
				if requests.Add(1) <= int64(c.times) {
					w.Header().Set("Retry-After", c.retryAfter)
					http.Error(w, "rejected: "+r.URL.RawQuery, c.status)
					return
				}
				assert.Equal(t, c.status != http.StatusBadRequest, r.URL.Query().Has("partial_response"))
				fmt.Fprint(w, `{"status":"success","data":{"resultType":"vector","result":[]}}`)
			}))
			t.Cleanup(server.Close)
			client, err := NewClient(server.URL, "")
			require.NoError(t, err)
			client.client.(*requester).pause = 0
			_, err = client.Query(t.Context(), "up", time.Now())
			assert.Equal(t, c.fails, err != nil, "%v", err)
			assert.EqualValues(t, c.requests, requests.Load())
		})
	}
}
