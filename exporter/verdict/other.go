package verdict

import (
	"math"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file judges lasting harm whose cause is not the CPU limit. Each function returns the impact, or nil.

// addShare records harm whose size is a share.
func (d *draft) addShare(kind event.HarmKind, shown v1alpha1.ImpactType, share, threshold float64) *v1alpha1.Impact {
	share = min(share, 1)
	d.harms = append(d.harms, event.Harm{Kind: kind, Multiple: share / threshold, Ratio: share})
	return &v1alpha1.Impact{Type: shown, Percentage: math.Round(100 * share)}
}

// judgeWaiting judges a server by the wait of its slowest requests, and other containers by their share of waiting time.
// That share can be high while no client notices.
func (d *draft) judgeWaiting(c *sampler.Container) *v1alpha1.Impact {
	t := c.Throttling
	if t == nil || c.PodLevel || t.Waited == 0 {
		return nil
	}

	share := t.Waited.Seconds() / (t.Waited + t.Used).Seconds()
	waitsNoticeably := t.Waited.Seconds() > limit.StarvedThreads*t.Window.Seconds()
	waitsMostly := waitsNoticeably && share > limit.StarvedRatio
	hasSevereStalls := c.RequestWait.IsLong && c.RequestWait.Seconds >= delay.SevereMultiple*c.Threshold.Seconds()
	mostlyThrottled := t.Waited < t.WaitedThrottled
	if mostlyThrottled || (!waitsMostly && !hasSevereStalls) {
		return nil
	}

	switch {
	case c.WaitIsHarmless:
		return harm.None()
	case mayWait(c), c.Settings.AcceptsAnyThrottling():
		return &v1alpha1.Impact{Type: v1alpha1.ImpactSlowerBatch}
	case c.RequestWait.IsKnown:
		return d.addRequestWait(c, share)
	default:
		return d.addShare(event.HarmCPUWait, v1alpha1.ImpactStalled, share, limit.StarvedRatio)
	}
}

// mayWait reports whether waiting for a CPU only makes a container run longer.
func mayWait(c *sampler.Container) bool {
	if c.Workload == nil {
		return !c.IsServer() && !owner.IsSystemService(c.Container)
	}
	return c.Workload.In(c.Namespace).MayWait(c.IsServer())
}

func (d *draft) addRequestWait(c *sampler.Container, share float64) *v1alpha1.Impact {
	w := c.RequestWait
	shown := &v1alpha1.Impact{Type: v1alpha1.ImpactNoMeasuredHarm, WaitSeconds: w.Seconds, MaxDelaySeconds: c.MaxDelaySeconds()}
	if !w.IsLong {
		return shown
	}

	found := event.Harm{Kind: event.HarmCPUWait, Multiple: 1, Ratio: share}
	if multiple := w.Seconds / c.Threshold.Seconds(); multiple >= 1 && !w.IsFading {
		found.Multiple = multiple
		found.WaitSeconds = w.Seconds
	}
	d.harms = append(d.harms, found)

	shown.Type = v1alpha1.ImpactStalled
	shown.Percentage = math.Round(100 * share)
	return shown
}

func (d *draft) judgeMemory(h *counterHistory) *v1alpha1.Impact {
	share := (h.latest.stalled - h.baseline.stalled).Seconds() / h.span().Seconds()

	switch {
	case h.span() < minSpan, share <= limit.StalledRatio:
		return nil
	case h.evictsOnlyUnusedCache():
		return harm.None()
	default:
		return d.addShare(event.HarmMemoryStall, v1alpha1.ImpactStalled, share, limit.StalledRatio)
	}
}

func (d *draft) judgeConnections(h *counterHistory) *v1alpha1.Impact {
	dropped := float64(h.latest.dropped) - float64(h.baseline.dropped)
	accepted := max(0, float64(h.latest.accepted)-float64(h.baseline.accepted))
	dropsOften := h.span() >= minSpan && dropped > limit.NetworkEvents*h.span().Seconds()

	if share := dropped / (dropped + accepted); dropsOften && share > limit.NetworkRatio {
		return d.addShare(event.HarmConnections, v1alpha1.ImpactDroppedConnections, share, limit.NetworkRatio)
	}
	return nil
}
