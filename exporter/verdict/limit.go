package verdict

import (
	"cmp"
	"time"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file judges the CPU limit.

// costMemory is how long harm or lost time justifies a higher limit.
const costMemory = time.Hour

// impactOfLimit returns nil if the limit hardly throttles the container.
func impactOfLimit(c *sampler.Container) *v1alpha1.Impact {
	added := c.HarmfulDelay()
	ratio, _ := c.Throttling.Ratio()
	hasCost := added.Seconds > 0 || c.ToleratedDelay().Seconds > 0 || c.KeepsQueuing || c.DroppedDatagramsPerSecond > 0
	if ratio <= limit.Budget && !hasCost {
		return nil
	}

	found := &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests}
	switch {
	case c.Settings.AcceptsAnyThrottling():
		return &v1alpha1.Impact{Type: v1alpha1.ImpactSlowerBatch}
	case added.Seconds > 0:
	case c.IsBatch():
		found.Type = v1alpha1.ImpactSlowerBatch
	default:
		found.Type = v1alpha1.ImpactNoMeasuredHarm
		added = c.HarmlessDelay()
	}

	found.DelaySeconds = added.Seconds
	found.LowerBound = added.AtLeast
	if added.Seconds > 0 {
		addShareAndMean(found, c)
	}

	return harm.Complete(found, harm.Context{
		MaxDelaySeconds:           c.MaxDelaySeconds(),
		RareRequestDelaySeconds:   c.RareRequestDelaySeconds,
		RareDelayIsHarmless:       c.RareDelayIsHarmless,
		Queue:                     c.LastingQueue(),
		DroppedDatagramsPerSecond: c.DroppedDatagramsPerSecond,
		LatencySensitive:          c.Settings.IsSensitive(),
	})
}

func addShareAndMean(i *v1alpha1.Impact, c *sampler.Container) {
	i.ShareUnknown = c.Latency.WhyShareIsUnknown()
	if share, isKnown := c.Latency.DelayedShare(); isKnown {
		i.DelayedPercentage = 100 * share
	}

	// The mean covers a shorter time. If it is higher, it is about fewer requests than the slowest 1%.
	if mean := c.MeanDelaySeconds(); mean <= i.DelaySeconds {
		i.MeanDelaySeconds = mean
	}
}

// addHarmByLimit takes the result of impactOfLimit.
func (d *draft) addHarmByLimit(c *sampler.Container, i *v1alpha1.Impact) {
	if harm.TypeOf(i) == v1alpha1.ImpactDelayedRequests || harm.IsSensitive(i) {
		d.add(event.HarmDelay, harm.SizeOfDelay(i), harm.ThresholdOf(i).Seconds())
		d.harms[len(d.harms)-1].MayBeOutlier = c.RequestsHarmed && c.Latency.RestsOnFewRequests() && !harm.IsSaturated(i)
	}
	if i != nil && i.DroppedDatagramsPerSecond > 0 {
		d.add(event.HarmDatagrams, i.DroppedDatagramsPerSecond, delay.HarmfulDropsPerSecond)
	}

	if c.HarmTime.IsFading {
		for k := range d.harms {
			d.harms[k].Multiple = 1
		}
	}
}

// limitHistory holds what the current limit has done. A higher limit begins a new history.
type limitHistory struct {
	cores float64 // 0 without a limit

	peak             *v1alpha1.Impact
	peakTime         time.Time
	load             incidentLoad
	harmedAt         time.Time
	baseline, middle throttling // between half of costMemory and all of it ago, and half of it later
	wasTooLow        bool
}

// throttling holds a container's counters at one time.
type throttling struct {
	at                  time.Time
	periods, throttled  uint64
	throttledTime, used time.Duration
}

func readThrottling(c *sampler.Container, now time.Time) throttling {
	cpu := c.EffectiveCPU()
	if cpu == nil {
		return throttling{}
	}
	return throttling{at: now, periods: cpu.Periods, throttled: cpu.Throttled, throttledTime: cpu.ThrottledTime, used: cpu.Usage}
}

func (h *limitHistory) follow(c *sampler.Container, now time.Time) {
	// The runtime sets the limit after it has created the cgroup, so a restart is no change yet.
	cores := c.ThrottlingLimitCores()
	isSettingUp := cores == 0 && now.Sub(c.Group.Seen) < time.Minute
	if c.Limit != nil && !isSettingUp && !event.SameLimit(cores, h.cores) {
		h.changeLimit(cores)
	}

	if c.Settings.AcceptsAnyThrottling() || h.isExcused(c) {
		h.peak = nil
		h.harmedAt = time.Time{}
	}

	current := readThrottling(c, now)
	switch {
	case h.baseline.at.IsZero(), current.periods < h.middle.periods:
		h.baseline = current
		h.middle = current
	case now.Sub(h.middle.at) >= costMemory/2:
		h.baseline = h.middle
		h.middle = current
	}
}

func (h *limitHistory) changeLimit(cores float64) {
	if !harm.PeakCounts(h.cores, cores) {
		*h = limitHistory{}
	}
	h.cores = cores
	h.baseline = throttling{}
}

// isExcused reports whether the owner has since changed the settings that made the peak harmful.
func (h *limitHistory) isExcused(c *sampler.Container) bool {
	if h.peak == nil || !c.HasThreshold {
		return false
	}
	return !harm.IsHarm(harm.UnderSettings(h.peak, c.MaxDelaySeconds(), c.Settings.IsSensitive()))
}

func (h *limitHistory) rememberHarm(i *v1alpha1.Impact, load event.PeakLoad, at time.Time) {
	isPeak := harm.CompareSize(i, h.peak) <= 0
	h.load.add(load, at.Sub(h.harmedAt), isPeak)

	h.harmedAt = at
	if isPeak {
		h.peak = i
		h.peakTime = at
	}
}

// peakAt returns nil if the limit has done no harm in the last day.
func (h *limitHistory) peakAt(now time.Time) *event.Impact {
	age := now.Sub(h.peakTime)
	if h.peak == nil || age > harm.PeakMemory {
		h.peak = nil
		return nil
	}

	peak := harm.ToEvent(h.peak)
	peak.AgeSeconds = max(0, age.Seconds())
	return peak
}

// costsTime reports whether the throttling has exceeded the budget, and was not negligible. An owner who states a strict
// budget cares about any throttling.
func (h *limitHistory) costsTime(c *sampler.Container, now time.Time) bool {
	current := readThrottling(c, now)
	if current.periods <= h.baseline.periods {
		return false
	}

	budget := c.Settings.BudgetShare()
	exceedsBudget := float64(current.throttled-h.baseline.throttled) > budget*float64(current.periods-h.baseline.periods)
	throttledCores := (current.throttledTime - h.baseline.throttledTime).Seconds() / costMemory.Seconds()
	usedCores := (current.used - h.baseline.used).Seconds() / costMemory.Seconds()
	isTimeKnown := throttledCores > 0

	return exceedsBudget && (budget < limit.Budget || !isTimeKnown || !limit.Negligible(throttledCores, usedCores))
}

// neededCores returns the recommended limit, or 0 unless there is a reason to raise the current limit.
func (h *history) neededCores(c *sampler.Container, now time.Time) float64 {
	l := &h.limit
	var recommended, afterStart float64
	if n := cmp.Or(c.InheritedNeed, c.Needed); n != nil {
		recommended = n.Recommended
		afterStart = n.Phases.Running
	}

	wasRestarted := now.Sub(h.restart.at) < costMemory && event.SameLimit(h.restart.limitCores, l.cores)
	if wasRestarted && recommended <= l.cores {
		recommended = h.restart.recommendedCores
	}

	isTooLow := func(needed float64) bool { return l.cores > 0 && limit.TooLow(l.cores, needed, l.wasTooLow) }
	wasHarmed := now.Sub(l.harmedAt) < costMemory
	losesTime := isTooLow(afterStart) && !c.Settings.AcceptsAnyThrottling() && l.costsTime(c, now)

	l.wasTooLow = isTooLow(recommended) && (wasRestarted || wasHarmed || losesTime)
	if !l.wasTooLow {
		return 0
	}
	return recommended
}
