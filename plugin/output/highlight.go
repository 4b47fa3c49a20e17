package output

import (
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

// This file highlights the impact and the limit. It works on finished text, because the layout would count the bytes of
// an escape sequence, and printable.Text would remove them.

// The styles, as SGR parameters.
const (
	bold    = "1"
	boldRed = "1;31"
)

// allowsColor follows https://no-color.org. On Windows, only Windows Terminal is known to interpret escape sequences.
func allowsColor() bool {
	isOldConsole := runtime.GOOS == "windows" && os.Getenv("WT_SESSION") == ""
	return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && !isOldConsole
}

func applyStyle(style, text string) string { return "\x1b[" + style + "m" + text + "\x1b[0m" }

// highlightHarm highlights the impact and the recommended limit in each row with harm that continues. The text must
// begin with the table of the rows.
func highlightHarm(text string, rows []*source.Workload) string {
	lines := slices.Collect(strings.Lines(text))
	for i, w := range rows {
		if i+1 >= len(lines) || !harm.Continues(w.Impact) {
			continue
		}

		// The right cell comes first, because an escape sequence shifts the cells that follow it.
		header := lines[0]
		line := styleCell(lines[i+1], strings.Index(header, "SET TO"), w.Columns().SetTo, bold)
		lines[i+1] = styleCell(line, strings.Index(header, "IMPACT"), w.Columns().Impact, boldRed)
	}
	return strings.Join(lines, "")
}

// styleCell changes nothing unless the line has the cell at the given column.
func styleCell(line string, column int, cell, style string) string {
	runes := []rune(line)
	if cell == "" || column < 0 || column > len(runes) {
		return line
	}

	rest, found := strings.CutPrefix(string(runes[column:]), cell)
	if !found {
		return line
	}
	return string(runes[:column]) + applyStyle(style, cell) + rest
}

// highlightHeadline highlights the first paragraph, which has the limit.
func highlightHeadline(text string) string {
	headline, _, _ := strings.Cut(text, "\n\n")
	return applyStyle(bold, headline) + text[len(headline):]
}
