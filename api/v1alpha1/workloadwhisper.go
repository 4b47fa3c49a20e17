package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Finding is the problem with a workload's CPU limit.
//
// +kubebuilder:validation:Enum=LimitTooLow;LimitTooHigh;LimitUntold
type Finding string

// The findings.
const (
	LimitTooLow  Finding = "LimitTooLow"
	LimitTooHigh Finding = "LimitTooHigh"
	// LimitUntold means that the workload is throttled too much to estimate its demand.
	LimitUntold Finding = "LimitUntold"
)

// WorkloadWhisperSpec identifies a container of a workload, and holds the evidence from all
// replicas, including deleted replicas.
//
// +kubebuilder:validation:XValidation:rule="self.workloadKind == oldSelf.workloadKind && self.workloadName == oldSelf.workloadName && self.containerName == oldSelf.containerName",message="workload and container are immutable: the object's name belongs to them"
type WorkloadWhisperSpec struct {
	// WorkloadKind is the kind of the pods' owner, e.g. Deployment.
	//
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z][A-Za-z0-9]*$`
	WorkloadKind string `json:"workloadKind"`
	// WorkloadName is the name of the pods' owner, in this object's namespace.
	WorkloadName ObjectName `json:"workloadName"`
	// ContainerName is the name of the container in the pod template. It is empty if the finding is
	// about the pod-level limit in spec.resources.
	ContainerName OptionalLabel `json:"containerName"`

	// Unverified is true if the sender did not prove with a token that it may send reports. The
	// recommendations of such a finding have no commands, because anyone could have sent the
	// evidence.
	Unverified bool `json:"unverified,omitempty"`

	// Finding is the problem with the CPU limit. LimitUntold means that the container is
	// throttled too much to estimate its demand.
	Finding Finding `json:"finding,omitempty"`
	// Severity is the highest severity of any replica. Only harm is critical. It is at least warning if harm was measured in the
	// last day, or if the workload exceeds its own budget. A limit that is too high is info.
	Severity Severity `json:"severity,omitempty"`
	// Insights explain the evidence.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=1024
	Insights []string `json:"insights,omitempty"`
	// DetectedAt is the time at which the finding began.
	DetectedAt *metav1.Time `json:"detectedAt,omitempty"`
	// Evidence holds the measured and the estimated values.
	Evidence WorkloadEvidence `json:"evidence,omitempty,omitzero"`
}

// WorkloadEvidence holds measured values and estimates. Unknown values are absent.
// Percentages are shares of the CFS periods of all replicas.
type WorkloadEvidence struct {
	// ThrottlePercentage is the share of throttled periods in percent.
	ThrottlePercentage *Percent `json:"throttlePercentage,omitempty"`
	// BudgetPercentage is the accepted share of throttled periods in percent.
	BudgetPercentage *Percent `json:"budgetPercentage,omitempty"`
	// UnappliedBudgetPercentage is the budget that was set for the workload. Only earlier releases set it.
	UnappliedBudgetPercentage *Percent `json:"unappliedBudgetPercentage,omitempty"`
	// WorstPod is the name of the replica that is worst off.
	//
	// +kubebuilder:validation:MaxLength=253
	WorstPod string `json:"worstPod,omitempty"`
	// WorstPodLimitCores is the CPU limit of worstPod in cores, if it differs from cpuLimitCores.
	WorstPodLimitCores Cores `json:"worstPodLimitCores,omitempty"`
	// WorstThrottlePercentage is the share of throttled periods of worstPod, in percent.
	WorstThrottlePercentage *Percent `json:"worstThrottlePercentage,omitempty"`
	// ThrottleDelayLowerBoundSeconds is a lower bound on how long the CPU limit delays the slowest
	// 1% of incoming work. It is the median of the last five minutes in the most affected replica.
	ThrottleDelayLowerBoundSeconds *Seconds `json:"throttleDelayLowerBoundSeconds,omitempty"`
	// QueueSeconds is how long the slowest 1% of work queued behind the CPU limit. It can include
	// background work. A value above 30 is no duration, and means saturated.
	QueueSeconds *Seconds `json:"queueSeconds,omitempty"`
	// Saturated is true if the container keeps using its whole CPU quota, so that a backlog may grow.
	Saturated bool `json:"saturated,omitempty"`
	// DroppedDatagramsPerSecond is the rate at which a full receive buffer drops datagrams. It is present
	// only if that loss is harmful, and throttling explains most of it.
	DroppedDatagramsPerSecond Amount `json:"droppedDatagramsPerSecond,omitempty"`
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
	// AlertImpact is the harm according to the alerting rules. Only earlier releases set it.
	AlertImpact *Impact `json:"alertImpact,omitempty"`
	// PastImpact is the worst harm of the last day at the current limit or a higher limit, according to Prometheus.
	PastImpact *Impact `json:"pastImpact,omitempty"`
	// Replicas is the number of replicas.
	Replicas *Count `json:"replicas,omitempty"`
	// AffectedReplicas is the number of replicas that are known to have the problem.
	AffectedReplicas *Count `json:"affectedReplicas,omitempty"`
	// ReplicaSeverity is the highest severity of the measured replicas. It can belong to another
	// replica than worstPod.
	ReplicaSeverity Severity `json:"replicaSeverity,omitempty"`
	// MeasuredReplicas is the number of running replicas that were measured at cpuLimitCores.
	MeasuredReplicas *Count `json:"measuredReplicas,omitempty"`
	// PeriodSeconds is the length of the measured window in seconds.
	PeriodSeconds *Amount `json:"periodSeconds,omitempty"`
	// ObservedHours is how many hours of the last week have data. The recommended values are based
	// on these hours.
	ObservedHours *Amount `json:"observedHours,omitempty"`
	// WeekCovered is true if the data behind the recommended values covers a week. Otherwise, no
	// lower limit or request is recommended.
	WeekCovered bool `json:"weekCovered,omitempty"`
	// LastRunAt is the time at which the last replica ended, accurate to a few minutes. The
	// measured window ends at this time. LastRunAt is absent while a replica runs.
	LastRunAt *metav1.Time `json:"lastRunAt,omitempty"`
	// NodeCPUs is the number of CPUs of the largest node that runs a replica.
	NodeCPUs *Count `json:"nodeCPUs,omitempty"`

	// CPUUsageCores is the average CPU usage of worstPod in cores.
	CPUUsageCores *Cores `json:"cpuUsageCores,omitempty"`
	// RecentCPUUsageCores is the CPU usage of the busiest replica in the last five minutes. It is
	// present only if that usage is at the limit.
	RecentCPUUsageCores *Cores `json:"recentCPUUsageCores,omitempty"`
	// EarlierCPUUsageCores is the median CPU usage in the last day while the usage was below the limit.
	// It is present only together with recentCPUUsageCores.
	EarlierCPUUsageCores *Cores `json:"earlierCPUUsageCores,omitempty"`
	// ReadyCPUs is the number of CPUs on which a replica's threads were ready to run in throttled periods.
	ReadyCPUs *Cores `json:"readyCPUs,omitempty"`
	// Restarts is how often a replica restarted, if its probe last failed while it was throttled. If
	// restarts is present, throttlePercentage may be absent.
	Restarts *Count `json:"restarts,omitempty"`

	// CPULimitCores is the current CPU limit in cores.
	CPULimitCores *Cores `json:"cpuLimitCores,omitempty"`
	// PodLimit shows how the containers share a pod-level CPU limit.
	PodLimit *PodLimit `json:"podLimit,omitempty"`
	// NeededCPULimitCores is the recommended CPU limit in cores. It includes a margin, and keeps
	// throttling within the budget unless recommendedIsStep is true.
	NeededCPULimitCores *Cores `json:"neededCPULimitCores,omitempty"`
	// NeededCPULimitLowCores is the lower bound of the likely interval of
	// neededCPULimitCores. Only earlier releases set it.
	NeededCPULimitLowCores *Cores `json:"neededCPULimitLowCores,omitempty"`
	// NeededCPULimitHighCores is the upper bound of the likely interval of
	// neededCPULimitCores. Only earlier releases set it.
	NeededCPULimitHighCores *Cores `json:"neededCPULimitHighCores,omitempty"`
	// NeededCPULimitSource is "replicas", because neededCPULimitCores is the highest limit that the
	// exporters recommend for any replica. It can be empty in the objects of earlier releases.
	//
	// +kubebuilder:validation:MaxLength=63
	NeededCPULimitSource string `json:"neededCPULimitSource,omitempty"`
	// NextCPULimitCores is the CPU limit in cores to try next if the needed limit is unknown. The
	// demand is measured again at that limit.
	NextCPULimitCores *Cores `json:"nextCPULimitCores,omitempty"`
	// RecommendedIsStep is true if neededCPULimitCores or nextCPULimitCores is only an intermediate
	// step, which may be too low or too high. A step has no prediction of its throttling.
	RecommendedIsStep bool `json:"recommendedIsStep,omitempty"`
	// StartupCPULimitCores is the CPU limit in cores that the container needs in its first five
	// minutes. It is present only if that is more than the container needs afterwards.
	// A server's first 30 seconds do not raise it.
	StartupCPULimitCores *Cores `json:"startupCPULimitCores,omitempty"`
	// RunningCPULimitCores is the CPU limit in cores that the container needs after its first five
	// minutes. It is present only together with startupCPULimitCores.
	RunningCPULimitCores *Cores `json:"runningCPULimitCores,omitempty"`
	// StartupOnly is true if measurements show that the current limit is too low during the
	// container's startup, but not afterward. It is false if a container restarted or ended during
	// its startup.
	StartupOnly bool `json:"startupOnly,omitempty"`
	// CPURequestCores is the current CPU request in cores.
	CPURequestCores *Cores `json:"cpuRequestCores,omitempty"`
	// NeededCPURequestCores is the recommended CPU request in cores.
	NeededCPURequestCores *Cores `json:"neededCPURequestCores,omitempty"`
	// CPUWaitPercentage is the percentage of its runnable time that a replica spent waiting for a
	// CPU. It is the highest value of any replica in any hour of the last week. Throttled time is
	// not included.
	CPUWaitPercentage *Percent `json:"cpuWaitPercentage,omitempty"`

	// MemoryLimitBytes is the current memory limit in bytes.
	MemoryLimitBytes *Amount `json:"memoryLimitBytes,omitempty"`
	// NeededMemoryLimitBytes is the largest working set with a margin, in bytes. It is recommended
	// only if it is above the current memory limit.
	NeededMemoryLimitBytes *Amount `json:"neededMemoryLimitBytes,omitempty"`
	// MemoryRequestBytes is the current memory request in bytes.
	MemoryRequestBytes *Amount `json:"memoryRequestBytes,omitempty"`
	// NeededMemoryRequestBytes is the recommended memory request in bytes.
	NeededMemoryRequestBytes *Amount `json:"neededMemoryRequestBytes,omitempty"`
	// MemoryLimitHits is how often a replica reached its memory limit or had an OOM kill. It is the
	// highest count that any replica had in the last week.
	MemoryLimitHits *Count `json:"memoryLimitHits,omitempty"`

	// Curve is the predicted throttling at other CPU limits. Only earlier releases set it.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Curve []CurvePoint `json:"curve,omitempty"`
}

// CurvePoint is the predicted share of throttled periods at a CPU limit.
type CurvePoint struct {
	// LimitCores is the CPU limit in cores.
	LimitCores Cores `json:"limitCores"`
	// ThrottlePercentage is the predicted share of throttled periods in percent.
	ThrottlePercentage Percent `json:"throttlePercentage"`
}

// WorkloadWhisperStatus holds the recommendations and the effect of changes.
type WorkloadWhisperStatus struct {
	FindingStatus `json:",inline"`

	// Patch is the recommended change of the CPU limit as a strategic merge patch in YAML, e.g. for
	// Kustomize.
	//
	// +kubebuilder:validation:MaxLength=4096
	Patch string `json:"patch,omitempty"`
	// ManagedBy is the tool or object that applies or generates the workload. If ManagedBy is set,
	// the recommendations have no command, because you need to change the workload's source
	// instead.
	ManagedBy *Manager `json:"managedBy,omitempty"`
	// Changes lists the latest changes of the CPU limit, with the newest change last. Each entry
	// compares the predicted with the measured throttling.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Changes []WorkloadChange `json:"changes,omitempty"`
	// RequestWithoutLimitCores is the CPU request to keep if you remove the CPU limit. It is absent if a
	// LimitRange, a ResourceQuota or the pod's spec requires the limit, or if that is unknown.
	RequestWithoutLimitCores *Cores `json:"requestWithoutLimitCores,omitempty"`
	// TemplateLimitCores is the CPU limit in the pod template, or 0 if that limit was removed. It is
	// absent if the template is unknown, or does not determine the pods' limit.
	TemplateLimitCores *float64 `json:"templateLimitCores,omitempty"`
	// LimitCores is the lowest CPU limit of any replica, or 0 if no replica has a limit.
	LimitCores *float64 `json:"limitCores,omitempty"`
	// WorstReplica is the replica that is worst off. If no harm continues, it has the worst harm of the
	// last day at the current limit or a higher limit.
	WorstReplica *Replica `json:"worstReplica,omitempty"`
	// CurrentReplica is the replica that is worst off now. It is present only if worstReplica has past harm,
	// and a source still reports values.
	CurrentReplica *Replica `json:"currentReplica,omitempty"`
	// Peaks are the replicas that were worst off in the last day, the oldest first. A peak is dropped when a
	// later peak at the same limit is at least as bad, and needs at least as much.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Peaks []Replica `json:"peaks,omitempty"`
	// QuotaUse shows what used the CPU time of one replica in throttled periods.
	QuotaUse *QuotaUse `json:"quotaUse,omitempty"`
	// Withheld says why no CPU limit is recommended, if the reason is known.
	Withheld Text `json:"withheld,omitempty"`
	// Observations are the problems that the sources reported last. They are only for display.
	//
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Observations []Observation `json:"observations,omitempty"`
}

// Manager is a tool that applies a workload from a source, or an object that the workload is generated from.
type Manager struct {
	// Tool is Helm, ArgoCD or Flux. It is Other if another tool applies the workload from a source,
	// and Controller if the workload is generated from another object.
	Tool Word `json:"tool"`
	// Kind is the kind of the release or object that defines the workload, e.g.
	// release, Application or HelmRelease.
	Kind Text `json:"kind,omitempty"`
	// Namespace is the namespace of the release or object, if it is known.
	Namespace Text `json:"namespace,omitempty"`
	// Name is the name of the release or object, if it is known.
	Name Text `json:"name,omitempty"`
}

// WorkloadChange is a change of the lowest CPU limit of any replica. The measurements on each side are
// from the replica that was worst off.
type WorkloadChange struct {
	// ObservedAt is the time at which the new limit was first reported.
	ObservedAt metav1.Time `json:"observedAt"`
	// FromCores is the old limit in cores, or 0 if there was none.
	FromCores float64 `json:"fromCores"`
	// LimitCores is the new limit in cores, or 0 if the limit was removed.
	LimitCores float64 `json:"limitCores"`
	// BeforePercentage is the measured share of throttled periods at the old limit.
	BeforePercentage *float64 `json:"beforePercentage,omitempty"`
	// PredictedPercentage is the share of throttled periods that was predicted for the new limit.
	PredictedPercentage *float64 `json:"predictedPercentage,omitempty"`
	// InterimPercentage is the share of throttled periods measured so far at the new limit. It is
	// replaced by measuredPercentage after ten minutes.
	InterimPercentage *float64 `json:"interimPercentage,omitempty"`
	// MeasuredPercentage is the measured share of throttled periods at the new limit.
	MeasuredPercentage *float64 `json:"measuredPercentage,omitempty"`
	// MeasuredStopSeconds is the mean throttled time of a throttled period at the new limit,
	// summed over CPUs.
	MeasuredStopSeconds *float64 `json:"measuredStopSeconds,omitempty"`
	// RecommendedCores is the limit in cores that the evidence supported before the change.
	RecommendedCores Cores `json:"recommendedCores,omitempty"`
	// RecommendedIsStep is true if throttling hid the demand, so that recommendedCores was only a step or an estimate.
	RecommendedIsStep bool `json:"recommendedIsStep,omitempty"`
	// NeededCores is the limit in cores that every replica has needed since the change, apart from its start.
	NeededCores Cores `json:"neededCores,omitempty"`
	// NeedMeasuredSeconds is the length of the measurement behind neededCores.
	NeedMeasuredSeconds Seconds `json:"needMeasuredSeconds,omitempty"`
	// PeakLoad is the load under which the problem was worst. The new limit must be measured under a
	// comparable load before it counts as enough.
	PeakLoad Load `json:"peakLoad,omitempty,omitzero"`
	// UnmeasuredReplicas is the number of replicas that were not measured at the new limit.
	UnmeasuredReplicas Count `json:"unmeasuredReplicas,omitempty"`

	Comparison `json:",inline"`
}

// WorkloadWhisper is a finding about a workload's CPU limit. It remains when pods are deleted.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=ww;workloadlimits,categories=kernel-gossip
// +kubebuilder:printcolumn:name="Impact",type=string,JSONPath=`.status.columns.impact`
// +kubebuilder:printcolumn:name="Usage",type=string,JSONPath=`.status.columns.usage`
// +kubebuilder:printcolumn:name="Throttled",type=string,JSONPath=`.status.columns.throttled`
// +kubebuilder:printcolumn:name="Limit",type=string,JSONPath=`.status.columns.limit`
// +kubebuilder:printcolumn:name="Set to",type=string,JSONPath=`.status.columns.setTo`
// +kubebuilder:printcolumn:name="Pods",type=integer,JSONPath=`.spec.evidence.replicas`
// +kubebuilder:printcolumn:name="State",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Since",type=date,JSONPath=`.status.firstSeen`
// +kubebuilder:printcolumn:name="Finding",type=string,JSONPath=`.spec.finding`,priority=1
// +kubebuilder:printcolumn:name="Severity",type=string,JSONPath=`.spec.severity`,priority=1
// +kubebuilder:printcolumn:name="Kind",type=string,JSONPath=`.spec.workloadKind`,priority=1
// +kubebuilder:printcolumn:name="Workload",type=string,JSONPath=`.spec.workloadName`,priority=1
// +kubebuilder:printcolumn:name="Container",type=string,JSONPath=`.spec.containerName`,priority=1
type WorkloadWhisper struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   WorkloadWhisperSpec   `json:"spec"`
	Status WorkloadWhisperStatus `json:"status,omitempty,omitzero"`
}

// WorkloadWhisperList is a list of WorkloadWhisper.
//
// +kubebuilder:object:root=true
type WorkloadWhisperList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []WorkloadWhisper `json:"items"`
}
