package collector

import (
	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func newNetwork(m *families) update {
	segments := m.perContainer(counter, "network_tcp_segments_total",
		"TCP segments that the container's sockets sent (retransmits included) or received on established connections, from the sockets' own counters. A packet that the device splits (GSO) counts as the resulting number of segments (BPF).", "direction")
	retransmits := m.perContainer(counter, "network_tcp_retransmits_total",
		"TCP segments that the container's sockets retransmitted, including SYN and SYN-ACK. This is the kernel's RetransSegs, counted per container, without early tail loss probes and repeats of an acknowledged SYN-ACK (BPF).")
	connections := m.perContainer(counter, "network_tcp_connections_total",
		"Established TCP connections of the container, incoming and outgoing (BPF).")
	overflows := m.perContainer(counter, "network_accept_queue_overflows_total",
		"Connections dropped by the container's listening sockets because the accept queue was full. This is the kernel's ListenOverflows, counted per container (BPF).")
	resets := m.perContainer(counter, "network_tcp_resets_total",
		"TCP resets of the container's sockets (BPF). kind=received counts resets received on a connection, kind=sent counts resets that the container sent, and kind=refused counts its connection attempts that were refused, unless the server listens on the other address of localhost. Absent until the first reset.", "kind")
	drops := m.perContainer(counter, "network_drops_total",
		"Packets of the container that the kernel dropped, by the kernel's reason (BPF, kfree_skb; enum skb_drop_reason). Kernels before 5.17 report not_specified, which is not always a loss, unless a UDP socket rejects the packet. The reason other does not count as a loss either. Each reason is absent until its first drop.", "reason")
	nodeEvents := m.perNode(counter, "node_network_events_total",
		"Network events that can't be attributed to a container (BPF). Either the event's socket is in the root cgroup, or the event has no socket and several cgroups share its network namespace.", "event")
	nodeDrops := m.perNode(counter, "node_network_drops_total",
		"Packets that the kernel dropped and that can't be attributed to a container, by the kernel's reason (BPF, kfree_skb). Each reason is absent until its first drop.", "reason")

	return func(out *Exposition) {
		reasons := bpf.DropReasons()
		for _, c := range out.Containers {
			n := c.Network
			if n == nil {
				continue
			}

			out.addFor(c, segments, float64(n.SegmentsSent), "sent")
			out.addFor(c, segments, float64(n.SegmentsReceived), "received")
			out.addFor(c, retransmits, float64(n.Retransmits))
			out.addFor(c, connections, float64(n.Connections))
			if n.HasOverflows {
				out.addFor(c, overflows, float64(n.AcceptOverflows))
			}

			for _, r := range resetsOf(n) {
				if r.count > 0 {
					out.addFor(c, resets, float64(r.count), r.kind)
				}
			}

			for i, count := range n.Drops {
				if count > 0 {
					out.addFor(c, drops, float64(count), reasons[i])
				}
			}
		}

		n := out.Snapshot.NodeNetwork
		if n == nil {
			return
		}

		out.addForNode(nodeEvents, float64(n.SegmentsSent), "segment_sent")
		out.addForNode(nodeEvents, float64(n.SegmentsReceived), "segment_received")
		out.addForNode(nodeEvents, float64(n.Retransmits), "retransmit")
		out.addForNode(nodeEvents, float64(n.Connections), "connection")
		if n.HasOverflows {
			out.addForNode(nodeEvents, float64(n.AcceptOverflows), "accept_queue_overflow")
		}

		for _, r := range resetsOf(n) {
			out.addForNode(nodeEvents, float64(r.count), "reset_"+r.kind)
		}

		for i, count := range n.Drops {
			if count > 0 {
				out.addForNode(nodeDrops, float64(count), reasons[i])
			}
		}
	}
}

type reset struct {
	kind  string
	count uint64
}

func resetsOf(n *sampler.Network) []reset {
	return []reset{{"received", n.ResetsReceived}, {"sent", n.ResetsSent}, {"refused", n.Refused}}
}
