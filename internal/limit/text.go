package limit

import "fmt"

// Pod findings, workload findings and web pages all use these sentences.
const (
	// StepReason explains a recommended limit that is not known to be enough.
	StepReason = "This limit is a step that may be too low or too high, because throttling hides the demand."
	// CappedReason explains a recommended value that is lower than needed because of a LimitRange
	// or a ResourceQuota.
	CappedReason = "The container needs more than the namespace allows, so this value may not be enough."
	// BacklogReason explains a limit that covers the threads that are throttled now.
	BacklogReason = "This limit is a step that may be higher than needed, because throttling hides the demand."
	// FirstMinutesReason explains a limit that may be needed only during startup.
	FirstMinutesReason = "Only the container's first minutes were measured, so it may need less later."
	// RecentThrottlingReason explains why no higher limit is recommended for a throttled container.
	RecentThrottlingReason = "Over the past days, at most 1% of periods needed more than the current limit. The recommended limit rises if the throttling continues."
)

// StartupSentence compares the limit needed during startup with the limit needed afterward, which is 0 if it
// is not known yet. It returns "" if the difference may be noise.
func StartupSentence(startup, running float64) string {
	const clearFactor = 1.5

	switch {
	case running <= 0:
		return FirstMinutesReason
	case startup < clearFactor*running:
		return ""
	}
	return fmt.Sprintf("The container needs %s to start and %s once it runs.", Format(startup), Format(running))
}

// ResizedInPlace explains that only the running pods have a higher limit. The limits are in cores.
func ResizedInPlace(pods, template float64) string {
	return fmt.Sprintf("The pods were resized in place to %s, but the pod template still has %s. The next rollout restores that limit", Format(pods), Format(template))
}
