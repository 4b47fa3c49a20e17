package docs

import (
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/assert"
)

// retired lists the phrases that readers can't search for, or that mean something else in Kubernetes.
// A word that also has a standard meaning, such as "stopped", is listed only within a phrase.
var retired = []struct {
	phrase  *regexp.Regexp
	instead string
}{
	{phrase(`figures?`), "metric, value or measurement"},
	{phrase(`held( it| them| the \w+)? (back|up)`), "throttled, delayed, starved or stalled"},
	{phrase(`hold(s|ing)?( it| them| the \w+)? back`), "throttle or delay"},
	{phrase(`untold`), "demand is unknown"},
	{phrase(`needless(ly)? throttl\w+`), "throttled while the CPU was idle"},
	{phrase(`throttled needlessly`), "throttled while the CPU was idle"},
	{phrase(`limits? to set`), "recommended limit"},
	{phrase(`stopped by (a|its|the|their) (cpu )?(limits?|quota)`), "throttled"},
	{phrase(`limits? stop(s|ped)?`), "throttles"},
	{phrase(`rests`), "sleeps, backs off, or is polled less often"},
	{phrase(`the doors?`), "endpoint"},
	{phrase(`rights`), "permissions"},
	{phrase(`mend(s|ed)?`), "fix"},
	{phrase(`remed(y|ies)`), "fix"},
	{phrase(`user 0`), "root"},
	{phrase(`is away`), "is unreachable"},
}

// phrase compiles a lower-case pattern that may span lines. It does not check for the start of a word, because
// searching is many times faster if a pattern begins with literal text.
func phrase(pattern string) *regexp.Regexp {
	return regexp.MustCompile(strings.ReplaceAll(pattern, " ", `\s+`) + `\b`)
}

// notProse matches link targets, HTML tags, label matchers, flags, and names that are joined by punctuation.
var notProse = regexp.MustCompile(`\]\([^)\s]+\)|</?fig\w+|(class|id)="[^"]*"|\w+[=!]~?"[^" ]*"|\w+([:./]\w+)+|[.$]\w+|--[\w.-]+`)

// passage is prose that begins at a line of a file.
type passage struct {
	line int
	text string
}

// blank replaces text by its line breaks, so that line numbers stay correct.
func blank(text string) string { return "_" + strings.Repeat("\n", strings.Count(text, "\n")) }

// complaints returns a message for each retired phrase in the passage's prose.
func (p passage) complaints() []string {
	if len(p.search()) == 0 {
		return nil // removing code and names is slow, and most passages don't need it
	}
	p.text = notProse.ReplaceAllStringFunc(codeSpan.ReplaceAllStringFunc(p.text, blank), blank)
	return p.search()
}

// search returns a message for each retired phrase anywhere in the passage.
func (p passage) search() (out []string) {
	text := " " + strings.ToLower(p.text)
	for _, r := range retired {
		for _, m := range r.phrase.FindAllStringIndex(text, -1) {
			if before := rune(text[m[0]-1]); before != '_' && (before > unicode.MaxASCII || !unicode.IsLetter(before)) {
				out = append(out, fmt.Sprintf("%d: replace %q with: %s", p.line+strings.Count(text[:m[0]], "\n"), text[m[0]:m[1]], r.instead))
			}
		}
	}
	return out
}

// sentences returns the string literals of Go source that have more than one word.
func sentences(source string) (out []passage) {
	file := token.NewFileSet().AddFile("", -1, len(source))
	var s scanner.Scanner
	s.Init(file, []byte(source), nil, 0)
	for pos, kind, literal := s.Scan(); kind != token.EOF; pos, kind, literal = s.Scan() {
		if text, err := strconv.Unquote(literal); kind == token.STRING && err == nil && strings.Contains(text, " ") {
			out = append(out, passage{file.Line(pos), text})
		}
	}
	return out
}

// notForUsers matches the files that are not checked: tests, their recorded results, and generated
// copies of other files.
var notForUsers = regexp.MustCompile(`_test\.(go|yml)$|RESULTS\.md$|^dev/(bench|chart|servers|testbed|tests)/|^deploy/chart/files/|/manifests/|^\.`)

func TestProseUsesStandardTerms(t *testing.T) {
	for _, suffix := range []string{".md", ".go", ".yml", ".yaml", ".tmpl", ".tpl", ".html", "NOTES.txt"} {
		all := files(t, suffix)
		var found []string
		for _, path := range slices.Sorted(maps.Keys(all)) {
			if notForUsers.MatchString(path) {
				continue
			}
			passages := []passage{{1, all[path]}}
			if suffix == ".go" {
				passages = sentences(all[path])
			}
			for _, p := range passages {
				for _, complaint := range p.complaints() {
					found = append(found, path+":"+complaint)
				}
			}
		}
		if len(found) > 0 {
			t.Errorf("retired phrases in *%s:\n%s", suffix, strings.Join(found, "\n"))
		}
	}
}

func TestRetiredPhrases(t *testing.T) {
	for text, want := range map[string][]string{
		"The Figures are\nheld\nback.":                {`1: replace "figures" with: metric, value or measurement`, `2: replace "held\nback" with: throttled, delayed, starved or stalled`},
		"It was stopped by its CPU limit.":            {`1: replace "stopped by its cpu limit" with: throttled`},
		"The kubelet stopped it; recommend it.":       nil,
		"LimitUntold, x_untold_periods, a:untold:b":   nil,
		"`untold` [page](a.md#rights) <figure>":       nil,
		`{{.Figures}} x{state="untold"}`:              nil,
		"At 14:03, its CPU limit stopped it for 3 s.": {`1: replace "limit stopped" with: throttles`},
	} {
		assert.Equal(t, want, passage{1, text}.complaints(), text)
	}
	assert.Equal(t, []passage{{2, "two words"}}, sentences("// a comment\nvar a, b = \"key\", `two words`"))
}
