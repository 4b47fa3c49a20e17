package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

var forClause = regexp.MustCompile(`(?m)^(\s+for:) .*$`)

// hurried shortens the intervals in a configuration. For example,
// five-minute windows become 30 seconds.
func hurried(config string) string {
	return strings.NewReplacer(
		" interval: 1m", " interval: 5s", "[5m]", "[30s]", `period_seconds: "300"`, `period_seconds: "30"`,
		"scrape_interval: 15s", "scrape_interval: 5s", "group_wait: 5s", "group_wait: 1s", "group_interval: 30s", "group_interval: 5s",
	).Replace(forClause.ReplaceAllString(config, "$1 10s"))
}

// read returns a file of the repository. It shortens the file's intervals unless -real-speed is
// set.
func read(t T, name string) string {
	text := string(must(os.ReadFile(filepath.Join(root, name)))(t))
	if *realSpeed {
		return text
	}
	return hurried(text)
}

// stackDir contains the configuration of kube-prometheus-stack.
const stackDir = "dev/testbed/cluster/stack"

// stackObjects returns the objects that kube-prometheus-stack creates. Unless -real-speed is set,
// its Prometheus also sends alerts to kernel-gossip's operator, as in rules/prometheus.yml.
func stackObjects(t T) string {
	objects := read(t, stackDir+"/objects.yaml")
	if *realSpeed {
		return objects
	}
	alertmanagers := parse(t, "rules/prometheus.yml")["alerting"].(map[string]any)["alertmanagers"].([]any)
	for _, a := range alertmanagers {
		// Only Alertmanager forwards this alert, so that both delivery paths are tested.
		a.(map[string]any)["alert_relabel_configs"] = []any{map[string]any{"action": "drop", "source_labels": []string{"alertname"}, "regex": SlowAlert}}
	}
	list := must(yaml.Marshal(alertmanagers))(t)
	// The chart creates this Secret from the value additionalAlertManagerConfigs.
	const name, key = "kube-prometheus-stack-prometheus-am-confg", "additional-alertmanager-configs.yaml"
	secret := must(yaml.Marshal(map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name, "namespace": "monitoring"}, "stringData": map[string]any{key: string(list)},
	}))(t)
	const version = "  version: v3.16.0\n"
	objects = strings.Replace(objects, version, version+"  evaluationInterval: 5s\n  additionalAlertManagerConfigs: {name: "+name+", key: "+key+"}\n", 1)
	return string(secret) + "---\n" + objects
}

func parse(t T, name string) (out map[string]any) {
	require.NoError(t, yaml.Unmarshal([]byte(read(t, name)), &out), name)
	return out
}

// alertmanagerConfig returns the Alertmanager configuration of kube-prometheus-stack. Unless
// -real-speed is set, it makes two changes. It merges in rules/alertmanager.yml (see
// docs/install.md), and it adds SlowAlert to the route (see docs/why.md).
func alertmanagerConfig(t T) string {
	if *realSpeed {
		return read(t, stackDir+"/alertmanager.yaml")
	}
	stack, ours := parse(t, stackDir+"/alertmanager.yaml"), parse(t, "rules/alertmanager.yml")
	route, routes := stack["route"].(map[string]any), ours["route"].(map[string]any)["routes"].([]any)
	for _, r := range routes {
		matchers := r.(map[string]any)["matchers"].([]any)
		matchers[0] = strings.Replace(matchers[0].(string), `=~ "`, `=~ "`+SlowAlert+"|", 1)
	}
	last := len(routes) - 1
	routes[last].(map[string]any)["receiver"] = route["receiver"]
	route["routes"] = slices.Insert(routes, last, route["routes"].([]any)...)
	for _, r := range ours["receivers"].([]any) {
		if r.(map[string]any)["name"] != "default" {
			stack["receivers"] = append(stack["receivers"].([]any), r)
		}
	}
	return string(must(yaml.Marshal(stack))(t))
}

// plainPrometheus runs a Prometheus without the Prometheus Operator. It uses the configuration in
// deploy/prometheus, and the unchanged files of the rules, as docs/install.md says.
func (e *env) plainPrometheus(t *testing.T) promv1.API {
	rules := fmt.Sprintf("global: {evaluation_interval: 5s}\nrule_files: [%q]\n", filepath.Join(root, "rules", "*.rules.yml"))
	config := must(e.WriteFile("plain/prometheus.yml", rules+read(t, "deploy/prometheus/scrape.yml")))(t)
	server, api, err := e.StartPrometheus(ctx, "prometheus-plain", config, "9091")
	t.Cleanup(func() { assert.NoError(t, server.Kill()) })
	require.NoError(t, err)
	return api
}

// The scenarios depend on shortened intervals, so the patterns in hurried() must keep matching the
// files.
func TestHurried(t *testing.T) {
	rules, err := filepath.Glob("../../../rules/*.rules.yml")
	require.NoError(t, err)
	require.NotEmpty(t, rules)
	for _, path := range rules {
		b, err := os.ReadFile(path)
		require.NoError(t, err)
		got := hurried(string(b))
		assert.NotContains(t, got, "[5m]", path)
		assert.NotContains(t, got, `"300"`, path)
		assert.NotRegexp(t, `(?m)^\s+for: [0-9]+[mh]`, got, path)
		assert.Equal(t, len(forClause.FindAll(b, -1)), strings.Count(got, "for: 10s"), path)
	}
	for path, want := range map[string][]string{
		"../../../deploy/prometheus/scrape.yml": {"job_name: kernel-gossip-exporter\n    scrape_interval: 5s"},
		"../../../rules/alertmanager.yml":       {"group_wait: 1s", "group_interval: 5s"},
	} {
		b, err := os.ReadFile(path)
		require.NoError(t, err)
		for _, w := range want {
			assert.Contains(t, hurried(string(b)), w, path)
			assert.NotContains(t, string(b), w, path)
		}
	}
}

// The scenario waits for only a few minutes, so the rules must not keep any one-hour window.
func TestHurriedWorkload(t *testing.T) {
	hours := regexp.MustCompile(`\[(1h|10m)\b|(offset|interval:)\s+(1h|10m|75m)\b|"3600"`)
	for _, name := range []string{"rules/" + WorkloadRules, "deploy/chart/files/rules/kernel-gossip-workload.yaml"} {
		rules := read(t, name)
		require.Regexp(t, hours, rules, name)
		assert.NotRegexp(t, hours, hurriedWorkload(rules), name)
	}
}

func TestAlertmanagerRoutesTheApplicationsAlert(t *testing.T) {
	config := alertmanagerConfig(t)
	_, route, found := strings.Cut(config, "\nroute:\n")
	require.True(t, found, config)
	assert.Contains(t, route, `alertname =~ "`+SlowAlert+"|KernelGossip")
	assert.Contains(t, config, "alertname = InfoInhibitor")
}
