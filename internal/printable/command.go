package printable

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Command returns a command line that a shell splits into exactly the given words. It quotes only
// the words that need it. The result is one line without control characters.
//
// Quoting does not keep a program from reading a word that begins with a hyphen as a flag.
func Command(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = quoteWord(word)
	}
	return strings.Join(quoted, " ")
}

func quoteWord(word string) string {
	isPlain := word != "" && word[0] != '=' && !strings.ContainsFunc(word, needsQuoting) // zsh expands a leading =
	isUnprintable := func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }

	switch {
	case isPlain:
		return word
	case !strings.ContainsFunc(word, isUnprintable):
		// Backslashes go outside of the quotes, because fish interprets them inside.
		return "'" + strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`).Replace(word) + "'"
	}

	// Unprintable characters need $'…' with octal escapes. Quotes are escaped in the same way, so the word
	// also stays one word in a shell that lacks $'…'.
	var b strings.Builder
	for _, c := range []byte(word) {
		if needsQuoting(rune(c)) {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}

	return "$'" + b.String() + "'"
}

func needsQuoting(r rune) bool {
	if r >= utf8.RuneSelf {
		return true
	}
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("%+,-./:=@_", r)
}

// Code wraps s in a Markdown code span. If s contains backticks, the span gets a longer delimiter.
func Code(s string) string {
	s = strings.ReplaceAll(Text(s), "\n", " ")
	if !strings.Contains(s, "`") {
		return "`" + s + "`"
	}
	fence := fenceFor(s, "`")
	return fence + " " + s + " " + fence
}

// CodeBlock wraps s in a Markdown code block whose fence is longer than any run of backticks in s.
func CodeBlock(language, s string) string {
	fence := fenceFor(s, "```")
	return fence + language + "\n" + strings.TrimSuffix(Text(s), "\n") + "\n" + fence + "\n"
}

// fenceFor adds backticks to a Markdown fence until the text does not contain the fence.
func fenceFor(s, fence string) string {
	for strings.Contains(s, fence) {
		fence += "`"
	}
	return fence
}
