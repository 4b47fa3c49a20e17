package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ImpactType is the kind of harm that a problem causes. Later releases may add types.
//
// +kubebuilder:validation:MaxLength=63
type ImpactType string

// The types of impact.
const (
	ImpactRestarts           ImpactType = "Restarts"
	ImpactOOMKills           ImpactType = "OOMKills"
	ImpactDelayedRequests    ImpactType = "DelayedRequests"
	ImpactDroppedDatagrams   ImpactType = "DroppedDatagrams"
	ImpactDroppedConnections ImpactType = "DroppedConnections"
	ImpactStalled            ImpactType = "Stalled"
	ImpactQueuedWork         ImpactType = "QueuedWork"
	ImpactSlowerStart        ImpactType = "SlowerStart"
	ImpactSlowerBatch        ImpactType = "SlowerBatch"
	ImpactNoMeasuredHarm     ImpactType = "NoMeasuredHarm"
)

// ShareUnknownReason says why a server has no share of delayed requests. Later releases may add reasons.
//
// +kubebuilder:validation:MaxLength=63
type ShareUnknownReason string

// The reasons for an unknown share.
const (
	ShareMultiplexed ShareUnknownReason = "Multiplexed"
	ShareHeld        ShareUnknownReason = "Held"
	ShareStreamed    ShareUnknownReason = "Streamed"
	ShareIncomplete  ShareUnknownReason = "Incomplete"
)

// Impact is the worst harm that a problem is measured to cause. The delay that the views show is the longest of
// delaySeconds, waitSeconds and, if the impact is harm, queueSeconds.
type Impact struct {
	// Type is Restarts, OOMKills, DelayedRequests, DroppedDatagrams, DroppedConnections, Stalled (on memory or waiting
	// for a CPU), QueuedWork, SlowerBatch, NoMeasuredHarm or SlowerStart. NoMeasuredHarm does not mean
	// harmless, because not every delay can be measured.
	Type ImpactType `json:"type"`
	// Count is the number of restarts or OOM kills in the most affected pod, if it is known.
	Count Count `json:"count,omitempty"`
	// DelaySeconds is how long the CPU limit delays the slowest 1% of requests. A lower bound applies to the most affected 1%.
	DelaySeconds Seconds `json:"delaySeconds,omitempty"`
	// LowerBound is true if delaySeconds is computed from the throttled intervals, or covers only a part of the traced
	// requests or of their responses. The real delay can then be several times as long.
	LowerBound bool `json:"lowerBound,omitempty"`
	// DelayedPercentage is the share of the requests that lost more than 50 ms. It is absent if it is 0 or unknown.
	DelayedPercentage Percent `json:"delayedPercentage,omitempty"`
	// ShareUnknown says why delayedPercentage is unknown: Multiplexed, Held, Streamed or Incomplete.
	ShareUnknown ShareUnknownReason `json:"shareUnknown,omitempty"`
	// MeanDelaySeconds is the mean time that the delayed requests of one minute lost to the CPU limit.
	MeanDelaySeconds Seconds `json:"meanDelaySeconds,omitempty"`
	// WaitSeconds is how long the slowest 1% of requests waited for a busy CPU.
	WaitSeconds Seconds `json:"waitSeconds,omitempty"`
	// RareRequestDelaySeconds is the typical throttled time of rare requests, which may be probes or scrapes.
	RareRequestDelaySeconds Seconds `json:"rareRequestDelaySeconds,omitempty"`
	// Percentage is the share of dropped connections, or of the time in which the container was stalled.
	Percentage Percent `json:"percentage,omitempty"`
	// QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
	// background work. A value above 30 is no duration, and means saturated.
	QueueSeconds Seconds `json:"queueSeconds,omitempty"`
	// Saturated is true if the container keeps using its whole CPU quota, so that a backlog may grow.
	Saturated bool `json:"saturated,omitempty"`
	// DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
	// only if that loss is harmful, and throttling explains most of it.
	DroppedDatagramsPerSecond Amount `json:"droppedDatagramsPerSecond,omitempty"`
	// LatencySensitive is true if the impact is harm only because the workload is latency-sensitive. The type is
	// then QueuedWork, or DelayedRequests with the typical delay of rare requests in delaySeconds.
	LatencySensitive bool `json:"latencySensitive,omitempty"`
	// MaxDelaySeconds is the threshold by which the exporter judged the delay, the queue time or the wait.
	MaxDelaySeconds Seconds `json:"maxDelaySeconds,omitempty"`
	// LastSeen is the time at which this impact was last measured. It is absent while the impact continues.
	LastSeen *metav1.Time `json:"lastSeen,omitempty"`
	// SourceSilent is true if the reports of this impact stopped at lastSeen. It is then unknown whether the impact
	// has ended.
	SourceSilent bool `json:"sourceSilent,omitempty"`
}

// Requests describes the requests to a server. A container that only answers health checks is no server.
type Requests struct {
	// PerSecond is the rate of requests to a replica. It is absent if it is unknown.
	PerSecond Amount `json:"perSecond,omitempty"`
	// SlowestSeconds is the mean duration of the slowest 1% of requests.
	SlowestSeconds *Seconds `json:"slowestSeconds,omitempty"`
	// SlowestThrottledSeconds is the part of slowestSeconds in which the container was throttled.
	SlowestThrottledSeconds *Seconds `json:"slowestThrottledSeconds,omitempty"`
	// HiddenDelaySeconds is a lower bound on the time that the CPU limit added to the most delayed 1% of requests. It is
	// absent unless that time is notable, and the slowest 1% do not show all of it, as with streamed responses.
	HiddenDelaySeconds Seconds `json:"hiddenDelaySeconds,omitempty"`
	// BelowThreshold is true if the exporter measured a delay that is too small or too brief to count as harm.
	BelowThreshold bool `json:"belowThreshold,omitempty"`
}

// Comparison shows how a container ran before and after a change of its CPU limit.
type Comparison struct {
	// Before was measured at the old limit.
	Before Performance `json:"before,omitempty,omitzero"`
	// After was measured at the new limit.
	After Performance `json:"after,omitempty,omitzero"`
}

// Performance describes a container at one CPU limit. A value that was not measured is absent.
type Performance struct {
	// SlowestRequestsSeconds is the mean duration of the slowest 1% of requests.
	SlowestRequestsSeconds *Seconds `json:"slowestRequestsSeconds,omitempty"`
	// DelaySeconds is how long the CPU limit delays the slowest 1% of requests.
	DelaySeconds *Seconds `json:"delaySeconds,omitempty"`
	// DelayIsLowerBound is true if the real delay can be several times as long as delaySeconds.
	DelayIsLowerBound bool `json:"delayIsLowerBound,omitempty"`
	// RareRequestDelaySeconds is the typical throttled time of rare requests, which may be probes or scrapes.
	RareRequestDelaySeconds *Seconds `json:"rareRequestDelaySeconds,omitempty"`
	// QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
	// background work. A value above 30 is no duration, and means saturated.
	QueueSeconds *Seconds `json:"queueSeconds,omitempty"`
	// Saturated is true if the container keeps using its whole CPU quota, so that a backlog may grow.
	Saturated bool `json:"saturated,omitempty"`
	// DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
	// only if that loss is harmful, and throttling explains most of it.
	DroppedDatagramsPerSecond Amount `json:"droppedDatagramsPerSecond,omitempty"`
	// LostDatagramsPerSecond is that rate whatever its cause. It is measured only after a change of the limit.
	LostDatagramsPerSecond *Amount `json:"lostDatagramsPerSecond,omitempty"`
	// RequestsPerSecond is the rate of requests to a replica.
	RequestsPerSecond *Amount `json:"requestsPerSecond,omitempty"`
	// Restarts is the number of restarts in the most affected pod.
	Restarts *Count `json:"restarts,omitempty"`
	// CPUUsageCores is the average CPU usage of a replica in cores.
	CPUUsageCores *Cores `json:"cpuUsageCores,omitempty"`
	// CPUWaitCores is the time per second that a replica's threads wait for a CPU, without throttling. It is measured only
	// after a change of the limit.
	CPUWaitCores *Cores `json:"cpuWaitCores,omitempty"`
}

// PreviousLimit describes a container at the CPU limit that it had before a resize.
type PreviousLimit struct {
	// LimitCores is that CPU limit in cores.
	LimitCores Cores `json:"limitCores"`

	Performance `json:",inline"`
}
