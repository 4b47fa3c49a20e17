package render

import (
	"io/fs"
	"path/filepath"
	"strings"
)

// helmIgnore returns a filter for the files that a chart's .helmignore excludes. A negated rule can
// only exclude more files in Helm, so the filter leaves those rules to Helm.
func helmIgnore(chart string) func(path string, entry fs.DirEntry) bool {
	text, _ := readText(filepath.Join(chart, ".helmignore"), maxTextSize) // The file is optional.
	var rules []string
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		if rule := strings.TrimSpace(line); rule != "" && rule[0] != '#' && rule[0] != '!' {
			rules = append(rules, rule)
		}
	}

	return func(path string, entry fs.DirEntry) bool {
		if !isInside(path, chart) || entry.Name() == ".helmignore" {
			return false
		}
		for _, rule := range rules {
			rule, onlyDirectories := strings.CutSuffix(rule, "/")
			name := entry.Name()
			if strings.Contains(rule, "/") {
				rule = strings.TrimPrefix(rule, "/")
				name = relativeName(chart, path)
			}
			if matches, _ := filepath.Match(rule, name); matches && (entry.IsDir() || !onlyDirectories) {
				return true
			}
		}
		return false
	}
}
