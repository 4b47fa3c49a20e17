package rules_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/common/promslog"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/model/textparse"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	promrules "github.com/prometheus/prometheus/rules"
	"github.com/prometheus/prometheus/schema"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/modeled"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

// profileEnd is just after the first evaluation of the hourly rules.
const profileEnd = 66 * minute

// scrapeProfile passes the exporter's metrics through Prometheus's parser once a minute. It returns
// the series as lines of a "load" command.
func scrapeProfile(t *testing.T, profile string, options textparse.ParserOptions) string {
	t.Helper()
	values := map[string]string{}
	for age := minute; age <= profileEnd+minute; age += minute {
		samples, err := modeled.Scrape(profile, options, age,
			modeled.Healthy("healthy", age), modeled.Starved("starved", age), modeled.ThrottledServer("throttled", age))
		require.NoError(t, err)
		for _, s := range samples {
			value := fmt.Sprint(s.F)
			if s.H != nil {
				value = s.H.TestExpression()
			}
			values[labels.NewBuilder(s.Metric).Set("instance", "node-1").Labels().String()] += " " + value
		}
	}
	var load strings.Builder
	for _, series := range slices.Sorted(maps.Keys(values)) {
		fmt.Fprintf(&load, "  %s%s\n", series, values[series])
	}
	return load.String()
}

// profileResult holds the series, alerts and findings that a profile produces.
type profileResult struct {
	series, workloadSeries map[string]int    // by pod and by workload
	alerts                 []string          // the values of the CPU alerts' expressions, every six minutes
	annotations            map[string]string // the annotations of the CPU alerts that fire at the end
	findings               timeline
}

func playProfile(t *testing.T, profile string, options textparse.ParserOptions) profileResult {
	t.Helper()
	files, err := fs.Glob(rules.Files(), rules.Pattern)
	require.NoError(t, err)
	if profile == "lean" {
		files[slices.Index(files, path.Base(rules.Lean))] = rules.Lean
	}
	load := scrapeProfile(t, profile, options)
	r := profileResult{series: map[string]int{}, workloadSeries: map[string]int{}, annotations: map[string]string{}}
	aboutCPU := regexp.MustCompile("KernelGossip(CPU|MetricsLie|Workload)")
	var alerts []rulefmt.Rule
	for _, file := range files {
		groups, errs := rulefmt.ParseFile("../../../rules/"+file, false, model.LegacyValidation, parser.NewParser(parser.Options{}), promslog.NewNopLogger())
		require.Empty(t, errs, file)
		for _, group := range groups.Groups {
			alerts = append(alerts, slices.DeleteFunc(group.Rules, func(r rulefmt.Rule) bool { return !aboutCPU.MatchString(r.Alert) })...)
		}
	}
	key := func(a *promrules.Alert) string { return a.Labels.String() }
	firing := replayWith(t, "load 1m\n"+load, minute, profileEnd, key, func(at time.Duration, query func(string) promql.Vector) {
		if at%(6*minute) != 0 {
			return
		}
		for _, alert := range alerts {
			for _, s := range query(alert.Expr) {
				r.alerts = append(r.alerts, fmt.Sprintf("%s %s %v %s %s %.6g", at, alert.Alert, alert.Labels, alert.For, s.Metric.DropReserved(schema.IsMetadataLabel), s.F))
			}
		}
		if at != profileEnd {
			return
		}
		for _, s := range query(`last_over_time({__name__=~".*kernel_gossip.*",namespace="shop"}[1d])`) {
			if pod := s.Metric.Get("pod"); pod != "" {
				r.series[pod]++
			} else {
				r.workloadSeries[s.Metric.Get("workload")]++
			}
		}
	}, files...)
	slices.Sort(r.alerts)
	for name, alert := range firing {
		if aboutCPU.MatchString(name) {
			r.annotations[name] = fmt.Sprint(alert.FiredAt.Unix(), alert.Annotations)
		}
	}
	r.findings = (&story{scrape: minute, poll: 3 * minute, end: profileEnd, quiet: [2]time.Duration{12 * minute, 60 * minute}, more: load}).play(t)
	t.Logf("%s: series per container %v, and per workload %v", profile, r.series, r.workloadSeries)
	return r
}

func TestLeanProfileGivesTheSameCPUFindingsFromFewerSeries(t *testing.T) {
	for name, options := range map[string]textparse.ParserOptions{
		"classic histograms":            {IgnoreNativeHistograms: true},
		"native and classic histograms": {KeepClassicOnClassicAndNativeHistograms: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			full, lean := playProfile(t, "full", options), playProfile(t, "lean", options)
			require.Len(t, lean.series, 3)
			for pod, n := range lean.series {
				assert.LessOrEqual(t, n, 55, pod)
			}

			assert.Equal(t, full.alerts, lean.alerts)
			assert.NotEmpty(t, full.annotations)
			assert.Equal(t, full.annotations, lean.annotations)
			for _, alert := range []string{"CPUThrottled ", "Needlessly", "Starved", "MetricsLie ", "window:1h", "window:6h", "window:1d", "window:3d", "WorkloadLimitTooLow"} {
				assert.True(t, slices.ContainsFunc(lean.alerts, func(a string) bool { return strings.Contains(a, alert) }), alert)
			}

			require.NotNil(t, full.findings[66].whisper)
			assert.Equal(t, full.findings, lean.findings)
		})
	}
}

// The lean rules must keep every recorded series that another rule or a dashboard reads.
func TestLeanRulesKeepWhatOthersRead(t *testing.T) {
	lean, err := fs.ReadFile(rules.Files(), rules.Lean)
	require.NoError(t, err)
	readers := ruleFiles(t)
	full := string(readers[path.Base(rules.Lean)])
	readers[path.Base(rules.Lean)] = lean
	dashboards, err := filepath.Glob("../../../dashboards/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, dashboards)
	for _, name := range dashboards {
		readers[name], err = os.ReadFile(name)
		require.NoError(t, err)
	}
	record := regexp.MustCompile(`container:kernel_gossip_[a-z0-9_:]+`)
	for name, text := range readers {
		for _, read := range record.FindAllString(string(text), -1) {
			if definition := "record: " + read + "\n"; strings.Contains(full, definition) {
				assert.True(t, bytes.Contains(lean, []byte(definition)), "%s reads %s", name, read)
			}
		}
	}
}
