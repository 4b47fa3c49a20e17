package exporter

import (
	"net"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// communicate opens loopback connections in a separate network namespace until stop is set. It then
// prints the kernel's ListenOverflows counter. If full is set, the listener accepts no connections, so
// its accept queue overflows.
func communicate(full bool, stop *atomic.Bool) {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	must(err)
	lo, err := unix.NewIfreq("lo")
	must(err)
	lo.SetUint16(unix.IFF_UP)
	must(unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, lo))
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(err)
	if full {
		raw, err := l.(*net.TCPListener).SyscallConn()
		must(err)
		must(raw.Control(func(fd uintptr) { err = unix.Listen(int(fd), 1) }))
		must(err)
	} else {
		go func() {
			for {
				c, err := l.Accept()
				must(err)
				_ = c.Close()
			}
		}()
	}
	for ; !stop.Load(); time.Sleep(20 * time.Millisecond) {
		if c, err := net.DialTimeout("tcp", l.Addr().String(), 100*time.Millisecond); err == nil {
			_ = c.Close()
		}
	}
	netstat, err := os.ReadFile("/proc/net/netstat")
	must(err)
	tcp := strings.Split(string(netstat), "TcpExt:") // a line of names, then a line of values
	answer(strings.Fields(tcp[2])[slices.Index(strings.Fields(tcp[1]), "ListenOverflows")])
	runtime.KeepAlive(l) // the exporter reads the drop counter from the open socket
}

func TestFullAcceptQueueOfARealWorkload(t *testing.T) {
	received, flags := listenFor[event.NetworkIssue](t, event.TypeNetworkIssue)
	full, quiet := newGroup(t, "full"), newGroup(t, "accepting")
	crowded, calm := full.child("network:full"), quiet.child("network:calm")
	e := startExporter(t, flags...)
	const overflows = "network_accept_queue_overflows_total"
	for _, g := range []*group{full, quiet} {
		e.eventually(g.series(overflows), time.Minute)
	}
	for _, c := range []*child{crowded, calm} {
		c.begin()
	}
	ev := received.first(full, 2*time.Minute)
	require.NotNil(t, ev.AcceptQueueOverflows)
	assert.GreaterOrEqual(t, *ev.AcceptQueueOverflows, uint64(10))
	assert.Zero(t, *ev.ConnectionsRefused)

	crowded.begin() // a second line on stdin stops the child
	drops := crowded.count()
	s := e.scrapeAfter(time.Now())
	assert.Equal(t, float64(drops), s[full.series(overflows)])
	assert.Equal(t, 0.0, s[quiet.series(overflows)])
	assert.NotZero(t, s[quiet.series("network_tcp_connections_total")])
	assert.NotZero(t, s[quiet.series("network_tcp_segments_total", "direction", "sent")])
	assert.Empty(t, received.of(quiet))
}
