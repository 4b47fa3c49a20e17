package doctor

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// printFindings prints the table of checks, each distinct fix, and a summary.
func printFindings(out io.Writer, findings []finding) error {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for i, f := range findings {
		mark := "ok"
		how := f.How
		switch {
		case f.Untried:
			mark = "?"
		case f.Note:
			mark = "note"
		case f.Warning:
			mark = "warning"
		case f.failed():
			mark = "FAILED"
			hasSameReason := func(earlier finding) bool { return earlier.How == f.How && earlier.Fix == f.Fix }
			if first := slices.IndexFunc(findings[:i], hasSameReason); first >= 0 {
				how = "same reason as " + findings[first].What
			}
		}

		fmt.Fprintf(w, "%s\t%s\t%s\n", f.What, mark, how)
		if f.Lost != "" {
			fmt.Fprintf(w, "\t\tmissing: %s\n", f.Lost)
		}
	}

	if err := w.Flush(); err != nil {
		return err
	}

	_, err := io.WriteString(out, printable.Text(b.String()+formatFixes(findings)+formatSummary(findings)))
	return err
}

// formatFixes lists each fix once, below the checks that need it.
func formatFixes(findings []finding) string {
	var order []string
	checks := map[string][]string{}
	for _, f := range findings {
		if f.Fix == "" {
			continue
		}
		if checks[f.Fix] == nil {
			order = append(order, f.Fix)
		}
		checks[f.Fix] = append(checks[f.Fix], f.What)
	}

	if len(order) == 0 {
		return ""
	}

	var b strings.Builder
	b.WriteString("\nWhat to do:\n")
	for _, fix := range order {
		fmt.Fprintf(&b, "- %s:\n  %s\n", strings.Join(checks[fix], ", "), fix)
	}

	return b.String()
}

func formatSummary(findings []finding) string {
	var failed, warned, skipped int
	for _, f := range findings {
		switch {
		case f.Lost == lostEverything:
			return "" // Run returns an error that serves as the summary
		case f.Untried:
			skipped++
		case f.failed():
			failed++
		case f.Warning:
			warned++
		}
	}

	ran := len(findings) - skipped
	text := fmt.Sprintf("All %d checks passed.", ran)
	switch {
	case failed > 0 && warned > 0:
		text = fmt.Sprintf("%d of %d checks failed, and %d gave a warning.", failed, ran, warned)
	case failed > 0:
		text = fmt.Sprintf("%d of %d checks failed.", failed, ran)
	case warned > 0:
		text = fmt.Sprintf("%d of %d checks gave a warning. None failed.", warned, ran)
	}
	if skipped > 0 {
		text += fmt.Sprintf(" Another %d (marked ?) could not run.", skipped)
	}

	return "\n" + text + "\n"
}
