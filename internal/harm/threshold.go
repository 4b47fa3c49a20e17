package harm

import (
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// An exporter judges delays by the threshold of their workload. An impact keeps that threshold, so that the views can
// state it, and so that past harm ends if the threshold is raised.

// WithThreshold adds the threshold in an exporter's report, or 0, to an impact of throttling. i may be nil.
func WithThreshold(i *v1alpha1.Impact, seconds float64) *v1alpha1.Impact {
	hasDelay := TypeOf(i) == v1alpha1.ImpactDelayedRequests || TypeOf(i) == v1alpha1.ImpactQueuedWork || TypeOf(i) == v1alpha1.ImpactNoMeasuredHarm
	if !hasDelay || seconds == 0 {
		return i
	}

	judged := *i
	judged.MaxDelaySeconds = seconds
	return &judged
}

// ThresholdOf returns the threshold that applied to an impact, or the default if that is unknown.
func ThresholdOf(i *v1alpha1.Impact) delay.Threshold {
	return delay.ReportedThreshold(i.MaxDelaySeconds)
}

// IsTolerated reports whether an impact is a server's delay that is harmless only because its threshold is above the
// default. i may be nil.
func IsTolerated(i *v1alpha1.Impact) bool {
	isServers := TypeOf(i) == v1alpha1.ImpactNoMeasuredHarm && !HasRareRequests(i)
	return isServers && ThresholdOf(i).Tolerates(delay.Delay{Seconds: i.DelaySeconds, AtLeast: i.LowerBound})
}

// UnderThreshold returns what a stored impact means under the current threshold, which is 0 if it is unknown. i may be nil.
func UnderThreshold(i *v1alpha1.Impact, seconds float64) *v1alpha1.Impact {
	isHarmfulDelay := TypeOf(i) == v1alpha1.ImpactDelayedRequests || (IsSensitive(i) && !IsSaturated(i))
	if !isHarmfulDelay || seconds <= ThresholdOf(i).Seconds() || seconds < DelayOf(i).Seconds {
		return i
	}
	if IsSensitive(i) {
		return WithThreshold(WithoutSensitivity(i), seconds)
	}

	harmless := *WithThreshold(i, seconds)
	harmless.Type = v1alpha1.ImpactNoMeasuredHarm
	if i.DroppedDatagramsPerSecond > 0 {
		harmless.Type = v1alpha1.ImpactDroppedDatagrams
	}
	return &harmless
}

// UnderSettings returns what an earlier impact means under a workload's current settings. i may be nil.
func UnderSettings(i *v1alpha1.Impact, maxDelaySeconds float64, isSensitive bool) *v1alpha1.Impact {
	if !isSensitive {
		i = WithoutSensitivity(i)
	}
	return UnderThreshold(i, maxDelaySeconds)
}

// DescribeThreshold returns a sentence without the final period, or "" if the threshold is unknown or decides nothing.
// It applies to rare requests and to queued work only in a latency-sensitive container. i may be nil.
func DescribeThreshold(i *v1alpha1.Impact, isSensitive bool) string {
	if !HasDelay(i) || i.MaxDelaySeconds == 0 {
		return ""
	}

	switch {
	case DelayOf(i).Seconds == 0 && (IsSaturated(i) || !isSensitive):
		return ""
	case DelayOf(i).Basis == LowerBound && !ThresholdOf(i).IsRaised():
		t := ThresholdOf(i)
		return "The threshold is " + FormatSeconds(t.Seconds()) + ", or " + FormatSeconds(t.BoundSeconds()) + " for a lower bound"
	}
	return "The threshold is " + FormatSeconds(i.MaxDelaySeconds)
}
