package verdict

import (
	"cmp"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

// lowLimitAlert is the only alert about a low limit that shows no harm.
const lowLimitAlert = "KernelGossipCPULimitLow"

// decideSeverity returns the highest severity that any source shows for any replica. The verdict must have its impact.
func (s state) decideSeverity(v Verdict) v1alpha1.Severity {
	if len(v.Observations) == 0 || v.Outcome == ResizedInPlace || v.Observations[0].Finding == v1alpha1.LimitTooHigh {
		return harm.Info // No limit that is in use is too low.
	}

	// Only the workload knows its budget, and the harm of the last day.
	basis := v.Observations[0].Evidence
	highest := harm.Throttling{Impact: v.Impact, ExceedsOwnBudget: HasOwnBudget(basis), OnlyAtStart: basis.StartupOnly}.Severity()
	if s.Workload.IsBatch() && !harm.IsHarm(v.Impact) { // Not every source knows the workload's kind.
		return highest
	}

	for _, o := range s.selectRated(v.Observations) {
		highest = harm.MaxSeverity(highest, severityIn(o))
	}
	return highest
}

// selectRated returns the observations that determine the severity. The best observation is the first.
func (s state) selectRated(observed []v1alpha1.Observation) []v1alpha1.Observation {
	basis := observed[0]
	rated := []v1alpha1.Observation{basis}
	for _, o := range observed[1:] {
		if o.Unverified == basis.Unverified && o.Finding != v1alpha1.LimitTooHigh && s.isCurrent(o) {
			rated = append(rated, o)
		}
	}

	// An alert has the same throttling as a measurement, but lacks the evidence that can excuse it.
	if slices.ContainsFunc(rated, s.measuresAllReplicas) {
		rated = slices.DeleteFunc(rated, func(o v1alpha1.Observation) bool { return o.Source == v1alpha1.ObservedByAlert })
	}

	for _, r := range s.Replicas { // The observation from pods can omit pods that are starting.
		if !r.Ended {
			rated = append(rated, r.Evidence...)
		}
	}

	return rated
}

func (s state) measuresAllReplicas(o v1alpha1.Observation) bool {
	allPodsReport := o.Source == v1alpha1.ObservedByPods && ptr.Deref(o.Evidence.AffectedReplicas, 0) >= s.CountRunning()
	return allPodsReport || o.Source == v1alpha1.ObservedByPrometheus
}

// severityIn returns the highest severity of the replicas in an observation. Not every source rates its replicas.
func severityIn(o v1alpha1.Observation) v1alpha1.Severity {
	rated := cmp.Or(o.Evidence.ReplicaSeverity, harm.ThrottlingOfWorkload(o.Evidence).Severity())

	isAboutHarm := o.Source == v1alpha1.ObservedByAlert && o.Alert != lowLimitAlert
	if isAboutHarm && o.Evidence.ThrottlePercentage == nil { // The alert has lost its values.
		return harm.MaxSeverity(rated, harm.Warning)
	}
	return rated
}

// HasOwnBudget reports whether the user has chosen a budget for the workload.
func HasOwnBudget(e v1alpha1.WorkloadEvidence) bool {
	differsFromDefault := e.BudgetPercentage != nil && *e.BudgetPercentage != 100*limit.Budget
	return differsFromDefault || e.UnappliedBudgetPercentage != nil
}
