package survey

import (
	"cmp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// interval is the time between two readings of a kubelet.
type interval struct{ first, second snapshot }

// totals returns the counts of a cgroup since its creation.
func (s snapshot) totals(c *Container) *Counts {
	sample := s.best(c)
	if sample == nil {
		return nil
	}
	return c.sinceStart(sample.counters, cmp.Or(sample.started, c.started), sample.at)
}

// takeInterval sets the container's counts, or the reason why they are unknown.
func (c *Container) takeInterval(in interval) {
	_, problem := in.increase(c)
	if problem == LimitChanged {
		c.Lifetime, c.Problem = nil, problem
		return
	}
	for _, member := range c.pod.members {
		if member == c || c.Name == WholePod && member.Limit == 0 {
			c.noteRestart(member, in)
		}
	}
	c.Recent = c.combine(func(of *Container) *Counts {
		counts, problem := in.increase(of)
		if (problem == Restarted || problem == JustStarted) && of.Name != WholePod && in.isNew(of) {
			// An instance can also be old, and merely be missing from the first reading.
			if totals := in.second.totals(of); totals != nil && totals.Seconds < limit.Startup.Seconds() {
				return totals
			}
		}
		return counts
	})
	if latest := c.combine(in.second.totals); problem == "" && !c.restarting {
		c.Lifetime = latest
	} else {
		c.Lifetime = c.worse(latest, c.Lifetime) // the first reading may be all that is left of an instance
	}
	// The first seconds of a new instance do not show that the container is not throttled.
	if problem != "" && c.Name != WholePod && !c.verdictOf(c.Recent).Listed() {
		c.Recent = nil
	}
	if c.Recent == nil {
		c.Problem = cmp.Or(problem, c.missing())
	}
}

// isNew reports whether the second reading has an instance of the container that the first lacks.
func (in interval) isNew(c *Container) bool {
	before, after := in.first.best(c), in.second.best(c)
	return after != nil && (before == nil || before.instance() != after.instance())
}

// noteRestart records whether a container of the pod restarted, or is about to restart.
func (c *Container) noteRestart(member *Container, in interval) {
	before, after := in.first.best(member), in.second.best(member)
	podBefore, podAfter := in.first.best(c.pod.whole), in.second.best(c.pod.whole)
	switch {
	case podBefore != nil && (podAfter == nil || podAfter.podUID != podBefore.podUID): // the pod was deleted
	case in.isNew(member) && (before != nil || member.id != "" && after.runtimeID != "") && !member.isCurrent(after.series):
		c.restarts, c.restarting = c.restarts+1, true
	case before != nil && after == nil && podAfter != nil && c.pod.alwaysRestarts:
		c.restarting = true
	}
}

// increase returns the increase of a cgroup's counters, or why it is unknown.
func (in interval) increase(c *Container) (*Counts, Problem) {
	before, after := in.first.best(c), in.second.best(c)
	switch {
	case before == nil && after == nil:
		return nil, c.missing()
	case before == nil:
		return nil, JustStarted
	case after == nil:
		return nil, Restarted
	}
	if i := slices.IndexFunc(in.first[c], func(s *sample) bool { return s.series == after.series }); i >= 0 {
		before = in.first[c][i]
	}
	increase, same := after.since(before)
	switch {
	case !same:
		return nil, Restarted
	case after.quota != before.quota:
		return nil, LimitChanged
	case after.periods == nil && after.period > 0 && after.quota == 0 && orZero(after.cpuSeconds) > 0 && !in.podHasQuota(c):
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
	case c.resized.After(before.at):
		return nil, LimitChanged // the first reading shows the new quota, but its counters are from before the resize
	case !c.describes(before.at):
		return nil, JustStarted
	}
	return counts, ""
}

func (in interval) podHasQuota(c *Container) bool {
	pod := in.second.best(c.pod.whole)
	return pod != nil && pod.periods != nil
}
