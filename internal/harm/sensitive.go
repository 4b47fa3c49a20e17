package harm

import (
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// The kernel can't know whether anybody waits for rare requests or queued work. In a latency-sensitive workload,
// the owner has said so, and both are harm.

// asSensitive returns what an impact means for a latency-sensitive workload. rareDelayIsHarmless is the exporter's verdict.
func asSensitive(i *v1alpha1.Impact, rareDelayIsHarmless bool) *v1alpha1.Impact {
	threshold := ThresholdOf(i)
	minSeconds := delay.ContinuingFactor * threshold.Seconds() // Alerts and users' own findings have no verdict.
	toleratesQueue := !IsSaturated(i) && threshold.Excuses(i.QueueSeconds)
	delaysRareRequests := i.RareRequestDelaySeconds > minSeconds && !rareDelayIsHarmless
	queuesLonger := !delaysRareRequests || IsSaturated(i) || i.QueueSeconds > i.RareRequestDelaySeconds

	switch {
	case i.Type == v1alpha1.ImpactQueuedWork && !toleratesQueue && queuesLonger:
		queued := *i
		queued.LatencySensitive = true
		return &queued
	case delaysRareRequests:
		return WithThreshold(ofAwaitedRequests(i.RareRequestDelaySeconds), i.MaxDelaySeconds)
	}
	return i
}

func ofAwaitedRequests(seconds float64) *v1alpha1.Impact {
	return &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: seconds, LatencySensitive: true}
}

// WithoutSensitivity returns what a stored impact means after the annotation was removed. i may be nil.
func WithoutSensitivity(i *v1alpha1.Impact) *v1alpha1.Impact {
	if !IsSensitive(i) {
		return i
	}

	plain := *i
	plain.LatencySensitive = false
	if IsAwaitedRareDelay(i) {
		plain.Type = v1alpha1.ImpactNoMeasuredHarm
		plain.RareRequestDelaySeconds = i.DelaySeconds
		plain.DelaySeconds = 0
	}
	return &plain
}

// IsSensitive reports whether an impact is harm only because the workload is latency-sensitive. i may be nil.
func IsSensitive(i *v1alpha1.Impact) bool { return i != nil && i.LatencySensitive }

// IsAwaitedRareDelay reports whether an impact's DelaySeconds is the typical delay of rare requests. i may be nil.
func IsAwaitedRareDelay(i *v1alpha1.Impact) bool {
	return IsSensitive(i) && i.Type == v1alpha1.ImpactDelayedRequests
}
