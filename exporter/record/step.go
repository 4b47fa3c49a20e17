package record

import (
	"cmp"
	"os"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// The recorded counters. Times are in seconds.
const (
	periods = iota
	throttledPeriods
	throttledTime
	throttledIdle
	cpuTime
	waited
	memoryStall
	ioStall
	oomKills
	segments
	retransmits
	connections
	overflows
	refused
	drops
	droppedDatagrams
	waitedForOwn
	waitedForPods
	waitedForSystem
	refaulted  // in bytes
	workingSet // not a counter: the last value
	fields
)

// maxNeighbors is the maximum number of neighbors that a response lists per step.
const maxNeighbors = 8

// counters holds cumulative values. The field measuredBits is a bit set that marks the measured values.
type counters struct {
	values       [fields]float64
	measuredBits uint32

	// These are the sampler's latest verdicts.
	stallShortage, killShortage evidence.MemoryScope
	waitIsHarmless              bool
	throttlingExplained         bool
	isServer                    bool
	requestsHarmed              bool
	mayMissDatagrams            bool
}

func (c *counters) set(field int, v float64) {
	c.values[field] = v
	c.measuredBits |= 1 << field
}

func countersOf(s *sampler.Container) (c counters) {
	c.stallShortage = s.Memory.Shortage
	c.waitIsHarmless = s.WaitIsHarmless
	c.throttlingExplained = s.ThrottlingExplained
	c.isServer = s.IsServer()
	c.requestsHarmed = s.RequestsHarmed
	c.mayMissDatagrams = s.MayMissDatagrams

	if cpu := s.EffectiveCPU(); cpu != nil {
		if cpu.HasUsage {
			c.set(cpuTime, cpu.Usage.Seconds())
		}

		if _, limited := s.LimitCores(); limited && cpu.HasBandwidth {
			c.set(periods, float64(cpu.Periods))
			c.set(throttledPeriods, float64(cpu.Throttled))
			c.set(throttledTime, cpu.ThrottledTime.Seconds())
			if s.ThrottledIdle != nil {
				c.set(throttledIdle, s.ThrottledIdle.Seconds())
			}
		}
	}

	if w := s.Runqueue; w != nil && s.Group.Kind != cgroup.KindPod {
		c.set(waited, (w.Sum - w.Throttled).Seconds())
		c.set(waitedForOwn, s.WaitedForGroups.Own.Seconds())
		c.set(waitedForPods, s.WaitedForGroups.Pods.Seconds())
		c.set(waitedForSystem, s.WaitedForGroups.System.Seconds())
	}

	if r := s.Memory.Reclaim; r != nil {
		c.set(memoryStall, (r.Direct.Sum + r.Memcg.Sum).Seconds())
	}

	if p := s.Memory.Pressure; p != nil {
		if p.Memory.HasSome { // PSI replaces the reclaim time that was set above
			c.set(memoryStall, p.Memory.Some.Seconds())
		}
		if p.IO.HasSome {
			c.set(ioStall, p.IO.Some.Seconds())
		}
	}

	if m := s.Memory.Stat; m != nil {
		c.set(workingSet, float64(m.WorkingSet))
		if m.HasRefaults {
			c.set(refaulted, float64(m.Refaults)*float64(os.Getpagesize()))
		}
	}

	switch counts := s.Memory.Counts; {
	case s.Memory.OOM != nil:
		c.set(oomKills, float64(s.Memory.OOM.Count))
		c.killShortage = s.Memory.OOM.Last.Shortage
	case counts != nil && counts.Group.Known[cgroup.EventOOMKill]:
		c.set(oomKills, float64(counts.Group.Count[cgroup.EventOOMKill]))
		c.killShortage = s.Memory.Shortage
	}

	if n := s.Network; n != nil {
		c.set(segments, float64(n.SegmentsSent))
		c.set(retransmits, float64(n.Retransmits))
		c.set(connections, float64(n.Connections))
		c.set(refused, float64(n.Refused))
		if n.HasOverflows {
			c.set(overflows, float64(n.AcceptOverflows))
		}
		c.set(drops, float64(n.Losses()))
		c.set(droppedDatagrams, float64(n.DroppedDatagrams()))
	}

	return c
}

// step is the growth of the counters in an interval.
type step struct {
	start         time.Time
	length        time.Duration
	measuredBits  uint32
	values        [fields]float64
	neighborWaits []sampler.Culprit // the neighbors that ran while the container waited
	requests      *event.RecordedRequests

	shortage            evidence.MemoryScope // of the last OOM kill, or else of the stalls
	waitIsHarmless      bool
	throttlingExplained bool
	isServer            bool
	requestsHarmed      bool
	mayMissDatagrams    bool
}

func (s *step) end() time.Time { return s.start.Add(s.length) }

// stepUntil returns the increase of the counters since the start of the interval. It returns false if the
// interval is empty, lasted a minute or longer, or has no known start.
func (i *interval) stepUntil(at time.Time, last *counters) (step, bool) {
	length := at.Sub(i.begin)
	if i.begin.IsZero() || length <= 0 || length >= time.Minute {
		return step{}, false
	}

	s := step{start: i.begin, length: length, requests: i.requests, measuredBits: i.base.measuredBits & last.measuredBits}
	for f := range s.values {
		if s.measuredBits&(1<<f) != 0 {
			s.values[f] = max(last.values[f]-i.base.values[f], 0) // a counter that decreased was reset
		}
	}

	// The working set is a gauge, so the step gets its latest value.
	if last.measuredBits&(1<<workingSet) != 0 {
		s.measuredBits |= 1 << workingSet
		s.values[workingSet] = last.values[workingSet]
	}

	s.waitIsHarmless = last.waitIsHarmless
	s.throttlingExplained = last.throttlingExplained
	s.isServer = last.isServer
	s.requestsHarmed = last.requestsHarmed
	s.mayMissDatagrams = last.mayMissDatagrams
	switch {
	case s.values[oomKills] > 0:
		s.shortage = last.killShortage
	case s.values[memoryStall] > 0:
		s.shortage = last.stallShortage
	}

	return s, true
}

// A container counts as delayed if it loses more than these shares of time. The one-second steps of
// a delayed container are kept.
const (
	minThrottledShare = 0.01 // throttled, or waiting for memory
	minWaitedShare    = 0.05 // waiting for a CPU or a disk
)

func (s *step) showsDelay() bool {
	v := &s.values
	seconds := s.length.Seconds()

	throttledOrStalled := max(v[throttledTime], v[memoryStall]) >= minThrottledShare*seconds
	waitedForCPUOrDisk := max(v[waited], v[ioStall]) >= minWaitedShare*seconds
	failures := v[oomKills] + v[retransmits] + v[overflows] + v[refused] + v[drops]

	return throttledOrStalled || waitedForCPUOrDisk || failures > 0
}

// add merges a later step into s.
func (s *step) add(next *step) {
	s.waitIsHarmless = s.waitIsHarmless || next.waitIsHarmless
	s.throttlingExplained = s.throttlingExplained || next.throttlingExplained
	s.isServer = s.isServer || next.isServer
	s.requestsHarmed = s.requestsHarmed || next.requestsHarmed
	s.mayMissDatagrams = s.mayMissDatagrams || next.mayMissDatagrams
	switch {
	case next.values[oomKills] > 0:
		s.shortage = next.shortage
	case s.values[oomKills] == 0:
		s.shortage = cmp.Or(next.shortage, s.shortage)
	}

	s.length = next.end().Sub(s.start)
	for f := range s.values {
		if f != workingSet {
			s.values[f] += next.values[f]
		}
	}

	s.values[workingSet] = max(s.values[workingSet], next.values[workingSet])
	s.neighborWaits = addNeighborWaits(slices.Clone(s.neighborWaits), next.neighborWaits)
	s.requests = sumRequests(s.requests, next.requests)
}

// addNeighborWaits merges two lists of how long a container waited for each neighbor. It modifies and returns
// totals.
func addNeighborWaits(totals, more []sampler.Culprit) []sampler.Culprit {
	for _, n := range more {
		if i := slices.IndexFunc(totals, func(b sampler.Culprit) bool { return b.Neighbour == n.Neighbour }); i >= 0 {
			totals[i].Time += n.Time
		} else {
			totals = append(totals, n)
		}
	}
	return totals
}

func (s *step) toRecordedStep() event.RecordedStep {
	number := func(field int) *float64 {
		if s.measuredBits&(1<<field) == 0 {
			return nil
		}
		return new(s.values[field])
	}

	count := func(field int) *uint64 {
		v := number(field)
		if v == nil {
			return nil
		}
		return new(uint64(*v))
	}

	out := event.RecordedStep{
		Start:                s.start.UTC(),
		Seconds:              s.length.Seconds(),
		Periods:              count(periods),
		ThrottledPeriods:     count(throttledPeriods),
		ThrottledSeconds:     number(throttledTime),
		ThrottledIdleSeconds: number(throttledIdle),
		CPUSeconds:           number(cpuTime),
		RunqueueWaitSeconds:  number(waited),
		MemoryStallSeconds:   number(memoryStall),
		IOStallSeconds:       number(ioStall),
		WorkingSetBytes:      number(workingSet),
		OOMKills:             count(oomKills),
		RefaultedBytes:       number(refaulted),
		MemoryShortage:       s.shortage.String(),
		WaitIsHarmless:       s.waitIsHarmless,
		ThrottlingExplained:  s.throttlingExplained,
		Server:               s.isServer,
		RequestsHarmed:       s.requestsHarmed,
		SegmentsSent:         count(segments),
		TCPRetransmits:       count(retransmits),
		Connections:          count(connections),
		AcceptQueueOverflows: count(overflows),
		ConnectionsRefused:   count(refused),
		Drops:                count(drops),
		DroppedDatagrams:     count(droppedDatagrams),
		MayMissDatagrams:     s.mayMissDatagrams,
		Requests:             s.requests,
		WaitedForGroups: event.RecordedGroups{
			OwnSeconds:    s.values[waitedForOwn],
			PodsSeconds:   s.values[waitedForPods],
			SystemSeconds: s.values[waitedForSystem],
		},
	}

	slices.SortFunc(s.neighborWaits, func(a, b sampler.Culprit) int { return cmp.Compare(b.Time, a.Time) })
	for _, n := range s.neighborWaits[:min(len(s.neighborWaits), maxNeighbors)] {
		out.WaitedFor = append(out.WaitedFor, event.RecordedNeighbour{Name: n.String(), Seconds: n.Time.Seconds()})
	}

	return out
}
