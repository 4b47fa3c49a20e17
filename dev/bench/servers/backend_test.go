package servers

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A backend starts what a program needs outside of its pod. It takes the address that the client calls,
// and returns the value of the program's variable BACKEND.
type backend func(b *testing.B, address string) string

// startRedis starts the queue of a consumer. The client calls the queue instead of the program.
func startRedis(b *testing.B, address string) string {
	host, port, err := net.SplitHostPort(address)
	require.NoError(b, err)

	cmd := logged(b, "redis", exec.CommandContext(b.Context(), "redis-server", "--bind", host, "--port", port, "--save", ""))
	require.NoError(b, cmd.Start())
	b.Cleanup(func() { _ = cmd.Wait() }) // The context has killed the process.

	return "redis://" + address
}

// startSlowService starts a service that responds after the time in the parameter "wait".
func startSlowService(b *testing.B, _ string) string {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		wait, _ := time.ParseDuration(r.FormValue("wait"))
		sleep(r.Context(), wait)
	}))
	b.Cleanup(server.Close)

	return server.URL
}
