package rules

import (
	"fmt"
	"strings"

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
