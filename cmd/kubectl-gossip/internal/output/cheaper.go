package output

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/source"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
	"github.com/kernel-gossip/kernel-gossip/internal/summary"
)

// tryFact lists the fixes that may cost less than a higher limit.
func tryFact(fixes cheaper.List) fact {
	f := fact{label: "Or try"}
	for _, fix := range fixes {
		f.lines = append(f.lines, fix.String())
	}
	return f
}

// shortenFixes keeps the first n fixes, and merges the titles of the others into one line.
func shortenFixes(fixes cheaper.List, n int) cheaper.List {
	if len(fixes) <= n {
		return fixes
	}

	var titles []string
	for _, fix := range fixes[n:] {
		titles = append(titles, cmp.Or(summary.Sentence(fix.Kind.Title()), fix.Text)) // A merged line has no kind.
	}

	return append(slices.Clone(fixes[:n]), cheaper.Fix{Text: strings.Join(titles, " ")})
}

// shortenSurvey returns a copy of w with only its worst pod, and without the notes about the exporter.
func shortenSurvey(w *source.Workload) *source.Workload {
	if w.Survey == nil {
		return w
	}

	short := *w
	short.Survey = new(*w.Survey)
	short.Pods = w.Pods[:min(len(w.Pods), 1)]
	short.Notes = slices.DeleteFunc(slices.Clone(w.Notes), func(note string) bool {
		return slices.Contains(source.ExporterAdds(), note)
	})

	return &short
}
