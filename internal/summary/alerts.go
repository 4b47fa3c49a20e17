package summary

import (
	"fmt"
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/sensitive"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// MissingAlert says that the CPU limit can delay a container's work without an alert.
type MissingAlert struct {
	Text string
	// Command makes the alert cover that work, and completes Text. It may be empty.
	Command string
}

// describeMissingAlert returns the zero value if an alert covers the container.
func (s *Summary) describeMissingAlert(ofLimit *v1alpha1.Impact) MissingAlert {
	isQueued := impact.TypeOf(ofLimit) == v1alpha1.ImpactQueuedWork
	isRare := impact.HasRareRequests(ofLimit)
	hasNoDelay := impact.TypeOf(ofLimit) == v1alpha1.ImpactNoMeasuredHarm && ofLimit.DelaySeconds == 0
	isShort := isRare && ofLimit.RareRequestDelaySeconds <= delay.HarmfulSeconds
	mayAnnotate := s.CgroupPath == "" && !s.Unverified

	switch {
	case impact.IsHarm(s.Impact):
		return MissingAlert{}
	case isShort, (isQueued || isRare) && s.isLatencySensitive():
		return MissingAlert{Text: "That is too little or too brief for an alert."}
	case (isQueued || isRare) && mayAnnotate:
		return s.offerAnnotation()
	case isQueued:
		return MissingAlert{Text: "No alert covers queued work."}
	case isRare:
		return MissingAlert{Text: fmt.Sprintf("A latency alert needs a recurring delay above %d s.", delay.SevereSeconds)}
	case hasNoDelay && !s.hasMeasuredRequests() && !s.isLatencySensitive():
		return MissingAlert{Text: "Without measured requests, no latency alert covers this container."}
	}
	return MissingAlert{}
}

func (s *Summary) offerAnnotation() MissingAlert {
	workload := owner.NewRef(s.Namespace, s.Kind, s.Name)
	if workload.IsBatch() { // The annotation has no effect on batch work.
		return MissingAlert{}
	}

	text := "If somebody waits for this, get an alert with:"
	if !sensitive.HasOwnAnnotation(workload) {
		text = "If somebody waits for this, get alerts for its whole namespace with:"
	}
	return MissingAlert{Text: text, Command: sensitive.Command(workload)}
}

func (s *Summary) isLatencySensitive() bool {
	isMarked := func(k *v1alpha1.KernelWhisper) bool { return k.Spec.Evidence.LatencySensitive }
	return s.latencySensitive || slices.ContainsFunc(s.activeFindings(Throttling), isMarked)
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
