package build

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/rules"
)

// byWorkload lists the labels that identify a workload's container.
const byWorkload = "namespace, workload_kind, workload, container"

// workload returns the dashboard about the CPU limit of a workload, such as a
// Deployment.
func workload() Dashboard {
	const (
		selector = inCluster + `namespace="$namespace", workload_kind="$workload_kind", workload="$workload", container="$container"`
		of       = "{" + selector + "}"
		record   = "workload:kernel_gossip_cpu_"
		limit    = "min(" + record + "limit_cores:min" + of + ")"
		chosen   = "{" + inCluster + `namespace="$namespace", container="$container"}`
		cpu      = "container:kernel_gossip_cpu_"
		info     = "kernel_gossip_container_info"
		replica  = "{{pod}}"
		slowest  = "workload:kernel_gossip_requests_slowest_seconds:mean5m"

		noRequests = "Measured for servers that were throttled or waited for a CPU."
	)
	enough := "max(" + record + "limit_enough_cores:max7d" + of + ")"
	// ours restricts a series to the containers of the selected workload.
	ours := func(series string) string {
		return series + chosen + " and on (" + by + ") kernel_gossip_container_info" + of
	}
	each := func(series string) string { return "max by (" + by + ") (" + ours(series) + ")" }
	replicas := "count(" + each("kernel_gossip_cpu_limit_cores") + ")"
	needed := func(budget string) string {
		return "max(max_over_time(" + record + `limit_needed_cores:quantile1h{` + selector + `, budget="` + budget + `"}[1h]))`
	}
	var budgets []string
	for _, b := range []string{"0.001", "0.005", "0.01", "0.05"} {
		budgets = append(budgets, b+" * group("+record+`limit_enough_cores:max7d{`+selector+`, budget="`+b+`"})`)
	}

	// The exporters predict the throttling at several multiples of the current limit. The curve has
	// one point for each multiple.
	const multiple = "limit_multiple"
	var points []string
	for _, times := range []string{"0.5", "0.75", "1", "1.5", "2"} {
		points = append(points, `label_replace(`+times+" * "+limit+`, "`+multiple+`", "`+times+`", "", "")`)
	}
	atThisLimit := "kernel_gossip_cpu_limit_cores" + chosen + " == scalar(" + strings.ReplaceAll(limit, of, of+" @ end()") + ")"
	predicted := "(avg by (" + multiple + ") (" + ours("kernel_gossip_cpu_whatif_throttle_ratio") + " and on (" + by + ") " + atThisLimit + "))[$__range:$__rate_interval]"
	limits := series(panelNeeded, "CPU limit needed", cores,
		"For each hour, the CPU limit at which the given share of periods would be throttled. If it is above the "+
			"enforced limit, throttling exceeds that budget. by replica: the highest recommendation of any replica, "+
			"which is shown if Prometheus stores no native histograms.",
		q("limit", limit),
		q("needed for 0.1%", needed("0.001")),
		q("needed for 0.5%", needed("0.005")),
		q("needed for 1%{{source}}", needed("0.01")+` or label_replace(max by (source) (`+record+`limit_needed_cores:max7d{`+selector+`, source="replicas"}), "source", ", by replica", "", "")`),
		q("needed for 5%", needed("0.05")))
	limits.FieldConfig.Overrides = append(limits.FieldConfig.Overrides,
		override("byRegexp", "/by replica$/", fixed("light-blue")))

	return newDashboard(UIDWorkload, "kernel-gossip / Workload",
		"The CPU limit that a workload needs, over all its replicas and for every hour of a week. This dashboard "+
			"needs the recording rules of kernel-gossip-workload. For a pod-level CPU limit, the variable Container is empty.",
		[]variable{
			choice("namespace", "Namespace", info+"{"+inCluster+`workload_kind!=""}`, ""),
			choice("workload_kind", "Kind", info+"{"+inCluster+`namespace="$namespace"}`, ""),
			choice("workload", "Workload", info+"{"+inCluster+`namespace="$namespace", workload_kind="$workload_kind"}`, ""),
			choice("container", "Container", record+"limit_cores:min{"+inCluster+`namespace="$namespace", workload_kind="$workload_kind", workload="$workload"}`, ""),
		},
		[]annotation{alerts(firing(inCluster + `namespace="$namespace", workload_kind="$workload_kind", workload="$workload"`))},
		section{title: "Now", panels: []*Panel{
			stat(1, "CPU limit", cores, "The CPU limit that the kernel enforces for a replica. If replicas differ, the lowest limit is shown.", limit),
			stat(2, "Recommended", cores,
				"The CPU limit that keeps throttling within the budget in all replicas. Findings, alerts and kubectl "+
					"gossip show the same value.",
				enough),
			stat(3, "Throttled periods", "percentunit", "Share of the periods of the last hour in which a replica was throttled, over all replicas.",
				"max("+record+"throttled_periods:ratio_rate1h"+of+")").lines(throttledLines()...),
			stat(4, "Throttling budget", "percentunit", "Share of CPU periods that may be throttled. It is 1%, unless the annotation "+
				"kernel-gossip.dev/throttle-budget is set on the workload or its namespace.",
				strings.Join(budgets, " or ")),
			stat(5, "Saturated", "percentunit", "Share of the periods in the last 10 minutes in which the container was throttled so heavily that its "+
				"demand is unknown. If it is above 25%, raise the limit and check again.",
				"max("+record+"limit_untold_periods:ratio_rate10m"+of+")").lines(above(0.25, "orange")...),
			stat(6, "Replicas", count, "Number of running pods of the workload.", replicas),
			stat(7, "CPU to add", cores, "Cores by which the limits fall short of the recommended limit, summed over replicas.",
				"clamp_min("+enough+" - "+limit+", 0) * "+replicas),
			stat(8, "CPU to free", cores, "Cores by which the requests exceed the recommended limit, summed over replicas. The scheduler reserves "+
				"them, so other pods cannot request them.",
				"clamp_min(max("+each("kernel_gossip_cpu_request_cores")+") - "+enough+", 0) * "+replicas),
		}}.each(3, 4),
		section{title: "CPU limit", panels: []*Panel{
			limits,
			curve(10, "Throttled periods at other limits", "percentunit",
				fmt.Sprintf("Predicted share of throttled periods at other CPU limits, averaged over the replicas. It is based on the "+
					"part of the selected time range in which replicas ran at the current limit. The dot is the current limit "+
					"with the throttling of the last hour. The dashed line shows the threshold of the container alerts, "+
					"%.0f%%.", 100*rules.ThrottledRatio),
				axis{label: multiple, title: "CPU limit (cores)", expr: strings.Join(points, " or ")},
				line{title: "On average", color: "blue", bold: true, expr: "avg_over_time(" + predicted + ")"},
				line{title: "At peak load", color: "orange", down: "On average", expr: "max_over_time(" + predicted + ")"},
				line{title: "Measured now", color: "red", point: true,
					expr: "label_replace(max(" + record + "throttled_periods:ratio_rate1h" + of + `), "` + multiple + `", "1", "", "")`},
			).drawn(rules.ThrottledRatio),
		}},
		section{title: "Requests", panels: []*Panel{
			series(14, "Slowest 1% of requests", "s", "Mean duration of the slowest 1% of requests over 5 minutes, with the parts that were spent throttled and waiting for a CPU. The lower bound refers to the most affected pod, and is also available where requests cannot be measured.",
				q("duration", "max("+slowest+`{`+selector+`, spent="all"})`),
				q("throttled", "max("+slowest+`{`+selector+`, spent="throttled"})`),
				q("waiting", "max("+slowest+`{`+selector+`, spent="waiting"})`),
				q("throttled, lower bound", "max("+record+"throttle_delay_lower_bound_seconds:median5m"+of+")")).few().whenEmpty(noRequests),
			series(15, "Requests delayed by the limit", "percentunit", "Share of the requests in the last 5 minutes during which the CPU limit throttled the container.",
				q("delayed", "max(workload:kernel_gossip_requests_throttled:ratio_rate5m"+of+")")).few().whenEmpty(noRequests),
		}},
		section{title: "Replicas", panels: []*Panel{
			table(11, "Replicas side by side", "One row per pod, the most throttled first. Needed is the limit that would throttle at most 1% of the "+
				"pod's periods. If the rows differ widely, the load is spread unevenly, and a higher limit helps only a "+
				"few pods.",
				column{label: "namespace", title: "Namespace"},
				column{label: "pod", title: "Pod"},
				column{label: "container", title: "Container", link: toContainer()},
				column{label: "instance", title: "Node", link: toNode()},
				column{title: "Throttled periods", expr: each(cpu + "throttled_periods:ratio_rate5m"), unit: "percentunit", lines: throttledLines()},
				column{title: "Reported", expr: each(cpu + "reported_cores:avg5m"), unit: cores},
				column{title: "Used", expr: each(cpu + "usage_cores:rate5m"), unit: cores},
				column{title: "Demand", expr: each("kernel_gossip_cpu_demand_cores"), unit: cores},
				column{title: "Request", expr: each("kernel_gossip_cpu_request_cores"), unit: cores},
				column{title: "Limit", expr: each("kernel_gossip_cpu_limit_cores"), unit: cores},
				column{title: "Needed", expr: each("kernel_gossip_cpu_recommended_limit_cores"), unit: cores},
			).size(gridWidth, 7),
			series(12, "Throttled periods by replica", "percentunit",
				fmt.Sprintf("Share of throttled periods over 5 minutes, for the eight most throttled replicas. The line shows the "+
					"alert threshold of %.0f%%.", 100*rules.ThrottledRatio),
				q(replica, most(by, ours(cpu+"throttled_periods:ratio_rate5m"), peak(by, cpu+"throttled_periods:ratio_rate5m", chosen)+" and on ("+by+") kernel_gossip_container_info"+of))).share().drawn(rules.ThrottledRatio).whenEmpty(notRecorded),
			series(13, "CPU demand by replica", cores, "CPU that each replica used or was denied, for the eight replicas with the highest demand.",
				q(replica, most(by, ours("kernel_gossip_cpu_demand_cores"), peak(by, "kernel_gossip_cpu_demand_cores", chosen)+" and on ("+by+") kernel_gossip_container_info"+of))),
		}},
		otherProblems(),
	)
}

// otherProblems returns the panels for the alerts about a workload that do not concern its CPU limit.
func otherProblems() section {
	const (
		inNamespace = inCluster + `namespace="$namespace"`
		replicas    = "last_over_time(kernel_gossip_container_info{" + inNamespace + `, workload_kind="$workload_kind", workload="$workload"}[15m])`
		scope       = " Each container shows its worst replica."
	)
	worst := func(labels, record string) string {
		return "max by (" + labels + ") (container:kernel_gossip_" + record + "{" + inNamespace + "} and on (" + by + ") " + replicas + ")"
	}

	memory := series(18, "Memory stalls and OOM kills", "percentunit",
		"Share of the last 5 minutes in which tasks waited for memory, and the OOM kills of the last 10 minutes."+scope,
		q("{{container}} stalled", worst("container", "memory_stalled:ratio_rate5m")),
		q("{{container}} OOM kills", worst("container", "oom_kills:increase10m"))).rare()
	memory.FieldConfig.Overrides = append(memory.FieldConfig.Overrides, override("byRegexp", "/OOM kills$/", property{"unit", count}))

	return details("Other problems of all containers",
		series(16, "Threads waiting for a CPU", "short",
			"Average number of threads that were runnable but not running, including throttled threads."+scope,
			q("{{container}}", worst("container", "cpu_runqueue_wait_seconds:rate5m"))),
		series(17, "Connections dropped by a full accept queue", "percentunit",
			"Share of the incoming connections that were dropped in the last 5 minutes."+scope,
			q("{{container}}", worst("container", "network_accept_overflows:ratio_rate5m"))).few().drawn(rules.NetworkRatio).whenEmpty(notRecorded),
		memory,
		series(19, "Suspicious actions", count,
			"Security events of the last 10 minutes, by kind. Attempts are included."+scope,
			q("{{container}} {{event}}", worst("container, event", "security_events:increase10m"))).rare(),
	)
}

// workloads returns a table of the workloads with their impact and their recommended limits. The table
// covers all nodes.
func workloads(id int) *Panel {
	const (
		selector = inCluster + `namespace=~"$namespace", workload=~"$workload"`
		managed  = selector + `, workload_kind!~"|Pod|StaticPod"`
		of       = "{" + selector + "}"
		record   = "workload:kernel_gossip_cpu_"
		limit    = "min by (" + byWorkload + ") (" + record + "limit_cores:min" + of + ")"
		enough   = "max by (" + byWorkload + ") (" + record + "limit_enough_cores:max7d" + of + ")"
		owner    = `max by (` + by + `, workload, workload_kind) (kernel_gossip_container_info{` + managed + `})`
		request  = "kernel_gossip_cpu_request_cores{" + inCluster + `namespace=~"$namespace"}` + " * on (" + by + ") group_left (workload, workload_kind) " + owner
		used     = "container:kernel_gossip_cpu_usage_cores:rate5m{" + inCluster + `namespace=~"$namespace"}` + " * on (" + by + ") group_left (workload, workload_kind) " + owner
		replicas = "count by (" + byWorkload + ") (" + owner + ")"
	)
	return table(id, "CPU limits of workloads",
		"One row per container of a workload, the worst impact first. Some harm, such as a queue consumer's latency, can't be measured. "+
			"Delay: what the limit adds to the slowest 1% of requests, or a lower bound. Throttled: the share of CPU periods. The recommended limit keeps throttling within "+
			"the budget in all replicas. To add: cores by which the limits of all replicas fall short of it. To free: "+
			"cores by which their requests exceed it.",
		column{label: "namespace", title: "Namespace"},
		column{label: "workload_kind", title: "Kind"},
		column{label: "workload", title: "Workload", link: toWorkload()},
		column{label: "container", title: "Container", link: toWorkload().with("var-container=${" + clickedContainer + "}")},
		impactColumn(managed),
		column{title: "Delay", expr: harmfulDelay(managed), unit: "s"},
		column{title: "Usage", expr: "avg by (" + byWorkload + ") (" + used + ")", unit: cores},
		column{title: "Throttled", expr: "max by (" + byWorkload + ") (" + record + "throttled_periods:ratio_rate1h" + of + ")", unit: "percentunit", lines: throttledLines()},
		column{title: "Limit", expr: limit, unit: cores},
		column{title: "Recommended limit", expr: enough, unit: cores},
		column{title: "To add", expr: "clamp_min(" + enough + " - " + limit + ", 0) * " + replicas, unit: cores},
		column{title: "To free", expr: "clamp_min(max by (" + byWorkload + ") (" + request + ") - " + enough + ", 0) * " + replicas, unit: cores},
		column{title: "Replicas", expr: replicas, unit: count},
	).whenEmpty(notRecorded).size(gridWidth, 7)
}
