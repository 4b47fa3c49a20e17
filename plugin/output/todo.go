package output

import (
	"slices"

	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
)

// isAnswered reports whether the workload's short answer has the action for a cause of delay.
func (a *Why) isAnswered(cause string) bool {
	return a.Current != nil && a.Current.HasAction() && a.Current.Explains(cause)
}

// toDoFacts returns what to do about the main cause, and about both the CPU limit and the node if both cost
// time. It refers to the short answer where that has the action, so that the two can't differ.
func (p Printer) toDoFacts(a Why) (all []fact) {
	if a.Done != "" {
		return []fact{{label: "To do", lines: []string{a.Done}}}
	}

	shown := map[string]bool{}
	for _, r := range a.Recommendations { // The best entry for each cause comes first.
		cause := a.CauseOf(r)
		isBest := !shown[cause]
		shown[cause] = true

		isMain := len(a.Causes) == 0 || cause == a.Causes[0].Name
		sharesBlame := a.HasCause(advice.ByLimit) && (cause == advice.ByLimit || cause == advice.ByNeighbour)
		showAsBest := isBest && (isMain || sharesBlame)
		isRepeated := isBest && a.isAnswered(cause)

		if !isRepeated && (showAsBest || p.isDetailed()) {
			action := summary.ActionOf(r)
			action.Reason += " " + p.describeChange(action)
			all = append(all, titledFact("To do", action))
		}
	}

	switch slices.IndexFunc(a.Causes, func(c why.Cause) bool { return a.isAnswered(c.Name) }) {
	case -1:
		return all
	case 0:
		return append([]fact{referToShortAnswer(a)}, all...)
	}
	return append(all, referToShortAnswer(a))
}

func referToShortAnswer(a Why) fact {
	answer := a.Current.ShortAnswer()
	if answer.Action == nil {
		return fact{}
	}

	title := answer.Action.Title
	if answer.First != nil {
		title = answer.First.Kind.Title()
	}
	if a.Current.IsOptional(a.Current.Main()) {
		title = summary.Offer(title)
	}

	where := "above"
	if a.beginsWithExplanation() {
		where = "below"
	}
	return fact{label: "To do", lines: []string{title + ", as described " + where + "."}}
}
