package view

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// networkSection returns the section with the container's network counters. It shows failures, such as
// retransmits, next to the total traffic.
func networkSection(c *sampler.Container) section {
	s := section{Title: "Network", Note: "for the container's own sockets, since the exporter attached"}
	n := c.Network
	if n == nil {
		return s
	}

	add := func(name string, count uint64, from string) {
		s.add(name, fmt.Sprint(count), from)
	}

	percentOf := func(bad, all uint64) string {
		if all == 0 {
			return ""
		}
		return fmt.Sprintf("%.1f%% ", 100*float64(bad)/float64(all))
	}

	add("TCP segments sent", n.SegmentsSent, "the sockets' counters; retransmits included")
	add("TCP segments received", n.SegmentsReceived, "the sockets' counters")
	add("segments retransmitted", n.Retransmits, percentOf(n.Retransmits, n.SegmentsSent)+"of those sent; BPF, tcp_retransmit_skb")
	add("connections established", n.Connections, "BPF, inet_sock_set_state")
	if n.HasOverflows {
		add("rejected by a full accept queue", n.AcceptOverflows, percentOf(n.AcceptOverflows, n.AcceptOverflows+n.Connections)+"of the connections; read from sk_drops of the container's listening sockets")
	}

	add("connection attempts refused", n.Refused, percentOf(n.Refused, n.Refused+n.Connections)+"of the connections; BPF, tcp_receive_reset")
	add("connections reset by the peer", n.ResetsReceived, "BPF, tcp_receive_reset")
	add("resets sent", n.ResetsSent, "BPF, tcp_send_reset")
	for i, reason := range bpf.DropReasons() {
		if n.Drops[i] > 0 {
			add("packets dropped, "+reason, n.Drops[i], "BPF, kfree_skb; the reason comes from the kernel")
		}
	}

	return s
}
