package rules

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/prometheus/common/model"
)

// runbook returns the file name at the end of the alert's runbook_url.
func (r rule) runbook() string { return path.Base(r.Annotations["runbook_url"]) }

var heldEarlier = regexp.MustCompile(`:bool offset (\w+)`)

// wait returns how long an alert's condition must hold. For harm, a record among the rules has the minutes.
func (r rule) wait(rules []rule) string {
	for _, other := range rules {
		if other.Labels["alert"] == r.Alert {
			return strings.Trim(other.Expr, "vector()") + " minutes of harm in one hour"
		}
	}
	if offset := heldEarlier.FindStringSubmatch(r.Expr); offset != nil {
		earlier, _ := model.ParseDuration(offset[1]) // Prometheus accepts the rule.
		pending, _ := model.ParseDuration(r.For)
		return (earlier + pending).String()
	}

	return r.For
}

const alertsPage = "docs/alerts.md"

// listAlerts returns alertsPage with an up-to-date table.
func listAlerts(rules []rule, root fs.FS) ([]byte, error) {
	var table strings.Builder
	table.WriteString("| alert | severity | after | meaning |\n|---|---|---|---|\n")
	for _, r := range rules {
		if r.Alert == "" {
			continue
		}

		sentence, err := meaning(root, r.runbook())
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(&table, "| [%s](../rules/runbooks/%s) | %s | %s | %s |\n", r.Alert, r.runbook(), r.Labels["severity"], r.wait(rules), sentence)
	}

	page, err := fs.ReadFile(root, alertsPage)
	if err != nil {
		return nil, err
	}
	return insertAlerts(page, table.String())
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

// insertAlerts returns the page with a new table of alerts.
func insertAlerts(page []byte, table string) ([]byte, error) {
	const begin, end = "<!-- alerts -->\n", "<!-- /alerts -->"

	before, rest, begun := strings.Cut(string(page), begin)
	_, after, ended := strings.Cut(rest, end)
	if !begun || !ended {
		return nil, fmt.Errorf("%s lacks the markers for its alerts: %s", alertsPage, begin+end)
	}
	return []byte(before + begin + table + end + after), nil
}
