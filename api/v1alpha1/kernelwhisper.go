package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// SignalType is the kind of problem that was observed.
type SignalType = event.FindingType

// Severity is the severity of a finding.
//
// +kubebuilder:validation:Enum=info;warning;critical
type Severity string

// Source is the sender of a report.
//
// +kubebuilder:validation:Enum=ebpf;pixie;alertmanager;manual
type Source string

// The sources.
const (
	SourceEBPF   Source = "ebpf"
	SourceManual Source = "manual"
)

// Phase reports whether a problem persists.
//
// +kubebuilder:validation:Enum=Active;Resolved
type Phase string

// The phases.
const (
	Active   Phase = "Active"
	Resolved Phase = "Resolved"
)

// Confidence is the reliability of a suggested value.
//
// +kubebuilder:validation:Enum=high;medium;low
type Confidence string

// Conditions of a KernelWhisper and their reasons.
const (
	// ConditionActive is True while the problem persists.
	ConditionActive = "Active"
	// ConditionAnalysed is True if the recommendations match the current spec.
	ConditionAnalysed = "Analysed"

	// ConditionResized is True while the container has a CPU limit that the operator raised in
	// place. Package resize defines the reasons of this condition.
	ConditionResized = "Resized"

	ReasonSignalled   = "Signalled"
	ReasonRecovered   = "Recovered"
	ReasonMeasured    = "Measured"
	ReasonPodGone     = "PodGone"
	ReasonPodFindings = "PodFindings"
	ReasonSilent      = "SourceSilent"
	ReasonAdviceDone  = "AdviceGiven"

	// Only WorkloadWhispers have these reasons.
	ReasonResizedInPlace = "ResizedInPlace"
	ReasonBudgetOff      = "BudgetOff"
)

// Types of numbers, with their valid ranges.
//
// Percentages and cores are JSON numbers and not quantities, because people and dashboards compare
// and sort them. Kubernetes discourages floats because languages round them differently, but such
// rounding does no harm to a measurement.
type (
	// Cores is a number of CPUs.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=8192
	Cores = float64

	// Percent is a share from 0 to 100.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	Percent = float64

	// Ratio is a share from 0 to 1.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1
	Ratio = float64

	// Seconds is a duration of at most a week.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=604800
	Seconds = float64

	// Amount is a number without an upper limit.
	//
	// +kubebuilder:validation:Minimum=0
	Amount = float64

	// Count is a non-negative integer.
	//
	// +kubebuilder:validation:Minimum=0
	Count = int64
)

// String types, with their validation.
type (
	// ObjectName is the name of a Kubernetes object, such as a pod.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`
	ObjectName = string

	// OptionalLabel is empty or a DNS label, such as the name of a container.
	//
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9]*[a-z0-9])?)?$`
	OptionalLabel = string

	// Word is a short name that is not empty.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Word = string

	// Text is one or a few sentences.
	//
	// +kubebuilder:validation:MaxLength=1024
	Text = string
)

// KernelWhisperSpec is the finding: the affected container, the evidence and its explanation.
//
// +kubebuilder:validation:XValidation:rule="has(self.containerName) == has(oldSelf.containerName) && (!has(self.containerName) || self.containerName == oldSelf.containerName)",message="containerName is immutable: the object's name belongs to one container",fieldPath=".containerName"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.podUID) || (has(self.podUID) && self.podUID == oldSelf.podUID)",message="podUID is immutable: a recreated pod gets a fresh object",fieldPath=".podUID"
type KernelWhisperSpec struct {
	// SignalType is the kind of problem that was observed.
	//
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="signalType is immutable"
	SignalType event.FindingType `json:"signalType"`

	// AlertName is the name of the alert that this finding explains, if signalType is alert.
	//
	// +kubebuilder:validation:MaxLength=253
	AlertName string `json:"alertName,omitempty"`

	// PodName is the name of the affected pod, in this object's namespace.
	//
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="podName is immutable"
	PodName ObjectName `json:"podName"`

	// ContainerName is the affected container. It is empty if the evidence is about the
	// whole pod.
	ContainerName OptionalLabel `json:"containerName,omitempty"`

	// Workload is the pod's workload, e.g. deployment/checkout. It is empty if it is unknown.
	//
	// +kubebuilder:validation:MaxLength=320
	Workload string `json:"workload,omitempty"`

	// PodUID is the pod's UID. It is empty if the pod was not found in the cluster.
	PodUID OptionalLabel `json:"podUID,omitempty"`

	// NodeName is the node on which the problem was observed.
	//
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$`
	NodeName string `json:"nodeName,omitempty"`

	// CgroupPath is the affected cgroup if it belongs to no pod, e.g.
	// /system.slice/nginx.service.
	//
	// +kubebuilder:validation:MaxLength=4096
	CgroupPath string `json:"cgroupPath,omitempty"`

	// Unverified is true if the sender did not prove with a token that it may send reports. The
	// recommendations of such a finding have no commands, because anyone could have sent the
	// evidence.
	Unverified bool `json:"unverified,omitempty"`

	// Insights explain the evidence. The operator fills them in if
	// they are omitted.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=1024
	Insights []string `json:"insights,omitempty"`

	// Severity is info if the finding is not urgent, warning if harm was measured or is likely, and
	// critical if the problem is extreme, such as an OOM kill or harmful throttling in 80% of periods.
	// The operator fills it in if it is omitted.
	Severity Severity `json:"severity,omitempty"`

	// Source is the sender of the evidence.
	//
	// +kubebuilder:default=manual
	Source Source `json:"source,omitempty"`

	// DetectedAt is the time of the observation.
	DetectedAt *metav1.Time `json:"detectedAt,omitempty"`

	// Evidence holds the measured values.
	Evidence Evidence `json:"evidence,omitempty,omitzero"`

	// Recording contains the kernel's measurements for the minutes around an alert, in at most 16
	// kB. The command "kubectl gossip why" reads the recording.
	Recording *Recording `json:"recording,omitempty"`
}

// Recording contains measurements of containers in steps of equal length.
type Recording struct {
	// Start is the time at which the first step begins.
	Start metav1.Time `json:"start"`
	// StepSeconds is the length of a step.
	//
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3600
	StepSeconds int64 `json:"stepSeconds"`
	// Containers are the pod's containers that the kernel delayed most.
	//
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=4
	Containers []RecordedContainer `json:"containers"`
}

// RecordedContainer contains the measurements of one container.
type RecordedContainer struct {
	// Name is the name of the container.
	//
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name"`
	// CPULimitCores is the CPU limit in cores.
	CPULimitCores *Cores `json:"cpuLimitCores,omitempty"`
	// CPULimitInherited is true if cpuLimitCores is a pod-level limit, which the pod's containers share.
	CPULimitInherited bool `json:"cpuLimitInherited,omitempty"`
	// MemoryLimitBytes is the memory limit in bytes.
	MemoryLimitBytes *Amount `json:"memoryLimitBytes,omitempty"`
	// CPUTakenBy lists the containers that used the CPU while this container
	// waited, the largest share first. Containers in other namespaces are
	// anonymous.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=3
	CPUTakenBy []Neighbour `json:"cpuTakenBy,omitempty"`
	// CPUWait attributes the container's waiting for a CPU to groups of processes.
	CPUWait *CPUWait `json:"cpuWait,omitempty"`
	// Series maps the name of each measurement to its values. Each step has one value, which is a
	// time in milliseconds or a count. Values are separated by spaces. "0*60" means 0 for 60 steps,
	// and "-" means unknown.
	//
	// +kubebuilder:validation:MaxProperties=24
	Series map[string]string `json:"series"`
}

// Evidence holds the measured values. A value that was not measured is absent, not 0.
type Evidence struct {
	// ThrottlePercentage is the share of CFS periods in which the container was throttled,
	// in percent. Throttling by the quota of the container's pod counts too.
	ThrottlePercentage *Percent `json:"throttlePercentage,omitempty"`

	// ActualCPUCores is the CPU usage in cores as the kernel measured it.
	ActualCPUCores *Cores `json:"actualCPUCores,omitempty"`

	// ReportedCPUCores is the CPU usage in cores as the cluster's metrics report
	// it, e.g. in kubectl top.
	ReportedCPUCores *Cores `json:"reportedCPUCores,omitempty"`

	// ReportedPercent is the reported CPU usage in percent of the limit. If the limit is not known,
	// the value is in percent of one core.
	ReportedPercent *Amount `json:"reportedPercent,omitempty"`

	// ReportedPercentOfLimit is the reported CPU usage in percent of the limit. It
	// is absent if the limit is not known.
	ReportedPercentOfLimit *Amount `json:"reportedPercentOfLimit,omitempty"`

	// Reported is the CPU usage according to other sources, such as Pixie.
	//
	// +listType=map
	// +listMapKey=source
	// +kubebuilder:validation:MaxItems=4
	Reported []Reported `json:"reported,omitempty"`

	// CPULimitCores is the CPU limit in cores that the kernel enforces: quota divided by
	// period.
	CPULimitCores *Cores `json:"cpuLimitCores,omitempty"`

	// QuotaUse shows what used the CPU time in throttled periods.
	QuotaUse *QuotaUse `json:"quotaUse,omitempty"`
	// PodLimit is present if cpuLimitCores is a pod-level limit, which the pod's containers share.
	PodLimit *PodLimit `json:"podLimit,omitempty"`

	// RecommendedCPULimitCores is the recommended CPU limit in cores for this pod,
	// including a margin. The limit for all replicas is in status.recommendations.
	RecommendedCPULimitCores *Cores `json:"recommendedCPULimitCores,omitempty"`

	// RecommendedIsStep is true if recommendedCPULimitCores is only an intermediate step that may
	// not be enough. After that limit is applied, the exporter measures again.
	RecommendedIsStep bool `json:"recommendedIsStep,omitempty"`

	// StartupCPULimitCores is the CPU limit in cores that the container needs in
	// its first five minutes. It is absent unless the container needs more CPU
	// during its start than afterward. A server's first 30 seconds do not raise it.
	StartupCPULimitCores *Cores `json:"startupCPULimitCores,omitempty"`

	// RunningCPULimitCores is the CPU limit in cores that the container needs after its start. It
	// is present only together with startupCPULimitCores.
	RunningCPULimitCores *Cores `json:"runningCPULimitCores,omitempty"`

	// Starting is true while the container's startup may be the only cause of the throttling.
	Starting bool `json:"starting,omitempty"`

	// ExclusiveCPUs is true if the container is pinned to as many CPUs as its limit.
	ExclusiveCPUs bool `json:"exclusiveCPUs,omitempty"`

	// NodeCPUs is the number of CPUs that the node's containers can run on.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=8192
	NodeCPUs *int64 `json:"nodeCPUs,omitempty"`

	// PeriodSeconds is the length of the measured window in seconds.
	PeriodSeconds *Seconds `json:"periodSeconds,omitempty"`

	// ThrottledSeconds is the throttled time in seconds, summed over CPUs. It can be longer than
	// the measured window.
	ThrottledSeconds *Amount `json:"throttledSeconds,omitempty"`

	// ThrottledIdlePercent is the percentage of throttledSeconds during which the CPU was idle.
	ThrottledIdlePercent *Percent `json:"throttledIdlePercent,omitempty"`

	// ThrottledRequestsPercent is the percentage of requests that the CPU limit delayed. It covers
	// the requests that the container served.
	ThrottledRequestsPercent *Percent `json:"throttledRequestsPercent,omitempty"`

	// ThrottledRequestSeconds is the average time by which the CPU limit delayed
	// the affected requests.
	ThrottledRequestSeconds *Seconds `json:"throttledRequestSeconds,omitempty"`

	// Requests describes the recent requests at the current limit. It is present only for a server,
	// or if requests keep losing over five seconds.
	Requests *Requests `json:"requests,omitempty"`
	// RareRequestDelaySeconds is the typical throttled time of rare requests, which may be probes or scrapes.
	RareRequestDelaySeconds *Seconds `json:"rareRequestDelaySeconds,omitempty"`
	// RareDelayIsHarmless is true if that delay is too small, too brief or too old to harm even a waiting client.
	RareDelayIsHarmless bool `json:"rareDelayIsHarmless,omitempty"`
	// LatencySensitive is true if the annotation kernel-gossip.dev/latency-sensitive applies to the workload.
	LatencySensitive bool `json:"latencySensitive,omitempty"`
	// MaxDelaySeconds is the threshold by which the exporter judged the delays.
	MaxDelaySeconds Seconds `json:"maxDelaySeconds,omitempty"`
	// ThrottlingExplained is true if measured requests or exec probes explain the throttling.
	// It is false while requests are harmed or work keeps queuing.
	ThrottlingExplained bool `json:"throttlingExplained,omitempty"`
	// IsLight is true if the throttling stays below the exporter's threshold, and has no measured cost. A few such
	// findings stand for all replicas of a workload.
	IsLight bool `json:"isLight,omitempty"`
	// HarmUnknown is true if the exporter has no probe that could measure a delay.
	// +optional
	HarmUnknown bool `json:"harmUnknown,omitempty"`

	// RequestsWithheld is the reason why the request measurements are absent. It is set if more
	// than 10% of the requests could not be measured. The reason is "multiplexed" (HTTP/2, gRPC, UDP) or
	// "held" (long polls, long waits for a lock).
	//
	// +kubebuilder:validation:MaxLength=63
	RequestsWithheld string `json:"requestsWithheld,omitempty"`

	// ThrottleDelayLowerBoundSeconds is a lower bound on how long the CPU limit delays the slowest
	// 1% of incoming work, for any protocol. The real delay can be several times as long.
	ThrottleDelayLowerBoundSeconds *Seconds `json:"throttleDelayLowerBoundSeconds,omitempty"`
	// QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
	// background work. A value above 30 is no duration, and means saturated.
	QueueSeconds *Seconds `json:"queueSeconds,omitempty"`
	// Saturated is true if the container keeps using its whole CPU quota, so that a backlog may grow.
	Saturated bool `json:"saturated,omitempty"`
	// DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
	// only if that loss is harmful, and throttling explains most of it.
	DroppedDatagramsPerSecond Amount `json:"droppedDatagramsPerSecond,omitempty"`

	// ThrottledSidecar is another container of the pod that was throttled while the restarted
	// container's probe failed.
	//
	// +kubebuilder:validation:MaxLength=63
	ThrottledSidecar string `json:"throttledSidecar,omitempty"`

	// CPUTakenBy lists the containers that used the CPU while the affected container waited, with
	// the largest share first.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=3
	CPUTakenBy []Neighbour `json:"cpuTakenBy,omitempty"`

	// CPUWait attributes the waiting for a CPU to groups of processes.
	CPUWait *CPUWait `json:"cpuWait,omitempty"`

	// RunqueueWaitPercent is the time that threads waited for a CPU, in percent of the window.
	RunqueueWaitPercent *Amount `json:"runqueueWaitPercent,omitempty"`

	// KernelInstrumented is true if values were measured with eBPF, not only read from
	// cpu.stat.
	KernelInstrumented bool `json:"kernelInstrumented,omitempty"`

	// WhatIf is the predicted throttling at other CPU limits.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	WhatIf []WhatIf `json:"whatIf,omitempty"`

	// Prediction holds the outcome of predicting the throttling at other CPU limits, and the
	// measurements behind that prediction.
	Prediction *Prediction `json:"prediction,omitempty"`

	// QOSClass is the QoS class of the pod.
	//
	// +kubebuilder:validation:Enum=Guaranteed;Burstable;BestEffort
	QOSClass string `json:"qosClass,omitempty"`

	// CPURequestCores is the container's CPU request in cores. It is 0 if the container has no CPU
	// request.
	CPURequestCores *Cores `json:"cpuRequestCores,omitempty"`

	// Sidecar is true for an init container that keeps running next to the pod's main containers.
	Sidecar bool `json:"sidecar,omitempty"`

	// Values holds the measured values of signal types other than cpu_throttle, by name.
	//
	// +kubebuilder:validation:MaxProperties=32
	Values map[string]float64 `json:"values,omitempty"`

	// Process is the process that caused the last security event or terminated the
	// container. Its strings come from the process itself and cannot be trusted.
	Process *Process `json:"process,omitempty"`
}

// PodLimit shows how the containers of a pod share its pod-level CPU limit.
type PodLimit struct {
	// Busiest is the container that uses most of the limit.
	Busiest OptionalLabel `json:"busiest,omitempty"`
	// Victims are the quiet containers that are throttled because of the busiest container.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	Victims []OptionalLabel `json:"victims,omitempty"`
}

// Neighbour is a container that ran while the affected container waited for the CPU.
type Neighbour struct {
	// Name is namespace/pod/container, the path of a cgroup outside of pods, or
	// "node" for the node's own threads. It is "a pod in another namespace" for such a pod.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=4096
	Name string `json:"name"`
	// WaitPercent is the percentage of the affected container's CPU wait during which this neighbor
	// was running.
	WaitPercent Percent `json:"waitPercent"`
}

// Process is the process that caused a security event or terminated a
// container.
type Process struct {
	// Event is the name of the event. The same name is a key in evidence.values.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-z_][a-z0-9_]*$`
	Event string `json:"event"`
	// Binary is the path of the executable.
	//
	// +kubebuilder:validation:MaxLength=512
	Binary string `json:"binary,omitempty"`
	// Comm is the name of the process.
	//
	// +kubebuilder:validation:MaxLength=64
	Comm string `json:"comm,omitempty"`
	// PID is the process ID on the node.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=4294967295
	PID *int64 `json:"pid,omitempty"`
	// UID is the user ID on the node.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=4294967295
	UID *int64 `json:"uid,omitempty"`
	// Ancestry lists the names of the ancestor processes, the parent first.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=64
	Ancestry []string `json:"ancestry,omitempty"`
	// Detail is the target of the process's action.
	//
	// +kubebuilder:validation:MaxLength=512
	Detail string `json:"detail,omitempty"`
}

// Reported is the average CPU usage that one source reports.
type Reported struct {
	// Source is the source of the value.
	Source Source `json:"source"`
	// CPUCores is the CPU usage in cores.
	CPUCores Cores `json:"cpuCores"`
	// PeriodSeconds is the length of the averaging window in seconds.
	PeriodSeconds *Seconds `json:"periodSeconds,omitempty"`
	// ObservedAt is the time of the observation.
	ObservedAt *metav1.Time `json:"observedAt,omitempty"`
}

// WhatIf is the predicted share of throttled periods at another CPU limit.
type WhatIf struct {
	// LimitCores is the CPU limit in cores.
	LimitCores Cores `json:"limitCores"`
	// ThrottleRatio is the predicted share of throttled periods, 0 to 1.
	ThrottleRatio Ratio `json:"throttleRatio"`
	// Low is the lowest likely value of throttleRatio.
	Low *Ratio `json:"low,omitempty"`
	// High is the highest likely value of throttleRatio.
	High *Ratio `json:"high,omitempty"`
}

// Prediction is the result of the model that predicts the container's throttling at other CPU
// limits. Ratios are shares of throttled periods, from 0 to 1.
type Prediction struct {
	// Outcome is "predicted" if there is a prediction. It is "too_short" if the container has not
	// been observed for long enough, and "saturated" if the container is throttled too much for a
	// prediction.
	//
	// +kubebuilder:validation:Enum=predicted;too_short;saturated
	Outcome string `json:"outcome"`
	// Confidence is the reliability of the prediction.
	Confidence Confidence `json:"confidence,omitempty"`
	// Periods is the number of CFS periods observed at the current limit.
	Periods Count `json:"periods,omitempty"`
	// WindowSeconds is the length of the observation in seconds.
	WindowSeconds Seconds `json:"windowSeconds,omitempty"`
	// ThrottleRatio is the measured share of throttled periods during the observation.
	ThrottleRatio Ratio `json:"throttleRatio"`
	// PeakCores is the highest CPU demand in one period, in cores.
	PeakCores *Cores `json:"peakCores,omitempty"`
	// ReadyCPUs is the number of CPUs on which threads were repeatedly throttled at the same time.
	ReadyCPUs *Cores `json:"readyCPUs,omitempty"`
	// NextCPULimitCores is the CPU limit in cores to try next, so that the exporter can measure
	// again. It applies if outcome is "saturated".
	NextCPULimitCores *Cores `json:"nextCPULimitCores,omitempty"`
	// BurstThrottleRatio is the predicted share of throttled periods at the current limit if
	// cpu.max.burst is set to the quota of one period. The exporter does not set this field, but
	// other senders can.
	BurstThrottleRatio *Ratio `json:"burstThrottleRatio,omitempty"`
	// Threads is the number of concurrent threads that threadsThrottleRatio assumes. The exporter
	// does not set this field, but other senders can.
	//
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=8192
	Threads *int64 `json:"threads,omitempty"`
	// ThreadsThrottleRatio is the predicted share of throttled periods at the current limit with a
	// different number of concurrent threads. The field "threads" holds that number. The exporter
	// does not set this field, but other senders can.
	ThreadsThrottleRatio *Ratio `json:"threadsThrottleRatio,omitempty"`
}

// KernelWhisperStatus is the state of the finding and the recommendations.
type KernelWhisperStatus struct {
	FindingStatus `json:",inline"`

	// Occurrences is the number of reports of the problem.
	Occurrences Count `json:"occurrences,omitempty"`

	// Peak is the worst harm that the current CPU limit has done in the last day. Its lastSeen is the time of that harm.
	Peak *Impact `json:"peak,omitempty"`
	// AtPeak is the load during that harm.
	AtPeak *PeakLoad `json:"atPeak,omitempty"`

	// Alerts lists the alerts that this finding explains. They come from your own alerting rules.
	//
	// +listType=set
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	Alerts []string `json:"alerts,omitempty"`

	// LimitChanges lists the latest changes of the container's CPU limit, with the newest change
	// last. Each entry compares the predicted with the measured throttling.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=4
	LimitChanges []LimitChange `json:"limitChanges,omitempty"`

	// PreviousLimit keeps the measurements from before a resize until limitChanges lists that resize.
	PreviousLimit *PreviousLimit `json:"previousLimit,omitempty"`

	// Resize is the operator's last change of the CPU limit. It is absent if there was none.
	Resize *Resize `json:"resize,omitempty"`

	// Sources holds the last report of each source.
	//
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=4
	Sources []SourceStatus `json:"sources,omitempty"`
}

// LimitChange is a change of the CPU limit and its effect, regardless of who made the change.
// Ratios are shares of throttled periods, from 0 to 1.
type LimitChange struct {
	// ObservedAt is the time at which enough periods were measured at the new limit.
	ObservedAt metav1.Time `json:"observedAt"`
	// FromCores is the old limit in cores. It is 0 if the container had no limit.
	FromCores float64 `json:"fromCores"`
	// LimitCores is the new limit in cores.
	LimitCores float64 `json:"limitCores"`
	// BeforeRatio is the measured share of throttled periods at the old limit.
	BeforeRatio float64 `json:"beforeRatio"`
	// MeasuredRatio is the measured share of throttled periods at the new limit.
	MeasuredRatio float64 `json:"measuredRatio"`
	// PredictedRatio is the share of throttled periods that was predicted for the new limit. It is
	// absent if there was no prediction.
	PredictedRatio *float64 `json:"predictedRatio,omitempty"`
	// Low is the lower bound of the predicted interval.
	Low *float64 `json:"low,omitempty"`
	// High is the upper bound of the predicted interval.
	High *float64 `json:"high,omitempty"`

	Comparison `json:",inline"`
}

// Resize is the operator's last change of the container's CPU limit.
type Resize struct {
	// Phase is the state of the change. It is Kept if the share of throttled
	// periods fell, and RolledBack if it did not.
	//
	// +kubebuilder:validation:Enum=Applying;Applied;Kept;RollingBack;RolledBack;Unverified;Superseded;Refused
	Phase string `json:"phase"`
	// At is the time at which the operator decided to change the limit.
	At metav1.Time `json:"at"`
	// From is the old limit, as a Kubernetes quantity.
	//
	// +kubebuilder:validation:MaxLength=32
	From string `json:"from"`
	// To is the new limit, as a Kubernetes quantity.
	//
	// +kubebuilder:validation:MaxLength=32
	To string `json:"to"`
	// BeforeRatio is the share of throttled periods before the change, 0 to 1.
	BeforeRatio float64 `json:"beforeRatio"`
}

// SourceStatus is the last report of one source.
type SourceStatus struct {
	// Name is the name of the source.
	Name Source `json:"name"`
	// Active is false if the source reported the end of the problem.
	Active bool `json:"active"`
	// ObservedAt is the time of the observation by the source's clock. For
	// Alertmanager, it is the time at which the notification arrived. Older
	// reports are ignored.
	ObservedAt metav1.MicroTime `json:"observedAt"`
	// EndsAt is the time at which the report expires unless it is repeated. It is
	// only set for alerts from Prometheus.
	EndsAt *metav1.MicroTime `json:"endsAt,omitempty"`
	// Polled is true if the operator read the alert from Prometheus. A
	// notification cannot resolve such an alert before endsAt.
	Polled bool `json:"polled,omitempty"`
	// FromReport is true if an exporter sent the problem as part of its node's state. The problem then ends as soon
	// as that state lacks it.
	FromReport bool `json:"fromReport,omitempty"`
}

// Recommendation is a possible fix.
type Recommendation struct {
	// Action is the kind of change, e.g. increase_cpu_limits.
	Action Word `json:"action"`
	// Reason explains the recommendation.
	Reason Text `json:"reason,omitempty"`
	// Explanation is the reason without the warnings and the sourceCommand. It is absent if the
	// reason contains neither.
	Explanation Text `json:"explanation,omitempty"`
	// SuggestedValue is the new value, usually a quantity such as 1500m. The field "reason"
	// explains other kinds of values.
	//
	// +kubebuilder:validation:MaxLength=64
	SuggestedValue string `json:"suggestedValue,omitempty"`
	// LimitKind is set if suggestedValue is a CPU limit. It is "Enough" if the limit covers the
	// measured demand. It is "Backlog" if the demand is unknown, but the limit covers the threads that
	// are throttled now. It is "Step" if the limit may be too low or too high.
	//
	// +kubebuilder:validation:MaxLength=63
	LimitKind string `json:"limitKind,omitempty"`
	// CappedBy is "Namespace" if a LimitRange keeps the CPU limit below the need.
	//
	// +kubebuilder:validation:MaxLength=63
	CappedBy string `json:"cappedBy,omitempty"`
	// Confidence is the reliability of the suggested value.
	Confidence Confidence `json:"confidence,omitempty"`
	// Predicted is the predicted effect of the change on throttling.
	Predicted *PredictedRatio `json:"predicted,omitempty"`
	// Command applies the recommendation to the running pod or, in a WorkloadWhisper, to the pod
	// template. The command is present only if it is known to be safe. Otherwise, the field
	// "reason" explains what to do instead.
	Command Text `json:"command,omitempty"`
	// Effect says which fields the command changes, and what happens to the pods.
	Effect Text `json:"effect,omitempty"`
	// SourceCommand finds the value in a checkout of the workload's source, such as a Helm chart. Its
	// words in upper case are placeholders.
	SourceCommand Text `json:"sourceCommand,omitempty"`
	// Warnings repeats the sentences of the reason that you must read before you act, such as a
	// warning about downtime, or why there is no command. Each warning is on a line of its own.
	//
	// +kubebuilder:validation:MaxLength=4096
	Warnings string `json:"warnings,omitempty"`
	// Referral repeats one of the warnings if only kubectl gossip show can check the command, and so prints it.
	Referral Text `json:"referral,omitempty"`
	// StayGuaranteed is the other way to set the same limit. It is present if the recommendation keeps the
	// request, and so makes a Guaranteed pod Burstable.
	StayGuaranteed *StayGuaranteed `json:"stayGuaranteed,omitempty"`
	// KeepRequest is only in findings from earlier releases, whose command raised the request.
	KeepRequest *KeepRequest `json:"keepRequest,omitempty"`
}

// StayGuaranteed is a change that raises the request together with the limit. Apply either this change or the
// recommendation that contains it.
type StayGuaranteed struct {
	// Reason says how much room each pod then needs. Nobody has checked that the nodes have this room.
	Reason Text `json:"reason,omitempty"`
	// Command applies the change to the pod template. Only kubectl gossip show sets it, after a dry run. It is
	// absent if the workload's source must be changed instead.
	Command Text `json:"command,omitempty"`
}

// KeepRequest is a change that raises the CPU limit but keeps the request, so that a Guaranteed pod
// becomes Burstable. Apply either this change or the recommendation that contains it.
type KeepRequest struct {
	// Request is the CPU request that stays, e.g. 100m.
	Request Word `json:"request"`
	// Reason says what the change saves, and what becoming Burstable means.
	Reason Text `json:"reason,omitempty"`
	// Command applies the change to the pod template. It is absent if the workload's source must be
	// changed instead.
	Command Text `json:"command,omitempty"`
	// Required is true if the limit can be set only in this way, for example because a higher request would fit no node.
	Required bool `json:"required,omitempty"`
}

// PredictedRatio is the share of throttled periods, 0 to 1, before and after a change.
type PredictedRatio struct {
	// BeforeRatio is the measured share of throttled periods before the change.
	BeforeRatio float64 `json:"beforeRatio"`
	// AfterRatio is the predicted share of throttled periods after the change.
	AfterRatio float64 `json:"afterRatio"`
	// Low is the lower bound of the likely interval of afterRatio.
	Low *float64 `json:"low,omitempty"`
	// High is the upper bound of the likely interval of afterRatio.
	High *float64 `json:"high,omitempty"`
}

// KernelWhisper is a finding about one container, based on data from the kernel.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=kw;findings,categories=kernel-gossip
// +kubebuilder:printcolumn:name="Workload",type=string,JSONPath=`.spec.workload`
// +kubebuilder:printcolumn:name="Problem",type=string,JSONPath=`.spec.signalType`
// +kubebuilder:printcolumn:name="Impact",type=string,JSONPath=`.status.columns.impact`
// +kubebuilder:printcolumn:name="Usage",type=string,JSONPath=`.status.columns.usage`
// +kubebuilder:printcolumn:name="Throttled",type=string,JSONPath=`.status.columns.throttled`
// +kubebuilder:printcolumn:name="Limit",type=string,JSONPath=`.status.columns.limit`
// +kubebuilder:printcolumn:name="Set to",type=string,JSONPath=`.status.columns.setTo`
// +kubebuilder:printcolumn:name="State",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Since",type=date,JSONPath=`.status.firstSeen`
// +kubebuilder:printcolumn:name="Pod",type=string,JSONPath=`.spec.podName`,priority=1
// +kubebuilder:printcolumn:name="Container",type=string,JSONPath=`.spec.containerName`,priority=1
// +kubebuilder:printcolumn:name="Severity",type=string,JSONPath=`.spec.severity`,priority=1
// +kubebuilder:printcolumn:name="Alerts",type=string,JSONPath=`.status.alerts`,priority=1
// +kubebuilder:printcolumn:name="Summary",type=string,JSONPath=`.spec.insights[0]`,priority=1
type KernelWhisper struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   KernelWhisperSpec   `json:"spec"`
	Status KernelWhisperStatus `json:"status,omitempty,omitzero"`
}

// KernelWhisperList is a list of KernelWhisper.
//
// +kubebuilder:object:root=true
type KernelWhisperList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []KernelWhisper `json:"items"`
}
