package bpf

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// unixAddress returns the abstract Unix socket of the test server that has the given TCP port.
func unixAddress(port int) string { return fmt.Sprint("@kernel-gossip-test-", port) }

// needUnixSockets skips the test if the kernel lacks the tracepoint. Any other fallback is a failure.
func needUnixSockets(t *testing.T, tracer *Tracer) {
	t.Helper()
	if lost := must(tracer.attached(ProbeRequests)).status.Lost; lost != "" {
		require.Contains(t, lost, "Unix sockets, which need Linux 6.3")
		t.Skip(lost)
	}
}

// fetch runs in a child, and sends n requests to a test server, each on a new connection.
func fetch(network, address string, n int) {
	for range n {
		conn := must(net.Dial(network, address))
		must(io.WriteString(conn, "GET /0/5000 HTTP/1.0\r\n\r\n"))
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		check(err)
		check(response.Body.Close())
		check(conn.Close())
	}
}

// reuseConnection runs in a child, and sends n requests on one Unix connection. It blocks in the kernel, so that
// each response wakes it directly.
func reuseConnection(address string, n int) {
	socket := must(unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	check(unix.Connect(socket, &unix.SockaddrUnix{Name: address}))
	response := make([]byte, 4096)
	for range n {
		must(unix.Write(socket, []byte("GET /0/5000 HTTP/1.1\r\nHost: x\r\n\r\n")))
		must(unix.Read(socket, response))
	}
}

// useSocketpair runs in a child, and passes a byte back and forth n times.
func useSocketpair(n int) {
	ends := must(unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0))
	data := []byte{0}
	for i := range 2 * n {
		must(unix.Write(ends[i%2], data))
		must(unix.Read(ends[1-i%2], data))
	}
}

// sendDatagrams runs in a child that has its own network namespace. It sends n datagrams from one port to another.
// Unless the kind is "oneway", each follows a datagram in the other direction.
func sendDatagrams(kind string, from, to, n int) {
	upLoopback()
	ip := net.IPv4(127, 0, 0, 1)
	sender := must(net.ListenUDP("udp", &net.UDPAddr{Port: from}))
	peer := must(net.DialUDP("udp", &net.UDPAddr{IP: ip, Port: to}, &net.UDPAddr{IP: ip, Port: from}))
	if kind == "timestamps" {
		check(unix.SetsockoptInt(int(must(sender.File()).Fd()), unix.SOL_SOCKET, unix.SO_TIMESTAMP, 1))
	}

	data := []byte{0}
	for range n {
		if kind != "oneway" {
			must(peer.Write(data))
			must(sender.Read(data))
		}
		must(sender.WriteTo(data, peer.LocalAddr()))
		must(peer.Read(data))
	}
}

func TestUDPServersAndOtherSenders(t *testing.T) {
	const many = 200
	tracer := attachRequests(t)
	for _, c := range []struct {
		name, kind  string
		from, to, n int
		isServer    bool
	}{
		{"a DNS server", "echo", 53, 40000, many, true},
		{"a DNS server with a client behind NAT", "echo", 53, 2000, many, true},
		{"a server on an unprivileged port", "echo", 5353, 40000, many, true},
		{"a server that reads timestamps", "timestamps", 123, 40000, many, true},
		{"a DNS server that gets only checks", "echo", 53, 40000, delay.MaxPollsPerSecond, false},
		{"a resolver", "echo", 40000, 53, many, false},
		{"a client of a higher port", "echo", 40000, 51820, many, false},
		{"a gossiping peer", "echo", 7946, 7947, many, false},
		{"a sender and a receiver of StatsD", "oneway", 5000, 40000, many, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := newGroup(t)
			p := g.startAlone(t)
			require.NoError(t, tracer.FollowRequests([]uint64{g.id}))

			began := time.Now()
			p.do(t, "datagrams %s %d %d %d", c.kind, c.from, c.to, c.n)
			polls := delay.MaxPollsPerSecond * (time.Since(began).Seconds() + 2)

			r := reading(t, tracer.NonTCPRequests)[g.id]
			assert.Zero(t, requestsOf(t, tracer, g), "TCP requests")
			if c.isServer {
				assert.InDelta(t, c.n, r.Skipped, polls)
			} else {
				assert.Zero(t, r)
			}
		})
	}
}

func TestUnixTrafficWithoutClients(t *testing.T) {
	s := (&sharedProbe{Tracer: attachRequests(t)}).start(t, "unix")
	inside := s.start(t)

	inside.do(t, "socketpair 20")
	assert.Zero(t, *s.requests(t), "a socketpair")

	inside.do(t, "fetch unix %s 20", unixAddress(s.port))
	assert.Zero(t, *s.requests(t), "an exec probe, or a pool of processes with a manager")

	log := s.dial(t)
	log.send(t, "POST /0/0 HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n")
	for range 20 {
		log.send(t, "a line\n")
	}
	assert.Zero(t, *s.requests(t), "a one-way log")
	assert.Empty(t, reading(t, s.tracer.OpenRequests))

	s.dial(t).get(t, 0, 100*time.Millisecond, "")
	assert.EqualValues(t, 1, s.await(t, 1).Slower(0).Count, "a client of the same server")
	assert.Contains(t, reading(t, s.tracer.OpenRequests), s.id, "the log now looks like an open request")
	assert.Zero(t, requestsOf(t, s.tracer, s.group), "TCP requests")
}

// The client sends its next request before the server's write has returned.
func TestUnixClientThatPreemptsTheServer(t *testing.T) {
	const n = 50
	s := (&sharedProbe{Tracer: attachRequests(t)}).start(t, "unix")
	s.process.pin(t)
	client := newGroup(t).startRealTime(t)
	client.pin(t)

	client.do(t, "reuse %s %d", unixAddress(s.port), n)

	r := s.await(t, n*8/10)
	assert.InEpsilon(t, n, r.Slower(1).Count, 0.2, "requests that took over 1 ms")
}

func TestRequestsFromTheSamePod(t *testing.T) {
	const n = 20
	tracer := attachRequests(t)
	for _, runtime := range []string{"runc", "crun"} {
		t.Run(runtime, func(t *testing.T) {
			containerIn := func(pod *group) *group {
				if runtime == "crun" {
					return newNamedGroup(t, newGroupIn(t, pod), "container")
				}
				return newGroupIn(t, pod)
			}
			pod := newGroup(t)
			server := containerIn(pod)
			port := server.serve(t, tracer).port

			containerIn(newGroup(t)).start(t).do(t, "fetch tcp4 127.0.0.1:%d %d", port, n)
			before := requestsOf(t, tracer, server)
			assert.Less(t, before.FromPod, uint64(n/2), "the sender is unknown only while the server holds the socket's lock")

			containerIn(pod).start(t).do(t, "fetch tcp4 127.0.0.1:%d %d", port, n)
			assert.InDelta(t, n, requestsOf(t, tracer, server).since(before).FromPod, 2)
		})
	}
}
