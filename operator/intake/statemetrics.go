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
	isScrapedPod := strings.Contains(pod, stateMetrics)
	isScrapedJob := strings.Contains(labels["job"], stateMetrics) || strings.Contains(labels["service"], stateMetrics)
	isOtherWorkloadsPod := workload != "" && !strings.HasPrefix(pod, workload+"-")

	switch {
	case pod == "", container == stateMetrics:
		return workload, "", true
	case (isProxy || isScrapedPod) && isOtherWorkloadsPod:
		return workload, "", true
	case isProxy && isScrapedJob && (isScrapedPod || workload != ""):
		return workload, "", true
	case isProxy && isScrapedJob: // The pod is right, but the container may be the scrape target's.
		return pod, "", false
	}

	return pod, container, false
}
