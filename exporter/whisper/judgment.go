package whisper

import (
	"cmp"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// judge returns the part of a container's verdict that belongs to a problem. It returns nil for one-off facts.
func judge(eventType string, f follower, c *sampler.Container) *event.Judgment {
	v := ptr.Deref(c.Verdict, event.Verdict{})

	var p harm.Problem
	switch eventType {
	case event.TypeCPUThrottle:
		return f.(*throttleFollower).judge(c)
	case event.TypeCPUStarvation:
		p = harm.Problem{Impact: harm.FromEvent(v.OfWaiting)}
	case event.TypeMemoryPressure:
		p = harm.Problem{Impact: harm.FromEvent(v.OfMemory), CriticalPercent: harm.CriticalStallPercent}
		if kills := f.(*memoryFollower).recentKills; kills > 0 {
			p.Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactOOMKills, Count: int64(kills)}
		}
	case event.TypeNetworkIssue:
		if v.OfConnections == nil { // The verdict does not cover retransmits and other errors.
			return nil
		}
		p = harm.Problem{Impact: harm.FromEvent(v.OfConnections), CriticalPercent: harm.CriticalTrafficPercent}
	default:
		return nil
	}

	p.Impact = cmp.Or(p.Impact, harm.None())
	p.Percent = p.Impact.Percentage
	return newJudgment(p)
}

func newJudgment(p harm.Problem) *event.Judgment {
	return &event.Judgment{Impact: *harm.ToEvent(p.Impact), Severity: string(p.Severity())}
}

// judge returns nil if the container has no verdict.
func (t *throttleFollower) judge(c *sampler.Container) *event.Judgment {
	if c.Verdict == nil || t.throttling == nil {
		return nil
	}

	p := harm.Problem{
		Impact:      cmp.Or(harm.FromEvent(c.Verdict.OfLimit), harm.None()),
		Percent:     100 * throttleRatio(t.throttling),
		OnlyAtStart: t.startup.starting,
		Foreign:     c.HarmUnknown,
	}
	p.LimitCores, _ = c.LimitCores()
	if seconds := t.throttling.Window.Seconds(); seconds > 0 {
		p.UsedCores = new(t.throttling.Used.Seconds() / seconds)
		p.ThrottledCores = t.throttling.ThrottledTime.Seconds() / seconds
	}
	if last := t.sent.Judgment; last != nil && !t.sent.Resolved && event.SameLimit(p.LimitCores, ptr.Deref(t.sent.CPULimit, 0)) {
		p.Last = v1alpha1.Severity(last.Severity)
	}

	j := newJudgment(p)
	j.IsLight = throttleRatio(t.throttling) < t.threshold && !isDelayed(c) && c.Verdict.Peak == nil
	return j
}

// isOutdated reports whether a problem needs a new event, because of its current judgment. age is the time since the last
// event. Both judgments may be nil.
func isOutdated(sent, current *event.Judgment, age time.Duration) bool {
	if sent == nil || current == nil {
		return sent != current
	}

	before := harm.FromEvent(&sent.Impact)
	after := harm.FromEvent(&current.Impact)
	harmBeganOrEnded := harm.IsHarm(before) != harm.IsHarm(after)
	hasOtherValues := sent.Severity != current.Severity || harm.HasChanged(before, after)

	return harmBeganOrEnded || (hasOtherValues && age >= minDelayInterval)
}
