package intake

import (
	"context"
	"net"
	"net/http"
	"sync"
	"time"
)

const (
	maxConnections = 512
	maxStreams     = 64 // maximum number of concurrent requests per HTTP/2 connection
	// These are the smallest buffer sizes that HTTP/2 allows. Each connection has its own buffers.
	maxFrame  = 16 << 10
	maxUnread = 64 << 10
)

// LimitConnections limits how many connections the server keeps open, and how much memory they use.
// Each remote address may use at most half of the connections. At the limit, a new connection
// evicts a connection whose request was rejected. If there is no such connection, it evicts the
// connection that has been idle longest.
func LimitConnections(server *http.Server) { limitConnections(server, maxConnections) }

func limitConnections(server *http.Server, limit int) {
	open := &connections{limit: limit, idleSince: map[net.Conn]time.Time{}}
	server.ConnState = open.trackState

	// Give each request a function that marks its connection for eviction. markForEviction calls that function.
	previous := server.ConnContext
	server.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		if previous != nil {
			ctx = previous(ctx, conn)
		}
		return context.WithValue(ctx, evictionMarkerKey{}, func() { open.markRejected(conn) })
	}

	server.HTTP2 = &http.HTTP2Config{
		MaxConcurrentStreams:          maxStreams,
		MaxReadFrameSize:              maxFrame,
		MaxReceiveBufferPerConnection: maxUnread,
		MaxReceiveBufferPerStream:     maxUnread,
	}
}

type evictionMarkerKey struct{}

// markForEviction marks the connection of a rejected HTTP/1 request as the first to evict. The server
// would otherwise keep the connection open for another half second if the request has an unread
// body.
func markForEviction(r *http.Request) {
	if mark, ok := r.Context().Value(evictionMarkerKey{}).(func()); ok && r.ProtoMajor == 1 {
		mark()
	}
}

type connections struct {
	limit int

	mu        sync.Mutex
	idleSince map[net.Conn]time.Time // when each connection became idle; zero while it serves a request
}

// trackState implements http.Server's ConnState.
func (c *connections) trackState(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch _, open := c.idleSince[conn]; {
	case state == http.StateNew:
		c.idleSince[conn] = time.Now()
		c.makeRoom(hostOf(conn.RemoteAddr().String()))
	case state == http.StateClosed, state == http.StateHijacked:
		delete(c.idleSince, conn)
	case !open: // The connection was already evicted.
	case state == http.StateActive:
		c.idleSince[conn] = time.Time{} // not idle, so not evicted
	case state == http.StateIdle:
		c.idleSince[conn] = time.Now()
	}
}

func (c *connections) markRejected(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, open := c.idleSince[conn]; open {
		c.idleSince[conn] = time.Unix(0, 0) // With the oldest possible time, this connection is evicted first.
	}
}

// makeRoom closes one connection if the given sender or the whole server has too many connections.
// A sender may hold half of the limit. The victim is never nil, because the new connection counts as idle.
func (c *connections) makeRoom(sender string) {
	fromSender, victim := c.countAndLongestIdle(sender)
	senderWithinShare := fromSender <= c.limit/2
	if senderWithinShare {
		var total int
		total, victim = c.countAndLongestIdle("") // all senders
		if total <= c.limit {
			return
		}
	}

	delete(c.idleSince, victim)
	if t, ok := victim.(interface{ NetConn() net.Conn }); ok {
		victim = t.NetConn() // Skip the TLS close_notify alert, because sending it may block.
	}

	_ = victim.Close()
}

// countAndLongestIdle returns how many connections a sender has, and which of them has been idle longest. If sender
// is "", the result covers all connections.
func (c *connections) countAndLongestIdle(sender string) (n int, oldest net.Conn) {
	for conn, since := range c.idleSince {
		if sender != "" && hostOf(conn.RemoteAddr().String()) != sender {
			continue
		}
		n++
		isIdle := !since.IsZero()
		if isIdle && (oldest == nil || since.Before(c.idleSince[oldest])) {
			oldest = conn
		}
	}

	return n, oldest
}
