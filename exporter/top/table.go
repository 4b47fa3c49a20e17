package top

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kernel-gossip/kernel-gossip/exporter/rank"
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

func (l line) plain() string {
	var b strings.Builder
	for _, s := range l {
		b.WriteString(s.text)
	}
	return strings.TrimRight(b.String(), " ")
}

// cut shortens the line to the given number of columns, and marks the cut with an ellipsis.
func (l line) cut(columns int) line {
	var out line
	for _, s := range l {
		n := utf8.RuneCountInString(s.text)
		if n <= columns {
			out, columns = append(out, s), columns-n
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

// styled returns the line with control sequences for a terminal.
func (l line) styled() string {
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
	title string
	key   string // key in rank.Columns; empty if rows can't be sorted by this column
	name  bool   // the column holds left-aligned text instead of right-aligned numbers
	cell  func(*rank.Row) span
}

const (
	barLength    = 10
	shortestName = 12   // minimum width of a column of names
	gapOf2       = "  " // between columns
)

// content selects what a table shows if there is room.
type content struct{ bars, extras bool }

// columnsFor returns the columns of a table with these rows. If look.bars is set, shares are also
// drawn as bars.
func columnsFor(rows []rank.Row, look content) []column {
	name := func(s string) span { return span{cmp.Or(printable.Line(s), unmeasured), plain} }
	number := func(f *float64) span { return measured(cores(f), plain) }
	share := func(f *float64, style string) span {
		text := percent(f)
		if look.bars && f != nil {
			text = fmt.Sprintf("%s %6s", bar(*f), text)
		}
		return measured(text, style)
	}
	var out []column
	if slices.ContainsFunc(rows, func(r rank.Row) bool { return r.Pod != "" }) {
		out = append(out,
			column{"NAMESPACE", "", true, func(r *rank.Row) span { return name(r.Namespace) }},
			column{"POD", "", true, func(r *rank.Row) span { return name(r.Pod) }})
	}
	out = append(out,
		column{"CONTAINER", rank.ByName, true, func(r *rank.Row) span { return name(cmp.Or(shorten(r.Container), limit.WholePod)) }},
		column{"GAP", rank.ByGap, false, func(r *rank.Row) span { return measured(cores(r.Gap), strong) }},
		column{"OF LIMIT", "share", false, func(r *rank.Row) span { return share(r.ReportedShare, plain) }},
		column{"THROTTLED", "throttled", false, func(r *rank.Row) span {
			if r.Throttled() {
				return share(r.ThrottleRatio, alarm)
			}
			return share(r.ThrottleRatio, plain)
		}},
		column{"REPORTED", "reported", false, func(r *rank.Row) span { return number(r.Reported) }},
		column{"USED", "used", false, func(r *rank.Row) span { return number(r.Used) }},
		column{"LIMIT", "limit", false, func(r *rank.Row) span { return measured(cmp.Or(rank.Typed(r.Limit), unmeasured), plain) }},
	)
	if slices.ContainsFunc(rows, func(r rank.Row) bool { return r.SetTo != nil }) {
		out = append(out, column{"SET TO", "set", false, func(r *rank.Row) span { return measured(cmp.Or(rank.Typed(r.SetTo), unmeasured), strong) }})
	}
	out = append(out, column{"DEMAND", "wanted", false, func(r *rank.Row) span { return number(r.Demand) }})
	if look.extras && slices.ContainsFunc(rows, func(r rank.Row) bool { return r.Needless != nil }) {
		out = append(out, column{"CPU IDLE", "needless", false, func(r *rank.Row) span { return measured(percent(r.Needless), plain) }})
	}
	if look.extras && slices.ContainsFunc(rows, func(r rank.Row) bool { return r.TakenBy != "" }) {
		out = append(out, column{"CPU TAKEN BY", "", true, func(r *rank.Row) span { return name(shorten(r.TakenBy)) }})
	}
	return out
}

// measured returns the formatted value, in a faint style if it is missing.
func measured(text, style string) span {
	if text == unmeasured {
		style = faint
	}
	return span{text, style}
}

// bar draws a share from 0 to 1. A share above 1 fills the whole bar.
func bar(share float64) string {
	full := min(barLength, max(0, int(share*barLength+0.5)))
	return strings.Repeat("█", full) + strings.Repeat("░", barLength-full)
}

// layout returns the titles and the rows, and marks the title of the sort column. The last argument
// is the available width, or 0 if the width is unlimited. If the table is too wide, layout first
// drops the bars, then drops the columns CPU IDLE and CPU TAKEN BY, and then cuts off the
// beginnings of long names.
func layout(rows []rank.Row, order sorting, look content, screen int) (head line, body []line) {
	columns := columnsFor(rows, look)
	for i := range columns {
		switch {
		case columns[i].key == "" || columns[i].key != order.key:
		case order.ascending:
			columns[i].title += "▴"
		default:
			columns[i].title += "▾"
		}
	}
	cells := make([][]span, len(rows))
	width := make([]int, len(columns))
	for i, c := range columns {
		width[i] = utf8.RuneCountInString(c.title)
		for r := range rows {
			cell := c.cell(&rows[r])
			cells[r] = append(cells[r], cell)
			width[i] = max(width[i], utf8.RuneCountInString(cell.text))
		}
	}
	total := len(gapOf2) * (len(columns) - 1)
	for _, w := range width {
		total += w
	}
	for i := len(columns) - 1; i >= 0 && screen > 0 && total > screen; i-- {
		if look.bars || look.extras {
			return layout(rows, order, content{extras: look.bars && look.extras}, screen)
		}
		if !columns[i].name {
			continue
		}
		narrow := max(shortestName, utf8.RuneCountInString(columns[i].title), width[i]-(total-screen))
		if narrow >= width[i] {
			continue
		}
		total -= width[i] - narrow
		width[i] = narrow
		for r := range rows {
			cells[r][i].text = ending(cells[r][i].text, narrow)
		}
	}
	lay := func(cell func(int) span) line {
		var l line
		for i, c := range columns {
			if i > 0 {
				l = append(l, span{gapOf2, plain})
			}
			s := cell(i)
			blank := span{strings.Repeat(" ", width[i]-utf8.RuneCountInString(s.text)), plain}
			if c.name {
				l = append(l, s, blank)
			} else {
				l = append(l, blank, s)
			}
		}
		return l
	}
	head = lay(func(i int) span { return span{columns[i].title, plain} })
	for r := range rows {
		body = append(body, lay(func(i int) span { return cells[r][i] }))
	}
	return head, body
}
