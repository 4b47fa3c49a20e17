// Package yamledit changes one value in YAML or JSON text and keeps all other bytes.
//
// The parser is used only to find positions, and the text is never regenerated from a parsed tree.
// Every edit is parsed again and compared with the intended tree, so an edit is either exact or
// refused.
package yamledit

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// MaxDocumentSize limits the memory for a tree, which is about 15 times as large as its text.
const MaxDocumentSize = 8 << 20

// maxNodes limits the size of a document after its aliases are expanded. Callers can therefore walk
// a document without enforcing a limit themselves.
const maxNodes = 5_000_000

// Parse returns the root node of each document. A node's line is relative to its document.
func Parse(text string) ([]*yaml.Node, error) {
	var roots []*yaml.Node
	for _, p := range Split(text) {
		some, err := p.Parse(text)
		if err != nil {
			return nil, err
		}
		roots = append(roots, some...)
	}
	return roots, nil
}

// Parse returns the root node of each document in the part.
func (p Part) Parse(text string) ([]*yaml.Node, error) {
	if p.To-p.From > MaxDocumentSize {
		return nil, fmt.Errorf("a document is larger than %d MiB", MaxDocumentSize>>20)
	}

	roots, err := parseStream(p.In(text))
	if err != nil {
		// Parse again to get an error with the line numbers of the whole text.
		_, located := parseStream(p.paddedText(text))
		return nil, locateEncoding(p.paddedText(text), cmp.Or(located, err))
	}
	// An empty part after a separator counts as a document, so that later documents keep their indexes.
	if len(roots) == 0 && p.From > 0 {
		roots = []*yaml.Node{{Kind: yaml.ScalarNode, Tag: "!!null"}}
	}
	return roots, nil
}

// locateEncoding adds the first line that is not UTF-8 to an error, because the parser reports none.
func locateEncoding(text string, err error) error {
	isInvalid := func(line string) bool { return !utf8.ValidString(line) }
	if i := slices.IndexFunc(strings.Split(text, "\n"), isInvalid); i >= 0 {
		return fmt.Errorf("line %d is not encoded in UTF-8: %w", i+1, err)
	}
	return err
}

func parseStream(text string) ([]*yaml.Node, error) {
	var roots []*yaml.Node
	in := yaml.NewDecoder(strings.NewReader(text))
	for {
		var document yaml.Node
		err := in.Decode(&document)
		if errors.Is(err, io.EOF) {
			return roots, nil
		}
		if err != nil {
			return nil, err
		}

		if expandedSize(document.Content[0], map[*yaml.Node]int{}) >= maxNodes {
			return nil, errors.New("yaml: an alias contains itself or expands to too many values")
		}
		roots = append(roots, document.Content[0])
	}
}

// expandedSize counts the nodes of a tree with its aliases expanded, up to maxNodes. The map caches
// the sizes of the nodes that have anchors.
func expandedSize(n *yaml.Node, anchors map[*yaml.Node]int) int {
	n = resolveAlias(n)
	if size, known := anchors[n]; known {
		return size
	}
	if n.Anchor != "" {
		anchors[n] = maxNodes // If an alias inside this node refers to the node itself, the cycle exceeds the limit.
	}

	size := 1
	for _, child := range n.Content {
		size = min(maxNodes, size+expandedSize(child, anchors))
	}

	if n.Anchor != "" {
		anchors[n] = size
	}
	return size
}

func resolveAlias(n *yaml.Node) *yaml.Node {
	if n != nil && n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// Entries returns the keys and values of a mapping, with aliases and merge keys resolved. If a key occurs
// twice, the last value counts, as it does in Helm and kubectl. Other nodes have no entries.
func Entries(n *yaml.Node) iter.Seq2[string, *yaml.Node] {
	var keys []string
	values := map[string]*yaml.Node{}
	add := func(key string, value *yaml.Node, replace bool) {
		if values[key] == nil {
			keys = append(keys, key)
		} else if !replace {
			return
		}
		values[key] = value
	}

	n = resolveAlias(n)
	if n != nil && n.Kind == yaml.MappingNode {
		for pair := range slices.Chunk(n.Content, 2) {
			if pair[0].Tag != "!!merge" {
				add(resolveAlias(pair[0]).Value, resolveAlias(pair[1]), true)
				continue
			}

			// A merge key has a list of mappings or a single mapping. Neither replaces an existing key.
			for _, merged := range append(Items(pair[1]), pair[1]) {
				for key, value := range Entries(merged) {
					add(key, value, false)
				}
			}
		}
	}

	return func(yield func(string, *yaml.Node) bool) {
		for _, key := range keys {
			if !yield(key, values[key]) {
				return
			}
		}
	}
}

// Items returns the items of a list, with aliases resolved. Other nodes have no items.
func Items(n *yaml.Node) []*yaml.Node {
	n = resolveAlias(n)
	if n == nil || n.Kind != yaml.SequenceNode {
		return nil
	}
	items := make([]*yaml.Node, len(n.Content))
	for i, item := range n.Content {
		items[i] = resolveAlias(item)
	}
	return items
}

// Get returns the node below nested keys, or nil.
func Get(n *yaml.Node, keys ...string) *yaml.Node {
	for _, wanted := range keys {
		entries := Entries(n)
		n = nil
		for key, value := range entries {
			if key == wanted {
				n = value
			}
		}
	}
	return n
}

// Text returns the scalar below nested keys, or "" if it is absent or null.
func Text(n *yaml.Node, keys ...string) string {
	n = Get(n, keys...)
	if IsNull(n) {
		return ""
	}
	return n.Value
}

// IsNull reports whether a node is absent or null.
func IsNull(n *yaml.Node) bool {
	if n == nil {
		return true
	}
	return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null"
}

// Walk visits a node and everything below it, parents first. It also enters literal blocks (|) that
// contain a YAML mapping or list.
func Walk(n *yaml.Node, path Path, visit func(Path, *yaml.Node)) {
	if n == nil {
		return
	}

	visit(path, n)
	for key, value := range Entries(n) {
		Walk(value, path.Key(key), visit)
	}
	for i, item := range Items(n) {
		Walk(item, path.Index(i), visit)
	}

	if n.Style&yaml.LiteralStyle != 0 {
		Walk(Structure(n.Value), path.Embedded(), visit)
	}
}

// Structure returns the mapping or list that a string holds as YAML or JSON, or nil.
func Structure(text string) *yaml.Node {
	if roots, err := Parse(text); err == nil && len(roots) == 1 && roots[0].Kind != yaml.ScalarNode {
		return roots[0]
	}
	return nil
}

// Copy returns a node with its aliases and merge keys resolved, and without anchors and comments.
func Copy(n *yaml.Node) *yaml.Node {
	n = resolveAlias(n)
	c := &yaml.Node{Kind: n.Kind, Value: n.Value}
	if n.Kind == yaml.ScalarNode {
		c.Tag = n.Tag
		c.Style = n.Style
	}

	for key, value := range Entries(n) {
		c.Content = append(c.Content, String(key), Copy(value))
	}
	for _, item := range Items(n) {
		c.Content = append(c.Content, Copy(item))
	}
	return c
}

// String returns a string node. It is quoted only if YAML would otherwise read it as another type.
func String(s string) *yaml.Node {
	n := &yaml.Node{Kind: yaml.ScalarNode, Value: s}
	switch {
	case strings.Contains(s, "\n"):
		n.Style = yaml.LiteralStyle
	case n.ShortTag() != "!!str", slices.Contains([]string{"y", "n", "yes", "no", "on", "off"}, strings.ToLower(s)): // booleans of YAML 1.1
		n.Style = yaml.DoubleQuotedStyle
	}
	return n
}

// Plain returns a scalar without quotes, such as a number.
func Plain(s string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: s} }

// Encode returns a node as a block of YAML.
func Encode(n *yaml.Node) (string, error) { return layout{indent: 2, compactLists: true}.encode(n) }

// equal compares two trees without their comments and styles.
func equal(a, b *yaml.Node) bool {
	if a.Kind != b.Kind || a.Value != b.Value || a.Anchor != b.Anchor {
		return false
	}
	if a.Kind == yaml.ScalarNode && a.ShortTag() != b.ShortTag() {
		return false
	}
	return slices.EqualFunc(a.Content, b.Content, equal)
}
