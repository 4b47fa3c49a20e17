package nettest

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
)

// This file serves HTTP over in-memory connections. Unlike sockets, these connections work
// with the fake clock of testing/synctest, so that tests of timeouts do not depend on real time.

// PipeServer is a running HTTP server.
type PipeServer struct {
	t        *testing.T
	accepted chan net.Conn
	closed   chan struct{}
	close    func()
}

// ServePipe runs server until the test ends.
func ServePipe(t *testing.T, server *http.Server) *PipeServer {
	s := &PipeServer{t: t, accepted: make(chan net.Conn), closed: make(chan struct{})}
	s.close = sync.OnceFunc(func() { close(s.closed) })
	go func() { _ = server.Serve(listener{s}) }()
	t.Cleanup(func() { _ = server.Close() })
	return s
}

// Send opens a connection and writes the request to it. The write runs in the background, because a
// pipe has no buffer.
func (s *PipeServer) Send(request io.Reader) net.Conn {
	client, server := net.Pipe()
	s.accepted <- server
	go func() { _, _ = io.Copy(client, request) }()
	s.t.Cleanup(func() { _ = client.Close() })
	return client
}

// Client returns a client that sends all requests to the server.
func (s *PipeServer) Client() *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) { return s.Send(http.NoBody), nil },
	}}
}

type listener struct{ *PipeServer }

func (l listener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.accepted:
		return conn, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l listener) Close() error {
	l.close()
	return nil
}

func (listener) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }
