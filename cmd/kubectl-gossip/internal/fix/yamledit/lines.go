package yamledit

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// lineBreaks are the characters at which the parser starts a new line.
const lineBreaks = "\r\n\u0085\u2028\u2029"

// line is a line of the text. Its line break occupies the bytes [end, next).
type line struct{ start, end, next int }

// lines translates the parser's lines and columns to byte offsets.
type lines struct {
	text string
	all  []line
}

func splitLines(text string) lines {
	l := lines{text: text}
	for start := 0; ; {
		i := strings.IndexAny(text[start:], lineBreaks)
		if i < 0 {
			l.all = append(l.all, line{start, len(text), len(text)})
			return l
		}
		_, size := utf8.DecodeRuneInString(text[start+i:])
		if strings.HasPrefix(text[start+i:], "\r\n") {
			size = 2
		}
		l.all = append(l.all, line{start, start + i, start + i + size})
		start += i + size
	}
}

// index returns the index of the line on which a node starts.
func (l lines) index(n *yaml.Node) int { return max(0, min(n.Line, len(l.all))-1) }

func (l lines) content(i int) string { return l.text[l.all[i].start:l.all[i].end] }

// offset returns where a node starts, including its anchor and tag. The parser counts columns in characters.
func (l lines) offset(n *yaml.Node) int {
	at := l.all[l.index(n)].start
	for range n.Column - 1 {
		_, size := utf8.DecodeRuneInString(l.text[at:])
		at += size
	}
	return at
}

var properties = regexp.MustCompile(`^(?:[&!][^\s,\[\]{}]*(?:\s+(?:#[^\r\n]*)?)+)*`)

// valueOffset returns where a node starts after its anchor and tag.
func (l lines) valueOffset(n *yaml.Node) int {
	at := l.offset(n)
	return at + len(properties.FindString(l.text[at:]))
}

// startsLine reports whether only indentation precedes a node on its line.
func (l lines) startsLine(n *yaml.Node) bool {
	return strings.TrimLeft(l.text[l.all[l.index(n)].start:l.offset(n)], " \t") == ""
}

// lineBreak returns the line ending that is used at a line.
func (l lines) lineBreak(i int) string {
	for ; i >= 0; i-- {
		if ending := l.text[l.all[i].end:l.all[i].next]; ending != "" && ending[0] < utf8.RuneSelf {
			return ending
		}
	}
	return "\n"
}

// insertAfter returns the text with a block of whole lines inserted after line i. If the text has
// no final line break, neither does the result.
func (l lines) insertAfter(i int, block string) string {
	at := l.all[i]
	if at.end == at.next && at.start < at.end {
		return l.text + l.lineBreak(i) + strings.TrimSuffix(block, l.lineBreak(i))
	}
	return l.text[:at.next] + block + l.text[at.next:]
}

// lastLine returns the last line of the entry or item that starts on line i. A following comment
// belongs to the entry only if the comment is indented further than the entry. If the argument
// dashes is true, list items at the same indentation also belong to the entry.
func (l lines) lastLine(i, indent int, dashes bool) int {
	last := i
	for i++; i < len(l.all); i++ {
		content := l.content(i)
		rest := strings.TrimLeft(content, " ")
		depth := len(content) - len(rest)
		switch rest = strings.TrimSpace(rest); {
		case rest == "":
		case rest[0] == '#':
			if depth > indent && last == i-1 {
				last = i
			}
		case depth > indent, depth == indent && (rest[0] == ']' || rest[0] == '}' || dashes && (rest == "-" || strings.HasPrefix(rest, "- "))):
			last = i
		default:
			return last
		}
	}
	return last
}
