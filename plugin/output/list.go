package output

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// maxListWidth is the width above which the list omits the columns PODS and SINCE, if the output is not a terminal.
const maxListWidth = 120

// List is the result of listing the findings.
type List struct {
	// Selector is the label selector of the findings, and may be empty.
	Selector  string
	Workloads []*source.Workload
	// Where is " in namespace NAME", or "" for all namespaces.
	Where string
	// Cost adds the columns about unused CPU requests.
	Cost bool
	// Coverage is the line about what the findings leave out, or "".
	Coverage string
}

// List writes a table of workloads, what the table leaves out, and what to do next.
func (p Printer) List(l List) error {
	if p.Structured() {
		return p.Data(l.Workloads)
	}
	rows := slices.DeleteFunc(slices.Clone(l.Workloads), func(w *source.Workload) bool { return w.Main() == nil && !w.OffersFinalLimit() })
	table := p.formatTable(p.listColumns(rows, l), rows)
	if p.Format == Markdown {
		return p.print(table, p.paragraph(l.Coverage))
	}

	conclusion := p.conclusion(l)
	highlight := func(text string) string { return highlightHarm(text, rows) }

	return p.printHighlighted(highlight, p.fitTable(table, conclusion), conclusion)
}

func (p Printer) listColumns(rows []*source.Workload, l List) []column {
	mainProblem := func(w *source.Workload) summary.Problem { return ptr.Deref(w.Main(), summary.Problem{}) }
	all := []column{
		{"NAMESPACE", func(w *source.Workload) string { return w.Namespace }},
		{"WORKLOAD", (*source.Workload).Ref},
		{"CONTAINER", func(w *source.Workload) string { return orDash(w.ContainerName()) }},
		{"IMPACT", func(w *source.Workload) string { return orDash(w.Columns().Impact) }},
		{"USAGE", func(w *source.Workload) string { return orDash(w.Columns().Usage) }},
		{"THROTTLED", func(w *source.Workload) string { return orDash(w.Columns().Throttled) }},
		{"LIMIT", func(w *source.Workload) string { return orDash(w.Columns().Limit) }},
		{"SET TO", func(w *source.Workload) string { return orDash(markIfUnverified(w, w.Columns().SetTo)) }},
		{"PODS", func(w *source.Workload) string { return orDash(w.PodsCell()) }},
		{"SINCE", func(w *source.Workload) string { return orDash(formatAge(mainProblem(w).Since)) }},
	}

	if p.isDetailed() {
		all = append(all,
			column{"TREND", func(w *source.Workload) string { return orDash(w.Trend) }},
			column{"PROBLEM", func(w *source.Workload) string { return orDash(string(mainProblem(w).Type)) }})
	}
	if p.Width == 0 {
		all = p.fitColumns(all, rows, maxListWidth, "SINCE", "PODS")
	}
	if p.Format == Wide || l.Cost {
		all = append(all,
			column{"NEEDED", func(w *source.Workload) string { return formatCores(w.NeededLimitCores) }},
			column{"REQUEST", func(w *source.Workload) string { return formatCores(w.RequestCores) }},
			column{"NEEDLESS", func(w *source.Workload) string { return formatCores(w.NeedlessCores) }},
			column{"FINDING", func(w *source.Workload) string { return orDash(markIfUnverified(w, w.Finding)) }})
	}

	hasParts := func(w *source.Workload) bool { return harm.Parts(w.Impact) != "" }
	if p.Format == Wide && slices.ContainsFunc(rows, hasParts) {
		all = append(all, column{"DELAY PARTS", func(w *source.Workload) string { return orDash(harm.Parts(w.Impact)) }})
	}

	return p.fitColumns(all, rows, p.Width, "SINCE", "PODS", "FINDING", "USAGE", namespaceIfSelected(l.Where), "THROTTLED", "CONTAINER", "LIMIT")
}

// markIfUnverified appends "(not verified)" to text if the finding's sender was not authenticated.
func markIfUnverified(w *source.Workload, text string) string {
	if text != "" && w.Unverified {
		text += " (not verified)"
	}
	return text
}

func formatAge(since *time.Time) string {
	if since == nil {
		return ""
	}
	return duration.HumanDuration(time.Since(*since))
}

// conclusion says how many workloads have a problem, which command to run next, and what the list may omit.
func (p Printer) conclusion(l List) string {
	slowed, other, first := countProblems(l.Workloads)
	text := p.paragraph(describeCounts(slowed, other, prefixUnlessEmpty(" with ", l.Selector)+l.Where)+describeHarmed(l.Workloads), l.Coverage)
	if first != nil {
		text += "For the reason and the fix, run: " + p.Selection.Command("show", first) + "\n"
	}

	return text
}

// countProblems counts the workloads that their CPU limits slow down, and the workloads that only have
// other problems. A workload can have several rows. The last result is the first row that counts, or nil.
func countProblems(all []*source.Workload) (slowed, other int, first *source.Workload) {
	withProblem := map[owner.Ref]bool{}
	slowedByLimit := map[owner.Ref]bool{}
	for _, w := range all {
		if main := w.Main(); main == nil || main.Type == summary.LimitTooHigh {
			continue
		}
		if first == nil {
			first = w
		}

		ref := owner.NewRef(w.Namespace, w.Kind, w.Name)
		withProblem[ref] = true
		if w.IsSlowedDown() {
			slowedByLimit[ref] = true
		}
	}

	return len(slowedByLimit), len(withProblem) - len(slowedByLimit), first
}

// describeCounts says how many workloads are throttled, and how many have other problems.
func describeCounts(slowed, other int, where string) string {
	var text string
	switch slowed {
	case 0:
		text = "No workload" + where + " is known to be throttled by its CPU limit."
	case 1:
		text = "1 workload is throttled by its CPU limit."
	default:
		text = fmt.Sprintf("%d workloads are throttled by their CPU limits.", slowed)
	}

	switch {
	case other == 1:
		text += " 1 workload has another problem."
	case other > 1:
		text += fmt.Sprintf(" %d workloads have other problems.", other)
	}

	return text
}

// describeHarmed returns the sentences to append, or "" if no harm was measured. Queued work does not
// count as harm, because it can be background work.
func describeHarmed(all []*source.Workload) string {
	harmed := map[owner.Ref]bool{}
	harmedOrQueuing := map[owner.Ref]bool{}
	for _, w := range all {
		ref := owner.NewRef(w.Namespace, w.Kind, w.Name)
		if harm.IsHarm(w.Impact) || w.PastHarm() != nil {
			harmed[ref] = true
		}
		if harm.Matters(w.Impact) || w.PastHarm() != nil {
			harmedOrQueuing[ref] = true
		}
	}
	if len(harmed) == 0 {
		return ""
	}

	text := " Harm was measured in " + printable.Count(len(harmed), "workload") + "."
	if queuing := len(harmedOrQueuing) - len(harmed); queuing > 0 {
		text += fmt.Sprintf(" Work queued in %d more.", queuing)
	}
	return text
}
