package output

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/source"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

const (
	// maxLines is the length of a short answer. The problem, the commands and the warnings are never cut.
	maxLines = 20
	// standardWidth is the narrowest terminal for which a short answer is shortened to maxLines.
	standardWidth = 80

	timeLayout = "2006-01-02 15:04 -0700"
)

// Show writes the answer about one workload. Only the wide format and Markdown have the details.
func (p Printer) Show(w *source.Workload) error {
	switch {
	case p.Structured():
		return p.Data(w)
	case !p.isDetailed():
		return p.print(p.shortAnswer(w))
	}

	var heading, patch string
	if p.Format == Markdown {
		heading = "### " + printable.Markdown(w.Ref()+" in "+w.Namespace) + "\n"
		if w.Patch != "" {
			patch = printable.CodeBlock("yaml", w.Patch)
		}
	}

	a := answerOf(w)
	facts := slices.Concat(answerFacts(w, a), detailFacts(w, a))
	return p.print(heading, p.paragraph(headline(w)), p.formatFacts(facts), p.block(drawPredictions(w)), patch)
}

// shortAnswer returns the headline, the impact, the problem, and one action with its warnings. If
// that text is too long, shortAnswer drops the least important parts.
func (p Printer) shortAnswer(w *source.Workload) string {
	a := answerOf(w)
	render := func(p Printer) string {
		facts := answerFacts(w, a)
		if w.Main() != nil {
			facts = append(facts, fact{label: "Details", command: Command("show", w) + " -o wide"})
		}
		return strings.TrimSuffix(p.paragraph(headline(w))+"\n"+p.formatFacts(facts), "\n")
	}

	// A narrow terminal gets the same content as a terminal of the standard width.
	standard := p
	if p.Width > 0 {
		standard.Width = max(p.Width, standardWidth)
	}

	// The cuts change a and w, which render reads. The first cut removes the least important part.
	action := cmp.Or(a.Action, &summary.Action{})
	cuts := []func(){
		func() { a.Also = otherProblems(w) },
		func() { action.Reason = action.Brief },
		func() { w = shortenSurvey(w) },
		func() { a.Try = shortenFixes(a.Try, 1) },
		func() { a.Result = []string{strings.Join(a.Result, " ")} },
		func() {
			if !impact.IsHarm(w.Impact) {
				a.Impact = ""
			}
		},
		func() {
			for i := range a.Together {
				a.Together[i].Reason = ""
			}
		},
		func() { a.Problem = a.Problem[:min(len(a.Problem), 1)] },
		func() { action.Change = "" },
		func() { a.Try = shortenFixes(a.Try, 0) },
		func() { a.QuotaUse = "" },
		func() { a.Try = nil },
		func() { a.Result = nil },
	}

	for _, cut := range cuts {
		if strings.Count(render(standard), "\n") >= maxLines {
			cut()
		}
	}

	return strings.TrimSuffix(render(p), "\n") + "\n"
}

// answerOf returns the workload's answer. If one command can change several containers in one rollout, that
// command replaces the action's command. A workload with such a command always has an action.
func answerOf(w *source.Workload) summary.Answer {
	a := w.Answer()
	if joint := w.JointCommand; joint != nil {
		a.Action.Command = joint.Command
		a.Action.Change += " The command also sets the recommended limit of " + strings.Join(joint.Containers, " and ") + "."
	}
	return a
}

// mentionContainer returns the headline of another container, and the problems that the headline leaves out.
func mentionContainer(w *source.Workload) string {
	return headline(w) + summary.Sentence(prefixUnlessEmpty(" It also has findings about ", otherProblems(w)[0]))
}

// otherProblems returns exactly one line, which lists the problems that the main action does not solve. The line
// is empty if there are none.
func otherProblems(w *source.Workload) []string {
	var names []string
	for _, p := range w.OtherProblems() {
		names = append(names, p.Type.Noun())
	}
	return []string{strings.Join(names, ", ")}
}

// headline returns the first line of the answer. A finding's recommendation takes precedence over a measurement
// with cAdvisor's counters.
func headline(w *source.Workload) string {
	if w.Survey != nil && !w.HasAction() {
		return markIfUnverified(w, surveyHeadline(w))
	}
	return markIfUnverified(w, w.Headline())
}

// answerFacts returns the labeled lines that follow the headline.
func answerFacts(w *source.Workload, a summary.Answer) []fact {
	all := []fact{
		{label: "Impact", lines: []string{a.Impact}},
		{label: "Problem", lines: a.Problem},
		quotaFact(a.QuotaUse),
		{label: "Result", lines: a.Result},
	}
	if c := w.RequestChange; c != nil {
		all = append(all, fact{label: "Request", lines: []string{c.Sentences()}})
	}

	all = append(all, actionFacts(a)...)
	if w.Survey == nil { // Otherwise, the fixes belong below the estimate; see surveyFacts.
		all = append(all, tryFact(a.Try))
	}

	all = append(all, fact{label: "Also", lines: slices.Concat(a.Also, w.OtherFindings)})
	all = append(all, limitFacts(w, a)...)

	return append(all, otherContainersFact(w))
}

// actionFacts returns the recommended action, the changes that it makes necessary, and its cheaper alternative.
func actionFacts(a summary.Answer) (all []fact) {
	if action := a.Action; action != nil {
		all = []fact{
			{label: "Reason", lines: []string{action.Reason}},
			{label: "Change", lines: []string{action.Change}},
			{label: "Warning", lines: action.Warnings},
			{label: "Run", lines: checkoutHint(*action), command: action.Command},
		}
	}

	for _, action := range a.Together {
		all = append(all, titledFact("Then", action))
	}
	if action := a.Cheaper; action != nil {
		all = append(all, fact{label: "Cheaper", lines: []string{action.Reason}, command: action.Command})
	}

	return all
}

// limitFacts returns what is known about the CPU limit and is not in the headline.
func limitFacts(w *source.Workload, a summary.Answer) []fact {
	if w.Survey == nil {
		text := w.LimitHeadline()
		measuredWithoutFinding := w.Finding == "" && w.DescribesLimit()
		if measuredWithoutFinding && text != w.Headline() {
			return []fact{{label: "Limit", lines: []string{text}}}
		}
		return nil
	}

	if w.HasAction() {
		return []fact{{label: "Limit", lines: []string{surveyHeadline(w), prefixUnlessEmpty("Limit to try: ", limitToTry(w))}}}
	}
	return surveyFacts(w, a.Try)
}

// otherContainersFact mentions the first few of the workload's other containers, and counts the rest.
func otherContainersFact(w *source.Workload) fact {
	var others []string
	for _, other := range w.OtherContainers {
		others = append(others, mentionContainer(other))
	}
	if n := len(others) - printable.MaxExamples; n > 0 {
		others = append(others[:printable.MaxExamples], "For "+printable.Count(n, "more container")+", add --container.")
	}
	return fact{label: "Others", lines: others}
}

func prefixUnlessEmpty(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

// titledFact formats an action with its title, reason, warnings and command.
func titledFact(label string, x summary.Action) fact {
	lines := []string{x.Title + ". " + x.Reason}
	for _, warning := range x.Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	return fact{label: label, lines: append(lines, checkoutHint(x)...), command: x.Command}
}

// checkoutHint returns the line that introduces a command for a source checkout, or nil for other commands.
func checkoutHint(x summary.Action) []string {
	if !x.InCheckout {
		return nil
	}
	return []string{"In a checkout of the source, with the words in upper case replaced:"}
}

// detailFacts returns what a short answer omits.
func detailFacts(w *source.Workload, a summary.Answer) []fact {
	measured := slices.DeleteFunc(slices.Concat(w.Measurements(), w.Whispers), func(line string) bool {
		return slices.Contains(a.Problem, summary.Sentence(line))
	})
	all := []fact{{label: "Measured", lines: measured}}
	if len(w.Restarts) > 1 {
		all = append(all, fact{label: "Restarts", lines: w.Restarts})
	}
	if w.Since != nil {
		since := w.Since.Local().Format(timeLayout) + " (" + formatAge(w.Since) + ")" + prefixUnlessEmpty(", ", w.Trend)
		all = append(all, fact{label: "Since", lines: []string{since}})
	}
	if w.Updated != nil {
		all = append(all, fact{label: "Updated", lines: []string{formatAge(w.Updated) + " ago"}})
	}
	if r := w.Advice(); r != nil {
		all = append(all, fact{label: "Neighbors", lines: []string{w.Neighbours}}, fact{label: "Confidence", lines: []string{string(r.Confidence)}})
	}

	var changes []string
	for _, c := range w.Changes {
		changes = append(changes, c.ObservedAt.Local().Format(timeLayout+": ")+workload.Summary(c))
	}
	all = append(all, fact{label: "Changes", lines: changes})

	for _, x := range a.Others {
		all = append(all, titledFact("Consider", x))
	}
	if w.Patch != "" {
		all = append(all, fact{label: "Manifest", command: Command("patch", w)})
	}

	return all
}

// drawPredictions draws the throttling that is predicted for other limits. It returns "" if there is no prediction.
func drawPredictions(w *source.Workload) string {
	var b strings.Builder
	for i, p := range w.Predictions() {
		if i == 0 {
			fmt.Fprintf(&b, "%8s  THROTTLED\n", "LIMIT")
		}

		const percentPerBlock = 5
		bar := strings.Repeat("█", int(math.Ceil(p.ThrottlePercentage/percentPerBlock)))
		line := fmt.Sprintf("%8s  %5s  %s", formatCores(&p.LimitCores), formatPercent(&p.ThrottlePercentage), bar)
		if w.LimitCores != nil && p.LimitCores == *w.LimitCores {
			line += "  now"
		} else if formatCores(&p.LimitCores) == w.SetTo {
			line += "  recommended"
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}
