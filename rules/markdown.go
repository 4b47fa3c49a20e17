package rules

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// runbook returns the file name at the end of the alert's runbook_url.
func (r rule) runbook() string { return path.Base(r.Annotations["runbook_url"]) }

// wait returns how long an alert's condition must hold.
func (r rule) wait() string {
	if minutes := regexp.MustCompile(`(\d+) # minutes to begin`).FindStringSubmatch(r.Expr); minutes != nil {
		return minutes[1] + "m of 1h"
	}

	return r.For
}

// tables returns three Markdown tables: the alerts of the set "workload", the classic alerts about
// containers, and the classic alerts about kernel-gossip. Each row shows an alert's severities, its
// "for" durations, and the first sentence of its runbook.
func tables(rules []rule, root fs.FS) (map[string]string, error) {
	out := map[string]string{}
	for i, r := range rules {
		if r.Alert == "" || slices.ContainsFunc(rules[:i], func(x rule) bool { return x.Alert == r.Alert && x.file == r.file }) {
			continue
		}
		var severities, waits []string
		for _, same := range rules[i:] {
			if same.Alert == r.Alert && same.file == r.file {
				severities, waits = append(severities, same.Labels["severity"]), append(waits, same.wait())
			}
		}
		meaning, err := meaning(root, r.runbook())
		if err != nil {
			return nil, err
		}
		of := "containers"
		switch r.file {
		case alertRules:
			of = "workloads"
		case "kernel-gossip-exporter.rules.yml":
			of = "kernel-gossip"
		}
		if out[of] == "" {
			out[of] = "| alert | severity | after | meaning |\n|---|---|---|---|\n"
		}
		out[of] += fmt.Sprintf("| [%s](../rules/runbooks/%s) | %s | %s | %s |\n",
			r.Alert, r.runbook(), strings.Join(slices.Compact(severities), ", "), strings.Join(slices.Compact(waits), ", "), meaning)
	}
	return out, nil
}

// meaning returns the first sentence of a runbook.
func meaning(root fs.FS, name string) (string, error) {
	text, err := fs.ReadFile(root, "rules/runbooks/"+name)
	if err != nil {
		return "", err
	}
	_, rest, found := strings.Cut(string(text), "\n## Meaning\n\n")
	paragraph, _, _ := strings.Cut(rest, "\n\n")
	sentence, _, ended := strings.Cut(strings.ReplaceAll(paragraph, "\n", " ")+" ", ". ")
	if !found || !ended {
		return "", fmt.Errorf("%s: no sentence below the heading Meaning", name)
	}
	return strings.NewReplacer("](../../docs/", "](", "|", `\|`).Replace(sentence), nil
}

// markdownPage returns docs/alerts.md with up-to-date tables. root is the repository's root
// directory.
func markdownPage(rules []rule, root fs.FS) ([]byte, error) {
	made, err := tables(rules, root)
	if err != nil {
		return nil, err
	}
	page, err := fs.ReadFile(root, "docs/alerts.md")
	if err != nil {
		return nil, err
	}
	text := string(page)
	for of, table := range made {
		begin, end := "<!-- "+of+" -->\n", "<!-- /"+of+" -->"
		before, rest, begun := strings.Cut(text, begin)
		_, after, ended := strings.Cut(rest, end)
		if !begun || !ended {
			return nil, fmt.Errorf("docs/alerts.md has no place for the alerts about %s: %s", of, begin+end)
		}
		text = before + begin + table + end + after
	}
	return []byte(text), nil
}
