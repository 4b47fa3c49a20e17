package bpf

import (
	"errors"
	"maps"
	"slices"
	"time"
)

// The kernel calls the program on inet_sock_set_state five times for each socket, and these calls alone
// slow down a server with short connections. In the sparse mode, the probe uses tcp_destroy_sock instead,
// and searches for open connections and new listeners. On most nodes, the searches would cost more than
// they save, so the mode depends on the rate of new sockets.
const (
	sparseAbovePerSecond = 2000
	sparseBelowPerSecond = 500
	searchInterval       = 10 * time.Second
)

// sparseMode holds the counts at the start of an interval. In the sparse mode, each interval begins
// with a search.
type sparseMode struct {
	on     bool
	at     time.Time
	counts map[uint64]Network
}

// heldCounts returns the counts as of the last search, until the next search is due. Newer counts would
// have the failures of new connections without their traffic, and the share of failures would be too high.
func (c *connections) heldCounts(now time.Time) (counts map[uint64]Network, held bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !c.sparse.on || now.Sub(c.sparse.at) >= searchInterval {
		return nil, false
	}
	return maps.Clone(c.sparse.counts), true
}

// findUnseen counts the open connections that the sparse mode has not seen yet.
func (c *connections) findUnseen() error {
	c.mu.Lock()
	defer c.mu.Unlock()

	if !c.sparse.on {
		return nil
	}
	return c.search()
}

// chooseMode takes the current counts. At the end of an interval, it may begin or end the sparse mode.
func (c *connections) chooseMode(now time.Time, counts map[uint64]Network) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	passed := now.Sub(c.sparse.at)
	if passed < searchInterval || c.probe.coll.Programs[networkProgTcpDestroySock] == nil {
		return nil
	}
	perSecond := (sumConnections(counts) - sumConnections(c.sparse.counts)) / passed.Seconds()
	c.sparse.at = now
	c.sparse.counts = maps.Clone(counts)

	var privateTables uint32
	if err := c.probe.coll.Variables[networkVarPrivateTables].Get(&privateTables); err != nil {
		return err
	}
	searchFindsAll := c.perPacket == nil && privateTables == 0

	switch {
	case !c.sparse.on && searchFindsAll && perSecond > sparseAbovePerSecond:
		return c.replaceSocketHook(networkProgTcpDestroySock)
	case c.sparse.on && (!searchFindsAll || perSecond < sparseBelowPerSecond):
		return errors.Join(c.hookStateChanges(), c.search())
	}
	return nil
}

func sumConnections(counts map[uint64]Network) (sum float64) {
	for _, n := range counts {
		sum += float64(n.Connections)
	}
	return sum
}

// hookStateChanges ends the sparse mode. A search must follow.
func (c *connections) hookStateChanges() error {
	if !c.sparse.on {
		return nil
	}
	return c.replaceSocketHook(networkProgInetSockSetState)
}

// replaceSocketHook attaches one mode's program, and detaches the other's. While both are attached, the
// variable sparse_since lets only one of them count.
func (c *connections) replaceSocketHook(program string) error {
	p := c.probe
	next, err := attach(p.coll, program, p.specs[program])
	if err != nil {
		return err
	}

	sparse := program == networkProgTcpDestroySock
	var since uint64
	if sparse {
		since = uint64(monotonic().Microseconds())
	}
	if err := p.coll.Variables[networkVarSparseSince].Set(since); err != nil {
		return errors.Join(err, next.Close())
	}
	c.sparse.on = sparse

	i := slices.Index(p.hooks, networkProgInetSockSetState)
	previous := p.links[i]
	p.links[i] = next
	return previous.Close()
}
