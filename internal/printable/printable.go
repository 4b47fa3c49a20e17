// Package printable makes untrusted text safe to show on pages, in pictures and in terminals.
package printable

import (
	"fmt"
	"strings"
	"unicode"
)

// Text makes control characters and bidirectional overrides visible. A displayed command then looks
// exactly like the command that would run, and the text cannot send escape sequences to a terminal.
// Line breaks and tabs are kept.
func Text(s string) string {
	if !strings.ContainsFunc(s, isInvisible) {
		return s
	}

	var b strings.Builder
	for _, r := range s {
		if isInvisible(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}

	return b.String()
}

// Line is like Text, but collapses all white space so that the result is a single line.
func Line(s string) string { return strings.Join(strings.Fields(Text(s)), " ") }

// Markdown is like Line, but also escapes the characters that have a meaning in Markdown or HTML.
func Markdown(s string) string {
	return strings.NewReplacer(`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "|", `\|`, "#", `\#`,
		"~", `\~`, "&", "&amp;").Replace(Line(s))
}

// isInvisible matches control characters, format characters (Cf) such as bidirectional overrides, and
// Unicode's line and paragraph separators.
func isInvisible(r rune) bool {
	if r == '\n' || r == '\t' {
		return false
	}
	return unicode.IsControl(r) || unicode.Is(unicode.Cf, r) || r == '\u2028' || r == '\u2029'
}
