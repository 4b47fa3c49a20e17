package yamledit

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Part is a range of bytes that holds whole documents.
type Part struct{ From, To int }

// In returns the text of the part.
func (p Part) In(text string) string { return text[p.From:p.To] }

// paddedText returns the text of the part at its original line, so that errors have the file's line
// numbers.
func (p Part) paddedText(text string) string {
	return strings.Repeat("\n", strings.Count(text[:p.From], "\n")) + p.In(text)
}

var (
	separator     = regexp.MustCompile(`^---(\s|$)`)
	bareSeparator = regexp.MustCompile(`^---\s*(#.*)?\n$`)
)

// Split returns one part for each document, so that a large file can be handled one document at a
// time. As in kubectl, each document may start with a byte-order mark. If the text uses directives,
// end markers or rare line breaks, the only part is the whole text.
func Split(text string) []Part {
	whole := []Part{{0, len(text)}}
	for _, rare := range []string{"\n%", "\n...", "\r---", "\u0085---", "\u2028---", "\u2029---"} {
		if strings.Contains(text, rare) {
			return whole
		}
	}

	skipByteOrderMark := func(at int) int { return len(text) - len(strings.TrimPrefix(text[at:], byteOrderMark)) }
	var parts []Part
	at := skipByteOrderMark(0) // the start of the current line
	from := at                 // the start of the current part
	isDocument := false        // Comments before the first separator are not a document.
	for line := range strings.Lines(text[at:]) {
		switch content := strings.TrimSpace(line); {
		case line[0] == '%':
			return whole
		case line[0] == '-' && separator.MatchString(line):
			if isDocument {
				parts = append(parts, Part{from, at})
			}
			isDocument = true
			from = at
			if bareSeparator.MatchString(line) {
				from = skipByteOrderMark(at + len(line))
			}
		case content != "" && content[0] != '#':
			isDocument = true
		}
		at += len(line)
	}

	if !isDocument {
		return whole
	}
	return append(parts, Part{from, len(text)})
}

// Document returns the root of one document of a text, or nil if that document is absent or invalid.
func Document(text string, document int) *yaml.Node {
	// Parse only the document's part. If the text can't be split, all documents are in one part.
	if parts := Split(text); document < len(parts) {
		text = parts[document].In(text)
		document = 0
	}
	if roots, err := Parse(text); err == nil && document < len(roots) {
		return roots[document]
	}
	return nil
}

// inDocument applies an edit to the part of a text that holds a document. The edit receives that part, and
// the document's index within it.
func inDocument(text string, document int, edit func(text string, document int) (string, error)) (string, error) {
	parts := Split(text)
	// Either the text can't be split, or the document does not exist. The edit must check the index.
	if document < 0 || document >= len(parts) {
		return edit(text, document)
	}

	p := parts[document]
	edited, err := edit(p.In(text), 0)
	if err != nil {
		// Repeat the edit to get an error with the line numbers of the whole text.
		if _, located := edit(p.paddedText(text), 0); located != nil {
			err = located
		}
		return "", err
	}
	return text[:p.From] + edited + text[p.To:], nil
}
