package whisper

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func withNetwork(n sampler.Network) []sampler.Container {
	c := cart()
	c.Network = &n
	return []sampler.Container{c}
}

// dropped returns n drops for one reason.
func dropped(reason string, n uint64) (drops [bpf.DropReasonCount]uint64) {
	reasons := bpf.DropReasons()
	drops[slices.Index(reasons[:], reason)] = n
	return drops
}

func TestNetwork(t *testing.T) {
	// steady generates the same traffic every second, with failures only until the given second.
	steady := func(until int, per bpf.Network) func(int) []sampler.Container {
		return func(s int) []sampler.Container {
			bad, all := uint64(min(s, until)), uint64(s)
			n := sampler.Network{HasOverflows: true, Network: bpf.Network{
				SegmentsSent: all * per.SegmentsSent, SegmentsReceived: all * per.SegmentsReceived, Connections: all * per.Connections,
				Retransmits: bad * per.Retransmits, Refused: bad * per.Refused, AcceptOverflows: bad * per.AcceptOverflows,
			}}
			for i, d := range per.Drops {
				n.Drops[i] = bad * d
			}
			return withNetwork(n)
		}
	}
	play(t, DefaultConfig(), []scenario{
		{"many retransmits that are a small share", 200, steady(1000, bpf.Network{SegmentsSent: 1_000_000, Retransmits: 1000}), nil},
		{"a share of them, once the window is long enough, and again after five minutes", 320,
			steady(1000, bpf.Network{SegmentsSent: 100, Retransmits: 6}), []string{"10s active", "5m10s active"}},
		{"a peer disappears", 300, steady(11, bpf.Network{SegmentsSent: 2, Retransmits: 1}), nil},
		{"few retransmits that recur", 260, func(s int) []sampler.Container {
			return withNetwork(sampler.Network{Network: bpf.Network{SegmentsSent: uint64(2 * s), Retransmits: uint64(s / 2)}})
		}, []string{"3m20s active"}},
		{"a third of three segments", 60, steady(3, bpf.Network{SegmentsSent: 1, Retransmits: 1}), nil},
		{"resolved when the window has few failures", 200, steady(20, bpf.Network{SegmentsSent: 100, Retransmits: 6}), []string{"10s active", "59s resolved"}},
		{"a full accept queue", 20, steady(1000, bpf.Network{SegmentsSent: 10, Connections: 5, AcceptOverflows: 5}), []string{"10s active"}},
		{"refusals", 70, steady(1000, bpf.Network{SegmentsSent: 10, Refused: 2}), []string{"1m1s active"}},
		{"refusals while a server starts", 200, steady(45, bpf.Network{SegmentsSent: 10, Refused: 2}), nil},
		{"drops of a container that sends no TCP", 20, steady(1000, bpf.Network{Drops: dropped("socket_rcvbuff", 2)}), []string{"10s active"}},
		{"drops, a few of many", 60, steady(1000, bpf.Network{SegmentsSent: 100, SegmentsReceived: 100, Drops: dropped("socket_rcvbuff", 2)}), nil},
		{"drops that are no loss", 60, steady(1000, bpf.Network{Drops: dropped(bpf.DropNoSocket, 100)}), nil},
		{"it gets worse", 120, func(s int) []sampler.Container {
			return withNetwork(sampler.Network{Network: bpf.Network{SegmentsSent: uint64(100 * s), Retransmits: uint64(10*s + 90*max(0, s-60))}})
		}, []string{"10s active", "1m10s active"}},
		{"gone", 40, until(15, steady(1000, bpf.Network{SegmentsSent: 100, Retransmits: 6})), []string{"10s active", "25s resolved"}},
		{"a restarted cgroup counts from zero again", 16, func(s int) []sampler.Container {
			return steady(1000, bpf.Network{SegmentsSent: 100, Retransmits: 6})(s % 8)
		}, nil},
	})
}

func TestNetworkEvidenceCoversTheWindow(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Node = "node-1"
	_, events := observe(cfg, 11, func(s int) []sampler.Container {
		n := uint64(s)
		is := sampler.Network{HasOverflows: true, Network: bpf.Network{
			SegmentsSent: 1000 + 100*n, SegmentsReceived: 50 * n, Retransmits: 500 + 10*n, Connections: 3 * n,
			AcceptOverflows: 7 + n, Refused: 2 * n, ResetsReceived: n, Drops: dropped("qdisc_drop", 4+n),
		}}
		is.Drops[3] = 9
		return withNetwork(is)
	})
	require.Len(t, events, 1)
	b, err := json.Marshal(events[0])
	require.NoError(t, err)
	assert.JSONEq(t, `{"type":"network_issue","pod_name":"cart-1","namespace":"shop","container_name":"cart","pod_uid":"uid-1","node_name":"node-1",
		"timestamp":"2027-01-15T08:00:10Z","period_seconds":10,"segments_sent":1000,"segments_received":500,"tcp_retransmits":100,
		"connections":30,"accept_queue_overflows":10,"connections_refused":20,"resets_received":10,"drops":10,"drop_reasons":{"qdisc_drop":10}}`, string(b))
}
