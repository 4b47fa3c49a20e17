package summary

import (
	"fmt"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// This file says what follows a fix: the final limit, or the next cause of slow requests.

// OffersFinalLimit reports whether the limit is enough, and a measured need can replace it.
func (s *Summary) OffersFinalLimit() bool { return s.resolved && s.SetTo != "" }

// describeFinalLimit says what a step still needs for its final limit.
func describeFinalLimit(c v1alpha1.WorkloadChange) string {
	const subject = "A lower limit may be enough. The final limit needs "

	now := harm.LoadOf(c.After)
	peak := c.PeakLoad
	switch {
	case c.MeasuredPercentage == nil:
		return subject + "ten minutes under a load like the peak's."
	case verdict.SawFinalLoad(c):
		return subject + "five minutes in which the demand of each pod is known, after its start."
	case now.RequestsPerSecond > 0 && verdict.FinalLoad*now.RequestsPerSecond < peak.RequestsPerSecond:
		return fmt.Sprintf("%sa load like the peak's. Each pod served %.1f requests per second then, and serves %.1f now.",
			subject, peak.RequestsPerSecond, now.RequestsPerSecond)
	case peak.CappedAtCores > 0:
		return fmt.Sprintf("%sa load like the peak's. Each pod wanted more than %s then, and uses %s now.",
			subject, limit.Format(peak.CappedAtCores), limit.Format(now.CPUUsageCores))
	}

	return fmt.Sprintf("%sa load like the peak's. Each pod used %s then, and uses %s now.", subject, limit.Format(peak.CPUUsageCores), limit.Format(now.CPUUsageCores))
}

// describeNextCause returns "" unless the slowest requests have gained less than half of the delay that the limit added.
func describeNextCause(c v1alpha1.WorkloadChange) string {
	// Waiting explains slow requests if the threads wait half as long as they run.
	const notableWait = 0.5

	before := c.Before.SlowestRequestsSeconds
	after := c.After.SlowestRequestsSeconds
	if before == nil || after == nil || harm.MissesQueue(c.Before) || showsQueue(c.Before) && *after <= *before {
		return ""
	}

	expected := *before - ptr.Deref(c.Before.DelaySeconds, 0)/2
	isStillSlow := *after > expected && *after > delay.HarmfulSeconds
	if !isStillSlow || ptr.Deref(c.After.DelaySeconds, 0) > delay.HarmfulShare**after {
		return ""
	}

	const subject = "The CPU limit no longer explains the slow requests."
	wait := c.After.CPUWaitCores
	used := ptr.Deref(c.After.CPUUsageCores, 0)
	switch {
	case wait == nil || used == 0:
		return subject
	case *wait >= notableWait*used:
		return fmt.Sprintf("%s The container waits for a CPU in %.0f%% of its runnable time, so raise its CPU request, or move it to a quieter node.",
			subject, 100**wait/(*wait+used))
	}

	return subject + " The container hardly waits for a CPU, so check the application and its backends."
}
