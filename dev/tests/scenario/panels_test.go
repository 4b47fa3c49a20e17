package scenario

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	promv1 "github.com/prometheus/client_golang/api/prometheus/v1"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// testPanels checks two Prometheus servers: one configured by the Prometheus Operator, and one
// configured by deploy/prometheus. Each must find every target, load every rule, and return data
// for the histogram panels. The first server stores both native and classic histograms. The second
// server stores only classic histograms.
func testPanels(t *testing.T, e *env) {
	plain := e.plainPrometheus(t)
	for i := range 3 { // The panels need pod starts and throttling.
		e.start(t, pod(fmt.Sprintf("panels-%d", i), load("app", "100m")))
	}
	all := distributions(t)
	for i, server := range []struct {
		name   string
		api    promv1.API
		native bool
	}{{"Prometheus Operator", e.Prometheus, true}, {"deploy/prometheus", plain, false}} {
		e.until(t, 2*time.Minute, server.name+": targets and rules", func(t T) { complete(t, server.api) })

		// A rate shows only the pod starts that follow a server's first scrape.
		e.start(t, pod(fmt.Sprintf("panels-late-%d", i), load("app", "100m", "-calm")))

		var filled, idle int
		e.until(t, 3*time.Minute, server.name+": panels of distributions", func(t T) { filled, idle = e.fill(t, server.api, all) })
		e.until(t, time.Minute, server.name+": form of histograms", func(t T) { stored(t, server.api, server.native) })
		note(t, "%s: every target is up, and every rule is loaded and evaluated; %d histogram queries return data, and %d have no observations on this node", server.name, filled, idle)
	}
}

// complete checks that all targets of kernel-gossip are up and all its rules are evaluated.
func complete(t T, api promv1.API) {
	up := map[string]int{}
	for _, target := range must(api.Targets(ctx))(t).Active {
		if job := string(target.Labels["job"]); strings.Contains(job, "kernel-gossip") {
			require.Equal(t, promv1.HealthGood, target.Health, "target %s of %s is %s: %s", target.ScrapeURL, job, target.Health, target.LastError)
			up[job[strings.LastIndex(job, "-")+1:]]++
		}
	}
	require.True(t, up["exporter"] > 0 && up["operator"] > 0, "the targets are %v", up)
	loaded := 0
	for _, g := range must(api.Rules(ctx, nil))(t).Groups {
		if !strings.HasPrefix(g.Name, "kernel-gossip") {
			continue
		}
		for _, r := range g.Rules {
			switch r := r.(type) {
			case promv1.AlertingRule:
				require.NotEqualValues(t, promv1.RuleHealthBad, r.Health, "%s: %s", r.Name, r.LastError)
			case promv1.RecordingRule:
				require.NotEqualValues(t, promv1.RuleHealthBad, r.Health, "%s: %s", r.Name, r.LastError)
			}
			loaded++
		}
	}
	require.GreaterOrEqual(t, loaded, 50)
}

// distribution is a panel's query that reads a histogram.
type distribution struct{ panel, metric, expr string }

// distributions returns the histogram queries of all dashboards.
func distributions(t T) []distribution {
	type panel struct {
		Title   string
		Targets []struct{ Expr string }
		Panels  []panel // the panels of a row or of the dashboard
	}
	fill := strings.NewReplacer("$__rate_interval", "1m", "$__range", "5m", "$cluster", "", "$instance", ".+", "$namespace", ".*", "$workload", ".*", "$pod", ".*", "$container", "app")
	var out []distribution
	for _, name := range must(fs.Glob(dashboards.Files(), dashboards.Pattern))(t) {
		var dashboard panel
		require.NoError(t, json.Unmarshal(must(fs.ReadFile(dashboards.Files(), name))(t), &dashboard), name)
		for rest := []panel{dashboard}; len(rest) > 0; {
			p := rest[0]
			rest = append(rest[1:], p.Panels...)
			for _, target := range p.Targets {
				if i := strings.Index(target.Expr, "_bucket{"); i >= 0 {
					metric := target.Expr[strings.LastIndex(target.Expr[:i], "kernel_gossip_"):i]
					out = append(out, distribution{strings.TrimSuffix(name, ".json") + ", " + p.Title, metric, fill.Replace(target.Expr)})
				}
			}
		}
	}
	require.GreaterOrEqual(t, len(out), 10, "panels that show histograms")
	return out
}

// fill runs the queries and returns how many of them have data. It also returns how many queries it
// skipped because this node's exporter has no observations for them.
func (e *env) fill(t T, api promv1.API, all []distribution) (filled, idle int) {
	s := e.scrape(t)
	now := time.Now()
	for _, d := range all {
		if family := s.Metrics[d.metric]; family == nil && !strings.HasPrefix(d.metric, "kernel_gossip_operator_") ||
			family != nil && !slices.ContainsFunc(family.GetMetric(), measured) {
			idle++
			continue
		}
		v, _, _, err := api.QueryRange(ctx, d.expr, promv1.Range{Start: now.Add(-5 * time.Minute), End: now, Step: 5 * time.Second})
		require.NoError(t, err, d.panel)
		matrix, ok := v.(model.Matrix)
		require.True(t, ok && slices.ContainsFunc(matrix, func(s *model.SampleStream) bool {
			return len(s.Histograms) > 0 || slices.ContainsFunc(s.Values, func(v model.SamplePair) bool { return !math.IsNaN(float64(v.Value)) })
		}), "%s is empty: %s", d.panel, d.expr)
		filled++
	}
	return filled, idle
}

// measured reports whether a histogram has observations. It ignores the series of containers other
// than "app".
func measured(m *dto.Metric) bool {
	container, there := program.Labels(m)["container"]
	return (container == "app" || !there) && m.GetHistogram().GetSampleCount() > 0
}

// stored checks that Prometheus has classic histograms, which remote write needs. Prometheus must
// have native histograms if and only if the argument native is true.
func stored(t T, api promv1.API, native bool) {
	const metric = "kernel_gossip_pod_birth_duration_seconds"
	natives, classic := len(instant(t, api, metric)), len(instant(t, api, metric+"_bucket"))
	require.True(t, (natives > 0) == native && classic > 0, "there are %d native and %d classic series of %s", natives, classic, metric)
}

func TestDistributionsOfDashboards(t *testing.T) {
	for _, d := range distributions(t) {
		assert.NotContains(t, d.expr, "$", d.panel)
		assert.Regexp(t, `^kernel_gossip_[a-z_]+$`, d.metric, d.panel)
	}
}
