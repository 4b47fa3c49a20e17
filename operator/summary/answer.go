package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// Answer is the text that follows the headline. Each fact appears in only one field.
type Answer struct {
	// Impact says what harm the problem causes. It is empty if Problem says so.
	Impact string
	// MissingAlert is empty if an alert covers the impact.
	MissingAlert MissingAlert
	// Peak describes worse harm in the last day.
	Peak    string
	Problem []string
	// QuotaUse says what used the CPU time in throttled periods.
	QuotaUse string
	// Result compares the container before and after the last change of its CPU limit.
	Result []string
	// First is a fix to try before Action, or nil.
	First *cheaper.Fix
	// Action is the recommended action, or nil. The headline contains its title.
	Action *Action
	// Together are changes that Action makes necessary.
	Together []Action
	// Lower is an alternative to Action that covers only the running container, or nil.
	Lower *Action
	// Try lists fixes that may make Action unnecessary.
	Try cheaper.List
	// Also has one line for each of the other problems.
	Also []string
	// Others are the remaining recommendations.
	Others []Action
}

// Action is a recommendation as text.
type Action struct {
	Title, Reason string
	// Change says what Command changes, and what happens to the pods.
	Change   string
	Warnings []string
	Command  string
	// InCheckout reports that Command runs in a checkout of the workload's source, and has placeholders.
	InCheckout bool
	// Guaranteed is the alternative that raises the request too, or nil. It has only a reason and a command.
	Guaranteed *Action
}

// ActionOf returns the text of a recommendation.
func ActionOf(r v1alpha1.Recommendation) Action {
	a := Action{
		Title:   Title(r),
		Reason:  cmp.Or(r.Explanation, r.Reason),
		Change:  workload.Effect(r),
		Command: cmp.Or(r.Command, r.SourceCommand),
	}
	a.InCheckout = a.Command != r.Command
	if g := r.StayGuaranteed; g != nil {
		a.Guaranteed = &Action{Reason: g.Reason, Command: g.Command}
	}

	for line := range strings.Lines(r.Warnings) {
		for warning := range strings.SplitSeq(strings.TrimSpace(line), "Warning: ") { // The output has its own label.
			if warning != "" {
				a.Warnings = append(a.Warnings, capitalized(strings.TrimSpace(warning)))
			}
		}
	}

	return a
}

// Answer explains the main problem, and mentions the other problems.
func (s *Summary) Answer() Answer {
	main := s.Main()
	if main == nil {
		a := s.AnswerAboutLimit()
		a.Try = s.CheaperFixes
		return a
	}

	a := s.AnswerAboutLimit()
	if !main.ByLimit {
		aboutLimit := a
		a = main.answer()
		a.Result = aboutLimit.Result
		a.Others = append(a.Others, aboutLimit.actions()...)
	}
	if main.Unverified && a.Action != nil {
		a.Action.Warnings = append(a.Action.Warnings, Sentence(advice.Unverified))
	}

	for _, p := range s.OtherProblems() {
		a.Also = append(a.Also, s.mentionProblem(p))
		if len(p.Recommendations) > 0 {
			a.Others = append(a.Others, ActionOf(p.Recommendations[0]))
		}
	}

	return a
}

// ShortAnswer returns the parts of the answer that can change what the reader does.
func (s *Summary) ShortAnswer() Answer {
	a := s.Answer()
	if a.First != nil {
		a.Try = nil
	} else {
		a.Try = a.Try.With(cheaper.FixesForUse(s.QuotaUse)...) // Wasted CPU time can also cause the other problems.
		a.Try = a.Try[:min(len(a.Try), 1)]
	}
	if !cheaper.IsUseFromOutside(s.QuotaUse) { // Other notable results have a fix in First or Try.
		a.QuotaUse = ""
	}

	a.Also = nil
	for _, p := range s.OtherProblems() {
		if harm.IsHarm(p.Impact) || p.ByLimit {
			a.Also = append(a.Also, s.mentionProblem(p))
		}
	}

	return a
}

// answer explains a problem that the CPU limit does not cause.
func (p *Problem) answer() Answer {
	a := Answer{Problem: p.Describe()}
	if harm.IsHarm(p.Impact) {
		a.Impact = Sentence(harm.Describe(p.Impact))
	}
	for i, r := range p.Recommendations {
		if i == 0 {
			a.Action = new(ActionOf(r))
		} else {
			a.Others = append(a.Others, ActionOf(r))
		}
	}
	return a
}

// mentionProblem returns one line about a problem other than the main problem.
func (s *Summary) mentionProblem(p Problem) string {
	line := Marked(p.Unverified, Sentence(p.Description))
	if text := harm.Describe(p.Impact); text != "" && harm.Matters(p.Impact) {
		line += " " + Sentence(text)
	}
	if p.ByLimit && s.SetTo != "" {
		line += " " + s.LimitHeadline()
	}
	return line
}

// AnswerAboutLimit explains the problems that the CPU limit causes.
func (s *Summary) AnswerAboutLimit() Answer {
	a := Answer{Result: s.Result()}
	if s.OffersFinalLimit() {
		a.Action = new(ActionOf(*s.Advice()))
	}

	var worst *v1alpha1.Impact
	for _, p := range s.Problems {
		if r := s.row(); p.Type == Throttling && r.ThrottlePercentage != nil && r.CPUUsageCores != nil {
			p.Description = Sentence(p.Description) + " The CPU usage was " + limit.Format(*r.CPUUsageCores) + "."
		}
		if p.ByLimit {
			a.Problem = append(a.Problem, p.Describe()...)
			worst = harm.Worst(worst, p.Impact)
		}
	}
	if len(a.Problem) == 0 {
		return a
	}

	causes := advice.PodLimitInsights(s.PodLimit)
	switch {
	case s.whyNoLimit != "":
		causes = append(causes, s.whyNoLimit)
	case s.Advice() == nil && len(s.Insights) > 0: // The insights describe the problem, and say why no limit is recommended.
		a.Problem = nil
		causes = s.Measurements()
	}

	for _, cause := range causes {
		alreadyMentioned := slices.ContainsFunc(a.Problem, func(line string) bool { return strings.Contains(line, cause) })
		if !alreadyMentioned {
			a.Problem = append(a.Problem, Sentence(cause))
		}
	}
	if s.Problem(LimitTooHigh) == nil && !s.IsResizedInPlace() {
		a.Impact = s.describeImpact(worst)
		a.MissingAlert = s.describeMissingAlert(worst)
	}
	if s.Peak != nil {
		a.Peak = Sentence(harm.DescribePeak(s.Peak))
	}

	a.QuotaUse = cheaper.DescribeUse(s.QuotaUse)
	a.First = s.FirstFix()
	a.Try = s.CheaperFixes
	if a.First != nil {
		a.Try = a.Try[1:]
	}
	s.addLimitActions(&a)

	return a
}

// addLimitActions sorts the recommendations into the answer. The first new CPU limit is the main action.
func (s *Summary) addLimitActions(a *Answer) {
	followsMainAction := false
	for _, r := range s.Recommendations {
		if s.isDecidedByCheaperFixes(r) {
			continue
		}

		action := ActionOf(r)
		switch {
		case r.SetsCPULimit() && a.Action == nil:
			action.Reason = strings.TrimSpace(s.explainIncrease() + " " + action.Reason + s.describeNextStep(r))
			a.Action = &action
			followsMainAction = true
			if s.AdvisesOnOnePod() && s.Patch == "" && r.Command != "" {
				action.Warnings = append(action.Warnings, onePodWarning)
			}
		case r.Action == limit.RunningLimitAction:
			action.Warnings = nil // The main action has the same warnings.
			a.Lower = &action
		case r.Action == workload.ReviewAutoscaler && followsMainAction:
			// An autoscaler's target follows the change that it belongs to.
			a.Together = append(a.Together, action)
		default:
			a.Others = append(a.Others, action)
			followsMainAction = false
		}
	}

	for _, r := range s.fixesOfWorstPod() {
		a.Others = append(a.Others, ActionOf(r))
	}
}

// describeNextStep returns a sentence to append if the limit is only a step. Only a workload gets a result.
func (s *Summary) describeNextStep(r v1alpha1.Recommendation) string {
	isStep := r.LimitKind == string(limit.Step) || r.LimitKind == string(limit.Backlog)
	if !isStep || s.CgroupPath != "" {
		return ""
	}
	return " Apply it, and run show again in ten minutes."
}

// HasExclusiveCPUs reports whether a pod's finding says that the container is pinned to as many CPUs as its limit.
func (s *Summary) HasExclusiveCPUs() bool {
	return slices.ContainsFunc(s.activeFindings(Throttling), func(w *v1alpha1.KernelWhisper) bool {
		return w.Spec.Evidence.ExclusiveCPUs && !w.Spec.Unverified
	})
}

// fixesOfWorstPod returns the fixes that only the finding of the worst pod has, such as spreading the load.
func (s *Summary) fixesOfWorstPod() []v1alpha1.Recommendation {
	throttled := s.activeFindings(Throttling)
	if len(throttled) == 0 || throttled[0].Spec.Unverified || s.Problem(LimitTooHigh) != nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(throttled[0].Status.Recommendations), func(r v1alpha1.Recommendation) bool {
		setsResources := r.SetsCPULimit() || r.Action == advice.ReviewResourceRequests
		isListed := slices.ContainsFunc(s.Recommendations, func(known v1alpha1.Recommendation) bool {
			return known.Action == r.Action
		})
		return setsResources || isListed || s.isDecidedByCheaperFixes(r)
	})
}

// actions returns all actions of the answer.
func (a Answer) actions() []Action {
	var all []Action
	if a.First != nil {
		all = append(all, actionOfFix(*a.First))
	}
	if a.Action != nil {
		all = append(all, *a.Action)
	}
	all = append(all, a.Together...)
	if a.Lower != nil {
		all = append(all, *a.Lower)
	}
	for _, fix := range a.Try {
		all = append(all, actionOfFix(fix))
	}
	return append(all, a.Others...)
}

func actionOfFix(fix cheaper.Fix) Action {
	return Action{Title: fix.Kind.Title(), Reason: fix.String()}
}

// Describe returns the sentences that explain the problem.
func (p *Problem) Describe() []string {
	lines := []string{Sentence(p.Description)}
	if p.finding == nil {
		return lines
	}
	if f := advice.OfWhisper(p.finding); p.Type == Waiting && f.Waiting().Measured() {
		lines = append(lines, Sentence(f.Waiting().Sentence()))
	}
	if p.Pods > 1 {
		lines[len(lines)-1] += fmt.Sprintf(" %d pods are affected.", p.Pods)
	}
	return lines
}

// Marked labels text from a finding whose sender was not authenticated.
func Marked(unverified bool, text string) string {
	if unverified {
		return "Not verified: " + text
	}
	return text
}
