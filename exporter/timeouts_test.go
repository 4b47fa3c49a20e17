package exporter

import (
	"io"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

// endless is a reader that never returns EOF. It counts the bytes that were read.
type endless struct{ read atomic.Int64 }

func (e *endless) Read(p []byte) (int, error) {
	e.read.Add(int64(len(p)))
	return copy(p, strings.Repeat("a", len(p))), nil
}

func TestSlowClientsAreDisconnected(t *testing.T) {
	b := defaultServerLimits()
	for name, c := range map[string]struct {
		request  string
		endless  bool // the request continues forever
		within   time.Duration
		response string
	}{
		"incomplete headers": {request: "GET /metrics HTTP/1.1\r\nHost: x\r\nX-A", within: b.header},
		"endless headers":    {request: "GET /metrics HTTP/1.1\r\nHost: x\r\nX-A: ", endless: true, within: time.Second, response: "431"},
		"incomplete body":    {request: "POST /-/healthy HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n{", within: b.request + time.Second},
		"endless body": {
			request: "POST /-/healthy HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\nffffffffff\r\n", endless: true, within: time.Second,
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server, _ := realServer(t, prometheus.NewRegistry())
				request, rest := io.Reader(strings.NewReader(c.request)), &endless{}
				if c.endless {
					request = io.MultiReader(request, rest)
				}
				conn := nettest.ServePipe(t, server).Send(request)
				require.NoError(t, conn.SetReadDeadline(time.Now().Add(c.within+time.Millisecond)))
				response, err := io.ReadAll(conn)
				require.NoError(t, err, "the server closes the connection")
				assert.Contains(t, string(response), c.response)
				assert.Less(t, rest.read.Load(), int64(1<<20))
			})
		})
	}
}

func TestUnreadResponseReleasesItsHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		registry := prometheus.NewRegistry()
		registry.MustRegister(prometheus.NewGauge(prometheus.GaugeOpts{Name: "large", Help: strings.Repeat("x", 1<<20)}))
		server, ended := realServer(t, registry)
		began := time.Now()
		nettest.ServePipe(t, server).Send(strings.NewReader("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n"))
		<-ended
		assert.Equal(t, defaultServerLimits().response, time.Since(began))
	})
}

func TestTimeoutsExemptStreams(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, ended := realServer(t, prometheus.NewRegistry())
		conn := nettest.ServePipe(t, server).Send(strings.NewReader("GET / HTTP/1.1\r\nHost: x\r\nAccept: text/event-stream\r\n\r\n"))
		require.NoError(t, conn.SetReadDeadline(time.Now().Add(10*time.Minute)))
		events, err := io.ReadAll(conn)
		require.ErrorIs(t, err, os.ErrDeadlineExceeded, "the stream stays open")
		assert.Contains(t, string(events), "event: view")
		assert.Empty(t, ended)
	})
}

func TestTimeoutsExemptProfiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(10 * time.Minute) })
		client := nettest.ServePipe(t, newServer(slow, defaultServerLimits(), slog.New(slog.DiscardHandler))).Client()
		for path, exempt := range map[string]bool{pprofPath + "profile": true, "/metrics": false} {
			resp, err := client.Post("http://exporter"+path, "", http.NoBody)
			if assert.Equal(t, exempt, err == nil, "%s: %v", path, err) && exempt {
				assert.NoError(t, resp.Body.Close())
			}
		}
	})
}
