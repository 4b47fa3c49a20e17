package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// maxName keeps a text with three names within the 1024 bytes of an insight.
const maxName = 160

// Name returns the display name of a neighbor.
func (s Waiter) Name(neighbor string) string {
	switch {
	case neighbor == event.NodeThreads && s.CgroupPath != "":
		return "the machine's own threads"
	case neighbor == event.NodeThreads:
		return "the node's own threads"
	case neighbor == event.HiddenNeighbour:
		return "processes outside the namespace"
	case s.GroupOf(neighbor) == OwnThreads:
		return OwnThreads.noun()
	}

	return event.Truncate(neighbor, maxName)
}

func (g Competitor) noun() string {
	switch g {
	case OwnThreads:
		return "its own threads"
	case OtherPods:
		return "other pods"
	case SystemServices:
		return "system services"
	default:
		return "unknown processes"
	}
}

// Sentence says who caused the waiting, without a final period. It is empty if nothing is known.
func (a Attribution) Sentence() string {
	const caused = "Most of the waiting (%.0f%%) was caused by %s"
	main := a.Main()
	culprit, hasCulprit := a.Culprit()
	// A name is hidden if the reader has no permission to see it. a.largest is in descending order.
	culpritIsHidden := slices.ContainsFunc(a.largest, func(n event.Neighbour) bool {
		return n.Name == event.HiddenNeighbour && n.WaitPercent > limit.CulpritPercent
	})
	mainGroupHasNames := slices.ContainsFunc(a.largest, func(n event.Neighbour) bool {
		return n.Name != event.NodeThreads && a.subject.GroupOf(n.Name) == main
	})

	switch {
	case !a.Measured():
		return ""
	case hasCulprit:
		return fmt.Sprintf(caused, culprit.WaitPercent, a.subject.Name(culprit.Name))
	case main == OwnThreads, culpritIsHidden && (main == OtherPods || main == SystemServices): // A hidden name can stand for one neighbor or for many.
		return fmt.Sprintf(caused, a.percent[main], main.noun())
	case culpritIsHidden:
		return fmt.Sprintf(caused, a.largest[0].WaitPercent, a.subject.Name(event.HiddenNeighbour))
	case main == UnknownCompetitor:
		sentence := fmt.Sprintf("The cause of most of the waiting (%.0f%%) is unknown", a.percent[UnknownCompetitor])
		return sentence + a.listLargest("The largest known shares: ")
	case main == MixedCompetitors:
		return "Many processes competed for the CPU: " + a.listGroups() + a.listLargest("The largest shares: ")
	case len(a.largest) < 2, !mainGroupHasNames: // The record has no names for short waits, or for services that the exporter can't see.
		return fmt.Sprintf(caused, a.percent[main], main.noun())
	}

	sentence := fmt.Sprintf("Many processes competed for the CPU, and %s caused %.0f%% of the waiting", main.noun(), a.percent[main])
	return sentence + a.listLargest("The largest shares: ")
}

// listGroups lists the groups with a share of at least 1%, the largest first.
func (a Attribution) listGroups() string {
	groups := []Competitor{OwnThreads, OtherPods, SystemServices, UnknownCompetitor}
	slices.SortStableFunc(groups, func(x, y Competitor) int { return cmp.Compare(a.percent[y], a.percent[x]) })

	parts := []string{fmt.Sprintf("%s caused %.0f%% of the waiting", groups[0].noun(), a.percent[groups[0]])}
	for _, g := range groups[1:] {
		if a.percent[g] >= 1 {
			parts = append(parts, fmt.Sprintf("%s %.0f%%", g.noun(), a.percent[g]))
		}
	}

	return strings.Join(parts, ", ")
}

// listLargest returns a sentence about the largest neighbors, or "". The result starts with the period
// that ends the caller's sentence.
func (a Attribution) listLargest(introduction string) string {
	if list := a.listNeighbors(func(Competitor) bool { return true }); list != "" {
		return ". " + introduction + list
	}
	return ""
}

// Services lists the largest system services with their shares. It is empty if none has a name.
func (a Attribution) Services() string {
	return a.listNeighbors(func(g Competitor) bool { return g == SystemServices })
}

// listNeighbors lists the largest neighbors in the included groups, each with its WaitPercent.
// It omits neighbors below 1%.
func (a Attribution) listNeighbors(include func(Competitor) bool) string {
	var parts []string
	for _, n := range a.largest {
		if n.WaitPercent >= 1 && include(a.subject.GroupOf(n.Name)) {
			parts = append(parts, fmt.Sprintf("%s %.0f%%", a.subject.Name(n.Name), n.WaitPercent))
		}
	}
	return strings.Join(parts, ", ")
}
