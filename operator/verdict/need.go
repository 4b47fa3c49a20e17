package verdict

import (
	"slices"

	"k8s.io/utils/ptr"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// need is a limit that one source asks for.
type need struct {
	cores  float64
	isStep bool
}

func needIn(o v1alpha1.Observation) need {
	d, known := NeededLimit(o.Finding, o.Evidence)
	return need{d.Cores(), known && d.Kind != limit.Enough}
}

// chooseLimit is the only function that chooses a workload's limit. It returns the observation with the highest need of
// the running pods, the peaks of the last day, and the week. Unlike its harm, the need of a peak outlasts a raise that
// does not cover it.
func (s state) chooseLimit(o v1alpha1.Observation) v1alpha1.Observation {
	if o.Finding == v1alpha1.LimitTooHigh {
		return o
	}

	own := needIn(o)
	if s.live != nil {
		own = s.steadyEstimate(own)
	}

	highest := s.replaceStep(own)
	for _, p := range harm.PrunePeaks(s.peaks, s.current) {
		n := s.replaceStep(need{p.NeededCPULimitCores, p.RecommendedIsStep})
		isAboutEarlierProblem := s.live != nil && s.limitCovers(n)
		if n.cores > highest.cores && !isAboutEarlierProblem {
			highest = n
			o.Evidence.StartupOnly = false
		}
	}

	if s.weekNeedsMore() {
		if n := s.replaceStep(needIn(*s.ofWeek)); n.cores >= highest.cores {
			highest = need{n.cores, n.isStep || (n.cores == highest.cores && highest.isStep)}
			s.takeWeeksNeed(&o)
		}
	}

	if highest != needIn(o) {
		setNeed(&o, highest)
	}
	if s.live == nil {
		s.keepStoredKind(&o)
	}
	return o
}

// limitCovers reports whether the current limit is at least a need.
func (s state) limitCovers(n need) bool {
	const isActive = true
	return s.limit != nil && *s.limit > 0 && !limit.TooLow(*s.limit, n.cores, isActive)
}

// steadyEstimate keeps the limit from changing with every report, because users may be acting on it. The results of
// estimates and of a crash loop's short runs vary, so they count only if they are much higher.
func (s state) steadyEstimate(n need) need {
	if !s.wasActive() {
		return n
	}

	shown := harm.CurrentRow(s.Previous)
	isComparable := shown.NeededCPULimitCores > 0 && event.SameLimit(shown.LimitCores, s.current.LimitCores)
	inCrashLoop := s.current.Restarts != nil && shown.Restarts != nil
	if !isComparable || (!isEstimate(*s.live) && !inCrashLoop) || n.cores > limit.NewEstimateFactor*shown.NeededCPULimitCores {
		return n
	}
	return need{shown.NeededCPULimitCores, shown.RecommendedIsStep}
}

// isEstimate reports whether a limit comes from a restart or from totals, and not from single CPU periods.
// The step of a saturated container is no estimate, because saturation refutes any lower need.
func isEstimate(o v1alpha1.Observation) bool {
	return o.Confidence == advice.Low && o.Evidence.RecommendedIsStep && o.Finding != v1alpha1.LimitUntold
}

// replaceStep returns the limit that has since proved to be enough under as much load, or else the step itself.
// An estimate counts as a step once it has a final limit.
func (s state) replaceStep(n need) need {
	if s.Previous == nil || (!n.isStep && !wasReplaced(s.Previous.Status.Changes, n.cores)) {
		return n
	}

	loaded := slices.Clone(s.peaks)
	if s.current != nil {
		loaded = append(loaded, *s.current)
	}
	proven := provenLimit(s.Previous.Status.Changes, HighestLoad(loaded), s.Now)

	isRefuted := slices.ContainsFunc(loaded, func(r v1alpha1.Replica) bool { return !limit.TooLow(r.LimitCores, proven, true) })
	isRefuted = isRefuted || (s.week != nil && !limit.TooLow(s.week.CostlyCores, proven, true))
	if proven == 0 || isRefuted || (proven > n.cores && !event.SameLimit(proven, n.cores)) {
		return n
	}
	return need{cores: proven}
}

func (s state) takeWeeksNeed(o *v1alpha1.Observation) {
	week := *s.ofWeek

	// The week's need after the start can be that of calm replicas, while a busy replica is too young to have one.
	isThrottledAfterStart := s.live != nil && !o.Evidence.StartupOnly && o.Evidence.Restarts == nil
	if isThrottledAfterStart && s.limitCovers(need{cores: ptr.Deref(week.Evidence.RunningCPULimitCores, 0)}) {
		week.Evidence.RunningCPULimitCores = nil
	}

	o.Source = week.Source
	o.Reporter = week.Reporter
	o.Confidence = ""
	o.Evidence.StartupOnly = o.Evidence.StartupOnly && week.Evidence.StartupOnly
	o.Evidence.StartupCPULimitCores = week.Evidence.StartupCPULimitCores
	o.Evidence.RunningCPULimitCores = week.Evidence.RunningCPULimitCores
}

func setNeed(o *v1alpha1.Observation, n need) {
	e := &o.Evidence
	e.RecommendedIsStep = n.isStep
	e.NeededCPULimitCores = nil
	e.NextCPULimitCores = nil

	switch {
	case n.cores == 0:
	case n.isStep && o.Finding == v1alpha1.LimitUntold:
		e.NextCPULimitCores = &n.cores
	default:
		o.Finding = v1alpha1.LimitTooLow
		e.NeededCPULimitCores = &n.cores
	}

	if n.isStep {
		o.Confidence = advice.Low
	}
}

// keepStoredKind keeps what the pods have said about an unchanged limit, because peaks and the week know only steps.
func (s state) keepStoredKind(o *v1alpha1.Observation) {
	if !s.wasActive() {
		return
	}

	spec := s.Previous.Spec
	stored := needIn(v1alpha1.Observation{Finding: spec.Finding, Evidence: spec.Evidence})
	isRecalled := o.Source == v1alpha1.ObservedByPrometheus && s.week.ReadAt.IsZero()
	if n := needIn(*o); stored.cores != n.cores || (stored.isStep != n.isStep && !isRecalled) {
		return
	}

	o.Finding = spec.Finding
	o.Evidence.NeededCPULimitCores = spec.Evidence.NeededCPULimitCores
	o.Evidence.NextCPULimitCores = spec.Evidence.NextCPULimitCores
	o.Evidence.RecommendedIsStep = spec.Evidence.RecommendedIsStep
	if r := v1alpha1.ForCPULimit(s.Previous.Status.Recommendations); r != nil && (o.Source == v1alpha1.ObservedByPods || isRecalled) {
		o.Confidence = r.Confidence
	}
}
