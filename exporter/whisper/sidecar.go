package whisper

import (
	"math"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// addThrottledSidecar adds another container of the pod whose throttling can explain the failed probe. If
// there are several, it chooses the container whose throttling rose most when the probe began to fail.
func (f *probeFailure) addThrottledSidecar(out *event.ContainerRestart, pod []event.ContainerRecord) {
	largestRise := math.Inf(-1)
	for i := range pod {
		other := &pod[i]
		hasOwnLimit := other.CPULimit != nil && !other.CPULimitInherited
		endedEarlier := other.Ended != nil && other.Ended.Before(f.earliestKill)
		if other.ContainerName == out.ContainerName || !hasOwnLimit || endedEarlier {
			continue
		}

		during, before := f.throttlingOf(other)
		rise := during - ptr.Deref(before, 0)
		if during < limit.ExplainsRestartPercent || rise <= largestRise {
			continue
		}

		largestRise = rise
		out.ThrottledSidecar = other.ContainerName
		out.SidecarThrottledPercent = &during
		out.SidecarThrottledBeforePercent = before
	}
}

// throttlingOf returns the percentages of the time in which another container was throttled, while the probe
// failed and while the probe passed. The second value is nil if it is unknown.
func (f *probeFailure) throttlingOf(other *event.ContainerRecord) (during float64, before *float64) {
	inOther := *f
	inOther.history = other.Steps

	var measured event.ContainerRestart
	inOther.addMeasurements(&measured)

	return ptr.Deref(measured.StoppedPercent, 0), measured.StoppedBeforePercent
}
