package harm

import (
	"math"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// This file derives an impact from evidence, for reports without an exporter's verdict, such as a user's own finding.

// These are the alerts' thresholds in percent.
const (
	minWaitingPercent     = 100 * limit.StarvedRatio
	minMemoryStallPercent = 100 * limit.StalledRatio
	minDroppedPercent     = 100 * limit.NetworkRatio
)

// OfPod returns the worst impact that the evidence in a pod's finding shows.
func OfPod(k *v1alpha1.KernelWhisper) *v1alpha1.Impact {
	e := &k.Spec.Evidence
	if k.Spec.SignalType == event.TypeContainerRestart {
		return ofRestart(evidence.DecodeRestart(e.Values))
	}

	// A finding about a user's alert can have evidence of every kind.
	found := Worst(ofMemory(evidence.DecodeMemory(e.Values)), ofNetwork(evidence.DecodeNetwork(e.Values)))
	wasDelayed := TypeOf(k.Status.Impact) == v1alpha1.ImpactDelayedRequests && !IsPast(k.Status.Impact)
	found = Worst(found, OfThrottling(k.Ref(), e, wasDelayed))

	return Worst(found, ofWaiting(k))
}

// OfThrottling returns the impact of the CPU limit, or nil if the evidence shows hardly any throttling. If wasDelayed is true,
// lower thresholds apply, so that the impact does not flap.
func OfThrottling(workload owner.Ref, e *v1alpha1.Evidence, wasDelayed bool) *v1alpha1.Impact {
	queue := delay.Queue{Seconds: e.QueueSeconds, Saturated: e.Saturated}
	exceedsBudget := ptr.Deref(e.ThrottlePercentage, 0) > 100*limit.Budget

	var ofRequests *v1alpha1.Impact
	if exceedsBudget || e.Requests != nil || queue.IsReported() {
		ofRequests = ofDelay(workload, DelayEvidence(e), wasDelayed)
	}

	return Complete(ofRequests, Context{
		MaxDelaySeconds:           e.MaxDelaySeconds,
		RareRequestDelaySeconds:   e.RareRequestDelaySeconds,
		RareDelayIsHarmless:       e.RareDelayIsHarmless,
		Queue:                     queue,
		DroppedDatagramsPerSecond: e.DroppedDatagramsPerSecond,
		LatencySensitive:          e.LatencySensitive,
	})
}

func ofDelay(workload owner.Ref, e delay.Evidence, wasDelayed bool) *v1alpha1.Impact {
	d, isHarmful := e.Harm(wasDelayed)

	switch {
	case isHarmful:
		return &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: d.Seconds, LowerBound: d.AtLeast}
	case workload.IsBatch():
		return &v1alpha1.Impact{Type: v1alpha1.ImpactSlowerBatch}
	}
	return &v1alpha1.Impact{Type: v1alpha1.ImpactNoMeasuredHarm, DelaySeconds: d.Seconds, LowerBound: d.AtLeast}
}

// DelayEvidence returns a pod's evidence about its requests. The result is empty unless the pod is a server.
func DelayEvidence(e *v1alpha1.Evidence) delay.Evidence {
	// No bound matters beside the duration of held responses, unless the workload has stated its threshold.
	exporterFoundHarm := e.MaxDelaySeconds > 0 && e.Requests != nil && !e.Requests.BelowThreshold
	if e.RequestsWithheld == event.RequestsHeld && !exporterFoundHarm {
		return serverEvidence(e.Requests, nil, e.MaxDelaySeconds)
	}

	// A user's own finding can have the lower bound without e.Requests. Only the other request fields then
	// show that the pod is a server.
	sawRequests := e.ThrottledRequestsPercent != nil || e.RequestsWithheld != ""
	if e.Requests != nil || !sawRequests || e.ThrottleDelayLowerBoundSeconds == nil {
		return serverEvidence(e.Requests, e.ThrottleDelayLowerBoundSeconds, e.MaxDelaySeconds)
	}

	bound := *e.ThrottleDelayLowerBoundSeconds
	if ptr.Deref(e.ThrottledRequestsPercent, 0) >= 1 {
		// At least 1% of requests were delayed, so the worst 1% were delayed by at least the average
		// delay.
		bound = max(bound, ptr.Deref(e.ThrottledRequestSeconds, 0))
	}

	return delay.Evidence{LowerBoundSeconds: &bound}
}

// serverEvidence returns no evidence if r is nil, because the container is then not known to be a server.
func serverEvidence(r *v1alpha1.Requests, boundSeconds *float64, maxDelaySeconds float64) delay.Evidence {
	if r == nil {
		return delay.Evidence{}
	}
	return delay.Evidence{
		SlowestSeconds:    r.SlowestSeconds,
		ThrottledSeconds:  r.SlowestThrottledSeconds,
		LowerBoundSeconds: boundSeconds,
		BelowThreshold:    r.BelowThreshold,
		HiddenSeconds:     r.HiddenDelaySeconds,
		Threshold:         delay.ReportedThreshold(maxDelaySeconds),
		QueueExceeds:      !r.BelowThreshold,
	}
}

func ofRestart(r evidence.Restart) *v1alpha1.Impact {
	reason := cause.DiagnoseRestart(r).Cause
	exitedCleanly := reason == cause.Exit && r.ExitCode.Is(0)

	switch {
	case reason == cause.OutOfMemory: // Earlier restarts may have had other causes, so the count is unknown.
		return &v1alpha1.Impact{Type: v1alpha1.ImpactOOMKills}
	case reason == cause.Kubelet, exitedCleanly:
		return None()
	}
	return &v1alpha1.Impact{Type: v1alpha1.ImpactRestarts, Count: toCount(r.Count)}
}

func ofMemory(m evidence.Memory) *v1alpha1.Impact {
	if kills := toCount(m.OOMKills); kills > 0 {
		return &v1alpha1.Impact{Type: v1alpha1.ImpactOOMKills, Count: kills}
	}
	if m.EvictsOnlyUnusedCache() {
		return None()
	}
	return impactIfAbove(v1alpha1.ImpactStalled, m.StalledPercent(), minMemoryStallPercent)
}

func ofNetwork(n evidence.Network) *v1alpha1.Impact {
	return impactIfAbove(v1alpha1.ImpactDroppedConnections, n.OverflowPercent(), minDroppedPercent)
}

// ofWaiting returns the impact of waiting for a CPU. Batch work only runs longer, which is no harm.
func ofWaiting(k *v1alpha1.KernelWhisper) *v1alpha1.Impact {
	window := evidence.DecodeWindow(k.Spec.Evidence.Values)
	w := window.CPUWait

	// The exporter reports only long waits. A finding about a user's alert has the waits of a nearly idle container too.
	secondsPerSecond, isKnown := window.CPUWaitPerSecond().Get()
	isShort := isKnown && secondsPerSecond < cause.MinWaitPerSecond
	if isShort || w.Harmless == evidence.Yes {
		return None()
	}

	workload, known := owner.ParseRef(k.Namespace, k.Spec.Workload)
	found := impactIfAbove(v1alpha1.ImpactStalled, w.Percent, minWaitingPercent)
	if IsHarm(found) && known && workload.MayWait(w.Server == evidence.Yes) {
		return &v1alpha1.Impact{Type: v1alpha1.ImpactSlowerBatch}
	}
	return found
}

// impactIfAbove returns an impact of the given type if the percentage is known and exceeds
// the threshold. Otherwise it returns [None].
func impactIfAbove(t v1alpha1.ImpactType, percent evidence.Number, threshold float64) *v1alpha1.Impact {
	if share := percent.Clamp(0, 100).Or(0); share > threshold {
		return &v1alpha1.Impact{Type: t, Percentage: math.Round(share)}
	}
	return None()
}

func toCount(n evidence.Number) int64 { return int64(n.Clamp(0, math.MaxInt32).Or(0)) }
