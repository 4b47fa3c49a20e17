package bpf

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// sharedProbe lets parallel tests trace their servers with one probe.
type sharedProbe struct {
	*Tracer
	mu  sync.Mutex
	ids []uint64
}

func (p *sharedProbe) follow(t *testing.T, g *group) {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ids = append(p.ids, g.id)
	require.NoError(t, p.FollowRequests(p.ids))
}

// tracedServer is a server whose requests the probe measures.
type tracedServer struct {
	*group
	tracer    *Tracer
	transport string // "tcp", or one of the server's options "tls", "tickets" and "unix"
	port      int
	process   *process
	warmUp    Requests
}

func (p *sharedProbe) start(t *testing.T, transport string) *tracedServer {
	t.Helper()
	s := &tracedServer{group: newGroup(t), tracer: p.Tracer, transport: transport}
	if transport == "unix" {
		needUnixSockets(t, p.Tracer)
	}
	s.favour(t)
	s.limit(t, time.Minute, 100*time.Millisecond)
	s.process = s.run(t, serverInGo(transport))
	s.port = int(s.process.do(t, "go"))

	p.follow(t, s.group)
	s.sendWarmUp(t)
	p.follow(t, s.group)

	// A parallel test may have started the measurement right after the TLS handshake.
	s.warmUp = *s.requests(t)
	return s
}

// sendWarmUp lets the probe discover the server. On a Unix socket, that takes a response which follows the end of
// the client's write.
func (s *tracedServer) sendWarmUp(t *testing.T) {
	k := s.dial(t)
	if s.transport == "unix" {
		k.send(t, "GET /0/0?pause HTTP/1.0\r\n\r\n")
		s.process.answer(t)
		s.process.order(t, "respond")
	} else {
		k.send(t, "GET /0/20000 HTTP/1.0\r\n\r\n")
	}
	must(io.ReadAll(k)) // On a Unix socket, the client can see a response before the probe does.
}

func (s *tracedServer) dial(t *testing.T) *kept {
	network, address := "tcp4", fmt.Sprint("127.0.0.1:", s.port)
	if s.transport == "unix" {
		network, address = "unix", unixAddress(s.port)
	}
	conn := must(net.Dial(network, address))
	t.Cleanup(func() { _ = conn.Close() })

	config := &tls.Config{InsecureSkipVerify: true, ClientSessionCache: tls.NewLRUClientSessionCache(1)}
	switch s.transport {
	case "tls":
		conn = tls.Client(conn, config)
	case "tickets":
		conn = tls.Client(coalescing{conn, bufio.NewWriter(conn)}, config)
	}
	return &kept{conn, bufio.NewReader(conn)}
}

func (s *tracedServer) requests(t *testing.T) *Requests {
	if s.transport == "unix" {
		return new(reading(t, s.tracer.NonTCPRequests)[s.id].since(s.warmUp))
	}
	return new(requestsOf(t, s.tracer, s.group).since(s.warmUp))
}

// await waits until at least n requests are measured or skipped.
func (s *tracedServer) await(t *testing.T, n uint64) *Requests {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		r := s.requests(t)
		assert.GreaterOrEqual(c, r.Slower(0).Count+r.Skipped, n)
	}, 30*time.Second, 50*time.Millisecond)
	return s.requests(t)
}

// missedWrites returns how often the kernel skipped the program for Unix sockets, because another thread was
// preempted inside it. It returns 0 outside of an emulator, where such misses are too rare to excuse.
func (s *tracedServer) missedWrites() (missed uint64) {
	for _, p := range s.tracer.Programs() {
		if guest() && s.transport == "unix" && p.Program == requestsProgSockSendLength {
			missed += p.Missed
		}
	}
	return missed
}

func (k *kept) ask(t *testing.T, cpu, sleep time.Duration, mode string) {
	k.send(t, fmt.Sprintf("GET /%d/%d?%s HTTP/1.1\r\nHost: x\r\n\r\n", cpu.Microseconds(), sleep.Microseconds(), mode))
}

func (k *kept) get(t *testing.T, cpu, sleep time.Duration, mode string) {
	k.ask(t, cpu, sleep, mode)
	k.receive(t)
}

func TestEveryAnsweredRequestIsCounted(t *testing.T) {
	requests := uint64(50)
	if guest() {
		requests = 5 // In an emulator, each throttled handshake takes a second.
	}

	probe := &sharedProbe{Tracer: attachRequests(t)}
	for _, transport := range []string{"tcp", "tls", "tickets", "unix"} {
		for _, connections := range []string{"new", "reused", "idle"} {
			t.Run(transport+"/"+connections, func(t *testing.T) {
				t.Parallel()
				s := probe.start(t, transport)
				s.limit(t, 30*time.Millisecond, 100*time.Millisecond)

				var k *kept
				for i := range requests {
					if i == 0 || connections != "reused" {
						k = s.dial(t)
					}
					k.get(t, time.Millisecond, 0, "")
					if connections == "new" {
						require.NoError(t, k.Close())
					}
				}

				tolerance := requests/50 + min(s.missedWrites(), requests/2)
				r := s.await(t, requests-tolerance)
				assert.InDelta(t, requests, r.Slower(0).Count+r.Skipped, float64(tolerance))
			})
		}
	}
}

// habitPause is long enough for a response to count as held.
const habitPause = 800 * time.Millisecond

// A habit makes a request in a way that one of the probe's guards recognizes. The request computes for the time
// cpu, and the habit spends the time pause on something that no CPU limit could shorten.
type habit func(t *testing.T, k *kept, cpu, pause time.Duration)

func waitsIn(mode string) habit {
	return func(t *testing.T, k *kept, cpu, pause time.Duration) { k.get(t, cpu, pause, mode) }
}

func sendsBodyLate(t *testing.T, k *kept, cpu, pause time.Duration) {
	k.send(t, fmt.Sprintf("POST /%d/0 HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n", cpu.Microseconds()))
	time.Sleep(pause)
	k.send(t, "x")
	k.receive(t)
}

func connectsEarly(t *testing.T, k *kept, cpu, pause time.Duration) {
	require.NoError(t, k.Conn.(*tls.Conn).HandshakeContext(t.Context()))
	time.Sleep(pause)
	k.get(t, cpu, 0, "")
}

func closesLate(t *testing.T, k *kept, cpu, pause time.Duration) {
	k.get(t, cpu, 0, "")
	time.Sleep(pause)
}

func retransmits(t *testing.T, k *kept, cpu, pause time.Duration) {
	require.NoError(t, must(k.Conn.(*net.TCPConn).SyscallConn()).Control(func(fd uintptr) {
		dropAll := &unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET}}
		assert.NoError(t, unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, dropAll))
		k.ask(t, cpu, 0, "")
		time.Sleep(max(pause, 300*time.Millisecond))
		assert.NoError(t, unix.SetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_DETACH_FILTER, 0))
	}))
	k.receive(t)
}

func timesOut(mode string) habit {
	return func(t *testing.T, k *kept, cpu, pause time.Duration) {
		k.ask(t, 2*cpu, pause*5/4, mode)
		time.Sleep(habitPause)
	}
}

func resets(t *testing.T, k *kept, cpu, pause time.Duration) {
	require.NoError(t, k.Conn.(*net.TCPConn).SetLinger(0))
	timesOut("lock")(t, k, cpu, pause)
}

// Each habit runs twice. Background work throttles the healthy server, and the habit's pause must not count as a
// delay. The harmed server is throttled by the request itself, and the guard must not hide that delay.
func TestGuardsAndTheirHarmedTwins(t *testing.T) {
	if guest() {
		t.Skip("in an emulator, reading a request takes several periods")
	}
	const quota, period = 20 * time.Millisecond, 100 * time.Millisecond
	probe := &sharedProbe{Tracer: attachRequests(t)}

	for _, c := range []struct {
		name, transport string
		habit           habit
		unanswered      bool
	}{
		{name: "sleep", transport: "tcp", habit: waitsIn("sleep")},
		{name: "lock", transport: "tcp", habit: waitsIn("lock")},
		{name: "call to itself", transport: "tcp", habit: waitsIn("forward")},
		{name: "late body", transport: "tcp", habit: sendsBodyLate},
		{name: "retransmission", transport: "tcp", habit: retransmits},
		{name: "timeout", transport: "tcp", habit: timesOut("lock")},
		{name: "timeout without a response", transport: "tcp", habit: timesOut("abort"), unanswered: true},
		{name: "timeout with a reset", transport: "tcp", habit: resets, unanswered: true},
		{name: "handshake", transport: "tls", habit: connectsEarly},
		{name: "closing alert", transport: "tls", habit: closesLate},
		{name: "session ticket", transport: "tickets", habit: closesLate},
		{name: "lock", transport: "unix", habit: waitsIn("lock")},
		{name: "late body", transport: "unix", habit: sendsBodyLate},
		{name: "timeout", transport: "unix", habit: timesOut("lock")},
	} {
		t.Run(c.transport+"/"+c.name+"/healthy", func(t *testing.T) {
			t.Parallel()
			s := probe.start(t, c.transport)
			s.limit(t, quota, period)
			defer s.duty(t, -1, time.Second, 0).kill()
			s.awaitPeriods(t, 3)

			k := s.dial(t)
			began := time.Now()
			c.habit(t, k, 0, habitPause)
			lost := time.Since(began) - habitPause
			require.NoError(t, k.Close())

			if c.unanswered {
				s.awaitPeriods(t, 6)
				assert.Zero(t, *s.requests(t))
				return
			}

			// Any request can be throttled when it arrives and when it is answered.
			measured := s.await(t, 1).Slower(0)
			assert.LessOrEqual(t, measured.Throttled, time.Duration(measured.Count)*(lost+2*period))
		})

		t.Run(c.transport+"/"+c.name+"/harmed", func(t *testing.T) {
			t.Parallel()
			const throttledPeriods = 7
			s := probe.start(t, c.transport)
			s.limit(t, quota, period)

			k := s.dial(t)
			c.habit(t, k, (throttledPeriods+1)*quota, 10*time.Millisecond)
			require.NoError(t, k.Close())

			r := s.await(t, 1)
			assert.Zero(t, r.Skipped)
			assert.GreaterOrEqual(t, r.Slower(0).Throttled, throttledPeriods*(period-quota)/2)
		})
	}
}

// A burst arrives over several periods. The server reads each request at once, and responds to all of them late.
func TestBurstsAreNotLongPolls(t *testing.T) {
	if guest() {
		t.Skip("in an emulator, reading a request takes several periods")
	}
	const requests = 6
	probe := &sharedProbe{Tracer: attachRequests(t)}
	startCalm := func(t *testing.T) *tracedServer {
		s := probe.start(t, "tcp")
		s.limit(t, 20*time.Millisecond, 100*time.Millisecond)
		return s
	}
	burst := func(t *testing.T, s *tracedServer, cpu, sleep time.Duration) time.Duration {
		var clients sync.WaitGroup
		began := time.Now()
		for range requests {
			clients.Go(func() { s.dial(t).get(t, cpu, sleep, "turns") })
			time.Sleep(100 * time.Millisecond)
		}
		clients.Wait()
		return time.Since(began)
	}
	pollsDuringBackgroundWork := func(t *testing.T, s *tracedServer) {
		defer s.duty(t, -1, time.Second, 0).kill()
		burst(t, s, 0, time.Second)
		assert.GreaterOrEqual(t, s.requests(t).Held, uint64(requests-2), "only polls that precede the throttling may count")
	}

	t.Run("harmed", func(t *testing.T) {
		t.Parallel()
		s := startCalm(t)
		time.Sleep(habitPause)
		took := burst(t, s, 70*time.Millisecond, 0)

		r := s.requests(t)
		assert.Zero(t, r.Skipped)
		assert.Greater(t, r.Slower(0).Throttled/requests, took/3)
	})
	t.Run("the server also holds polls without throttling", func(t *testing.T) {
		t.Parallel()
		s := startCalm(t)
		s.dial(t).get(t, 0, habitPause, "lock")
		pollsDuringBackgroundWork(t, s)
	})
	t.Run("the throttling may be older than the tracing", func(t *testing.T) {
		t.Parallel()
		pollsDuringBackgroundWork(t, startCalm(t))
	})
}

// A throttled server's multiplexed requests must not count as held, because only multiplexed requests
// get a warning from the lower bound.
func TestSlowMultiplexedRequestsAreNotHeld(t *testing.T) {
	probe := &sharedProbe{Tracer: attachRequests(t)}
	for _, transport := range []string{"tcp", "unix"} {
		t.Run(transport, func(t *testing.T) {
			const pings = 5
			s := probe.start(t, transport)
			k := s.dial(t)
			k.ping(t, http2Preface)
			k.ping(t, "")
			s.limit(t, 20*time.Millisecond, 100*time.Millisecond)
			defer s.duty(t, -1, time.Second, 0).kill()

			for range 2 * pings {
				time.Sleep(30 * time.Millisecond) // Most pings then arrive while the server is throttled.
				k.ping(t, "")
			}

			r := s.requests(t)
			assert.GreaterOrEqual(t, r.Skipped, uint64(pings))
			assert.Zero(t, r.Held)
		})
	}

	t.Run("overlapping calls without pings", func(t *testing.T) {
		if guest() {
			t.Skip("in an emulator, reading a request takes several periods")
		}
		s := probe.start(t, "tcp")
		transport := &http.Transport{Protocols: new(http.Protocols)}
		transport.Protocols.SetUnencryptedHTTP2(true)
		defer transport.CloseIdleConnections()
		call := func() {
			response, err := (&http.Client{Transport: transport}).Get(fmt.Sprint("http://127.0.0.1:", s.port, "/60000/0?lock"))
			if assert.NoError(t, err) {
				assert.NoError(t, response.Body.Close())
			}
		}
		call()
		s.limit(t, 30*time.Millisecond, 100*time.Millisecond)

		var calls sync.WaitGroup
		for range 10 {
			calls.Go(call)
			time.Sleep(150 * time.Millisecond) // Each call takes at least 200 ms.
		}
		calls.Wait()

		r := s.requests(t)
		assert.Greater(t, r.Skipped, 2*r.Held)
	})
}

// http2Preface includes an empty SETTINGS frame.
const http2Preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + "\x00\x00\x00\x04\x00\x00\x00\x00\x00"

// ping sends the given data and an HTTP/2 PING, and waits for the acknowledgment.
func (k *kept) ping(t *testing.T, before string) {
	const pingType = 6
	k.send(t, before+"\x00\x00\x08\x06\x00\x00\x00\x00\x00"+"12345678")
	for header := make([]byte, 9); header[3] != pingType; {
		must(io.ReadFull(k.answers, header))
		must(io.CopyN(io.Discard, k.answers, int64(header[2])))
	}
}
