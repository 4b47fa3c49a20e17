package event

import "slices"

// Verdict is the exporter's answer about one container: who is harmed, by how much, why, and which limit ends that.
// The metrics, the events, the pages and the findings only read it.
type Verdict struct {
	// Harms occurred in the last minute, at the current limit.
	Harms []Harm `json:"harms,omitempty" max:"16"`
	// OfLimit is what the CPU limit costs now, harmful or not. It is nil if the container is hardly throttled.
	OfLimit *Impact `json:"of_limit,omitempty"`
	// Peak is the worst harm that the current limit has done in the last day, or nil.
	Peak *Impact `json:"peak,omitempty"`
	// AtPeak is the load in the worst minute of that harm. It is nil if Peak is.
	AtPeak *PeakLoad `json:"at_peak,omitempty"`
	// Other is the worst impact with another cause, such as a lack of memory, or nil.
	Other *Impact `json:"other,omitempty"`
	// These impacts have one of those causes each, or are nil. The event about that cause carries each as its [Judgment].
	OfWaiting, OfMemory, OfConnections *Impact `json:"-"`

	// IsEarly reports that the exporter started too recently to know every delay.
	IsEarly bool `json:"is_early,omitempty"`

	// ByPodLimit reports that a pod-level limit is the cause, so that the pod's verdict has the harm too.
	ByPodLimit bool `json:"by_pod_limit,omitempty"`
	// Parent is the path of a cgroup above a service, if its limit is the cause. The following limits are then its limits.
	Parent string `json:"parent,omitempty" is:"line" max:"4096"`
	// LimitCores is the current CPU limit. NeededCores is the recommended limit, if the current limit is too low and has done
	// harm or cost time in the last hour. Both are 0 otherwise.
	LimitCores  float64 `json:"limit_cores,omitempty" max:"8192"`
	NeededCores float64 `json:"needed_cores,omitempty" max:"8192"`
}

// Has reports whether the container suffers a kind of harm. v may be nil.
func (v *Verdict) Has(kind HarmKind) bool {
	return v != nil && slices.ContainsFunc(v.Harms, func(h Harm) bool { return h.Kind == kind })
}

// HarmKind names a harm. It is the label kind of the metric kernel_gossip_harm, so it does not depend on the evidence.
type HarmKind string

// The kinds of harm.
const (
	HarmDelay         HarmKind = "delay"
	HarmDatagrams     HarmKind = "datagrams"
	HarmRestart       HarmKind = "restart"
	HarmCPUWait       HarmKind = "cpu_wait"
	HarmConnections   HarmKind = "connections"
	HarmMemoryStall   HarmKind = "memory_stall"
	HarmOOMKill       HarmKind = "oom_kill"
	HarmHostTampering HarmKind = "host_tampering"
)

// HarmKinds returns all kinds of harm.
func HarmKinds() []HarmKind {
	return []HarmKind{HarmDelay, HarmDatagrams, HarmRestart, HarmCPUWait, HarmConnections, HarmMemoryStall, HarmOOMKill, HarmHostTampering}
}

// IsByLimit reports whether the CPU limit causes this kind of harm.
func (k HarmKind) IsByLimit() bool { return k == HarmDelay || k == HarmDatagrams || k == HarmRestart }

// Harm is one kind of harm with its size.
type Harm struct {
	Kind HarmKind `json:"kind" is:"name"`
	// Multiple is the size divided by its threshold, but at least 1. It is 1 for a single event, and at least 4 for saturation.
	Multiple float64 `json:"multiple" min:"1"`
	// Ratio is the size of harm that is a share of the time or of the connections.
	Ratio float64 `json:"ratio,omitempty" max:"1"`
	// WaitSeconds is the size of a server's wait for a CPU, unless that harm is ending.
	WaitSeconds float64 `json:"wait_seconds,omitempty" max:"604800"`
	// MayBeOutlier reports that a delay rests on so few requests that some replica of a large fleet always has one.
	MayBeOutlier bool `json:"may_be_outlier,omitempty"`
}

// Impact is the form in which an event carries the API's type of that name, which describes the fields.
type Impact struct {
	Type                      string  `json:"type" is:"line" max:"63"`
	Count                     uint64  `json:"count,omitempty"`
	DelaySeconds              float64 `json:"delay_seconds,omitempty" max:"604800"`
	LowerBound                bool    `json:"lower_bound,omitempty"`
	DelayedPercentage         float64 `json:"delayed_percentage,omitempty" max:"100"`
	ShareUnknown              string  `json:"share_unknown,omitempty" is:"line" max:"63"`
	MeanDelaySeconds          float64 `json:"mean_delay_seconds,omitempty" max:"604800"`
	WaitSeconds               float64 `json:"wait_seconds,omitempty" max:"604800"`
	RareRequestDelaySeconds   float64 `json:"rare_request_delay_seconds,omitempty" max:"604800"`
	Percentage                float64 `json:"percentage,omitempty" max:"100"`
	QueueSeconds              float64 `json:"queue_seconds,omitempty" max:"604800"`
	Saturated                 bool    `json:"saturated,omitempty"`
	DroppedDatagramsPerSecond float64 `json:"dropped_datagrams_per_second,omitempty" max:"1000000000"`
	LatencySensitive          bool    `json:"latency_sensitive,omitempty"`
	MaxDelaySeconds           float64 `json:"max_delay_seconds,omitempty" max:"300"`
	// AgeSeconds is how long ago a peak occurred. Unlike a time, it does not depend on the sender's clock.
	AgeSeconds float64 `json:"age_seconds,omitempty" max:"604800"`
}

// PeakLoad is the form in which an event carries the API's type of that name, which describes the fields.
type PeakLoad struct {
	ThrottlePercentage     float64  `json:"throttle_percentage" max:"100"`
	CPUUsageCores          float64  `json:"cpu_usage_cores" max:"8192"`
	RequestsPerSecond      *float64 `json:"requests_per_second,omitempty" min:"0"`
	SlowestRequestsSeconds *float64 `json:"slowest_requests_seconds,omitempty" max:"604800"`
}
