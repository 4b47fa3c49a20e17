package sampler

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// Network holds the packet counts of a group's sockets.
type Network struct {
	bpf.Network
	// HasOverflows reports whether AcceptOverflows was measured.
	HasOverflows bool
}

// splitNodeCounts reads the network counters. It stores the counters that belong to no cgroup in
// s.node, and returns the rest.
func (s *Sampler) splitNodeCounts() (map[uint64]bpf.Network, error) {
	raw, err := s.Tracer.Network()
	if node, ok := raw[bpf.NodeGroup]; ok {
		s.node.Network = node
		delete(raw, bpf.NodeGroup)
	}
	s.node.HasOverflows = s.Tracer.OverflowsCounted()
	return raw, err
}

// readOverflows gives each group the times at which it and its nested cgroups have dropped datagrams.
func (s *Sampler) readOverflows() {
	for _, st := range s.groups {
		st.overflows = nil
	}

	all, err := s.Tracer.Overflows()
	if !s.checkProbeRead(readerOf(bpf.ProbeNetwork), err) {
		return
	}

	for id, overflows := range all {
		if st := s.ownerOf(id); st != nil {
			st.overflows = append(st.overflows, overflows...)
		}
	}
}

func (s *Sampler) joinNetwork(st *state) {
	total := fromCounters[bpf.Network](s.totalOf(s.network, st.out.Group.ID))
	if total == nil {
		st.out.Network = nil
		return
	}

	n := Network{*total, s.node.HasOverflows}
	s.rejectGuesses(st, &n.Network)
	st.out.Network = reuseIfEqual(st.out.Network, n)
}

// Since returns the growth of the counters since an earlier reading. It returns false if a counter has
// decreased, because the earlier reading then belongs to another container.
func (n Network) Since(earlier Network) (Network, bool) {
	sameContainer := n.HasOverflows == earlier.HasOverflows
	before := asCounters(&earlier.Network)
	counters := asCounters(&n.Network) // shares n's memory, so the loop turns n into the growth
	for i := range counters {
		sameContainer = sameContainer && counters[i] >= before[i]
		counters[i] -= min(before[i], counters[i])
	}
	return n, sameContainer
}

// HarmlessDrops is the index of the last of the leading reasons in bpf.DropReasons, which do not count
// as packet loss. A packet that was dropped without a reason has often been processed. A packet to a port
// without a listener is the sender's mistake. A packet that the socket's own filter rejected is
// unwanted.
const HarmlessDrops = 2

// LossesByReason returns the drops that count as packet loss, or nil if there are none. An unknown
// reason does not count, because kernels keep adding reasons for harmless drops.
func (n *Network) LossesByReason() map[string]uint64 {
	var losses map[string]uint64
	for i, reason := range bpf.DropReasons() {
		isHarmless := i <= HarmlessDrops // the harmless reasons come first
		if isHarmless || reason == bpf.DropOther || n.Drops[i] == 0 {
			continue
		}
		if losses == nil {
			losses = make(map[string]uint64)
		}
		losses[reason] = n.Drops[i]
	}

	return losses
}

// DroppedDatagrams returns the number of datagrams that a full receive buffer has dropped.
func (n *Network) DroppedDatagrams() uint64 {
	reasons := bpf.DropReasons()
	return n.Drops[slices.Index(reasons[:], bpf.DropBufferFull)]
}

// Losses returns the number of drops that count as packet loss.
func (n *Network) Losses() (sum uint64) {
	for _, count := range n.LossesByReason() {
		sum += count
	}
	return sum
}
