package dashboards_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// These are panels of the Overview.
const (
	harmedTile    = 1
	lastHourTile  = 22
	findingsTable = 16
)

// finding is a row of the Overview. Its times are in seconds, and setTo is in millicores.
type finding struct {
	workload, harm string
	now, peak      float64
	latency        float64
	evidence       string
	setTo          float64
}

func askOverview(t *testing.T, player *play.Player, id int, column string, at time.Time) promql.Vector {
	t.Helper()
	queries := panelOf(t, build.UIDLying, id).Targets
	i := slices.IndexFunc(queries, func(q target) bool { return q.LegendFormat == column })
	require.NotEqual(t, -1, i, column)

	result, err := player.InstantAt(t.Context(), player.Fill(queries[i].Expr, everyValue(dashboardOf(t, build.UIDLying))), at)
	require.NoError(t, err)
	return slices.DeleteFunc(result, isPlaceholder)
}

// isPlaceholder reports whether a sample stands for an empty result. The table drops its row.
func isPlaceholder(s promql.Sample) bool { return s.Metric.Get("row") == "none" }

// readOverview returns the first tile and the rows of the table, in the table's order. checkTables verifies
// that Grafana merges the columns in the same way.
func readOverview(t *testing.T, player *play.Player, at time.Time) (harmed int, rows []finding) {
	t.Helper()
	ask := func(column string) promql.Vector { return askOverview(t, player, findingsTable, column, at) }

	for _, s := range ask("Peak") {
		rows = append(rows, finding{workload: s.Metric.Get("workload"), harm: s.Metric.Get("kind"), peak: s.F})
	}
	for _, s := range ask("Set to") {
		if name := s.Metric.Get("workload"); !slices.ContainsFunc(rows, func(row finding) bool { return row.workload == name }) {
			rows = append(rows, finding{workload: name})
		}
	}

	for column, set := range map[string]func(*finding, promql.Sample){
		"Now":    func(row *finding, s promql.Sample) { row.now = s.F },
		"Set to": func(row *finding, s promql.Sample) { row.setTo = s.F },
		"Latency": func(row *finding, s promql.Sample) {
			row.latency = s.F
			row.evidence = s.Metric.Get("evidence")
		},
	} {
		for _, s := range ask(column) {
			for i, row := range rows {
				if row.workload == s.Metric.Get("workload") && row.harm == cmp.Or(s.Metric.Get("kind"), row.harm) {
					set(&rows[i], s)
				}
			}
		}
	}
	slices.SortFunc(rows, func(a, b finding) int {
		return cmp.Or(cmp.Compare(b.now, a.now), cmp.Compare(b.peak, a.peak), cmp.Compare(a.workload, b.workload))
	})

	tile := askOverview(t, player, harmedTile, "", at)
	require.Len(t, tile, 1)
	return int(tile[0].F), rows
}

// modelWorkload returns 40 minutes of a workload with one replica. Each of the metrics has a name without the
// prefix, optional labels in braces, and values. The metrics replace those of a container that is not throttled.
// In the labels, W stands for the labels of the workload.
func modelWorkload(kind, name string, metrics ...string) string {
	ofOwner := strings.NewReplacer("{W", fmt.Sprintf("{workload_kind=%q,workload=%q", kind, name))
	calm := []string{
		"container_info{W} 1x40", "cpu_limit_cores 0.5x40", "cpu_usage_seconds_total 0+12x40", "cpu_periods_total 0+600x40",
		"cpu_throttled_periods_total 0x40", "cpu_recommended_limit_cores 0.2x40",
	}

	var text strings.Builder
	written := map[string]bool{}
	for _, metric := range slices.Concat(metrics, calm) {
		series, values, _ := strings.Cut(ofOwner.Replace(metric), " ")
		if written[series] {
			continue
		}
		written[series] = true

		metricName, labels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
		fmt.Fprintf(&text, `kernel_gossip_%s{namespace="shop",pod=%q,container="app",instance="n",%s} %s`+"\n", metricName, name, labels, values)
	}
	return text.String()
}

func playModel(t *testing.T, series ...string) *play.Player {
	t.Helper()
	r, err := play.Parse("load 1m\n" + strings.Join(series, "\n"))
	require.NoError(t, err)
	return open(t, r)
}

const (
	needsMore = "cpu_limit_to_raise_cores{W} 1.1x40"
	measured  = `requests_harmful_delay_seconds{W,evidence="requests_delayed"} `
	atLeast   = `requests_harmful_delay_seconds{W,evidence="work_delayed"} `
)

func harmOf(kind event.HarmKind, multiples string) string {
	return fmt.Sprintf("harm{W,kind=%q} %s", kind, multiples)
}

func TestOverviewSortsByTheMultiple(t *testing.T) {
	player := playModel(t,
		modelWorkload("Deployment", "calm", measured+"0x40", atLeast+"0x40"),
		modelWorkload("Job", "batch", needsMore, "cpu_throttle_queue_seconds 9x40"),
		modelWorkload("Deployment", "slow", needsMore, harmOf(event.HarmDelay, "50x40"), measured+"2.5x40", atLeast+"0x40"),
		modelWorkload("Deployment", "pooled", needsMore, harmOf(event.HarmDelay, "48x40"), measured+"0x40", atLeast+"0.04x40", "harm_queue_seconds{W} 2.4x40"),
		modelWorkload("Deployment", "syslog", needsMore, harmOf(event.HarmDatagrams, "15x40")),
		modelWorkload("Deployment", "consumer", needsMore, harmOf(event.HarmDelay, "6x40"), "harm_queue_seconds{W} 0.3x40"),
		modelWorkload("Pod", "bare", harmOf(event.HarmDelay, "9x10 1.2x29"), measured+"0.45x10 0.06x29", harmOf(event.HarmOOMKill, "_x20 1x1")),
		modelWorkload("Deployment", "peak", needsMore, harmOf(event.HarmDelay, "80x20"), measured+"4x20 0x19"),
		modelWorkload("Deployment", "fixed", "cpu_limit_to_raise_cores{W} 1.1x20", harmOf(event.HarmDelay, "2x20"), measured+"0.1x20 0x19"),
	)

	harmed, rows := readOverview(t, player, player.End())
	assert.Equal(t, []finding{
		{workload: "slow", harm: "delay", now: 50, peak: 50, latency: 2.5, evidence: "requests_delayed", setTo: 1100},
		{workload: "pooled", harm: "delay", now: 48, peak: 48, latency: 2.4, evidence: "work_queued", setTo: 1100},
		{workload: "syslog", harm: "datagrams", now: 15, peak: 15, setTo: 1100},
		{workload: "consumer", harm: "delay", now: 6, peak: 6, latency: 0.3, evidence: "work_queued", setTo: 1100},
		{workload: "bare", harm: "delay", now: 1.2, peak: 9, latency: 0.06, evidence: "requests_delayed"},
		{workload: "peak", harm: "delay", peak: 80, setTo: 1100},
		{workload: "fixed", harm: "delay", peak: 2},
		{workload: "bare", harm: "oom_kill", peak: 1},
		{workload: "batch", setTo: 1100},
	}, rows)
	assert.Equal(t, 5, harmed)
	assert.Equal(t, map[string]float64{"": 7}, values(t, player, build.UIDLying, lastHourTile, "", nil))

	assert.Equal(t, []any{map[string]any{"displayName": "Now", "desc": true}, map[string]any{"displayName": "Peak", "desc": true}},
		panelOf(t, build.UIDLying, findingsTable).Options["sortBy"])
}

func TestOverviewShowsTheShareOfSlowRequests(t *testing.T) {
	replica := func(pod string, fast, all int) string {
		series := modelWorkload("Deployment", "checkout",
			fmt.Sprintf(`request_throttled_seconds_bucket{W,le="0.05"} 0+%dx40`, fast),
			fmt.Sprintf(`request_throttled_seconds_bucket{W,le="+Inf"} 0+%dx40`, all),
			fmt.Sprintf("request_throttled_seconds_count{W} 0+%dx40", all))
		return strings.ReplaceAll(series, `pod="checkout"`, `pod="`+pod+`"`)
	}
	share := func(series ...string) map[string]float64 {
		return values(t, playModel(t, series...), build.UIDLying, findingsTable, "Over 50ms", nil)
	}

	assert.InDeltaMapValues(t, map[string]float64{"app": 0.25}, share(replica("a", 0, 100), replica("b", 300, 300)), 1e-9)
	assert.Empty(t, share(replica("idle", 0, 0)))
}

func TestOverviewListsEveryKindOfHarm(t *testing.T) {
	var series []string
	var want []finding
	for _, kind := range event.HarmKinds() {
		series = append(series, modelWorkload("Deployment", string(kind), harmOf(kind, "1x40")))
		want = append(want, finding{workload: string(kind), harm: string(kind), now: 1, peak: 1})
	}
	player := playModel(t, series...)

	harmed, rows := readOverview(t, player, player.End())
	assert.ElementsMatch(t, want, rows)
	assert.Equal(t, len(want), harmed)
}

func TestOverviewSelectsATeam(t *testing.T) {
	ofTeam := func(name, team string) string {
		series := modelWorkload("Deployment", name, "cpu_throttled_periods_total 0+120x40", `container_settings_info{W,team="T"} 1x40`,
			`harm{W,team="T",kind="delay"} 2x40`, `cpu_limit_to_raise_cores{W,team="T"} 1.1x40`, `cpu_gap_cores{kind="throttled"} 0.001x40`)
		return strings.ReplaceAll(series, `team="T"`, fmt.Sprintf("team=%q", team))
	}
	player := playModel(t, ofTeam("checkout", "pay"), ofTeam("search", "find"), ofTeam("orphan", ""))

	for team, want := range map[string]int{".*": 3, "pay": 1, "pay|find": 2} {
		answers := scene(t, player, dashboardOf(t, build.UIDLying), map[string]string{"team": team}).Answers
		for _, id := range []int{harmedTile, lastHourTile, 18, 19, 9} {
			points := answers[id]["A"][0].Points
			assert.InDelta(t, want, *points[len(points)-1][1], 1e-9, "panel %d for %s", id, team)
		}
		assert.Len(t, answers[findingsTable]["A"], want, team)
		assert.Len(t, answers[7]["A"], want, team)
	}
}

func TestNoPanelShowsAnUnprovenLowerLimit(t *testing.T) {
	player := playModel(t, modelWorkload("Deployment", "checkout", "cpu_limit_cores 2x40", "cpu_recommended_limit_cores 0.37x40"))

	for _, d := range all(t) {
		for where, value := range numbers(scene(t, player, d, nil)) {
			require.NotContains(t, []float64{0.37, 370}, value, "%s, panel %s", d.UID, where)
		}
	}
}

func TestLimitChangesAreMarked(t *testing.T) {
	const info = "container_info{W} "
	replica := func(pod, runs, limits string) string {
		return strings.ReplaceAll(modelWorkload("Deployment", "checkout", info+runs, "cpu_limit_cores "+limits), `pod="checkout"`, `pod="`+pod+`"`)
	}

	for name, c := range map[string]struct{ series, want string }{
		"resize":        {replica("a", "1x40", "0.5x19 1.1x20"), "minute 20"},
		"rollout":       {replica("a", "1x22", "0.5x22") + replica("b", "_x20 1x20", "_x20 1.1x20"), "minute 20"},
		"removal":       {replica("a", "1x40", "0.5x19"), "minute 20"},
		"new replica":   {replica("a", "1x40", "0.5x40") + replica("b", "_x20 1x20", "_x20 0.5x20"), ""},
		"failed scrape": {replica("a", "1x19 _ 1x19", "0.5x19 _ 0.5x19"), ""},
	} {
		r, err := play.Parse("load 1m\n" + c.series)
		require.NoError(t, err)

		var got string
		for _, mark := range scene(t, openWith(t, r, nil), dashboardOf(t, build.UIDWorkload), nil).Marks["Limit changes"] {
			for _, point := range mark.Points {
				got += fmt.Sprintf("minute %.0f", *point[0]/60_000)
			}
		}
		assert.Equal(t, c.want, got, name)
	}
}
