package sampler

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// This file decides whose drops count if the probe has only guessed their owner from the network namespace. That is
// how the probe finds the owner of most UDP sockets on cgroup v1.

type dropCounts = [bpf.DropReasonCount]uint64

// guessedDrops holds cumulative counts of a group. Of all guessed drops, the rejected drops count for the node.
type guessedDrops struct{ all, rejected dropCounts }

// rejectGuesses moves a group's guessed drops to the node, unless the group had its network namespace to itself.
func (s *Sampler) rejectGuesses(st *state, n *bpf.Network) {
	if n.GuessedDrops == (dropCounts{}) {
		return
	}
	if st.guessed == nil {
		st.guessed = &guessedDrops{}
	}

	g := st.guessed
	isShared := st.sharesNetwork()
	for reason, count := range n.GuessedDrops {
		if isShared && count > g.all[reason] {
			g.rejected[reason] += count - g.all[reason]
			s.rejectedDrops[reason] += count - g.all[reason]
		}

		n.Drops[reason] -= min(g.rejected[reason], count)
		n.GuessedDrops[reason] -= min(g.rejected[reason], count)
		g.all[reason] = count
	}
}

// sharesNetwork reports whether a group is known to share its network namespace. The pause container has no sockets.
func (st *state) sharesNetwork() bool {
	isSibling := func(m *state) bool { return m != st && m.shown }
	hasSibling := st.pod != nil && slices.ContainsFunc(st.pod.members, isSibling)

	return hasSibling || st.out.Group.Kind == cgroup.KindService
}

// nodeNetwork returns the counts that belong to no group.
func (s *Sampler) nodeNetwork() Network {
	n := s.node
	for reason, count := range s.rejectedDrops {
		n.Drops[reason] += count
	}
	return n
}

// markMissedDatagrams sets Container.MayMissDatagrams.
func (s *Sampler) markMissedDatagrams() {
	node := s.nodeNetwork()
	if dropped := node.DroppedDatagrams(); dropped > s.unownedDatagrams {
		s.unownedDatagrams = dropped
		s.unownedDatagramAt = s.elapsed
	}

	hasUnownedDrops := s.unownedDatagrams > 0 && s.elapsed-s.unownedDatagramAt < delay.Window
	for _, st := range s.groups {
		st.out.MayMissDatagrams = hasUnownedDrops && !st.getsItsDrops()
	}
}

// getsItsDrops reports whether the probe is known to find the owner of a group's UDP sockets. After a restart, the
// probe takes the earlier container for another user of the network namespace.
func (st *state) getsItsDrops() bool {
	n := st.out.Network
	if n == nil {
		return false
	}

	isOnlyKnownUser := n.Connections > 0 && !st.sharesNetwork() && st.out.Restart == nil
	return isOnlyKnownUser || n.DroppedDatagrams() > 0
}
