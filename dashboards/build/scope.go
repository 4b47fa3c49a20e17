package build

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

const (
	// byOwner lists the labels that identify a workload.
	byOwner = "namespace, workload_kind, workload"
	// byWorkload lists the labels that identify a workload's container.
	byWorkload = byOwner + ", container"
	// byPodName lists the labels that identify a container in the operator's series, whose instance is not a node.
	byPodName = "namespace, pod, container"
	// barePods matches the pods without an owner. They have no records about their limits.
	barePods = `workload_kind=~"Pod|StaticPod"`

	throttledRatio = "container:kernel_gossip_cpu_throttled_periods:ratio_rate5m"
)

// scope selects workloads on all nodes. Unless noted otherwise, its queries have the labels byWorkload.
type scope struct {
	namespaces string   // matchers for any series
	workloads  []string // further matchers for the series that have a workload's labels
}

// ofWorkloads returns a selector for a metric that has a workload's labels.
func (s scope) ofWorkloads(metric string, matchers ...string) string {
	return metric + "{" + strings.Join(slices.Concat([]string{s.namespaces}, s.workloads, matchers), ", ") + "}"
}

func (s scope) record(name string, matchers ...string) string {
	return s.ofWorkloads("workload:kernel_gossip_"+name, matchers...)
}

// ofContainers returns a selector for a metric that lacks a workload's labels. See replicas.
func (s scope) ofContainers(metric string) string { return metric + "{" + s.namespaces + "}" }

func (s scope) info(matchers ...string) string {
	return s.ofWorkloads("kernel_gossip_container_info", append(matchers, `workload_kind!=""`)...)
}

// replicas keeps the series of the selected workloads' containers, and adds the labels of their workloads.
func (s scope) replicas(containers string, matchers ...string) string {
	return "(" + containers + " * on (" + by + ") group_left (workload_kind, workload) topk by (" + by + ") (1, " + s.info(matchers...) + "))"
}

// narrow restricts an expression of the rules to the selected workloads.
func (s scope) narrow(expr string) string {
	selector := regexp.MustCompile(`workload:kernel_gossip_(\w+:\w+)(?:\{([^}]*)\})?`)
	oneLine := strings.Join(strings.Fields(expr), " ")

	return maxByWorkload(selector.ReplaceAllStringFunc(oneLine, func(text string) string {
		parts := selector.FindStringSubmatch(text)
		return s.record(parts[1], strings.Fields(parts[2])...)
	}))
}

func maxByWorkload(expr string) string { return "max by (" + byWorkload + ") (" + expr + ")" }

// anyOf takes each series from the first expression that has it.
func anyOf(exprs ...string) string { return "(" + strings.Join(exprs, " or ") + ")" }

// throttledReplicas returns each replica's share of throttled periods.
func (s scope) throttledReplicas() string {
	return s.replicas(s.ofContainers(throttledRatio))
}

// ofWorstReplica returns a metric of the most throttled replica. Among equally throttled replicas, the highest value wins.
func (s scope) ofWorstReplica(metric string) string {
	plusMetric := " + on (" + by + ") group_left () " + s.ofContainers(metric)
	worst := "topk by (" + byWorkload + ") (1, 1e9 * " + s.throttledReplicas() + plusMetric + ")"
	return maxByWorkload("0 * " + worst + plusMetric)
}

// currentLimit returns the lowest limit of the replicas, or the limit of the last run.
func (s scope) currentLimit() string {
	running := "min by (" + byWorkload + ") " + s.replicas(s.ofContainers("kernel_gossip_cpu_limit_cores"))
	return anyOf(running, maxByWorkload(s.record("cpu_limit_cores:recent")))
}

// higherLimit returns the recommended limit if the current limit is too low, and costs time or does harm.
func (s scope) higherLimit() string {
	current := s.currentLimit()
	ofBarePods := s.replicas(s.ofContainers("kernel_gossip_cpu_recommended_limit_cores"), barePods)
	recommended := maxByWorkload(anyOf(s.record("cpu_limit_enough_cores:max7d"), ofBarePods))

	didHarm := maxByWorkload("last_over_time(" + s.harmfulDelay() + "[" + warningHold + "])")
	restarts := maxByWorkload(s.withOwners(s.restartedContainers()))
	return "(" + limit.TooLowPromQL(current, recommended) + " and " + anyOf(s.costsTime(), didHarm, restarts, s.heavilyThrottled()) + ")"
}

// costsTime returns the containers that lost more than negligible time at their current limit in the last week.
func (s scope) costsTime() string {
	return maxByWorkload(s.record("cpu_limit_costly_cores:max7d")) + " >= " + s.narrow(limit.CurrentPromQL)
}

// tooLow is like higherLimit, but reads only the records about workloads. That keeps a query short.
func (s scope) tooLow() string {
	return "(" + s.narrow(limit.TooLowPromQL(limit.CurrentPromQL, limit.RecommendedPromQL)) + " and " + s.costsTime() + ")"
}

// heavilyThrottled returns the containers that the exporters report even without harm.
func (s scope) heavilyThrottled() string {
	return maxByWorkload(s.throttledReplicas()+" >= "+num(limit.EventShare)+" unless on ("+byWorkload+") "+s.record("cpu_limited_by_pod:bool")) + s.unlessOptedOut()
}

// lowerLimit returns the recommended limit under the conditions of the finding LimitTooHigh. No panel may
// show a lower limit from any other source.
func (s scope) lowerLimit() string {
	return s.narrow(limit.LowerRecordsPromQL(owner.RunKindsPattern()))
}

func (s scope) unlessOptedOut() string {
	return " unless on (" + byOwner + ") " + s.record("throttle_budget:info", `budget="off"`)
}
