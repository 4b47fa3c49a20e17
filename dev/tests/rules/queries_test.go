package rules_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/scenario"
)

const queriesPage = "docs/prometheus.md"

// historyMinutes is the length of the history, which has one sample per minute.
const historyMinutes = 50 * 60

// incident is a time in which a pod was harmed. Each minute has 100 requests.
type incident struct {
	workload, pod, team string
	from, minutes       int
	harm                float64
	delayedPerMinute    int
}

// The workload web has a rollout during its incident, and is then fixed. The workload search moves to another
// team during its first incident, and has a shorter incident at the end. The workload gone is no longer measured.
func incidents() []incident {
	return []incident{
		{"web", "web-old", "payments", 10, 30, 6, 50},
		{"web", "web-new", "payments", 35, 20, 4, 25},
		{"search", "search-0", "payments", 20, 10, 2, 5},
		{"search", "search-0", "discovery", 30, 70, 2, 5},
		{"search", "search-1", "discovery", historyMinutes - 19, 20, 3, 5},
		{"gone", "gone-0", "discovery", 60, 5, 1, 10},
	}
}

// These types are the parts of promtool's format that the test needs.
type (
	inputSeries struct {
		Series string `json:"series"`
		Values string `json:"values"`
	}
	expectedSample struct {
		Labels string  `json:"labels"`
		Value  float64 `json:"value"`
	}
	queryTest struct {
		Expr    string           `json:"expr"`
		At      string           `json:"eval_time"`
		Samples []expectedSample `json:"exp_samples"`
	}
	testGroup struct {
		Interval string        `json:"interval"`
		Series   []inputSeries `json:"input_series"`
		Queries  []queryTest   `json:"promql_expr_test"`
	}
	testFile struct {
		RuleFiles []string    `json:"rule_files"`
		Tests     []testGroup `json:"tests"`
	}
)

func history() (all []inputSeries) {
	for _, i := range incidents() {
		add := func(name, labels string, first, step float64) {
			all = append(all, inputSeries{
				fmt.Sprintf(`kernel_gossip_%s{namespace="shop",container="app",workload_kind="Deployment",workload=%q,pod=%q,team=%q,%s}`, name, i.workload, i.pod, i.team, labels),
				fmt.Sprintf("_x%d %g+%gx%d stale", i.from, first, step, i.minutes-1),
			})
		}
		add("harm", `kind="delay"`, i.harm, 0)
		add("request_throttled_seconds_count", "", 0, 100)
		add("request_throttled_seconds_bucket", `le="0.05"`, 0, float64(100-i.delayedPerMinute))
		add("request_throttled_seconds_bucket", `le="+Inf"`, 0, 100)
	}

	// Harm with another cause counts in no query about the CPU limit.
	all = append(all,
		inputSeries{`kernel_gossip_harm{namespace="shop",container="app",workload_kind="Deployment",workload="calm",kind="cpu_wait"}`, "2x9 stale"},
		inputSeries{`workload:kernel_gossip_cpu_limit_cores:min{namespace="shop",container="app",workload="web"}`, fmt.Sprint("2x", historyMinutes)},
		inputSeries{`workload:kernel_gossip_cpu_limit_enough_cores:max7d{namespace="shop",container="app",workload="web",budget="0.01"}`, fmt.Sprint("0.9x", historyMinutes)})

	for _, workload := range []string{"web", "search", "calm"} {
		all = append(all, inputSeries{
			fmt.Sprintf(`kernel_gossip_container_info{namespace="shop",container="app",workload_kind="Deployment",workload=%q}`, workload),
			fmt.Sprintf("1x%d", historyMinutes),
		})
	}
	return all
}

// lastWeeksAnswers returns the guide's queries with their answers for the history.
func lastWeeksAnswers(t *testing.T) (tests []queryTest) {
	of := func(workload string, value float64) expectedSample {
		return expectedSample{fmt.Sprintf(`{namespace="shop",workload=%q}`, workload), value}
	}
	delayOf := func(workload string, value float64) expectedSample {
		return expectedSample{fmt.Sprintf(`{namespace="shop",workload=%q,kind="delay"}`, workload), value}
	}
	answers := [][]expectedSample{
		{delayOf("web", 6), delayOf("search", 3), delayOf("gone", 1), {`{namespace="shop",workload="calm",kind="cpu_wait"}`, 2}},
		{of("web", 45), of("search", 100), of("gone", 5)}, // The rollout's five minutes with two pods count once.
		{of("web", 0.4), of("search", 0.05), of("gone", 0.1)},
		{{`{team="payments"}`, 55}, {`{team="discovery"}`, 95}},
		{of("web", 0), of("search", 0.25)},
		{{`{namespace="shop",workload="web",container="app",cores="limit"}`, 2}, {`{namespace="shop",workload="web",container="app",cores="need"}`, 0.9}},
	}

	queries, err := scenario.Blocks("../../..", queriesPage, "Last week", "promql")
	require.NoError(t, err)
	require.Len(t, queries, len(answers))

	for i, query := range queries {
		tests = append(tests, queryTest{roundToPercent(query), fmt.Sprint(historyMinutes, "m"), answers[i]})
	}
	return tests
}

// roundToPercent is needed because promtool 2 compares values exactly.
func roundToPercent(query string) string { return "round(100 * (" + query + ")) / 100" }

func TestTheGuidesQueriesAboutThePast(t *testing.T) {
	rules, err := filepath.Abs("../../../rules/kernel-gossip-requests.rules.yml")
	require.NoError(t, err)

	runWithBothPromtools(t, testFile{[]string{rules}, []testGroup{{"1m", history(), lastWeeksAnswers(t)}}})
}

func runWithBothPromtools(t *testing.T, test testFile) {
	text, err := yaml.Marshal(test)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "queries_test.yml")
	require.NoError(t, os.WriteFile(file, text, 0o600))

	for _, tool := range []string{"promtool", "promtool-3"} {
		t.Run(tool, func(t *testing.T) {
			directory, err := program.BuildServers(t.Context(), t.Output(), tool)
			require.NoError(t, err)

			out, err := exec.CommandContext(t.Context(), filepath.Join(directory, "promtool"), "test", "rules", file).CombinedOutput()
			require.NoError(t, err, string(out))
		})
	}
}
