package fix

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/internal/printable"
)

// Diff returns the edits as a unified diff that git apply and patch -p1 accept.
func (p *Plan) Diff() string {
	var b strings.Builder
	for _, e := range p.Edits {
		name := e.File.Name
		if p.DiffIsFromRoot() {
			name = e.File.NameInRepository
		}
		fmt.Fprintf(&b, "--- %s\n+++ %s\n", headerName("a/"+name), headerName("b/"+name))
		writeHunks(&b, compareLines(slices.Collect(strings.Lines(e.File.Text)), slices.Collect(strings.Lines(e.Text))))
	}
	return b.String()
}

// DiffIsFromRoot reports whether the names in the diff are relative to the root of the repository.
// That is necessary for a file above the working directory, because a diff can't contain "..".
func (p *Plan) DiffIsFromRoot() bool {
	return slices.ContainsFunc(p.Edits, func(e Edit) bool { return strings.HasPrefix(e.File.Name, "../") }) &&
		!slices.ContainsFunc(p.Edits, func(e Edit) bool { return e.File.NameInRepository == "" })
}

// headerName quotes a file name as Git does.
func headerName(name string) string {
	if printable.Text(name) == name && !strings.ContainsAny(name, "\t\n\"\\") {
		if strings.Contains(name, " ") {
			return name + "\t" // The tab marks the end of the name.
		}
		return name
	}
	var b strings.Builder
	for _, c := range []byte(name) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return `"` + b.String() + `"`
}

// diffLine is a line with the prefix ' ', '-' or '+'.
type diffLine struct {
	prefix byte
	text   string
	// old and next are the numbers of lines that precede the line in each text.
	old, next int
}

// compareLines returns a shortest edit script. It uses Myers' algorithm, whose time is linear in the
// size of the texts if few lines differ.
func compareLines(old, next []string) []diffLine {
	// reach[d][i] is the furthest line of old that i deletions and d-i insertions lead to.
	var reach [][]int
	step := func(d, i int) (x int, deletes bool) {
		if i == d || i > 0 && reach[d-1][i-1] >= reach[d-1][i] {
			return reach[d-1][i-1] + 1, true
		}
		return reach[d-1][i], false
	}
	var d, i int
forward:
	for ; ; d++ {
		reach = append(reach, make([]int, d+1))
		for i = range d + 1 {
			x := 0
			if d > 0 {
				x, _ = step(d, i)
			}
			y := x + d - 2*i
			for x < len(old) && y < len(next) && old[x] == next[y] {
				x, y = x+1, y+1
			}
			if reach[d][i] = x; x == len(old) && y == len(next) {
				break forward
			}
		}
	}
	var script []diffLine
	for x, y := len(old), len(next); d >= 0; d-- {
		from, deletes := 0, false
		if d > 0 {
			from, deletes = step(d, i)
		}
		for ; x > from; x, y = x-1, y-1 {
			script = append(script, diffLine{' ', old[x-1], x - 1, y - 1})
		}
		if deletes {
			x, i = x-1, i-1
			script = append(script, diffLine{'-', old[x], x, y})
		} else if d > 0 {
			y--
			script = append(script, diffLine{'+', next[y], x, y})
		}
	}
	slices.Reverse(script)
	return script
}

func writeHunks(b *strings.Builder, script []diffLine) {
	const contextLines = 3
	for first := 0; first < len(script); first++ {
		if script[first].prefix == ' ' {
			continue
		}
		last := first
		for i := first; i < len(script) && i-last <= 2*contextLines+1; i++ {
			if script[i].prefix != ' ' {
				last = i
			}
		}
		hunk := script[max(0, first-contextLines):min(len(script), last+1+contextLines)]
		fmt.Fprintf(b, "@@ -%s +%s @@\n", lineRange(hunk, hunk[0].old, '+'), lineRange(hunk, hunk[0].next, '-'))
		for _, line := range hunk {
			if b.WriteString(string(line.prefix) + line.text); !strings.HasSuffix(line.text, "\n") {
				b.WriteString("\n\\ No newline at end of file\n")
			}
		}
		first = last
	}
}

// lineRange formats the lines of a hunk in one text, which lacks the lines with the given prefix. By
// convention, an empty range starts at the line before it.
func lineRange(hunk []diffLine, preceding int, lacks byte) string {
	count := len(slices.DeleteFunc(slices.Clone(hunk), func(line diffLine) bool { return line.prefix == lacks }))
	return fmt.Sprintf("%d,%d", preceding+min(1, count), count)
}
