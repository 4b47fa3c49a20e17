package podtemplate

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/internal/change"
)

// hasCustomOwner reports whether a custom resource controls a pod. The API group of every custom
// resource contains a dot, and the groups of the built-in workloads don't.
func hasCustomOwner(p *corev1.Pod) bool {
	ref := metav1.GetControllerOfNoCopy(p)
	return ref != nil && strings.Contains(ref.APIVersion, ".")
}

// isCustom reports whether a workload is a custom resource with the same kind as a built-in
// workload, such as a StatefulSet of OpenKruise or a Job of Volcano. It returns false if the pods
// can't be read.
func (r *Reader) isCustom(ctx context.Context, id change.Workload) bool {
	_, pod := r.findRunning(ctx, id, "") // The container's name matters only for the first result.
	return pod.custom
}
