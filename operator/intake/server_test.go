package intake

import (
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
)

const maxBody = 1 << 20

const bodyTimeout = 10 * time.Second

func serve(t *testing.T, handler http.HandlerFunc) *nettest.PipeServer {
	t.Helper()
	guard := NewGuard(GuardOptions{Logger: slog.New(slog.DiscardHandler), Timeout: bodyTimeout})
	return nettest.ServePipe(t, &http.Server{Handler: guard.Reports(maxBody, handler)})
}

func TestSlowBodyTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serve(t, func(http.ResponseWriter, *http.Request) { assert.Fail(t, "the body is not complete") })
		conn := server.Send(strings.NewReader("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n{"))
		require.NoError(t, conn.SetReadDeadline(time.Now().Add(2*bodyTimeout)))
		response, err := io.ReadAll(conn)
		require.NoError(t, err, "the connection is closed after the response")
		assert.Contains(t, string(response), "HTTP/1.1 408")
	})
}

// The read deadline must be cleared after the body is read, because the deadline would otherwise
// cancel the request's context.
func TestHandlerOutlivesTheReadDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serve(t, func(w http.ResponseWriter, r *http.Request) {
			select {
			case <-r.Context().Done():
				http.Error(w, "canceled too early", http.StatusInternalServerError)
			case <-time.After(bodyTimeout + time.Second):
			}
		})
		resp, err := server.Client().Post("http://operator", "application/json", strings.NewReader("{}"))
		require.NoError(t, err)
		defer resp.Body.Close()
		assert.Equal(t, http.StatusOK, resp.StatusCode)
	})
}

// endless is a body of spaces. It counts the bytes that were read.
type endless struct{ read int }

func (e *endless) Read(p []byte) (int, error) {
	e.read += len(p)
	return copy(p, strings.Repeat(" ", len(p))), nil
}

func TestTooLarge(t *testing.T) {
	guard := NewGuard(GuardOptions{Logger: slog.New(slog.DiscardHandler)})
	for name, c := range map[string]struct {
		body   io.Reader
		length int64
		most   int
	}{
		"declared":        {&endless{}, maxBody + 1, 0},
		"endless":         {&endless{}, -1, maxBody + 1},
		"too many values": {strings.NewReader("[" + strings.Repeat("{},", 300_000)), -1, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", c.body)
			r.ContentLength = c.length
			guard.Reports(maxBody, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { assert.Fail(t, "accepted") })).ServeHTTP(w, r)
			assert.Equal(t, http.StatusRequestEntityTooLarge, w.Code, w.Body)
			if body, ok := c.body.(*endless); ok {
				assert.LessOrEqual(t, body.read, c.most)
			}
		})
	}
}

func TestBusy(t *testing.T) {
	guard := NewGuard(GuardOptions{Logger: slog.New(slog.DiscardHandler)})
	entered, release, ended := make(chan struct{}), make(chan struct{}), make(chan struct{})
	large := "[" + strings.Repeat("{},", 40_000) + "{}]"
	post := func(remote, body string, handler http.HandlerFunc) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/", strings.NewReader(body))
		r.RemoteAddr = remote + ":1"
		guard.Reports(maxBody, handler).ServeHTTP(w, r)
		return w
	}
	go func() {
		defer close(ended)
		post("10.0.0.1", large, func(http.ResponseWriter, *http.Request) { entered <- struct{}{}; <-release })
	}()
	<-entered
	ok := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }
	w := post("10.0.0.1", large, ok)
	assert.Equal(t, http.StatusServiceUnavailable, w.Code)
	assert.Equal(t, "1", w.Header().Get("Retry-After"))
	assert.Equal(t, http.StatusOK, post("10.0.0.2", large, ok).Code, "another sender has its own share")
	assert.Equal(t, http.StatusOK, post("10.0.0.1", "{}", ok).Code, "small requests don't wait for large ones")
	close(release)
	<-ended
	assert.Equal(t, http.StatusOK, post("10.0.0.1", large, ok).Code)
}

func TestConnectionsAreLimited(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	limitConnections(server.Config, 4)
	server.Start()
	defer server.Close()
	var conns []net.Conn
	for range 8 {
		conn, err := net.Dial("tcp", server.Listener.Addr().String())
		require.NoError(t, err)
		defer conn.Close()
		conns = append(conns, conn)
	}
	closed := func() (n int) {
		for _, conn := range conns {
			if !assert.NoError(t, conn.SetReadDeadline(time.Now().Add(10*time.Millisecond))) {
				return 0
			}
			if _, err := conn.Read(make([]byte, 1)); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
				n++
			}
		}
		return n
	}
	require.Eventually(t, func() bool { return closed() == 6 }, time.Minute, 10*time.Millisecond, "one sender gets at most half of the connections")
	require.Eventually(t, func() bool {
		resp, err := http.Get(server.URL)
		return err == nil && resp.Body.Close() == nil
	}, time.Minute, 100*time.Millisecond, "slow ones are closed for new ones")
}
