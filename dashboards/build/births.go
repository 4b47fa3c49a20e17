package build

import "fmt"

// births returns the dashboard about pod starts.
func births() Dashboard {
	const (
		selector = inCluster + `instance=~"$instance"`
		of       = "{" + selector + "}"
		total    = `{` + selector + `, stage="total"}`
		births   = "kernel_gossip_pod_births_total"
		duration = "kernel_gossip_pod_birth_duration_seconds"
		calls    = "kernel_gossip_pod_birth_syscalls"
	)
	const window = "[$__rate_interval]"
	mean := func(name, of, by string) string {
		return fmt.Sprintf("(sum by (%[3]s) (rate(%[1]s_sum%[2]s%[4]s)) / sum by (%[3]s) (rate(%[1]s_count%[2]s%[4]s) > 0))"+
			" or (sum by (%[3]s) (instance:%[1]s_sum_native:rate5m%[2]s) / sum by (%[3]s) (instance:%[1]s_count_native:rate5m%[2]s > 0))",
			name, of, by, window)
	}
	// Pod starts are rare, so the values in the first row cover the whole selected
	// time range.
	const shown = "[$__range]"
	all := "sum(increase(" + births + of + shown + "))"
	failed := "sum(increase(" + births + "{" + selector + `, result="failed"}` + shown + "))"
	return newDashboard(UIDBirths, "kernel-gossip / Pod startup",
		"Pod start times as the kernel measures them: the stages, their cost in system calls, and failed starts. "+
			"Each start is recorded in a PodBirthCertificate, which the operator draws at /birth/.",
		[]variable{instance(births)},
		nil,
		section{title: "In the selected time range", panels: []*Panel{
			stat(1, "Pod starts", count, "Pods, or containers outside Kubernetes, whose start was traced to its end in the selected time range.", all),
			stat(panelBirthsFailed, "Failed", count, "Pod starts in the selected time range in which a container never reached its entrypoint. `kubectl get pbc "+
				"-A` lists them, and each certificate shows the reason.",
				"round("+failed+")").lines(above(1, "red")...),
			stat(3, "Median", "s", "Median time from a pod's first event on its node to its last entrypoint, in the selected time range. It "+
				"includes init containers and image pulls.",
				quantile(0.5, "", "increase", duration, total+shown)),
			stat(4, "95th percentile", "s", "5% of the pods in the selected time range took longer than this to start.",
				quantile(0.95, "", "increase", duration, total+shown)),
		}}.each(6, 4),
		section{title: "Stages", panels: []*Panel{
			series(7, "Mean time by stage", "s",
				"prepare: from the creation of the pod's cgroup to the first process of the runtime or of CNI, including "+
					"volume mounts. network: the CNI plugins. sandbox, container: from the runtime's create call to the "+
					"entrypoint. total also includes the time between the stages, such as image pulls, running init containers "+
					"and delays in the kubelet.",
				q("{{stage}}", mean(duration, of, "stage"))),
			series(10, "Slowest nodes", "s", "95th percentile of the start time on the eight slowest nodes.",
				q("{{instance}}", "topk(8, "+quantile(0.95, "instance", "rate", duration, total+window)+" > 0)")),
		}},
		details("Distribution, cost and results",
			series(8, "95th percentile by stage", "s", "5% of pod starts spend longer than this in the stage.",
				q("{{stage}}", quantile(0.95, "stage", "rate", duration, of+window))),
			heat(9, "Time to start", "Distribution of the time from a pod's first event to its last entrypoint. Brighter cells contain more pod starts.",
				q("", distribution(duration, total+window))),
			series(11, "System calls of a pod start", "short",
				"Mean number of system calls per pod start. total: all calls by the processes that start the pod. setup: "+
					"excludes calls that depend on the load, such as those for threads, signals, memory and waiting. Neither "+
					"includes work that daemons do for several pods at once.",
				q("{{kind}}", mean(calls, of, "kind"))),
			series(12, "Pod starts by result", count,
				"complete: the whole start was recorded. incomplete: a part was missed, and the certificate says which "+
					"part. failed: a container never reached its entrypoint.",
				q("{{result}}", "sum by (result) (increase("+births+of+window+"))")).stacked(),
			series(13, "Not traced", count,
				"Pod starts that were not traced because too many were in progress at once. These pods have no certificate.",
				q("not traced", "sum(increase(kernel_gossip_pod_births_refused_total"+of+window+"))")).rare(),
		),
	)
}
