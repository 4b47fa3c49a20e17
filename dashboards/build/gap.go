package build

import "strings"

// This file holds the queries and texts about the gap, which is waiting time.

const (
	gapRecord = "container:kernel_gossip_cpu_gap_cores:rate5m"
	gapTitle  = "Gap (waiting)"

	// usagePlusWaiting is the legend of the sum of the usage and the gap.
	usagePlusWaiting = "usage plus waiting"

	gapDescription = "The gap is the time spent throttled or waiting for a CPU, where 1000m is one second per second. " +
		"It is not CPU that a container would use without a limit."
)

// meanOfStep averages a gauge over a graph's step. A single sample covers only about 15 seconds.
func meanOfStep(gauge string) string { return "avg_over_time(" + gauge + "[$__rate_interval])" }

// drawGapByCause has one named query for each kind in an expression over cpu_gap_cores, so that each kind keeps its color.
func drawGapByCause(gap string) *Panel {
	var queries []query
	for _, kind := range []string{"throttled", "contended", "averaging", "accounting"} {
		queries = append(queries, q(kind, strings.Replace(gap, "cpu_gap_cores{", `cpu_gap_cores{kind="`+kind+`", `, 1)))
	}

	return series(9, "Waiting time and unreported usage, by cause", millicores,
		"throttled: time spent waiting because of the CPU limit. contended: time spent waiting for a CPU that "+
			"others use. averaging: the busiest second minus the reported average. accounting: the kernel's "+
			"measurement minus the reported usage over the same time, which is normally close to 0 and can be "+
			"negative.",
		queries...).signed()
}
