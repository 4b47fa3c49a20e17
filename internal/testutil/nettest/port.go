package nettest

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

// This file reserves loopback ports for tests. No other process takes such a port before the
// test's server starts, or after that server stops.

// ReservePort returns a loopback address whose TCP port is reserved until this process exits. While no
// server listens there, connections are refused. A server must set SO_REUSEADDR, as Go's servers do.
func ReservePort() (string, error) {
	address, err := reserve()
	if err != nil {
		return "", fmt.Errorf("reserving a port: %w", err)
	}

	return address, nil
}

// ReservedAddress is like ReservePort, but ends the test after an error.
func ReservedAddress(t testing.TB) string {
	t.Helper()
	address, err := ReservePort()
	if err != nil {
		t.Fatal(err)
	}

	return address
}

// NewServer is like httptest.NewServer, but the server's address refuses connections after Close.
func NewServer(t testing.TB, handler http.Handler) *httptest.Server {
	t.Helper()
	server := NewUnstartedServer(t, ReservedAddress(t), handler)
	server.Start()

	return server
}

// NewUnstartedServer is like httptest.NewUnstartedServer, but listens at a reserved address.
func NewUnstartedServer(t testing.TB, address string, handler http.Handler) *httptest.Server {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}

	return &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}
}
