package advice

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// recommendForBursts returns recommendations for a container that needs more CPU only in short bursts, because
// its average usage is far below its limit. A CPU burst allowance is suggested
// only while there is no prediction for a higher limit. Removing the limit is suggested only if the
// node has idle CPU.
func recommendForBursts(f Finding, v cpuStats) []Recommendation {
	e := &f.Evidence
	hasLowUsage := v.limitCores != nil && v.usedCores != nil && 100*(*v.usedCores) < lowUsagePercent*(*v.limitCores)
	if !hasLowUsage {
		return nil
	}

	var all []Recommendation
	var peak *float64
	if e.Prediction != nil && e.Prediction.Outcome == event.OutcomePredicted {
		peak = e.Prediction.PeakCores
	} else {
		all = append(all, allowBurst(f))
	}

	if !nodeIsBusy(e) {
		all = append(all, removeLimit(f, *v.limitCores, peak))
	}

	return all
}

func allowBurst(f Finding) Recommendation {
	r := Recommendation{
		Action:     AllowBurst,
		Confidence: Medium,
		Reason:     "On Linux 5.14 or newer, cpu.max.burst (cgroup v2) or cpu.cfs_burst_us (v1) lets busy periods use the quota that quiet periods left over.",
	}

	if f.CgroupPath == "" {
		r.Reason += " Kubernetes has no field for this setting, so use the container runtime to set it."
	}

	return r
}

// removeLimit recommends removing the CPU limit. cores is the current limit, and peak is the highest predicted
// usage in cores, or nil. A finding with a CgroupPath is about a service outside of pods.
func removeLimit(f Finding, cores float64, peak *float64) Recommendation {
	reason := "Without a limit, bursts can use idle CPU. On a busy node, the CPU request sets the container's share, but a small request can still mean long waits."
	if f.CgroupPath != "" {
		reason = "Without a limit, bursts can use idle CPU. On a busy machine, the weight (CPUWeight in systemd) sets the service's share, but a small weight can still mean long waits."
	}

	if peak != nil {
		reason += fmt.Sprintf(" The container may then use about %s instead of %s in its busiest period, which can delay neighbors on a full %s.", limit.Format(*peak), limit.Format(cores), f.wording("node", "machine"))
	} else {
		reason += " Keep the limit if neighbors need strict isolation."
	}

	if f.CgroupPath == "" {
		reason += " A LimitRange or a ResourceQuota may require a limit. A Guaranteed pod becomes Burstable. A limit can't be removed in place, so change the pod template."
	}

	return Recommendation{Action: RemoveCPULimit, Confidence: Low, Reason: reason + " " + noFurtherAdviceNote}
}

// noFurtherAdviceNote is appended to recommendations to remove a CPU limit.
const noFurtherAdviceNote = "kernel-gossip gives no CPU limit advice for a container without a limit."
