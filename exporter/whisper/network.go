package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// minFailures is how many failures the window must contain before their share is considered. One
// failure in three segments is 33%, but is not significant.
const minFailures = 10

// failing reports a container whose network traffic fails. It uses the share of traffic that fails,
// never the failure count alone.
type failing struct{ trail trail[traffic] }

type traffic struct{ *sampler.Network }

func (f *failing) read(now time.Time, c *sampler.Container, _ *condition) (is reading) {
	if c == nil || c.Network == nil || c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return is
	}
	f.trail.add(now, traffic{c.Network})
	if n, took := f.window(); took >= shortest {
		is.share = worst(&n)
	}
	return is
}

func (t traffic) follows(last traffic) bool {
	_, same := t.Since(*last.Network)
	return same
}

// window returns the increase of the counters over the recent samples, and the time span of those
// samples.
func (f *failing) window() (n sampler.Network, took time.Duration) {
	first, last, took := f.trail.ends()
	n, _ = last.Since(*first.Network)
	return n, took
}

// worst returns the highest of four failure shares: retransmitted segments, connections dropped by
// a full accept queue, refused connection attempts, and dropped packets.
func worst(n *sampler.Network) float64 {
	drops := n.Losses()
	return max(
		failures(n.Retransmits, n.SegmentsSent),
		failures(n.AcceptOverflows, n.AcceptOverflows+n.Connections),
		failures(n.Refused, n.Refused+n.Connections),
		failures(drops, drops+n.SegmentsSent+n.SegmentsReceived),
	)
}

// failures returns the share of failures in a total. It returns 0 if there are fewer than
// minFailures failures.
func failures(n, all uint64) float64 {
	if n < minFailures || all == 0 {
		return 0
	}
	return min(float64(n)/float64(all), 1)
}

func (f *failing) event(head event.Head, _ *sampler.Container) event.Event {
	n, took := f.window()
	drops := n.Losses()
	out := event.NetworkIssue{
		Head: head, SegmentsSent: &n.SegmentsSent, SegmentsReceived: &n.SegmentsReceived, TCPRetransmits: &n.Retransmits,
		Connections: &n.Connections, ConnectionsRefused: &n.Refused, ResetsReceived: &n.ResetsReceived, Drops: &drops,
	}
	if n.HasOverflows {
		out.AcceptQueueOverflows = &n.AcceptOverflows
	}
	out.PeriodSeconds = positive(took.Seconds())
	out.DropReasons = n.LossesByReason()
	return out
}
