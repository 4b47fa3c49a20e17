package stores_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/dashboards"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/victoria"
	"github.com/kernel-gossip/kernel-gossip/rules"
)

func parse(t *testing.T, text string) play.Recording {
	t.Helper()
	r, err := play.Parse(text)
	require.NoError(t, err)
	return r
}

// A recording of real exporters must produce the same alerts and findings in VictoriaMetrics as in
// Prometheus. This holds for both native and classic histograms.
func TestRecording(t *testing.T) {
	t.Parallel()
	native, err := play.Read(filepath.Join(root, "dashboards", "testdata", "*.promql"))
	require.NoError(t, err)
	native = native.Extended(45 * time.Minute)
	classic := native.Classic()

	vm, server := inVictoriaMetrics(t, classic, time.Minute, read(t, ruleFiles(t)...))
	alerts := vm.alerts(t)
	found, problem := vm.poll(t, vm.client(t), "", "")
	assert.Nil(t, problem)
	assert.Contains(t, strings.Join(alerts, "\n"), `"KernelGossipMetricsLie"`)
	assert.NotEmpty(t, found)
	t.Logf("%d alerts; findings: %v", len(alerts), found)

	for name, reference := range map[string]store{
		"classic histograms": inPrometheus(t, classic, time.Minute, ruleFiles(t)),
		"native histograms":  inPrometheus(t, native, time.Minute, append(ruleFiles(t), filepath.Join(root, "rules", rules.NativeHistograms))),
	} {
		assert.ElementsMatch(t, reference.alerts(t), alerts, name)
		want, problem := reference.poll(t, reference.client(t), "", "")
		assert.Nil(t, problem, name)
		assert.Equal(t, want, found, name)
	}
	t.Run("dashboards", func(t *testing.T) { checkDashboards(t, vm, classic) })
	t.Run("live vmalert", func(t *testing.T) { checkLiveAlerter(t, server, ruleFiles(t), `The recommended CPU limit is \d+m\.`) })
}

// checkDashboards sends every query of the dashboards to the store.
func checkDashboards(t *testing.T, s store, r play.Recording) {
	names, err := fs.Glob(dashboards.Files(), dashboards.Pattern)
	require.NoError(t, err)
	require.NotEmpty(t, names)
	values := map[string]string{"cluster": "", "instance": ".*", "team": ".*", "pod": ".*", "container": "app", "namespace": "shop", "workload_kind": "Deployment", "workload": "checkout"}
	for _, name := range names {
		text, err := fs.ReadFile(dashboards.Files(), name)
		require.NoError(t, err)
		queries := regexp.MustCompile(`"expr": (".*")`).FindAllSubmatch(text, -1)
		require.NotEmpty(t, queries, name)
		for _, quoted := range queries {
			var expr string
			require.NoError(t, json.Unmarshal(quoted[1], &expr))
			_, err := program.Get(t.Context(), s.url+"/api/v1/query_range?"+url.Values{
				"query": {r.Fill(expr, values)}, "start": {s.start.Format(time.RFC3339)}, "end": {s.end.Format(time.RFC3339)}, "step": {"5m"},
			}.Encode())
			assert.NoError(t, err, "%s: %s", name, expr)
		}
	}
}

// checkLiveAlerter starts vmalert with the rule files. Unlike a replay, a live vmalert
// also expands the annotations. One alert's description must match the given expression.
func checkLiveAlerter(t *testing.T, server *victoria.Server, files []string, description string) {
	// vmalert delays a group's first evaluation by up to its interval.
	hurried := make([]string, len(files))
	for i, text := range read(t, files...) {
		hurried[i] = filepath.Join(t.TempDir(), filepath.Base(files[i]))
		require.NoError(t, os.WriteFile(hurried[i], regexp.MustCompile(`interval: \dm`).ReplaceAll(text, []byte("interval: 1s")), 0o600))
	}

	process, address, err := server.StartAlerter(t.Context(), hurried)
	require.NoError(t, err)
	defer func() { require.NoError(t, process.Kill()) }()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		body, err := program.Get(t.Context(), address+"/api/v1/rules")
		require.NoError(c, err)
		var response struct {
			Data struct {
				Groups []struct {
					Interval float64
					Rules    []struct {
						Name, LastError string
						LastEvaluation  time.Time
						Alerts          []struct{ Annotations map[string]string }
					}
				}
			}
		}
		require.NoError(c, json.Unmarshal(body, &response))
		var descriptions []string
		for _, group := range response.Data.Groups {
			for _, rule := range group.Rules {
				assert.Empty(c, rule.LastError, rule.Name)
				assert.False(c, group.Interval == 1 && rule.LastEvaluation.IsZero(), "%s was not evaluated", rule.Name)
				for _, alert := range rule.Alerts {
					assert.NotRegexp(c, `<no value>|%!|\{\{|error`, fmt.Sprint(alert.Annotations["summary"], alert.Annotations["dashboard_url"]), rule.Name)
					descriptions = append(descriptions, alert.Annotations["description"])
				}
			}
		}
		assert.True(c, slices.ContainsFunc(descriptions, regexp.MustCompile(description).MatchString), "an annotation with a query")
	}, 2*time.Minute, 200*time.Millisecond)
}

// replica is a container of a Deployment in the namespace "shop". It is scraped every minute.
type replica struct {
	workload, pod, labels         string
	from, until                   int // minutes
	limit, recommended, throttled float64
}

func (r replica) String() string {
	var out strings.Builder
	add := func(name, labels string, first, step float64) {
		gap := ""
		if r.from > 0 {
			gap = fmt.Sprintf("_x%d ", r.from)
		}
		fmt.Fprintf(&out, `  kernel_gossip_%s{instance="node-1",namespace="shop",container="app",pod=%q%s%s} %s%g+%gx%d`+"\n", name, r.pod, r.labels, labels, gap, first, step, r.until-r.from)
	}
	workload := fmt.Sprintf(`,workload=%q,workload_kind="Deployment"`, r.workload)
	add("container_info", workload+fmt.Sprintf(`,uid="uid-%s"`, r.pod), 1, 0)
	add("cpu_limit_cores", "", r.limit, 0)
	add("cpu_reported_cores", "", r.limit/4, 0)
	add("cpu_recommended_limit_cores", "", r.recommended, 0)
	add("cpu_recommended_limit_by_phase_cores", workload+`,phase="running",budget="0.01"`, r.recommended, 0)
	if r.throttled > 0 {
		add("cpu_limit_to_raise_cores", workload, r.recommended, 0)
		add("cpu_limit_too_low_cores", workload, r.limit, 0)
	}
	add("cpu_usage_seconds_total", "", 0, 15*r.limit)
	add("cpu_periods_total", "", 0, 600)
	add("cpu_throttled_periods_total", "", 0, 600*r.throttled)
	add("cpu_throttled_seconds_total", "", 0, 30*r.throttled)
	add("cpu_limit_needed_cores_count", workload+`,phase="running"`, 0, 600)
	add("cpu_limit_untold_periods_total", workload+`,phase="running"`, 0, 0)
	return out.String()
}

func recordingOf(t *testing.T, replicas ...replica) play.Recording {
	t.Helper()
	text := "load 1m\n"
	for _, r := range replicas {
		text += r.String()
	}
	return parse(t, text)
}

// hourly returns an hourly record of a workload, for the first hours of a recording.
func hourly(t *testing.T, record, workload string, value float64, hours int) []play.Series {
	t.Helper()
	return parse(t, fmt.Sprintf("load 1m\n"+`  workload:kernel_gossip_%s{namespace="shop",workload=%q,workload_kind="Deployment",container="app"} %s`,
		record, workload, strings.Repeat(fmt.Sprintf("%g _x59 ", value), hours))).Series
}

// Advice to lower a limit requires that the demand was known for a week. It does not require native
// histograms.
func TestMoreThanAWeek(t *testing.T) {
	t.Parallel()
	const (
		history = 6 * 24 // hours
		begin   = history * 60
		end     = begin + 28*60
	)
	r := recordingOf(t,
		replica{workload: "high", pod: "high-0", from: begin, until: end, limit: 4, recommended: 0.5},
		replica{workload: "new", pod: "new-0", from: begin, until: end, limit: 4, recommended: 0.5},
		replica{workload: "low", pod: "low-0", from: begin, until: end, limit: 0.2, recommended: 0.8, throttled: 0.1},
		replica{workload: "low", pod: "low-young", from: end - 30, until: end, limit: 0.2, recommended: 0.9, throttled: 0.5},
	)
	r.History = history * time.Hour
	r.Series = slices.Concat(r.Series,
		hourly(t, "cpu_usage_cores:max1h", "high", 1, history),
		hourly(t, "cpu_limit_known_periods:increase1h", "high", 36000, history),
	)
	files := slices.DeleteFunc(ruleFiles(t), func(file string) bool { return !regexp.MustCompile(`-(cpu|workload)\.`).MatchString(file) })
	vm, _ := inVictoriaMetrics(t, r, 3*time.Minute, read(t, files...))
	reference := inPrometheus(t, r, 3*time.Minute, files)

	for name, s := range map[string]store{"Prometheus": reference, "VictoriaMetrics": vm} {
		found, problem := s.poll(t, s.client(t), "", "")
		assert.Nil(t, problem, name)
		assert.Equal(t, map[string]finding{"high": {v1alpha1.LimitTooHigh, "500m", 1}, "low": {v1alpha1.LimitTooLow, "900m", 2}}, found, name)
	}
}
