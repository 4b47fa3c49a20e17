package build

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/rules"
)

// lying returns the overview dashboard, which shows the containers that are
// throttled despite low CPU usage.
func lying() Dashboard {
	const (
		selector = selected
		of       = "{" + selector + "}"
		record   = "container:kernel_gossip_cpu_"
		used     = record + "usage_cores:rate5m" + of
		asked    = "max by (" + by + ") (kernel_gossip_cpu_request_cores" + of + ")"
		share    = record + "reported:ratio_limit_avg5m" + of
		demand   = "max by (" + by + ") (kernel_gossip_cpu_demand_cores" + of + ")"
	)
	ratio := filtered(record + "throttled_periods:ratio_rate5m" + of)
	periods := filtered(record + "periods:rate5m" + of)
	reported := filtered(record + "reported_cores:avg5m" + of)
	reportedOnce := withoutPods(reported)
	limit := filtered(record + "limit_cores:max" + of)
	limits := filtered(outermost(record + "limit_cores:max"))
	denied := filtered("sum by (" + by + ") (kernel_gossip_cpu_gap_cores{" + selector + `, kind=~"throttled|contended"})`)
	advice := filtered("max by (" + by + ") (kernel_gossip_cpu_recommended_limit_cores" + of + ")")
	stalled := filtered(withoutPods("container:kernel_gossip_memory_stalled:ratio_rate5m" + of))
	// Hidden throttling is the unused share of the limit, multiplied by the share of throttled
	// periods.
	hidden := ratio + " * clamp(1 - " + share + ", 0, 1)"
	whileIdle := "sum by (" + by + ") (rate(kernel_gossip_cpu_throttled_idle_seconds_total" + of + "[$__rate_interval])) / (sum by (" + by + ") (rate(kernel_gossip_cpu_throttled_seconds_total" + of + "[$__rate_interval])) > 0)"
	active := responsible(fmt.Sprintf("%s >= %s", periods, num(rules.ActivePeriods)))
	misleading := fmt.Sprintf("(%s > %s and %s < %s and %s)", ratio, num(rules.ThrottledRatio), share, num(rules.ReportedRatio), active)
	// The table's columns include only the containers with the most hidden throttling.
	top := "topk(50, (" + hidden + " and " + active + ") > 0.01)"
	worst := func(expr string) string { return fmt.Sprintf("%s and on (%s) %s", expr, by, top) }
	perNamespace := func(expr string) string { return "sum by (namespace) (" + expr + ")" }

	return newDashboard(UIDLying, "kernel-gossip / Overview",
		"Containers that are throttled despite low CPU usage. Click a container to open its dashboard.",
		[]variable{instance(usage), namespace(), workloadChoice(selector)},
		[]annotation{whispers(inCluster + `namespace=~"$namespace"`).ofWorkload(), alertsOfSelection()},
		section{title: "Now", panels: []*Panel{
			stat(1, "Hidden cases", count,
				fmt.Sprintf("Containers whose reported CPU usage is below %.0f%% of their limit while they are throttled in more than "+
					"%.0f%% of their active periods. This is the condition of the classic alert KernelGossipMetricsLie.", 100*rules.ReportedRatio, 100*rules.ThrottledRatio),
				// Show 0 only if some containers were measured. Otherwise the panel has no data.
				fmt.Sprintf("count(%s) or 0 * count(%s)", misleading, periods)).lines(above(1, "red")...),
			stat(2, "CPU denied", cores,
				"CPU that containers were ready to use but did not get, because they were throttled or waited for a busy "+
					"CPU. Usage metrics do not show it. As in the panel CPU demand, only containers with a reported usage are included, "+
					"and each is capped at its number of CPUs.",
				"sum((("+denied+" < "+demand+") or ("+demand+" and "+denied+")) and on ("+by+") "+reportedOnce+")"),
			stat(3, "Throttled periods", "percentunit",
				"Share of all CPU periods in the last 5 minutes that were throttled. The kernel grants CPU quota per "+
					"period, usually 100 ms. A container that uses up its quota is throttled until the next period.",
				"sum("+ratio+" * "+withoutPods(periods)+") / sum("+withoutPods(periods)+")").lines(throttledLines()...),
			stat(4, "CPU reported", cores,
				"Total CPU usage of the containers with a reported usage, as kubectl top shows it.",
				"sum("+reportedOnce+")"),
			stat(5, "CPU demand", cores,
				"CPU that containers used, plus the CPU that they were denied. Only containers with a reported usage are "+
					"included. The difference from the panel CPU reported is the demand that usage metrics miss.",
				"sum("+demand+" and on ("+by+") "+reportedOnce+")"),
			stat(14, "Short of memory", count,
				fmt.Sprintf("Containers whose tasks waited for memory in more than %.0f%% of the last 5 minutes. This is the condition "+
					"of the classic alert KernelGossipMemoryStalled. Such stalls can occur while usage is below the limit.", 100*rules.StalledRatio),
				fmt.Sprintf("count(%s > %s) or 0 * count(%s)", stalled, num(rules.StalledRatio), stalled)).lines(above(1, "orange")...),
			stat(15, "OOM kills", count,
				"Processes that the OOM killer killed in the last 10 minutes. Kubernetes only reports a kill of a container's main process.",
				"sum("+filtered(withoutPods("container:kernel_gossip_oom_kills:increase10m"+of))+")").lines(above(1, "red")...),
			stat(6, "Nodes", count,
				"Nodes whose exporter is scraped. Containers on other nodes are not on this dashboard.",
				"count(count by (instance) (kernel_gossip_exporter_build_info{"+inCluster+`instance=~"$instance"}))`),
		}}.each(3, 4),
		section{title: "Workloads", panels: []*Panel{workloads(16)}},
		section{title: "Containers", panels: []*Panel{
			table(7, "Containers by hidden throttling",
				"One row per container. Hidden throttling is the unused share of the limit multiplied by the share of "+
					"throttled periods. It is 0 if metrics and kernel agree, and 100% if a container that looks idle is "+
					"always throttled. Containers below 1% are omitted. While idle is the share of the throttled time in "+
					"which the CPU was idle. All values cover the last 5 minutes. A pod-level CPU limit is shown as the container (pod).",
				column{label: "namespace", title: "Namespace"},
				column{label: "pod", title: "Pod"},
				column{label: "container", title: "Container", link: toContainer()},
				column{label: "instance", title: "Node", link: toNode()},
				column{title: "Hidden throttling", expr: top, unit: "percentunit"},
				column{title: "Reported, of limit", expr: worst(share), unit: "percentunit"},
				column{title: "Throttled periods", expr: worst(ratio), unit: "percentunit", lines: throttledLines()},
				column{title: "While idle", expr: worst(atMostOne(whileIdle)), unit: "percentunit"},
				column{title: "Reported", expr: worst(reported), unit: cores},
				column{title: "Demand", expr: worst(demand), unit: cores},
				column{title: "Limit", expr: worst(limit), unit: cores},
			).whenEmpty(notRecorded),
			series(8, "CPU usage and demand", cores,
				"Sums over the selected containers. reported: usage as kubectl top shows it. used: usage as the kernel "+
					"counts it. demand: used plus denied. If used is above reported, the reported value is late or averaged. "+
					"If demand is above used, CPU was denied.",
				q("reported", "sum("+reportedOnce+")"),
				q("used", "sum("+used+" and on ("+by+") "+reportedOnce+")"),
				q("demand", "sum("+demand+" and on ("+by+") "+reportedOnce+")")),
			series(10, "Most throttled containers", "percentunit",
				fmt.Sprintf("Share of each container's active CPU periods in which it was throttled, over 5 minutes. The line shows "+
					"the alert threshold of %.0f%%.", 100*rules.ThrottledRatio),
				q("{{namespace}}/{{pod}} {{container}}", most(by, record+"throttled_periods:ratio_rate5m"+of, filtered(peak(by, record+"throttled_periods:ratio_rate5m", of))))).whenEmpty(notRecorded).share().drawn(rules.ThrottledRatio),
		}},
		section{title: "Requests and limits", panels: []*Panel{
			table(11, "CPU by namespace",
				"Sums over the containers that have a CPU limit. Requests: reserved by the scheduler (Kubernetes only). "+
					"Limits: enforced by the kernel. Reported: shown by usage metrics. Used: counted by the kernel. Denied: "+
					"demand that was not met. Recommended: the limits that would throttle at most 1% of periods, for the "+
					"containers that have a recommendation.",
				column{label: "namespace", title: "Namespace"},
				column{title: "Requests", expr: perNamespace(asked + " and on (" + by + ") " + limits), unit: cores},
				column{title: "Limits", expr: perNamespace(limits), unit: cores},
				column{title: "Reported", expr: perNamespace(reported + " and on (" + by + ") " + limits), unit: cores},
				column{title: "Used", expr: perNamespace(used + " and on (" + by + ") " + limits), unit: cores},
				column{title: "Denied", expr: perNamespace(denied + " and on (" + by + ") " + limits), unit: cores},
				column{title: "Recommended", expr: perNamespace(advice + " and on (" + by + ") " + limits), unit: cores},
			).size(gridWidth, 7),
		}},
		details("CPU in detail",
			series(9, "CPU denied or not reported, by cause", cores,
				"throttled: time spent waiting because of the CPU limit. contended: time spent waiting for a CPU that "+
					"others use. averaging: the busiest second minus the reported average. accounting: the kernel's "+
					"measurement minus the reported usage over the same time, which is normally close to 0 and can be "+
					"negative.",
				parts("sum by (kind) ("+filtered(withoutPods("kernel_gossip_cpu_gap_cores"+of))+")")...).signed(),
			series(12, "Requests, limits, used, denied", cores,
				"Sums over the containers that have a CPU limit. If requests are high and usage is low, CPU is reserved "+
					"but unused. If CPU is denied although limits are high and usage is low, the containers work in bursts, or "+
					"the high limits are on the wrong containers.",
				q("requests", "sum("+asked+" and on ("+by+") "+limits+")"),
				q("limits", "sum("+limits+")"),
				q("used", "sum("+used+" and on ("+by+") "+limits+")"),
				q("denied", "sum("+denied+" and on ("+by+") "+limits+")")),
			series(13, "Limits too high and too low", cores,
				"too high: total by which limits exceed the recommended limits. too low: total by which limits fall short "+
					"of them. These values are estimates. Containers without a recommendation are not included.",
				q("too high", "sum(clamp_min("+limit+" - "+advice+", 0))"),
				q("too low", "sum(clamp_min("+advice+" - "+limit+", 0))")),
			series(17, "Restarted containers", count,
				"Containers that the kubelet restarted in the last 10 minutes, by cause. cpu_limit means that a liveness or startup probe failed while the container was throttled.",
				q("{{namespace}} {{cause}}", "sum by (namespace, cause) (namespace:kernel_gossip_container_restarts:increase10m{"+inCluster+`namespace=~"$namespace"})`)).rare(),
		),
	)
}

// parts returns one named query for each kind of gap, so that each kind keeps
// its color.
func parts(gap string) []query {
	var out []query
	for _, kind := range []string{"throttled", "contended", "averaging", "accounting"} {
		out = append(out, q(kind, strings.Replace(gap, "cpu_gap_cores{", `cpu_gap_cores{kind="`+kind+`", `, 1)))
	}
	return out
}
