package summary

import (
	"fmt"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// describeMissingWarning returns a sentence if the CPU limit can delay the container's work without a warning.
func (s *Summary) describeMissingWarning(ofLimit *v1alpha1.Impact) string {
	hasNoDelay := impact.TypeOf(ofLimit) == v1alpha1.ImpactNoMeasuredHarm && ofLimit.DelaySeconds == 0

	switch {
	case impact.IsHarm(s.Impact):
		return ""
	case impact.TypeOf(ofLimit) == v1alpha1.ImpactQueuedWork:
		return "No latency warning covers queued work."
	case impact.HasRareRequests(ofLimit):
		return fmt.Sprintf("A latency alert needs a recurring delay above %d s.", delay.SevereSeconds)
	case hasNoDelay && !s.hasMeasuredRequests():
		return "Without measured requests, no latency warning covers this container."
	}
	return ""
}

func (s *Summary) hasMeasuredRequests() bool {
	pods := s.activeFindings(Throttling)
	holdsResponses := func(k *v1alpha1.KernelWhisper) bool { return k.Spec.Evidence.RequestsWithheld == event.RequestsHeld }
	isServer := func(k *v1alpha1.KernelWhisper) bool { return k.Spec.Evidence.Requests != nil }
	if slices.ContainsFunc(pods, holdsResponses) {
		return false
	}

	workloadIsServer := s.Workload != nil && s.Workload.Spec.Evidence.Requests != nil
	return workloadIsServer || slices.ContainsFunc(pods, isServer)
}
