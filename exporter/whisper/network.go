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

// A peer that disappears, such as a replaced pod, causes a few retransmits on each of its connections.
// Fewer than manyRetransmits in the window therefore count only after they have recurred for retransmitDelay.
const (
	manyRetransmits = 50
	retransmitDelay = 3 * time.Minute
)

// refusalDelay is how long refusals must recur before they count. Probes, health checks and clients that
// retry are refused whenever a server starts or is replaced.
const refusalDelay = time.Minute

// networkFollower reports a container whose network traffic fails. It uses the share of traffic
// that fails, never the failure count alone.
type networkFollower struct {
	trail trail[traffic]
	// retransmitsSince is since when the window has had minFailures retransmits, or zero.
	retransmitsSince time.Time

	refused       uint64    // the count in the latest sample
	refusalsSince time.Time // since when the window has had refusals, or zero
	lastRefusalAt time.Time
}

type traffic struct{ *sampler.Network }

// read records the network counters, and returns the share of recent traffic that failed.
func (f *networkFollower) read(now time.Time, c *sampler.Container, was *condition) (result reading) {
	if c == nil || c.Network == nil || c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return result
	}

	f.trail.add(now, traffic{c.Network})
	increase, span := f.recentIncrease()

	trackSince(&f.retransmitsSince, increase.Retransmits >= minFailures, now)
	mayBeLostPeer := increase.Retransmits < manyRetransmits && now.Sub(f.retransmitsSince) < retransmitDelay
	if mayBeLostPeer && !was.active {
		increase.Retransmits = 0
	}

	f.trackRefusals(now, c.Network.Refused, increase.Refused)
	mayBeStartingPeer := f.lastRefusalAt.Sub(f.refusalsSince) < refusalDelay
	if mayBeStartingPeer && !was.active {
		increase.Refused = 0
	}

	if span >= minTrailSpan {
		result.share = worstFailureShare(&increase)
	}
	return result
}

func (f *networkFollower) trackRefusals(now time.Time, total, inWindow uint64) {
	trackSince(&f.refusalsSince, inWindow > 0, now)
	if total != f.refused {
		f.lastRefusalAt = now
	}
	f.refused = total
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
