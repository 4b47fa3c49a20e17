package verdict

import "github.com/kernel-gossip/kernel-gossip/event"

// Need is the CPU limit that containers have needed at their new limit. The zero value means unknown.
type Need struct {
	Cores   float64
	Seconds float64 // the length of the shortest measurement
}

// needOf returns the need of a run that still has the given limit.
func needOf(run *event.ContainerRecord, limitCores float64) Need {
	hasLimit := run.CPULimit != nil && event.SameLimit(*run.CPULimit, limitCores) && !run.CPULimitInherited
	if !hasLimit || run.NeededCPULimit == 0 || len(run.Steps) == 0 {
		return Need{}
	}

	lastStep := run.Steps[len(run.Steps)-1]
	return Need{Cores: run.NeededCPULimit, Seconds: lastStep.Start.Sub(run.NeedMeasuredSince).Seconds() + lastStep.Seconds}
}

// highestNeed returns the need that covers all replicas. It is unknown if that of any replica is.
func highestNeed(replicas []Need) (highest Need) {
	for i, n := range replicas {
		if n.Cores == 0 || n.Seconds <= 0 {
			return Need{}
		}

		highest.Cores = max(highest.Cores, n.Cores)
		if i == 0 || n.Seconds < highest.Seconds {
			highest.Seconds = n.Seconds
		}
	}
	return highest
}
