package harm

import (
	"math"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// This file converts the exporter's verdict to the impacts that findings store and views print. It judges nothing.

// OfVerdict returns the impact that a container's row shows, or nil if the container has no problem. The verdict was made
// at the given time, and may be nil.
func OfVerdict(v *event.Verdict, at time.Time) *v1alpha1.Impact {
	if v == nil {
		return nil
	}

	shown := CurrentOrPeak(FromEvent(v.OfLimit), PeakOf(v, at))
	if other := FromEvent(v.Other); other != nil && !Precedes(shown, other) {
		return other
	}
	return shown
}

// OfFinding returns the impact of a pod's active finding. A user's own finding stores none until the operator analyzes it.
func OfFinding(k *v1alpha1.KernelWhisper) *v1alpha1.Impact {
	if k.Status.Impact != nil {
		return k.Status.Impact
	}
	return OfPod(k)
}

// CurrentOrPeak returns what the CPU limit costs now, or else the harm that has ended. Both may be nil.
func CurrentOrPeak(current, peak *v1alpha1.Impact) *v1alpha1.Impact {
	if peak == nil || IsCurrentCost(current) {
		return current
	}
	return peak
}

// PeakOf returns the peak of a verdict that was made at the given time, or nil.
func PeakOf(v *event.Verdict, at time.Time) *v1alpha1.Impact {
	if v == nil || v.Peak == nil {
		return nil
	}

	age := time.Duration(v.Peak.AgeSeconds * float64(time.Second))
	return EndedAt(FromEvent(v.Peak), at.Add(-age))
}

// EndedAt returns an impact as past harm.
func EndedAt(i *v1alpha1.Impact, at time.Time) *v1alpha1.Impact {
	past := *i
	past.LastSeen = &metav1.Time{Time: at.UTC().Round(time.Second)}
	return &past
}

// FromEvent returns nil for nil.
func FromEvent(i *event.Impact) *v1alpha1.Impact {
	if i == nil {
		return nil
	}
	return &v1alpha1.Impact{
		Type:                      v1alpha1.ImpactType(i.Type),
		Count:                     int64(i.Count),
		DelaySeconds:              i.DelaySeconds,
		LowerBound:                i.LowerBound,
		DelayedPercentage:         i.DelayedPercentage,
		ShareUnknown:              v1alpha1.ShareUnknownReason(i.ShareUnknown),
		MeanDelaySeconds:          i.MeanDelaySeconds,
		WaitSeconds:               i.WaitSeconds,
		RareRequestDelaySeconds:   i.RareRequestDelaySeconds,
		Percentage:                i.Percentage,
		QueueSeconds:              i.QueueSeconds,
		Saturated:                 i.Saturated,
		DroppedDatagramsPerSecond: i.DroppedDatagramsPerSecond,
		LatencySensitive:          i.LatencySensitive,
		MaxDelaySeconds:           i.MaxDelaySeconds,
	}
}

// ToEvent rounds times to 0.1 ms, so that all views show the same value. It returns nil for nil.
func ToEvent(i *v1alpha1.Impact) *event.Impact {
	if i == nil {
		return nil
	}

	round := func(seconds float64) float64 { return math.Round(seconds*1e4) / 1e4 }
	return &event.Impact{
		Type:                      string(i.Type),
		Count:                     uint64(max(i.Count, 0)),
		DelaySeconds:              round(i.DelaySeconds),
		LowerBound:                i.LowerBound,
		DelayedPercentage:         math.Round(10*i.DelayedPercentage) / 10,
		ShareUnknown:              string(i.ShareUnknown),
		MeanDelaySeconds:          round(i.MeanDelaySeconds),
		WaitSeconds:               round(i.WaitSeconds),
		RareRequestDelaySeconds:   round(i.RareRequestDelaySeconds),
		Percentage:                i.Percentage,
		QueueSeconds:              round(i.QueueSeconds),
		Saturated:                 i.Saturated,
		DroppedDatagramsPerSecond: i.DroppedDatagramsPerSecond,
		LatencySensitive:          i.LatencySensitive,
		MaxDelaySeconds:           i.MaxDelaySeconds,
	}
}
