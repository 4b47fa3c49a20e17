package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

const (
	// minWaitPerSecond is the minimum run-queue wait that counts as starvation, in seconds per second.
	minWaitPerSecond = 0.1
	// starvationDelay is how long the waits must stay high before they are reported. It is normal for a
	// node to be busy for a minute while it starts a workload.
	starvationDelay = 5 * time.Minute
)

// starvationFollower reports a container whose threads wait for CPUs that other workloads use.
// Waits caused by the container's own limit do not count. If the waits caused by the limit
// dominate, the cause is throttling rather than starvation.
type starvationFollower struct {
	window     time.Duration
	throttling *sampler.Throttling
	// These fields are earlier copies of the container's counters. The older copy is one to two
	// windows old.
	baseline, nextBaseline waitCounters
	rotatedAt              time.Time
}

type waitCounters struct {
	groups   sampler.WaitGroups
	culprits []sampler.Culprit
}

// read returns the share of runnable time that the container waited for a busy CPU. The share is 0 if the
// waits are short, or if the container's own limit causes more waiting.
func (s *starvationFollower) read(now time.Time, c *sampler.Container, _ *condition) (result reading) {
	if c == nil || c.Throttling == nil || c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return result
	}

	s.throttling = c.Throttling
	s.rotateBaselines(now, c)

	t := c.Throttling
	mostlyThrottled := t.Waited < t.WaitedThrottled
	waitsNoticeably := t.Waited.Seconds() >= minWaitPerSecond*t.Window.Seconds()
	if waitsNoticeably && !mostlyThrottled {
		result.share = waitShare(t)
	}

	return result
}

// rotateBaselines saves the cumulative wait counters once per window, and keeps two copies. An event subtracts
// the older copy to show what the container waited for in the last one to two windows.
func (s *starvationFollower) rotateBaselines(now time.Time, c *sampler.Container) {
	current := waitCounters{groups: c.WaitedForGroups, culprits: c.WaitedFor}
	switch {
	case s.rotatedAt.IsZero():
		s.baseline = current
		s.nextBaseline = current
		s.rotatedAt = now
	case now.Sub(s.rotatedAt) >= s.window:
		s.baseline = s.nextBaseline
		s.nextBaseline = current
		s.rotatedAt = now
	}
}

// waitShare returns the share of their runnable time that threads waited for a CPU.
func waitShare(t *sampler.Throttling) float64 {
	if t.Waited <= 0 {
		return 0
	}
	return t.Waited.Seconds() / (t.Waited + t.Used).Seconds()
}

func (s *starvationFollower) event(head event.Head, c *sampler.Container) event.Event {
	window := s.throttling.Window.Seconds()
	waitsSinceBaseline := c.Waiting(s.baseline.groups, s.baseline.culprits)

	out := event.CPUStarvation{
		Head:                head,
		RunqueueWaitPercent: 100 * waitShare(s.throttling),
		PeriodSeconds:       &window,
		Contention:          waitsSinceBaseline,
	}
	if c.Latency != nil {
		out.Server = new(uint64(1))
	}

	return out
}
