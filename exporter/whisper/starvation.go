package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

const (
	// minWaiting is the minimum run-queue wait that counts as starvation, in seconds per second.
	minWaiting = 0.1
	// starvationDelay is how long the waits must stay high before they are reported. It is normal for a
	// node to be busy for a minute while it starts a workload.
	starvationDelay = 5 * time.Minute
)

// starvationFollower reports a container whose threads wait for CPUs that other workloads use.
// Waits caused by the container's own limit do not count. If the waits caused by the limit
// dominate, the cause is throttling rather than starvation.
type starvationFollower struct {
	window time.Duration
	last   *sampler.Throttling
	// These fields are earlier copies of the container's counters. The older copy is one to two
	// windows old.
	older, newer waitCounters
	newerAt      time.Time
}

type waitCounters struct {
	groups   sampler.WaitGroups
	culprits []sampler.Culprit
}

func (s *starvationFollower) read(now time.Time, c *sampler.Container, _ *condition) (result reading) {
	if c == nil || c.Throttling == nil || c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return result
	}

	s.last = c.Throttling
	// Rotate two copies of the counters once per window. An event subtracts the older copy to show what the
	// container recently waited for.
	current := waitCounters{groups: c.WaitedForGroups, culprits: c.WaitedFor}
	switch {
	case s.newerAt.IsZero():
		s.older = current
		s.newer = current
		s.newerAt = now
	case now.Sub(s.newerAt) >= s.window:
		s.older = s.newer
		s.newer = current
		s.newerAt = now
	}

	t := c.Throttling
	mostlyThrottled := t.Waited < t.WaitedThrottled
	waitsNoticeably := t.Waited.Seconds() >= minWaiting*t.Window.Seconds()
	if waitsNoticeably && !mostlyThrottled {
		result.share = waitShare(t)
	}

	return result
}

// waitShare returns the share of their runnable time that threads waited for a CPU.
func waitShare(t *sampler.Throttling) float64 {
	if t.Waited <= 0 {
		return 0
	}
	return t.Waited.Seconds() / (t.Waited + t.Used).Seconds()
}

func (s *starvationFollower) event(head event.Head, c *sampler.Container) event.Event {
	window := s.last.Window.Seconds()
	return event.CPUStarvation{
		Head:                head,
		RunqueueWaitPercent: 100 * waitShare(s.last),
		PeriodSeconds:       &window,
		Contention:          c.Waiting(s.older.groups, s.older.culprits),
	}
}
