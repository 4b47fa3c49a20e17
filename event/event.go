// Package event defines the events that the exporter, Pixie scripts and other clients send to the
// operator with POST /webhook/pixie or /webhook/ebpf. The exporter encodes these types, and the
// operator decodes them.
//
// A request body is one event or an array of events, which may be a node's whole [Report]. An event is either tagged, as in
// {"type":"cpu_throttle", …}, or wrapped, as in {"cpu_throttle":{…}}. Optional numbers are
// pointers, so that an absent number differs from 0.
//
// Decoding and validation are driven by the fields' tags:
//
//	json   name; numbers and texts without omitempty are required
//	max    largest number, maximum bytes of a text, or maximum entries of a list
//	min    smallest number if max is given, default 0
//	above  exclusive lower bound
//	items  maximum bytes of each text in a list
//	is     format of a text: label and subdomain as in Kubernetes, name (of a syscall
//	       or a value: a-z, 0-9 and _), line, or one of several values separated by |
package event

import (
	"maps"
	"slices"
	"time"
)

// The values of "type".
const (
	TypeCPUThrottle    = "cpu_throttle"
	TypePodCreation    = "pod_creation"
	TypeMemoryPressure = "memory_pressure"
	TypeNetworkIssue   = "network_issue"
	TypeSecurityEvent  = "security_event"
	TypeCPUStarvation  = "cpu_starvation"
	TypeCPUReported    = "cpu_reported"

	TypeContainerRestart = "container_restart"

	// TypeAlert marks a signal that combines an alert from the user's own rules with the kernel's
	// record of the alert's pod. Senders cannot use it as an event type.
	TypeAlert = "alert"
)

// FindingType is a type that a KernelWhisper can have.
//
// +kubebuilder:validation:Enum=cpu_throttle;cpu_starvation;memory_pressure;network_issue;security_event;container_restart;alert
type FindingType string

// Head identifies the container or pod of an event, and the time of observation.
type Head struct {
	Type          string `json:"type,omitempty"`
	PodName       string `json:"pod_name" is:"subdomain"`
	Namespace     string `json:"namespace" is:"label"`
	ContainerName string `json:"container_name,omitempty" is:"label"`
	// PodUID is a UUID or, for a static pod, the config hash.
	PodUID   string `json:"pod_uid,omitempty" is:"label"`
	NodeName string `json:"node_name,omitempty" is:"subdomain"`
	// WorkloadName and WorkloadKind name the pod's workload, e.g. checkout and Deployment.
	WorkloadName string `json:"workload,omitempty" is:"subdomain"`
	WorkloadKind string `json:"workload_kind,omitempty" max:"63"`
	// CgroupPath is the path of a cgroup outside of pods, such as /system.slice/nginx.service.
	// See HostPod.
	CgroupPath string `json:"cgroup_path,omitempty" max:"4096"`
	// Timestamp is the time on the sender's clock. The operator uses the request's Date header to
	// correct for clock skew.
	Timestamp time.Time `json:"timestamp"`
	// Resolved reports that the condition is over.
	Resolved bool `json:"resolved,omitempty"`
	// Once reports that the sender may repeat the event: events with the same source and
	// timestamp count once.
	Once bool `json:"once,omitempty"`
	// EBPFDetection reports that the values come from eBPF, not only from cpu.stat.
	EBPFDetection bool `json:"ebpf_detection,omitempty"`
	// Judgment is nil unless an exporter has judged a lasting problem. The operator then copies it, and judges nothing.
	Judgment *Judgment `json:"judgment,omitempty"`
}

// MaxCores is the upper bound for all core counts in events. It is the largest CONFIG_NR_CPUS in
// arch/x86/Kconfig.
const MaxCores = 8192

// Subject identifies the container that a report is about. If Container is empty, the report is
// about the whole pod.
type Subject struct{ Namespace, Pod, Container string }

// Subject returns what the event is about.
func (h Head) Subject() Subject { return Subject{h.Namespace, h.PodName, h.ContainerName} }

// About returns the event's common fields.
func (h Head) About() Head { return h }

// Event is any of the types below.
type Event interface{ About() Head }

// newEventsByType returns an empty event of each type.
func newEventsByType() map[string]Event {
	return map[string]Event{
		TypeCPUThrottle: &CPUThrottle{}, TypePodCreation: &PodCreation{}, TypeMemoryPressure: &MemoryPressure{}, TypeNetworkIssue: &NetworkIssue{},
		TypeSecurityEvent: &SecurityEvent{}, TypeCPUStarvation: &CPUStarvation{}, TypeCPUReported: &CPUReported{},
		TypeContainerRestart: &ContainerRestart{},
	}
}

// Types returns the values of "type".
func Types() []string { return slices.Sorted(maps.Keys(newEventsByType())) }

// CPUThrottle reports that the kernel throttles a container.
type CPUThrottle struct {
	Head
	CPU
}

// CPU is the evidence of throttling.
type CPU struct {
	// ThrottlePercentage is the percentage of periods in which any quota throttled the container.
	ThrottlePercentage float64 `json:"throttle_percentage" max:"100"`
	// ActualCPUUsage and ReportedCPUUsage are in cores. They are nil if not yet known, as in the
	// first seconds of a container.
	ActualCPUUsage   *float64 `json:"actual_cpu_usage,omitempty" max:"8192"`
	ReportedCPUUsage *float64 `json:"reported_cpu_usage,omitempty" max:"8192"`
	// ReportedPercentOfLimit is ReportedCPUUsage as a percentage of the limit. It is for senders
	// that know this percentage but not the limit.
	ReportedPercentOfLimit *float64 `json:"reported_percent_of_limit,omitempty" max:"819200"`
	// PeriodSeconds is the length of the window that the values cover, or 0 if it is unknown.
	PeriodSeconds float64 `json:"period_seconds,omitempty" max:"604800"`

	// ThrottleNs is the throttled time in the window, summed over CPUs as in cpu.stat.
	ThrottleNs *uint64 `json:"throttle_ns,omitempty" max:"4954521600000000000"`
	// ThrottledIdlePercent is the share of ThrottleNs in which the CPU was idle.
	ThrottledIdlePercent *float64 `json:"throttled_idle_percent,omitempty" max:"100"`
	// ThrottledRequestsPercent is the percentage of incoming requests that the CPU limit delayed.
	// ThrottledRequestSeconds is the average delay of those requests. Both are nil if requests are
	// not measured.
	ThrottledRequestsPercent *float64 `json:"throttled_requests_percent,omitempty" max:"100"`
	ThrottledRequestSeconds  *float64 `json:"throttled_request_seconds,omitempty" max:"604800"`
	// RequestsWithheld is set if request metrics are omitted because too many requests could not be
	// measured. Its value is the main reason why those requests could not be measured.
	RequestsWithheld string `json:"requests_withheld,omitempty" is:"multiplexed|held"`
	// ThrottleDelayLowerBoundSeconds is a lower bound on how long the limit delayed the slowest 1%
	// of incoming work. The exporter sends it only together with Requests.
	ThrottleDelayLowerBoundSeconds *float64 `json:"throttle_delay_lower_bound_seconds,omitempty" max:"604800"`
	// Requests covers up to five minutes at the current limit. It is nil unless the container serves
	// more than health checks and scrapes, or its requests keep losing over five seconds.
	Requests *Requests `json:"requests,omitempty"`
	// RareRequestDelaySeconds is the typical throttled time of requests that explain the throttling, but are too
	// rare for Requests. They may be probes or scrapes.
	RareRequestDelaySeconds *float64 `json:"rare_request_delay_seconds,omitempty" max:"604800"`
	// RareDelayIsHarmless reports that this delay is too small, too brief or too old to harm even a waiting client.
	RareDelayIsHarmless bool `json:"rare_delay_is_harmless,omitempty"`
	// ThrottlingExplained reports that measured requests or exec probes explain the throttling.
	// It is false while requests are harmed or work keeps queuing.
	ThrottlingExplained bool `json:"throttling_explained,omitempty"`
	// MaxDelaySeconds is the threshold by which the exporter judged the delays.
	MaxDelaySeconds float64 `json:"max_delay_seconds,omitempty" max:"300"`
	// LatencySensitive reports that the owner has said that somebody waits for the container.
	LatencySensitive bool `json:"latency_sensitive,omitempty"`
	// Verdict is nil unless an exporter sent the event. The operator then judges the other fields itself.
	Verdict *Verdict `json:"verdict,omitempty"`
	// HarmUnknown reports that the exporter has no probe that could measure a delay.
	HarmUnknown bool `json:"harm_unknown,omitempty"`
	// QueueSeconds is how long the slowest 1% of work queued behind the limit. The time can include background
	// work. It is nil unless the container's work keeps queuing, and traced requests don't describe that work.
	// A value above 30 counts as Saturated.
	QueueSeconds *float64 `json:"queue_seconds,omitempty" max:"604800"`
	// Saturated reports that the container keeps using its whole quota, so that a backlog may grow.
	Saturated bool `json:"saturated,omitempty"`
	// DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
	// only if throttling causes a harmful loss.
	DroppedDatagramsPerSecond float64 `json:"dropped_datagrams_per_second,omitempty" max:"1000000000"`

	CPULimit *float64 `json:"cpu_limit,omitempty" above:"0" max:"8192"` // cores
	// CPURequest is the container's CPU request in cores, or 0 if it has no request.
	CPURequest *float64 `json:"cpu_request,omitempty" max:"8192"`
	// Sidecar reports an init container with restartPolicy Always.
	Sidecar bool `json:"sidecar,omitempty"`
	// PodLimit is set if the event is about a pod-level limit. Such an event has no container name.
	PodLimit *PodLimit `json:"pod_limit,omitempty"`
	// QuotaUse is nil if there are too few samples.
	QuotaUse *QuotaUse `json:"quota_use,omitempty"`
	// QOSClass is the pod's QoS class, as Kubernetes spells it.
	QOSClass string `json:"qos_class,omitempty" is:"Guaranteed|Burstable|BestEffort"`
	// RunqueueWaitPercent is defined in CPUStarvation.
	RunqueueWaitPercent *float64 `json:"runqueue_wait_percent,omitempty" max:"100"`

	RecommendedCPULimit *float64 `json:"recommended_cpu_limit,omitempty" above:"0" max:"8192"` // cores
	// RecommendedIsStep reports that RecommendedCPULimit is not known to be enough.
	RecommendedIsStep bool `json:"recommended_is_step,omitempty"`
	// StartupCPULimit is the limit in cores that the container needs during startup. It is set only
	// if startup needs more CPU than normal operation. In that case, RunningCPULimit holds the
	// limit for normal operation as soon as that limit is known. A server's first 30 seconds raise neither.
	StartupCPULimit *float64 `json:"startup_cpu_limit,omitempty" above:"0" max:"8192"`
	RunningCPULimit *float64 `json:"running_cpu_limit,omitempty" above:"0" max:"8192"`
	// Starting reports that the container's startup alone may explain all throttling so far.
	Starting bool `json:"starting,omitempty"`
	// ExclusiveCPUs reports that the container is pinned to as many CPUs as its limit.
	ExclusiveCPUs bool `json:"exclusive_cpus,omitempty"`
	// NodeCPUs is the number of CPUs that the node's containers can run on.
	NodeCPUs *uint64 `json:"node_cpus,omitempty" max:"8192"`

	WhatIf []WhatIf `json:"whatif,omitempty" max:"32"`
	// Prediction is nil if the what-if model is disabled.
	Prediction *Prediction `json:"prediction,omitempty"`

	// Others holds the usage that other observers, such as Pixie, report. The operator adds one
	// value per observer.
	Others []Reported `json:"-"`
}

// PodLimit describes how a pod's containers share its pod-level CPU limit.
type PodLimit struct {
	// Busiest is the container that uses most of the limit.
	Busiest string `json:"busiest,omitempty" is:"label"`
	// Victims lists the quiet containers that are throttled because of the busiest container.
	Victims []string `json:"victims,omitempty" is:"label" max:"16" items:"63"`
}

// MaxVictims is the maximum length of [PodLimit.Victims].
const MaxVictims = 16

// NeedlessPercent is the value of ThrottledIdlePercent at which a container counts as throttled
// while the CPU was idle. At or above this threshold, a higher limit mostly uses CPU time that
// would be idle. Below this threshold, a higher limit mostly takes CPU time from other containers.
const NeedlessPercent = 50

// ThrottledSeconds returns ThrottleNs in seconds.
func (c *CPU) ThrottledSeconds() *float64 {
	if c.ThrottleNs == nil {
		return nil
	}
	return new(float64(*c.ThrottleNs) / 1e9)
}

// WhatIf is the predicted share of throttled periods at another limit.
type WhatIf struct {
	LimitCores    float64  `json:"limit_cores" above:"0" max:"8192"`
	ThrottleRatio float64  `json:"throttle_ratio" max:"1"`
	Low           *float64 `json:"low,omitempty" max:"1"`
	High          *float64 `json:"high,omitempty" max:"1"`
}

// Outcomes of a prediction.
const (
	OutcomePredicted = "predicted"
	OutcomeTooShort  = "too_short" // not observed for long enough at this limit
	OutcomeSaturated = "saturated" // throttled too much to determine the demand
)

// Prediction holds the result of the what-if model, and the model's input. Each ratio is a share of
// throttled periods, from 0 to 1.
type Prediction struct {
	Outcome    string `json:"outcome" is:"predicted|too_short|saturated"`
	Confidence string `json:"confidence,omitempty" is:"high|medium|low"` // empty without a prediction

	Periods       uint64  `json:"periods"` // number of periods in the window that ran at the current limit
	WindowSeconds float64 `json:"window_seconds" max:"604800"`
	ThrottleRatio float64 `json:"throttle_ratio" max:"1"` // measured in the window
	// PeakCores is the highest predicted usage in one period.
	PeakCores *float64 `json:"peak_cores,omitempty" above:"0" max:"8192"`
	// ReadyCPUs is the number of CPUs on which threads were repeatedly throttled at the same time.
	ReadyCPUs *float64 `json:"ready_cpus,omitempty" above:"0" max:"8192"`
	// NextCPULimit is the limit in cores to try next if the outcome is OutcomeSaturated.
	NextCPULimit *float64 `json:"next_cpu_limit,omitempty" above:"0" max:"8192"`
	// BurstRatio is the predicted ratio if the current limit had a burst (cpu.max.burst) of one
	// quota. ThreadsRatio is the predicted ratio if the number of concurrent threads were limited
	// to the value of Threads. The exporter does not send these fields, but other senders can.
	BurstRatio   *float64 `json:"burst_throttle_ratio,omitempty" max:"1"`
	Threads      *uint64  `json:"threads,omitempty" max:"8192"`
	ThreadsRatio *float64 `json:"threads_throttle_ratio,omitempty" max:"1"`

	// Check assesses the last change of the limit. It is nil if no change was observed.
	Check *LimitCheck `json:"check,omitempty"`
}

// LimitCheck compares the measured effect of a limit change with the predicted effect.
type LimitCheck struct {
	Timestamp    time.Time `json:"timestamp"`                 // when the new limit had been observed for long enough
	FromCPULimit float64   `json:"from_cpu_limit" max:"8192"` // 0: no limit
	CPULimit     float64   `json:"cpu_limit" above:"0" max:"8192"`
	BeforeRatio  float64   `json:"before_ratio" max:"1"`   // measured at the old limit
	Measured     float64   `json:"measured_ratio" max:"1"` // measured at the new limit
	// Predicted and its interval are nil if there was no prediction.
	Predicted *float64 `json:"predicted_ratio,omitempty" max:"1"`
	Low       *float64 `json:"low,omitempty" max:"1"`
	High      *float64 `json:"high,omitempty" max:"1"`
	// LostDatagramsPerSecond is the rate at which a full receive buffer drops datagrams at the new limit, whatever
	// the cause. It is nil if it is unknown.
	LostDatagramsPerSecond *float64 `json:"lost_datagrams_per_second,omitempty" max:"1000000000"`
}

// MemoryPressure reports a container that stalls on memory or was OOM-killed. This event and the
// event types below may have additional numeric fields. Such a field is stored as evidence if its
// name consists of a-z, 0-9 and _.
type MemoryPressure struct {
	Head
	PeriodSeconds       *float64 `json:"period_seconds,omitempty"`
	OOMKills            *uint64  `json:"oom_kills,omitempty"`
	SomePressurePercent *float64 `json:"some_pressure_percent,omitempty"` // PSI, share of the window
	FullPressurePercent *float64 `json:"full_pressure_percent,omitempty"`
	ReclaimStallSeconds *float64 `json:"reclaim_stall_seconds,omitempty"` // summed over threads
	// ReclaimStallPercent is ReclaimStallSeconds as a percentage of the window. It can exceed 100
	// if several threads stall.
	ReclaimStallPercent *float64 `json:"reclaim_stall_percent,omitempty"`

	WorkingSetBytes     *float64 `json:"working_set_bytes,omitempty"`     // maximum in the window
	ReportedMemoryBytes *float64 `json:"reported_memory_bytes,omitempty"` // as shown by kubectl top
	MemoryLimitBytes    *float64 `json:"memory_limit_bytes,omitempty"`
	RefaultedBytes      *float64 `json:"refaulted_bytes,omitempty"` // pages evicted and read again in the window
	// GrowthBytesPerHour is the growth rate of the working set. It is set only if the working set
	// has grown steadily for several minutes.
	GrowthBytesPerHour *float64 `json:"growth_bytes_per_hour,omitempty"`

	// One of these fields is 1 if it is known whose memory ran out. The parent is the pod, or any parent of a cgroup
	// outside of pods. After an OOM kill, the fields describe the last kill.
	AtOwnMemoryLimit    *uint64 `json:"at_own_memory_limit,omitempty"`
	AtParentMemoryLimit *uint64 `json:"at_parent_memory_limit,omitempty"`
	NodeShortOfMemory   *uint64 `json:"node_short_of_memory,omitempty"`

	// These fields describe the last OOM kill: the victim and the process whose allocation
	// triggered it. OOMNode is 1 if the node was out of memory, or out of allocatable memory.
	OOMVictimPID      *uint64  `json:"oom_victim_pid,omitempty"`
	OOMVictimRSSBytes *float64 `json:"oom_victim_rss_bytes,omitempty"`
	OOMTriggerPID     *uint64  `json:"oom_trigger_pid,omitempty"`
	OOMLimitBytes     *float64 `json:"oom_limit_bytes,omitempty"`
	OOMNode           *uint64  `json:"oom_node,omitempty"`
}

// NetworkIssue reports a container with lost or retransmitted packets, or with rejected
// connections. The counts cover PeriodSeconds. A sender that has only percentages can send
// retransmit_percent, accept_overflow_percent, refused_percent and drop_percent instead. The
// overflow and refused percentages are shares of all connections, established or rejected.
type NetworkIssue struct {
	Head
	PeriodSeconds    *float64 `json:"period_seconds,omitempty"`
	SegmentsSent     *uint64  `json:"segments_sent,omitempty"` // TCP, including retransmits
	SegmentsReceived *uint64  `json:"segments_received,omitempty"`
	TCPRetransmits   *uint64  `json:"tcp_retransmits,omitempty"`
	Connections      *uint64  `json:"connections,omitempty"` // established, in both directions
	// AcceptQueueOverflows counts the connections that the container's listeners dropped because
	// the accept queue was full.
	AcceptQueueOverflows *uint64 `json:"accept_queue_overflows,omitempty"`
	ConnectionsRefused   *uint64 `json:"connections_refused,omitempty"`
	ResetsReceived       *uint64 `json:"resets_received,omitempty"`
	// Drops counts packets that the kernel dropped. DropReasons splits that count by the kernel's
	// drop reason. Each part is stored in the evidence as drops_<reason>.
	Drops       *uint64           `json:"drops,omitempty"`
	DropReasons map[string]uint64 `json:"drop_reasons,omitempty"`
}

// SecurityEvent reports a system call that containers rarely make after startup.
type SecurityEvent struct {
	Head
	Process
	// Count is the number of occurrences of Process.Event. Nil means 1.
	Count *uint64 `json:"count,omitempty"`
	// Events holds the number of occurrences of each security event in the period. Each count is
	// stored in the evidence under the event's name.
	Events        map[string]uint64 `json:"events,omitempty"`
	PeriodSeconds *float64          `json:"period_seconds,omitempty"`
}

// Process is the process that caused the latest security event or terminated a container. The
// process controls these strings, so their length is limited and they must not contain control
// characters.
type Process struct {
	// Event is the most severe event: setns, unshare, mount, ptrace, …
	Event    string   `json:"event" is:"name"`
	Binary   string   `json:"binary,omitempty" is:"line" max:"512"` // path of its executable
	Comm     string   `json:"comm,omitempty" is:"line" max:"64"`
	PID      *uint64  `json:"pid,omitempty" max:"4294967295"`                  // in the node's PID namespace
	UID      *uint64  `json:"uid,omitempty" max:"4294967295"`                  // in the node's user namespace
	Ancestry []string `json:"ancestry,omitempty" is:"line" max:"8" items:"64"` // names of its ancestors, nearest first
	Detail   string   `json:"detail,omitempty" is:"line" max:"512"`            // what the system call acted on
}

// CPUReported is a container's CPU usage according to another observer, such as Pixie. The operator
// adds this usage to the container's cpu_throttle finding, and creates no separate object.
type CPUReported struct {
	Head
	Reported
}

// Reported is the average CPU usage according to one observer.
type Reported struct {
	Cores         float64 `json:"reported_cpu_usage" max:"8192"`
	PeriodSeconds float64 `json:"period_seconds,omitempty" max:"604800"` // averaging window; 0 if unknown

	// Source and Observed are copied from the event.
	Source   Source    `json:"-"`
	Observed time.Time `json:"-"`
}

// CPUStarvation reports a container that waits for a CPU although it is not throttled.
type CPUStarvation struct {
	Head
	// RunqueueWaitPercent is the share of time that runnable threads waited for a CPU: 100 ·
	// waited / (waited + ran).
	RunqueueWaitPercent float64  `json:"runqueue_wait_percent"`
	PeriodSeconds       *float64 `json:"period_seconds,omitempty"`
	// Server is 1 if the container serves requests other than health checks.
	Server *uint64 `json:"server,omitempty"`
	// WaitIsHarmless is 1 if the threads wait for each other, and the container is no server with overloaded CPUs.
	WaitIsHarmless *uint64 `json:"wait_is_harmless,omitempty"`
	Contention
}

// ContainerRestart reports that the kubelet restarted a container. The CPU measurements cover the
// time in which the container's liveness or startup probe failed. If the container has no probe,
// the measurements cover the container's last minute.
type ContainerRestart struct {
	Head
	Restarts uint64 `json:"restarts"` // the container's restart count so far
	// ExitCode is the container's exit code, which is 128 plus the signal's number if a signal ended it.
	ExitCode *uint64 `json:"exit_code,omitempty"`
	// OutOfMemory is 1 if the OOM killer terminated the container. SurvivedOOMKill is 1 if the OOM
	// killer killed a process earlier and the container kept running.
	OutOfMemory     *uint64  `json:"out_of_memory,omitempty"`
	SurvivedOOMKill *uint64  `json:"survived_oom_kill,omitempty"`
	LivedSeconds    *float64 `json:"lived_seconds,omitempty"`
	// EndedSeconds is how long before the event the container ended. It includes the kubelet's back-off.
	EndedSeconds *float64 `json:"ended_seconds,omitempty"`
	// StartFailed is 1 if the runtime could not start the container's process.
	StartFailed *uint64 `json:"start_failed,omitempty"`
	// DefinitionChanged is 1 if the spec of the running container changed in a way that requires a
	// restart.
	DefinitionChanged *uint64 `json:"definition_changed,omitempty"`
	// AllRestarted is 1 if the kubelet restarted all containers of the pod, because of a restart
	// rule with the action RestartAllContainers.
	AllRestarted *uint64 `json:"all_restarted,omitempty"`

	// Signal is the number of the signal that ended the container, if a process outside the
	// container sent it. Signal is 0 if there was no such signal, and nil if that is unknown.
	Signal *uint64 `json:"signal,omitempty"`
	// The meaning of Process depends on its Event field. For kill, Process is the sender of the
	// signal. For oom_kill, Process is the victim. For start_error, its Detail field holds the
	// runtime's error message.
	Process           *Process `json:"process,omitempty"`
	OOMVictimRSSBytes *float64 `json:"oom_victim_rss_bytes,omitempty"`
	OOMNode           *uint64  `json:"oom_node,omitempty"` // 1: the node ran out of memory
	// AtParentMemoryLimit is defined in MemoryPressure.
	AtParentMemoryLimit *uint64 `json:"at_parent_memory_limit,omitempty"`

	// ProbeTimeoutSeconds and ProbeFailures are the timeout and the failure threshold of the
	// liveness probe. If StartupProbe is 1, they describe the startup probe instead. Both are nil
	// if a probe failure is ruled out as the cause.
	ProbeTimeoutSeconds *float64 `json:"probe_timeout_seconds,omitempty"`
	ProbeFailures       *uint64  `json:"probe_failures,omitempty"`
	StartupProbe        *uint64  `json:"startup_probe,omitempty"`
	// AnsweredSeconds is how long the probe had been passing before it failed. It is nil unless the
	// probe is known to have passed.
	AnsweredSeconds *float64 `json:"answered_seconds,omitempty"`

	PeriodSeconds *float64 `json:"period_seconds,omitempty"` // the window that the following measurements cover
	// StoppedPercent is the percentage of time in which the container was throttled during each run
	// of the probe. If the probe is not known to have passed, the value covers the time since the
	// container started. The value is 0 for a container without a CPU limit.
	StoppedPercent *float64 `json:"stopped_percent,omitempty"`
	// RunqueueWaitSeconds is the time that threads waited for a CPU, excluding waits caused by the
	// limit. RunqueueWaitPercent is defined in CPUStarvation. RunqueueWaitPercent is nil if the
	// waits were too short to delay a probe.
	RunqueueWaitSeconds *float64 `json:"runqueue_wait_seconds,omitempty"`
	RunqueueWaitPercent *float64 `json:"runqueue_wait_percent,omitempty"`
	MemoryStallPercent  *float64 `json:"memory_stall_percent,omitempty"`
	// StoppedBeforePercent and RunqueueWaitBeforePercent cover a minute in which the probe passed.
	StoppedBeforePercent      *float64 `json:"stopped_before_percent,omitempty"`
	RunqueueWaitBeforePercent *float64 `json:"runqueue_wait_before_percent,omitempty"`

	// PausedBootSeconds is the total length of the throttled periods before the kill. It is present only if the probe
	// never passed, the container did not use its quota without a pause, and no run of the probe was seen to be throttled
	// until its timeout.
	PausedBootSeconds *float64 `json:"paused_boot_seconds,omitempty"`
	// FinalThrottledPercent is the percentage of its last ten seconds in which the container was throttled.
	FinalThrottledPercent *float64 `json:"final_throttled_percent,omitempty"`

	// ThrottledSidecar is another container of the pod that was throttled for at least half of the time
	// while the probe failed. Its two percentages correspond to StoppedPercent and StoppedBeforePercent.
	ThrottledSidecar              string   `json:"throttled_sidecar,omitempty" is:"label"`
	SidecarThrottledPercent       *float64 `json:"sidecar_throttled_percent,omitempty"`
	SidecarThrottledBeforePercent *float64 `json:"sidecar_throttled_before_percent,omitempty"`

	CPULimit            *float64 `json:"cpu_limit,omitempty"`             // cores
	PodCPULimit         *float64 `json:"pod_cpu_limit,omitempty"`         // cores, if the pod has a limit of its own
	RecommendedCPULimit *float64 `json:"recommended_cpu_limit,omitempty"` // cores
	WorkingSetBytes     *float64 `json:"working_set_bytes,omitempty"`
	MemoryLimitBytes    *float64 `json:"memory_limit_bytes,omitempty"`
	// Guaranteed is 1 if the pod has the QoS class Guaranteed.
	Guaranteed *uint64 `json:"guaranteed,omitempty"`
	Contention
}

// Contention describes what else ran on the CPUs while a container waited for them.
type Contention struct {
	// CPUTakenBy lists the containers that ran most during the wait, in descending order.
	CPUTakenBy []Neighbour `json:"cpu_taken_by,omitempty" max:"3"`
	// CPUWaitGroups covers all processes that ran, not only those in CPUTakenBy.
	CPUWaitGroups *WaitGroups `json:"cpu_wait_groups,omitempty"`
}

// WaitGroups holds the share of a container's waiting that each group of processes caused. The cause
// of the rest is unknown.
type WaitGroups struct {
	OwnPercent    float64 `json:"own_percent" max:"100"`    // the container's own threads
	PodsPercent   float64 `json:"pods_percent" max:"100"`   // all other containers in pods
	SystemPercent float64 `json:"system_percent" max:"100"` // system services and kernel threads
}

// Neighbour is a container that ran while another container waited for the CPU.
type Neighbour struct {
	// Name is namespace/pod/container, the path of a cgroup that belongs to no pod, or NodeThreads.
	Name        string  `json:"name" is:"line" max:"4096"`
	WaitPercent float64 `json:"wait_percent" max:"100"` // share of the wait during which this neighbor was running
}

// NodeThreads is the Name that stands for kernel threads and for processes that belong to no
// cgroup.
const NodeThreads = "node"
