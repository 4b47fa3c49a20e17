package v1alpha1

// Replica describes how a container ran in one pod of a workload. A value that was not measured is absent.
type Replica struct {
	// Pod is the name of the pod.
	//
	// +kubebuilder:validation:MaxLength=253
	Pod string `json:"pod,omitempty"`
	// LimitCores is the CPU limit in cores.
	LimitCores Cores `json:"limitCores,omitempty"`
	// Impact is the harm that the CPU limit caused.
	Impact *Impact `json:"impact,omitempty"`
	// ThrottlePercentage is the share of throttled periods in percent.
	ThrottlePercentage *Percent `json:"throttlePercentage,omitempty"`
	// PeriodSeconds is the length of the window of throttlePercentage in seconds.
	PeriodSeconds *Amount `json:"periodSeconds,omitempty"`

	Performance `json:",inline"`

	// NeededCPULimitCores is the highest CPU limit in cores that the findings of the pods recommended at that time.
	NeededCPULimitCores Cores `json:"neededCPULimitCores,omitempty"`
	// RecommendedIsStep is true if the demand was unknown, so that neededCPULimitCores was only a limit to try.
	RecommendedIsStep bool `json:"recommendedIsStep,omitempty"`
	// AffectedReplicas is how many replicas had the problem at the same time, including this replica.
	AffectedReplicas Count `json:"affectedReplicas,omitempty"`
	// MoreMayBeAffected is true if affectedReplicas is a lower bound, because not every affected pod gets a finding.
	MoreMayBeAffected bool `json:"moreMayBeAffected,omitempty"`
	// Replicas is how many replicas the workload had at that time.
	Replicas Count `json:"replicas,omitempty"`
}

// Load is the amount of work that one replica gets. A value that was not measured is absent.
type Load struct {
	// RequestsPerSecond is the rate of requests.
	RequestsPerSecond Amount `json:"requestsPerSecond,omitempty"`
	// CPUUsageCores is the average CPU usage in cores.
	CPUUsageCores Cores `json:"cpuUsageCores,omitempty"`
	// CappedAtCores is the CPU limit in cores, if the container used it up. The real load was then higher than
	// the other values show.
	CappedAtCores Cores `json:"cappedAtCores,omitempty"`
}

// PeakLoad describes the worst minute of a peak. A delay covers five minutes, so it outlasts that load.
type PeakLoad struct {
	// ThrottlePercentage is the share of throttled periods in percent.
	ThrottlePercentage Percent `json:"throttlePercentage"`
	// CPUUsageCores is the average CPU usage in cores.
	CPUUsageCores Cores `json:"cpuUsageCores"`
	// RequestsPerSecond is the highest rate of requests during the peak.
	RequestsPerSecond *Amount `json:"requestsPerSecond,omitempty"`
	// SlowestRequestsSeconds is the mean duration of the slowest 1% of requests when their delay was longest.
	SlowestRequestsSeconds *Seconds `json:"slowestRequestsSeconds,omitempty"`
}
