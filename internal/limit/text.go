package limit

import "fmt"

// Pod findings, workload findings and web pages all use these sentences.
const (
	// StepReason explains a recommended limit that is not known to be enough.
	StepReason = "This limit is a step: the throttling hides the real demand, so it may be too low or too high. Set it, and kernel-gossip will measure again."
	// CappedReason explains a recommended value that is lower than needed because of a LimitRange
	// or a ResourceQuota.
	CappedReason = "The container needs more than the namespace allows, so this value may not be enough."
	// WaitingThreadsReason explains a limit that is enough although the demand is unknown.
	WaitingThreadsReason = "This limit is enough for the threads that are throttled now."
	// BacklogReason extends WaitingThreadsReason with advice on how to measure the demand. The
	// advice does not apply to the demand during startup.
	BacklogReason = WaitingThreadsReason + " It is a first step, because the demand is unknown. A week at this limit shows whether less is enough."
	// RecentThrottlingReason explains why no higher limit is recommended for a throttled container.
	RecentThrottlingReason = "Over the past days, at most 1% of periods needed more than the current limit. The recommended limit rises if the throttling continues."
)

// StartupSentence returns a sentence that compares two limits: the limit needed during startup, and
// the limit needed afterward. Pass 0 for the second limit if it is not known yet.
func StartupSentence(startup, running float64) string {
	if running <= 0 {
		return fmt.Sprintf("The container needs %s to start. Its demand after the start is not known yet.", Format(startup))
	}
	return fmt.Sprintf("The container needs %s to start and %s once it runs.", Format(startup), Format(running))
}

// ResizedInPlace explains that only the running pods have a higher limit. The limits are in cores.
func ResizedInPlace(pods, template float64) string {
	return fmt.Sprintf("The pods were resized in place to %s, but the pod template still has %s. The next rollout restores that limit", Format(pods), Format(template))
}
