package bpf

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Responses to concurrent requests can't be told apart. If requests overlap twice, the next requests on that
// connection are skipped.
func TestSeveralRequestsAtATime(t *testing.T) {
	tracer, g := attachRequests(t), newGroup(t)
	c := g.serve(t, tracer)
	k := c.idle[0]
	overlapAndContinue := func(requests int) Requests {
		before := requestsOf(t, tracer, g)
		k.send(t, "GET /100/5000?pause HTTP/1.1\r\nHost: x\r\n\r\n")
		c.server.answer(t)
		k.sendAndAwaitRead(t, "GET /100/5000 HTTP/1.1\r\nHost: x\r\n\r\n")
		c.server.order(t, "respond")
		k.receive(t)
		k.receive(t)
		for range requests {
			c.get(t, "/100/0")
		}
		return requestsOf(t, tracer, g).since(before)
	}

	assert.Zero(t, overlapAndContinue(5).Skipped, "one overlap looks like a late body with a streamed response")

	r := overlapAndContinue(40)
	assert.EqualValues(t, 31, r.Skipped, "the second request, and thirty of the next forty")
	assert.EqualValues(t, 10, r.Slower(0).Count)
}

// sendAndAwaitRead sends a request during another request, and waits until the server has begun to read it.
// Go's server reads one byte ahead. Until then, the two requests do not overlap in the server.
func (k *kept) sendAndAwaitRead(t *testing.T, request string) {
	k.send(t, request)

	serverPort := k.RemoteAddr().(*net.TCPAddr).Port
	clientPort := k.LocalAddr().(*net.TCPAddr).Port
	unread := len(request) - 1
	// The columns are the two addresses, the state, and the lengths of the send and receive queues.
	serverSocket := regexp.MustCompile(fmt.Sprintf(`:%04X \w+:%04X \w+ \w+:%08X `, serverPort, clientPort, unread))

	hasRead := func() bool { return serverSocket.Match(must(os.ReadFile("/proc/thread-self/net/tcp"))) }
	require.Eventually(t, hasRead, time.Minute, time.Millisecond, "the server did not read ahead")
}

// Unlike most gRPC clients, this client sends no pings. Only every twentieth call overlaps with another.
func TestHTTP2WithoutPingsIsSkipped(t *testing.T) {
	tracer, g := attachRequests(t), newGroup(t)
	c := g.serve(t, tracer)
	transport := &http.Transport{Protocols: new(http.Protocols)}
	transport.Protocols.SetUnencryptedHTTP2(true)
	defer transport.CloseIdleConnections()
	call := func(path string) {
		response, err := (&http.Client{Transport: transport}).Get(fmt.Sprint("http://127.0.0.1:", c.port, path))
		if assert.NoError(t, err) {
			must(io.Copy(io.Discard, response.Body))
			assert.NoError(t, response.Body.Close())
		}
	}

	// The server may acknowledge the connection's settings after it has read the first call, which ends that call.
	call("/0/0")

	for range 5 {
		var slow sync.WaitGroup
		slow.Go(func() { call("/0/5000?pause") })
		c.server.answer(t)
		call("/0/0")
		c.server.order(t, "respond")
		slow.Wait()
		for range 18 {
			call("/0/0")
		}
	}

	assert.GreaterOrEqual(t, requestsOf(t, tracer, g).Skipped, uint64(90))
}

func TestLateBodies(t *testing.T) {
	const requests = 100
	tracer := attachRequests(t)
	for _, c := range []struct {
		name     string
		isLate   func(request int) bool
		parts    int
		measured int
	}{
		{"one in ten", func(i int) bool { return i%10 == 0 }, 1, requests},
		{"four in a row", func(i int) bool { return i < 4 }, 1, requests},
		{"one upload in many parts", func(i int) bool { return i == 0 }, 40, requests},
		{"all, which looks like multiplexing", func(int) bool { return true }, 1, 4},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newGroup(t)
			client := g.serve(t, tracer)
			k := client.idle[0]
			for i := range requests {
				if !c.isLate(i) {
					client.get(t, "/0/0")
					continue
				}
				k.send(t, fmt.Sprintf("POST /0/0?upload HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", c.parts))
				for range c.parts {
					client.server.answer(t)
					time.Sleep(5 * time.Millisecond) // The pause is part of the load.
					k.send(t, "x")
				}
				k.receive(t)
			}

			r := requestsOf(t, tracer, g)
			assert.EqualValues(t, c.measured, r.Slower(0).Count)
			assert.Equal(t, c.measured < requests, r.Skipped > 0)
		})
	}
}

// coalescing is a connection that sends nothing until it reads. The end of a TLS 1.3 handshake and the first
// request therefore share a segment.
type coalescing struct {
	net.Conn
	unsent *bufio.Writer
}

func (c coalescing) Write(data []byte) (int, error) { return c.unsent.Write(data) }

func (c coalescing) Read(data []byte) (int, error) {
	if err := c.unsent.Flush(); err != nil {
		return 0, err
	}
	return c.Conn.Read(data)
}

// The first data after the handshake is a session ticket for one server, and the response for the other.
func TestSessionTicketIsNotAResponse(t *testing.T) {
	const work = 50 * time.Millisecond
	tracer := attachRequests(t)
	for _, server := range []string{"tickets", "tls"} {
		t.Run(server, func(t *testing.T) {
			g := newGroup(t)
			p := g.run(t, serverInGo(server))
			p.order(t, "go")
			address := fmt.Sprint("127.0.0.1:", p.answer(t))
			connect := func(requests uint64) {
				conn := must(net.Dial("tcp4", address))
				t.Cleanup(func() { _ = conn.Close() }) // An idle connection must not hide its request.
				config := &tls.Config{InsecureSkipVerify: true, ClientSessionCache: tls.NewLRUClientSessionCache(1)}
				secure := tls.Client(coalescing{conn, bufio.NewWriter(conn)}, config)
				k := &kept{secure, bufio.NewReader(secure)}
				for range requests {
					k.send(t, fmt.Sprintf("GET /0/%d HTTP/1.1\r\nHost: x\r\n\r\n", work.Microseconds()))
					k.receive(t)
				}
			}
			g.follow(t, tracer, func() { connect(1) })

			for _, requests := range []uint64{1, 3} {
				before := requestsOf(t, tracer, g)
				began := time.Now()
				connect(requests)
				took := time.Since(began)

				s := tracedServer{group: g, tracer: tracer}
				r := s.await(t, before.Slower(0).Count+requests).since(before)
				assert.Equal(t, requests, r.Slower(0).Count)
				assert.Zero(t, r.Skipped)
				assert.GreaterOrEqual(t, r.Slower(0).Duration, time.Duration(requests)*work)
				assert.LessOrEqual(t, r.Slower(0).Duration, took)
			}
		})
	}
}
