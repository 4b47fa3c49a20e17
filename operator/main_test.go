package operator

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/cli"
)

func parse(t *testing.T, args ...string) *options {
	t.Helper()
	app, o := newApp()
	_, err := app.Parse(args)
	require.NoError(t, err)
	return o
}

// During shutdown, the operator accepts no new request. If a request is already in progress, the
// operator stores its event and responds.
func TestShutdownDrains(t *testing.T) {
	dir, throttled := t.TempDir(), throttledEvent("shop", "live-demo")
	url, stop := serve(t, dir, io.Discard)
	require.Equal(t, http.StatusOK, statusOf(url+"/-/ready"))

	conn, err := net.Dial("tcp", strings.TrimPrefix(url, "http://"))
	require.NoError(t, err)
	defer conn.Close()
	_, err = fmt.Fprintf(conn, "POST /webhook/pixie HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", len(throttled))
	require.NoError(t, err)
	answers := bufio.NewReader(conn)
	resp, err := http.ReadResponse(answers, nil)
	require.NoError(t, err)
	require.NoError(t, resp.Body.Close())
	require.Equal(t, http.StatusContinue, resp.StatusCode, "the endpoint waits for the body")

	ended := make(chan struct{})
	go func() { stop(); close(ended) }()
	require.Eventually(t, func() bool { return statusOf(url) == 0 }, 30*time.Second, 10*time.Millisecond, "no new request is accepted")
	_, err = conn.Write([]byte(throttled))
	require.NoError(t, err)
	resp, err = http.ReadResponse(answers, nil)
	require.NoError(t, err)
	require.NoError(t, resp.Body.Close())
	assert.Equal(t, http.StatusOK, resp.StatusCode)
	assert.FileExists(t, filepath.Join(dir, "shop/kernelwhispers/live-demo-kw.yaml"))
	select {
	case <-ended:
	case <-time.After(30 * time.Second):
		require.Fail(t, "the operator does not end")
	}
}

// Startup errors mention the flag that the user should check.
func TestCannotStart(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	file := filepath.Join(t.TempDir(), "empty")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	for name, c := range map[string]struct {
		args []string
		says string
	}{
		"no token":              {[]string{"--store.directory=" + t.TempDir(), "--web.bearer-token-file=" + file}, "reading the bearer token: " + file + " is empty"},
		"a port that is in use": {[]string{"--store.directory=" + t.TempDir(), "--web.listen-address=" + taken.Addr().String()}, "address already in use"},
		"no directory":          {[]string{"--store.directory=" + filepath.Join(file, "dir")}, "creating the store's directory"},
		"no such config":        {[]string{"--kubeconfig=" + filepath.Join(t.TempDir(), "none")}, "set --kubeconfig, or set --store.directory"},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			err := run(ctx, parse(t, c.args...), slog.New(slog.DiscardHandler))
			require.ErrorContains(t, err, c.says)
			assert.Equal(t, name == "a port that is in use", cli.ExitCode(err) == cli.ExitPortInUse)
			assert.NoError(t, ctx.Err(), "the operator hangs instead of failing")
		})
	}
}
