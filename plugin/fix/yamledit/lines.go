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
	start := 0
	for {
		length := strings.IndexAny(text[start:], lineBreaks)
		if length < 0 {
			l.all = append(l.all, line{start: start, end: len(text), next: len(text)})
			return l
		}

		end := start + length
		_, breakSize := utf8.DecodeRuneInString(text[end:])
		if strings.HasPrefix(text[end:], "\r\n") {
			breakSize = 2
		}
		l.all = append(l.all, line{start: start, end: end, next: end + breakSize})
		start = end + breakSize
	}
}

// lineIndex returns the index of the line on which a node starts.
func (l lines) lineIndex(n *yaml.Node) int { return max(0, min(n.Line, len(l.all))-1) }

func (l lines) lineText(i int) string { return l.text[l.all[i].start:l.all[i].end] }

// offset returns where a node starts, including its anchor and tag. The parser counts columns in characters.
func (l lines) offset(n *yaml.Node) int {
	at := l.all[l.lineIndex(n)].start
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
	lineStart := l.all[l.lineIndex(n)].start
	return strings.TrimLeft(l.text[lineStart:l.offset(n)], " \t") == ""
}

// lineBreak returns the line ending of line i. If that line has none, or a Unicode one, the nearest earlier
// line decides.
func (l lines) lineBreak(i int) string {
	for ; i >= 0; i-- {
		ending := l.text[l.all[i].end:l.all[i].next]
		isASCII := ending != "" && ending[0] < utf8.RuneSelf
		if isASCII {
			return ending
		}
	}
	return "\n"
}

// insertAfter returns the text with a block of whole lines inserted after line i. If the text has
// no final line break, neither does the result.
func (l lines) insertAfter(i int, block string) string {
	at := l.all[i]
	lacksLineBreak := at.end == at.next && at.start < at.end
	if lacksLineBreak {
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
		content := l.lineText(i)
		rest := strings.TrimLeft(content, " ")
		depth := len(content) - len(rest)
		rest = strings.TrimSpace(rest)
		if rest == "" {
			continue
		}

		closesBracket := rest[0] == ']' || rest[0] == '}'
		isOwnItem := dashes && (rest == "-" || strings.HasPrefix(rest, "- "))
		switch {
		case rest[0] == '#':
			followsEntryDirectly := last == i-1
			if depth > indent && followsEntryDirectly {
				last = i
			}
		case depth > indent, depth == indent && (closesBracket || isOwnItem):
			last = i
		default:
			return last
		}
	}
	return last
}
