package yamledit

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

const byteOrderMark = "\ufeff"

// Set sets a value at a path in one of the text's documents, and returns the new text. An existing
// scalar is replaced and keeps its quoting style. Missing keys are added in the style of the
// surrounding text.
func Set(text string, document int, path Path, value *yaml.Node) (string, error) {
	if !utf8.ValidString(text) {
		return "", errors.New("the file is not encoded in UTF-8")
	}
	return inDocument(text, document, func(text string, document int) (string, error) {
		return setInStream(text, document, path, value)
	})
}

// setInStream sets a value at a path in one document, and returns the new text. It parses all documents of
// the text at once.
func setInStream(text string, document int, path Path, value *yaml.Node) (string, error) {
	body := strings.TrimPrefix(text, byteOrderMark)
	bom := text[:len(text)-len(body)]
	roots, err := parseStream(body)
	if err != nil {
		return "", err
	}
	if len(roots) == 0 {
		// Treat a text without documents as a null document at the end, after any comments.
		roots = []*yaml.Node{{Kind: yaml.ScalarNode, Tag: "!!null", Line: len(body) + 1}}
	}
	if document < 0 || document >= len(roots) {
		return "", fmt.Errorf("the file has no document %d", document+1)
	}

	e := editor{lines: splitLines(body), layout: layoutOf(body, roots)}
	attempts, err := e.set(position{node: roots[document]}, path, value)
	if err != nil {
		return "", err
	}

	// The call of e.set has changed the parsed documents to the intended tree. Use the first
	// attempt that parses to that tree.
	for _, attempt := range attempts {
		if got, err := parseStream(attempt); err == nil && slices.EqualFunc(got, roots, equal) {
			return bom + attempt, nil
		}
	}
	return "", fmt.Errorf("the layout of the file does not allow setting %s without changing other values", path)
}

// editor produces edited texts. Its methods return candidate texts ("attempts") in order of
// preference. They also apply the intended change to the parsed tree, so that Set can check each
// attempt against that tree.
type editor struct {
	lines
	layout
}

// position is a node and its surroundings.
type position struct {
	node   *yaml.Node
	key    *yaml.Node // nil for a root and for an item of a list
	inFlow bool       // The node is inside of {} or [].
	path   Path
}

func (p position) errorf(format string, args ...any) error {
	name := p.path.String()
	if name == "" {
		name = "the document"
	}
	return fmt.Errorf("line %d: %s %s", p.node.Line, name, fmt.Sprintf(format, args...))
}

// set writes a value at a path below a position, and updates the parsed tree. The parser does not report
// where a node ends, so set returns several attempts at the edited text. The caller takes the first
// attempt that parses to the updated tree.
func (e editor) set(at position, path Path, value *yaml.Node) ([]string, error) {
	n := at.node
	isCollection := n.Kind == yaml.MappingNode || n.Kind == yaml.SequenceNode
	isEmpty := IsNull(n) || (isCollection && len(n.Content) == 0)

	switch {
	case isEmpty:
		value = Nest(path, value)
		if value == nil {
			return nil, at.errorf("is empty")
		}
		return e.fillEmpty(at, value), nil
	case len(path) == 0:
		return e.replaceScalar(at, value)
	case n.Kind == yaml.AliasNode:
		return nil, at.errorf("is an alias (*%s), so %s cannot be set there", n.Value, path)
	case path[0].Kind == EmbeddedStep && n.Style&yaml.LiteralStyle != 0:
		return e.setEmbedded(at, path[1:], value)
	}

	below, err := at.findChild(path)
	if err != nil {
		return nil, err
	}
	if below.node == nil {
		return e.appendChild(at, path, value)
	}
	return e.set(below, path[1:], value)
}

// findChild returns the position to which the first step of a path leads. The position's node is nil
// if the key or the item does not exist yet, but can be appended.
func (p position) findChild(path Path) (position, error) {
	n := p.node
	step := path[0]
	below := position{inFlow: n.Style&yaml.FlowStyle != 0, path: append(slices.Clip(p.path), step)}

	switch {
	case step.Kind == KeyStep && n.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			if resolveAlias(pair[0]).Value != step.Key {
				continue
			}
			if below.node != nil {
				return position{}, p.errorf("has the key %s twice", step.Key)
			}
			below.key = pair[0]
			below.node = pair[1]
		}

		// A new key would hide the whole mapping or list that a merge key supplies.
		merged := Get(n, step.Key)
		inheritsCollection := below.node == nil && merged != nil && len(merged.Content) > 0
		if inheritsCollection {
			return position{}, p.errorf("gets %s from a merge key (<<), so %s cannot be set there", step.Key, path)
		}
	case step.Kind == IndexStep && n.Kind == yaml.SequenceNode && step.Index >= 0 && step.Index <= len(n.Content):
		if step.Index < len(n.Content) {
			below.node = n.Content[step.Index]
		}
	default:
		return position{}, p.errorf("has no place for %s", path)
	}
	return below, nil
}

// appendChild appends the first step of a path to a mapping or a list, with the rest of the path and
// the value below it. It returns the candidate texts, and updates the parsed tree.
func (e editor) appendChild(at position, path Path, value *yaml.Node) ([]string, error) {
	if path[0].Kind == IndexStep { // The new item is the first of the added items.
		path = slices.Concat(Path{}.Index(0), path[1:])
	}
	added := Nest(path, value)
	if added == nil {
		return nil, at.errorf("has no %s", path)
	}

	n := at.node
	var attempts []string
	if n.Style&yaml.FlowStyle != 0 {
		attempts = e.appendFlow(n, added)
	} else {
		attempts = e.appendBlock(n, added)
	}

	n.Content = append(n.Content, added.Content...)
	return attempts, nil
}

// replaceScalar replaces a scalar, or an alias of a scalar. It returns the edited text as the only
// candidate, and updates the parsed tree, against which the caller checks that text.
func (e editor) replaceScalar(at position, value *yaml.Node) ([]string, error) {
	n := at.node
	if resolveAlias(n).Kind != yaml.ScalarNode || value.Kind != yaml.ScalarNode {
		return nil, at.errorf("is not a single value")
	}

	old := n.Value // as it is written in the text
	next := *value
	switch quotes := n.Style & (yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle); {
	case n.Kind == yaml.AliasNode:
		old = "*" + old
	case n.Style&yaml.TaggedStyle != 0 && n.Tag != "!!str":
		return nil, at.errorf("has the tag %s", n.Tag)
	case quotes != 0:
		old = e.formatFlow(n)
		next.Style = quotes
	}

	from := e.valueOffset(n)
	if !strings.HasPrefix(e.text[from:], old) {
		return nil, at.errorf("is written on several lines or with escapes")
	}

	edited := e.text[:from] + e.formatFlow(&next) + e.text[from+len(old):]

	next.Anchor = n.Anchor
	if n.Style&yaml.TaggedStyle != 0 {
		next.Tag = n.Tag
	}
	*n = next
	return []string{edited}, nil
}

var emptyValue = regexp.MustCompile(`^(?:\{\s*\}|\[\s*\]|null|Null|NULL|~)`)

// fillEmpty replaces an empty value (null, {} or []) with the given value. It returns the candidate texts,
// and updates the parsed tree.
func (e editor) fillEmpty(at position, value *yaml.Node) []string {
	attempts := e.proposeFills(at, value)

	n := at.node
	n.Kind = value.Kind
	n.Tag = ""
	n.Style = value.Style
	n.Value = value.Value
	n.Content = value.Content

	return attempts
}

// proposeFills returns the candidate texts in which a value replaces an empty value. If the value can
// be written as an indented block, that form precedes the form on one line.
func (e editor) proposeFills(at position, value *yaml.Node) []string {
	from, to := e.locateEmptyValue(at.node)
	before := strings.TrimRight(e.text[:from], " \t")
	after := e.text[to:]

	inline := e.text[:from] + e.formatFlow(value) + after
	if from == to {
		inline = before + " " + e.formatFlow(value) + after
	}
	if at.inFlow || e.json || value.Kind == yaml.ScalarNode {
		return []string{inline}
	}

	emptied := splitLines(before + after)
	switch {
	case at.key != nil: // The block goes below its key.
		indent := at.key.Column - 1
		if value.Kind == yaml.MappingNode || !e.compactLists {
			indent += e.indent
		}
		block := e.formatBlock(value, indent, e.lineBreak(e.lineIndex(at.key)))
		return []string{emptied.insertAfter(emptied.lineIndex(at.key), block), inline}
	case len(at.path) == 0: // The block is the whole document.
		last := len(emptied.all) - 1
		block := e.formatBlock(value, 0, emptied.lineBreak(last))
		return []string{emptied.insertAfter(last, block), inline}
	}
	return []string{inline}
}

// locateEmptyValue returns the range of bytes that holds null, {} or []. The range is empty if the
// value is omitted, as in "key:".
func (e editor) locateEmptyValue(n *yaml.Node) (from, to int) {
	if n.Kind == yaml.ScalarNode && n.Value == "" {
		from = e.offset(n)
		return from, from
	}

	from = e.valueOffset(n)
	return from, from + len(emptyValue.FindString(e.text[from:]))
}

// appendBlock appends entries to a mapping, or items to a list. The mapping or list must be in
// block style. The parser does not report where a node ends, so the result has one edited text for
// each possible end, the most likely one first.
func (e editor) appendBlock(n, added *yaml.Node) []string {
	isMapping := n.Kind == yaml.MappingNode
	last := n.Content[len(n.Content)-1]
	var indent int
	if isMapping {
		last = n.Content[len(n.Content)-2]
		indent = last.Column - 1
	} else {
		// A list with an anchor starts at the anchor, so its column differs from the
		// column of its dashes.
		dash := strings.LastIndex(e.text[:e.offset(last)], "-")
		lineStart := strings.LastIndexAny(e.text[:max(0, dash)], "\r\n") + 1
		indent = max(0, dash-lineStart)
	}

	i := e.lineIndex(last)
	block := e.formatBlock(added, indent, e.lineBreak(i))
	end := e.lastLine(i, indent, isMapping)
	attempts := []string{e.insertAfter(end, block)}

	// Also try later positions, because a literal block may continue with blank lines and with
	// lines that look like comments. The last attempt appends to the text, because a new literal
	// block needs a final line break.
	const lookaheadLines = 20
	for more := end + 1; more < min(end+lookaheadLines, len(e.all)); more++ {
		attempts = append(attempts, e.insertAfter(more, block))
	}
	return append(attempts, e.text+e.lineBreak(i)+block)
}

// appendFlow appends entries to a mapping, or items to a list. The mapping or list must be in flow
// style. The parser does not report where a node ends, so appendFlow returns one attempt for each
// closing bracket that may end the node.
func (e editor) appendFlow(n, added *yaml.Node) []string {
	const maxAttempts = 16

	last := n.Content[len(n.Content)-1]
	closer := "]"
	deepest := last // The search for the closing bracket starts at this node.
	for len(deepest.Content) > 0 {
		deepest = deepest.Content[len(deepest.Content)-1]
	}
	if n.Kind == yaml.MappingNode {
		last = n.Content[len(n.Content)-2] // the last key
		closer = "}"
	}

	// If the last entry has its own line, so does the new entry.
	spacing := " "
	if e.startsLine(last) {
		i := e.lineIndex(last)
		indentation := e.text[e.all[i].start:e.offset(last)]
		spacing = e.lineBreak(i) + indentation
	}
	content := spacing + e.flowContent(added)

	var attempts []string
	for at := e.offset(deepest); len(attempts) < maxAttempts; at++ {
		i := strings.Index(e.text[at:], closer)
		if i < 0 {
			break
		}
		at += i

		before := strings.TrimRight(e.text[:at], " \t\r\n")
		if strings.HasSuffix(before, ",") {
			attempts = append(attempts, before+content+","+e.text[len(before):])
		} else {
			attempts = append(attempts, before+","+content+e.text[len(before):])
		}
	}
	return attempts
}

// setEmbedded edits the document in a literal block, and replaces only the lines that changed.
func (e editor) setEmbedded(at position, path Path, value *yaml.Node) ([]string, error) {
	n := at.node
	edited, err := Set(n.Value, 0, path, value)
	if err != nil {
		return nil, at.errorf("contains YAML that cannot be edited: %v", err)
	}
	oldLines := slices.Collect(strings.Lines(n.Value))
	newLines := slices.Collect(strings.Lines(edited))

	// The block's indentation is what a line has in the file, but not in the block's value.
	first := e.lineIndex(n) + 1
	sample := slices.IndexFunc(oldLines, func(line string) bool { return strings.TrimSpace(line) != "" })
	if sample < 0 || first+len(oldLines) > len(e.all) {
		return nil, at.errorf("is empty")
	}
	sampleInValue := strings.TrimSuffix(oldLines[sample], "\n")
	indent := max(0, len(e.lineText(first+sample))-len(sampleInValue))

	skipped, removed, added := diffLines(oldLines, newLines)
	lineBefore := first + skipped - 1
	from := e.all[lineBefore].next
	to := e.all[lineBefore+len(removed)].next

	lineBreak := e.lineBreak(lineBefore)
	block := indentLines(strings.Join(added, ""), indent, lineBreak)
	lastLine := e.all[first+len(oldLines)-1]
	endsWithoutLineBreak := to == len(e.text) && lastLine.end == lastLine.next
	if endsWithoutLineBreak {
		block = strings.TrimSuffix(block, lineBreak)
	}

	n.Value = edited
	return []string{e.text[:from] + block + e.text[to:]}, nil
}

// diffLines strips the lines that two texts share at their start and at their end. It returns the
// number of lines stripped at the start, and the rest of each text.
func diffLines(before, after []string) (skipped int, removed, added []string) {
	for len(before) > 0 && len(after) > 0 && before[0] == after[0] {
		before = before[1:]
		after = after[1:]
		skipped++
	}

	for len(before) > 0 && len(after) > 0 && before[len(before)-1] == after[len(after)-1] {
		before = before[:len(before)-1]
		after = after[:len(after)-1]
	}
	return skipped, before, after
}
