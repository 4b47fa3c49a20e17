package fix

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/source"
	"github.com/kernel-gossip/kernel-gossip/cmd/kubectl-gossip/internal/fix/yamledit"
)

// firstMarker is the number in the first marker value. No real container has 70,001 cores or a limit of 70001m.
const firstMarker = 70001

// marker returns the marker value for candidate i. If the replaced value is a plain number, the
// marker is a plain number too, so that the YAML type does not change.
func marker(i int, replaced string) string {
	if _, err := strconv.ParseFloat(replaced, 64); err == nil {
		return strconv.Itoa(firstMarker + i)
	}
	return strconv.Itoa(firstMarker+i) + "m"
}

// markers are the marker values for a numbered list of candidates.
type markers struct {
	section manifest.Section
	mark    func(candidates []int) source.Input
	// rejected lists the candidates whose marker made a rendering fail even when no other marker
	// was set.
	rejected []int
}

// arrival sets a marker at each candidate, renders the manifests, and returns the candidate whose
// marker appears in the container. If the rendering fails, arrival tries each half of the
// candidates, because a template may reject a single marker.
func (s *search) arrival(ctx context.Context, m *markers, candidates []int) (int, bool) {
	if len(candidates) == 0 || s.renderings >= maxRenderings || ctx.Err() != nil {
		return 0, false
	}
	in := m.mark(candidates)
	in.Trial = true
	rendering, err := s.render(ctx, in)
	if err != nil && len(candidates) == 1 {
		m.rejected = append(m.rejected, candidates[0])
	} else if err != nil {
		if i, ok := s.arrival(ctx, m, candidates[:len(candidates)/2]); ok {
			return i, true
		}
		return s.arrival(ctx, m, candidates[len(candidates)/2:])
	}
	i := s.markerIn(rendering, m.section)
	return i, slices.Contains(candidates, i)
}

// markerIn returns the candidate whose marker the container has, or a negative number.
func (s *search) markerIn(rendering manifest.Rendering, section manifest.Section) int {
	got := rendering.Find(s.before.ID).CPU(section)
	switch {
	case got == nil:
		return -1
	case got.Value() >= firstMarker:
		return int(got.Value() - firstMarker)
	}
	return int(got.MilliValue() - firstMarker)
}

func indices(n int) []int {
	all := make([]int, n)
	for i := range all {
		all[i] = i
	}
	return all
}

// span is a range of bytes in a text.
type span struct{ from, to int }

func (s span) replace(text, with string) string { return text[:s.from] + with + text[s.to:] }

var (
	// cpuKey matches the text that precedes a number. A match means that the number is probably a
	// CPU quantity, or has a YAML anchor.
	cpuKey = regexp.MustCompile(`(?i)cpu|core|limit|request|&`)
	// genericKey matches the text that precedes a number. A match means that only a nearby line can
	// show what the number stands for, as in a JSON patch.
	genericKey = regexp.MustCompile(`(?i)value|max|^\W*$`)
)

// numbers returns the words of a text that start like a number.
func numbers(text string) iter.Seq[span] {
	startsNumber := func(c byte) bool { return c == '.' || '0' <= c && c <= '9' }
	inWord := func(c byte) bool {
		return startsNumber(c) || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || c == '_' || c == '+' || c == '/' || c == '-'
	}
	return func(yield func(span) bool) {
		for from := 0; from < len(text); {
			if text[from] == '-' && from > 0 && text[from-1] == ':' { // a default, as in ${CPU:-500m}
				from++
				continue
			}
			to := from
			for to < len(text) && inWord(text[to]) {
				to++
			}
			if startsNumber(text[from]) && !yield(span{from, to}) {
				return
			}
			from = to + 1
		}
	}
}

// occurrences searches a text for quantities that equal a given value and may refer to CPU. It
// returns their positions. It searches the raw text rather than a YAML tree, so it also finds
// quantities in inline patches, strings and env files.
func occurrences(text string, values ...*resource.Quantity) []span {
	const keyLength, nearby, longestLine = 40, 200, 4096
	var all []span
	for at := range numbers(text) {
		if q := manifest.Quantity(text[at.from:at.to]); q == nil || !slices.ContainsFunc(values, func(value *resource.Quantity) bool { return manifest.Same(q, value) }) {
			continue
		}
		line := text[max(0, at.from-longestLine):at.from]
		line = line[strings.LastIndexAny(line, "\r\n")+1:]
		key, around := line[max(0, len(line)-keyLength):], text[max(0, at.from-nearby):min(len(text), at.to+nearby)]
		isCPU := text[at.to-1] == 'm' || cpuKey.MatchString(key) || genericKey.MatchString(key) && strings.Contains(strings.ToLower(around), "cpu")
		if isCPU && !strings.HasPrefix(strings.TrimSpace(line), "#") {
			all = append(all, at)
		}
	}
	return all
}

// place is the position of a quantity in a file.
type place struct {
	file *source.File
	text string
	span
}

func (p *place) String() string {
	return fmt.Sprintf("%s:%d", p.file.Name, 1+strings.Count(p.text[:p.from], "\n"))
}

// trace returns the place that sets the container's present limit or request, or nil. It searches
// only the files that the given filter accepts.
func (s *search) trace(ctx context.Context, from *state, section manifest.Section, include func(*source.File) bool) *place {
	if t := s.traced; t != nil && t.from == from {
		if i := s.markerIn(t.rendering, section); 0 <= i && i < len(t.places) {
			return t.places[i]
		}
		return nil
	}
	places := s.placesOf(from, include, from.rendering.Find(s.before.ID).CPU(section))
	mark := func(candidates []int) source.Input { return markPlaces(from, places, candidates) }
	i, ok := s.arrival(ctx, &markers{section: section, mark: mark}, indices(len(places)))
	if !ok {
		return nil
	}
	return places[i]
}

func isInput(f *source.File) bool { return f.Scope != source.ReadOnly }

// traced is a rendering with a marker at each of the places.
type traced struct {
	from      *state
	places    []*place
	rendering manifest.Rendering
}

// traceAll traces several values with one rendering.
func (p *planner) traceAll(ctx context.Context, from *state, values []*resource.Quantity) error {
	places := p.placesOf(from, isInput, values...)
	documents, err := p.Source.Render(ctx, markPlaces(from, places, indices(len(places))))
	p.traced = &traced{from, places, manifest.Read(documents)}
	return err
}

// placesOf returns the places that have one of the values.
func (p *planner) placesOf(from *state, include func(*source.File) bool, values ...*resource.Quantity) []*place {
	var places []*place
	for _, f := range p.Source.Files {
		if text := from.changes.Text(f); include(f) {
			for _, at := range occurrences(text, values...) {
				places = append(places, &place{f, text, at})
			}
		}
	}
	return places
}

// markPlaces sets the markers of the candidates, which must be in ascending order.
func markPlaces(from *state, places []*place, candidates []int) source.Input {
	marked := maps.Clone(from.changes)
	var b strings.Builder
	done := 0
	for n, i := range candidates {
		p := places[i]
		b.WriteString(p.text[done:p.from] + marker(i, p.text[p.from:p.to]))
		if done = p.to; n+1 == len(candidates) || places[candidates[n+1]].file != p.file {
			marked[p.file], done = b.String()+p.text[done:], 0
			b.Reset()
		}
	}
	return source.Input{Changes: marked, Trial: true}
}

// scalarAt returns the path of the YAML scalar that contains a span of a text. The last result
// reports whether the span covers the whole scalar. The node is nil if the text is not YAML.
func scalarAt(text string, at span) (document int, path yamledit.Path, node *yaml.Node, whole bool) {
	const sentinel = "7000170001m"
	text = at.replace(text, sentinel)
	parts := yamledit.Split(text)
	first := max(0, slices.IndexFunc(parts, func(p yamledit.Part) bool { return at.from < p.To }))
	documents, _ := parts[first].Parse(text)
	for i, root := range documents {
		yamledit.Walk(root, nil, func(p yamledit.Path, n *yaml.Node) {
			if !whole && n.Kind == yaml.ScalarNode && strings.Contains(n.Value, sentinel) && (node == nil || n.Value == sentinel) {
				document, path, node, whole = first+i, p, n, n.Value == sentinel
			}
		})
	}
	return document, path, node, whole
}

// replaceValue proposes to change the present value where it is written. If the container has no
// request, it proposes to add the request next to the limit.
func (s *search) replaceValue(ctx context.Context, from *state) iter.Seq[proposal] {
	return func(yield func(proposal) bool) {
		want := s.pending(from)[0]
		section := want.section
		if from.rendering.Find(s.before.ID).CPU(section) == nil && !s.isIncomplete() {
			section = manifest.Limits
		}
		at := s.trace(ctx, from, section, isInput)
		if at == nil {
			return
		}
		document, path, node, whole := scalarAt(at.text, at.span)
		if at.file.IsClusterVariable(document, path) && section == want.section && !s.Shared {
			s.variablePlace = at
			return
		}
		if !s.mayEdit(at.file) {
			switch {
			case at.file.Protected != "" && at.file.InChart: // Any values file can override the default.
			case at.file.Protected != "":
				s.blocked, s.protectedPlace = at.file, at
			case s.sharedPlace == nil:
				s.claim(at.file)
				s.sharedPlace = at
			}
			return
		}
		if section != want.section {
			if n := len(path) - 2; whole && n >= 0 && slices.Equal(path[n:], yamledit.Keys("limits", "cpu")) {
				yield(s.setResources(source.Location{File: at.file, Document: document, Path: path[:n]}, []setting{want}))
			}
			return
		}
		wasNumber := whole && node.Style == 0 && !strings.HasSuffix(at.text[:at.to], "m")
		yield(proposal{file: at.file, inPlace: true, numberFirst: wasNumber && want.value.MilliValue()%1000 == 0, edit: func(text string, spell spelling) (string, error) {
			if whole {
				if edited, err := yamledit.Set(text, document, path, spell(want.value)); err == nil {
					return edited, nil
				}
			}
			if text != at.text {
				return "", errors.New("the value has moved")
			}
			// The quantity is part of a longer string, or the file is not YAML. Replace the raw
			// text, and rely on the rendering to verify the edit.
			return at.replace(text, spell(want.value).Value), nil
		}})
	}
}
