package event

import "time"

// PathPrometheusCheck is the endpoint at which the operator reports whether it can read from
// Prometheus. If the operator cannot, the response has one line with the problem and one line with
// the fix. If no Prometheus is configured, the status is 200 and the response begins with "not used".
// The exporter's doctor command calls this endpoint.
const PathPrometheusCheck = "/-/prometheus"

// PathRecord is the exporter's endpoint for a Record:
//
//	GET /api/v1/record?namespace=shop&pod=cart-7d9f-x2x&start=2026-03-01T11:30:00Z&end=2026-03-01T12:00:00Z
//
//	namespace  namespace of the pods; default: all containers of the node
//	pod        name of the pod; a namespace requires either pod or workload
//	workload   workload of the pods, such as deployment/web
//	uid        UID of the pod; default: all pods of that name
//	container  name of the container; default: all containers
//	start, end RFC 3339 or Unix seconds, as in Prometheus's API; default: everything kept
//	step       shortest length of a step in seconds; default: 10
//
// A step covers one second while a container is delayed, and ten seconds otherwise.
//
// Steps that overlap the range are returned whole. For an unknown pod, the response has status 200
// and no containers, because the exporter can't tell whether that pod ever existed. An invalid
// parameter results in status 400 with a Problem.
const PathRecord = "/api/v1/record"

// Limits of a Record.
const (
	// RecordStep is the length of a step, unless the request asks for shorter steps. RecordKept is
	// how long steps are kept, including the steps of terminated containers.
	RecordStep = 10 * time.Second
	RecordKept = 30 * time.Minute
	// MaxRecordContainers is the maximum number of containers in a response about a pod or
	// workload. Each restart counts as a separate container.
	MaxRecordContainers = 64
)

// Record holds the kernel's measurements for the containers of one node.
type Record struct {
	Node string `json:"node,omitempty" is:"subdomain"`
	// Covered lists the intervals in which the exporter observed its node. They are in
	// chronological order and lie within the requested range. If a container has no step in a
	// covered interval, the container was not running. Nothing is known about the time outside
	// these intervals.
	Covered    []Span            `json:"covered" max:"512"`
	Containers []ContainerRecord `json:"containers" max:"4096"`
}

// Span is the interval from Start to End.
type Span struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// ContainerRecord is the record of one container. A restarted container is a separate entry with
// the same name.
type ContainerRecord struct {
	Namespace string `json:"namespace,omitempty" is:"label"`
	PodName   string `json:"pod_name,omitempty" is:"subdomain"`
	PodUID    string `json:"pod_uid,omitempty"`
	Workload  string `json:"workload,omitempty" is:"line" max:"317"` // such as deployment/web
	// Revision is the hash of the pod's template, taken from the label that the pod's controller
	// sets.
	Revision      string `json:"revision,omitempty" is:"line" max:"63"`
	ContainerName string `json:"container_name" is:"label"`
	ContainerID   string `json:"container_id,omitempty"`
	// Started is when the container's cgroup was created, or nil if that was before the exporter
	// started. Ended is when the cgroup was removed, or nil if the container is still running.
	Started *time.Time `json:"started,omitempty"`
	Ended   *time.Time `json:"ended,omitempty"`
	// UnreadyUntil is when the starting container was last seen to wait for its first readiness, or zero.
	UnreadyUntil time.Time `json:"unready_until,omitzero"`
	// CPULimit (in cores) and MemoryLimitBytes are the last known limits. Nil means no limit.
	CPULimit         *float64 `json:"cpu_limit,omitempty"`
	MemoryLimitBytes *float64 `json:"memory_limit_bytes,omitempty"`
	// CPURequest is the CPU request in cores, or 0 if there is none. It is nil if the request changed
	// while the container ran.
	CPURequest *float64 `json:"cpu_request,omitempty"`
	// CPULimitInherited reports that CPULimit is a pod-level limit, which all containers share.
	CPULimitInherited bool `json:"cpu_limit_inherited,omitempty"`
	// ThrottledByPod lists the latest intervals in which mostly the pod's quota throttled the
	// container, in chronological order.
	ThrottledByPod []Span `json:"throttled_by_pod,omitempty" max:"8"`
	// HealthChecksPerSecond is the rate of the kubelet's health checks that the steps may count as requests.
	HealthChecksPerSecond float64 `json:"health_checks_per_second,omitempty"`
	// QuotaUse covers the requested range. It is nil if there are too few samples.
	QuotaUse *QuotaUse `json:"quota_use,omitempty"`
	// QueueSeconds is the last known queue time at CPULimit, whatever the requested range is; see
	// CPU.QueueSeconds. It is nil if requests overtake the queued work, or if the container was not throttled in the last hour.
	QueueSeconds *float64 `json:"queue_seconds,omitempty" max:"604800"`
	// QueueMeasuredAt is the end of the five minutes that QueueSeconds describes.
	QueueMeasuredAt time.Time `json:"queue_measured_at,omitzero"`
	// SaturatedAt is when the container was last saturated at CPULimit, or zero; see CPU.Saturated.
	SaturatedAt time.Time `json:"saturated_at,omitzero"`
	// NeededCPULimit is the limit in cores that the running container has needed at CPULimit since NeedMeasuredSince. It is 0
	// if that is unknown, as during the start.
	NeededCPULimit    float64   `json:"needed_cpu_limit,omitempty"`
	NeedMeasuredSince time.Time `json:"need_measured_since,omitzero"`
	// Earlier lists the previous limits in chronological order.
	Earlier []RecordedLimits `json:"earlier_limits,omitempty" max:"8"`
	// Steps are in chronological order and do not overlap.
	Steps []RecordedStep `json:"steps" max:"2048"`
}

// RecordedLimits holds the limits that applied until the time Until. A nil limit means no limit.
type RecordedLimits struct {
	Until            time.Time `json:"until"`
	CPULimit         *float64  `json:"cpu_limit,omitempty"`
	MemoryLimitBytes *float64  `json:"memory_limit_bytes,omitempty"`
	// QueueSeconds is the last queue time at these limits; see ContainerRecord.QueueSeconds.
	QueueSeconds *float64 `json:"queue_seconds,omitempty" max:"604800"`
	// SaturatedAt is when the container was last saturated at these limits, or zero.
	SaturatedAt time.Time `json:"saturated_at,omitzero"`
}

// RecordedStep holds the measurements for one interval, which begins at Start and has the length
// Seconds. A nil value was not measured, because a probe or file is unavailable. A value of 0 was
// measured as zero.
type RecordedStep struct {
	Start   time.Time `json:"start"`
	Seconds float64   `json:"seconds" above:"0" max:"3600"`

	// Periods and ThrottledPeriods are the increases of nr_periods and nr_throttled in cpu.stat.
	// They are nil if the container has no CPU limit. If the pod's cgroup has the same limit and
	// was throttled in more periods, ThrottledPeriods is the pod's count.
	Periods          *uint64  `json:"periods,omitempty"`
	ThrottledPeriods *uint64  `json:"throttled_periods,omitempty"`
	ThrottledSeconds *float64 `json:"throttled_seconds,omitempty"` // summed over CPUs
	// ThrottledIdleSeconds is the part of ThrottledSeconds in which the CPU was otherwise idle.
	ThrottledIdleSeconds *float64 `json:"throttled_idle_seconds,omitempty"`

	CPUSeconds *float64 `json:"cpu_seconds,omitempty"` // CPU time that the container used
	// RunqueueWaitSeconds is the time that threads waited for a CPU, summed over threads.
	RunqueueWaitSeconds *float64 `json:"runqueue_wait_seconds,omitempty"`
	// WaitedFor lists the containers that ran most while this container waited. It is set only if
	// the wait was significant.
	WaitedFor []RecordedNeighbour `json:"waited_for,omitempty" max:"8"`
	// WaitedForGroups divides RunqueueWaitSeconds among groups of processes.
	WaitedForGroups RecordedGroups `json:"waited_for_groups,omitzero"`
	// WaitIsHarmless is defined in CPUStarvation.
	WaitIsHarmless bool `json:"wait_is_harmless,omitempty"`
	// ThrottlingExplained is defined in CPU.
	ThrottlingExplained bool `json:"throttling_explained,omitempty"`
	// Server reports that the container got more requests than health checks, scrapes and polls explain.
	Server bool `json:"server,omitempty"`
	// RequestsHarmed is the exporter's verdict that the CPU limit harms the requests.
	RequestsHarmed bool `json:"requests_harmed,omitempty"`

	// MemoryStallSeconds is the time in which at least one thread stalled on memory ("some" in
	// PSI). With cgroup v1, it is the time that threads spent in memory reclaim, summed over
	// threads.
	MemoryStallSeconds *float64 `json:"memory_stall_seconds,omitempty"`
	IOStallSeconds     *float64 `json:"io_stall_seconds,omitempty"` // from the "some" line of PSI
	WorkingSetBytes    *float64 `json:"working_set_bytes,omitempty"`
	OOMKills           *uint64  `json:"oom_kills,omitempty"`
	RefaultedBytes     *float64 `json:"refaulted_bytes,omitempty"` // pages evicted and read again
	// MemoryShortage says whose memory ran out in a stall or an OOM kill: container, parent or node. It is empty if
	// that is unknown. See MemoryPressure.
	MemoryShortage string `json:"memory_shortage,omitempty" is:"line" max:"63"`

	SegmentsSent         *uint64 `json:"segments_sent,omitempty"` // TCP, including retransmits
	TCPRetransmits       *uint64 `json:"tcp_retransmits,omitempty"`
	Connections          *uint64 `json:"connections,omitempty"`
	AcceptQueueOverflows *uint64 `json:"accept_queue_overflows,omitempty"`
	ConnectionsRefused   *uint64 `json:"connections_refused,omitempty"`
	Drops                *uint64 `json:"drops,omitempty"`
	// DroppedDatagrams is the part of Drops that a full receive buffer caused.
	DroppedDatagrams *uint64 `json:"dropped_datagrams,omitempty"`
	// MayMissDatagrams reports that the node has dropped datagrams of an unknown owner, which may be this container.
	MayMissDatagrams bool `json:"may_miss_datagrams,omitempty"`

	// Requests is nil if the container is not a server, or if its requests were not traced.
	Requests *RecordedRequests `json:"requests,omitempty"`
}

// RecordedNeighbour is like Neighbour, but has a duration instead of a share.
type RecordedNeighbour struct {
	Name    string  `json:"name" is:"line" max:"4096"` // see Neighbour; HiddenNeighbour if the reader lacks the permission to see the name
	Seconds float64 `json:"seconds"`
}

// RecordedGroups is like WaitGroups, but has durations instead of shares.
type RecordedGroups struct {
	OwnSeconds    float64 `json:"own_seconds,omitempty"`
	PodsSeconds   float64 `json:"pods_seconds,omitempty"`
	SystemSeconds float64 `json:"system_seconds,omitempty"`
}

// HiddenNeighbour replaces the Name of each neighbor that the reader has no permission to see.
const HiddenNeighbour = "another namespace"

// Problem is the body of an error response.
type Problem struct {
	Status  string `json:"status"` // always "error"
	Message string `json:"message"`
	Field   string `json:"field,omitempty"` // invalid parameter or field
}
