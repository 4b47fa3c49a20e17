// Package survey finds throttled containers in a cluster that does not run kernel-gossip. It reads
// cAdvisor's counters from the kubelets or from Prometheus, and estimates a CPU limit from them.
//
// [ListContainers] returns the containers, [Kubelets.Measure] or [Prometheus.Measure] fills in
// their counters, and [Rows] groups and ranks them by workload. The package changes nothing in the
// cluster.
package survey

import (
	"fmt"
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// The series of cAdvisor that a survey reads.
const (
	periodsMetric          = "container_cpu_cfs_periods_total"
	throttledMetric        = "container_cpu_cfs_throttled_periods_total"
	throttledSecondsMetric = "container_cpu_cfs_throttled_seconds_total"
	usageMetric            = "container_cpu_usage_seconds_total"
	periodMetric           = "container_spec_cpu_period"
	quotaMetric            = "container_spec_cpu_quota"
	startMetric            = "container_start_time_seconds"
	cpusMetric             = "machine_cpu_cores"
)

// WholePod is the container name that stands for a pod with a pod-level CPU limit.
const WholePod = "(pod)"

// Container is a container of one pod, together with its measurements.
type Container struct {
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

	controller owner.Workload // the pod's direct owner, such as a ReplicaSet
	id         string         // the runtime's container ID
	running    bool
	guaranteed bool // the pod's QoS class is Guaranteed
	// The field "alone" reports that the pod has no other container. The pod's cgroup then has the
	// same quota as this container.
	alone                     bool
	created, started, resized time.Time
	period                    time.Duration // 0 if it is unknown
}

// Counts is the increase of a container's counters over some time. A nil value is unknown.
type Counts struct {
	End              time.Time `json:"end"`
	Seconds          float64   `json:"seconds"`
	Periods          float64   `json:"periods"`
	ThrottledPeriods float64   `json:"throttledPeriods"`
	// ThrottledSeconds is summed over CPUs.
	ThrottledSeconds *float64 `json:"throttledSeconds,omitempty"`
	// PodThrottledPeriods and PodThrottledSeconds are the counters of the pod's cgroup. They are
	// set only if the pod has no other container. Both cgroups then have the same quota, and the
	// kernel counts the throttling for the cgroup that runs out first.
	PodThrottledPeriods *float64 `json:"podThrottledPeriods,omitempty"`
	PodThrottledSeconds *float64 `json:"podThrottledSeconds,omitempty"`
	CPUSeconds          *float64 `json:"cpuSeconds,omitempty"`
}

// Throttled returns the periods in which the container or its pod was throttled. Both can count the same
// period, so it returns the higher count instead of the sum.
func (c *Counts) Throttled() float64 {
	if c.PodThrottledPeriods == nil {
		return c.ThrottledPeriods
	}
	return max(c.ThrottledPeriods, *c.PodThrottledPeriods)
}

// Share returns the share of periods that were throttled. It is 0 for an idle container, which has
// no periods.
func (c *Counts) Share() float64 {
	if c.Periods == 0 {
		return 0
	}
	return c.Throttled() / c.Periods
}

// Usage returns the average CPU usage in cores, or nil.
func (c *Counts) Usage() *float64 {
	if c.CPUSeconds == nil || c.Seconds <= 0 {
		return nil
	}
	return new(*c.CPUSeconds / c.Seconds)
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

// PermissionError reports that the user lacks a permission, and what to do instead.
type PermissionError struct {
	Permission  string // a verb and a resource, as for kubectl auth can-i
	Purpose     string // the end of a sentence, which follows the words "which is needed to"
	Alternative string
}

func (e *PermissionError) Error() string {
	return fmt.Sprintf("you lack the permission %q, which is needed to %s; %s", e.Permission, e.Purpose, e.Alternative)
}

// counters holds the values of one cgroup, or their increase. A nil value is missing.
type counters struct{ periods, throttled, throttledSeconds, cpuSeconds *float64 }

// field returns a pointer to the field that holds a metric's value, or nil for other metrics.
func (c *counters) field(metric string) **float64 {
	switch metric {
	case periodsMetric:
		return &c.periods
	case throttledMetric:
		return &c.throttled
	case throttledSecondsMetric:
		return &c.throttledSeconds
	case usageMetric:
		return &c.cpuSeconds
	}
	return nil
}

// counts converts the counters to Counts. It returns nil if the period counters are missing or
// implausible.
func (c counters) counts(end time.Time, seconds float64) *Counts {
	// If a cgroup has used CPU time, its period count must be above 0. Sandboxed runtimes report
	// the usage, but always report 0 for the other counters.
	const cpuSecondsWithoutPeriod = 1
	if c.periods == nil || c.throttled == nil || *c.periods == 0 && c.cpuSeconds != nil && *c.cpuSeconds > cpuSecondsWithoutPeriod {
		return nil
	}
	return &Counts{
		End: end, Seconds: seconds, Periods: *c.periods, ThrottledPeriods: min(*c.throttled, *c.periods),
		ThrottledSeconds: c.throttledSeconds, CPUSeconds: c.cpuSeconds,
	}
}

// addPod records the throttling of the pod's cgroup, if its counters are known. cAdvisor reads the
// pod's cgroup and the container's cgroup at different times, so the pod's values are scaled to the
// container's number of periods.
func (c *Counts) addPod(pod *counters) {
	if pod == nil || pod.periods == nil || *pod.periods == 0 || pod.throttled == nil {
		return
	}
	scale := c.Periods / *pod.periods
	c.PodThrottledPeriods = new(min(math.Round(*pod.throttled*scale), c.Periods))
	if pod.throttledSeconds != nil {
		c.PodThrottledSeconds = new(*pod.throttledSeconds * scale)
	}
}

// AddPod records the throttling of the cgroup of a pod that has no other container.
func (c *Counts) AddPod(pod *Counts) {
	c.addPod(&counters{periods: &pod.Periods, throttled: &pod.ThrottledPeriods, throttledSeconds: pod.ThrottledSeconds})
}

// cgroup identifies a container's cgroup by cAdvisor's labels. For the pod's own cgroup, container
// is WholePod.
type cgroup struct{ namespace, pod, container string }

func (c *Container) cgroup() cgroup    { return cgroup{c.Namespace, c.Pod, c.Name} }
func (c *Container) podCgroup() cgroup { return cgroup{c.Namespace, c.Pod, WholePod} }

// cgroupOf returns the cgroup that cAdvisor's labels identify. It returns false for a pod's sandbox
// and for the node's own cgroups.
func cgroupOf(namespace, pod, container, name string) (cgroup, bool) {
	if container == "" && name == "" {
		container = WholePod
	}
	return cgroup{namespace, pod, container}, pod != "" && container != "" && container != "POD"
}

// isCount rejects NaN, infinite and negative values.
func isCount(v float64) bool { return v >= 0 && v < 1e18 }

// setLifetime sets Lifetime from the counters since the container's start, unless the container was
// resized since then. The pod's counters may be nil.
func (c *Container) setLifetime(total counters, pod *counters, at time.Time) {
	if c.started.IsZero() || c.resized.After(c.started) {
		return
	}
	c.Lifetime = total.counts(at, max(0, at.Sub(c.started).Seconds()))
	if c.Lifetime != nil && c.alone && c.resized.IsZero() { // a container restart does not reset the pod's counters, so they may include time at an earlier limit
		c.Lifetime.addPod(pod)
	}
}

// missing returns the reason why a container has no counters.
func (c *Container) missing() Problem {
	if !c.running {
		return NotRunning
	}
	return NoCounters
}
