package whisper

import (
	"os"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// killHold is how long the condition stays active after an OOM kill.
const killHold = 5 * time.Minute

// causeInterval is the least time after an event before another event reports a changed cause.
const causeInterval = 30 * time.Second

// memoryFollower reports a container whose tasks wait for memory or are OOM-killed.
//
// The share comes from the "some" line of memory.pressure. Cgroup v1 has no such file. With cgroup
// v1, the share is the time that threads stalled in reclaim, capped at 100%.
type memoryFollower struct {
	trail  trail[memoryCounters]
	growth growth

	kills       uint64 // OOM kill count in the latest sample
	hasBaseline bool   // whether the field kills holds an earlier count to compare with
	killedAt    time.Time
	recentKills uint64 // kills since the condition began

	sentCause memoryCause // in the last event
}

// memoryCause holds the facts that decide the advice.
type memoryCause struct {
	scope           evidence.MemoryScope
	onlyUnusedCache bool
}

// memoryCounters holds cumulative counters.
type memoryCounters struct {
	some, full, reclaim          time.Duration
	hasSome, hasFull, hasReclaim bool
	workingSet, refaults         uint64
	hasWorkingSet, hasRefaults   bool
}

// memoryCountersOf copies the memory counters that were measured. some and full are the two lines of memory.pressure
// (PSI).
func memoryCountersOf(m *sampler.Memory) (s memoryCounters) {
	if p := m.Pressure; p != nil {
		s.some = p.Memory.Some
		s.hasSome = p.Memory.HasSome
		s.full = p.Memory.Full
		s.hasFull = p.Memory.HasFull
	}

	if r := m.Reclaim; r != nil {
		s.reclaim = r.Memcg.Sum + r.Direct.Sum
		s.hasReclaim = true
	}

	if m.Stat != nil {
		s.workingSet = m.Stat.WorkingSet
		s.hasWorkingSet = true
		s.refaults = m.Stat.Refaults
		s.hasRefaults = m.Stat.HasRefaults
	}

	return s
}

// follows reports whether s can be a later sample of the same container as last.
func (s memoryCounters) follows(last memoryCounters) bool {
	noneDecreased := s.some >= last.some && s.full >= last.full &&
		s.reclaim >= last.reclaim && s.refaults >= last.refaults
	sameFields := s.hasSome == last.hasSome && s.hasFull == last.hasFull &&
		s.hasReclaim == last.hasReclaim && s.hasRefaults == last.hasRefaults

	return noneDecreased && sameFields
}

// hasMemoryEvidence reports whether a sample is of a container that runs, or ended after an OOM kill.
func hasMemoryEvidence(c *sampler.Container) bool {
	if c == nil || c.Group.Kind == cgroup.KindPod {
		return false
	}

	hadOOMKill := c.Memory.OOM != nil && c.Memory.OOM.Count > 0
	return c.Group.Gone.IsZero() || hadOOMKill
}

// read returns the share of the time that was lost to memory stalls. A new OOM kill causes an event at any
// share, and keeps the condition active for killHold.
func (p *memoryFollower) read(now time.Time, c *sampler.Container, was *condition) (result reading) {
	if hasMemoryEvidence(c) {
		s := memoryCountersOf(&c.Memory)
		p.trail.add(now, s)
		if s.hasWorkingSet {
			p.growth.add(now, float64(s.workingSet))
		}

		result.share = p.stalledShare()
		result.forceEvent = p.countKills(now, &c.Memory)

		keepsStalling := was.active && was.recoveredSince.IsZero() && p.recentKills == 0
		if keepsStalling && now.Sub(was.sentAt) >= causeInterval {
			result.forceEvent = p.findCause(&c.Memory) != p.sentCause
		}
	}

	if !p.killedAt.IsZero() {
		result.activeUntil = p.killedAt.Add(killHold)
	}

	return result
}

// stalledShare returns the share of the recent time that the container lost waiting for memory.
func (p *memoryFollower) stalledShare() float64 {
	first, last, span := p.trail.firstAndLast()
	lost := last.reclaim - first.reclaim
	if last.hasSome { // prefer the "some" line of memory.pressure, which cgroup v1 lacks
		lost = last.some - first.some
	}
	if span < minTrailSpan {
		return 0
	}

	return min(lost.Seconds()/span.Seconds(), 1)
}

// countKills records the number of kills and reports whether it has grown.
func (p *memoryFollower) countKills(now time.Time, m *sampler.Memory) (hasGrown bool) {
	kills, ok := oomKillsOf(m)
	if !ok {
		return false
	}

	// The OOM probe counts only kills since the exporter started, so even its first count is
	// reported. The kernel's counter includes all kills since the cgroup was created, so its first
	// value is only a baseline.
	if (p.hasBaseline || m.OOM != nil) && kills > p.kills {
		hasGrown = true
		p.killedAt = now
		p.recentKills += kills - p.kills
	}

	p.kills = kills
	p.hasBaseline = true
	return hasGrown
}

// oomKillsOf returns the number of OOM kills from the BPF probe, or else from the cgroup's counter.
func oomKillsOf(m *sampler.Memory) (n uint64, ok bool) {
	switch {
	case m.OOM != nil:
		return m.OOM.Count, true
	case m.Counts != nil:
		return m.Counts.Group.Count[cgroup.EventOOMKill], m.Counts.Group.Known[cgroup.EventOOMKill]
	}
	return 0, false
}

// findCause returns the cause of the last recent OOM kill, or else of the stalls.
func (p *memoryFollower) findCause(m *sampler.Memory) memoryCause {
	if p.recentKills > 0 && m.OOM != nil {
		return memoryCause{scope: m.OOM.Last.Shortage}
	}

	var window event.MemoryPressure
	p.addWindowValues(&window)
	stall := evidence.Memory{
		PeriodSeconds:   evidence.Optional(window.PeriodSeconds),
		WorkingSetBytes: evidence.Optional(window.WorkingSetBytes),
		RefaultedBytes:  evidence.Optional(window.RefaultedBytes),
	}
	if m.Stat != nil {
		stall.LimitBytes = evidence.Measured(float64(m.Stat.Limit))
	}

	return memoryCause{scope: m.Shortage, onlyUnusedCache: stall.WithShortage(m.Shortage).EvictsOnlyUnusedCache()}
}

// event builds the MemoryPressure event. An event that resolves the condition also resets the count of OOM
// kills.
func (p *memoryFollower) event(head event.Head, c *sampler.Container) event.Event {
	out := event.MemoryPressure{Head: head, GrowthBytesPerHour: p.growth.perHour()}
	p.addWindowValues(&out)
	if s := c.Memory.Stat; s != nil && s.Limit > 0 {
		out.MemoryLimitBytes = new(float64(s.Limit))
	}

	p.sentCause = p.findCause(&c.Memory)
	out.AtOwnMemoryLimit = oneIf(p.sentCause.scope == evidence.ScopeContainer)
	out.AtParentMemoryLimit = oneIf(p.sentCause.scope == evidence.ScopeParent)
	out.NodeShortOfMemory = oneIf(p.sentCause.scope == evidence.ScopeNode)

	for _, u := range c.Reported {
		if u.MemoryBytes != nil {
			out.ReportedMemoryBytes = u.MemoryBytes
			break
		}
	}

	if _, ok := oomKillsOf(&c.Memory); ok {
		out.OOMKills = new(p.recentKills)
	}

	if oom := c.Memory.OOM; oom != nil && oom.Last.At > 0 && p.recentKills > 0 {
		victim := uint64(oom.Last.PID)
		trigger := uint64(oom.Last.TriggerPID)
		out.OOMVictimPID = &victim
		out.OOMTriggerPID = &trigger
		out.OOMVictimRSSBytes = new(float64(oom.Last.RSSBytes))
		out.OOMLimitBytes = positiveOrNil(float64(oom.Last.LimitBytes))
		out.OOMNode = out.NodeShortOfMemory

		// A slow node may have read the cgroup's files before the runtime set the limit.
		if out.MemoryLimitBytes == nil && oom.Last.Shortage == evidence.ScopeContainer {
			out.MemoryLimitBytes = out.OOMLimitBytes
		}
	}

	if head.Resolved {
		p.recentKills = 0
		p.killedAt = time.Time{}
	}

	return out
}

// addWindowValues adds to the event the peak working set of the recent samples, and how much the counters
// increased over those samples.
func (p *memoryFollower) addWindowValues(out *event.MemoryPressure) {
	first, last, span := p.trail.firstAndLast()
	for i := range p.trail {
		s := &p.trail[i].value
		isPeak := out.WorkingSetBytes == nil || float64(s.workingSet) > *out.WorkingSetBytes
		if s.hasWorkingSet && isPeak {
			out.WorkingSetBytes = new(float64(s.workingSet))
		}
	}

	if span <= 0 {
		return
	}

	seconds := span.Seconds()
	out.PeriodSeconds = &seconds
	percent := func(has bool, lost time.Duration) *float64 {
		if !has {
			return nil
		}
		return new(100 * lost.Seconds() / seconds)
	}

	out.SomePressurePercent = percent(last.hasSome, last.some-first.some)
	out.FullPressurePercent = percent(last.hasFull, last.full-first.full)
	out.ReclaimStallPercent = percent(last.hasReclaim, last.reclaim-first.reclaim)
	if last.hasReclaim {
		out.ReclaimStallSeconds = new((last.reclaim - first.reclaim).Seconds())
	}
	if last.hasRefaults {
		out.RefaultedBytes = new(float64(last.refaults-first.refaults) * float64(os.Getpagesize()))
	}
}

const (
	growthWindow = 5 * time.Minute // how long a working set must have grown steadily
	growthEvery  = 10 * time.Second
	// growthNoise is the share by which a working set may shrink and still count as growing.
	growthNoise = 0.02
	// minGrowth is the smallest growth that counts, as a share of the initial size.
	minGrowth = 0.05
)

// growth holds samples of a working set's size, taken every few seconds. The samples are kept for
// as long as the working set keeps growing.
type growth []point[float64]

// add appends a sample, unless the last sample is recent. If the working set shrank, it starts over.
func (g *growth) add(now time.Time, workingSet float64) {
	points := *g
	if n := len(points); n > 0 {
		last := points[n-1]
		shrank := workingSet < last.value*(1-growthNoise)
		if shrank {
			points = points[:0]
		} else if now.Sub(last.at) < growthEvery {
			return
		}
	}

	points = append(points, point[float64]{now, workingSet})
	const maxPoints = int(2*growthWindow/growthEvery) + 1 // enough to span two windows
	if len(points) > maxPoints {
		points = slices.Delete(points, 0, len(points)-maxPoints)
	}

	*g = points
}

// perHour returns the growth in bytes per hour. It returns nil unless the working set grew for the
// whole window.
func (g growth) perHour() *float64 {
	if len(g) == 0 {
		return nil
	}

	first := g[0]
	last := g[len(g)-1]
	span := last.at.Sub(first.at)
	if span < growthWindow || last.value < first.value*(1+minGrowth) {
		return nil
	}

	// A single jump at the start or the end of the window is not steady growth.
	middle := g[len(g)/2]
	shareInFirstHalf := (middle.value - first.value) / (last.value - first.value)
	if shareInFirstHalf < 0.2 || shareInFirstHalf > 0.8 {
		return nil
	}

	return new((last.value - first.value) / span.Hours())
}
