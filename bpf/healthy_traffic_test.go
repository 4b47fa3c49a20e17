package bpf

import (
	"errors"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// TCP discards or repeats these segments by design. In each case, a counter of the kernel proves that it did.
func TestHealthyTrafficHasNoFailures(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	for name, c := range map[string]struct{ command, counter string }{
		"deferred accepts":               {"request 20", "TCPDeferAcceptDrop"},
		"health checks that reset":       {"abort 20", "EmbryonicRsts"},
		"a deferred client without data": {"silent", "TCPSynRetrans"},
		"delayed acknowledgments":        {"split 10", "TCPLossProbes"},
	} {
		t.Run(name, func(t *testing.T) {
			g := newGroup(t)
			p := g.startAlone(t)
			p.do(t, "deferring %d 128", httpPort)
			p.do(t, "%s", c.command)

			n := reading(t, tracer.Network)[g.id]
			require.NotZero(t, p.counted(t, "netstat", "TcpExt", c.counter))
			assert.Zero(t, n.AcceptOverflows, "overflows")
			assert.Zero(t, n.Retransmits, "retransmits")
			assert.Zero(t, n.Refused, "refused")
			if dropArguments(examine("/proc")) >= 4 {
				assert.Zero(t, n.Drops)
			}
		})
	}
}

func TestListenDropsWithoutFullQueue(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	g := newGroup(t)
	p := g.startAlone(t)
	p.do(t, "deferring %d 128", httpPort)
	p.do(t, "unrouted 10")

	require.NotZero(t, p.counted(t, "netstat", "TcpExt", "ListenDrops"))
	assert.Zero(t, reading(t, tracer.Network)[g.id].AcceptOverflows)
}

// Two listeners share a namespace, as with hostNetwork. One of them overflows, but its queue is empty
// again at each poll.
func TestOverflowsAmongDeferredAccepts(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	crowded, healthy := newGroup(t), newGroup(t)
	p := crowded.startAlone(t)
	q := healthy.startBeside(t, p)
	p.do(t, "deferring %d 8", httpPort)
	q.do(t, "deferring %d 8", servedPort)

	for _, command := range []string{"crowd 40", "request 30", "crowd 12", "abort 30"} {
		p.do(t, "request 30")
		q.do(t, "request 30")
		p.do(t, "%s", command)

		all := reading(t, tracer.Network)
		overflows := p.counted(t, "netstat", "TcpExt", "ListenOverflows")
		t.Logf("%s: %d overflows, ListenOverflows %d", command, all[crowded.id].AcceptOverflows, overflows)
		assert.InEpsilon(t, overflows, all[crowded.id].AcceptOverflows, 0.05, command)
		assert.Zero(t, all[healthy.id].AcceptOverflows, command)
	}
}

// localhostCases are calls that the kernel refuses.
var localhostCases = []struct {
	network, listensOn, called string
	counted                    uint64
}{
	{"tcp4", "0.0.0.0:80", "[::1]:80", 0},
	{"tcp4", "127.0.0.1:80", "[::1]:80", 0},
	{"tcp6", "[::1]:80", "127.0.0.1:80", 0},
	{"tcp4", "0.0.0.0:80", "[::1]:81", 1},
	{"tcp4", "127.0.0.2:80", "127.0.0.1:80", 1},
	{"tcp4", "127.0.0.1:80", "127.0.0.2:80", 1},
}

func TestLocalhostFallback(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	for i, c := range localhostCases {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "localhost %d", i)

		const afterClose = 1
		assert.Equal(t, c.counted+afterClose, reading(t, tracer.Network)[g.id].Refused, "%+v", c)
	}
}

// callLocalhost makes one call while the server listens, and one after the server has closed its listener.
func callLocalhost(i int) {
	upLoopback()
	c := localhostCases[i]
	call := func() {
		_, err := net.DialTCP("tcp", nil, must(net.ResolveTCPAddr("tcp", c.called)))
		failsWith(err, unix.ECONNREFUSED)
	}

	listener := must(net.ListenTCP(c.network, must(net.ResolveTCPAddr(c.network, c.listensOn))))
	call()
	check(listener.Close())
	call()
}

// deferred is the child's listener with TCP_DEFER_ACCEPT.
var deferred int

func listenDeferred(port, backlog int) {
	deferred, _ = listen(port)
	check(unix.Listen(deferred, backlog))
	check(unix.SetsockoptInt(deferred, unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT, 1))
}

// dialDeferred returns a client that resets its connection when it is closed.
func dialDeferred(flags int) int {
	fd := socket(unix.SOCK_STREAM | flags)
	check(unix.SetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER, &unix.Linger{Onoff: 1}))
	if err := unix.Connect(fd, must(unix.Getsockname(deferred))); err != nil {
		failsWith(err, unix.EINPROGRESS)
	}
	return fd
}

func acceptDeferred() int {
	fd, _, err := unix.Accept(deferred)
	check(err)
	return fd
}

func sendRequests(n int) {
	for range n {
		client := dialDeferred(0)
		must(unix.Write(client, []byte{0}))
		server := acceptDeferred()
		must(unix.Read(server, []byte{0}))
		check(errors.Join(unix.Close(client), unix.Close(server)))
	}
}

// abortHandshakes resets connections before the server has established them, like HAProxy's health check.
func abortHandshakes(n int) {
	for range n {
		check(unix.Close(dialDeferred(0)))
	}
}

// connectSilently sends no data, so the listener repeats its SYN-ACK when the deferral ends.
func connectSilently() {
	dialDeferred(0)
	acceptDeferred()
}

// crowd overflows the accept queue with n handshakes and n further SYNs, and then empties the queue.
func crowd(n int) {
	var clients []int
	for range n {
		clients = append(clients, dialDeferred(unix.SOCK_NONBLOCK))
	}
	for _, fd := range clients {
		if _, err := unix.Write(fd, []byte{0}); err != nil {
			failsWith(err, unix.EAGAIN)
		}
	}
	for range n {
		clients = append(clients, dialDeferred(unix.SOCK_NONBLOCK))
	}

	for _, fd := range clients {
		check(unix.Close(fd))
	}
	for must(unix.GetsockoptTCPInfo(deferred, unix.IPPROTO_TCP, unix.TCP_INFO)).Unacked > 0 {
		check(unix.Close(acceptDeferred()))
	}
}

// connectWithoutReturnRoute sends SYNs from an address to which the listener cannot respond.
func connectWithoutReturnRoute(n int) {
	source := &unix.SockaddrInet4{Addr: [4]byte(cableAddress(1).IP)}
	for range n {
		fd := socket(unix.SOCK_STREAM | unix.SOCK_NONBLOCK)
		check(unix.SetsockoptInt(fd, unix.SOL_IP, unix.IP_TRANSPARENT, 1))
		check(unix.Bind(fd, source))
		failsWith(unix.Connect(fd, must(unix.Getsockname(deferred))), unix.EINPROGRESS)
		check(unix.Close(fd))
	}
}

// sendSplitRequests sends each request in two segments to a server that reads late.
func sendSplitRequests(n int) {
	for range n {
		client, server := connection()
		check(unix.SetsockoptInt(client, unix.IPPROTO_TCP, unix.TCP_NODELAY, 1))
		passBytes(1, client, server) // TCP delays acknowledgments once a connection is interactive.

		must(unix.Write(client, []byte("header")))
		must(unix.Write(client, []byte("body")))
		time.Sleep(50 * time.Millisecond)
	}
}
