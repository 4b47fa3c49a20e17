package harm

import (
	"cmp"
	"math"
	"slices"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// This file chooses the replica that speaks for a workload, and decides what the measurements of
// that replica prove about a new CPU limit. It does no I/O.

// CompareReplicas orders replicas, the one that is worst off first. Harm, queued work and delays count first, and then the throttling.
// If neither differs, the busiest replica comes first, because it is closest to its limit.
func CompareReplicas(a, b v1alpha1.Replica) int {
	return cmp.Or(
		CompareSize(harmOf(a), harmOf(b)),
		cmp.Compare(excessThrottling(b), excessThrottling(a)),
		cmp.Compare(ptr.Deref(b.CPUUsageCores, 0), ptr.Deref(a.CPUUsageCores, 0)),
	)
}

// WorstReplica returns the replica that is worst off. The list must not be empty, and its order does not matter.
func WorstReplica(all []v1alpha1.Replica) v1alpha1.Replica {
	return slices.MinFunc(all, func(a, b v1alpha1.Replica) int {
		return cmp.Or(CompareReplicas(a, b), cmp.Compare(a.LimitCores, b.LimitCores), cmp.Compare(a.Pod, b.Pod))
	})
}

// IsAffected reports whether a replica is harmed, keeps queuing work, or is throttled more than the default budget allows.
func IsAffected(r v1alpha1.Replica) bool { return Matters(r.Impact) || excessThrottling(r) > 0 }

// IsPodAffected is like IsAffected for a pod's finding about its throttling or its restart.
func IsPodAffected(k *v1alpha1.KernelWhisper) bool {
	current := v1alpha1.Replica{ThrottlePercentage: k.Spec.Evidence.ThrottlePercentage}
	if shown := OfFinding(k); !IsPast(shown) {
		current.Impact = shown
	}
	return IsAffected(current)
}

func harmOf(r v1alpha1.Replica) *v1alpha1.Impact {
	delaysRareRequests := HasRareRequests(r.Impact) && excessThrottling(r) > 0
	if Matters(r.Impact) || delaysRareRequests || IsTolerated(r.Impact) {
		return r.Impact
	}
	return nil
}

// excessThrottling returns the percentage of throttled periods beyond the default budget.
func excessThrottling(r v1alpha1.Replica) float64 {
	return max(0, ptr.Deref(r.ThrottlePercentage, 0)-100*limit.Budget)
}

// ReplicaFromEvidence returns the worst replica in a source's evidence. The impact may be nil.
func ReplicaFromEvidence(e v1alpha1.WorkloadEvidence, i *v1alpha1.Impact) v1alpha1.Replica {
	r := v1alpha1.Replica{
		Pod:                e.WorstPod,
		LimitCores:         cmp.Or(e.WorstPodLimitCores, ptr.Deref(e.CPULimitCores, 0)),
		Impact:             i,
		ThrottlePercentage: cmp.Or(e.WorstThrottlePercentage, e.ThrottlePercentage),
		Performance:        PerformanceOf(e),
		AffectedReplicas:   ptr.Deref(e.AffectedReplicas, 0),
		Replicas:           ptr.Deref(e.Replicas, 0),
	}
	r.Restarts = e.Restarts
	if e.LastRunAt == nil { // Otherwise, the window does not end now.
		r.PeriodSeconds = e.PeriodSeconds
	}

	return r
}

// WithImpact returns measurements that agree with the harm that was shown for them. i may be nil.
func WithImpact(p v1alpha1.Performance, i *v1alpha1.Impact) v1alpha1.Performance {
	switch {
	case IsAwaitedRareDelay(i):
		p.RareRequestDelaySeconds = new(i.DelaySeconds)
	case TypeOf(i) == v1alpha1.ImpactDelayedRequests, IsTolerated(i):
		if ptr.Deref(p.SlowestRequestsSeconds, i.DelaySeconds) < i.DelaySeconds && !i.LowerBound {
			p.SlowestRequestsSeconds = nil // That duration is from a milder time.
		}
		p.DelaySeconds = new(i.DelaySeconds)
		p.DelayIsLowerBound = i.LowerBound
	}

	if !Matters(i) {
		return p
	}

	p.DroppedDatagramsPerSecond = cmp.Or(i.DroppedDatagramsPerSecond, p.DroppedDatagramsPerSecond)
	p.Saturated = p.Saturated || i.Saturated
	if i.QueueSeconds > 0 {
		p.QueueSeconds = new(i.QueueSeconds)
	}

	return p
}

// PerformanceOfPod converts the evidence of a pod's finding.
func PerformanceOfPod(e *v1alpha1.Evidence) v1alpha1.Performance {
	return PerformanceOf(v1alpha1.WorkloadEvidence{
		CPUUsageCores:                  e.ActualCPUCores,
		Requests:                       e.Requests,
		RareRequestDelaySeconds:        e.RareRequestDelaySeconds,
		QueueSeconds:                   e.QueueSeconds,
		Saturated:                      e.Saturated,
		DroppedDatagramsPerSecond:      e.DroppedDatagramsPerSecond,
		ThrottleDelayLowerBoundSeconds: e.ThrottleDelayLowerBoundSeconds,
	})
}

// PerformanceOf converts the evidence of a workload's finding.
func PerformanceOf(e v1alpha1.WorkloadEvidence) v1alpha1.Performance {
	p := v1alpha1.Performance{CPUUsageCores: e.CPUUsageCores, QueueSeconds: e.QueueSeconds, Saturated: e.Saturated}
	p.RareRequestDelaySeconds = e.RareRequestDelaySeconds
	p.DroppedDatagramsPerSecond = e.DroppedDatagramsPerSecond
	r := e.Requests
	if r == nil {
		return p
	}

	p.DelaySeconds = r.SlowestThrottledSeconds
	if bound := e.ThrottleDelayLowerBoundSeconds; ptr.Deref(bound, 0) > ptr.Deref(p.DelaySeconds, 0) {
		p.DelaySeconds = bound
		p.DelayIsLowerBound = true
	}
	if r.HiddenDelaySeconds > 0 && r.HiddenDelaySeconds >= ptr.Deref(p.DelaySeconds, 0) {
		p.DelaySeconds = new(r.HiddenDelaySeconds)
		p.DelayIsLowerBound = true
	}
	if delay.MissesWork(r.SlowestSeconds, e.ThrottleDelayLowerBoundSeconds) {
		return p
	}

	p.SlowestRequestsSeconds = r.SlowestSeconds
	if r.PerSecond > 0 {
		p.RequestsPerSecond = new(r.PerSecond)
	}

	return p
}

// TracesWork reports whether the requests that were traced after a change are the container's work. An
// exporter's record also has the health checks of a DNS server or a consumer.
func TracesWork(before, after v1alpha1.Performance) bool {
	switch {
	case before.SlowestRequestsSeconds != nil:
		return true
	case QueueOf(before).IsReported():
		return false
	}
	return before.RequestsPerSecond != nil || ptr.Deref(after.RequestsPerSecond, 0) >= delay.MaxPollsPerSecond
}

// QueueOf returns the queue in a replica's measurements.
func QueueOf(p v1alpha1.Performance) delay.Queue {
	return delay.Queue{Seconds: p.QueueSeconds, Saturated: p.Saturated}
}

// MissesQueue reports whether the traced requests of a replica are only a part of its clients' latency.
func MissesQueue(p v1alpha1.Performance) bool {
	return delay.MissesQueue(p.SlowestRequestsSeconds, QueueOf(p))
}

// FillGaps completes measurements with the values that only another source has.
func FillGaps(p *v1alpha1.Performance, from v1alpha1.Performance) {
	p.SlowestRequestsSeconds = cmp.Or(p.SlowestRequestsSeconds, from.SlowestRequestsSeconds)
	p.RequestsPerSecond = cmp.Or(p.RequestsPerSecond, from.RequestsPerSecond)
	p.CPUUsageCores = cmp.Or(p.CPUUsageCores, from.CPUUsageCores)
	p.Restarts = cmp.Or(p.Restarts, from.Restarts)
	p.DroppedDatagramsPerSecond = cmp.Or(p.DroppedDatagramsPerSecond, from.DroppedDatagramsPerSecond)
	p.LostDatagramsPerSecond = cmp.Or(p.LostDatagramsPerSecond, from.LostDatagramsPerSecond)

	if p.DelaySeconds == nil && p.RareRequestDelaySeconds == nil {
		p.DelaySeconds = from.DelaySeconds
		p.DelayIsLowerBound = from.DelayIsLowerBound
		p.RareRequestDelaySeconds = from.RareRequestDelaySeconds
	}
	if !QueueOf(*p).IsReported() {
		p.QueueSeconds = from.QueueSeconds
		p.Saturated = from.Saturated
	}
}

// ReplicasAtLimit returns the replicas that were measured at a limit.
func ReplicasAtLimit(all []v1alpha1.Replica, cores float64) []v1alpha1.Replica {
	return slices.DeleteFunc(slices.Clone(all), func(r v1alpha1.Replica) bool { return !event.SameLimit(r.LimitCores, cores) })
}

// HasReplicaChanged reports whether a replica has its first value of a kind, or its throttling or load differs
// by more than noise.
func HasReplicaChanged(before, after v1alpha1.Replica) bool {
	const noisePoints = 20
	firstThrottling := before.ThrottlePercentage == nil && after.ThrottlePercentage != nil
	firstLatency := before.SlowestRequestsSeconds == nil && after.SlowestRequestsSeconds != nil
	otherThrottling := math.Abs(excessThrottling(after)-excessThrottling(before)) > noisePoints

	was := LoadOf(before.Performance)
	is := LoadOf(after.Performance)
	otherLoad := !ReachesLoad(is, was, ComparableLoad) || !ReachesLoad(was, is, ComparableLoad)

	return firstThrottling || firstLatency || otherThrottling || otherLoad
}
