package build

import (
	"cmp"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/kernel-gossip/kernel-gossip/exporter/collector"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// NoData begins the text of an empty panel if only a profile can explain why the panel is empty.
const NoData = "No data."

// sources finds the exporter's metric that a query shows.
type sources struct {
	name    *regexp.Regexp
	metrics map[string]collector.Info
	records map[string]string // the text that follows the name of each recording rule
}

func newSources() sources {
	s := sources{regexp.MustCompile(`[\w:]*kernel_gossip_[\w:]+`), map[string]collector.Info{}, map[string]string{}}
	for _, m := range collector.Describe() {
		s.metrics[m.Name] = m
		s.metrics[m.Name+"_bucket"] = m
	}
	files, _ := fs.Glob(rules.Files(), rules.Pattern) // the pattern and the embedded files are valid
	for _, file := range files {
		text, _ := fs.ReadFile(rules.Files(), file)
		for _, rule := range strings.Split(string(text), "- record: ")[1:] {
			record, rest, _ := strings.Cut(rule, "\n")
			_, s.records[record], _ = strings.Cut(rest, "expr:")
		}
	}
	return s
}

// of returns the first metric of an expression, and follows recording rules. Later metrics only
// filter or scale the first one.
func (s sources) of(expr string) collector.Info {
	name := s.name.FindString(expr)
	if recorded, ok := s.records[name]; ok {
		delete(s.records, name) // a rule may read its own earlier result
		defer func() { s.records[name] = recorded }()
		return s.of(recorded)
	}
	return s.metrics[name]
}

// explainProfiles adds the flags that bring back the metrics that a profile omits to a panel's
// description. If a profile can leave the whole panel empty, the empty panel shows the flags too.
func (s sources) explainProfiles(p *Panel) {
	var flags, profiles []string
	whole := len(p.Targets) > 0
	for _, t := range p.Targets {
		m := s.of(t.Expr)
		if len(m.OmittedBy) == 0 {
			whole = false
			continue
		}
		flags = append(flags, setting(m.Collector))
		profiles = append(profiles, m.OmittedBy...)
	}
	if flags == nil {
		return
	}
	what := "some values need"
	if whole {
		what = "this panel needs"
	}
	hint := fmt.Sprintf(" With the %s profile, %s %s.", list(profiles, " or "), what, list(flags, " and "))
	p.Description += hint
	if whole && p.Type != "stat" { // a stat has no room for a sentence
		p.whenEmpty(cmp.Or(p.FieldConfig.Defaults.NoValue, NoData) + hint)
	}
}

// setting returns the flag and the chart's value that bring back all metrics of a collector.
func setting(collector string) string {
	return fmt.Sprintf("--collector.%s (exporter.collectors.%[1]s=true in the chart)", collector)
}

func list(words []string, conjunction string) string {
	slices.Sort(words)
	return strings.Join(slices.Compact(words), conjunction)
}
