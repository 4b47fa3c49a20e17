package output

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

const timeLayout = "2006-01-02 15:04 -0700"

// Show writes the answer about one workload. Only the wide format and Markdown have the details.
func (p Printer) Show(w *source.Workload) error {
	switch {
	case p.Structured():
		return p.Data(w)
	case !p.isDetailed():
		return p.printHighlighted(highlightHeadline, p.shortAnswer(w))
	}

	var heading, patch string
	if p.Format == Markdown {
		heading = "### " + printable.Markdown(w.Ref()+" in "+w.Namespace) + "\n"
		if w.Patch != "" {
			patch = printable.CodeBlock("yaml", w.Patch)
		}
	}

	a := w.Answer()
	facts := slices.Concat(p.answerFacts(w, a), detailFacts(w, a))
	return p.printHighlighted(highlightHeadline, heading, p.paragraph(headline(w)), p.formatFacts(facts), p.block(drawPredictions(w)), patch)
}

// shortAnswer returns the headline, the impact, the problem, and one action with its warnings.
func (p Printer) shortAnswer(w *source.Workload) string {
	short := Printer{} // The answer is short in every format.
	facts := p.formatFacts(short.answerFacts(w, w.ShortAnswer()))

	return p.paragraph(headline(w)) + prefixUnlessEmpty("\n", facts)
}

// describeChange says what an action does to the pods. The default format omits an ordinary rollout.
func (p Printer) describeChange(x summary.Action) string {
	if podtemplate.IsOrdinaryRollout(x.Change) && !p.isDetailed() {
		return ""
	}
	return x.Change
}

// mentionContainer returns the headline of another container, and the problems that the headline leaves out.
func mentionContainer(w *source.Workload) string {
	var names []string
	for _, p := range w.OtherProblems() {
		names = append(names, p.Type.Noun())
	}
	return headline(w) + summary.Sentence(prefixUnlessEmpty(" It also has findings about ", strings.Join(names, ", ")))
}

// headline returns the first line of the answer. A finding's recommendation takes precedence over a measurement
// with cAdvisor's counters.
func headline(w *source.Workload) string {
	if w.WithoutFinding && w.LimitCores == nil {
		return "Container " + w.Container + " has no CPU limit."
	}
	if w.WithoutFinding && len(w.Alerts) > 0 {
		return w.Ref() + " has a finding from " + printable.Examples(w.Alerts) + ", but no recommended CPU limit."
	}
	if w.WithoutFinding {
		return "kernel-gossip has no finding about the throttling of " + w.Ref() + "."
	}
	if w.Survey != nil && !w.HasAction() {
		return markIfUnverified(w, surveyHeadline(w))
	}
	return markIfUnverified(w, w.Headline())
}

// answerFacts returns the labeled lines that follow the headline.
func (p Printer) answerFacts(w *source.Workload, a summary.Answer) []fact {
	all := []fact{
		impactFact(a),
		{label: "Nodes", lines: []string{w.Nodes}},
		{label: "Problem", lines: a.Problem},
		{label: "Default", lines: []string{describeDefault(w)}},
		quotaFact(a.QuotaUse),
		{label: "Result", lines: a.Result},
	}
	if c := w.RequestChange; c != nil {
		all = append(all, fact{label: "Request", lines: []string{c.Sentences()}})
	}

	all = append(all, firstFact(a.First))
	all = append(all, p.actionFacts(a, w.JointCommand)...)
	if w.Survey == nil { // Otherwise, the fixes belong below the estimate; see surveyFacts.
		all = append(all, tryFact(a.Try))
	}

	if missing := a.MissingAlert; missing.Command != "" {
		all = append(all, fact{label: "Alert", lines: []string{missing.Text}, command: missing.Command})
	}
	if text, command := w.OfferNarrowing(); text != "" {
		all = append(all, fact{label: "Alert", lines: []string{text}, command: command})
	}
	all = append(all, fact{label: "Mistake", lines: w.Sensitivity.Mistakes})

	all = append(all, fact{label: "Also", lines: slices.Concat(a.Also, w.OtherFindings)})
	all = append(all, limitFacts(w, a)...)
	if r := w.KeepResize; r != nil {
		all = append(all, titledFact("Keep", summary.ActionOf(*r)))
	}

	return append(all, p.otherContainersFact(w), fact{label: "Missing", lines: []string{w.Coverage}})
}

// impactFact includes a missing alert, unless that alert has a command. The command for the limit must be the first.
func impactFact(a summary.Answer) fact {
	text := a.Impact
	if a.MissingAlert.Command == "" {
		text += prefixUnlessEmpty(" ", a.MissingAlert.Text)
	}
	return fact{label: "Impact", lines: []string{text, a.Peak}}
}

// describeDefault says where a CPU limit that is too low comes from, if the manifest has none.
func describeDefault(w *source.Workload) string {
	hasEstimate := w.Survey != nil && w.HasEstimate()
	if w.DefaultOf == "" || (w.Finding == "" && !hasEstimate) {
		return ""
	}
	return "The manifest has no CPU limit, so the limit is the default of " + w.DefaultOf + "."
}

// actionFacts returns the recommended action, the changes that it makes necessary, and its alternatives.
// A joint command, which may be nil, replaces the action's command.
func (p Printer) actionFacts(a summary.Answer, joint *source.JointCommand) (all []fact) {
	if action := a.Action; action != nil {
		change := p.describeChange(*action)
		command := action.Command
		if joint != nil {
			change += " The command also sets the recommended limit of " + strings.Join(joint.Containers, " and ") + "."
			command = joint.Command
		}

		runLabel := "Run"
		if a.First != nil {
			runLabel = "Or run"
		}

		all = []fact{
			{label: "Note", lines: []string{action.Reason}},
			{label: "Change", lines: []string{change}},
			{label: "Warning", lines: action.Warnings},
			{label: runLabel, lines: checkoutHint(*action), command: command},
		}
	}

	for _, action := range a.Together {
		all = append(all, titledFact("Then", action))
	}
	if action := a.Action; action != nil && action.Guaranteed != nil {
		all = append(all, fact{label: "Instead", lines: []string{action.Guaranteed.Reason}, command: action.Guaranteed.Command})
	}
	if action := a.Lower; action != nil {
		all = append(all, fact{label: "Lower", lines: []string{action.Reason}, command: action.Command})
	}

	return all
}

// limitFacts returns what is known about the CPU limit and is not in the headline.
func limitFacts(w *source.Workload, a summary.Answer) []fact {
	switch {
	case w.Survey != nil:
		return estimatedLimitFacts(w, a)
	case w.DescribesLimit():
		return measuredLimitFacts(w)
	default:
		return unmeasuredLimitFacts(w)
	}
}

// estimatedLimitFacts describes the estimate from cAdvisor's counters. If a finding already has an
// action, the estimate gets no second command.
func estimatedLimitFacts(w *source.Workload, a summary.Answer) []fact {
	if !w.HasAction() {
		return surveyFacts(w, a.Try)
	}

	return []fact{{label: "Limit", lines: []string{surveyHeadline(w), prefixUnlessEmpty("Limit to try: ", limitToTry(w))}}}
}

// measuredLimitFacts describes a measured limit, unless a finding or the headline already does.
func measuredLimitFacts(w *source.Workload) []fact {
	text := w.LimitHeadline()
	if w.Finding != "" || text == w.Headline() {
		return nil
	}

	return []fact{{label: "Limit", lines: []string{text}}}
}

// unmeasuredLimitFacts says how to measure the throttling, unless the user already has an action to take.
func unmeasuredLimitFacts(w *source.Workload) []fact {
	canMeasure := w.LimitCores != nil && !w.KubeletsDenied
	if !canMeasure || w.HasAction() {
		return nil
	}

	return []fact{{label: "Measure", lines: []string{"To check for new or mild throttling, run:"}, command: commandFor("show", w) + " --from kubelets"}}
}

// otherContainersFact mentions the first few of the workload's other containers, and counts the rest.
func (p Printer) otherContainersFact(w *source.Workload) fact {
	var others []string
	for _, other := range w.OtherContainers {
		isNews := other.Main() != nil || other.Survey != nil || len(other.Changes) > 0
		if isNews || p.isDetailed() {
			others = append(others, mentionContainer(other))
		}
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

// firstFact shows the fix to try before a higher limit. fix may be nil.
func firstFact(fix *cheaper.Fix) fact {
	if fix == nil {
		return fact{}
	}
	return fact{label: cheaper.FirstLabel, lines: []string{fix.String()}}
}

// tryFact lists the fixes that may cost less than a higher limit.
func tryFact(fixes cheaper.List) fact {
	f := fact{label: "Or try"}
	for _, fix := range fixes {
		f.lines = append(f.lines, fix.String())
	}
	return f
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
		all = append(all, fact{label: "Manifest", command: commandFor("patch", w)})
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
