// Package rules holds the Prometheus rules and the Alertmanager fragment, and generates the
// manifests and docs that are derived from them.
package rules

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"sigs.k8s.io/yaml"
)

// Pattern matches the rule files in Files.
const Pattern = "*.rules.yml"

// Alertmanager is the name of the Alertmanager fragment in Files.
const Alertmanager = "alertmanager.yml"

// NativeHistograms is the path of an optional rule file in Files. Its rules are for a Prometheus
// that stores only native histograms. Pattern does not match this file, because vmalert rejects
// these rules.
const NativeHistograms = "native-histograms/kernel-gossip-native.rules.yml"

// Lean is the path of a rule file in Files. It holds the CPU rules for the exporter's lean profile,
// and replaces the file with the same base name.
const Lean = "lean/" + cpuRules

// ByWorkload matches the rule files of the set "workload" in Files. They replace all files that
// Pattern matches, in both profiles of the exporter.
const ByWorkload = byWorkloadDir + Pattern

//go:embed *.rules.yml by-workload/*.rules.yml lean/*.rules.yml native-histograms/*.rules.yml alertmanager.yml
var files embed.FS

// Files returns the rule files and the Alertmanager fragment, in the formats that Prometheus and
// Alertmanager load.
func Files() fs.FS { return files }

// Generate returns the generated files by their path relative to rules/. They are the rule files
// that come from templates or from other rule files, the PrometheusRules, two pages of the docs, and
// the Alertmanager fragment with the names of the operator's alerts. root is the repository's root
// directory.
func Generate(root fs.FS) (map[string][]byte, error) {
	classic, err := classicFiles()
	if err != nil {
		return nil, err
	}
	classicRules, err := rulesOf(classic)
	if err != nil {
		return nil, err
	}
	alerts, err := render("alerts.rules.tmpl", classicRules)
	if err != nil {
		return nil, err
	}
	generated, err := generateByWorkload(classic, alerts, root)
	if err != nil {
		return nil, err
	}
	workloadSet, err := rulesOf(generated)
	if err != nil {
		return nil, err
	}

	for name := range classicTemplates() {
		generated[name] = classic[name]
	}
	lean, leanErr := generateLeanRules(classic[cpuRules])
	generated[Lean] = lean

	native, nativeErr := files.ReadFile(NativeHistograms)
	all := map[string][]byte{NativeHistograms: native}
	maps.Copy(all, classic)
	maps.Copy(all, generated)
	err = errors.Join(leanErr, nativeErr)
	for file, text := range all {
		name := strings.TrimSuffix(file, ".rules.yml")
		manifest, unwritten := PrometheusRule(name, text)
		generated["manifests/"+name+".yaml"], err = manifest, errors.Join(err, unwritten)
	}

	documented := maps.Clone(classic)
	documented[alertRules] = alerts
	documentedRules, invalid := rulesOf(documented)
	pages, unwritten := alertPages(documentedRules, root)
	fragment, unread := routed(documentedRules)
	for name, page := range pages {
		generated["../"+name] = page
	}
	generated["../"+recordsReference] = recordsPage(documented, workloadSet, classicRules)
	generated[Alertmanager] = fragment

	return generated, errors.Join(err, invalid, unwritten, unread)
}

// classicFiles returns the up-to-date text of the files that Pattern matches.
func classicFiles() (map[string][]byte, error) {
	names, err := fs.Glob(files, Pattern)
	if err != nil {
		return nil, err
	}
	texts := map[string][]byte{}
	for _, name := range names {
		if template, ok := classicTemplates()[name]; ok {
			texts[name], err = render(template, nil)
		} else {
			texts[name], err = files.ReadFile(name)
		}
		if err != nil {
			return nil, err
		}
	}
	return texts, nil
}

// routed returns the Alertmanager fragment with an up-to-date route to the operator. The route
// matches the alerts that have values for the operator, the alerts about workloads, and the alert of kubernetes-mixin.
func routed(rules []rule) ([]byte, error) {
	var names []string
	for _, r := range rules {
		ofWorkloadSet := r.file == alertRules && strings.Contains(r.Annotations["summary"], ".Labels.workload")
		hasValues := r.Annotations["signal_type"] != "" || r.Annotations["evidence"] != ""
		becomesFinding := ofWorkloadSet || hasValues || strings.HasPrefix(r.Alert, "KernelGossipWorkload")
		if becomesFinding && !slices.Contains(names, r.Alert) {
			names = append(names, r.Alert)
		}
	}
	names = append(names, "CPUThrottlingHigh")

	text, err := files.ReadFile(Alertmanager)
	route := regexp.MustCompile(`(?m)^( {8}- alertname =~ ).*$`)
	return route.ReplaceAll(text, []byte(`${1}"`+strings.Join(names, "|")+`"`)), err
}

// PrometheusRule wraps a rule file in the resource that the Prometheus operator loads
// (monitoring.coreos.com/v1). The resource is named after the last path element of the given file
// name.
func PrometheusRule(name string, file []byte) ([]byte, error) {
	var spec map[string]any
	if err := yaml.Unmarshal(file, &spec); err != nil {
		return nil, fmt.Errorf("reading the rules for %s: %w", name, err)
	}
	out, err := yaml.Marshal(map[string]any{
		"apiVersion": "monitoring.coreos.com/v1",
		"kind":       "PrometheusRule",
		"metadata": map[string]any{
			"name":      path.Base(name),
			"namespace": "kernel-gossip",
			"labels":    map[string]string{"app.kubernetes.io/part-of": "kernel-gossip"},
		},
		"spec": spec,
	})
	if err != nil {
		return nil, fmt.Errorf("writing PrometheusRule %s: %w", name, err)
	}
	return append([]byte("# Generated from rules/"+name+".rules.yml by make generate. Do not edit.\n"), out...), nil
}

// Scale divides every duration in a rule file by factor, so that alerts in a demo fire in seconds
// instead of minutes. It changes ranges, `for` clauses, intervals, and the names and texts that
// contain a duration. It does not change thresholds. Each duration must be a whole number of
// seconds after the division.
func Scale(file []byte, factor int) ([]byte, error) {
	if factor < 1 {
		return nil, fmt.Errorf("scaling rules by %d: want a factor of at least 1", factor)
	}
	if factor == 1 {
		return file, nil // avoid reformatting durations, such as 7d to 1w
	}
	var fault error
	duration := regexp.MustCompile(`\b(rate|avg|max|increase|ratio_rate|ratio_limit_avg)?(\d+[smhd])\b`)
	out := duration.ReplaceAllFunc(file, func(match []byte) []byte {
		parts := duration.FindSubmatch(match)
		long, err := model.ParseDuration(string(parts[2]))
		short := time.Duration(long) / time.Duration(factor)
		if err == nil && short%time.Second != 0 {
			err = fmt.Errorf("%s / %d is not a whole number of seconds", parts[2], factor)
		}
		if err != nil && fault == nil {
			fault = fmt.Errorf("scaling rules: %w", err)
		}
		return append(append([]byte{}, parts[1]...), model.Duration(short).String()...)
	})
	// Some durations are plain numbers of seconds. They appear in an annotation, as the divisor of
	// an increase(), and as the age of an event.
	seconds := regexp.MustCompile(`(period_seconds: "|[smhd]\][)\s]+/ |time\(\) - )(\d+)\b`)
	out = seconds.ReplaceAllFunc(out, func(match []byte) []byte {
		parts := seconds.FindSubmatch(match)
		n, err := strconv.Atoi(string(parts[2]))
		if err != nil && fault == nil {
			fault = fmt.Errorf("scaling a number of seconds: %w", err)
		}
		return fmt.Appendf(nil, "%s%d", parts[1], n/factor)
	})
	if fault != nil {
		return nil, fault
	}
	return out, nil
}
