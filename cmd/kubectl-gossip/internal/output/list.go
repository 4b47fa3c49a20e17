package output

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/source"
	"github.com/kernel-gossip/kernel-gossip/internal/impact"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// maxListWidth is the width at which the default list omits the columns PODS and SINCE.
const maxListWidth = 120

// List is the result of listing the findings.
type List struct {
	Workloads []*source.Workload
	// Where is " in namespace NAME", or "" for all namespaces.
	Where string
	// Complete reports that the list includes the workloads without a finding.
	Complete bool
	// Cost adds the columns about unused CPU requests.
	Cost bool
}

// List writes a table of workloads, what the table leaves out, and what to do next.
func (p Printer) List(l List) error {
	if p.Structured() {
		return p.Data(l.Workloads)
	}
	rows := slices.DeleteFunc(slices.Clone(l.Workloads), func(w *source.Workload) bool { return w.Main() == nil && !l.Complete })
	table := p.table(p.columns(rows, l.Cost), rows)
	if p.Format == Markdown {
		return p.print(table)
	}
	conclusion := p.conclusion(l)
	return p.print(p.fitTable(table, conclusion), conclusion)
}

func (p Printer) columns(rows []*source.Workload, cost bool) []column {
	all := []column{
		{"NAMESPACE", func(w *source.Workload) string { return w.Namespace }},
		{"WORKLOAD", (*source.Workload).Ref},
		{"CONTAINER", func(w *source.Workload) string { return dash(w.ContainerName()) }},
		{"IMPACT", func(w *source.Workload) string { return dash(w.Columns().Impact) }},
		{"USAGE", func(w *source.Workload) string { return dash(w.Columns().Usage) }},
		{"THROTTLED", func(w *source.Workload) string { return dash(w.Columns().Throttled) }},
		{"LIMIT", func(w *source.Workload) string { return dash(w.Columns().Limit) }},
		{"SET TO", func(w *source.Workload) string { return dash(marked(w, w.Columns().SetTo)) }},
		{"PODS", func(w *source.Workload) string { return shown("%.0f", w.PodCount()) }},
		{"SINCE", func(w *source.Workload) string { return dash(age(cmp.Or(w.Main(), &summary.Problem{}).Since)) }},
	}
	if p.detailed() {
		all = append(all,
			column{"TREND", func(w *source.Workload) string { return dash(w.Trend) }},
			column{"PROBLEM", func(w *source.Workload) string { return dash(string(cmp.Or(w.Main(), &summary.Problem{}).Type)) }})
	} else if header, _, _ := strings.Cut(p.table(all, rows), "\n"); len(header) >= maxListWidth {
		all = all[:len(all)-2] // Names are never cut, because users copy them.
	}
	if p.Format == Wide || cost {
		all = append(all,
			column{"NEEDED", func(w *source.Workload) string { return cores(w.NeededLimitCores) }},
			column{"REQUEST", func(w *source.Workload) string { return cores(w.RequestCores) }},
			column{"NEEDLESS", func(w *source.Workload) string { return cores(w.NeedlessCores) }},
			column{"FINDING", func(w *source.Workload) string { return dash(marked(w, w.Finding)) }})
	}
	return all
}

// marked appends "(not verified)" to text if the finding's sender was not authenticated.
func marked(w *source.Workload, text string) string {
	if text != "" && w.Unverified {
		text += " (not verified)"
	}
	return text
}

func age(since *time.Time) string {
	if since == nil {
		return ""
	}
	return duration.HumanDuration(time.Since(*since))
}

// conclusion says how many workloads have a problem, which command to run next, and what the list may omit.
func (p Printer) conclusion(l List) string {
	var first *source.Workload
	slowed, other, measured := map[owner.Ref]bool{}, map[owner.Ref]bool{}, l.Complete
	for _, w := range l.Workloads {
		measured = measured || w.Workload != nil && workload.IsMeasured(w.Workload)
		switch ref, main := owner.NewRef(w.Namespace, w.Kind, w.Name), w.Main(); {
		case main == nil, main.Type == summary.LimitTooHigh:
			continue
		case w.Finding != "" && w.Problem(summary.LimitTooHigh) == nil && !w.IsResizedInPlace():
			slowed[ref] = true
		default:
			other[ref] = true
		}
		first = cmp.Or(first, w)
	}
	maps.DeleteFunc(other, func(ref owner.Ref, _ bool) bool { return slowed[ref] })
	text := fmt.Sprintf("%d workloads are slowed down by their CPU limits.", len(slowed))
	switch len(slowed) {
	case 0:
		text = "No workload" + l.Where + " is known to be slowed down by its CPU limit."
	case 1:
		text = "1 workload is slowed down by its CPU limit."
	}
	switch {
	case len(other) == 1:
		text += " 1 workload has another problem."
	case len(other) > 1:
		text += fmt.Sprintf(" %d workloads have other problems.", len(other))
	}
	text = p.paragraph(text + countHarmed(l.Workloads))
	if first != nil {
		text += "For the reason and the fix, run: " + Command("show", first) + "\n"
	}
	if !measured {
		text += p.paragraph("This list may omit workloads that have no measured harm and are throttled in less than half of their CPU periods. To measure all workloads, add `--from kubelets`.")
	}
	return text
}

// countHarmed returns a sentence to append, or "" if no harm was measured.
func countHarmed(all []*source.Workload) string {
	harmed := map[owner.Ref]bool{}
	for _, w := range all {
		if impact.IsHarm(w.Impact) {
			harmed[owner.NewRef(w.Namespace, w.Kind, w.Name)] = true
		}
	}

	if len(harmed) == 0 {
		return ""
	}
	return " Harm was measured in " + printable.Count(len(harmed), "workload") + "."
}
