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
	case !p.detailed():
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
	return p.print(heading, p.paragraph(headline(w)), p.facts(slices.Concat(answerFacts(w, a), details(w, a))), p.block(chart(w)), patch)
}

// shortAnswer returns the headline, the impact, the problem, and one action with its warnings. If
// that text is too long, shortAnswer drops the least important parts.
func (p Printer) shortAnswer(w *source.Workload) string {
	a := answerOf(w)
	text := func(p Printer) string {
		facts := answerFacts(w, a)
		if w.Main() != nil {
			facts = append(facts, fact{label: "Details", command: Command("show", w) + " -o wide"})
		}
		return strings.TrimSuffix(p.paragraph(headline(w))+"\n"+p.facts(facts), "\n")
	}
	action, measure := cmp.Or(a.Action, &summary.Action{}), p
	if p.Width > 0 {
		measure.Width = max(p.Width, standardWidth)
	}
	for _, shorten := range []func(){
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
	} {
		if strings.Count(text(measure), "\n") >= maxLines {
			shorten()
		}
	}
	return strings.TrimSuffix(text(p), "\n") + "\n"
}

// answerOf prefers the command that changes several containers in one rollout.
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
	return headline(w) + summary.Sentence(prefixed(" It also has findings about ", otherProblems(w)[0]))
}

// otherProblems only names the problems that have nothing to do with the main problem.
func otherProblems(w *source.Workload) []string {
	var names []string
	for _, p := range w.OtherProblems() {
		names = append(names, p.Type.Noun())
	}
	return []string{strings.Join(names, ", ")}
}

func headline(w *source.Workload) string {
	if w.Survey != nil && !w.HasAction() {
		return marked(w, surveyHeadline(w))
	}
	return marked(w, w.Headline())
}

func answerFacts(w *source.Workload, a summary.Answer) []fact {
	all := []fact{{label: "Impact", lines: []string{a.Impact}}, {label: "Problem", lines: a.Problem}, quotaFact(a.QuotaUse), {label: "Result", lines: a.Result}}
	if c := w.RequestChange; c != nil {
		all = append(all, fact{label: "Request", lines: []string{c.Sentences()}})
	}
	if x := a.Action; x != nil {
		all = append(all, fact{label: "Reason", lines: []string{x.Reason}}, fact{label: "Change", lines: []string{x.Change}},
			fact{label: "Warning", lines: x.Warnings}, fact{"Run", placeOf(*x), x.Command})
	}
	for _, x := range a.Together {
		all = append(all, titled("Then", x))
	}
	if x := a.Cheaper; x != nil {
		all = append(all, fact{"Cheaper", []string{x.Reason}, x.Command})
	}
	if w.Survey == nil {
		all = append(all, tryFact(a.Try))
	}
	all = append(all, fact{label: "Also", lines: slices.Concat(a.Also, w.OtherFindings)})
	switch {
	case w.Survey == nil:
		if text := w.LimitHeadline(); w.Finding == "" && w.DescribesLimit() && text != w.Headline() {
			all = append(all, fact{label: "Limit", lines: []string{text}})
		}
	case w.HasAction():
		all = append(all, fact{label: "Limit", lines: []string{surveyHeadline(w), prefixed("Limit to try: ", limitToTry(w))}})
	default:
		all = append(all, surveyFacts(w, a.Try)...)
	}
	var others []string
	for _, other := range w.OtherContainers {
		others = append(others, mentionContainer(other))
	}
	if n := len(others) - printable.MaxExamples; n > 0 {
		others = append(others[:printable.MaxExamples], "For "+printable.Count(n, "more container")+", add --container.")
	}
	return append(all, fact{label: "Others", lines: others})
}

func prefixed(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}

// titled returns an action whose title is not in the headline.
func titled(label string, x summary.Action) fact {
	lines := []string{x.Title + ". " + x.Reason}
	for _, warning := range x.Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	return fact{label, append(lines, placeOf(x)...), x.Command}
}

// placeOf says where to run a command that does not work everywhere.
func placeOf(x summary.Action) []string {
	if !x.InCheckout {
		return nil
	}
	return []string{"In a checkout of the source, with the words in upper case replaced:"}
}

// details returns what a short answer omits.
func details(w *source.Workload, a summary.Answer) []fact {
	measured := slices.DeleteFunc(slices.Concat(w.Measurements(), w.Whispers), func(line string) bool {
		return slices.Contains(a.Problem, summary.Sentence(line))
	})
	all := []fact{{label: "Measured", lines: measured}}
	if len(w.Restarts) > 1 {
		all = append(all, fact{label: "Restarts", lines: w.Restarts})
	}
	if w.Since != nil {
		all = append(all, fact{label: "Since", lines: []string{w.Since.Local().Format(timeLayout) + " (" + age(w.Since) + ")" + prefixed(", ", w.Trend)}})
	}
	if w.Updated != nil {
		all = append(all, fact{label: "Updated", lines: []string{age(w.Updated) + " ago"}})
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
		all = append(all, titled("Consider", x))
	}
	if w.Patch != "" {
		all = append(all, fact{label: "Manifest", command: Command("patch", w)})
	}
	return all
}

// chart draws the throttling that is predicted for other limits. It returns "" if there is no prediction.
func chart(w *source.Workload) string {
	var b strings.Builder
	for i, p := range w.Predictions() {
		if i == 0 {
			fmt.Fprintf(&b, "%8s  THROTTLED\n", "LIMIT")
		}
		line := fmt.Sprintf("%8s  %5s  %s", cores(&p.LimitCores), percent(&p.ThrottlePercentage), strings.Repeat("█", int(math.Ceil(p.ThrottlePercentage/5))))
		if w.LimitCores != nil && p.LimitCores == *w.LimitCores {
			line += "  now"
		} else if cores(&p.LimitCores) == w.SetTo {
			line += "  recommended"
		}
		b.WriteString(strings.TrimRight(line, " ") + "\n")
	}
	return b.String()
}
