// Package traffic generates TCP and UDP traffic with a chosen network problem, or with none. It
// uses only the loopback device of its own network namespace, so it works in any container without
// a second host. Most kinds need no kernel module and no privilege. The kind Loss attaches a socket
// filter, which needs CAP_NET_ADMIN on some kernels. The kind Netem needs that capability and the
// module sch_netem.
package traffic

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Kind is a network problem.
type Kind string

// These are the kinds of traffic.
const (
	Calm   Kind = "calm"   // no problem
	Loss   Kind = "loss"   // one in four segments is dropped
	Queue  Kind = "queue"  // a listener never accepts
	Refuse Kind = "refuse" // connections go to a closed port
	Flood  Kind = "flood"  // a UDP socket is not read
	Netem  Kind = "netem"  // loopback permanently drops 20% of packets, as with tc netem
)

// Parse reads kinds separated by commas.
func Parse(list string) (kinds []Kind, err error) {
	for name := range strings.SplitSeq(list, ",") {
		switch k := Kind(name); k {
		case Calm, Loss, Queue, Refuse, Flood, Netem:
			kinds = append(kinds, k)
		default:
			return nil, fmt.Errorf("unknown kind of traffic %q; want calm, loss, queue, refuse, flood or netem", name)
		}
	}
	return kinds, nil
}

// Run generates each kind of traffic in turn until ctx ends or an unexpected error occurs. While
// quiet() is true, Run generates only error-free traffic.
func Run(ctx context.Context, kinds []Kind, quiet func() bool) error {
	var r rig
	defer r.close()
	for ctx.Err() == nil {
		for _, k := range kinds {
			if quiet() {
				k = Calm
			}
			if err := r.once(ctx, k); err != nil && ctx.Err() == nil {
				return fmt.Errorf("traffic of kind %s: %w", k, err)
			}
		}
	}
	return nil
}

// rig holds the sockets that stay open between turns.
type rig struct {
	dialer net.Dialer // has no timeout, because the threads of a CPU-starved pod may run late
	full   net.Listener
	unread net.PacketConn
	sender net.Conn
	netem  bool // netem is installed
}

func (r *rig) close() {
	for _, c := range []io.Closer{r.full, r.unread, r.sender} {
		if c != nil {
			_ = c.Close()
		}
	}
}

// once generates one kind of traffic for a few tenths of a second.
func (r *rig) once(ctx context.Context, k Kind) error {
	switch k {
	case Loss:
		return r.exchange(ctx, true)
	case Queue:
		return r.overflow(ctx)
	case Refuse:
		return r.refuse(ctx)
	case Flood:
		return r.flood(ctx)
	case Netem:
		if !r.netem {
			if err := loseSome(); err != nil {
				return err
			}
			r.netem, r.dialer.Timeout = true, time.Minute // A lost SYN is retransmitted after 1 s, 2 s, 4 s, and so on.
		}
	}
	return r.exchange(ctx, false)
}

func listen(ctx context.Context) (net.Listener, error) {
	return (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
}

// exchange sends 40 small messages over a new connection.
func (r *rig) exchange(ctx context.Context, lossy bool) error {
	l, err := listen(ctx)
	if err != nil {
		return err
	}
	defer l.Close()
	client, err := r.dialer.DialContext(ctx, "tcp", l.Addr().String())
	if err != nil {
		return err
	}
	defer client.Close()
	server, err := l.Accept()
	if err != nil {
		return err
	}
	defer server.Close()
	if lossy {
		if err := refuseSome(server.(*net.TCPConn)); err != nil {
			return err
		}
	}
	const messages, size = 40, 1000
	sent := make(chan error, 1)
	go func() {
		for range messages {
			if _, err := client.Write(make([]byte, size)); err != nil {
				sent <- err
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
		sent <- nil
	}()
	if err := server.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		return err
	}
	if _, err := io.CopyN(io.Discard, server, messages*size); err != nil {
		return err
	}
	return <-sent
}

// refuseSome attaches a socket filter that drops one in four segments.
func refuseSome(c *net.TCPConn) error {
	const random = 0xffff_f000 + 56 // SKF_AD_OFF + SKF_AD_RANDOM
	program := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: random},
		{Code: unix.BPF_JMP | unix.BPF_JGE | unix.BPF_K, K: 3 << 30, Jt: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0xffff_ffff},
		{Code: unix.BPF_RET | unix.BPF_K, K: 0},
	}
	return control(c, func(fd int) error {
		return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]})
	})
}

// control calls the given function with the file descriptor of a socket.
func control(c syscall.Conn, do func(fd int) error) error {
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) { failed = do(int(fd)) })
	return errors.Join(err, failed)
}

// loseSome installs netem on the loopback device.
func loseSome() error {
	lo, err := netlink.LinkByName("lo")
	if err != nil {
		return fmt.Errorf("looking for loopback: %w", err)
	}
	netem := netlink.NewNetem(netlink.QdiscAttrs{LinkIndex: lo.Attrs().Index, Parent: netlink.HANDLE_ROOT}, netlink.NetemQdiscAttrs{Loss: 20, Limit: 10_000})
	if err := netlink.QdiscReplace(netem); err != nil {
		return fmt.Errorf("putting netem on loopback: %w", err)
	}
	return nil
}

// overflow connects to a listener that never accepts connections. The listener's accept queue holds
// two connections.
func (r *rig) overflow(ctx context.Context) error {
	if r.full == nil {
		l, err := listen(ctx)
		if err != nil {
			return err
		}
		r.full = l
		if err := control(l.(*net.TCPListener), func(fd int) error { return unix.Listen(fd, 1) }); err != nil {
			return err
		}
	}
	hasty := net.Dialer{Timeout: 200 * time.Millisecond}
	client, err := hasty.DialContext(ctx, "tcp", r.full.Addr().String())
	if err == nil {
		return client.Close() // The connection stays in the accept queue.
	}
	if !os.IsTimeout(err) {
		return err
	}
	return nil
}

// refuse connects to a port that was just closed.
func (r *rig) refuse(ctx context.Context) error {
	l, err := listen(ctx)
	if err != nil {
		return err
	}
	address := l.Addr().String()
	if err := l.Close(); err != nil {
		return err
	}
	client, err := r.dialer.DialContext(ctx, "tcp", address)
	if err == nil {
		_ = client.Close()
		return errors.New("the closed port accepted a connection")
	}
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return err
	}
	time.Sleep(100 * time.Millisecond)
	return nil
}

// flood sends 50 datagrams to a socket whose small buffer is full.
func (r *rig) flood(ctx context.Context) error {
	if r.unread == nil {
		c, err := (&net.ListenConfig{}).ListenPacket(ctx, "udp", "127.0.0.1:0")
		if err != nil {
			return err
		}
		r.unread = c
		if err := c.(*net.UDPConn).SetReadBuffer(1); err != nil {
			return err
		}
		if r.sender, err = r.dialer.DialContext(ctx, "udp", c.LocalAddr().String()); err != nil {
			return err
		}
	}
	for range 50 {
		if _, err := r.sender.Write(make([]byte, 1000)); err != nil {
			return err
		}
	}
	time.Sleep(100 * time.Millisecond)
	return nil
}
