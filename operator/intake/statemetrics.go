package intake

import "strings"

const stateMetrics = "kube-state-metrics"

// resolveSubject corrects the pod and container of an alert from the user's own rules. Prometheus
// adds the scrape target's pod and container to each series that lacks these labels. An alert based
// on kube-state-metrics can therefore carry the container kube-state-metrics or kube-rbac-proxy. If
// isWorkload is true, the first result is the workload's name, which may be empty.
func resolveSubject(labels map[string]string, pod, container string) (name, resolvedContainer string, isWorkload bool) {
	workload := workloadName(labels)
	isProxy := strings.HasPrefix(container, "kube-rbac-proxy")
	isStateMetricsPod := strings.Contains(pod, stateMetrics)
	isStateMetricsJob := strings.Contains(labels["job"], stateMetrics) ||
		strings.Contains(labels["service"], stateMetrics)
	isOtherWorkloadsPod := workload != "" && !strings.HasPrefix(pod, workload+"-")

	// In the first three cases, the pod is missing or is the scrape target, so only the workload is usable.
	switch {
	case pod == "", container == stateMetrics:
		return workload, "", true
	case (isProxy || isStateMetricsPod) && isOtherWorkloadsPod:
		return workload, "", true
	case isProxy && isStateMetricsJob && (isStateMetricsPod || workload != ""):
		return workload, "", true
	case isProxy && isStateMetricsJob: // The pod is right, but the container may be the scrape target's.
		return pod, "", false
	}

	return pod, container, false
}
