package rules

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// recordsReference is the page that lists all records.
const recordsReference = "docs/recording-rules.md"

const recordsIntroduction = `# Recording rules

<!-- Generated from the comments in rules/ by make generate. Do not edit. -->

The first part of a record's name is its level. The level determines the record's labels:

| level | labels |
|---|---|
| container | cluster, namespace, pod, container, instance |
| workload | cluster, namespace, workload, workload_kind, container |
| node, instance | cluster, instance |
| cluster | cluster |

Some records have more labels, such as [team](teams.md).

The last part of the name is the operation and its time window. Ratios range from 0 to 1.
Some records are written once an hour, so query them with last_over_time. The _native records exist only with [an optional file](../rules/native-histograms).
`

// recordsPage returns docs/recording-rules.md. A record's description is the first sentence of the comment above its first rule.
func recordsPage(files map[string][]byte) []byte {
	record := regexp.MustCompile(`(?m)((?:^ +#.*\n)*)^ +- record: (\S+)$`)
	listed := map[string]bool{}

	page := []byte(recordsIntroduction)
	for _, file := range slices.Sorted(maps.Keys(files)) {
		page = fmt.Appendf(page, "\n## [%s](../rules/%[1]s)\n\n| record | meaning |\n|---|---|\n", file)
		for _, match := range record.FindAllStringSubmatch(string(files[file]), -1) {
			comment, name := match[1], match[2]
			if listed[name] {
				continue
			}
			listed[name] = true

			words := strings.Fields(strings.ReplaceAll(comment, "#", ""))
			sentence, _, _ := strings.Cut(strings.Join(words, " ")+" ", ". ")
			page = fmt.Appendf(page, "| `%s` | %s |\n", name, strings.ReplaceAll(strings.TrimSpace(sentence), "|", `\|`))
		}
	}
	return page
}
