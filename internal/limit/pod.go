package limit

import (
	"cmp"
	"slices"
)

// WholePod is shown in place of a container's name if a limit is a pod-level limit.
const WholePod = "(pod)"

// Sharer is a container of a pod with a pod-level limit.
type Sharer struct {
	Name      string
	Usage     float64 // in any unit that is the same for all containers
	Throttled float64 // share of the container's periods, from 0 to 1
}

// Sharing returns the container that uses most of a pod-level limit, and the sorted names of its
// victims. A victim is throttled beyond [Budget], although it uses at most a quarter as much CPU.
func Sharing(all []Sharer) (busiest string, victims []string) {
	const quiet = 0.25
	if len(all) == 0 {
		return "", nil
	}
	most := slices.MaxFunc(all, func(a, b Sharer) int { return cmp.Or(cmp.Compare(a.Usage, b.Usage), cmp.Compare(b.Name, a.Name)) })
	if !(most.Usage > 0) {
		return "", nil
	}
	for _, c := range all {
		if c.Usage <= quiet*most.Usage && c.Throttled > Budget {
			victims = append(victims, c.Name)
		}
	}
	slices.Sort(victims)
	return most.Name, victims
}
