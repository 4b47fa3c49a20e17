package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
)

// starvationDelay is how long the waits must stay high before they are reported. It is normal for a
// node to be busy for a minute while it starts a workload.
const starvationDelay = 5 * time.Minute

// starvationFollower reports a container whose threads wait for busy CPUs.
// Waits caused by the container's own limit do not count. If the waits caused by the limit
// dominate, the cause is throttling rather than starvation.
type starvationFollower struct {
	window     time.Duration
	throttling *sampler.Throttling
	// These fields are earlier copies of the container's counters. The older copy is one to two
	// windows old.
	baseline, nextBaseline waitCounters
	rotatedAt              time.Time

	// isHarmless is the verdict on the latest sample with long waits. sentHarmless is the verdict in the last event.
	isHarmless, sentHarmless bool

	stalls stallSeries
}

type waitCounters struct {
	groups   sampler.WaitGroups
	culprits []sampler.Culprit
}

// read returns the share of runnable time that the container waited for a busy CPU. The share is 0 if the
// waits are short, or if the container's own limit causes more waiting.
func (s *starvationFollower) read(now time.Time, c *sampler.Container, was *condition) (result reading) {
	if c == nil || c.Throttling == nil || c.Group.Kind == cgroup.KindPod || !c.Group.Gone.IsZero() {
		return result
	}

	s.throttling = c.Throttling
	s.rotateBaselines(now, c)

	t := c.Throttling
	mostlyThrottled := t.Waited < t.WaitedThrottled
	waitsNoticeably := t.Waited.Seconds() >= cause.MinWaitPerSecond*t.Window.Seconds()
	if waitsNoticeably && !mostlyThrottled {
		result.share = waitShare(t)
	}

	// The sampler judges only long waits, so a finding that is ending keeps its verdict.
	if waitsNoticeably && t.Waited >= t.Used {
		s.isHarmless = c.WaitIsHarmless
	}
	result.forceEvent = was.active && s.isHarmless != s.sentHarmless

	stallsRecur := s.stalls.follow(now, c.Verdict)
	switch {
	case stallsRecur && c.Verdict.Has(event.HarmCPUWait):
		result.activeUntil = now.Add(holdTime)
	case stallsRecur: // No event is sent during a recovery, so the finding keeps the values of the last stall.
		result.share = 0
		result.recoveryTime = maxStallPause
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
	s.sentHarmless = s.isHarmless

	out := event.CPUStarvation{
		Head:                head,
		RunqueueWaitPercent: 100 * waitShare(s.throttling),
		PeriodSeconds:       &window,
		WaitIsHarmless:      oneIf(s.isHarmless),
		Contention:          waitsSinceBaseline,
	}
	if c.IsServer() {
		out.Server = new(uint64(1))
	}

	return out
}
