package cause

import (
	"cmp"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file decides who made a container wait for a CPU, and whether a higher CPU request is
// worth trying. It performs no I/O.

// Competitor is a kind of process that ran while a container waited.
type Competitor string

// The groups.
const (
	OwnThreads        Competitor = "own_threads"
	OtherPods         Competitor = "other_pods"      // includes the other containers of the container's own pod
	SystemServices    Competitor = "system_services" // everything outside pods, including kernel threads
	UnknownCompetitor Competitor = "unknown"         // mostly waits of up to a millisecond, which the probe does not attribute
	// MixedCompetitors is the main group if no group caused most of the waiting.
	MixedCompetitors Competitor = "mixed"
)

// MinWaitPerSecond is the least waiting that counts as starvation, summed over threads.
const MinWaitPerSecond = 0.1

// Waiter is the container that waited. Without a Container, it is the whole pod. A cgroup outside
// pods has a CgroupPath.
type Waiter struct{ Namespace, Pod, Container, CgroupPath string }

// GroupOf returns the group of a neighbor, which ran while the subject waited. The name is usually
// namespace/pod/container or a cgroup's path.
func (s Waiter) GroupOf(name string) Competitor {
	ownName := cmp.Or(s.CgroupPath, strings.TrimSuffix(s.Namespace+"/"+s.Pod+"/"+s.Container, "/"))
	isPartOfSubject := s.Container == "" && s.sharesPod(name)
	isCgroupOutsidePods := strings.HasPrefix(name, "/") && !strings.Contains(name, "kubepods")

	switch {
	case name == ownName, isPartOfSubject:
		return OwnThreads
	case name == event.HiddenNeighbour: // The name can hide a pod or a service.
		return UnknownCompetitor
	case name == event.NodeThreads, isCgroupOutsidePods:
		return SystemServices
	}

	return OtherPods
}

func (s Waiter) sharesPod(name string) bool {
	return strings.HasPrefix(name, s.Namespace+"/"+s.Pod+"/")
}

// Attribution divides a container's waiting among the groups.
type Attribution struct {
	subject Waiter
	percent map[Competitor]float64
	largest []event.Neighbour
}

// AttributeWaiting divides a container's waiting among the groups. It prefers the measured totals of the groups.
// Alerts report only the largest neighbors, so the rest of the waiting is then
// unknown.
func AttributeWaiting(s Waiter, c event.Contention) Attribution {
	a := Attribution{subject: s, percent: map[Competitor]float64{}, largest: c.CPUTakenBy}
	for _, n := range c.CPUTakenBy {
		a.percent[s.GroupOf(n.Name)] += n.WaitPercent
	}

	if g := c.CPUWaitGroups; g != nil {
		a.percent = map[Competitor]float64{OwnThreads: g.OwnPercent, OtherPods: g.PodsPercent, SystemServices: g.SystemPercent}
	}

	a.percent[UnknownCompetitor] = max(0, 100-a.percent[OwnThreads]-a.percent[OtherPods]-a.percent[SystemServices])
	return a
}

// Measured reports whether anything is known about the processes that ran.
func (a Attribution) Measured() bool { return a.percent[UnknownCompetitor] < 100 || len(a.largest) > 0 }

// Percent returns a group's share of the waiting.
func (a Attribution) Percent(g Competitor) float64 { return a.percent[g] }

// Main returns the group that caused most of the waiting, or Mixed.
func (a Attribution) Main() Competitor {
	for _, g := range []Competitor{OwnThreads, OtherPods, SystemServices, UnknownCompetitor} {
		if a.percent[g] > limit.CulpritPercent {
			return g
		}
	}
	return MixedCompetitors
}

// knownPercent omits short waits, which have no known cause and are evidence for no group.
func (a Attribution) knownPercent() float64 {
	return a.percent[OwnThreads] + a.percent[OtherPods] + a.percent[SystemServices]
}

// OwnShare returns the share of the waiting with a known cause that the container's own threads cause. Some cause must be known.
func (a Attribution) OwnShare() float64 { return a.percent[OwnThreads] / a.knownPercent() }

// WaitsMostlyForItself reports whether the container's own threads cause most of the waiting that has a known cause.
// Otherwise, other processes can have doubled the duration of its work.
func (a Attribution) WaitsMostlyForItself() bool { return a.percent[OwnThreads] > a.knownPercent()/2 }

// WaitsLargelyForItself is a weaker condition, for work that no client awaits. It must hold among all waits, or among
// those with a known cause.
func (a Attribution) WaitsLargelyForItself() bool {
	holdsAmong := func(total float64) bool {
		isLarge := a.percent[OwnThreads] >= max(total*limit.RemedyPercent/100, a.percent[SystemServices])
		podsHaveMajority := a.percent[OtherPods] > total*limit.CulpritPercent/100

		return total > 0 && isLarge && !podsHaveMajority
	}
	return holdsAmong(100) || holdsAmong(a.knownPercent())
}

// Overloads reports whether a container that waits for itself has work on its CPUs for most of the time. New work
// then waits longer for earlier work than it runs. The container gets only a share of the CPUs during that time.
func (a Attribution) Overloads(usedCores float64, cpus int) bool {
	availableCores := a.OwnShare() * float64(cpus)
	return usedCores > availableCores/2
}

// Culprit returns the one neighbor that caused most of the waiting, if there is such a neighbor.
func (a Attribution) Culprit() (event.Neighbour, bool) {
	for _, n := range a.largest {
		group := a.subject.GroupOf(n.Name)
		isOtherProcess := group == OtherPods || group == SystemServices
		if isOtherProcess && n.WaitPercent > limit.CulpritPercent {
			return n, true
		}
	}
	return event.Neighbour{}, false
}

// culpritInPod reports whether the culprit is another container of the same pod.
func (a Attribution) culpritInPod() bool {
	n, found := a.Culprit()
	return found && a.subject.sharesPod(n.Name)
}
