package rules

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file holds the PromQL expressions that several templates use.

// history applies a function to a long range of a record about workloads. A workload that can't run
// again has a result only while it has pods.
func history(function, record, window string, matchers ...string) string {
	read := func(kinds, window string) string {
		selector := strings.Join(append([]string{kinds}, matchers...), ",")
		return fmt.Sprintf("%s(workload:kernel_gossip_%s{%s}[%s])", function, record, selector, window)
	}
	recurring := owner.RecurringKindsPattern()
	runKinds := owner.RunKindsPattern()

	return strings.Join([]string{
		"(",
		"  " + read(`workload_kind=~"`+recurring+`"`, window),
		"    or",
		"  (",
		"    " + read(`workload_kind=~"`+runKinds+`"`, "3h"),
		"      or",
		"    " + read(`workload_kind!~"`+recurring+"|"+runKinds+`"`, window),
		"  )",
		"    and on (cluster, namespace, workload, workload_kind)",
		`  last_over_time(kernel_gossip_container_info{workload_kind!~"` + recurring + `",exported_container="",exported_pod=""}[10m])`,
		")",
	}, "\n")
}

// current selects the series that were scraped in the last minute. Without staleness markers, a plain
// selector returns an ended series for five more minutes.
func current(selector string) string {
	return "timestamp(" + selector + ") > time() - 60"
}

// growth applies rate or increase to one of the exporter's CPU counters.
func growth(function, counter, window string) string {
	return fmt.Sprintf(`%s(kernel_gossip_cpu_%s_total{exported_container="",exported_pod=""}[%s])`, function, counter, window)
}

// periods returns the divisor of throttledPeriods. Only a pod with a pod-level limit has effective
// periods.
func periods(function, window string) string {
	return growth(function, "effective_periods", window) + "\n  or\n" + growth(function, "periods", window)
}

// throttledPeriods returns the periods in which any quota throttled a container.
//
// Before Linux 6.6, the effective counter can be a lower bound, so the larger count is closer to the truth. The raw
// counter of a pod with a pod-level limit is ignored, because it has a different divisor.
func throttledPeriods(function, window string) string {
	return strings.Join([]string{
		"max without (counter) (",
		"  label_replace(" + growth(function, "effective_throttled_periods", window) + `, "counter", "effective", "", "")`,
		"    or",
		"  " + growth(function, "throttled_periods", window),
		"    unless",
		"  " + growth(function, "effective_periods", window),
		")",
	}, "\n")
}

const (
	teamRecord = "workload:kernel_gossip_team:info"
	byOwner    = "(cluster, namespace, workload, workload_kind)"
)

// withTeam returns the second half of a product that adds the label team to a result about workloads. PromQL has no left
// join, so the argument must have a series for each workload in the result. If a store has no staleness markers, a
// workload can have two teams, of which the newer counts.
func withTeam(workloads ...string) string {
	return strings.Join([]string{
		"* on " + byOwner + " group_left (team)",
		"group by (cluster, namespace, workload, workload_kind, team) (",
		"  topk by " + byOwner + " (1, timestamp(" + teamRecord + "))",
		"    or on " + byOwner,
		"  group by " + byOwner + " (" + strings.Join(workloads, " or ") + ")",
		")",
	}, "\n")
}

// threshold returns the seconds by which the exporters judge the delays of each replica.
func threshold() string {
	return `max by (cluster, instance, namespace, pod, container) (kernel_gossip_max_delay_seconds{exported_container="",exported_pod=""})`
}

// notable keeps the replicas' delays that are worth showing, as delay.Threshold.Notable does.
func notable(delays string, defaultSeconds float64) string {
	scale := ""
	if defaultSeconds != delay.HarmfulSeconds {
		scale = fmt.Sprintf("%.6g * ", defaultSeconds/delay.HarmfulSeconds)
	}

	return strings.Join([]string{
		"(",
		fmt.Sprintf("  %s > %g", delays, defaultSeconds),
		"    or",
		"  " + delays + " > on (cluster, instance, namespace, pod, container) group_left ()",
		"  " + scale + threshold(),
		")",
	}, "\n")
}
