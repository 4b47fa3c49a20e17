package summary

import (
	"fmt"
	"slices"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// RecommendedCores returns the recommended CPU limit, or 0.
func (s *Summary) RecommendedCores() float64 {
	if r := s.Advice(); r != nil {
		d, _ := r.Decision()
		return d.Cores()
	}
	return 0
}

// NoteChangedLimit records that the container has another CPU limit than the one that was measured. 0 means that
// the limit was removed. The recommendations stay only if they still raise the limit.
func (s *Summary) NoteChangedLimit(cores float64) {
	s.ChangedLimitCores = &cores
	s.Curve = nil

	stillRaises := cores > 0 && s.RecommendedCores() > cores && s.Problem(LimitTooHigh) == nil && !s.resolved
	if stillRaises {
		s.Recommendations = slices.DeleteFunc(slices.Clone(s.Recommendations), func(r v1alpha1.Recommendation) bool {
			return r.Action == limit.RunningLimitAction // This limit may be below the changed limit.
		})
		return
	}

	s.Recommendations = nil // The commands for the request and the autoscaler build on the recommended limit.
	s.SetTo = ""
	s.Patch = ""
	s.CheaperFixes = nil
	s.whyNoLimit = "These values were measured before the change."
}

// NoteStuckRollout records that only the pod template has the changed limit.
func (s *Summary) NoteStuckRollout() {
	status := printable.Command("kubectl", "rollout", "status", owner.NewRef(s.Namespace, s.Kind, s.Name).String(), "-n", s.Namespace)
	s.whyNoLimit = "No running pod has the new limit. To see why, run " + printable.Code(status) + "."
}

// changedHeadline says that the findings are about an earlier limit. It requires ChangedLimitCores.
func (s *Summary) changedHeadline() string {
	change := "was removed"
	if cores := *s.ChangedLimitCores; cores > 0 {
		change = "changed to " + limit.Format(cores)
	}

	measurement := "the last measurement"
	if s.LimitCores != nil {
		measurement += " at " + limit.Format(*s.LimitCores)
	}

	return fmt.Sprintf("The %s %s after %s.", s.LimitName(), change, measurement)
}

// WithholdCommands removes all commands and the patch, and gives the recommendations a warning instead.
func (s *Summary) WithholdCommands(warning string) {
	s.Patch = ""
	s.Recommendations = withoutCommands(s.Recommendations, warning)
	for i := range s.Problems {
		s.Problems[i].Recommendations = withoutCommands(s.Problems[i].Recommendations, warning)
	}
}

func withoutCommands(all []v1alpha1.Recommendation, warning string) []v1alpha1.Recommendation {
	all = slices.Clone(all)
	for i := range all {
		r := &all[i]
		if r.Command == "" {
			continue
		}

		r.Command = ""
		r.KeepRequest = nil
		r.StayGuaranteed = nil
		if r.Explanation == "" && r.Warnings == "" {
			r.Explanation = r.Reason
		}
		r.Reason += " " + warning
		r.Warn(warning)
	}
	return all
}
