package whisper

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

const (
	// securityGap is the shortest time between two events about one container. It keeps a process
	// that triggers many security events from flooding the operator.
	securityGap = 10 * time.Second
	// securityHold is how long a container must go without a security event before the condition is
	// reported as resolved.
	securityHold = 10 * time.Minute
)

// bySeverity returns the security events, the most severe first.
func bySeverity() [bpf.SecurityEvents]bpf.SecurityEvent {
	return [...]bpf.SecurityEvent{
		bpf.SecurityCorePattern, bpf.SecurityModuleLoad, bpf.SecurityReleaseAgent,
		bpf.SecurityBPF, bpf.SecurityExecOutsideImage, bpf.SecurityMount, bpf.SecurityPrivilegeGain, bpf.SecurityPtrace, bpf.SecuritySetns,
		bpf.SecurityClone, bpf.SecurityUnshare,
	}
}

// securityFollower reports a container's security events that are not on the allow list. A new kind
// of event is reported immediately. Repeats of a known kind are reported after a delay.
type securityFollower struct {
	counted [bpf.SecurityEvents]uint64 // the counts in the latest sample
	// These fields cover the time since the condition began.
	events      [bpf.SecurityEvents]uint64
	sent        [bpf.SecurityEvents]uint64 // the counts in the last event that was sent
	first, last time.Time
}

func (s *securityFollower) read(now time.Time, c *sampler.Container, was *condition) (is reading) {
	present := c != nil && c.Security != nil && c.Group.Kind != cgroup.KindPod
	if present {
		s.count(now, c.Security)
	}
	if s.last.IsZero() {
		return is
	}
	is.activeUntil = s.last.Add(securityHold)
	if now.Sub(was.sentAt) < securityGap {
		return is
	}
	for i, n := range s.events {
		// If the container was removed, repeats of a known kind of event are not worth reporting.
		if n > s.sent[i] && (s.sent[i] == 0 || present && now.Sub(was.sentAt) >= resendInterval) {
			is.forceEvent = true
		}
	}
	return is
}

// count adds new events. A count that decreased belongs to a new cgroup, whose count began at 0.
func (s *securityFollower) count(now time.Time, is *sampler.Security) {
	unusual := is.Counts
	unusual[bpf.SecurityPrivilegeGain] -= is.RoutineGains

	for i, n := range unusual {
		before := s.counted[i]
		if s.counted[i] = n; n < before {
			before = 0
		}
		if n == before || is.Allowed[i] {
			continue
		}
		if s.last = now; s.first.IsZero() {
			s.first = now
		}
		s.events[i] += n - before
	}
}

func (s *securityFollower) event(head event.Head, c *sampler.Container) event.Event {
	out := event.SecurityEvent{Head: head, Events: map[string]uint64{}}
	for _, e := range bySeverity() {
		n := s.events[e]
		if n == 0 {
			continue
		}
		out.Events[e.String()] = n
		if out.Event != "" {
			continue
		}
		out.Event, out.Count = e.String(), &n
		if c.Security == nil {
			continue
		}
		if last, ok := c.Security.Last[e]; ok {
			pid, uid := uint64(last.PID), uint64(last.UID)
			out.Binary, out.Comm, out.PID, out.UID, out.Ancestry, out.Detail = last.Binary, last.Comm, &pid, &uid, last.Ancestry, last.Detail
		}
	}
	out.PeriodSeconds = positiveOrNil(s.last.Sub(s.first).Seconds())
	if s.sent = s.events; head.Resolved {
		*s = securityFollower{counted: s.counted}
	}
	return out
}
