package survey

import (
	"cmp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// interval is the time between two readings of a kubelet.
type interval struct{ first, second snapshot }

// totalsOf returns the counts of a cgroup since its creation.
func (s snapshot) totalsOf(c *Container) *Counts {
	sample := s.bestSample(c)
	if sample == nil {
		return nil
	}
	return c.sinceStart(sample.counters, cmp.Or(sample.started, c.started), sample.at)
}

// takeInterval sets the container's counts, or the reason why they are unknown.
func (c *Container) takeInterval(in interval) {
	_, problem := in.increaseOf(c)
	if problem == LimitChanged {
		c.Lifetime = nil
		c.Problem = problem
		return
	}

	for _, member := range c.pod.members {
		inheritsLimit := c.Name == WholePod && member.Limit == 0
		if member == c || inheritsLimit {
			c.noteRestart(member, in) // may set c.restarting
		}
	}

	c.Recent = c.combineWithPod(in.recentCounts)

	latest := c.combineWithPod(in.second.totalsOf)
	isSameInstance := problem == "" && !c.restarting
	if isSameInstance {
		c.Lifetime = latest
	} else {
		c.Lifetime = c.pickWorse(latest, c.Lifetime) // the first reading may be all that is left of an instance
	}

	// The first seconds of a new instance do not show that the container is not throttled.
	if problem != "" && c.Name != WholePod && !c.verdictOf(c.Recent).Listed() {
		c.Recent = nil
	}
	if c.Recent == nil {
		c.Problem = cmp.Or(problem, c.whyNoCounters())
	}
}

// recentCounts returns the increase of a cgroup's counters, or the totals of an instance that began in the interval.
func (in interval) recentCounts(c *Container) *Counts {
	counts, problem := in.increaseOf(c)
	hasStarted := problem == Restarted || problem == JustStarted
	if !hasStarted || c.Name == WholePod || !in.hasNewInstance(c) {
		return counts
	}

	// An instance can also be old, and merely be missing from the first reading.
	if totals := in.second.totalsOf(c); totals != nil && totals.Seconds < limit.Startup.Seconds() {
		return totals
	}
	return counts
}

// hasNewInstance reports whether the second reading has an instance of the container that the first lacks.
func (in interval) hasNewInstance(c *Container) bool {
	before := in.first.bestSample(c)
	after := in.second.bestSample(c)
	return after != nil && (before == nil || before.instanceID() != after.instanceID())
}

// noteRestart updates c.restarts and c.restarting if member restarted in the interval, or is about to restart.
// member is c itself, or a container that inherits the pod-level limit for which c stands.
func (c *Container) noteRestart(member *Container, in interval) {
	before := in.first.bestSample(member)
	after := in.second.bestSample(member)
	podBefore := in.first.bestSample(c.pod.whole)
	podAfter := in.second.bestSample(c.pod.whole)

	podWasDeleted := podBefore != nil && (podAfter == nil || podAfter.podUID != podBefore.podUID)
	if podWasDeleted {
		return
	}

	hasComparableIDs := after != nil && member.id != "" && after.runtimeID != ""
	ranBefore := before != nil || hasComparableIDs
	wasReplaced := in.hasNewInstance(member) && ranBefore && !member.matchesInstanceID(after.series)
	hasEnded := before != nil && after == nil && podAfter != nil

	switch {
	case wasReplaced:
		c.restarts++
		c.restarting = true
	case hasEnded && c.pod.alwaysRestarts:
		c.restarting = true
	}
}

// increaseOf returns the increase of a cgroup's counters, or why it is unknown.
func (in interval) increaseOf(c *Container) (*Counts, Problem) {
	before := in.first.bestSample(c)
	after := in.second.bestSample(c)
	switch {
	case before == nil && after == nil:
		return nil, c.whyNoCounters()
	case before == nil:
		return nil, JustStarted
	case after == nil:
		return nil, Restarted
	}

	// A container can have several cgroups, so compare the samples of the same cgroup.
	if i := slices.IndexFunc(in.first[c], func(s *sample) bool { return s.series == after.series }); i >= 0 {
		before = in.first[c][i]
	}

	increase, sameInstance := after.increaseSince(before)
	ranWithoutQuota := after.periods == nil && after.period > 0 && after.quota == 0 && orZero(after.cpuSeconds) > 0
	switch {
	case !sameInstance:
		return nil, Restarted
	case after.quota != before.quota:
		return nil, LimitChanged
	case ranWithoutQuota && !in.podHasQuota(c):
		return nil, NotEnforced
	case after.neverRan():
		return nil, NoCounters
	case before.periods == nil:
		return nil, JustStarted // cAdvisor knew the cgroup, but had not read it yet
	}

	counts := increase.counts(after.at, after.at.Sub(before.at).Seconds())
	switch {
	case counts == nil:
		return nil, NoCounters
	case counts.Seconds <= 0:
		return nil, StaleCounters
	case c.resizedAt.After(before.at):
		return nil, LimitChanged // the first reading shows the new quota, but its counters are from before the resize
	case !c.hasSameLimitSince(before.at):
		return nil, JustStarted
	}

	return counts, ""
}

// podHasQuota reports whether the pod's cgroup has a CPU quota. cAdvisor reports periods only for such cgroups.
func (in interval) podHasQuota(c *Container) bool {
	pod := in.second.bestSample(c.pod.whole)
	return pod != nil && pod.periods != nil
}
