package verdict

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// LimitOfPod returns the higher limit that a pod's finding supports, if a verified exporter reports the problem.
func LimitOfPod(w *v1alpha1.KernelWhisper) (advice.Limit, bool) {
	fromVerifiedExporter := w.Spec.Source == v1alpha1.SourceEBPF && !w.Spec.Unverified
	if w.Status.Phase != v1alpha1.Active || !fromVerifiedExporter {
		return advice.Limit{}, false
	}

	// Right after a resize, a pod that is no longer throttled still has the estimate from its old limit.
	isCalm := w.Spec.SignalType == event.TypeCPUThrottle && ptr.Deref(w.Spec.Evidence.ThrottlePercentage, 0) <= 100*limit.Budget
	hasCost := harm.Matters(w.Status.Impact) && !harm.IsPast(w.Status.Impact)
	if isCalm && !hasCost {
		return advice.Limit{}, false
	}

	return advice.OfWhisper(w).OwnLimit()
}

// PeakOfPod returns what a verified exporter's finding remembers: its worst harm, or else its last values if the problem
// has ended. podHasEnded is true after a pod's last run.
func PeakOfPod(w *v1alpha1.KernelWhisper, podHasEnded bool) (v1alpha1.Replica, bool) {
	st := &w.Status
	if w.Spec.Source != v1alpha1.SourceEBPF || w.Spec.Unverified || w.Spec.DetectedAt == nil {
		return v1alpha1.Replica{}, false
	}

	own, hasNeed := advice.OfWhisper(w).OwnLimit()
	hasEnded := podHasEnded || st.Phase == v1alpha1.Resolved
	hasPeak := st.Peak != nil && (hasNeed || !harm.Continues(st.Impact))
	if !hasPeak && (!hasEnded || !hasNeed || w.Spec.Evidence.Starting) {
		return v1alpha1.Replica{}, false
	}

	shown := cmp.Or(st.Impact, harm.WithoutVerdict(w.Ref(), v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{}))
	if w.Spec.SignalType == event.TypeContainerRestart {
		shown = harm.OfFinding(w)
	}

	r := harm.PeakEndedAt(harm.ReplicaFromEvidence(measurementsOf(w), shown), w.Spec.DetectedAt.Time)
	r.Pod = w.Spec.PodName
	r.LimitCores = ptr.Deref(advice.OfWhisper(w).CPULimit(), 0)
	r.NeededCPULimitCores = own.Cores()
	r.RecommendedIsStep = hasNeed && own.Kind != limit.Enough

	if hasPeak {
		r.Impact = st.Peak.DeepCopy()
		r.Impact.SourceSilent = shown.SourceSilent
		takePeakLoad(&r, st.AtPeak)
	}
	return r, r.LimitCores > 0 && harm.IsPast(r.Impact)
}

// takePeakLoad replaces the values of a pod's last report. load may be nil.
func takePeakLoad(r *v1alpha1.Replica, load *v1alpha1.PeakLoad) {
	if load != nil {
		r.ThrottlePercentage = &load.ThrottlePercentage
		r.CPUUsageCores = &load.CPUUsageCores
		r.RequestsPerSecond = load.RequestsPerSecond
		r.SlowestRequestsSeconds = load.SlowestRequestsSeconds
	}

	r.Performance = harm.WithImpact(r.Performance, r.Impact)
}

// ObservePod converts the finding of one pod, and the higher limit that its evidence supports. The exporter
// computes that limit for the workload's budget, which is 0 if it is unknown.
func ObservePod(w *v1alpha1.KernelWhisper, l advice.Limit, budgetPercentage float64) v1alpha1.Observation {
	from := &w.Spec.Evidence
	o := v1alpha1.Observation{
		Source:     v1alpha1.ObservedByPods,
		Finding:    v1alpha1.LimitTooLow,
		Reporter:   w.Status.Reporter,
		Confidence: advice.Low,
		Impact:     w.Status.Impact,
		Evidence:   measurementsOf(w),
	}
	if o.Impact == nil || harm.IsPast(o.Impact) { // Input.PodPeaks has the past.
		o.Impact = harm.WithoutVerdict(w.Ref(), o.Finding, o.Evidence)
		o.Evidence.ReplicaSeverity = harm.Info
	}
	if active := meta.FindStatusCondition(w.Status.Conditions, v1alpha1.ConditionActive); active != nil {
		o.Since = active.LastTransitionTime
	}

	e := &o.Evidence
	e.WorstPod = w.Spec.PodName
	e.CPULimitCores = &l.Current
	e.NeededCPULimitCores = new(l.Cores())
	e.RecommendedIsStep = l.Kind == limit.Step
	e.NeededCPULimitSource = FromReplicas
	e.BudgetPercentage = new(cmp.Or(budgetPercentage, 100*limit.Budget))
	e.NodeCPUs = from.NodeCPUs
	e.StartupOnly = from.Starting
	e.StartupCPULimitCores = from.StartupCPULimitCores
	e.RunningCPULimitCores = from.RunningCPULimitCores

	if p := from.Prediction; l.Modeled && p != nil {
		o.Confidence = cmp.Or(p.Confidence, advice.Medium)
		if p.Outcome == event.OutcomeSaturated { // The demand is unknown, so the limit is only the next one to try.
			o.Finding = v1alpha1.LimitUntold
			e.NextCPULimitCores = e.NeededCPULimitCores
			e.NeededCPULimitCores = nil
		}
	}

	return o
}

// FromReplicas is the source of a needed limit that an exporter computed.
const FromReplicas = "replicas"

func measurementsOf(w *v1alpha1.KernelWhisper) v1alpha1.WorkloadEvidence {
	from := &w.Spec.Evidence
	if w.Spec.SignalType == event.TypeContainerRestart {
		restart := evidence.DecodeRestart(from.Values)
		return v1alpha1.WorkloadEvidence{Restarts: new(int64(restart.Count.Or(1))), ReplicaSeverity: w.Spec.Severity}
	}

	e := v1alpha1.WorkloadEvidence{
		ThrottlePercentage: from.ThrottlePercentage,
		PeriodSeconds:      from.PeriodSeconds,
		CPUUsageCores:      from.ActualCPUCores,
		ReadyCPUs:          advice.OfWhisper(w).ReadyCPUs(),
		PodLimit:           from.PodLimit,
		Requests:           from.Requests,
		QueueSeconds:       from.QueueSeconds,
		Saturated:          from.Saturated,
	}
	e.RareRequestDelaySeconds = from.RareRequestDelaySeconds
	e.RareDelayIsHarmless = from.RareDelayIsHarmless
	e.LatencySensitive = from.LatencySensitive
	e.MaxDelaySeconds = from.MaxDelaySeconds
	e.DroppedDatagramsPerSecond = from.DroppedDatagramsPerSecond
	e.ReplicaSeverity = w.Spec.Severity
	if from.Requests != nil { // The bound says nothing about a container that serves no requests.
		e.ThrottleDelayLowerBoundSeconds = harm.DelayEvidence(from).LowerBoundSeconds
	}

	return e
}

// HasNews reports whether a new version of a pod's finding can change the answer about its workload.
// Other changes wait for the next periodic check.
func HasNews(before, after *v1alpha1.KernelWhisper) bool {
	oldLimit, _ := advice.OfWhisper(before).OwnLimit()
	newLimit, _ := advice.OfWhisper(after).OwnLimit()
	was := harm.ReplicaFromEvidence(measurementsOf(before), before.Status.Impact)
	is := harm.ReplicaFromEvidence(measurementsOf(after), after.Status.Impact)

	otherState := before.Status.Phase != after.Status.Phase || before.Spec.Evidence.Starting != after.Spec.Evidence.Starting
	otherSender := before.Spec.Source != after.Spec.Source || before.Spec.Unverified != after.Spec.Unverified ||
		before.Status.Reporter != after.Status.Reporter
	otherHarm := harm.HasChanged(was.Impact, is.Impact) || !ptr.Equal(was.Restarts, is.Restarts)
	otherSeverity := before.Spec.Severity != after.Spec.Severity
	worsePeak := harm.IsClearlyWorse(after.Status.Peak, before.Status.Peak)

	return oldLimit != newLimit || otherState || otherSender || otherHarm || otherSeverity || worsePeak || harm.HasReplicaChanged(was, is)
}
