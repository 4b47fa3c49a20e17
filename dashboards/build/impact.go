package build

import (
	"fmt"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// harm is one type of impact. Its expression has a series for each container of a workload that is harmed in
// this way. The value is not negative, and orders those containers.
type harm struct{ text, color, expr string }

// harmfulDelay returns the delay that the alerts use, for a selector of workloads.
func harmfulDelay(selector string) string {
	return "max by (" + byWorkload + ") (workload:kernel_gossip_harmful_delay_seconds:max5m{" + selector + "})"
}

// listHarms returns the types of impact, the worst first, as the plugin orders them.
func listHarms(selector string) []harm {
	const (
		byPod = "cluster, namespace, pod, container"
		of    = "{" + inCluster + `namespace=~"$namespace"}`
		batch = `workload_kind=~"Job|CronJob"`
	)
	// The range includes containers that wait for a restart.
	owners := "group by (" + byPod + ", workload, workload_kind) (last_over_time(kernel_gossip_container_info{" + selector + "}[10m]))"
	countPods := func(condition string) string {
		return "count by (" + byWorkload + ") (" + owners + " and on (" + byPod + ") " + condition + ")"
	}
	throttled := func(selector string) string {
		return "max by (" + byWorkload + ") (workload:kernel_gossip_cpu_throttled_periods:ratio_rate1h{" + selector + "})"
	}

	return []harm{
		{"OOM kills", "red", countPods("container:kernel_gossip_oom_kills:increase10m" + of + " > 0")},
		{"restarts", "red", countPods("kernel_gossip_operator_last_cpu_limit_restart_timestamp_seconds" + of + " > time() - 1800")},
		{"slow requests", "orange", harmfulDelay(selector)},
		{"stalled", "orange", countPods("container:kernel_gossip_memory_stalled:ratio_rate5m" + of + " > " + num(rules.StalledRatio))},
		{"runs longer", "blue", throttled(selector+", "+batch) + " > " + num(limit.Budget)},
		{"none measured", "text", throttled(selector)},
	}
}

// impactColumn returns a column with each container's worst harm. Grafana sorts by the number behind the text.
// Its whole part is the rank of the type, and its fraction grows with the amount of harm.
func impactColumn(selector string) column {
	harms := listHarms(selector)
	c := column{title: "Impact"}

	var ranked []string
	for i, h := range harms {
		rank := len(harms) - i
		ranked = append(ranked, fmt.Sprintf("%d - 1 / (1 + (%s))", rank+1, h.expr))
		c.texts = append(c.texts, mapping{Type: "range", Options: object{
			"from": rank, "to": rank + 1, "result": object{"text": h.text, "color": h.color, "index": i},
		}})
	}

	c.expr = strings.Join(ranked, " or ")
	return c
}
