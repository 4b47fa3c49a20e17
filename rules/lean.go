package rules

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

const leanHeader = `# Generated from ../` + cpuRules + ` by make generate. Do not edit.
# Load this file instead of that one. It has the same alerts, and stores fewer series.
`

// leanRecords returns the CPU recording rules that the lean profile keeps. A rule is kept if a
// dashboard, an annotation or another rule file reads its result. The hourly records are kept too,
// because other rules read ranges of them.
func leanRecords() []string {
	const of = "container:kernel_gossip_cpu_"
	return []string{
		of + "periods:rate5m", of + "periods:increase1h", of + "throttled_periods:increase1h", of + "reported_cores:avg1h",
		of + "throttled_periods:ratio_rate5m", of + "usage_cores:rate5m", of + "limit_cores:max",
		of + "reported_cores:avg5m", of + "reported:ratio_limit_avg5m", of + "runqueue_wait_seconds:rate5m",
		of + "wait_by_most:ratio_rate5m", of + "throttle_budget_off:info", of + "gap_cores:rate5m",
		"container:kernel_gossip_latency_sensitive:info",
		of + "periods:rate1d", of + "periods:rate3d", // These two stay only because they were released.
	}
}

// generateLeanRules removes all recording rules except for leanRecords. It inlines each removed
// expression into the rules that read its result. A recording rule must precede the rules that read
// its result.
func generateLeanRules(text []byte) ([]byte, error) {
	var file ruleFile
	if err := yaml.Unmarshal(text, &file); err != nil {
		return nil, fmt.Errorf("reading %s: %w", cpuRules, err)
	}
	record := regexp.MustCompile(`container:kernel_gossip_[a-z0-9_:]+`)
	removed := map[string]string{}
	for i, group := range file.Groups {
		var kept []rule
		for _, r := range group.Rules {
			r.Expr = record.ReplaceAllStringFunc(r.Expr, func(name string) string {
				if expr, ok := removed[name]; ok {
					return "(" + strings.Join(strings.Fields(expr), " ") + ")"
				}
				return name
			})
			if r.Record == "" || slices.Contains(leanRecords(), r.Record) {
				kept = append(kept, r)
			} else {
				removed[r.Record] = r.Expr
			}
		}
		file.Groups[i].Rules = kept
	}
	out, err := yaml.Marshal(file)
	if err != nil {
		return nil, fmt.Errorf("writing %s: %w", Lean, err)
	}
	return append([]byte(leanHeader), out...), nil
}
