package bpf

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"

	"github.com/cilium/ebpf"
)

const (
	// foundAll is FOUND_ALL in headers/sockets.h. A higher result of find_sockets means that the search failed.
	foundAll = 2
	// maxSearchRuns ends a search that goes in circles. It is enough for eight million sockets and buckets.
	maxSearchRuns = 1 << 16
	// readBatch is BATCH in network.bpf.c.
	readBatch = 128
	// nodeConnections is enough for a usual ingress or mesh node. The map then takes 6 MiB.
	nodeConnections = 1 << 16
)

// connectionSlots returns the size of the map of connections for a value of Config.MaxConnections. This map
// needs more room than the map of ProbeRequests, because it holds all of the node's connections.
func connectionSlots(maxConnections int) int {
	if maxConnections < DefaultMaxConnections { // the user wants to save memory
		return maxConnections
	}
	return max(maxConnections, nodeConnections)
}

// fastSlots returns the size of the array in front of a map of connections that has the given size.
func fastSlots(mapSlots uint32) uint32 { return (mapSlots + 3) / 4 }

// perPacketPrograms returns the programs that count the segments of untracked connections.
func perPacketPrograms() []string { return []string{networkProgNetDevQueue, networkProgTcpProbe} }

// connections reads the segment counters of open TCP connections (see headers/connections.h). If some
// connections can't be tracked, it attaches programs that count the segments of those connections per packet.
type connections struct {
	noParts
	probe *probe
	log   *slog.Logger

	mu              sync.Mutex
	totals          map[uint64]*[2]growing // sent and received segments, by owner
	addresses       []uint64               // a buffer that each read reuses
	perPacket       []io.Closer
	perPacketReason string
	forever         bool   // the per-packet programs stay attached
	untracked       uint32 // the value of the variable untracked before the last search
	sparse          sparseMode
}

// growing extends a count modulo 2^32 to a total that never decreases. A reading is too low if a
// connection is closed during the read. The next reading is then correct again.
type growing struct {
	last      uint32
	sum, most int64
}

func (g *growing) update(now uint32) uint64 {
	g.sum += int64(int32(now - g.last))
	g.last, g.most = now, max(g.most, g.sum)
	return uint64(g.most)
}

// begin finds the connections and listeners that predate the probe.
func (c *connections) begin() error {
	c.totals = make(map[uint64]*[2]growing)
	if c.probe.coll.Programs[networkProgFindSockets] == nil {
		c.forever = true
		return c.countPerPacket("the kernel cannot run the program that reads the sockets' counters")
	}
	if err := c.probe.coll.Variables[networkVarTracking].Set(uint32(1)); err != nil {
		return err
	}
	return c.search()
}

// renew finds the connections that were opened while the probe was paused.
func (c *connections) renew() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.forever {
		return nil
	}
	if err := c.hookStateChanges(); err != nil {
		return err
	}
	// A read removes the closed connections, which would hide new connections at the same addresses.
	if _, err := c.read(); err != nil {
		return err
	}
	return c.search()
}

// search tracks all open connections, and counts per packet only if that fails.
func (c *connections) search() error {
	coll := c.probe.coll
	if err := errors.Join(coll.Variables[networkVarUntracked].Get(&c.untracked), coll.Variables[networkVarSearch].Set(networkSearch{})); err != nil {
		return err
	}
	// A full map loses nothing during the search, because the connections that find no room are counted
	// per packet from now on.
	if err := coll.Variables[networkVarPerPacket].Set(uint32(1)); err != nil {
		return err
	}
	var state uint32
	for runs := 0; state < foundAll && runs < maxSearchRuns; runs++ {
		var err error
		if state, err = coll.Programs[networkProgFindSockets].Run(&ebpf.RunOptions{}); err != nil {
			return fmt.Errorf("finding open sockets: %w", err)
		}
	}
	if state != foundAll {
		c.forever = true
		return c.countPerPacket("the sockets that predate the exporter cannot be found on this kernel")
	}
	overflowed, err := c.overflowed()
	if err != nil || overflowed {
		return errors.Join(err, c.countPerPacket(c.describeFullMap()))
	}
	return errors.Join(c.close(), coll.Variables[networkVarPerPacket].Set(uint32(0)))
}

func (c *connections) describeFullMap() string {
	slots := c.probe.coll.Maps[networkMapConnections].MaxEntries()
	return fmt.Sprintf("the node has too many open connections for %d map slots (--requests.max-connections)", slots)
}

// overflowed reports whether a connection has found no room since the last search began.
func (c *connections) overflowed() (bool, error) {
	var untracked uint32
	err := c.probe.coll.Variables[networkVarUntracked].Get(&untracked)
	return untracked != c.untracked, err
}

func (c *connections) countPerPacket(reason string) error {
	if c.perPacket != nil {
		return nil
	}
	c.perPacketReason = reason
	c.log.Warn("Counting TCP segments per packet, which costs more CPU time", "reason", reason)
	for _, name := range perPacketPrograms() {
		l, err := attach(c.probe.coll, name, c.probe.specs[name])
		if err != nil {
			return errors.Join(fmt.Errorf("attaching %s: %w", name, err), c.close())
		}
		c.perPacket = append(c.perPacket, l)
	}
	return c.probe.coll.Variables[networkVarPerPacket].Set(uint32(1))
}

// close detaches the per-packet programs.
func (c *connections) close() (err error) {
	for _, l := range c.perPacket {
		err = errors.Join(err, l.Close())
	}
	c.perPacket = nil
	return err
}

// adapt attaches the per-packet programs shortly before the map is full, so that no segment is
// missed. It detaches them when the map has enough room again.
func (c *connections) adapt(open int) error {
	room := int(c.probe.coll.Maps[networkMapConnections].MaxEntries())
	overflowed, err := c.overflowed()
	switch {
	case err != nil, c.forever:
		return err
	case c.perPacket == nil && (overflowed || 10*open > 9*room):
		return c.countPerPacket(c.describeFullMap())
	case c.perPacket != nil && 10*open < 7*room:
		return c.search()
	}
	return nil
}

// addSegments takes counts that include the segments of closed connections, and adds the segments of
// the open connections. The counts must have been read before the call.
func (c *connections) addSegments(all map[uint64]Network) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	open, err := c.read()
	if err != nil {
		return err
	}
	for id, n := range all {
		total := c.totals[id]
		if total == nil {
			total = new([2]growing)
			c.totals[id] = total
		}
		n.SegmentsSent = total[0].update(uint32(n.SegmentsSent) + open[id].Sent)
		n.SegmentsReceived = total[1].update(uint32(n.SegmentsReceived) + open[id].Received)
		all[id] = n
	}
	return c.adapt(len(c.addresses))
}

// listSockets fills c.addresses with the sockets of the tracked connections.
func (c *connections) listSockets() error {
	coll := c.probe.coll
	c.addresses = c.addresses[:0]
	err := readArray(c.probe.indexes, coll.Maps[networkMapSlots], func(slots []networkSlot) {
		for i := range slots {
			if socket := slots[i].Socket; socket != 0 {
				c.addresses = append(c.addresses, socket)
			}
		}
	})
	if err != nil || untouched(coll, networkMapConnections) {
		return err
	}

	m := coll.Maps[networkMapConnections]
	return readBatches(m, m.BatchLookup, 8*usual, 1, func(addresses []uint64, _ []networkConnection) bool {
		c.addresses = append(c.addresses, addresses...)
		return true
	})
}

// read returns the segments of the open connections, by owner.
func (c *connections) read() (map[uint64]networkSegments, error) {
	coll := c.probe.coll
	if err := c.listSockets(); err != nil {
		return nil, err
	}
	slices.Sort(c.addresses)
	c.addresses = slices.Compact(c.addresses) // a bucket can be read twice
	open := make(map[uint64]networkSegments)
	var addresses [readBatch]uint64
	var readings [readBatch]networkSegments
	for some := range slices.Chunk(c.addresses, readBatch) {
		clear(addresses[copy(addresses[:], some):])
		if err := coll.Variables[networkVarAddresses].Set(&addresses); err != nil {
			return nil, err
		}
		if _, err := coll.Programs[networkProgReadConnections].Run(&ebpf.RunOptions{}); err != nil {
			return nil, err
		}
		if err := coll.Variables[networkVarReadings].Get(&readings); err != nil {
			return nil, err
		}
		for _, r := range readings[:len(some)] {
			sum := open[r.Owner]
			open[r.Owner] = networkSegments{Sent: sum.Sent + r.Sent, Received: sum.Received + r.Received}
		}
	}
	return open, nil
}

func (c *connections) forget(id uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.totals, id)
	delete(c.sparse.counts, id)
}
