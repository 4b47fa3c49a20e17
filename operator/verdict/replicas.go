package verdict

import (
	"cmp"
	"slices"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
)

// Replica is a pod of the workload.
type Replica struct {
	podtemplate.Pod
	// Evidence has one observation for each of a running pod's findings that asks for a higher limit.
	Evidence []v1alpha1.Observation
}

// ReplicasOf returns replicas without evidence.
func ReplicasOf(pods []podtemplate.Pod) (all []Replica) {
	for _, p := range pods {
		all = append(all, Replica{Pod: p})
	}
	return all
}

// runningLimits returns the limit of each pod that has not ended.
func (in Input) runningLimits() (cores []float64) {
	for _, r := range in.Replicas {
		if !r.Ended {
			cores = append(cores, r.LimitCores)
		}
	}
	return cores
}

// CountRunning returns the number of pods that have not ended.
func (in Input) CountRunning() int64 { return int64(len(in.runningLimits())) + in.Cluster.UnreadPods }

// CountAtLimit returns the number of running pods that have a limit.
func (in Input) CountAtLimit(cores float64) (n int64) {
	for _, running := range in.runningLimits() {
		if event.SameLimit(running, cores) {
			n++
		}
	}
	return n
}

// isIdle reports whether the workload is known to have no running pod.
func (in Input) isIdle() bool { return in.Cluster.PodsKnown && in.CountRunning() == 0 }

// resizedLimit returns the lowest limit of the pods that were resized to more than the template has, or 0.
func (in Input) resizedLimit() float64 {
	var all []float64
	for _, r := range in.Replicas {
		if r.Resized && !r.Ended && r.LimitCores > ptr.Deref(in.Cluster.TemplateCores, 0) {
			all = append(all, r.LimitCores)
		}
	}
	return lowestLimit(all)
}

// mergeRunningPods returns nil unless a running pod has evidence that counts for the workload.
func (in Input) mergeRunningPods() *v1alpha1.Observation {
	var all []v1alpha1.Observation
	for _, r := range in.Replicas {
		all = append(all, r.Evidence...)
	}

	// Starting pods can begin a finding, but they replace no other measurement.
	isStarting := func(o v1alpha1.Observation) bool { return o.Evidence.StartupOnly }
	hasStarted := func(o v1alpha1.Observation) bool { return !isStarting(o) }
	hasHistory := in.Previous != nil && (!in.Previous.Spec.Evidence.StartupOnly || LastChange(in.Previous) != nil)
	if hasHistory || slices.ContainsFunc(all, hasStarted) {
		all = slices.DeleteFunc(all, isStarting)
	}

	if len(all) == 0 {
		return nil
	}
	return new(mergePods(all))
}

// worstOf returns the replica of the merged pods, or nil for nil.
func (in Input) worstOf(pods *v1alpha1.Observation) *v1alpha1.Replica {
	if pods == nil {
		return nil
	}

	r := harm.ReplicaFromEvidence(pods.Evidence, pods.Impact)
	takeNeed(&r, *pods)
	r.Replicas = in.CountRunning()
	r.MoreMayBeAffected = in.MayLackFindings && r.AffectedReplicas < r.Replicas

	return &r
}

// mergePods merges the observations of single pods. The result has the highest need and severity of any pod,
// and the measurements of the pod that is worst off. The list must not be empty.
func mergePods(all []v1alpha1.Observation) v1alpha1.Observation {
	neediest := slices.MaxFunc(all, func(a, b v1alpha1.Observation) int { return cmp.Compare(neededCores(a), neededCores(b)) })

	var replicas []v1alpha1.Replica
	var highest v1alpha1.Severity
	affected := map[string]bool{}
	merged := neediest
	for _, o := range all {
		replicas = append(replicas, harm.ReplicaFromEvidence(o.Evidence, o.Impact))
		highest = harm.MaxSeverity(highest, o.Evidence.ReplicaSeverity)
		affected[o.Evidence.WorstPod] = true
		if o.Since.Before(&merged.Since) {
			merged.Since = o.Since
		}
	}

	worst := harm.WorstReplica(replicas)
	merged.Impact = worst.Impact
	merged.Evidence = evidenceOf(worst, all)
	merged.Evidence.AffectedReplicas = new(int64(len(affected)))
	merged.Evidence.ReplicaSeverity = highest
	copyNeed(&merged.Evidence, neediest.Evidence)

	return merged
}

// evidenceOf returns the evidence about one pod, whose throttling and restarts are separate observations.
func evidenceOf(pod v1alpha1.Replica, all []v1alpha1.Observation) (e v1alpha1.WorkloadEvidence) {
	for _, o := range all {
		isAboutPod := o.Evidence.WorstPod == pod.Pod && event.SameLimit(ptr.Deref(o.Evidence.CPULimitCores, 0), pod.LimitCores)
		if isAboutPod && e.ThrottlePercentage == nil {
			e = o.Evidence
		}
	}
	e.Restarts = pod.Restarts

	return e
}

func copyNeed(to *v1alpha1.WorkloadEvidence, from v1alpha1.WorkloadEvidence) {
	to.NeededCPULimitCores = from.NeededCPULimitCores
	to.NextCPULimitCores = from.NextCPULimitCores
	to.RecommendedIsStep = from.RecommendedIsStep
	to.StartupCPULimitCores = from.StartupCPULimitCores
	to.RunningCPULimitCores = from.RunningCPULimitCores
	to.NodeCPUs = from.NodeCPUs
}
