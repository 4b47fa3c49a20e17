package bpf

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"testing"
	"time"

	"github.com/cilium/ebpf"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// overflowed waits until full receive buffers in the child's network namespace have dropped all but a few of the
// sent datagrams, and returns RcvbufErrors.
func (p *process) overflowed(t testing.TB, sent uint64) (lost uint64) {
	t.Helper()
	const buffered = 2

	require.Eventually(t, func() bool {
		lost = p.counted(t, "snmp", "Udp", "RcvbufErrors")
		return lost >= sent-buffered
	}, time.Minute, time.Millisecond)
	return lost
}

// knownDrops returns the dropped datagrams that certainly belong to a cgroup.
func knownDrops(t testing.TB, n Network) uint64 {
	t.Helper()
	return dropsOf(t, n, DropBufferFull) - dropsOf(t, Network{Drops: n.GuessedDrops}, DropBufferFull)
}

// A sidecar and a pod with hostNetwork both share the receiver's network namespace.
func TestOwnerOfDroppedDatagrams(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)

	for name, c := range map[string]struct {
		receiver, neighbor string // what each does with TCP
		v1Knows            bool
	}{
		"only the neighbor uses TCP":     {neighbor: "exchange 1"},
		"both use TCP":                   {receiver: "exchange 1", neighbor: "exchange 1"},
		"neither uses TCP":               {},
		"TCP listens at the same port":   {receiver: "twin", neighbor: "exchange 1", v1Knows: true},
		"only the receiver uses TCP yet": {receiver: "exchange 1"},
	} {
		t.Run(name, func(t *testing.T) {
			receiver, neighbor := newGroup(t), newGroup(t)
			p := receiver.startAlone(t)
			q := neighbor.startBeside(t, p)
			for process, order := range map[*process]string{p: c.receiver, q: c.neighbor} {
				if order != "" {
					process.do(t, "%s", order)
				}
			}
			before := reading(t, tracer.Network)

			p.do(t, "mailbox")
			q.do(t, "post 200")
			lost := p.overflowed(t, 200)

			all := reading(t, tracer.Network)
			assert.Zero(t, knownDrops(t, all[neighbor.id]))
			if receiver.v2 || c.v1Knows {
				assert.Equal(t, lost, knownDrops(t, all[receiver.id]))
			} else {
				assert.Zero(t, knownDrops(t, all[receiver.id]))
			}

			inPod := dropsOf(t, all[receiver.id], DropBufferFull) + dropsOf(t, all[neighbor.id], DropBufferFull)
			ofNode := dropsOf(t, all[NodeGroup], DropBufferFull) - dropsOf(t, before[NodeGroup], DropBufferFull)
			assert.LessOrEqual(t, inPod, lost, "each datagram counts once")
			assert.GreaterOrEqual(t, inPod+ofNode, lost, "no datagram is missing")

			tracer.Forget(receiver.id, neighbor.id)
			all = reading(t, tracer.Network)
			assert.Zero(t, all[receiver.id].GuessedDrops)
			assert.Zero(t, all[neighbor.id].GuessedDrops)
		})
	}
}

func TestDroppedDatagramsOverIPv6(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	if _, err := os.Stat("/proc/net/udp6"); err != nil || dropArguments(examine("/proc")) < 3 {
		t.Skip("this kernel has no IPv6, or may not report its full receive buffers")
	}
	g := newGroup(t)
	p := g.startAlone(t)

	p.do(t, "exchange 1") // On cgroup v1, this tells the probe which cgroup owns the namespace.
	p.do(t, "flood6 200")

	require.Eventually(t, func() bool {
		counters, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/snmp6", p.pid))
		return err == nil && regexp.MustCompile(`Udp6RcvbufErrors\s+19[89]\b`).Match(counters)
	}, time.Minute, 10*time.Millisecond)

	n := reading(t, tracer.Network)[g.id]
	assert.InDelta(t, 200, dropsOf(t, n, DropBufferFull), float64(2+runtime.NumCPU()), "the buffer holds two, and each CPU can defer one")
	if dropArguments(examine("/proc")) >= 4 { // Before Linux 6.5, no tracepoint has the socket.
		assert.Equal(t, g.v2, knownDrops(t, n) > 0)
	}
}

func TestOverflowsTellTheTimesOfDrops(t *testing.T) {
	tracer := attachAll(t, Config{}, ProbeNetwork)
	g := newGroup(t)
	p := g.startAlone(t)
	p.do(t, "twin")
	p.do(t, "mailbox")

	var sent, lostBefore uint64
	for _, burst := range []uint64{100, 30} {
		began := monotonic() &^ dropsMask
		p.do(t, "post %d", burst)
		sent += burst
		lost := p.overflowed(t, sent)
		ended := monotonic()
		time.Sleep(2 << sliceBits)

		var drops uint64
		for _, o := range reading(t, tracer.Overflows)[g.id] {
			drops += o.Drops
			assert.True(t, began <= o.At && o.At <= ended, "%s is not between %s and %s", o.At, began, ended)
		}
		assert.Equal(t, lost-lostBefore, drops)
		assert.Empty(t, reading(t, tracer.Overflows)[g.id], "each slice is returned once")
		lostBefore = lost
	}

	coll := tracer.probes[0].coll
	_, err := new(overflowReader).read(coll, monotonic()+2*keepOverflowsFor)
	require.NoError(t, err)
	assert.ErrorIs(t, coll.Maps[networkMapOverflows].Lookup(g.id, new(networkOverflowRing)), ebpf.ErrKeyNotExist, "a quiet cgroup frees its entry")
	checkNothingIsLost(t, tracer)
}
