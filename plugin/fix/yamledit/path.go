package yamledit

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Path leads from the root of a document to a value. The zero value is the root.
type Path []Step

// Step is one element of a Path.
type Step struct {
	Kind  StepKind
	Key   string
	Index int
}

// StepKind is the kind of node that a Step selects.
type StepKind int

const (
	// KeyStep selects a key of a mapping.
	KeyStep StepKind = iota
	// IndexStep selects an item of a list. An index that equals the length of the list appends an item.
	IndexStep
	// EmbeddedStep enters the YAML document in a literal block (|).
	EmbeddedStep
)

// Keys returns the path of nested keys.
func Keys(keys ...string) Path { return Path{}.Key(keys...) }

// Key returns a copy of the path with more keys.
func (p Path) Key(keys ...string) Path {
	p = slices.Clip(p)
	for _, key := range keys {
		p = append(p, Step{Key: key})
	}
	return p
}

// Index returns a copy of the path that selects an item of a list.
func (p Path) Index(i int) Path { return append(slices.Clip(p), Step{Kind: IndexStep, Index: i}) }

// Embedded returns a copy of the path that enters a literal block.
func (p Path) Embedded() Path { return append(slices.Clip(p), Step{Kind: EmbeddedStep}) }

// Last returns the last key, or "" if the path does not end with a key.
func (p Path) Last() string {
	if len(p) == 0 {
		return ""
	}
	return p[len(p)-1].Key
}

// LeadingKeys returns the path up to the first list or literal block that it enters.
func (p Path) LeadingKeys() Path {
	if i := slices.IndexFunc(p, func(s Step) bool { return s.Kind != KeyStep }); i >= 0 {
		return p[:i]
	}
	return p
}

// In returns the node at the path below a root, or nil.
func (p Path) In(n *yaml.Node) *yaml.Node {
	for _, s := range p {
		switch items := Items(n); {
		case s.Kind == KeyStep:
			n = Get(n, s.Key)
		case s.Kind == IndexStep && s.Index < len(items):
			n = items[s.Index]
		case s.Kind == EmbeddedStep:
			n = Structure(Text(n))
		default:
			return nil
		}
	}
	return n
}

// String returns the path in the form a.b[0].c.
func (p Path) String() string {
	var b strings.Builder
	for _, s := range p {
		switch s.Kind {
		case KeyStep:
			b.WriteString("." + s.Key)
		case IndexStep:
			fmt.Fprintf(&b, "[%d]", s.Index)
		case EmbeddedStep:
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

// Nest returns a tree that has the value at the path, and nothing else. It returns nil if the path
// enters a literal block or skips items of a list.
func Nest(path Path, value *yaml.Node) *yaml.Node {
	for _, s := range slices.Backward(path) {
		switch {
		case s.Kind == KeyStep:
			value = Mapping(String(s.Key), value)
		case s.Kind == IndexStep && s.Index == 0:
			value = List(value)
		default:
			return nil
		}
	}
	return value
}

// Mapping returns a mapping of alternating keys and values.
func Mapping(content ...*yaml.Node) *yaml.Node {
	return &yaml.Node{Kind: yaml.MappingNode, Content: content}
}

// List returns a list.
func List(items ...*yaml.Node) *yaml.Node { return &yaml.Node{Kind: yaml.SequenceNode, Content: items} }

// Strings returns a mapping of alternating keys and values. It omits keys whose value is empty.
func Strings(content ...string) *yaml.Node {
	m := Mapping()
	for pair := range slices.Chunk(content, 2) {
		if pair[1] != "" {
			m.Content = append(m.Content, String(pair[0]), String(pair[1]))
		}
	}
	return m
}
