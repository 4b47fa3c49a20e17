package finding

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// IsReplica reports whether w is a finding about a replica of a workload that is throttled, or that
// restarted while it was throttled. The finding must be active, verified, and created by the operator.
// It must be about a container's own limit or about the pod-level limit.
func IsReplica(w *v1alpha1.KernelWhisper) bool {
	if w.Status.Phase != v1alpha1.Active || w.Spec.Source == v1alpha1.SourceManual || w.Spec.Workload == "" || w.Spec.Unverified {
		return false
	}
	if w.Spec.SignalType == event.TypeContainerRestart {
		return v1alpha1.ForCPULimit(w.Status.Recommendations) != nil && advice.LimitOwner(w) != "" && advice.OfWhisper(w).CPULimit() != nil
	}
	return w.Spec.SignalType == event.TypeCPUThrottle && (w.Spec.ContainerName == "") == (w.Spec.Evidence.PodLimit != nil) && w.Spec.Evidence.CPULimitCores != nil
}

// Container identifies a container of a workload.
type Container struct {
	Workload owner.Ref
	// Name is empty for the pod-level limit.
	Name string
}

// ContainerIn returns the container whose CPU limit a KernelWhisper or a WorkloadWhisper is about.
func ContainerIn(whisper any) Container {
	switch w := whisper.(type) {
	case *v1alpha1.KernelWhisper:
		return Container{w.Ref(), advice.LimitOwner(w)}
	case *v1alpha1.WorkloadWhisper:
		return Container{w.Ref(), w.Spec.ContainerName}
	}
	return Container{}
}

// ShareLimit makes a replica's finding recommend the same CPU limit as the other replicas, and
// reports whether the status changed. The evidence keeps the limit that was computed for the pod
// alone. The workload's finding reads only that evidence, so a shared limit never flows back.
//
// The limit comes from the workload's finding. Until that finding recommends more than the pod's
// current limit, ShareLimit uses the highest recommendation of any replica with the same current
// limit. The argument whispers may include an earlier version of w, so that the limit does not fall
// while the finding lasts.
func ShareLimit(w *v1alpha1.KernelWhisper, workloads []*v1alpha1.WorkloadWhisper, whispers []*v1alpha1.KernelWhisper) bool {
	if !IsReplica(w) {
		return false
	}
	var shared *v1alpha1.Recommendation
	container, present := ContainerIn(w), *advice.OfWhisper(w).CPULimit()
	highest := present
	// A finding with a verified reporter can trigger a resize, so it takes limits only from
	// findings that also have a verified reporter. Limits are read from the status, because users
	// can't write the status.
	offer := func(st *v1alpha1.FindingStatus) {
		if d, ok := st.Decision(); ok && d.Cores() > highest && (st.Reporter != "" || w.Status.Reporter == "") {
			shared, highest = v1alpha1.ForCPULimit(st.Recommendations), d.Cores()
		}
	}
	for _, x := range workloads {
		if x.Status.Phase == v1alpha1.Active && !x.Spec.Unverified && ContainerIn(x) == container {
			offer(&x.Status.FindingStatus)
		}
	}
	if shared == nil {
		for _, x := range slices.Concat(whispers, []*v1alpha1.KernelWhisper{w}) {
			if ContainerIn(x) != container || !IsReplica(x) || x != w && NeedsAnalysis(x) {
				continue
			}
			// Skip a finding if the exporter recommended no limit for it, because the finding's
			// suggested limit is then only a rough bound.
			if e := &x.Spec.Evidence; e.RecommendedCPULimitCores != nil && event.SameLimit(*e.CPULimitCores, present) {
				offer(&x.Status.FindingStatus)
			}
		}
	}
	if shared == nil || shared.SuggestedValue == w.Status.Columns.SetTo {
		return false
	}
	w.Status.Recommendations = advice.ForReplicas(advice.OfWhisper(w), *shared)
	setColumns(w)
	return true
}
