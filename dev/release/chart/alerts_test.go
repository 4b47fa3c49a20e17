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

// beforeAlertSets is the last commit whose chart had only the classic alerts.
const beforeAlertSets = "dde09d8e"

// addedAlerts are the only alerts that the classic set has gained since then. They report faults of the installation.
var addedAlerts = []string{"KernelGossipScrapeIntervalTooLong warning", "KernelGossipDelaysNotMeasured warning", "KernelGossipCgroupsHidden warning"}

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

// People route on the names and severities of alerts, so the values of an earlier installation must
// keep giving the same alerts.
func TestEarlierValuesKeepTheirAlerts(t *testing.T) {
	old := released(t, beforeAlertSets)
	for _, settings := range []string{
		"monitoring.enabled=true",
		"monitoring.enabled=true,exporter.profile=lean",
		"monitoring.prometheusRule.enabled=true,monitoring.prometheusRule.nativeHistograms=true,monitoring.clusterLabel=site",
	} {
		before, err := Render(t.Context(), old, set(t, settings))
		require.NoError(t, err)
		want := append(severities(groupsOf(t, before["prometheus-rules.yaml"])), addedAlerts...)
		require.Contains(t, want, "KernelGossipMetricsLieBurn critical")
		assert.ElementsMatch(t, want, severities(rulesOf(t, settings)), settings)
	}
}

func TestAlertsInUpgrades(t *testing.T) {
	t.Parallel()
	old := released(t, beforeAlertSets)
	c := start(t)
	c.kubectl("", "apply", "--server-side", "-f", filepath.Join(operatorCRDs(t), "monitoring.coreos.com_prometheusrules.yaml"))
	c.kubectl("", "wait", "crd", "--all", "--for=condition=Established", "--timeout=30s")
	const settings = "--set=monitoring.prometheusRule.enabled=true,crds.install=false,exporter.namespace.name=" + Namespace
	installed := func() []string {
		var list struct{ Items []json.RawMessage }
		require.NoError(t, json.Unmarshal([]byte(c.kubectl("", "-n", Namespace, "get", "prometheusrules", "-o", "json")), &list))
		var manifests strings.Builder
		for _, item := range list.Items {
			fmt.Fprintf(&manifests, "\n---\n%s", item)
		}
		return severities(groupsOf(t, manifests.String()))
	}
	c.must("install", Release, old, "--create-namespace", settings)
	classic := append(installed(), addedAlerts...)
	require.Contains(t, classic, "KernelGossipOOMKilled critical")

	// With --reuse-values, the templates see none of the chart's new defaults.
	notes := c.must("upgrade", Release, dir, "--reuse-values")
	assert.ElementsMatch(t, classic, installed())
	assert.Contains(t, notes, " --set monitoring.alerts.set=workload\n")
	assert.Contains(t, notes, " --reset-then-reuse-values\n")
	assert.NotContains(t, notes, "oci://", "a chart does not know its own registry")

	notes = c.must("upgrade", Release, dir, "--reuse-values", "--set=monitoring.alerts.set=workload,monitoring.alerts.disabled.KernelGossipOOMKilled=true")
	assert.ElementsMatch(t, severities(rulesOf(t, "monitoring.alerts.set=workload")), installed(), "no classic alert is left")
	assert.NotContains(t, notes, "classic alerts")
	assert.Contains(t, notes, "The values for KernelGossipOOMKilled have no effect, because the set workload does not have this alert.")

	c.must("upgrade", Release, dir, settings)
	assert.ElementsMatch(t, classic, installed())
}

func TestAlertSets(t *testing.T) {
	records := func(groups []group) (names []string) {
		for _, g := range groups {
			for _, r := range g.Rules {
				names = append(names, r.Record)
			}
		}
		return names
	}
	for _, profile := range []string{"full", "lean"} {
		workload, none := rulesOf(t, "monitoring.alerts.set=workload,exporter.profile="+profile), rulesOf(t, "monitoring.alerts.set=none,exporter.profile="+profile)
		assert.Subset(t, severities(workload), []string{"KernelGossipCPULimitHarmful warning", "KernelGossipCPULimitLow info"}, profile)
		assert.NotRegexp(t, `critical|KernelGossipCPUThrottled`, severities(workload), profile)
		assert.Empty(t, severities(none), profile)
		assert.Contains(t, records(none), "workload:kernel_gossip_cpu_limit_enough_cores:max7d", "the operator still has its records")
	}
}

// An AlertmanagerConfig routes only the alerts of its own namespace.
func TestEveryRecommendedWarningHasANamespace(t *testing.T) {
	for _, r := range alertsOf(rulesOf(t, "monitoring.alerts.set=workload")) {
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
func TestKustomizeChoosesASet(t *testing.T) {
	repository, err := filepath.Abs(root)
	require.NoError(t, err)
	for name, rules := range map[string]string{"classic": "rules/manifests", "workload": "rules/manifests/by-workload"} {
		overlay := t.TempDir()
		kustomization := "resources:\n"
		for _, dir := range []string{"deploy/manifests", "deploy/monitoring", "dashboards/manifests", rules, "rules/manifests/native-histograms"} {
			path, err := filepath.Rel(overlay, filepath.Join(repository, dir))
			require.NoError(t, err)
			kustomization += fmt.Sprintf("  - %q\n", path)
		}
		require.NoError(t, os.WriteFile(filepath.Join(overlay, "kustomization.yaml"), []byte(kustomization), 0o600))
		built, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), overlay)
		require.NoError(t, err)
		manifests, err := built.AsYaml()
		require.NoError(t, err)
		ofChart := rulesOf(t, "monitoring.prometheusRule.nativeHistograms=true,monitoring.alerts.set="+name)
		for _, r := range alertsOf(ofChart) {
			delete(r.Labels, "namespace") // Only the chart has a release.
		}
		assert.Equal(t, ofChart, groupsOf(t, string(manifests)), name)
		assert.Subset(t, slices.Collect(maps.Keys(objects(t, string(manifests)))),
			[]string{"PodMonitor kernel-gossip-node/kernel-gossip-exporter", "ConfigMap kernel-gossip/kernel-gossip-lying"})
	}
}

func TestAlertValues(t *testing.T) {
	for _, c := range []struct{ set, disabled, overridden string }{
		{"workload", "KernelGossipWaitingForCPU", "KernelGossipCPULimitHarmful"},
		{"classic", "KernelGossipPodBirthsFail", "KernelGossipMetricsLieBurn"},
	} {
		chosen := "monitoring.clusterLabel=site,monitoring.alerts.set=" + c.set
		want := slices.DeleteFunc(alertsOf(rulesOf(t, chosen)), func(r rule) bool { return r.Alert == c.disabled })
		for i, r := range want {
			r.Labels["team"] = "(cluster)" // clusterLabel must not rename this text
			if r.Alert == c.overridden {
				r.Labels["severity"] = "page"
				want[i].Expr = strings.ReplaceAll(r.Expr, "[1h])) >= 15 #", "[180m])) >= 90 #")
				if r.For != "" {
					want[i].For = "1h30m"
				}
			}
		}
		got := rulesOf(t, fmt.Sprintf("%s,%[2]s.disabled.%[3]s=true,%[2]s.disabled.%[4]s=false,%[2]s.overrides.%[4]s.severity=page,%[2]s.overrides.%[4]s.for=1h30m,%[2]s.labels.team=(cluster)",
			chosen, "monitoring.alerts", c.disabled, c.overridden))
		assert.Equal(t, want, alertsOf(got), c.set)
		for _, g := range got {
			assert.NotEmpty(t, g.Rules, g.Name)
			for _, r := range g.Rules {
				assert.Equal(t, r.Alert != "", r.Labels["team"] != "", "only alerts get the label: %s%s", r.Alert, r.Record)
			}
		}
	}
}

func TestOnlyALessSevereAlertIsHidden(t *testing.T) {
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
		alerts := alertsOf(rulesOf(t, fmt.Sprintf("monitoring.alerts.set=workload,%[1]sHarmful.severity=%[2]s,%[1]sLow.severity=%[3]s",
			"monitoring.alerts.overrides.KernelGossipCPULimit", c.harmful, c.low)))
		low := alerts[slices.IndexFunc(alerts, func(r rule) bool { return r.Alert == "KernelGossipCPULimitLow" })]
		assert.Equal(t, c.hidden, strings.Contains(low.Expr, "unless"), "%+v: %s", c, low.Expr)
	}
}

func TestInvalidAlertValues(t *testing.T) {
	for settings, want := range map[string]string{
		"set=auto":                                          "/monitoring/alerts/set",
		"disabled.KernelGossipCPU=true":                     `monitoring.alerts.disabled: there is no alert "KernelGossipCPU". The set workload has KernelGossipCPULimitHarmful, `,
		"overrides.CPULimitHarmful.for=5m":                  `monitoring.alerts.overrides: there is no alert "CPULimitHarmful"`,
		"overrides.KernelGossipDegraded.for=5":              "/monitoring/alerts/overrides/KernelGossipDegraded/for",
		"overrides.KernelGossipDegraded.fro=5m":             "'fro' not allowed",
		"overrides.KernelGossipDegraded.for=5m1h":           "/monitoring/alerts/overrides/KernelGossipDegraded/for",
		"overrides.KernelGossipSecurityEvent.severity=info": "several rules that differ only in their severity",
		"labels.severity=info":                              "set monitoring.alerts.overrides.ALERT.severity",
		"labels.namespace=monitoring":                       "the label namespace says what an alert is about",
		"set=workload,monitoring.alerts.labels.cluster=a":   "Set it in the external labels of Prometheus",
		"labels.on-call=a":                                  "on-call",
		"excludeNamespaces={ci-.*}":                         "/monitoring/alerts/excludeNamespaces/0",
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
      - {series: 'kernel_gossip_container_info{%[1]s,workload_kind="Deployment",workload="web"}', values: 1x10}
      - {series: 'kernel_gossip_oom_kills_total{%[1]s}', values: 0+1x10}`, of)
	}
	for name, alert := range map[string]string{"classic": "KernelGossipOOMKilled", "workload": "KernelGossipShortOfMemory"} {
		groups := rulesOf(t, "monitoring.alerts.excludeNamespaces={ci,dev,"+Namespace+"},monitoring.alerts.set="+name)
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
`, &input, alert, Namespace)
		cmd := exec.CommandContext(t.Context(), promtool, "test", "rules", "test.yml")
		cmd.Dir = t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(cmd.Dir, "rules.yml"), rules, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(cmd.Dir, "test.yml"), []byte(test), 0o600))
		out, err := program.Combined(cmd)
		assert.NoError(t, err, "%s: %s", name, out)
	}
}
