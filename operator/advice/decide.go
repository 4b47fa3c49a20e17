package advice

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// origin is where the number of a decision comes from.
type origin uint8

const (
	notKnownYet          origin = iota // there is no number, because the measurement is too short
	currentLimitSuffices               // there is no number, because the current limit is enough
	currentLimitUnknown                // there is no number, because the sender's number may be below the current limit
	dockerMayReject                    // there is no number, because the machine may have too few CPUs for any higher limit
	fromDocker                         // the highest limit that Docker is sure to accept
	fromModel                          // the exporter's model
	fromSender                         // a sender that has no result of the model
	fromTotals                         // the counters of the measured window
	fromRestart                        // the exporter's report of a restart
	fromReplicas                       // the finding of the workload or of another replica
)

// decision is the CPU limit for a pod's finding before it becomes text. Millicores is 0 if there is
// no number.
type decision struct {
	limit.Decision
	origin origin
	// roundedToWholeCPUs is true if the limit was changed to keep a whole number of CPUs.
	roundedToWholeCPUs bool
}

// Limit is the higher CPU limit that a pod's own evidence supports.
type Limit struct {
	limit.Decision
	// Current is the limit in cores at which the evidence was measured.
	Current float64
	// Modeled is true if the limit comes from single CPU periods, and false if it is a rougher estimate.
	Modeled bool
}

// OwnLimit returns the limit for a finding about throttling or a restart, regardless of other
// replicas. The limit belongs to the container that [LimitOwner] returns. OwnLimit returns false if
// the finding recommends no higher limit.
func (f Finding) OwnLimit() (Limit, bool) {
	if !f.blamesOwnLimit() {
		return Limit{}, false
	}

	f = f.withRestartLimits()
	d := f.decideLimit(nil)
	if d.Millicores == 0 || f.Evidence.CPULimitCores == nil {
		return Limit{}, false
	}

	return Limit{Decision: d.Decision, Current: *f.Evidence.CPULimitCores, Modeled: d.origin == fromModel}, true
}

// blamesOwnLimit reports whether the finding shows a problem with the limit at which it was measured.
// Throttling by the pod's limit or quota does not count against a container's limit.
func (f *Finding) blamesOwnLimit() bool {
	switch f.SignalType {
	case event.TypeContainerRestart:
		return cause.DiagnoseRestart(evidence.DecodeRestart(f.Evidence.Values)).NeedsHigherLimit()
	case event.TypeCPUThrottle:
		return f.Evidence.ThrottlePercentage != nil && !f.inheritsPodLimit() && !f.throttledByPod()
	}
	return false
}

// CPULimit returns the CPU limit in cores at which the evidence was measured, or nil.
func (f Finding) CPULimit() *float64 { return f.withRestartLimits().Evidence.CPULimitCores }

// withRestartLimits copies the limits of a restart from the evidence's values to the fields that findings
// about throttling use.
func (f Finding) withRestartLimits() Finding {
	if f.SignalType != event.TypeContainerRestart {
		return f
	}

	r := evidence.DecodeRestart(f.Evidence.Values)
	e := &f.Evidence
	current := r.CPULimit
	if r.InheritsCPULimit() {
		current = r.PodCPULimit
		e.PodLimit = podLimit("", nil) // The limit is pod-level, but the busiest container is unknown.
	}
	if cores, ok := current.Positive(); ok {
		e.CPULimitCores = &cores
	}
	if cores, ok := r.RecommendedCPULimit.Positive(); ok {
		e.RecommendedCPULimitCores = &cores
	}

	e.QOSClass = string(corev1.PodQOSBurstable)
	if r.Guaranteed == evidence.Yes {
		e.QOSClass = string(corev1.PodQOSGuaranteed)
	}

	return f
}

// decideLimit chooses the CPU limit to recommend for the pod. replicas is the limit that is recommended for all
// replicas. If replicas is nil, the pod's own evidence decides.
func (f *Finding) decideLimit(replicas *limit.Decision) decision {
	d := f.decideFromEvidence()
	if replicas != nil {
		d = decision{Decision: *replicas, origin: fromReplicas}
	}
	return f.keepWholeCPUs(f.capForDocker(d))
}

// decideFromEvidence returns the limit that the report recommends, and says how reliable that limit is.
// The kind is Enough, Backlog (covers the threads that are throttled now) or Step (only a limit to try).
func (f *Finding) decideFromEvidence() decision {
	e := &f.Evidence
	p := f.Evidence.Prediction
	target := e.RecommendedCPULimitCores
	demandUnknown := p != nil && p.Outcome == event.OutcomeSaturated
	if demandUnknown && p.NextCPULimitCores != nil {
		target = p.NextCPULimitCores
	}
	if target == nil {
		return f.decideWithoutTarget()
	}

	isRestart := f.SignalType == event.TypeContainerRestart
	current := e.CPULimitCores
	if e.ThrottlePercentage != nil {
		current = cpuStatsOf(e).limitCores
	}

	if current == nil && p == nil && !isRestart {
		return decision{origin: currentLimitUnknown}
	}
	if current != nil {
		const findingIsActive = true
		if !limit.TooLow(*current, *target, findingIsActive) {
			return decision{origin: currentLimitSuffices}
		}
	}

	d := decision{origin: fromModel}
	d.Millicores = limit.Millicores(limit.Fine(*target))
	d.Kind = limit.Enough

	// Other senders and users may not set RecommendedIsStep, so also infer it from the size of the increase.
	isUnmarkedStep := demandUnknown && current != nil && limit.ExceedsStep(*current, *target)
	switch {
	case isRestart:
		d.Kind = limit.Step
		d.origin = fromRestart
	case e.RecommendedIsStep, isUnmarkedStep:
		d.Kind = limit.Step
	case demandUnknown:
		d.Kind = limit.Backlog
	case p == nil || p.Outcome != event.OutcomePredicted:
		d.origin = fromSender
		if ptr.Deref(e.ThrottlePercentage, 0) >= limit.SaturatedPercent {
			d.Kind = limit.Step
		}
	}

	return d
}

// decideWithoutTarget handles a report that recommends no limit. If the report has a Prediction, the exporter's
// model is running, so the decision waits for its result. Otherwise, the limit is estimated.
func (f *Finding) decideWithoutTarget() decision {
	// The run of a Job may end before the model has a result.
	workload, _ := owner.ParseRef(f.Namespace, f.Workload)
	waitsForModel := f.Evidence.Prediction != nil && !workload.IsBatch()
	if waitsForModel || f.Evidence.ThrottlePercentage == nil {
		return decision{origin: notKnownYet}
	}

	return f.estimateFromTotals()
}

// estimateFromTotals computes a limit from the totals of the measured window.
func (f *Finding) estimateFromTotals() decision {
	c := countersOf(cpuStatsOf(&f.Evidence))
	if c.Limit == 0 || c.ThrottledPeriods == 0 {
		return decision{origin: fromTotals}
	}

	nodeCPUs := int(ptr.Deref(f.Evidence.NodeCPUs, 0))
	cores := c.NextLimit(nodeCPUs).Cores
	if cores <= c.Limit { // The node has no more CPUs.
		return decision{origin: currentLimitSuffices}
	}

	return decision{Decision: limit.Decision{Millicores: limit.Millicores(cores), Kind: limit.Step}, origin: fromTotals}
}

// countersOf reconstructs the CFS counters of an average second from v. Their Limit is 0 if it is unknown.
func countersOf(v cpuStats) limit.Counters {
	throttledShare := v.throttledPercent / 100
	periodsPerSecond := 1 / limit.Period.Seconds()
	c := limit.Counters{Periods: periodsPerSecond, ThrottledSeconds: ptr.Deref(v.throttledCores, 0)}

	switch {
	case v.limitCores != nil:
		c.Limit = *v.limitCores
	case v.kernelUsedCores > 0 && v.throttledPercent >= warningPercent:
		c.Limit = v.kernelUsedCores / throttledShare // The container used its whole quota in each throttled period.
	}

	// The kernel counts no idle periods. Each throttled period uses a whole quota, so the usage caps the number
	// of throttled periods, and therefore the number of counted periods.
	if v.kernelUsedCores > 0 && c.Limit > 0 {
		c.Periods = math.Min(periodsPerSecond, periodsPerSecond*v.kernelUsedCores/c.Limit/throttledShare)
	}

	c.ThrottledPeriods = throttledShare * c.Periods
	return c
}

// keepWholeCPUs rounds the limit of a container that has exclusive CPUs.
// The kubelet's static CPU manager policy grants exclusive CPUs only for a whole number of CPUs.
func (f *Finding) keepWholeCPUs(d decision) decision {
	e := &f.Evidence
	if d.Millicores == 0 || !e.ExclusiveCPUs || e.CPULimitCores == nil {
		return d
	}

	currentMilli := limit.Millicores(*e.CPULimitCores)
	wholeMilli := change.WholeCPUs(d.Millicores)
	if wholeMilli == currentMilli {
		return decision{origin: currentLimitSuffices, roundedToWholeCPUs: true}
	}

	d.roundedToWholeCPUs = wholeMilli != d.Millicores
	d.Millicores = wholeMilli

	return d
}
