package sampler

import (
	"cmp"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// transports combines a container's TCP requests with its requests over Unix sockets and UDP.
//
// A TCP server is judged by its TCP requests alone. Its gossip, or the calls of a local agent, could otherwise
// displace its slowest requests, or cause its metrics to be withheld.
type transports struct {
	tcp, nonTCP, combined *bpf.Requests // totals as of the last sample

	tcpWindow   *latencyWindow
	isTCPServer bool
}

// combineTransports adds the requests over Unix sockets and UDP to Container.Requests, unless the container is a
// TCP server. measured is how long the probe has measured the container since the previous sample.
func (s *Sampler) combineTransports(st *state, traced bool, measured time.Duration) {
	nonTCP := fromCounters[bpf.Requests](s.totalOf(s.nonTCPRequests, st.out.Group.ID))
	if nonTCP == nil {
		return
	}

	r := &st.requests
	if r.transports == nil {
		none := new(bpf.Requests)
		tcp := cmp.Or(r.lastRaw, none)
		r.transports = &transports{tcp: tcp, nonTCP: none, combined: tcp, isTCPServer: st.out.IsServer()}
	}
	t := r.transports
	tcp := cmp.Or(st.out.Requests, t.tcp)

	if traced {
		t.addToTCPWindow(tcp, s.elapsed, measured)
		s.decideTCPServer(st)
	} else {
		t.tcpWindow = nil
	}

	t.combined = withGrowth(t.combined, t.tcp, tcp)
	if !t.isTCPServer {
		t.combined = withGrowth(t.combined, t.nonTCP, nonTCP)
	}
	t.tcp = tcp
	t.nonTCP = nonTCP
	st.out.Requests = t.combined
}

func (t *transports) addToTCPWindow(tcp *bpf.Requests, now, measured time.Duration) {
	if t.tcpWindow == nil {
		t.tcpWindow = &latencyWindow{began: now}
	}
	if measured > 0 {
		t.tcpWindow.requests.Add(servedBetween(t.tcp, tcp, measured))
		t.tcpWindow.kinds.add(kindsBetween(t.tcp, tcp))
	}
}

// decideTCPServer decides at the end of each slot whether the TCP requests alone make the container a server.
func (s *Sampler) decideTCPServer(st *state) {
	t := st.requests.transports
	w := t.tcpWindow
	if s.elapsed-w.began < delay.Step {
		return
	}
	w.closeSlot(s.elapsed, st, 0, s.throttledShareSince(st, w.began))

	tally, throttledShare := w.addUp()
	c := w.describeContainer(st)
	c.ThrottledShare = throttledShare
	c.WasHarmed = t.isTCPServer // The lower thresholds keep the decision from flapping.
	hasClients := tally.ServerRequests(c) != nil

	switch {
	case hasClients && !t.isTCPServer:
		t.isTCPServer = true

		// These windows contain the other requests too.
		st.requests.readings = nil
		st.latency = nil
	case !hasClients && len(w.slots) >= slotsToFindServer:
		t.isTCPServer = false
	}
}

// withGrowth returns a total plus the growth from before to now. It changes a copy, because Snapshots share totals.
func withGrowth(total, before, now *bpf.Requests) *bpf.Requests {
	if now == before { // Totals keep their pointer until they grow.
		return total
	}

	sum := *total
	sums := asCounters(&sum)
	old := asCounters(before)
	for i, n := range asCounters(now) {
		sums[i] += n - old[i]
	}
	return &sum
}
