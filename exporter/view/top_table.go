package view

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// The styles are parameters of ECMA-48's SGR sequence. The plain style has no parameter.
const (
	plain   = ""
	strong  = "1"
	faint   = "2"
	inverse = "7"
	alarm   = "1;31" // bold, red
)

// span is text of one style.
type span struct{ text, style string }

// line is one line of the top command's output.
type line []span

func (l line) plainText() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.text)
	}
	return strings.TrimRight(b.String(), " ")
}

// truncate shortens the line to the given number of columns, and marks the cut with an ellipsis.
func (l line) truncate(columns int) line {
	var out line
	for _, s := range l {
		n := utf8.RuneCountInString(s.text)
		if n <= columns {
			out = append(out, s)
			columns -= n
			continue
		}

		if columns > 0 {
			s.text = string([]rune(s.text)[:columns-1]) + "…"
			out = append(out, s)
		}

		break
	}

	return out
}

// styledText returns the line with control sequences for a terminal.
func (l line) styledText() string {
	var b strings.Builder
	for _, s := range l {
		if s.style == plain {
			b.WriteString(s.text)
		} else {
			fmt.Fprintf(&b, "\x1b[%sm%s\x1b[0m", s.style, s.text)
		}
	}

	return b.String()
}

// column is a column of the table.
type column struct {
	title  string
	key    string // the sort key; empty if rows can't be sorted by this column
	isText bool   // the column holds left-aligned text instead of right-aligned numbers
	cell   func(*Row) span
}

const (
	barLength    = 10
	minNameWidth = 12   // minimum width of a column of names
	columnGap    = "  " // between columns
)

// content selects what a table shows if there is room.
type content struct{ bars, optionalColumns bool }

// columnsFor returns the columns of a table with these rows.
func columnsFor(rows []Row, sortKey string, show content) []column {
	nameCell := func(s string) span { return span{cmp.Or(printable.Line(s), unmeasured), plain} }

	// Each column has a title, a sort key, whether it holds text, and a function that returns its cell.
	var columns []column
	if slices.ContainsFunc(rows, func(r Row) bool { return r.Pod != "" }) {
		columns = append(columns,
			column{"NAMESPACE", "", true, func(r *Row) span { return nameCell(r.Namespace) }},
			column{"POD", "", true, func(r *Row) span { return nameCell(r.Pod) }})
	}

	columns = append(columns, column{"CONTAINER", ByName, true, func(r *Row) span { return nameCell(cmp.Or(shortenPath(r.Container), limit.WholePod)) }})
	for _, c := range Columns(sortKey) {
		columns = append(columns, column{strings.ToUpper(c.Title), c.Key, c.Key == ByImpact, func(r *Row) span { return drawValue(c, r, show.bars) }})
	}

	if show.optionalColumns && slices.ContainsFunc(rows, func(r Row) bool { return r.TakenBy != "" }) {
		columns = append(columns, column{"CPU TAKEN BY", "", true, func(r *Row) span { return nameCell(shortenPath(r.TakenBy)) }})
	}

	return columns
}

// drawValue returns a row's cell in a column. If withBar is set, the throttling is also drawn as a bar.
func drawValue(c Column, r *Row, withBar bool) span {
	text := printable.Line(c.Text(r))
	switch {
	case text == "":
		return span{unmeasured, faint}
	case c.Key == ByImpact && IsHarmed(r):
		return span{text, alarm}
	case c.Key == ByThrottled && withBar:
		return span{fmt.Sprintf("%s %4s", formatBar(*r.ThrottleRatio), text), plain}
	case c.Key == BySetTo:
		return span{text, strong}
	}
	return span{text, plain}
}

// formatBar draws a share from 0 to 1. A share above 1 fills the whole bar.
func formatBar(share float64) string {
	full := min(barLength, max(0, int(share*barLength+0.5)))
	return strings.Repeat("█", full) + strings.Repeat("░", barLength-full)
}

// layOutTable returns the titles and the rows, and marks the title of the sort column. The last argument
// is the available width, or 0 if the width is unlimited. If the table is too wide, it first
// drops the bars, then drops the column CPU TAKEN BY, and then cuts off the
// beginnings of long names.
func layOutTable(rows []Row, order sorting, show content, screenWidth int) (head line, body []line) {
	g := newGrid(columnsFor(rows, order.key, show), rows, order)
	if screenWidth > 0 && g.totalWidth() > screenWidth {
		switch {
		case show.bars:
			return layOutTable(rows, order, content{optionalColumns: show.optionalColumns}, screenWidth)
		case show.optionalColumns:
			return layOutTable(rows, order, content{}, screenWidth)
		}
		g.narrowTextColumns(screenWidth)
	}

	for _, cells := range g.rows {
		body = append(body, g.alignCells(cells))
	}
	return g.alignCells(g.titles), body
}

// grid holds the cells of a table and the width of each column.
type grid struct {
	columns []column
	widths  []int
	titles  []span
	rows    [][]span
}

func newGrid(columns []column, rows []Row, order sorting) *grid {
	g := &grid{columns: columns, rows: make([][]span, len(rows))}
	for _, c := range columns {
		title := c.title + sortMark(c, order)
		width := utf8.RuneCountInString(title)
		for r := range rows {
			cell := c.cell(&rows[r])
			g.rows[r] = append(g.rows[r], cell)
			width = max(width, utf8.RuneCountInString(cell.text))
		}

		g.titles = append(g.titles, span{title, plain})
		g.widths = append(g.widths, width)
	}

	return g
}

// sortMark returns an arrow if the table is sorted by the column.
func sortMark(c column, order sorting) string {
	switch {
	case c.key == "" || c.key != order.key:
		return ""
	case order.ascending:
		return "▴"
	default:
		return "▾"
	}
}

func (g *grid) totalWidth() int {
	total := len(columnGap) * (len(g.columns) - 1)
	for _, width := range g.widths {
		total += width
	}
	return total
}

// narrowTextColumns shortens long names, from right to left, until the table fits on the screen.
func (g *grid) narrowTextColumns(screenWidth int) {
	for i, c := range slices.Backward(g.columns) {
		excess := g.totalWidth() - screenWidth
		minWidth := max(minNameWidth, utf8.RuneCountInString(g.titles[i].text))
		narrowed := max(g.widths[i]-excess, minWidth)
		isName := c.isText && c.key != ByImpact
		if !isName || narrowed >= g.widths[i] {
			continue
		}

		g.widths[i] = narrowed
		for _, cells := range g.rows {
			cells[i].text = truncateStart(cells[i].text, narrowed)
		}
	}
}

// alignCells pads the cells of one row. Text is aligned left, and numbers are aligned right.
func (g *grid) alignCells(cells []span) line {
	var l line
	for i, cell := range cells {
		if i > 0 {
			l = append(l, span{columnGap, plain})
		}

		padding := span{strings.Repeat(" ", g.widths[i]-utf8.RuneCountInString(cell.text)), plain}
		if g.columns[i].isText {
			l = append(l, cell, padding)
		} else {
			l = append(l, padding, cell)
		}
	}

	return l
}
