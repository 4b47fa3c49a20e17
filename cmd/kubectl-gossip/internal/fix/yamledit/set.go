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
	return inDocument(text, document, func(text string, document int) (string, error) { return setInStream(text, document, path, value) })
}

func setInStream(text string, document int, path Path, value *yaml.Node) (string, error) {
	body := strings.TrimPrefix(text, byteOrderMark)
	roots, err := parseStream(body)
	if err != nil {
		return "", err
	}
	if len(roots) == 0 {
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
			return text[:len(text)-len(body)] + attempt, nil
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

func (e editor) set(at position, path Path, value *yaml.Node) ([]string, error) {
	n := at.node
	isEmpty := IsNull(n) || len(n.Content) == 0 && (n.Kind == yaml.MappingNode || n.Kind == yaml.SequenceNode)
	switch {
	case isEmpty:
		if value = Nest(path, value); value == nil {
			return nil, at.errorf("is empty")
		}
		return e.fill(at, value), nil
	case len(path) == 0:
		return e.replace(at, value)
	case n.Kind == yaml.AliasNode:
		return nil, at.errorf("is an alias (*%s), so %s cannot be set there", n.Value, path)
	case path[0].Kind == EmbeddedStep && n.Style&yaml.LiteralStyle != 0:
		return e.setEmbedded(at, path[1:], value)
	}
	step := path[0]
	below := position{inFlow: n.Style&yaml.FlowStyle != 0, path: append(slices.Clip(at.path), step)}
	switch {
	case step.Kind == KeyStep && n.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			if resolve(pair[0]).Value != step.Key {
				continue
			}
			if below.node != nil {
				return nil, at.errorf("has the key %s twice", step.Key)
			}
			below.key, below.node = pair[0], pair[1]
		}
		if merged := Get(n, step.Key); below.node == nil && merged != nil && len(merged.Content) > 0 {
			return nil, at.errorf("gets %s from a merge key (<<), so %s cannot be set there", step.Key, path)
		}
	case step.Kind == IndexStep && n.Kind == yaml.SequenceNode && step.Index >= 0 && step.Index <= len(n.Content):
		if step.Index < len(n.Content) {
			below.node = n.Content[step.Index]
		} else {
			path = slices.Concat(Path{}.Index(0), path[1:])
		}
	default:
		return nil, at.errorf("has no place for %s", path)
	}
	if below.node != nil {
		return e.set(below, path[1:], value)
	}
	added := Nest(path, value)
	if added == nil {
		return nil, at.errorf("has no %s", path)
	}
	defer func() { n.Content = append(n.Content, added.Content...) }()
	if below.inFlow {
		return e.appendFlow(n, added), nil
	}
	return e.appendBlock(n, added), nil
}

// replace replaces a scalar, or an alias of a scalar.
func (e editor) replace(at position, value *yaml.Node) ([]string, error) {
	n := at.node
	if resolve(n).Kind != yaml.ScalarNode || value.Kind != yaml.ScalarNode {
		return nil, at.errorf("is not a single value")
	}
	old, next := n.Value, *value
	switch quotes := n.Style & (yaml.SingleQuotedStyle | yaml.DoubleQuotedStyle); {
	case n.Kind == yaml.AliasNode:
		old = "*" + old
	case n.Style&yaml.TaggedStyle != 0 && n.Tag != "!!str":
		return nil, at.errorf("has the tag %s", n.Tag)
	case quotes != 0:
		old, next.Style = e.flow(n), quotes
	}
	from := e.valueOffset(n)
	if !strings.HasPrefix(e.text[from:], old) {
		return nil, at.errorf("is written on several lines or with escapes")
	}
	edited := e.text[:from] + e.flow(&next) + e.text[from+len(old):]
	if next.Anchor = n.Anchor; n.Style&yaml.TaggedStyle != 0 {
		next.Tag = n.Tag
	}
	*n = next
	return []string{edited}, nil
}

var emptyValue = regexp.MustCompile(`^(?:\{\s*\}|\[\s*\]|null|Null|NULL|~)`)

// fill replaces an empty value (null, {} or []) with the given value.
func (e editor) fill(at position, value *yaml.Node) []string {
	n := at.node
	defer func() {
		n.Kind, n.Tag, n.Style, n.Value, n.Content = value.Kind, "", value.Style, value.Value, value.Content
	}()
	from := e.offset(n)
	to := from
	if n.Kind != yaml.ScalarNode || n.Value != "" {
		from = e.valueOffset(n)
		to = from + len(emptyValue.FindString(e.text[from:]))
	}
	before := strings.TrimRight(e.text[:from], " \t")
	inline := e.text[:from] + e.flow(value) + e.text[to:]
	if from == to {
		inline = before + " " + e.flow(value) + e.text[to:]
	}
	emptied := splitLines(before + e.text[to:])
	switch {
	case at.inFlow || e.json || value.Kind == yaml.ScalarNode:
	case at.key != nil:
		i, indent := emptied.index(at.key), at.key.Column-1
		if value.Kind == yaml.MappingNode || !e.compactLists {
			indent += e.indent
		}
		return []string{emptied.insertAfter(i, e.block(value, indent, e.lineBreak(e.index(at.key)))), inline}
	case len(at.path) == 0:
		last := len(emptied.all) - 1
		return []string{emptied.insertAfter(last, e.block(value, 0, emptied.lineBreak(last))), inline}
	}
	return []string{inline}
}

// appendBlock appends entries to a mapping, or items to a list. The mapping or list must be in
// block style.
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
		indent = max(0, dash-strings.LastIndexAny(e.text[:max(0, dash)], "\r\n")-1)
	}
	i := e.index(last)
	block := e.block(added, indent, e.lineBreak(i))
	end := e.lastLine(i, indent, isMapping)
	attempts := []string{e.insertAfter(end, block)}
	// Also try later positions, because a literal block may continue with blank lines and with
	// lines that look like comments. The last attempt appends to the text, because a new literal
	// block needs a final line break.
	for more := end + 1; more < min(end+20, len(e.all)); more++ {
		attempts = append(attempts, e.insertAfter(more, block))
	}
	return append(attempts, e.text+e.lineBreak(i)+block)
}

// appendFlow appends entries to a mapping, or items to a list. The mapping or list must be in flow
// style. The parser does not report where a node ends, so appendFlow returns one attempt for each
// closing bracket that may end the node.
func (e editor) appendFlow(n, added *yaml.Node) []string {
	const maxAttempts = 16
	last, closer := n.Content[len(n.Content)-1], "]"
	deepest := last
	for len(deepest.Content) > 0 {
		deepest = deepest.Content[len(deepest.Content)-1]
	}
	if n.Kind == yaml.MappingNode {
		last, closer = n.Content[len(n.Content)-2], "}"
	}
	content := " " + e.flowContent(added)
	if i := e.index(last); e.startsLine(last) {
		content = e.lineBreak(i) + e.text[e.all[i].start:e.offset(last)] + content[1:]
	}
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
	old, next := slices.Collect(strings.Lines(n.Value)), slices.Collect(strings.Lines(edited))
	first := e.index(n) + 1
	sample := slices.IndexFunc(old, func(line string) bool { return strings.TrimSpace(line) != "" })
	if sample < 0 || first+len(old) > len(e.all) {
		return nil, at.errorf("is empty")
	}
	indent := max(0, len(e.content(first+sample))-len(strings.TrimSuffix(old[sample], "\n")))
	end := e.all[first+len(old)-1]
	for len(old) > 0 && len(next) > 0 && old[0] == next[0] {
		old, next, first = old[1:], next[1:], first+1
	}
	for len(old) > 0 && len(next) > 0 && old[len(old)-1] == next[len(next)-1] {
		old, next = old[:len(old)-1], next[:len(next)-1]
	}
	from, to := e.all[first-1].next, e.all[first+len(old)-1].next
	block := indented(strings.Join(next, ""), indent, e.lineBreak(first-1))
	if to == len(e.text) && end.end == end.next {
		block = strings.TrimSuffix(block, e.lineBreak(first-1))
	}
	n.Value = edited
	return []string{e.text[:from] + block + e.text[to:]}, nil
}
