package limit

import (
	"cmp"
	"slices"
)

// WholePod is shown in place of a container's name if a limit is a pod-level limit.
const WholePod = "(pod)"

// Sharer is a container that shares its pod's quota with other containers.
type Sharer struct {
	Name      string
	Usage     float64 // in any unit that is the same for all containers
	Throttled float64 // share of the container's periods, from 0 to 1
}

// Load ranks the containers by how much of the pod's quota they use when that quota runs out. Average
// usage would not do, because a steady sidecar can use as much as an application's rare bursts.
// Adding Budget (1%) keeps containers that are never throttled ranked by their usage.
func (s Sharer) Load() float64 { return s.Usage * (Budget + s.Throttled) }

// Quiet reports whether the container contributes little to the throttling of the busiest container.
func (s Sharer) Quiet(busiest Sharer) bool { return s.Load() < busiest.Load()/4 }

// Affected reports whether the container is throttled often enough to count as a victim.
func (s Sharer) Affected() bool { return s.Throttled > 0.05 }

// Sharing returns the container that uses most of a pod-level limit, and the sorted names of its
// victims. A victim is a quiet container that is throttled nevertheless.
func Sharing(all []Sharer) (busiest string, victims []string) {
	if len(all) == 0 {
		return "", nil
	}

	// If the loads are equal, the first name in alphabetical order wins.
	top := slices.MaxFunc(all, func(a, b Sharer) int {
		return cmp.Or(cmp.Compare(a.Load(), b.Load()), cmp.Compare(b.Name, a.Name))
	})
	if !(top.Usage > 0) { // also rejects NaN
		return "", nil
	}

	for _, c := range all {
		if c.Quiet(top) && c.Affected() {
			victims = append(victims, c.Name)
		}
	}

	slices.Sort(victims)
	return top.Name, victims
}
