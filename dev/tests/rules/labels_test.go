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

	"github.com/kernel-gossip/kernel-gossip/event"
)

// renameByHand returns the rule files after the command in the installation guide.
func renameByHand(t *testing.T, label string) []string {
	guide, err := os.ReadFile("../../../docs/install.md")
	require.NoError(t, err)
	command := regexp.MustCompile(`(?m)^sed -i .*cluster.*`).FindString(string(guide))
	require.NotEmpty(t, command)

	dir := t.TempDir()
	for _, folder := range []string{"rules", "dashboards"} {
		require.NoError(t, os.CopyFS(filepath.Join(dir, folder), os.DirFS("../../../"+folder)))
	}
	cmd := exec.CommandContext(t.Context(), "sh", "-c", strings.ReplaceAll(command, "NAME", label))
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, string(out))

	files, err := filepath.Glob(filepath.Join(dir, "rules", "*.rules.yml"))
	require.NoError(t, err)
	return files
}

// readAllTexts returns the annotations of the alerts about a workload that has every kind of harm, and about a workload
// whose limit is only low.
func readAllTexts(t *testing.T, files []string, clusterLabel string) map[string]string {
	const stalenessMarkers = true
	s := newSimulation(t, files, stalenessMarkers)
	harmed := replica{kind: "Deployment", workload: "web", pod: "web-0"}
	low := replica{kind: "Deployment", workload: "batch", pod: "batch-0"}

	for now := time.Duration(0); now <= 66*minute; now += minute {
		set := func(metric string, value float64, labels []string) {
			s.set(metric, value, append(labels, clusterLabel, "eu")...)
		}
		for _, kind := range event.HarmKinds() {
			set("harm", 3, harmed.verdictLabels("kind", string(kind)))
			set("harm_ratio", 0.5, harmed.verdictLabels("kind", string(kind)))
		}
		set("requests_harmful_delay_seconds", 0.15, harmed.verdictLabels("evidence", "requests_delayed"))
		set("cpu_limit_to_raise_cores", 0.65, harmed.verdictLabels())

		set("cpu_limit_to_raise_cores", 0.9, low.verdictLabels())
		set("cpu_recommended_limit_cores", 0.9, low.labels())
		set("container_settings_info", 1, low.verdictLabels("budget", "0.01"))
		set("cpu_limit_cores", 0.5, low.labels())
		set("cpu_reported_cores", 0.1, low.labels())
		set("cpu_periods_total", 10*now.Seconds(), low.labels())
		set("cpu_throttled_periods_total", 5*now.Seconds(), low.labels())
		s.advance(now)
	}

	texts := map[string]string{}
	for _, a := range s.listFiring() {
		texts[a.Labels.Get("alertname")] = a.Annotations.String()
	}
	return texts
}

func TestARenamedClusterLabelChangesNoText(t *testing.T) {
	t.Parallel()
	usual := readAllTexts(t, rulePaths(t), "cluster")
	assert.Regexp(t, `by 150ms\..* 650m`, usual["KernelGossipCPULimitHarmful"])
	assert.Contains(t, usual["KernelGossipShortOfMemory"], "50%")
	assert.Contains(t, usual["KernelGossipCPULimitLow"], "900m")
	assert.Contains(t, usual["KernelGossipMetricsLie"], "900m")

	assert.Equal(t, usual, readAllTexts(t, renderRules(t, []string{"monitoring.clusterLabel=site"}), "site"), "the chart")
	assert.Equal(t, usual, readAllTexts(t, renameByHand(t, "site"), "site"), "the guide")
}

// The simulation fails if a rule does.
func TestAFixedTeamSurvivesAChangeOfTheTeam(t *testing.T) {
	t.Parallel()
	const stalenessMarkers = true
	s := newSimulation(t, renderRules(t, []string{"monitoring.alerts.labels.team=platform"}), stalenessMarkers)
	r := replica{kind: "Deployment", workload: "web", pod: "web-0"}

	for now := time.Duration(0); now <= 18*minute; now += minute {
		team := "payments"
		if now >= 10*minute {
			team = "search"
		}
		for _, kind := range event.HarmKinds() {
			s.set("harm", 8, r.verdictLabels("kind", string(kind), "team", team)...)
		}
		s.set("exporter_build_info", 1)
		s.advance(now)
	}

	require.Len(t, s.listFiring(), 5)
	for _, a := range s.listFiring() {
		assert.Equal(t, "platform", a.Labels.Get("team"))
	}
}
