package output

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// minTextWidth is the narrowest column of text. In a narrower terminal, lines overflow.
const minTextWidth = 20

// minRows is the number of rows that a table keeps even on a small terminal.
const minRows = 5

// fact is a label and its text.
type fact struct {
	label string
	lines []string
	// command follows the lines. It never wraps, so that it can be copied.
	command string
}

// paragraph returns each text on its own lines. Markdown is escaped.
func (p Printer) paragraph(texts ...string) string {
	var b strings.Builder
	for _, text := range texts {
		text = p.Selection.AddToText(text)
		if p.Format == Markdown {
			text = printable.Markdown(text)
		}
		for _, line := range wrap(text, p.Width) {
			b.WriteString(line + "\n")
		}
	}
	return b.String()
}

// block puts preformatted text into a code block if the format is Markdown.
func (p Printer) block(text string) string {
	if p.Format == Markdown && text != "" {
		return printable.CodeBlock("", text)
	}
	return text
}

// formatFacts returns the facts in two columns, or as a Markdown list. It skips empty lines.
func (p Printer) formatFacts(all []fact) string {
	var b strings.Builder
	indent := 0
	for _, f := range all {
		hasText := cmp.Or(f.lines...) != ""
		if hasText || f.command != "" {
			indent = max(indent, len(f.label)+2)
		}
	}

	width := 0
	if p.Width > 0 {
		width = max(p.Width-indent, minTextWidth)
	}

	for _, f := range all {
		f.command = p.Selection.AddTo(f.command)
		var lines []string
		for _, line := range f.lines {
			lines = append(lines, wrap(p.Selection.AddToText(line), width)...)
		}
		if p.Format == Markdown {
			for _, line := range lines {
				fmt.Fprintf(&b, "- %s: %s\n", f.label, printable.Markdown(line))
			}
			b.WriteString(p.block(f.command))
			continue
		}
		if f.command != "" {
			lines = append(lines, strings.ReplaceAll(f.command, "\n", " "))
		}
		for _, line := range lines {
			fmt.Fprintf(&b, "%-*s%s\n", indent, f.label, line)
			f.label = "" // Only the first line has the label.
		}
	}

	return b.String()
}

// wrap breaks text into lines of at most the given width, or returns one line if the width is 0. It
// breaks neither a word nor a command in backticks.
func wrap(text string, width int) (lines []string) {
	var words []string
	for _, word := range strings.Fields(printable.Text(text)) {
		last := len(words) - 1
		insideBackticks := last >= 0 && strings.Count(words[last], "`")%2 == 1
		if insideBackticks {
			words[last] += " " + word
		} else {
			words = append(words, word)
		}
	}

	for _, word := range words {
		last := len(lines) - 1
		fits := last >= 0 && (width == 0 || utf8.RuneCountInString(lines[last]+word) < width)
		if fits {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}

	return lines
}

// column is a column of a table.
type column struct {
	name string
	cell func(*source.Workload) string
}

// formatTable returns a Markdown table if that format is selected. Otherwise, it returns aligned columns,
// or "" if there are no rows.
func (p Printer) formatTable(columns []column, all []*source.Workload) string {
	row := func(cell func(column) string) []string {
		var cells []string
		for _, c := range columns {
			cells = append(cells, cell(c))
		}
		return cells
	}

	var b strings.Builder
	header := row(func(c column) string { return c.name })
	if p.Format == Markdown {
		fmt.Fprintf(&b, "| %s |\n|%s\n", strings.Join(header, " | "), strings.Repeat("---|", len(header)))
		for _, w := range all {
			cells := row(func(c column) string { return printable.Markdown(c.cell(w)) })
			fmt.Fprintf(&b, "| %s |\n", strings.Join(cells, " | "))
		}
	} else if len(all) > 0 {
		t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		fmt.Fprintln(t, strings.Join(header, "\t"))
		for _, w := range all {
			cells := row(func(c column) string { return printable.Line(c.cell(w)) })
			fmt.Fprintln(t, strings.Join(cells, "\t"))
		}
		_ = t.Flush() // A strings.Builder cannot fail.
	}

	return b.String()
}

// fitColumns drops the named columns in the given order, until the table fits into the width. Cells are never
// cut, because users copy the names.
func (p Printer) fitColumns(columns []column, rows []*source.Workload, width int, expendable ...string) []column {
	if width == 0 || p.isDetailed() {
		return columns
	}

	for _, name := range expendable {
		widest := 0
		for line := range strings.Lines(p.formatTable(columns, rows)) {
			widest = max(widest, utf8.RuneCountInString(strings.TrimSuffix(line, "\n")))
		}
		if widest <= width {
			break
		}

		columns = slices.DeleteFunc(columns, func(c column) bool { return c.name == name })
	}

	return columns
}

// namespaceIfSelected returns the name of the column NAMESPACE if the user selected one namespace, or else "".
func namespaceIfSelected(where string) string {
	if where == "" {
		return ""
	}
	return "NAMESPACE"
}

// fitTable drops the last rows of a table if the first rows would scroll off the terminal. The other
// blocks of text share the screen with the table.
func (p Printer) fitTable(table string, others ...string) string {
	if p.Height == 0 || p.Width == 0 || p.isDetailed() {
		return table
	}

	const promptLines = 2
	room := p.Height - promptLines
	for _, block := range others {
		room -= p.countLines(block + "\n")
	}
	lines := slices.Collect(strings.Lines(table))
	kept := 1 + minRows // with the header
	if p.countLines(table) <= room || len(lines) <= kept {
		return table
	}

	cutAt := func(n int) string {
		return strings.Join(lines[:n], "") + fmt.Sprintf("... and %d more. To see all rows, add -o wide or pipe the output.\n", len(lines)-n)
	}
	for p.countLines(cutAt(kept+1)) <= room {
		kept++
	}
	return cutAt(kept)
}

// countLines returns the number of lines that text takes on the terminal, which wraps long lines.
func (p Printer) countLines(text string) (n int) {
	for line := range strings.Lines(text) {
		length := utf8.RuneCountInString(strings.TrimSuffix(line, "\n"))
		n += max(1, (length+p.Width-1)/p.Width) // rounds up
	}
	return n
}
