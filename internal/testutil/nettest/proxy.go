package nettest

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// This file checks whether an HTTP client uses the proxy in its environment.

// ServeProxy returns the URL of a server that responds with body. The test fails if a request goes to the proxy.
func ServeProxy(t *testing.T, body string) string {
	t.Helper()
	setProxy(t, reject(t, "went to the proxy"))
	return startServer(t, respond(body))
}

// ServeThroughProxy returns a URL for which the proxy responds with body. The test fails if a request bypasses the proxy.
func ServeThroughProxy(t *testing.T, body string) string {
	t.Helper()
	setProxy(t, respond(body))
	return startServer(t, reject(t, "bypassed the proxy"))
}

func respond(body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) }
}

func reject(t *testing.T, mistake string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		t.Errorf("the request for %s %s", r.URL, mistake)
		w.WriteHeader(http.StatusForbidden)
	}
}

// setProxy starts a proxy, and puts it into the environment.
func setProxy(t *testing.T, handler http.Handler) {
	proxy := httptest.NewServer(handler)
	t.Cleanup(proxy.Close)

	t.Setenv("HTTP_PROXY", proxy.URL)
	t.Setenv("http_proxy", proxy.URL)
	t.Setenv("NO_PROXY", "")
	t.Setenv("no_proxy", "")

	// The default transport reads the environment only once per process.
	transport := http.DefaultTransport.(*http.Transport)
	original := transport.Proxy
	transport.Proxy = func(*http.Request) (*url.URL, error) { return url.Parse(proxy.URL) }
	t.Cleanup(func() { transport.Proxy = original })
}

func startServer(t *testing.T, handler http.Handler) string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)

	// Go never uses a proxy for a loopback address. The unspecified address reaches the same server.
	return strings.Replace(server.URL, "127.0.0.1", "0.0.0.0", 1)
}
