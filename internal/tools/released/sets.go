package released

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/rules"
)

// RuleSet is a group of rule files that users load together.
type RuleSet struct {
	List string
	// A file replaces a file with the same base name that an earlier pattern matches.
	patterns []string
	without  string
}

// RuleSets returns the sets that the chart can install.
func RuleSets() []RuleSet {
	return []RuleSet{
		{List: "rules-classic", patterns: []string{rules.Pattern}},
		{List: "rules-classic-lean", patterns: []string{rules.Pattern, rules.Lean}},
		{List: "rules-workload", patterns: []string{rules.ByWorkload}},
		{List: "rules-none", patterns: []string{rules.ByWorkload}, without: "kernel-gossip-alerts.rules.yml"},
		{List: "rules-native-histograms", patterns: []string{rules.NativeHistograms}},
	}
}

// Rule is a recording rule or an alert.
type Rule struct {
	Record, Alert, Expr string
	Labels              map[string]string
}

// Name returns the name of the record or the alert.
func (r Rule) Name() string { return cmp.Or(r.Record, r.Alert) }

// ReadRules returns the set's rules. files has the layout of the directory rules/.
func (s RuleSet) ReadRules(files fs.FS) ([]Rule, error) {
	paths := map[string]string{}
	for _, pattern := range s.patterns {
		matches, err := fs.Glob(files, pattern)
		if err != nil {
			return nil, err
		}
		for _, match := range matches {
			paths[path.Base(match)] = match
		}
	}
	delete(paths, s.without)

	var all []Rule
	for _, name := range slices.Sorted(maps.Values(paths)) {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}

		var file struct{ Groups []struct{ Rules []Rule } }
		if err := yaml.Unmarshal(text, &file); err != nil {
			return nil, fmt.Errorf("reading %s: %w", name, err)
		}
		for _, group := range file.Groups {
			all = append(all, group.Rules...)
		}
	}

	return all, nil
}
