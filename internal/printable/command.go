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
		quoted[i] = quote(word)
	}
	return strings.Join(quoted, " ")
}

func quote(word string) string {
	switch {
	case word != "" && word[0] != '=' && !strings.ContainsFunc(word, special): // zsh expands a leading =
		return word
	case !strings.ContainsFunc(word, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }):
		// Backslashes go outside of the quotes, because fish interprets them inside.
		return "'" + strings.NewReplacer(`'`, `'\''`, `\`, `'\\'`).Replace(word) + "'"
	}
	// No quote is left inside, so the word also stays one word in a shell that lacks $'…'.
	var b strings.Builder
	for _, c := range []byte(word) {
		if special(rune(c)) {
			fmt.Fprintf(&b, `\%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return "$'" + b.String() + "'"
}

func special(r rune) bool {
	return r >= utf8.RuneSelf || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("%+,-./:=@_", r)
}

// Code returns a Markdown code span that the text can't end.
func Code(s string) string {
	s = strings.ReplaceAll(Text(s), "\n", " ")
	if !strings.Contains(s, "`") {
		return "`" + s + "`"
	}
	fence := fenceFor(s, "`")
	return fence + " " + s + " " + fence
}

// CodeBlock returns a fenced Markdown code block that the text can't end.
func CodeBlock(language, s string) string {
	fence := fenceFor(s, "```")
	return fence + language + "\n" + strings.TrimSuffix(Text(s), "\n") + "\n" + fence + "\n"
}

func fenceFor(s, fence string) string {
	for strings.Contains(s, fence) {
		fence += "`"
	}
	return fence
}
