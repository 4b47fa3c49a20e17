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

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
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
	mark    func(candidates []int) render.Input
	// rejected lists the candidates whose marker made a rendering fail even when no other marker
	// was set.
	rejected []int
}

// findArrivingMarker sets a marker at each candidate, renders the manifests, and returns the candidate whose
// marker appears in the container. If the rendering fails, it tries each half of the
// candidates, because a template may reject a single marker.
func (s *search) findArrivingMarker(ctx context.Context, m *markers, candidates []int) (int, bool) {
	if len(candidates) == 0 || s.renderCount >= maxRenderings || ctx.Err() != nil {
		return 0, false
	}

	in := m.mark(candidates)
	in.Trial = true
	rendering, err := s.render(ctx, in)
	if err != nil && len(candidates) == 1 {
		m.rejected = append(m.rejected, candidates[0])
	}
	if err != nil && len(candidates) > 1 {
		half := len(candidates) / 2
		if i, ok := s.findArrivingMarker(ctx, m, candidates[:half]); ok {
			return i, true
		}
		return s.findArrivingMarker(ctx, m, candidates[half:])
	}

	// A marker that did not arrive yields a number that is not among the candidates.
	i := s.markerIn(rendering, m.section)
	return i, slices.Contains(candidates, i)
}

// markerIn returns the number of the candidate whose marker is the container's limit or request. Candidate i
// has the marker firstMarker+i. The caller must check the range, because an ordinary value yields a
// meaningless, usually negative, number.
func (s *search) markerIn(rendering manifest.Rendering, section manifest.Section) int {
	got := rendering.Find(s.before.ID).CPU(section)
	switch {
	case got == nil:
		return -1
	case got.Value() >= firstMarker: // The marker was written without the suffix m.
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

// findNumbers returns the words of a text that start like a number.
func findNumbers(text string) iter.Seq[span] {
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	startsNumber := func(c byte) bool { return c == '.' || isDigit(c) }
	inWord := func(c byte) bool {
		isLetter := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
		return startsNumber(c) || isLetter || c == '_' || c == '+' || c == '/' || c == '-'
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

// findCPUQuantities searches a text for quantities that equal a given value and may refer to CPU. It
// returns their positions. It searches the raw text rather than a YAML tree, so it also finds
// quantities in inline patches, strings and env files.
func findCPUQuantities(text string, values ...*resource.Quantity) []span {
	var all []span
	for at := range findNumbers(text) {
		q := manifest.Quantity(text[at.from:at.to])
		isEqual := func(value *resource.Quantity) bool { return manifest.Same(q, value) }
		if q != nil && slices.ContainsFunc(values, isEqual) && mayReferToCPU(text, at) {
			all = append(all, at)
		}
	}
	return all
}

// mayReferToCPU judges a quantity by its unit and by the text around it. A line that is a comment
// does not count.
func mayReferToCPU(text string, at span) bool {
	const ( // in bytes
		keyLength   = 40
		nearby      = 200
		longestLine = 4096
	)

	preceding := text[max(0, at.from-longestLine):at.from]
	line := preceding[strings.LastIndexAny(preceding, "\r\n")+1:]
	if strings.HasPrefix(strings.TrimSpace(line), "#") {
		return false
	}

	key := line[max(0, len(line)-keyLength):]
	isMillicores := text[at.to-1] == 'm'
	if isMillicores || cpuKey.MatchString(key) {
		return true
	}

	around := text[max(0, at.from-nearby):min(len(text), at.to+nearby)]
	return genericKey.MatchString(key) && strings.Contains(strings.ToLower(around), "cpu")
}

// place is the position of a quantity in a file.
type place struct {
	file *render.File
	text string
	span
}

func (p *place) String() string {
	return fmt.Sprintf("%s:%d", p.file.Name, 1+strings.Count(p.text[:p.from], "\n"))
}

// traceValue returns the place that sets the container's present limit or request, or nil. It searches
// only the files that the given filter accepts. Each occurrence of the value is replaced with a unique
// marker, and a rendering shows which marker reaches the container.
func (s *search) traceValue(ctx context.Context, from *state, section manifest.Section, include func(*render.File) bool) *place {
	if t := s.traced; t != nil && t.from == from { // A batch has already rendered the markers.
		if i := s.markerIn(t.rendering, section); 0 <= i && i < len(t.places) {
			return t.places[i]
		}
		return nil
	}

	present := from.rendering.Find(s.before.ID).CPU(section)
	places := s.placesOf(from, include, present)
	mark := func(candidates []int) render.Input { return markPlaces(from, places, candidates) }
	i, ok := s.findArrivingMarker(ctx, &markers{section: section, mark: mark}, indices(len(places)))
	if !ok {
		return nil
	}
	return places[i]
}

func isInput(f *render.File) bool { return f.Scope != render.ReadOnly }

// traced is a rendering with a marker at each of the places.
type traced struct {
	from      *state
	places    []*place
	rendering manifest.Rendering
}

// traceAll renders once with a marker at every occurrence of the values, and stores the result for
// traceValue.
func (p *planner) traceAll(ctx context.Context, from *state, values []*resource.Quantity) error {
	places := p.placesOf(from, isInput, values...)
	documents, err := p.Source.Render(ctx, markPlaces(from, places, indices(len(places))))
	p.traced = &traced{from, places, manifest.Read(documents)}
	return err
}

// placesOf returns the places that have one of the values.
func (p *planner) placesOf(from *state, include func(*render.File) bool, values ...*resource.Quantity) []*place {
	var places []*place
	for _, f := range p.Source.Files {
		if text := from.changes.Text(f); include(f) {
			for _, at := range findCPUQuantities(text, values...) {
				places = append(places, &place{f, text, at})
			}
		}
	}
	return places
}

// markPlaces returns an input in which markers replace the quantities at some places. The candidates are
// indexes into places, and must be in ascending order.
func markPlaces(from *state, places []*place, candidates []int) render.Input {
	marked := maps.Clone(from.changes)
	var b strings.Builder
	copied := 0 // how many bytes of the current file have been handled
	for n, i := range candidates {
		p := places[i]
		b.WriteString(p.text[copied:p.from])
		b.WriteString(marker(i, p.text[p.from:p.to]))
		copied = p.to

		isLastInFile := n+1 == len(candidates) || places[candidates[n+1]].file != p.file
		if isLastInFile {
			marked[p.file] = b.String() + p.text[copied:]
			copied = 0
			b.Reset()
		}
	}
	return render.Input{Changes: marked, Trial: true}
}

// scalarAt returns the path of the YAML scalar that contains a span of a text. The last result
// reports whether the span covers the whole scalar. The node is nil if the text is not YAML.
func scalarAt(text string, at span) (document int, path yamledit.Path, node *yaml.Node, whole bool) {
	// Replace the span with a unique value, and parse only the part of the text that has this value.
	const sentinel = "7000170001m"
	text = at.replace(text, sentinel)
	parts := yamledit.Split(text)
	first := max(0, slices.IndexFunc(parts, func(p yamledit.Part) bool { return at.from < p.To }))
	documents, _ := parts[first].Parse(text)

	for i, root := range documents {
		yamledit.Walk(root, nil, func(p yamledit.Path, n *yaml.Node) {
			if whole || n.Kind != yaml.ScalarNode || !strings.Contains(n.Value, sentinel) {
				return
			}

			// Keep the first match, unless a later match is exact.
			if node == nil || n.Value == sentinel {
				document = first + i
				path = p
				node = n
				whole = n.Value == sentinel
			}
		})
	}

	return document, path, node, whole
}

// replaceValue proposes to change the present value where it is written. If the container has no
// request, it proposes to add the request next to the limit.
func (s *search) replaceValue(ctx context.Context, from *state) iter.Seq[proposal] {
	return func(yield func(proposal) bool) {
		want := s.pendingSettings(from)[0]
		section := want.section
		if from.rendering.Find(s.before.ID).CPU(section) == nil && !s.lacksHelmValues() {
			section = manifest.Limits
		}

		at := s.traceValue(ctx, from, section, isInput)
		if at == nil {
			return
		}

		document, path, node, whole := scalarAt(at.text, at.span)
		if at.file.IsClusterVariable(document, path) && section == want.section && !s.Shared {
			s.variablePlace = at
			return
		}

		if !s.mayEdit(at.file) {
			s.recordUneditablePlace(at)
			return
		}

		// The limit was traced instead of the missing request, so add the request to the limit's block.
		if section != want.section {
			blockEnd := len(path) - 2
			isInBlock := whole && blockEnd >= 0 && slices.Equal(path[blockEnd:], yamledit.Keys("limits", "cpu"))
			if isInBlock {
				block := render.Location{File: at.file, Document: document, Path: path[:blockEnd]}
				yield(s.setResources(block, []setting{want}))
			}
			return
		}

		edit := func(text string, spell spelling) (string, error) {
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
		}

		wasNumber := whole && node.Style == 0 && !strings.HasSuffix(at.text[:at.to], "m")
		isWholeCores := want.value.MilliValue()%1000 == 0
		yield(proposal{file: at.file, inPlace: true, numberFirst: wasNumber && isWholeCores, edit: edit})
	}
}

// recordUneditablePlace remembers that the present value is in a file that must not change, so that a
// note or a refusal can show the place.
func (s *search) recordUneditablePlace(at *place) {
	switch {
	case at.file.Protected != "" && at.file.InChart: // Any values file can override the default.
	case at.file.Protected != "":
		s.uneditableFile = at.file
		s.protectedPlace = at
	case s.sharedPlace == nil:
		s.mayEditOrRecord(at.file) // The result is false, but the call may record the file in s.uneditableFile.
		s.sharedPlace = at
	}
}
