package cause

import (
	"cmp"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
)

const (
	// maxListed is the number of neighbors that a measurement lists by name.
	maxListed = 3
	// Unnamed is the name under which the exporter sums up the neighbors that it does not list.
	Unnamed = "other"
)

// WaitTally adds up a container's waiting, in seconds. The zero value is empty.
type WaitTally struct {
	total  float64
	groups event.RecordedGroups
	named  map[string]float64
}

// Add adds seconds of CPU wait, and the part of those seconds that each group caused.
func (t *WaitTally) Add(seconds float64, groups event.RecordedGroups) {
	t.total += seconds
	t.groups.OwnSeconds += groups.OwnSeconds
	t.groups.PodsSeconds += groups.PodsSeconds
	t.groups.SystemSeconds += groups.SystemSeconds
}

// AddNeighbor attributes seconds of CPU wait to a neighbor. It does not increase the total wait.
func (t *WaitTally) AddNeighbor(name string, seconds float64) {
	if name == Unnamed || seconds <= 0 {
		return
	}
	if t.named == nil {
		t.named = map[string]float64{}
	}
	t.named[name] += seconds
}

// AddStep adds the waiting in one interval of an exporter's record. fraction is the part of the interval
// that counts, from 0 to 1.
func (t *WaitTally) AddStep(s *event.RecordedStep, fraction float64) {
	if s.RunqueueWaitSeconds == nil {
		return
	}

	groups := s.WaitedForGroups
	waited := *s.RunqueueWaitSeconds
	t.Add(fraction*waited, event.RecordedGroups{
		OwnSeconds:    fraction * groups.OwnSeconds,
		PodsSeconds:   fraction * groups.PodsSeconds,
		SystemSeconds: fraction * groups.SystemSeconds,
	})

	for _, n := range s.WaitedFor {
		t.AddNeighbor(n.Name, fraction*n.Seconds)
	}
}

// Renamed returns a copy in which the neighbors have other names. Neighbors with the same new name
// are merged.
func (t *WaitTally) Renamed(rename func(string) string) *WaitTally {
	renamed := &WaitTally{total: t.total, groups: t.groups}
	for name, seconds := range t.named {
		renamed.AddNeighbor(rename(name), seconds)
	}
	return renamed
}

// Contention returns the shares of the groups and of the largest neighbors.
func (t *WaitTally) Contention() (c event.Contention) {
	grouped := t.groups.OwnSeconds + t.groups.PodsSeconds + t.groups.SystemSeconds
	// The groups can exceed the total, because a migrating thread's wait is attributed before it is
	// counted.
	total := max(t.total, grouped)
	if total <= 0 {
		return c
	}

	percent := func(seconds float64) float64 { return min(100, 100*seconds/total) }
	if grouped > 0 {
		c.CPUWaitGroups = &event.WaitGroups{
			OwnPercent:    percent(t.groups.OwnSeconds),
			PodsPercent:   percent(t.groups.PodsSeconds),
			SystemPercent: percent(t.groups.SystemSeconds),
		}
	}

	for name, seconds := range t.named {
		c.CPUTakenBy = append(c.CPUTakenBy, event.Neighbour{Name: name, WaitPercent: percent(seconds)})
	}

	slices.SortFunc(c.CPUTakenBy, func(a, b event.Neighbour) int {
		return cmp.Or(cmp.Compare(b.WaitPercent, a.WaitPercent), cmp.Compare(a.Name, b.Name))
	})

	c.CPUTakenBy = c.CPUTakenBy[:min(len(c.CPUTakenBy), maxListed)]
	return c
}
