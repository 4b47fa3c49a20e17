package summary

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/change"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

const onePodWarning = "The command changes only one pod, until that pod is replaced. Set the limit in the pod template too."

// AdvisesOnOnePod reports whether the recommended limit comes from a pod whose workload has a template to change.
func (s *Summary) AdvisesOnOnePod() bool {
	hasTemplate := change.Workload{Kind: owner.CanonicalKind(s.Kind)}.Patchable()
	return hasTemplate && s.Finding == PodsThrottled && s.SetTo != "" && !s.Unverified
}

// AdviseOnTemplate turns a pod's recommended limit into the recommendations that the workload's finding would
// have. It requires [Summary.AdvisesOnOnePod].
func (s *Summary) AdviseOnTemplate(t workload.Template, now time.Time) {
	t.ExclusiveCPUs = s.HasExclusiveCPUs()
	id := workload.ID{Namespace: s.Namespace, Kind: s.Kind, Name: s.Name, Container: s.Container}
	w := workload.Advise(id, s.observePod(), t, now)

	s.ReplaceAdvice(w.Status)

	known := cheaper.Evidence{Limit: ptr.Deref(s.LimitCores, 0), RequestWithoutLimit: ptr.Deref(w.Status.RequestWithoutLimitCores, 0)}
	s.AddCheaperFix(known.Fixes()...)
}

func (s *Summary) observePod() v1alpha1.Observation {
	d, _ := s.Advice().Decision()
	r := v1alpha1.Observation{
		Source:     v1alpha1.ObservedByPods,
		Finding:    v1alpha1.LimitTooLow,
		Confidence: s.Advice().Confidence,
		Evidence: v1alpha1.WorkloadEvidence{
			CPULimitCores:       s.LimitCores,
			CPUUsageCores:       s.UsageCores,
			NeededCPULimitCores: new(d.Cores()),
			RecommendedIsStep:   d.Kind == limit.Step,
			BudgetPercentage:    new(100 * limit.Budget),
			PodLimit:            s.PodLimit,
		},
	}
	if pod := s.adviceFrom; pod != nil {
		r.Evidence.StartupOnly = pod.Spec.Evidence.Starting
		r.Evidence.StartupCPULimitCores = pod.Spec.Evidence.StartupCPULimitCores
		r.Evidence.RunningCPULimitCores = pod.Spec.Evidence.RunningCPULimitCores
	}
	if d.Kind == limit.Backlog {
		r.Finding = v1alpha1.LimitUntold
		r.Evidence.NextCPULimitCores = new(d.Cores())
	}

	return r
}

// ReplaceAdvice replaces the advice about the CPU limit with the advice in a status.
func (s *Summary) ReplaceAdvice(st v1alpha1.WorkloadWhisperStatus) {
	s.Recommendations = st.Recommendations
	s.SetTo = ptr.Deref(s.Advice(), v1alpha1.Recommendation{}).SuggestedValue
	s.Patch = st.Patch
	s.whyNoLimit = st.Withheld
}

// AdvisedPod returns the finding of the pod that the recommended limit comes from, or nil.
func (s *Summary) AdvisedPod() *v1alpha1.KernelWhisper { return s.adviceFrom }

// WorstPod returns the finding that the problem's recommendations come from, or nil.
func (p *Problem) WorstPod() *v1alpha1.KernelWhisper { return p.finding }
