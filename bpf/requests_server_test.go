package bpf

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// answer runs an HTTP server on loopback in a child process, and prints its port. For the path
// /CPU/SLEEP, the server sleeps for SLEEP µs and computes for CPU µs before it responds. The query
// selects one of the modes in the function respond. The options "tls" and "tickets" enable TLS, "defer"
// enables TCP_DEFER_ACCEPT, "unix" adds a Unix socket, and "costly" makes each connection cost CPU time.
func answer(options []string) {
	upLoopback()
	l := must(net.Listen("tcp4", "127.0.0.1:0"))
	if slices.Contains(options, "defer") {
		check(must(l.(*net.TCPListener).SyscallConn()).Control(func(fd uintptr) {
			check(unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT, 30))
		}))
	}
	if slices.Contains(options, "tls") {
		l = handshaking{tls.NewListener(l, httptest.NewTLSServer(nil).TLS)}
	}
	if slices.Contains(options, "tickets") {
		config := httptest.NewTLSServer(nil).TLS.Clone()
		config.ClientAuth = tls.RequestClientCert // Go then sends its ticket after the handshake, as OpenSSL does.
		l = tls.NewListener(l, config)
	}
	if slices.Contains(options, "costly") {
		l = costly{l}
	}

	server := http.Server{Handler: http.HandlerFunc(respond), Protocols: new(http.Protocols), ReadHeaderTimeout: time.Minute}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	port := l.Addr().(*net.TCPAddr).Port
	if slices.Contains(options, "unix") {
		local := must(net.Listen("unix", unixAddress(port)))
		go func() { check(server.Serve(local)) }()
	}

	fmt.Println(port)
	check(server.Serve(l))
}

// worker is full while a request of the mode "queue" or "turns" computes.
var worker = make(chan struct{}, 1)

func respond(w http.ResponseWriter, r *http.Request) {
	if r.URL.RawQuery == "upload" { // prints a line before it reads each byte of the body
		for range r.ContentLength {
			fmt.Println(1)
			must(io.CopyN(io.Discard, r.Body, 1))
		}
	}
	_, _ = io.Copy(io.Discard, r.Body)
	var cpu, sleep time.Duration
	if _, err := fmt.Sscanf(r.URL.Path, "/%d/%d", &cpu, &sleep); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	cpu, sleep = cpu*time.Microsecond, sleep*time.Microsecond
	work := func() {
		time.Sleep(sleep)
		use(cpu)
	}
	switch r.URL.RawQuery {
	case "pause": // prints a line after the work, and responds after reading a line
		work()
		fmt.Println(1)
		must(os.Stdin.Read(make([]byte, 100)))
	case "poll": // like an event loop that does other work while it holds the response
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		for range 3 {
			work()
		}
	case "lock": // the responding thread waits on a futex for another thread
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		inThreads(1, work)
	case "sleep": // the responding thread itself sleeps
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		for left := unix.NsecToTimespec(int64(sleep)); unix.Nanosleep(&left, &left) != nil; {
		}
		use(cpu)
	case "turns": // like threads that share an interpreter lock
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		time.Sleep(sleep)
		for range cpu / time.Millisecond {
			worker <- struct{}{}
			use(time.Millisecond)
			<-worker
		}
	case "stream": // sends the headers before the work, and the body in two parts
		check(http.NewResponseController(w).Flush())
		time.Sleep(sleep)
		use(cpu / 2)
		_, _ = io.WriteString(w, strings.Repeat("part", 10))
		check(http.NewResponseController(w).Flush())
		use(cpu / 2)
		_, _ = io.WriteString(w, strings.Repeat("part", 10))
	case "frames":
		serveFrames(w)
		return
	case "abort": // closes the connection without a response
		work()
		panic(http.ErrAbortHandler)
	case "forward": // like a proxy that passes the request to one of its own ports
		request := must(http.NewRequest(http.MethodGet, fmt.Sprint("http://", r.Context().Value(http.LocalAddrContextKey), r.URL.Path), nil))
		request.Close = true
		response, err := http.DefaultClient.Do(request)
		check(err)
		check(response.Body.Close())
	case "queue": // one request at a time
		worker <- struct{}{}
		work()
		<-worker
	default:
		work()
	}
	_, _ = io.WriteString(w, "hello")
}

// handshaking is a TLS listener that prints a line after each handshake, whether or not it succeeded.
type handshaking struct{ net.Listener }

func (l handshaking) Accept() (net.Conn, error) {
	for {
		conn := must(l.Listener.Accept())
		err := conn.(*tls.Conn).HandshakeContext(context.Background())
		fmt.Println(1)
		if err == nil {
			return conn, nil
		}
	}
}

// costly is a listener that computes for each connection, while later connections wait in the accept queue.
type costly struct{ net.Listener }

func (l costly) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	use(30 * time.Millisecond)
	return conn, err
}

// use consumes about the given CPU time, even if the goroutine changes threads.
func use(cpu time.Duration) {
	last := threadTime()
	for used := time.Duration(0); used < cpu; {
		for i, x := 0, 0; i < 5000; i++ {
			x += i
		}
		now := threadTime()
		if now > last && now-last < time.Millisecond {
			used += now - last
		}
		last = now
	}
}

func threadTime() time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t)
	return time.Duration(t.Nano())
}

// client sends requests over keep-alive connections.
type client struct {
	port   int
	server *process
	once   bool // uses a new connection for each request
	mu     sync.Mutex
	idle   []*kept
}

type kept struct {
	net.Conn
	answers *bufio.Reader
}

// get sends a request and returns its latency.
func (c *client) get(t testing.TB, path string) time.Duration {
	sent := time.Now()
	c.mu.Lock()
	var k *kept
	if n := len(c.idle); n > 0 {
		k, c.idle = c.idle[n-1], c.idle[:n-1]
	}
	c.mu.Unlock()
	if k == nil {
		conn, err := net.Dial("tcp4", "127.0.0.1:"+strconv.Itoa(c.port))
		if !assert.NoError(t, err) {
			return 0
		}
		t.Cleanup(func() { _ = conn.Close() })
		k = &kept{conn, bufio.NewReader(conn)}
	}
	k.send(t, "GET "+path+" HTTP/1.1\r\nHost: x\r\n\r\n")
	k.receive(t)
	took := time.Since(sent)
	if c.once {
		assert.NoError(t, k.Close())
		return took
	}
	c.mu.Lock()
	c.idle = append(c.idle, k)
	c.mu.Unlock()
	return took
}

func (k *kept) send(t testing.TB, text string) {
	_, err := io.WriteString(k, text)
	assert.NoError(t, err)
}

func (k *kept) receive(t testing.TB) {
	r, err := http.ReadResponse(k.answers, nil)
	if !assert.NoError(t, err) {
		return
	}
	defer r.Body.Close()
	_, err = io.Copy(io.Discard, r.Body)
	assert.NoError(t, err)
}

// serve starts a server in the group, and makes the probe measure the server's requests.
func (g *group) serve(t testing.TB, tracer *Tracer) *client {
	t.Helper()
	return g.serveWith(t, tracer, serverInGo(""))
}

func serverInGo(options string) *exec.Cmd {
	cmd := orders()
	cmd.Env = append(cmd.Env, asChild+"=answer "+options)
	return cmd
}

func (g *group) serveWith(t testing.TB, tracer *Tracer, cmd *exec.Cmd) *client {
	t.Helper()
	p := g.run(t, cmd)
	p.order(t, "go")
	c := &client{port: int(p.answer(t)), server: p}
	g.follow(t, tracer, func() { c.get(t, "/1000/0") })
	return c
}

// follow makes the probe trace only this group. It sends one request through the callback, so that
// the probe detects the group as a server.
func (g *group) follow(t testing.TB, tracer *Tracer, request func()) {
	t.Helper()
	asTheChart(t, func() { require.NoError(t, tracer.FollowRequests([]uint64{g.id})) })
	request()
	require.NoError(t, tracer.FollowRequests([]uint64{g.id}))
}

// attachRequests opens the requests probe, and the probes that pass events to it.
func attachRequests(t testing.TB) *Tracer {
	t.Helper()
	return attachAll(t, Config{}, ProbeRunqueue, ProbeNetwork, ProbeRequests)
}

func requestsOf(t testing.TB, tracer *Tracer, g *group) Requests {
	t.Helper()
	return reading(t, tracer.Requests)[g.id]
}

// serverInC compiles testdata/server.c.
func serverInC(t *testing.T) string {
	t.Helper()
	needRoot(t)
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip(err)
	}
	binary := filepath.Join(t.TempDir(), "server")
	out, err := exec.Command("cc", "-pthread", "-o", binary, "testdata/server.c").CombinedOutput()
	require.NoError(t, err, string(out))
	return binary
}
