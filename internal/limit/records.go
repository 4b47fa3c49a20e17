package limit

import (
	"fmt"
	"strconv"
	"strings"
)

// This file holds the queries over the recording rules that the alerts and the dashboards share.

const (
	byWorkload    = "(cluster, namespace, workload, workload_kind, container)"
	maxByWorkload = "max by " + byWorkload + " "

	// CurrentPromQL and RecommendedPromQL return the limits of each container of a workload.
	CurrentPromQL     = maxByWorkload + "(workload:kernel_gossip_cpu_limit_cores:recent)"
	RecommendedPromQL = maxByWorkload + "(workload:kernel_gossip_cpu_limit_enough_cores:max7d)"
)

// RaiseRecordsPromQL returns the recommended limit of the containers whose throttling costs time at their
// current limit. Throttling during startup counts only if a container terminated during its startup.
func RaiseRecordsPromQL() string {
	const costly = maxByWorkload + "(workload:kernel_gossip_cpu_limit_costly_cores:max7d"
	return strings.Join([]string{
		TooLowPromQL(CurrentPromQL, RecommendedPromQL),
		"  and",
		"(",
		"  " + TooLowPromQL(CurrentPromQL, maxByWorkload+`(workload:kernel_gossip_cpu_limit_enough_by_phase_cores:max7d{phase="running"})`),
		"    and",
		"  " + costly + ") >= " + CurrentPromQL,
		"    or",
		"  " + costly + `{run="short"}) >= ` + CurrentPromQL,
		")",
	}, "\n")
}

// LowerRecordsPromQL returns the recommended limit of the containers whose limit can safely be lowered. That needs a
// week of known demand, and no unknown demand in the last day. The recommendation must not be a step, and must be
// for the workload's budget. runKinds is a pattern for the kinds of workloads that have no week of history.
func LowerRecordsPromQL(runKinds string) string {
	longLived := fmt.Sprintf("workload_kind!~%q", runKinds)
	week := strconv.Itoa(WeekHours)
	forDefaultBudget := fmt.Sprintf(`workload:kernel_gossip_cpu_limit_enough_cores:max7d{budget="%g"}`, Budget)
	const hasStricterBudget = `workload:kernel_gossip_throttle_budget:info{budget=~"0.001|0.005"}`

	return strings.Join([]string{
		TooHighPromQL(maxByWorkload+"(workload:kernel_gossip_cpu_limit_cores:min)", RecommendedPromQL),
		"  and on " + byWorkload,
		"workload:kernel_gossip_week_covered:bool",
		"  and on " + byWorkload,
		"workload:kernel_gossip_observed_hours:count7d >= " + week,
		"  and",
		maxByWorkload + "(",
		"  count_over_time(workload:kernel_gossip_cpu_limit_known_periods:increase1h{" + longLived + "}[7d])",
		"    or",
		`  count_over_time(workload:kernel_gossip_cpu_limit_needed_cores:quantile1h{phase="running",` + longLived + "}[7d])",
		") >= " + week,
		"  unless",
		maxByWorkload + "(max_over_time(workload:kernel_gossip_cpu_limit_untold_periods:increase1h{" + longLived + "}[1d])) > 0",
		"  unless on " + byWorkload,
		"(" + forDefaultBudget + " and on (cluster, namespace, workload, workload_kind) " + hasStricterBudget + ")",
		"  unless on " + byWorkload,
		`workload:kernel_gossip_cpu_limit_enough_by_phase_cores:max7d{step="true"}`,
	}, "\n")
}
