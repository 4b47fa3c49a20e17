// Package survey finds throttled containers in a cluster that does not run kernel-gossip. It reads
// cAdvisor's counters from the kubelets or from Prometheus, and estimates a CPU limit from them.
//
// [ListContainers] returns the containers, [Kubelets.Measure] or [Prometheus.Measure] fills in
// their counters, and [Rows] groups and ranks them by workload. The package changes nothing in the
// cluster.
package survey

import (
	"fmt"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// PeriodsMetric is the series of cAdvisor that every container with a CPU limit has.
const PeriodsMetric = "container_cpu_cfs_periods_total"

// The other series of cAdvisor that a survey reads.
const (
	throttledMetric        = "container_cpu_cfs_throttled_periods_total"
	throttledSecondsMetric = "container_cpu_cfs_throttled_seconds_total"
	usageMetric            = "container_cpu_usage_seconds_total"
	periodMetric           = "container_spec_cpu_period"
	quotaMetric            = "container_spec_cpu_quota"
	startMetric            = "container_start_time_seconds"
	cpusMetric             = "machine_cpu_cores"
)

// WholePod is the container name that stands for a pod's own cgroup.
const WholePod = limit.WholePod

// Container is a container of one pod, together with its measurements.
type Container struct {
	// Pod and Node are empty for a container of a pod template.
	Namespace, Pod, Name, Node string
	Workload                   owner.Workload
	// Limit and Request are in cores, and 0 if they are not set.
	Limit, Request float64

	// Recent holds the counts for the measured interval. If Recent is nil although the container
	// has a limit, Problem holds the reason.
	Recent *Counts
	// Lifetime covers the time since the container started. It is nil if those counts are unknown,
	// or if the container had another limit for part of that time.
	Lifetime *Counts
	Problem  Problem
	// NodeCPUs is 0 if it is unknown.
	NodeCPUs int

	pod                *pod
	id                 string // the runtime's container ID
	running            bool
	restarts           int
	restarting         bool // the container is in a crash loop, or restarted during the measurement
	started, resizedAt time.Time
	period             time.Duration // 0 if it is unknown
	allocatable        float64       // the node's allocatable cores; 0 if they are unknown
	// The field "isPodSum" reports that Limit is the sum of the limits of a pod's containers.
	isPodSum bool
	// The field "hasShortHistory" reports that Prometheus has less than ShortHistory of data about the
	// current limit.
	hasShortHistory bool
	// If the counts come from Prometheus, Recent is the worst hour, which may not be the last hour.
	fromHistory bool
	lastHour    *Counts
}

// pod holds what the containers of one pod share.
type pod struct {
	uid        string         // as it appears in cgroup paths
	controller owner.Workload // the direct owner, such as a ReplicaSet
	// The field "members" holds all containers and sidecars, and the field "whole" stands for the
	// pod's own cgroup.
	members []*Container
	whole   *Container

	created time.Time
	// The field "initialized" is when the last init container ended. It is zero if that is unknown.
	initialized             time.Time
	hasInit, alwaysRestarts bool
	onWindows, onLostNode   bool
}

// Problem is the reason why a container with a CPU limit was not measured.
type Problem string

// The values appear in the plugin's JSON output.
const (
	NodeUnreachable Problem = "NodeUnreachable"
	Forbidden       Problem = "Forbidden"
	NotRunning      Problem = "NotRunning"
	JustStarted     Problem = "JustStarted"
	Restarted       Problem = "Restarted"
	LimitChanged    Problem = "LimitChanged"
	NotEnforced     Problem = "NotEnforced"
	NoCounters      Problem = "NoCounters"
	StaleCounters   Problem = "StaleCounters"
)

// Reason returns a clause that can follow "because".
func (p Problem) Reason() string {
	return map[Problem]string{
		NodeUnreachable: "the node did not respond",
		Forbidden:       `you lack the permission "get nodes/proxy" for the node`,
		NotRunning:      "the container is not running",
		JustStarted:     "the container has just started",
		Restarted:       "the container restarted or ended during the measurement",
		LimitChanged:    "the CPU limit has just changed",
		NotEnforced:     "the kubelet does not enforce the limit, for example on exclusive CPUs",
		NoCounters:      "the throttling counters are missing",
		StaleCounters:   "the kubelet did not refresh the counters between the two readings",
	}[p]
}

// whyNoCounters returns the reason why a container has no counters.
func (c *Container) whyNoCounters() Problem {
	if !c.running {
		return NotRunning
	}
	return NoCounters
}

// PermissionError reports that the user lacks a permission, and what to do instead.
type PermissionError struct {
	Permission  string // a verb and a resource, as for kubectl auth can-i
	Purpose     string // the end of a sentence, which follows the words "which is needed to"
	Alternative string // may be empty
}

func (e *PermissionError) Error() string {
	text := fmt.Sprintf("you lack the permission %q, which is needed to %s", e.Permission, e.Purpose)
	if e.Alternative != "" {
		text += "; " + e.Alternative
	}
	return text
}
