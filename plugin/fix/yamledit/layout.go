package yamledit

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// layout is the formatting that new text adopts from the file.
type layout struct {
	indent       int
	compactLists bool // The dashes of a list are not indented below its key.
	json         bool
}

// layoutOf detects a file's indentation from its first nested mapping and its first nested list.
func layoutOf(text string, roots []*yaml.Node) layout {
	l := layout{json: json.Valid([]byte(text)) && strings.Contains(text, `"`)}
	sawList := false
	var visit func(*yaml.Node)
	visit = func(n *yaml.Node) {
		for i, child := range n.Content {
			isValue := n.Kind == yaml.MappingNode && i%2 == 1
			// A bracket, a tag or an anchor moves the start of a node away from its indentation.
			startsAtIndent := child.Style == 0 && child.Anchor == ""
			if isValue && startsAtIndent {
				key := n.Content[i-1]
				deeper := child.Column - key.Column
				switch {
				case child.Kind == yaml.MappingNode && l.indent == 0:
					l.indent = deeper
				case child.Kind == yaml.SequenceNode && !sawList:
					sawList = true
					l.compactLists = deeper == 0
				}
			}
			visit(child)
		}
	}

	for _, root := range roots {
		visit(root)
	}
	if l.indent < 2 || l.indent > 8 {
		l.indent = 2
	}
	return l
}

func (l layout) encode(n *yaml.Node) (string, error) {
	var b strings.Builder
	out := yaml.NewEncoder(&b)
	out.SetIndent(l.indent)
	if l.compactLists {
		out.CompactSeqIndent()
	}
	if err := out.Encode(n); err != nil {
		return "", err
	}
	err := out.Close()
	return b.String(), err
}

// formatBlock returns a node as indented lines, each with a line break.
func (l layout) formatBlock(n *yaml.Node, indent int, lineBreak string) string {
	text, err := l.encode(n)
	if err != nil {
		return "" // Set rejects this edit when it compares the result with the intended tree.
	}
	return indentLines(text, indent, lineBreak)
}

func indentLines(text string, indent int, lineBreak string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		line = strings.TrimSuffix(line, "\n")
		if line != "" {
			b.WriteString(strings.Repeat(" ", indent) + line)
		}
		b.WriteString(lineBreak)
	}
	return b.String()
}

// formatFlow returns a node on one line.
func (l layout) formatFlow(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "{" + l.flowContent(n) + "}"
	case yaml.SequenceNode:
		return "[" + l.flowContent(n) + "]"
	}

	isString := n.ShortTag() == "!!str"
	needsQuotes := isString && (l.json || strings.ContainsAny(n.Value, ",:[]{}#"))
	switch {
	case n.Style&yaml.SingleQuotedStyle != 0:
		return "'" + strings.ReplaceAll(n.Value, "'", "''") + "'"
	case n.Style != 0, needsQuotes:
		return strconv.Quote(n.Value)
	}
	return n.Value
}

// flowContent returns the entries or items of a node without the brackets.
func (l layout) flowContent(n *yaml.Node) string {
	var parts []string
	if n.Kind == yaml.SequenceNode {
		for _, item := range n.Content {
			parts = append(parts, l.formatFlow(item))
		}
	} else {
		for pair := range slices.Chunk(n.Content, 2) {
			parts = append(parts, l.formatFlow(pair[0])+": "+l.formatFlow(pair[1]))
		}
	}
	return strings.Join(parts, ", ")
}
