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

// networkFollower reports a container whose network traffic fails. It uses the share of traffic
// that fails, never the failure count alone.
type networkFollower struct{ trail trail[traffic] }

type traffic struct{ *sampler.Network }

// read records the network counters, and returns the share of recent traffic that failed.
func (f *networkFollower) read(now time.Time, c *sampler.Container, _ *condition) (result reading) {
	if c == nil || c.Network == nil || c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return result
	}

	f.trail.add(now, traffic{c.Network})
	if increase, span := f.recentIncrease(); span >= minTrailSpan {
		result.share = worstFailureShare(&increase)
	}
	return result
}

// follows reports whether t can be a later sample of the same container as last.
func (t traffic) follows(last traffic) bool {
	_, sameContainer := t.Since(*last.Network)
	return sameContainer
}

// recentIncrease returns the increase of the counters over the recent samples, and the time span of
// those samples.
func (f *networkFollower) recentIncrease() (n sampler.Network, span time.Duration) {
	first, last, span := f.trail.firstAndLast()
	n, _ = last.Since(*first.Network)
	return n, span
}

// worstFailureShare returns the highest of four failure shares: retransmitted segments, connections
// dropped by a full accept queue, refused connection attempts, and dropped packets.
func worstFailureShare(n *sampler.Network) float64 {
	drops := n.Losses()
	return max(
		failureShare(n.Retransmits, n.SegmentsSent),
		failureShare(n.AcceptOverflows, n.AcceptOverflows+n.Connections),
		failureShare(n.Refused, n.Refused+n.Connections),
		failureShare(drops, drops+n.SegmentsSent+n.SegmentsReceived),
	)
}

// failureShare returns the share of failures in a total. It returns 0 if there are fewer than
// minFailures failures.
func failureShare(n, all uint64) float64 {
	if n < minFailures || all == 0 {
		return 0
	}
	return min(float64(n)/float64(all), 1)
}

func (f *networkFollower) event(head event.Head, _ *sampler.Container) event.Event {
	n, span := f.recentIncrease()
	drops := n.Losses()
	out := event.NetworkIssue{
		Head:               head,
		SegmentsSent:       &n.SegmentsSent,
		SegmentsReceived:   &n.SegmentsReceived,
		TCPRetransmits:     &n.Retransmits,
		Connections:        &n.Connections,
		ConnectionsRefused: &n.Refused,
		ResetsReceived:     &n.ResetsReceived,
		Drops:              &drops,
	}

	if n.HasOverflows {
		out.AcceptQueueOverflows = &n.AcceptOverflows
	}

	out.PeriodSeconds = positiveOrNil(span.Seconds())
	out.DropReasons = n.LossesByReason()
	return out
}
