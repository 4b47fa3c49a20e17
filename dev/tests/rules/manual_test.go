package rules_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/scenario"
)

// readExample returns the only code block of a language below a heading.
func readExample(t *testing.T, page, heading, language string) string {
	t.Helper()
	blocks, err := scenario.Blocks("../../..", page, heading, language)
	require.NoError(t, err)
	require.Len(t, blocks, 1)

	return blocks[0]
}

func rulePaths(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("../../../rules/*.rules.yml")
	require.NoError(t, err)

	return files
}

// playRules evaluates the rules, with one call of expose per minute.
func playRules(t *testing.T, end time.Duration, expose func(*simulation)) *simulation {
	t.Helper()
	const stalenessMarkers = true
	s := newSimulation(t, rulePaths(t), stalenessMarkers)
	for now := time.Duration(0); now <= end; now += minute {
		s.set("exporter_build_info", 1)
		expose(s)
		s.advance(now)
	}

	return s
}

func TestReadmeQueryAndAlert(t *testing.T) {
	const heading, end = "Who is harmed?", 25 * minute
	s := playRules(t, end, func(s *simulation) {
		s.scrape(replica{kind: "Deployment", workload: "web", pod: "web-0", container: "server", serves: true, harms: []modeledHarm{requestsDelayed}}, minute)
		s.scrape(replica{kind: "Deployment", workload: "calm", pod: "calm-0", serves: true}, minute)
	})

	harmed := s.query(readExample(t, "README.md", heading, "promql"), end)
	require.Len(t, harmed, 1)
	assert.Equal(t, "web", harmed[0].Metric.Get("workload"))
	assert.InDelta(t, 0.15, harmed[0].F, 0.001)

	firing := s.listFiring()
	require.Len(t, firing, 1)
	alert := firing[0]
	assert.Equal(t, "KernelGossipCPULimitHarmful", alert.Labels.Get("alertname"))

	shown := strings.Join(strings.Fields(readExample(t, "README.md", heading, "text")), " ")
	namesAndValues := regexp.MustCompile(`[\d.]+(ms|s|m)\b|\S+ -n \S+`)
	wording := func(text string) string { return namesAndValues.ReplaceAllString(text, "_") }
	assert.Equal(t, wording(alert.Annotations.Get("description")), wording(shown))
}

func TestTheMainRunbookNeedsOnlyPromQL(t *testing.T) {
	const end = 25 * minute
	s := playRules(t, end, func(s *simulation) {
		s.scrape(replica{kind: "Deployment", workload: "web", pod: "web-0", serves: true, harms: []modeledHarm{requestsDelayed}}, minute)
		s.scrape(replica{kind: "Deployment", workload: "calm", pod: "calm-0", serves: true}, minute)
	})
	queries, err := scenario.Blocks("../../..", "rules/runbooks/KernelGossipCPULimitHarmful.md", "With only Grafana and PromQL", "promql")
	require.NoError(t, err)

	answers := func(workload string) (values []float64) {
		for _, query := range queries {
			for _, sample := range s.query(strings.NewReplacer("NAMESPACE", "shop", "NAME", workload).Replace(query), end) {
				values = append(values, sample.F)
			}
		}
		return values
	}

	const delaySeconds, limitCores, throttledShare = 0.15, 1.1, 0.4
	harmed := answers("web")
	require.Len(t, harmed, len(queries))
	assert.InDeltaSlice(t, []float64{requestsDelayed.multiple, delaySeconds, limitCores, throttledShare}, harmed, 0.001)
	assert.Equal(t, []float64{0}, answers("calm"), "only the last query has a result after a fix")
}

func TestTheGuidesPromtoolExample(t *testing.T) {
	const page, heading = "docs/prometheus.md", "Test the rules with promtool"
	example := readExample(t, page, heading, "yaml")
	command := strings.Fields(readExample(t, page, heading, ""))
	rules, err := filepath.Abs("../../../rules")
	require.NoError(t, err)

	run := func(test string) (string, error) {
		cmd := exec.CommandContext(t.Context(), programtest.Server(t, command[0]), command[1:]...)
		cmd.Dir = t.TempDir()
		require.NoError(t, os.Symlink(rules, filepath.Join(cmd.Dir, "rules")))
		require.NoError(t, os.WriteFile(filepath.Join(cmd.Dir, "harm_test.yml"), []byte(test), 0o600))
		out, err := cmd.CombinedOutput()

		return string(out), err
	}

	out, err := run(example)
	require.NoError(t, err, out)

	out, err = run(strings.Replace(example, "values: 4x", "values: 3x", 1))
	require.Error(t, err, "a mild delay fires the alert at once")
	assert.Contains(t, out, "got: nil")
}

func TestTheGuidesPlainAlertmanager(t *testing.T) {
	const page, heading = "docs/prometheus.md", "A plain Alertmanager"
	directory := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(directory, "alertmanager.yml"), []byte(readExample(t, page, heading, "yaml")), 0o600))
	example := readExample(t, page, heading, "")

	for receiver, command := range map[string]string{
		"kernel-gossip": example,
		"nobody":        strings.Replace(example, "severity=warning", "severity=info", 1),
		"default":       strings.Replace(example, "KernelGossipCPULimitHarmful", "KubePodCrashLooping", 1),
	} {
		words := strings.Fields(command)
		cmd := exec.CommandContext(t.Context(), programtest.Server(t, words[0]), words[1:]...)
		cmd.Dir = directory
		out, err := cmd.Output()

		require.NoError(t, err, command)
		assert.Equal(t, receiver, strings.TrimSpace(string(out)), command)
	}
}
