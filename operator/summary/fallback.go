package summary

import (
	"cmp"
	"slices"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

// fallBackToPods takes the values about the CPU limit from a pod's finding, and returns that finding
// or nil. An active finding about a limit that is too low is the operator's complete answer.
// The fallback is for bare pods and services, for reports without an exporter's verdict, and for the
// store directory.
func (s *Summary) fallBackToPods() *v1alpha1.KernelWhisper {
	if w := s.Workload; w != nil && !s.resolved && !w.Spec.Unverified && w.Spec.Finding != v1alpha1.LimitTooHigh {
		return nil
	}

	active := slices.Concat(s.activeFindings(Throttling), s.activeFindings(Restart))
	candidates := slices.DeleteFunc(active, func(k *v1alpha1.KernelWhisper) bool {
		restartedForOtherCause := TypeOf(k) == Restart && v1alpha1.ForCPULimit(k.Status.Recommendations) == nil
		return restartedForOtherCause || !s.isOverruledBy(k)
	})
	if len(candidates) == 0 {
		return nil
	}

	best := slices.MinFunc(candidates, compareAdvice)
	measured := chooseMeasured(best, candidates)
	s.takePod(best, measured)

	s.severity = best.Spec.Severity
	for _, k := range candidates {
		if k.Spec.Unverified == best.Spec.Unverified {
			s.severity = harm.MaxSeverity(s.severity, k.Spec.Severity)
		}
	}

	return measured
}

// isOverruledBy reports whether a pod's active finding says more about the current limit than the
// workload's finding.
func (s *Summary) isOverruledBy(k *v1alpha1.KernelWhisper) bool {
	w := s.Workload
	onlyStartsSlowly := k.Spec.Evidence.Starting && !harm.IsHarm(harm.OfFinding(k))

	switch {
	case w == nil:
		return true
	case k.Spec.Unverified != w.Spec.Unverified:
		return w.Spec.Unverified // The verified finding wins.
	case !harm.IsPodAffected(k), onlyStartsSlowly:
		return false
	}

	cores := limitOf(k)
	podIsNewer := phaseBeganAt(k.Status.FindingStatus).After(phaseBeganAt(w.Status.FindingStatus))
	hasSameLimit := s.LimitCores != nil && event.SameLimit(*s.LimitCores, cores)
	if !hasSameLimit {
		// During a rollout, pods still run with an earlier limit.
		hasEarlierLimit := slices.ContainsFunc(s.Changes, func(c v1alpha1.WorkloadChange) bool {
			return event.SameLimit(c.FromCores, cores)
		})
		return s.resolved && cores > 0 && !hasEarlierLimit && podIsNewer
	}
	if w.Spec.Finding == v1alpha1.LimitTooHigh {
		return true // Never advise a lower limit while the current limit harms a pod.
	}
	if s.resolved {
		return TypeOf(k) == Restart || podIsNewer
	}

	undecided := s.SetTo == "" && w.Spec.Evidence.NeededCPULimitCores == nil && w.Spec.Evidence.NextCPULimitCores == nil
	return undecided && recommendedMillicores(k) > 0
}

// compareAdvice orders the findings of pods by how well their advice suits all replicas, best first.
func compareAdvice(a, b *v1alpha1.KernelWhisper) int {
	prefer := func(applies func(*v1alpha1.KernelWhisper) bool) int {
		switch {
		case applies(a) == applies(b):
			return 0
		case applies(a):
			return -1
		}
		return 1
	}

	isVerified := func(k *v1alpha1.KernelWhisper) bool { return !k.Spec.Unverified }
	ownsLimit := func(k *v1alpha1.KernelWhisper) bool { return k.Spec.ContainerName == advice.LimitOwner(k) }
	hasCommand := func(k *v1alpha1.KernelWhisper) bool {
		r := v1alpha1.ForCPULimit(k.Status.Recommendations)
		return r != nil && r.Command != ""
	}

	return cmp.Or(
		prefer(isVerified),
		cmp.Compare(recommendedMillicores(b), recommendedMillicores(a)),
		prefer(ownsLimit),
		prefer(hasCommand),
		harm.CompareReplicas(replicaOf(a), replicaOf(b)),
	)
}

func replicaOf(k *v1alpha1.KernelWhisper) v1alpha1.Replica {
	e := &k.Spec.Evidence
	return v1alpha1.Replica{
		Impact:             harm.OfFinding(k),
		ThrottlePercentage: e.ThrottlePercentage,
		Performance:        harm.PerformanceOfPod(e),
	}
}

// chooseMeasured returns the finding about the throttling of the pod that is worst off. If there is none,
// it returns the finding with the best advice, which is then about a restart.
func chooseMeasured(best *v1alpha1.KernelWhisper, all []*v1alpha1.KernelWhisper) *v1alpha1.KernelWhisper {
	worst := best
	for _, k := range all {
		switch {
		case TypeOf(k) == Restart, k.Spec.Unverified != best.Spec.Unverified:
		case TypeOf(worst) == Restart:
			if event.SameLimit(limitOf(k), limitOf(best)) {
				worst = k
			}
		case k.Spec.ContainerName == worst.Spec.ContainerName && harm.CompareReplicas(replicaOf(k), replicaOf(worst)) < 0:
			worst = k
		}
	}
	return worst
}

// takePod replaces the values about the CPU limit with the advice of one pod's finding, and the
// measurements of another finding or the same finding.
func (s *Summary) takePod(best, measured *v1alpha1.KernelWhisper) {
	s.resolved = false
	s.Unverified = best.Spec.Unverified
	s.Patch = ""
	s.measured = measured.Status.LastSeen
	s.Insights = PodInsights(measured)

	e := &measured.Spec.Evidence
	s.ThrottlePercentage = e.ThrottlePercentage
	s.window = e.PeriodSeconds
	s.RequestCores = cmp.Or(e.CPURequestCores, s.RequestCores)
	s.NeededLimitCores = cmp.Or(best.Spec.Evidence.RecommendedCPULimitCores, e.RecommendedCPULimitCores)
	s.Step = e.RecommendedIsStep
	s.NeedlessCores = nil
	s.UsageCores = e.ActualCPUCores

	s.LimitCores = nil
	if cores := limitOf(measured); cores > 0 {
		s.LimitCores = &cores
	}

	s.takeCurve(e)
	if peak := measured.Status.Peak; peak != nil && harm.IsCurrentCost(measured.Status.Impact) {
		s.takeWorsePeak(&v1alpha1.Replica{LimitCores: limitOf(measured), Impact: peak}, measured.Status.Impact)
	}

	s.adviceFrom = best
	s.takeAdvice(PodsThrottled, best.Status.FindingStatus)
}

// takeCurve copies a pod's predictions for other limits.
func (s *Summary) takeCurve(e *v1alpha1.Evidence) {
	s.Curve = nil
	for _, p := range e.WhatIf {
		s.Curve = append(s.Curve, v1alpha1.CurvePoint{LimitCores: p.LimitCores, ThrottlePercentage: 100 * p.ThrottleRatio})
	}
	s.Curve = v1alpha1.WithPresent(s.Curve, s.ThrottlePercentage, s.LimitCores)
}
