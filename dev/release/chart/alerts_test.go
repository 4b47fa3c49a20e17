package chart

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program/programtest"
)

type rule struct {
	Record        string            `json:"record,omitempty"`
	Alert         string            `json:"alert,omitempty"`
	Expr          string            `json:"expr"`
	For           string            `json:"for,omitempty"`
	KeepFiringFor string            `json:"keep_firing_for,omitempty"`
	Labels        map[string]string `json:"labels,omitempty"`
	Annotations   map[string]string `json:"annotations,omitempty"`
}

type group struct {
	Name  string `json:"name"`
	Rules []rule `json:"rules"`
}

// groupsOf returns the groups of the PrometheusRules among the manifests, ordered by the objects' names.
func groupsOf(t *testing.T, manifests string) (groups []group) {
	t.Helper()
	all := objects(t, manifests)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if strings.HasPrefix(name, "PrometheusRule ") {
			var o struct{ Spec struct{ Groups []group } }
			decode(t, all[name], &o)
			require.NotEmpty(t, o.Spec.Groups, name)
			groups = append(groups, o.Spec.Groups...)
		}
	}
	return groups
}

// decode converts one of the results of objects.
func decode(t *testing.T, object, into any) {
	t.Helper()
	text, err := json.Marshal(object)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, into))
}

// rulesOf renders the rules with additional values in the syntax of --set.
func rulesOf(t *testing.T, settings string) []group {
	t.Helper()
	return groupsOf(t, render(t, set(t, "monitoring.prometheusRule.enabled=true,"+settings))["prometheus-rules.yaml"])
}

func alertsOf(groups []group) (alerts []rule) {
	for _, g := range groups {
		alerts = append(alerts, slices.DeleteFunc(slices.Clone(g.Rules), func(r rule) bool { return r.Alert == "" })...)
	}
	return alerts
}

// severities returns the name and the severity of each alerting rule.
func severities(groups []group) (names []string) {
	for _, r := range alertsOf(groups) {
		names = append(names, r.Alert+" "+r.Labels["severity"])
	}
	return names
}

func TestEveryProfileHasTheSameRules(t *testing.T) {
	defaults := rulesOf(t, "")
	assert.Subset(t, severities(defaults), []string{"KernelGossipCPULimitHarmful warning", "KernelGossipCPULimitLow info", "KernelGossipMetricsLie info"})
	assert.NotRegexp(t, `critical|KernelGossipCPUThrottled`, severities(defaults))

	for _, profile := range []string{"full", "production", "lean"} {
		assert.Contains(t, render(t, set(t, "exporter.profile="+profile))["exporter.yaml"], "--profile="+profile)
		assert.Equal(t, defaults, rulesOf(t, "exporter.profile="+profile), profile)
	}
}

// An AlertmanagerConfig routes only the alerts of its own namespace.
func TestEveryWarningHasANamespace(t *testing.T) {
	for _, r := range alertsOf(rulesOf(t, "")) {
		isAboutWorkload := strings.Contains(r.Annotations["summary"], ".Labels.namespace")
		switch {
		case isAboutWorkload:
			assert.NotContains(t, r.Labels, "namespace", r.Alert)
		case r.Labels["severity"] == "warning":
			assert.Equal(t, Namespace, r.Labels["namespace"], r.Alert)
		}
	}
}

// Users of Kustomize get the same rules as users of the chart.
func TestKustomizeGivesTheChartsRules(t *testing.T) {
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	overlay := t.TempDir()
	kustomization := "resources:\n"
	for _, dir := range []string{"deploy/manifests", "deploy/monitoring", "dashboards/manifests", "rules/manifests", "rules/manifests/native-histograms"} {
		path, err := filepath.Rel(overlay, filepath.Join(repository, dir))
		require.NoError(t, err)
		kustomization += fmt.Sprintf("  - %q\n", path)
	}
	require.NoError(t, os.WriteFile(filepath.Join(overlay, "kustomization.yaml"), []byte(kustomization), 0o600))
	built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), overlay)
	require.NoError(t, err)
	manifests, err := built.AsYaml()
	require.NoError(t, err)
	ofChart := rulesOf(t, "monitoring.prometheusRule.nativeHistograms=true")
	for _, r := range alertsOf(ofChart) {
		delete(r.Labels, "namespace") // Only the chart has a release.
	}
	assert.Equal(t, ofChart, groupsOf(t, string(manifests)))
	assert.Subset(t, slices.Collect(maps.Keys(objects(t, string(manifests)))),
		[]string{"PodMonitor kernel-gossip-node/kernel-gossip-exporter", "ConfigMap kernel-gossip/kernel-gossip-lying"})
}

func TestAlertValues(t *testing.T) {
	for _, c := range []struct{ disabled, overridden string }{
		{"KernelGossipWaitingForCPU", "KernelGossipCPULimitHarmful"},
		{"KernelGossipMetricsLie", "KernelGossipDegraded"},
	} {
		const chosen = "monitoring.clusterLabel=site"
		want := slices.DeleteFunc(alertsOf(rulesOf(t, chosen)), func(r rule) bool { return r.Alert == c.disabled })
		for i, r := range want {
			r.Labels["team"] = "(cluster)" // clusterLabel must not rename this text
			want[i].Expr = strings.ReplaceAll(r.Expr, ", team)", ")")
			if r.Alert == c.overridden {
				r.Labels["severity"] = "page"
				if r.For != "" {
					want[i].For = "45m"
				}
			}
		}
		got := rulesOf(t, fmt.Sprintf("%s,%[2]s.disabled.%[3]s=true,%[2]s.disabled.%[4]s=false,%[2]s.overrides.%[4]s.severity=page,%[2]s.overrides.%[4]s.for=45m,%[2]s.labels.team=(cluster)",
			chosen, "monitoring.alerts", c.disabled, c.overridden))
		assert.Equal(t, want, alertsOf(got), c.overridden)
		for _, g := range got {
			assert.NotEmpty(t, g.Rules, g.Name)
			for _, r := range g.Rules {
				assert.Equal(t, r.Alert != "", r.Labels["team"] != "", "only alerts get the label: %s%s", r.Alert, r.Record)
			}
		}
	}
}

func recordsOf(groups []group, name string) (records []rule) {
	for _, g := range groups {
		records = append(records, slices.DeleteFunc(slices.Clone(g.Rules), func(r rule) bool { return r.Record != name })...)
	}
	return records
}

func TestTheDurationOfAWarningIsItsMinutesOfHarm(t *testing.T) {
	for duration, want := range map[string]string{"0s": "vector(0)", "90s": "vector(2)", "5m": "vector(5)", "1h": "vector(58)"} {
		got := map[string]string{}
		for _, r := range recordsOf(rulesOf(t, "monitoring.alerts.overrides.KernelGossipCPULimitHarmful.for="+duration), "alert:kernel_gossip_wait_minutes:info") {
			got[r.Labels["kind"]] = r.Expr
		}
		assert.Equal(t, map[string]string{"delay": want, "datagrams": want, "cpu_wait": "vector(15)", "connections": "vector(10)", "memory_stall": "vector(5)"}, got)
	}
}

func TestOnlyALessSevereAlertIsHidden(t *testing.T) {
	const hides = "workload:kernel_gossip_cpu_limit_harmful:bool"
	for _, c := range []struct {
		harmful, low string
		hidden       bool
	}{
		{"warning", "info", true},
		{"critical", "warning", true},
		{"page", "info", true},
		{"warning", "warning", false},
		{"warning", "critical", false},
		{"critical", "page", false},
		{"none", "info", false},
	} {
		groups := rulesOf(t, fmt.Sprintf("%[1]sHarmful.severity=%[2]s,%[1]sLow.severity=%[3]s",
			"monitoring.alerts.overrides.KernelGossipCPULimit", c.harmful, c.low))
		assert.Equal(t, c.hidden, len(recordsOf(groups, hides)) > 0, "%+v", c)
	}

	assert.Empty(t, recordsOf(rulesOf(t, "monitoring.alerts.disabled.KernelGossipCPULimitHarmful=true"), hides))
}

func TestInvalidAlertValues(t *testing.T) {
	for settings, want := range map[string]string{
		"disabled.KernelGossipCPU=true":               "monitoring.alerts.disabled.KernelGossipCPU: there is no such alert. The alerts are KernelGossipCPULimitHarmful, ",
		"overrides.KernelGossipOOMKilled.for=5m":      "--set monitoring.alerts.overrides.KernelGossipOOMKilled=null",
		"overrides.KernelGossipDegraded.for=5":        "/monitoring/alerts/overrides/KernelGossipDegraded/for",
		"overrides.KernelGossipDegraded.fro=5m":       "'fro' not allowed",
		"overrides.KernelGossipDegraded.for=5m1h":     "/monitoring/alerts/overrides/KernelGossipDegraded/for",
		"overrides.KernelGossipShortOfMemory.for=61m": "KernelGossipShortOfMemory.for: this alert counts the minutes of harm within an hour",
		"labels.severity=info":                        "set monitoring.alerts.overrides.ALERT.severity",
		"labels.namespace=monitoring":                 "the label namespace says what an alert is about",
		"labels.cluster=a":                            "Set it in the external labels of Prometheus",
		"labels.on-call=a":                            "on-call",
		"excludeNamespaces={ci-.*}":                   "/monitoring/alerts/excludeNamespaces/0",
	} {
		_, err := Render(t.Context(), dir, set(t, "monitoring.enabled=true,monitoring.alerts."+settings))
		assert.ErrorContains(t, err, want, settings)
	}
}

// Containers in three namespaces are killed by the OOM killer. Only one namespace is not excluded.
func TestExcludedNamespaces(t *testing.T) {
	promtool := programtest.Server(t, "promtool")
	var input strings.Builder
	for _, namespace := range []string{"ci", "dev", "ci-tools"} {
		of := fmt.Sprintf(`namespace=%q,pod="web-0",container="app",instance="n"`, namespace)
		fmt.Fprintf(&input, `
      - {series: 'kernel_gossip_harm{%s,workload_kind="Deployment",workload="web",kind="oom_kill"}', values: 1x10}`, of)
	}
	groups := rulesOf(t, "monitoring.alerts.excludeNamespaces={ci,dev,"+Namespace+"}")
	rules, err := yaml.Marshal(map[string][]group{"groups": groups})
	require.NoError(t, err)
	test := fmt.Sprintf(`
rule_files: [rules.yml]
tests:
  - interval: 1m
    input_series: %s
    promql_expr_test:
      - expr: count by (namespace) (ALERTS{alertname=%q})
        eval_time: 10m
        exp_samples: [{labels: '{namespace="ci-tools"}', value: 1}]
      - expr: count by (namespace) (ALERTS{alertname="KernelGossipExporterAbsent"}) # never excluded
        eval_time: 10m
        exp_samples: [{labels: '{namespace=%q}', value: 1}]
`, &input, "KernelGossipShortOfMemory", Namespace)
	cmd := exec.CommandContext(t.Context(), promtool, "test", "rules", "test.yml")
	cmd.Dir = t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(cmd.Dir, "rules.yml"), rules, 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(cmd.Dir, "test.yml"), []byte(test), 0o600))
	out, err := program.Combined(cmd)
	assert.NoError(t, err, out)
}
