package event

import (
	"time"
)

// Source is the endpoint that received a signal.
type Source string

// These are the sources. SourceManual marks a KernelWhisper that a person applied.
const (
	SourceEBPF         Source = "ebpf"
	SourcePixie        Source = "pixie"
	SourceAlertmanager Source = "alertmanager"
	SourceManual       Source = "manual"
)

// Signal is the operator's common form for an event of any type, or for an equivalent report such
// as an alert. After Validate, its strings are safe to use in object names, file names and log
// fields.
type Signal struct {
	Head
	Source Source
	Sender

	CPU      *CPU      // cpu_throttle; may be nil if Resolved
	Reported *Reported // cpu_reported
	Birth    *Birth    // pod_creation
	Process  *Process  // security_event and container_restart; may be nil
	// Contention is set for cpu_starvation and container_restart.
	Contention Contention
	// ThrottledSidecar may be set for container_restart.
	ThrottledSidecar string
	// Values holds the evidence of all other signal types, as numbers by field name.
	Values map[string]float64
	// Alert is set for TypeAlert. Its evidence is in CPU and Values.
	Alert *Alert
	// Recorded is the exporter's record of the minutes around an alert, or nil. RecordedSpan is the
	// record's time range.
	Recorded     *Record
	RecordedSpan Span
	// EndsAt is when the signal expires if the sender does not repeat it. EndsAt is zero if that
	// time is unknown.
	EndsAt time.Time
	// FromReport reports that the signal is part of a [Report], so that a later report can end it by omission.
	FromReport bool
	// FromOwnRules reports that the signal is an alert of kernel-gossip, whose values the exporter has measured.
	FromOwnRules bool
	// LatencySensitive reports that the owner has said that somebody waits for the workload.
	LatencySensitive bool
}

// Verdict returns nil unless the signal comes from an exporter, and is about throttling.
func (s Signal) Verdict() *Verdict {
	if s.CPU == nil || s.Type != TypeCPUThrottle {
		return nil
	}
	return s.CPU.Verdict
}

// Operator is the Reporter of signals that the operator has collected itself.
const Operator = "kernel-gossip-operator"

// Sender describes who sent a report, and how far that sender is trusted. Only package intake sets
// these fields; they never come from a request body. The zero value stands for a sender with the
// operator's token, or for any sender outside a cluster.
type Sender struct {
	// Reporter is the sender's user name, verified by the API server; empty without a
	// ServiceAccount token.
	Reporter string
	// Unverified reports that the sender has not proven that it may report. The sender was admitted
	// only because no token is required. Such a sender cannot change the findings of other senders.
	Unverified bool
	// PodsOnly reports that the sender is allowed to report only on pods, not on other cgroups.
	PodsOnly bool
	// OnlyNode restricts the sender to the pods of one node. It is empty if all nodes are allowed.
	OnlyNode string
}

// Alert is an alert that is not from kernel-gossip's rules.
type Alert struct {
	Name string `json:"alertname" max:"253" is:"line"`
	// Workload reports that the alert refers to a Deployment, StatefulSet, DaemonSet or Job. PodName is the
	// workload's name until one of its pods is selected.
	Workload bool `json:"-"`
	// Container is set if the alert specifies no container. It is the container that the signal's
	// CPU evidence describes.
	Container string `json:"-"`
	// Unknown explains why there is no record of the pod. It is empty if there is a record.
	Unknown string `json:"-"`
	// Cause is the finding type that explains the alert, according to the kernel's record. It is
	// empty if the record shows no cause.
	Cause string `json:"-"`
	// Unanswered reports that the record has been requested but has not arrived yet.
	Unanswered bool `json:"-"`
	// Polled reports that the operator read the alert from Prometheus. Such an alert becomes a
	// finding only if the kernel's record shows that the pod was throttled, starved or stalled.
	Polled bool `json:"-"`
}

// Int64 converts a validated number to the signed type that API objects use. Validation guarantees
// that the number is below 2^63.
func Int64(n *uint64) *int64 {
	if n == nil {
		return nil
	}
	return new(int64(*n))
}
