package summary

import (
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// explainIncrease returns the sentence that connects the CPU usage with a higher recommended limit. It
// returns "" if there is no such limit, or if the answer shows no usage.
func (s *Summary) explainIncrease() string {
	measured := s.row()
	current := ptr.Deref(s.LimitCores, 0)
	recommended := s.RecommendedCores()

	isIncrease := current > 0 && recommended > current
	isOutdated := s.ChangedLimitCores != nil || s.IsResizedInPlace()
	showsUsage := measured.CPUUsageCores != nil && measured.ThrottlePercentage != nil
	if !isIncrease || isOutdated || !showsUsage {
		return ""
	}

	quotas := limit.CompareQuotas(current, recommended)
	if *measured.CPUUsageCores >= cheaper.AtLimitShare*current {
		return "The current limit caps the usage: " + quotas + "."
	}

	return "A limit must cover bursts, not the average usage: " + quotas + "."
}
