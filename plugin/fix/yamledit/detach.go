package yamledit

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Detach prepares a text so that Set can change a path without affecting the YAML anchors along
// that path. The rewritten text has the same values. An alias on the path becomes a merge key (<<),
// and only the entries on the path are copied. If the layout does not allow that, Detach returns
// the text unchanged, and Set returns an error about the alias.
func Detach(text string, document int, path Path) string {
	text, _ = inDocument(text, document, func(text string, document int) (string, error) {
		return detachInStream(text, document, path), nil
	})
	return text
}

// detachInStream replaces one alias or merged entry on the path at a time, until none is left. If no
// candidate for a replacement keeps all values, it returns the original text.
func detachInStream(text string, document int, path Path) string {
	body := strings.TrimPrefix(text, byteOrderMark)
	bom := text[:len(text)-len(body)]
	haveSameValues := func(a, b *yaml.Node) bool { return equal(Copy(a), Copy(b)) }

	for {
		roots, err := parseStream(body)
		if err != nil || document < 0 || document >= len(roots) {
			return text
		}

		e := editor{lines: splitLines(body), layout: layoutOf(body, roots)}
		attempts := e.detach(position{node: roots[document]}, path)
		if attempts == nil {
			return bom + body
		}

		i := slices.IndexFunc(attempts, func(attempt string) bool {
			got, err := parseStream(attempt)
			return err == nil && slices.EqualFunc(got, roots, haveSameValues)
		})
		if i < 0 {
			return text
		}
		body = attempts[i]
	}
}

// detach replaces the first alias or merged entry on a path. Like set, it returns attempts at the edited
// text, which the caller must verify. It returns nil if the path has no alias or merged entry.
func (e editor) detach(at position, path Path) []string {
	if len(path) == 0 {
		return nil
	}

	n := at.node
	step := path[0]
	below := position{inFlow: n.Style&yaml.FlowStyle != 0}
	switch {
	case n.Kind == yaml.AliasNode && n.Alias.Kind == yaml.MappingNode:
		return e.mergeAlias(at)
	case step.Kind == IndexStep && n.Kind == yaml.SequenceNode && step.Index >= 0 && step.Index < len(n.Content):
		below.node = n.Content[step.Index]
		return e.detach(below, path[1:])
	case step.Kind != KeyStep || n.Kind != yaml.MappingNode:
		return nil
	}

	for pair := range slices.Chunk(n.Content, 2) {
		if resolveAlias(pair[0]).Value == step.Key {
			below.key = pair[0]
			below.node = pair[1]
			return e.detach(below, path[1:])
		}
	}

	// The mapping does not have the key itself. If a merge key supplies a mapping or a list, copy that.
	merged := Get(n, step.Key)
	if merged == nil || len(merged.Content) == 0 {
		return nil
	}

	added := Mapping(String(step.Key), Copy(merged))
	if below.inFlow {
		return e.appendFlow(n, added)
	}
	return e.appendBlock(n, added)
}

// mergeAlias replaces an alias of a mapping with a new mapping, which includes the original through
// a merge key (<<).
func (e editor) mergeAlias(at position) []string {
	alias := "*" + at.node.Value
	from := e.offset(at.node)
	rest, ok := strings.CutPrefix(e.text[from:], alias)
	if !ok {
		return nil
	}

	inline := e.text[:from] + "{<<: " + alias + "}" + rest
	if at.inFlow || at.key == nil {
		return []string{inline}
	}

	// Prefer a new line below the key.
	keyLine := e.lineIndex(at.key)
	withoutAlias := splitLines(strings.TrimRight(e.text[:from], " \t") + rest)
	mergeLine := indentLines("<<: "+alias, at.key.Column-1+e.indent, e.lineBreak(keyLine))
	return []string{withoutAlias.insertAfter(keyLine, mergeLine), inline}
}
