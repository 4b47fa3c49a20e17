package verdict

import (
	"slices"
	"time"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// A delay from a container's start says little about the running container, so any newer evidence replaces that delay.

// warmUp is the time in which the start causes its worst delay. A later peak comes from the load.
const warmUp = 2 * time.Minute

// supersedeStarts returns the peaks without the harm of their starts, if a replica has newer evidence. The needs of
// those peaks still count. current may be nil.
func (s state) supersedeStarts(current *v1alpha1.Replica) []v1alpha1.Replica {
	peaks := slices.Clone(s.peaks)
	for i, p := range peaks {
		isLaterPeak := func(other v1alpha1.Replica) bool {
			return harm.PeakTime(other).After(harm.PeakTime(p)) && harm.Matters(other.Impact) && !s.isDelayAtStart(other)
		}
		hasNewerEvidence := describesDelay(current) || slices.ContainsFunc(s.peaks, isLaterPeak)

		if hasNewerEvidence && s.isDelayAtStart(p) {
			peaks[i].Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactSlowerStart, LastSeen: p.Impact.LastSeen}
		}
	}

	return peaks
}

// describesDelay is false for an idle replica, which says nothing about the load that followed its start.
func describesDelay(r *v1alpha1.Replica) bool {
	if r == nil {
		return false
	}

	isThrottled := ptr.Deref(r.ThrottlePercentage, 0) > 100*limit.Budget
	return isThrottled || r.DelaySeconds != nil || harm.QueueOf(r.Performance).IsReported()
}

func (s state) isDelayAtStart(p v1alpha1.Replica) bool {
	started := s.startOf(p.Pod)
	age := harm.PeakTime(p).Sub(started)

	return harm.TypeOf(p.Impact) == v1alpha1.ImpactDelayedRequests && !started.IsZero() && age >= 0 && age < warmUp
}

// startOf returns when a pod's container started, or the zero time.
func (s state) startOf(pod string) time.Time {
	if i := slices.IndexFunc(s.Replicas, func(r Replica) bool { return r.Name == pod }); i >= 0 {
		return s.Replicas[i].Started
	}
	return time.Time{}
}
