package advice

import (
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file keeps the limit of a Docker container within its machine's CPUs, whoever has computed that limit.

func (f *Finding) highestLimit() float64 {
	return owner.HighestLimit(f.CgroupPath, int(ptr.Deref(f.Evidence.NodeCPUs, 0)))
}

// hasHighestLimit reports whether Docker rejects any higher limit, or may do so if the machine's CPUs are unknown.
func (f *Finding) hasHighestLimit() bool {
	current := f.Evidence.CPULimitCores
	if f.Evidence.ThrottlePercentage != nil {
		current = cpuStatsOf(&f.Evidence).limitCores
	}
	return ptr.Deref(current, 0) >= f.highestLimit()
}

func (f *Finding) hasWholeMachine() bool { return f.Evidence.NodeCPUs != nil && f.hasHighestLimit() }

// capForDocker changes only the decisions about Docker containers.
func (f *Finding) capForDocker(d decision) decision {
	highest := f.highestLimit()

	switch {
	case f.hasWholeMachine():
		return decision{origin: currentLimitSuffices}
	case d.Cores() <= highest:
		return d
	case f.hasHighestLimit():
		return decision{origin: dockerMayReject}
	}

	d.origin = fromDocker
	d.Millicores = limit.Millicores(highest)
	if f.Evidence.NodeCPUs == nil {
		d.Kind = limit.Step
	}

	return d
}

func (f *Finding) explainDockerCap() string {
	if f.Evidence.NodeCPUs == nil {
		return "The container may need more than one CPU. Docker rejects a limit above the machine's number of CPUs, and that number is unknown."
	}
	return "This limit covers all CPUs of the machine, and Docker accepts no higher limit."
}
