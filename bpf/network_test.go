package bpf

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cilium/ebpf/btf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// startAlone starts a child in a new network namespace.
func (g *group) startAlone(t testing.TB) *process {
	t.Helper()
	cmd := orders()
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	return g.run(t, cmd)
}

// startBeside starts a child in the network namespace of another child, like a pod's second container.
func (g *group) startBeside(t testing.TB, first *process) *process {
	t.Helper()
	cmd := orders()
	cmd.Env = append(cmd.Env, inNamespaceOf+"="+strconv.Itoa(first.pid))
	return g.run(t, cmd)
}

// unanswered waits until n datagrams have arrived at a port without a socket in the child's network
// namespace. A busy kernel defers datagrams to ksoftirqd, so they can arrive long after they were
// sent.
func (p *process) unanswered(t testing.TB, n uint64) {
	t.Helper()
	require.Eventually(t, func() bool { return p.counted(t, "snmp", "Udp", "NoPorts") == n }, 10*time.Second, time.Millisecond)
}

// counted reads a counter of the child's network namespace, such as Tcp RetransSegs in snmp.
func (p *process) counted(t testing.TB, file, protocol, name string) uint64 {
	t.Helper()
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/%s", p.pid, file))
	require.NoError(t, err)
	var names []string
	for line := range strings.Lines(string(b)) {
		words := strings.Fields(line)
		if words[0] != protocol+":" {
			continue
		}
		if names == nil {
			names = words
			continue
		}
		i := slices.Index(names, name)
		require.Positive(t, i, "no %s in %s", name, file)
		n, err := strconv.ParseUint(words[i], 10, 64)
		require.NoError(t, err)
		return n
	}
	require.Fail(t, "no such protocol", "%s in %s", protocol, file)
	return 0
}

// settled waits until no TCP segment has been sent in the child's network namespace for a second.
func (p *process) settled(t testing.TB) {
	t.Helper()
	last, since := uint64(0), time.Now()
	require.Eventually(t, func() bool {
		if out := p.counted(t, "snmp", "Tcp", "OutSegs"); out != last {
			last, since = out, time.Now()
		}
		return time.Since(since) > time.Second
	}, time.Minute, 20*time.Millisecond)
}

// disableLossProbes makes RetransSegs count the same segments as Network.Retransmits.
func (p *process) disableLossProbes(t testing.TB) {
	t.Helper()
	p.do(t, "lossprobe 0")
}

func dropsOf(t testing.TB, n Network, reason string) uint64 {
	t.Helper()
	names := DropReasons()
	i := slices.Index(names[:], reason)
	require.GreaterOrEqual(t, i, 0, reason)
	return n.Drops[i]
}

// needQuietNetwork skips a test that fails if the kernel skips any run of the network probe.
func needQuietNetwork(t *testing.T) {
	t.Helper()
	if !guest() {
		t.Skip("runs only in the kernel matrix, because any other traffic on the machine can spoil it")
	}
}

func near(a, b uint64) float64 { return agreement(time.Duration(a), time.Duration(b)) }

func TestNetworkAgreesWithTheKernel(t *testing.T) {
	needQuietNetwork(t)
	tracer := attachAll(t, Config{}, ProbeNetwork)
	require.True(t, tracer.OverflowsCounted())
	arguments := dropArguments(examine("/proc"))
	withReason := arguments >= 3 // The tracepoint's third argument is the drop reason.

	calm := newGroup(t)
	neighbour := calm.startAlone(t)
	neighbour.disableLossProbes(t)
	neighbour.do(t, "transfer %d 0", 1<<20)
	read := func(t *testing.T, g *group) Network {
		return reading(t, tracer.Network)[g.id]
	}

	t.Run("loss", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.disableLossProbes(t)
		p.do(t, "transfer %d 5", 4<<20) // The transfer needs about 70 segments or more.
		p.settled(t)
		n := read(t, g)
		again, out := p.counted(t, "snmp", "Tcp", "RetransSegs"), p.counted(t, "snmp", "Tcp", "OutSegs")
		require.NotZero(t, again)
		assert.Equal(t, again, n.Retransmits)
		assert.InEpsilon(t, out+again, n.SegmentsSent, 0.01)
		// Each end received what the other sent, except for lost segments and the end of the
		// connection.
		assert.LessOrEqual(t, n.SegmentsReceived, n.SegmentsSent)
		assert.Greater(t, n.SegmentsReceived, n.SegmentsSent/2)
		assert.EqualValues(t, 2, n.Connections, "both ends are in this cgroup")
		assert.Zero(t, n.AcceptOverflows+n.Refused+n.ResetsReceived+n.ResetsSent)
		report(tracer, ProbeNetwork, "segments sent again, RetransSegs", near(n.Retransmits, again))
		report(tracer, ProbeNetwork, "segments sent, OutSegs and RetransSegs", near(n.SegmentsSent, out+again))
		if arguments >= 4 { // The fourth argument identifies the receiving socket.
			assert.NotZero(t, dropsOf(t, n, "socket_filter"))
		}
	})

	t.Run("loss with tail loss probes", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "transfer %d 5", 4<<20)
		p.settled(t)

		n := read(t, g)
		again := p.counted(t, "snmp", "Tcp", "RetransSegs")
		probes := p.counted(t, "netstat", "TcpExt", "TCPLossProbes")
		t.Logf("%d retransmits, RetransSegs %d, TCPLossProbes %d", n.Retransmits, again, probes)
		assert.NotZero(t, n.Retransmits)
		assert.LessOrEqual(t, n.Retransmits, again)
		assert.GreaterOrEqual(t, n.Retransmits+probes, again)
	})

	t.Run("full accept queue", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "queue 20")
		n := read(t, g)
		full := p.counted(t, "netstat", "TcpExt", "ListenOverflows")
		require.GreaterOrEqual(t, full, uint64(20))
		assert.Equal(t, full, n.AcceptOverflows)
		assert.Equal(t, n.AcceptOverflows, read(t, g).AcceptOverflows, "read twice, counted once")
		report(tracer, ProbeNetwork, "turned away at the accept queue, ListenOverflows", near(n.AcceptOverflows, full))

		// The drops of a second listener must count even if that listener is closed before the next read.
		p.do(t, "queue 10")
		p.order(t, "stop")
		require.Eventually(t, func() bool { return read(t, g).AcceptOverflows >= n.AcceptOverflows+10 }, 10*time.Second, 20*time.Millisecond)
	})

	t.Run("refused", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "refuse 25")
		n := read(t, g)
		failed := p.counted(t, "snmp", "Tcp", "AttemptFails")
		assert.EqualValues(t, 25, failed)
		assert.Equal(t, failed, n.Refused)
		assert.Zero(t, n.ResetsReceived)
		if withReason {
			assert.EqualValues(t, 25, dropsOf(t, n, "no_socket"), "each SYN to a closed port is dropped")
		}
		report(tracer, ProbeNetwork, "refused, AttemptFails", near(n.Refused, failed))
	})

	t.Run("reset", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "reset 25")
		n := read(t, g)
		sent := p.counted(t, "snmp", "Tcp", "OutRsts")
		assert.EqualValues(t, 25, n.ResetsReceived)
		assert.Zero(t, n.Refused)
		assert.Equal(t, sent, n.ResetsSent)
		report(tracer, ProbeNetwork, "resets sent, OutRsts", near(n.ResetsSent, sent))
	})

	t.Run("full receive buffer", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "exchange 1") // On cgroup v1, this tells the probe which cgroup owns the namespace.
		p.do(t, "flood 500")
		n := read(t, g)
		lost := p.counted(t, "snmp", "Udp", "RcvbufErrors")
		require.NotZero(t, lost)
		assert.Equal(t, lost, dropsOf(t, n, DropBufferFull))
		report(tracer, ProbeNetwork, "drops for socket_rcvbuff, RcvbufErrors", near(dropsOf(t, n, DropBufferFull), lost))
	})

	t.Run("nobody listens", func(t *testing.T) {
		g := newGroup(t)
		p := g.startAlone(t)
		p.do(t, "exchange 1")
		const flood = 12_000 // Beyond a threshold, the probe counts drops per CPU.
		p.do(t, "unanswered %d", flood)
		p.unanswered(t, flood)
		if n := read(t, g); withReason {
			assert.EqualValues(t, flood, dropsOf(t, n, "no_socket"))
		} else {
			assert.GreaterOrEqual(t, dropsOf(t, n, DropNotSpecified), uint64(flood))
		}
		var apart uint64
		require.NoError(t, readMap(tracer.probes[0].coll, networkMapFloods, func(_ uint64, cpus []uint64) { apart += slices.Max(cpus) }))
		assert.NotZero(t, apart, "a flood must be counted per CPU")
		tracer.Forget(g.id)
		all := reading(t, tracer.Network)
		assert.NotContains(t, all, g.id)
	})

	t.Run("the neighbour", func(t *testing.T) {
		n := read(t, calm)
		assert.NotZero(t, n.SegmentsSent)
		assert.Equal(t, neighbour.counted(t, "snmp", "Tcp", "RetransSegs"), n.Retransmits)
		assert.Zero(t, n.AcceptOverflows+n.Refused+n.ResetsReceived+n.ResetsSent)

		// On Linux 6.18, the neighbor's own transfer sometimes overruns its receive buffer.
		overruns := neighbour.counted(t, "netstat", "TcpExt", "TCPRcvQDrop") + neighbour.counted(t, "netstat", "TcpExt", "TCPOFODrop")
		for i, drops := range n.Drops {
			reason := DropReasons()[i]
			matchesKernel := reason == "proto_mem" && drops == overruns
			assert.True(t, drops == 0 || reason == DropNotSpecified || matchesKernel, "%d drops: %s", drops, reason)
		}
	})
	checkNothingIsLost(t, tracer)
}

// Two containers of a pod share a network namespace. Events on a socket count for its container, and
// packets without a socket count for the node.
func TestPodOfTwoContainers(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	app, sidecar := newGroup(t), newGroup(t)
	p := app.startAlone(t)
	q := sidecar.startBeside(t, p)
	before := reading(t, tracer.Network)
	p.do(t, "exchange 10")
	q.do(t, "refuse 7")
	q.do(t, "unanswered 100")
	p.unanswered(t, 100) // p and q share the network namespace.
	all := reading(t, tracer.Network)
	assert.EqualValues(t, 7, all[sidecar.id].Refused)
	assert.Zero(t, all[app.id].Refused)
	reason := "no_socket"
	if dropArguments(examine("/proc")) < 3 {
		reason = DropNotSpecified
	}
	assert.GreaterOrEqual(t, dropsOf(t, all[NodeGroup], reason)-dropsOf(t, before[NodeGroup], reason), uint64(100))
	assert.Less(t, dropsOf(t, all[app.id], reason), uint64(10), "kernels without drop reasons also report a few harmless drops")
}

// The containers of a pod take turns, so the kernel reuses the addresses of their sockets.
func TestSegmentsOfContainersInOnePod(t *testing.T) {
	const rounds, appExchanges, sidecarExchanges = 20, 10, 100
	tracer := attachAll(t, Config{}, ProbeNetwork)
	app, sidecar := newGroup(t), newGroup(t)
	p := app.startAlone(t)
	q := sidecar.startBeside(t, p)
	for range rounds {
		p.do(t, "exchange %d", appExchanges)
		q.do(t, "exchange %d", sidecarExchanges)
	}
	all := reading(t, tracer.Network)
	for id, exchanges := range map[uint64]uint64{app.id: appExchanges, sidecar.id: sidecarExchanges} {
		// An exchange has two segments with data. Handshakes and acknowledgments add a few.
		least := 2 * rounds * exchanges
		for _, segments := range []uint64{all[id].SegmentsSent, all[id].SegmentsReceived} {
			assert.GreaterOrEqual(t, segments, least*9/10)
			assert.Less(t, segments, 3*least)
		}
	}

	// The next cgroup must start from zero.
	tracer.Forget(sidecar.id)
	next := newGroup(t)
	next.startAlone(t).do(t, "exchange %d", appExchanges)
	after := reading(t, tracer.Network)
	assert.InDelta(t, 2*appExchanges, after[next.id].SegmentsReceived, 2*appExchanges-1)
	assert.GreaterOrEqual(t, after[app.id].SegmentsReceived, all[app.id].SegmentsReceived)
}

// A listener that overflowed before the probe was attached does not add its old drops to the count.
func TestListenerOlderThanTheProbe(t *testing.T) {
	needRoot(t)
	g := newGroup(t)
	p := g.startAlone(t)
	p.do(t, "queue 5") // leaves a listener with a full queue
	old := p.counted(t, "netstat", "TcpExt", "ListenOverflows")
	tracer := attachAll(t, Config{}, ProbeNetwork)
	p.do(t, "queue 5") // This opens a second listener.
	all := reading(t, tracer.Network)
	assert.Equal(t, p.counted(t, "netstat", "TcpExt", "ListenOverflows")-old, all[g.id].AcceptOverflows)
}

// Two containers are connected by a veth pair that loses packets. Retransmits must count for the
// sender. Drops at a full or missing socket must count for the receiver. A third cgroup must have
// neither.
func TestLossAndDropsBetweenNamespaces(t *testing.T) {
	needQuietNetwork(t)
	tracer := attachAll(t, Config{}, ProbeNetwork)
	sender, receiver, quiet := newGroup(t), newGroup(t), newGroup(t)
	p, q, neighbour := sender.startAlone(t), receiver.startAlone(t), quiet.startAlone(t)
	p.layCable(t, 1, q, cable, hardware(2))
	p.do(t, "plug 1")
	q.do(t, "plug 2")
	q.do(t, "serve")
	neighbour.disableLossProbes(t)
	neighbour.do(t, "transfer %d 0", 1<<20)
	p.disableLossProbes(t)
	hasNetem := p.do(t, "lossy 10") > 0
	p.do(t, "send %d", 2<<20) // About 150 segments are lost.
	for _, p := range []*process{p, q} {
		p.settled(t)
	}
	all := reading(t, tracer.Network)
	before := all[receiver.id]
	if hasNetem {
		n, again, out := all[sender.id], p.counted(t, "snmp", "Tcp", "RetransSegs"), p.counted(t, "snmp", "Tcp", "OutSegs")
		require.NotZero(t, again)
		assert.Equal(t, again, n.Retransmits)
		assert.InEpsilon(t, out+again, n.SegmentsSent, 0.01)
		assert.EqualValues(t, 1, n.Connections, "the other end is in another cgroup")
		report(tracer, ProbeNetwork, "netem: segments sent again, RetransSegs", near(n.Retransmits, again))
		report(tracer, ProbeNetwork, "netem: segments sent, OutSegs and RetransSegs", near(n.SegmentsSent, out+again))
		dropped := uint64(p.do(t, "lost"))
		t.Logf("%d segments sent, %d of them again; netem dropped %d packets", n.SegmentsSent, n.Retransmits, dropped)
		require.NotZero(t, dropped)
		if dropArguments(examine("/proc")) >= 4 { // Since Linux 6.3, the kernel reports a reason for qdisc drops.
			assert.Equal(t, dropped, dropsOf(t, n, "qdisc_drop"))
			report(tracer, ProbeNetwork, "netem: drops for qdisc_drop, dropped as tc -s has it", near(dropsOf(t, n, "qdisc_drop"), dropped))
		} else {
			assert.GreaterOrEqual(t, dropsOf(t, n, "qdisc_drop")+dropsOf(t, n, DropNotSpecified), dropped)
			report(tracer, ProbeNetwork, "netem: drops for no reason given, at least dropped as tc -s has it", 100)
		}
		p.do(t, "lossy 0")
	}
	assert.Equal(t, q.counted(t, "snmp", "Tcp", "RetransSegs"), before.Retransmits, "the receiver's end loses nothing")
	assert.Zero(t, dropsOf(t, before, "qdisc_drop"))

	if hasNetem { // Lost SYN-ACKs must count as retransmits, not as accept queue overflows.
		q.do(t, "lossy 100")
		p.order(t, "send 1")
		require.Eventually(t, func() bool { return q.counted(t, "snmp", "Tcp", "RetransSegs") >= before.Retransmits+2 }, time.Minute, 50*time.Millisecond)
		q.do(t, "lossy 0")
		p.answer(t)
		q.settled(t)
		all = reading(t, tracer.Network)
		n, again := all[receiver.id], q.counted(t, "snmp", "Tcp", "RetransSegs")
		t.Logf("the receiver sent %d segments again; %d overflows of its listener", again, q.counted(t, "netstat", "TcpExt", "ListenOverflows"))
		assert.Equal(t, again, n.Retransmits)
		assert.Equal(t, q.counted(t, "netstat", "TcpExt", "ListenOverflows"), n.AcceptOverflows)
		before = n
	}
	p.do(t, "mail 100 %d", closedPort)
	p.do(t, "mail 300 %d", mailboxPort)
	all = reading(t, tracer.Network)
	n := all[receiver.id]
	for reason, counter := range map[string]string{"no_socket": "NoPorts", "socket_rcvbuff": "RcvbufErrors"} {
		want := q.counted(t, "snmp", "Udp", counter)
		require.GreaterOrEqual(t, want, uint64(100))
		if reason == DropBufferFull || dropArguments(examine("/proc")) >= 3 {
			assert.Equal(t, want, dropsOf(t, n, reason)-dropsOf(t, before, reason))
			assert.Zero(t, dropsOf(t, all[sender.id], reason), "the sender drops nothing")
			report(tracer, ProbeNetwork, fmt.Sprintf("drops between namespaces for %s, %s", reason, counter), near(dropsOf(t, n, reason)-dropsOf(t, before, reason), want))
		} else {
			assert.GreaterOrEqual(t, dropsOf(t, n, DropNotSpecified)-dropsOf(t, before, DropNotSpecified), want)
		}
	}
	assert.Equal(t, neighbour.counted(t, "snmp", "Tcp", "RetransSegs"), all[quiet.id].Retransmits)
	for i, drops := range all[quiet.id].Drops {
		assert.True(t, drops == 0 || DropReasons()[i] == DropNotSpecified, "%d drops of the neighbour: %s", drops, DropReasons()[i])
	}
	checkNothingIsLost(t, tracer)
	if !hasNetem {
		t.Skip("this kernel has no netem, so only drops were tested")
	}
}

// Since Linux 6.17, the retransmit tracepoint also fires for failed attempts, which must not count.
func TestFailedRetransmitsAreNotCounted(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	g := newGroup(t)
	p, q := g.startAlone(t), newGroup(t).startAlone(t)
	p.layCable(t, 1, q, cable, hardware(2))
	p.do(t, "plug 1")
	q.do(t, "plug 2")
	q.do(t, "serve")
	p.do(t, "strand 20")
	all := reading(t, tracer.Network)
	again := p.counted(t, "snmp", "Tcp", "RetransSegs")
	assert.Equal(t, again, all[g.id].Retransmits)
	report(tracer, ProbeNetwork, "without a route: segments sent again, RetransSegs", near(all[g.id].Retransmits, again))
}

// A packet that a bridge forwards still refers to its socket, and is queued by devices in two
// namespaces. The packet must be counted only once.
func TestForwardedSegmentsAreCountedOnce(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	sender, receiver := newGroup(t), newGroup(t)
	p, q, s := sender.startAlone(t), receiver.startAlone(t), newGroup(t).startAlone(t)
	p.layCable(t, 1, s, "port1", hardware(3))
	q.layCable(t, 2, s, "port2", hardware(4))
	s.do(t, "bridge")
	p.do(t, "plug 1")
	q.do(t, "plug 2")
	q.do(t, "serve")
	p.do(t, "send %d", 2<<20)
	for _, p := range []*process{p, q} {
		p.settled(t)
	}
	all := reading(t, tracer.Network)
	worst := 100.0
	for g, p := range map[*group]*process{sender: p, receiver: q} {
		out := p.counted(t, "snmp", "Tcp", "OutSegs") + p.counted(t, "snmp", "Tcp", "RetransSegs")
		assert.InEpsilon(t, out, all[g.id].SegmentsSent, 0.01)
		worst = min(worst, near(all[g.id].SegmentsSent, out))
	}
	report(tracer, ProbeNetwork, "over a bridge: segments sent, OutSegs and RetransSegs", worst)
}

func TestDropPlaces(t *testing.T) {
	names := DropReasons()
	place := func(reasons []btf.EnumValue, n uint32) uint32 {
		for _, kv := range dropPlaces(reasons) {
			if kv.Key == n {
				return kv.Value.(uint32)
			}
		}
		t.Fatalf("no place for %d", n)
		return 0
	}
	assert.Len(t, dropPlaces(nil), 256)
	assert.Equal(t, DropNotSpecified, names[place(nil, 0)], "before 5.17")
	values := []btf.EnumValue{
		{Name: "SKB_NOT_DROPPED_YET", Value: 0}, {Name: "SKB_CONSUMED", Value: 1}, {Name: "SKB_DROP_REASON_NOT_SPECIFIED", Value: 2},
		{Name: "SKB_DROP_REASON_NO_SOCKET", Value: 3}, {Name: "SKB_DROP_REASON_QDISC_OVERLIMIT", Value: 4},
		{Name: "SKB_DROP_REASON_OTHERHOST", Value: 5}, {Name: "SKB_DROP_REASON_BRAND_NEW", Value: 6}, {Name: "SKB_DROP_REASON_SUBSYS_MASK", Value: 0xffff0000},
		{Name: "SKB_DROP_REASON_TCP_INVALID_SEQUENCE", Value: 7}, {Name: "SKB_DROP_REASON_TCP_RFC7323_PAWS_ACK", Value: 8},
		{Name: "SKB_DROP_REASON_FQ_FLOW_LIMIT", Value: 9}, {Name: "SKB_DROP_REASON_NEIGH_QUEUEFULL", Value: 10},
	}
	for n, want := range map[uint32]string{2: DropNotSpecified, 3: "no_socket", 4: "qdisc_drop", 6: DropOther, 9: "qdisc_drop", 10: "neigh_failed", 255: DropOther} {
		assert.Equal(t, want, names[place(values, n)], n)
	}
	for _, harmless := range []uint32{5, 7, 8} {
		assert.EqualValues(t, ignoredDrop, place(values, harmless), harmless)
	}
	assert.Equal(t, DropOther, names[len(names)-1])
	assert.Equal(t, DropBufferFull, names[3], "BUFFER_FULL")
	assert.Equal(t, "proto_mem", names[5], "NO_PROTOCOL_MEMORY")
	sorted := slices.Sorted(slices.Values(names[:]))
	assert.Len(t, slices.Compact(sorted), len(names), "each once")
}

func TestDropProgram(t *testing.T) {
	spec, err := loadNetwork()
	require.NoError(t, err)
	for arguments, withReason := range map[int]bool{0: false, 2: false, 3: true, 4: true, 5: true} {
		program, lost := dropProgram(arguments)
		assert.Contains(t, spec.Programs, program)
		assert.Equal(t, withReason, lost == "")
	}
	for arguments, cgroupV1 := range map[int]bool{2: true, 4: false} {
		for _, v := range networkVariants(arguments, cgroupV1) {
			for _, p := range slices.Concat(v.programs, v.spare) {
				assert.Contains(t, spec.Programs, p)
			}
		}
	}
	assert.Empty(t, networkVariants(4, false)[0].lost)
}

func TestCPUOnV1(t *testing.T) {
	for name, c := range map[string]struct {
		file string
		want bool
	}{
		"v1":     {"5:cpuset:/\n4:cpu,cpuacct:/a\n0::/\n", true},
		"v2":     {"0::/system.slice\n", false},
		"hybrid": {"1:name=systemd:/\n2:cpuset:/\n0::/x\n", false},
		"none":   {"", false},
	} {
		dir := t.TempDir()
		require.NoError(t, os.Mkdir(dir+"/self", 0o755))
		require.NoError(t, os.WriteFile(dir+"/self/cgroup", []byte(c.file), 0o644))
		assert.Equal(t, c.want, cpuOnV1(dir), name)
	}
	assert.False(t, cpuOnV1(t.TempDir()))
}
