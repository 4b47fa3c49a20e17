package released

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/rules"
)

const root = "../../.."

// The labels of the rules are checked in dev/tests/released, because that needs a parser for PromQL.
func TestReleasedRules(t *testing.T) {
	for _, set := range RuleSets() {
		released, err := Read(root, set.List)
		require.NoError(t, err)
		require.NotEmpty(t, released)
		current, err := set.ReadRules(rules.Files())
		require.NoError(t, err)

		for name := range released {
			exists := slices.ContainsFunc(current, func(r Rule) bool { return r.Name() == name })
			assert.True(t, exists, "%s of %s has disappeared; restore it (see docs/compatibility.md)", name, listPath("", set.List))
		}
	}
}

// The TestDocs of both programs check that the reference has exactly the metrics of the code.
func TestReleasedMetrics(t *testing.T) {
	reference, err := os.ReadFile(root + "/docs/metrics.md")
	require.NoError(t, err)

	const nameColumn, labelsColumn = 1, 3
	word := regexp.MustCompile(`\w+`)
	current := Names{}
	for line := range strings.Lines(string(reference)) {
		if !strings.HasPrefix(line, "| `") {
			continue
		}

		cells := strings.Split(line, "|")
		name := word.FindString(cells[nameColumn])
		current.Add(name, word.FindAllString(cells[labelsColumn], -1)...)
	}

	require.NoError(t, Check(root, "metrics", current))
}

func TestListsOnlyGrow(t *testing.T) {
	t.Setenv(addVariable, "1")
	checkout := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(checkout, directory), 0o755))
	require.NoError(t, os.WriteFile(listPath(checkout, "set"), []byte("old pod\n"), 0o644))

	require.ErrorContains(t, Check(checkout, "set", Names{"new": {"pod"}}), "\told\n")
	require.ErrorContains(t, Check(checkout, "set", Names{"old": {"node"}}), "the label pod of old")

	grown := Names{"old": {"node", "pod"}, "new": nil}
	require.NoError(t, Check(checkout, "set", grown))
	stored, err := Read(checkout, "set")
	require.NoError(t, err)
	assert.Equal(t, grown, stored)
}

// The generator does not read these files. If one of them uses a new record, that record belongs in the set's list.
func TestWorkloadSetHasTheRecordsOfTheOperatorAndTheManual(t *testing.T) {
	classic, err := RuleSet{patterns: []string{rules.Pattern}}.ReadRules(rules.Files())
	require.NoError(t, err)
	workload, err := RuleSet{patterns: []string{rules.ByWorkload}}.ReadRules(rules.Files())
	require.NoError(t, err)
	omitted := slices.DeleteFunc(classic, func(c Rule) bool {
		return c.Record == "" || slices.ContainsFunc(workload, func(w Rule) bool { return w.Record == c.Record })
	})

	for _, pattern := range []string{"operator/prometheus/*.go", "docs/*.md", "rules/runbooks/*.md"} {
		paths, err := filepath.Glob(filepath.Join(root, pattern))
		require.NoError(t, err)

		for _, path := range slices.DeleteFunc(paths, regexp.MustCompile(`_test\.go$|recording-rules\.md$`).MatchString) {
			text, err := os.ReadFile(path)
			require.NoError(t, err)

			for _, r := range omitted {
				isUsed := regexp.MustCompile(r.Record + `\b`).Match(text)
				assert.False(t, isUsed, "%s uses %s; add it to %s, and run make generate", path, r.Record, listPath("", "rules-workload"))
			}
		}
	}
}
