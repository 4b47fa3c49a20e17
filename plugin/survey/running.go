package survey

import corev1 "k8s.io/api/core/v1"

// CanBeThrottled reports whether a container runs on Linux with a CPU limit, as far as its pod shows.
func (c *Container) CanBeThrottled() bool {
	return c.Limit > 0 && (c.running || c.restarting) && !c.pod.onWindows && !c.pod.onLostNode
}

func runsOnWindows(p *corev1.Pod) bool {
	if p.Spec.OS != nil {
		return p.Spec.OS.Name == corev1.Windows
	}
	return p.Spec.NodeSelector[corev1.LabelOSStable] == string(corev1.Windows)
}

// isOnLostNode reports whether the node controller has marked a pod as not ready. The kubelet does that only
// because of a container or a readiness gate. The pod keeps the phase Running.
func isOnLostNode(p *corev1.Pod) bool {
	conditions := map[corev1.PodConditionType]corev1.ConditionStatus{}
	for _, c := range p.Status.Conditions {
		conditions[c.Type] = c.Status
	}

	for _, gate := range p.Spec.ReadinessGates {
		if conditions[gate.ConditionType] != corev1.ConditionTrue {
			return false
		}
	}

	return conditions[corev1.ContainersReady] == corev1.ConditionTrue && conditions[corev1.PodReady] == corev1.ConditionFalse
}
