package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

const siblingID = 102

// startPod starts the container web and the pause container.
func startPod() sampling {
	s := startReceiver(20)
	s.m.podUIDs["uid-1"] = pods.Container{Namespace: "shop", Pod: "web-0", PodUID: "uid-1"}
	s.m.inPod(103, "uid-1", "pause")
	s.next()
	return s
}

func (s sampling) startSibling() {
	s.m.containers["c2"] = pods.Container{Namespace: "shop", Pod: "web-0", PodUID: "uid-1", Container: "proxy"}
	s.m.inPod(siblingID, "uid-1", "c2")
	s.next()
}

func TestGuessedDropsCountOnlyForAPodsOnlyContainer(t *testing.T) {
	for _, reason := range []string{bpf.DropBufferFull, "netfilter_drop"} {
		s := startPod()
		check := func(ofContainer, ofNode uint64, why string) {
			t.Helper()
			snap := s.after(2)
			assert.Equal(t, ofContainer, find(t, snap, "web").Network.LossesByReason()[reason], why)
			assert.Equal(t, ofNode, snap.NodeNetwork.LossesByReason()[reason], why)
		}

		s.m.drop(serverID, reason, 100, 100)
		check(100, 0, "alone")

		s.startSibling()
		s.m.drop(serverID, reason, 40, 40)
		check(100, 40, "a guess beside a sidecar")

		s.m.drop(serverID, reason, 7, 0)
		check(107, 40, "a known socket beside a sidecar")
	}
}

func TestUnownedDatagramsMakeAZeroUnknown(t *testing.T) {
	for name, c := range map[string]struct {
		hasSibling, usesTCP bool
		own, unowned        uint64
		mayMiss             bool
	}{
		"every drop has an owner":         {hasSibling: true},
		"the only container uses TCP":     {usesTCP: true, unowned: 50},
		"the container has no TCP socket": {unowned: 50, mayMiss: true},
		"a sidecar":                       {hasSibling: true, usesTCP: true, unowned: 50, mayMiss: true},
		"the container's socket is known": {hasSibling: true, own: 5, unowned: 50},
	} {
		s := startPod()
		if c.hasSibling {
			s.startSibling()
		}
		if c.usesTCP {
			s.m.network = map[uint64]bpf.Network{serverID: {Connections: 1}}
		}
		s.m.drop(serverID, bpf.DropBufferFull, c.own, 0)
		s.m.drop(bpf.NodeGroup, bpf.DropBufferFull, c.unowned, 0)

		assert.Equal(t, c.mayMiss, find(t, s.after(2), "web").MayMissDatagrams, name)
		assert.False(t, find(t, s.after(int(5*time.Minute/time.Second)), "web").MayMissDatagrams, name)
	}
}
