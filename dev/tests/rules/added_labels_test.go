package rules_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/labeled"
)

func assertNoFragileJoin(tb testing.TB, query string) {
	tb.Helper()
	joins, err := labeled.FindFragileJoins(query)
	assert.NoError(tb, err)
	assert.Empty(tb, joins, `a store can add labels to records, so name the labels of these joins with "on"`)
}

func TestJoinsWithRecordsNameTheirLabels(t *testing.T) {
	for _, rule := range allRules(t) {
		assertNoFragileJoin(t, rule.Expr)
	}
}

func TestFragileJoinsAreFound(t *testing.T) {
	for query, want := range map[string]int{
		`sum by (pod) (raw) / (a:b:c > 0)`:                       1,
		`a:b:c unless raw`:                                       1,
		`topk(1, a:b:c) and ignoring (than) d:e:f`:               1,
		`(max(raw) or a:b:c) > max(raw)`:                         1,
		`a:b:c / on (pod) d:e:f > max by (pod) (raw)`:            0,
		`a:b:c - 2 * min_over_time(a:b:c[1h])`:                   0,
		`(a:b:c * on (pod) group_right () raw) unless other_raw`: 0,
	} {
		joins, err := labeled.FindFragileJoins(query)
		require.NoError(t, err)
		assert.Len(t, joins, want, query)
	}
}

// promtoolFile is a file of "promtool test rules".
type promtoolFile struct {
	RuleFiles          []string       `yaml:"rule_files"`
	EvaluationInterval string         `yaml:"evaluation_interval,omitempty"`
	GroupOrder         []string       `yaml:"group_eval_order,omitempty"`
	Tests              []promtoolTest `yaml:"tests"`
}

type promtoolTest struct {
	Name     string `yaml:"name,omitempty"`
	Interval string `yaml:"interval,omitempty"`
	Input    []*struct {
		Series string `yaml:"series"`
		Values string `yaml:"values"`
	} `yaml:"input_series"`
	Alerts []struct {
		At       string `yaml:"eval_time"`
		Name     string `yaml:"alertname"`
		Expected []struct {
			Labels      map[string]string `yaml:"exp_labels"`
			Annotations map[string]string `yaml:"exp_annotations,omitempty"`
		} `yaml:"exp_alerts"`
	} `yaml:"alert_rule_test"`
	Queries []*struct {
		At       string `yaml:"eval_time"`
		Expr     string `yaml:"expr"`
		Expected []struct {
			Labels string  `yaml:"labels"`
			Value  float64 `yaml:"value"`
		} `yaml:"exp_samples,omitempty"`
	} `yaml:"promql_expr_test"`
}

// addLabel adds the label to the input and to the expected alerts, and removes it from the results of queries.
func (test promtoolTest) addLabel() {
	for _, input := range test.Input {
		name, others, _ := strings.Cut(strings.TrimSuffix(input.Series, "}"), "{")
		origin := "scrape"
		if strings.Contains(name, ":") {
			origin = name
		}
		input.Series = fmt.Sprintf("%s{%s=%q,%s}", name, labeled.Name, origin, others)
	}

	for _, check := range test.Alerts {
		for _, alert := range check.Expected {
			alert.Labels[labeled.Name] = labeled.OfAlerts
		}
	}

	for _, query := range test.Queries {
		query.Expr = fmt.Sprintf(`label_replace(%s, %q, "", "", "")`, query.Expr, labeled.Name)
	}
}

func TestRuleTestsPassWithAnAddedLabel(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("needs promtool")
	}
	t.Parallel()
	paths, err := filepath.Glob("../../../rules/tests/*.yml")
	require.NoError(t, err)
	require.NotEmpty(t, paths)

	for _, path := range paths {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			out, err := exec.CommandContext(t.Context(), "promtool", "test", "rules", copyWithLabel(t, path)).CombinedOutput()
			assert.NoError(t, err, "%s", out)
		})
	}
}

// copyWithLabel returns the path of a copy of a promtool test, whose rules and series have the added label.
func copyWithLabel(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)

	var file promtoolFile
	decoder := yaml.NewDecoder(bytes.NewReader(text)) // A detour through JSON would read the values 0x20 as 32.
	decoder.KnownFields(true)
	require.NoError(t, decoder.Decode(&file))

	var originals []string
	for _, pattern := range file.RuleFiles {
		matches, err := filepath.Glob(filepath.Join(filepath.Dir(path), pattern))
		require.NoError(t, err)
		originals = append(originals, matches...)
	}
	file.RuleFiles = labeled.CopyRules(t, originals)
	for _, test := range file.Tests {
		test.addLabel()
	}

	text, err = yaml.Marshal(file)
	require.NoError(t, err)
	copied := filepath.Join(t.TempDir(), "test.yml")
	require.NoError(t, os.WriteFile(copied, text, 0o600))

	return copied
}

// After a move to another evaluator, long ranges have each record both with and without the label.
func TestALabelThatIsAddedLaterFailsNoRule(t *testing.T) {
	t.Parallel()
	const stopped, resumed, end = 62 * minute, 69 * minute, 123 * minute

	files := rulePaths(t)
	s := newSimulation(t, files, true)

	for at := minute; at <= end; at += minute {
		switch at {
		case stopped:
			s.groups = nil
		case resumed:
			s.files = labeled.CopyRules(t, files)
			s.restart()
		}
		s.scrape(replica{kind: "Deployment", workload: "web", pod: "web-0", serves: true, harms: []modeledHarm{requestsDelayed}}, minute)
		s.advance(at)
	}

	assert.Len(t, s.query(`ALERTS{alertname="KernelGossipCPULimitHarmful",alertstate="firing"}`, end), 1)
}
