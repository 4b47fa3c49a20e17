// Package owner finds the workload that a pod belongs to, and the tool that manages a workload. It
// performs no I/O.
package owner

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// Workload is the object from whose template a pod was created. Kind is the Kubernetes kind, such
// as Deployment. For a pod without a template or with an invalid owner, Kind is Pod or StaticPod.
type Workload struct{ Name, Kind string }

// Labels that controllers set on the pods of a template.
const (
	labelTemplateHash = "pod-template-hash"          // Deployment
	labelRolloutHash  = "rollouts-pod-template-hash" // Argo Rollouts
	labelRevisionHash = "controller-revision-hash"   // StatefulSet, DaemonSet
)

// Revision returns the template hash from a pod's labels, or "" if there is none.
func Revision(labels map[string]string) string {
	return cmp.Or(labels[labelRolloutHash], labels[labelTemplateHash], labels[labelRevisionHash])
}

// ConfigHash is an annotation on the mirror pod of a static pod. It holds the UID that the kubelet
// uses for the pod, which also appears in cgroup paths (pkg/kubelet/types/pod_update.go).
const ConfigHash = "kubernetes.io/config.hash"

// StaticHash returns the UID that the kubelet uses for a static pod, or "" for any other pod.
func StaticHash(p *corev1.Pod) string {
	return cmp.Or(p.Annotations[corev1.MirrorPodAnnotationKey], p.Annotations[ConfigHash])
}

// Of derives a pod's workload from the pod alone. The names of ReplicaSets and Jobs contain
// their owners' names, so no further requests are needed.
func Of(p *corev1.Pod) Workload {
	owner := metav1.GetControllerOfNoCopy(p)
	if StaticHash(p) != "" {
		// The kubelet appends the node's name to the name of a static pod.
		return Workload{strings.TrimSuffix(p.Name, "-"+p.Spec.NodeName), "StaticPod"}
	}
	if owner == nil || !event.IsWorkload(owner.Kind, owner.Name) {
		return Workload{p.Name, "Pod"}
	}

	switch owner.Kind {
	case "ReplicaSet":
		if workload, ok := replicaSetOwner(owner.Name, p.Labels); ok {
			return workload
		}
	case "Job":
		if name, ok := cronJobOf(owner.Name, p.CreationTimestamp.Time); ok && event.IsWorkload("CronJob", name) {
			return Workload{name, "CronJob"}
		}
	}

	return Workload{owner.Name, owner.Kind}
}

// replicaSetOwner returns the Rollout or Deployment that created a ReplicaSet. The ReplicaSet's name
// is the owner's name followed by the template hash.
func replicaSetOwner(replicaSet string, podLabels map[string]string) (Workload, bool) {
	for _, candidate := range []struct{ hashLabel, kind string }{
		{labelRolloutHash, "Rollout"},
		{labelTemplateHash, "Deployment"},
	} {
		hash := podLabels[candidate.hashLabel]
		name, endsWithHash := strings.CutSuffix(replicaSet, "-"+hash)
		if hash != "" && endsWithHash && event.IsWorkload(candidate.kind, name) {
			return Workload{Name: name, Kind: candidate.kind}, true
		}
	}

	return Workload{}, false
}

// cronJobOf returns the name of the CronJob that created a Job. The Job's name is the CronJob's
// name followed by the scheduled time, in minutes since 1970. That time may be up to 30 days before
// the pod was created, because a Job can start late and its pods can be replaced.
func cronJobOf(job string, created time.Time) (string, bool) {
	const maxDelay = 30 * 24 * time.Hour
	const maxClockSkew = time.Hour

	i := strings.LastIndexByte(job, '-')
	if i <= 0 {
		return "", false
	}

	minute, err := strconv.ParseInt(job[i+1:], 10, 64)
	if err != nil {
		return "", false
	}

	// If the number is not a plausible time, it is just part of an ordinary Job's name.
	delay := created.Sub(time.Unix(60*minute, 0))
	isPlausible := delay > -maxClockSkew && delay < maxDelay
	return job[:i], isPlausible
}
