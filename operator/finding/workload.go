package finding

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// PodLimit is a pod's finding with the higher CPU limit that its evidence supports.
type PodLimit struct {
	advice.Limit
	Whisper *v1alpha1.KernelWhisper
}

func (p PodLimit) isRestart() bool { return p.Whisper.Spec.SignalType == event.TypeContainerRestart }

// PodLimits returns the exporters' active findings that recommend a higher limit for a container of a
// workload. They are sorted by their current limits and then by their recommended limits, the highest
// first.
func PodLimits(c Container, whispers []v1alpha1.KernelWhisper) (all []PodLimit) {
	for i := range whispers {
		w := &whispers[i]
		isCurrent := w.Status.Phase == v1alpha1.Active && !NeedsAnalysis(w)
		fromVerifiedExporter := w.Spec.Source == v1alpha1.SourceEBPF && !w.Spec.Unverified
		if !isCurrent || !fromVerifiedExporter || w.Spec.Evidence.Starting || w.Ref() != c.Workload || ContainerIn(w) != c {
			continue
		}
		if l, ok := advice.OfWhisper(w).OwnLimit(); ok {
			all = append(all, PodLimit{l, w})
		}
	}

	modeledFirst := func(p PodLimit) int {
		if p.Modeled {
			return 0
		}
		return 1
	}

	slices.SortFunc(all, func(a, b PodLimit) int {
		return cmp.Or(
			cmp.Compare(b.Current, a.Current),
			cmp.Compare(b.Millicores, a.Millicores),
			modeledFirst(a)-modeledFirst(b),
			cmp.Compare(a.Whisper.Name, b.Whisper.Name),
		)
	})

	return all
}

// Wait returns how long the findings of pods must still last to become a finding about the workload.
//
// Deprecated: The stores apply this delay themselves.
func (r Retention) Wait(pods []PodLimit, now time.Time) time.Duration {
	if !r.Polled || len(pods) == 0 {
		return 0
	}
	return verdict.Wait(observePods(pods), now)
}

// FromPods completes a report about a workload from a result of [PodLimits], which must not be empty.
// The argument old is the workload's finding, or nil. FromPods also reports whether that finding
// lacks something that users would act on.
func FromPods(r workload.Report, pods []PodLimit, old *v1alpha1.WorkloadWhisper) (_ workload.Report, news bool) {
	o := observePods(pods)
	news = true
	if stored, _ := verdict.Basis(old); stored.Source == v1alpha1.ObservedByPods {
		o, news = verdict.SteadyPods(stored, o)
	}

	r.Firing = true
	r.Finding = o.Finding
	r.Started = cmp.Or(o.Since.Time, r.Started)
	r.Reporter = o.Reporter
	r.Confidence = o.Confidence
	r.Evidence = o.Evidence

	return r, news
}

// observePods merges the evidence of the pods that have the same limit as the first pod. The argument is a
// result of PodLimits, so the first pod has the highest recommendation at the highest current limit.
func observePods(pods []PodLimit) v1alpha1.Observation {
	highest := pods[0]
	highestEvidence := &highest.Whisper.Spec.Evidence
	o := v1alpha1.Observation{
		Source:     v1alpha1.ObservedByPods,
		Finding:    v1alpha1.LimitTooLow,
		Reporter:   highest.Whisper.Status.Reporter,
		Confidence: advice.Low,
	}
	o.Evidence = v1alpha1.WorkloadEvidence{
		CPULimitCores:        &highest.Current,
		NeededCPULimitCores:  new(highest.Cores()),
		RecommendedIsStep:    highest.Kind == limit.Step,
		NeededCPULimitSource: workload.FromReplicas,
		BudgetPercentage:     new(100 * limit.Budget),
		NodeCPUs:             highestEvidence.NodeCPUs,
		StartupCPULimitCores: highestEvidence.StartupCPULimitCores,
		RunningCPULimitCores: highestEvidence.RunningCPULimitCores,
	}

	if p := highestEvidence.Prediction; highest.Modeled && p != nil {
		o.Confidence = cmp.Or(p.Confidence, advice.Medium)
		if p.Outcome == event.OutcomeSaturated {
			// The pod is throttled too much to estimate its demand, so the limit is only the next one to
			// try.
			o.Finding = v1alpha1.LimitUntold
			o.Evidence.NextCPULimitCores = o.Evidence.NeededCPULimitCores
			o.Evidence.NeededCPULimitCores = nil
		}
	}

	var worstDelay *v1alpha1.Impact
	for _, p := range pods {
		if !event.SameLimit(p.Current, highest.Current) {
			continue
		}
		keepWorstMeasurements(&o.Evidence, p)

		e := &p.Whisper.Spec.Evidence
		// Compare sorts the worst impact first.
		hasWorseDelay := e.Requests != nil && impact.Compare(p.Whisper.Status.Impact, worstDelay) < 0
		if hasWorseDelay {
			worstDelay = p.Whisper.Status.Impact
			o.Evidence.Requests = e.Requests
			o.Evidence.ThrottleDelayLowerBoundSeconds = e.ThrottleDelayLowerBoundSeconds
		}

		active := meta.FindStatusCondition(p.Whisper.Status.Conditions, v1alpha1.ConditionActive)
		if active != nil && (o.Since.IsZero() || active.LastTransitionTime.Before(&o.Since)) {
			o.Since = active.LastTransitionTime
		}
	}

	return o
}

// keepWorstMeasurements adds a pod's measurements to the evidence if they are the worst so far.
func keepWorstMeasurements(e *v1alpha1.WorkloadEvidence, p PodLimit) {
	from := &p.Whisper.Spec.Evidence
	switch {
	case p.isRestart():
		restarts := int64(evidence.DecodeRestart(from.Values).Count.Or(1))
		e.Restarts = new(max(restarts, ptr.Deref(e.Restarts, 0)))
	case e.ThrottlePercentage == nil || *from.ThrottlePercentage > *e.ThrottlePercentage:
		e.ThrottlePercentage = from.ThrottlePercentage
		e.PeriodSeconds = from.PeriodSeconds
		e.CPUUsageCores = from.ActualCPUCores
		e.ReadyCPUs = advice.OfWhisper(p.Whisper).ReadyCPUs()
		e.PodLimit = from.PodLimit
	}
}
