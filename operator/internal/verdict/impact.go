package verdict

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// decideImpact returns the worst type of harm that any source shows at the current limit. If several sources
// show that type, the value of Prometheus applies, because the alerts have the same value.
func (s state) decideImpact(v Verdict) *v1alpha1.Impact {
	switch {
	case !v.Outcome.IsActive():
		return nil
	case v.Outcome == ResizedInPlace:
		return impact.None()
	}

	basis := v.Observations[0]
	// Start with the impact that the finding has without any evidence.
	worst := impact.OfWorkload(s.Workload, basis.Finding, v1alpha1.WorkloadEvidence{}, nil)
	// An alert comes last, because it states the highest delay of the last half hour.
	for _, source := range []v1alpha1.Observer{v1alpha1.ObservedByPrometheus, v1alpha1.ObservedByPods, v1alpha1.ObservedByAlert} {
		for _, o := range v.Observations {
			if o.Source != source || o.Unverified != basis.Unverified || !s.isCurrent(o) {
				continue
			}
			found := s.impactOf(o)
			// For the same type of harm, the value of the earlier source stays.
			if found.Type != worst.Type || !impact.IsHarm(worst) {
				worst = impact.Worst(worst, found)
			}
		}
	}

	return worst
}

// impactOf returns the impact that an observation shows. Passing the last impact lowers the thresholds while
// harm lasts. That applies only to pods, as in the exporter. The poller reports again only if the result of the
// rules changes, so a delay below their threshold would stay for an hour.
func (s state) impactOf(o v1alpha1.Observation) *v1alpha1.Impact {
	var last *v1alpha1.Impact
	if s.Previous != nil && o.Source == v1alpha1.ObservedByPods {
		last = s.Previous.Status.Impact
	}
	return impact.OfWorkload(s.Workload, o.Finding, o.Evidence, last)
}

// isCurrent reports whether an observation describes how the workload runs now. The evidence of restarts
// counts until it expires, because the replacement of a pod only interrupts a crash loop.
func (s state) isCurrent(o v1alpha1.Observation) bool {
	if o.EndsAt != nil && o.Evidence.Restarts == nil {
		return false
	}

	measuredLimit := o.Evidence.CPULimitCores
	if measuredLimit == nil || s.limit == nil {
		return true
	}
	isMeasuredLimit := func(cores float64) bool { return event.SameLimit(cores, *measuredLimit) }

	return isMeasuredLimit(*s.limit) || slices.ContainsFunc(s.Cluster.PodCores, isMeasuredLimit)
}

// harmIn returns the impact that an observation shows for any kind of workload.
func harmIn(o v1alpha1.Observation) *v1alpha1.Impact {
	return impact.OfWorkload(owner.Ref{}, o.Finding, o.Evidence, nil)
}
