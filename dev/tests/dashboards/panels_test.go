package dashboards_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
	"github.com/kernel-gossip/kernel-gossip/dev/pictures/panels"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
	"github.com/kernel-gossip/kernel-gossip/event"
)

const repository = "../../.."

// The workload dashboard has tables, graphs and an annotation. When Grafana's libraries draw
// this dashboard, nothing may be cut off, hidden, empty or unreadable. `make dashboards-pictures`
// draws all dashboards.
func checkDrawing(t *testing.T, painter *panels.Painter) {
	scenes, err := panels.Scenes(t.Context(), repository, "workload")
	require.NoError(t, err)
	require.Len(t, scenes, 1)
	faults, err := painter.Draw(scenes[0], panels.Look{Mode: "dark", Width: panels.Width, Expand: true})
	require.NoError(t, err)
	for _, f := range faults {
		assert.NotEmpty(t, f.Explained, f)
	}
}

// checkTables reads tables after Grafana has merged the results of their queries, some of which are empty.
func checkTables(t *testing.T, tab panels.Tab) {
	readColumn := func(player *play.Player, uid string, id int, title string) map[string]string {
		rows, err := tab.Table(scene(t, player, dashboardOf(t, uid), nil), id)
		require.NoError(t, err)

		byContainer := map[string]string{}
		for _, row := range rows {
			assert.NotContains(t, row, "row", "the key of the rows is hidden")
			byContainer[row["Container"]] = row[title]
		}
		return byContainer
	}

	shared := load(t, podLevelLimit()...)
	assert.Equal(t, map[string]string{"(pod)": "700m", "app": "–", "sidecar": "–"}, readColumn(shared, build.UIDWorkload, 20, "Set to"))

	calm := playModel(t, modelWorkload("Deployment", "calm"))
	assert.Empty(t, readColumn(calm, build.UIDLying, findingsTable, "Harm"))

	harmed := playModel(t,
		modelWorkload("Deployment", "calm"),
		modelWorkload("Job", "batch", needsMore),
		modelWorkload("Deployment", "slow", harmOf(event.HarmDelay, "5x40"), measured+"0.25x40"),
		modelWorkload("Deployment", "starved", harmOf(event.HarmCPUWait, "24x40"), "harm_wait_seconds{W} 1.2x40"),
		modelWorkload("Deployment", "streamed", harmOf(event.HarmDelay, "12x40"), atLeast+"0.6x40"),
		modelWorkload("Deployment", "pooled", needsMore, harmOf(event.HarmDelay, "48x40"), atLeast+"0.04x40", "harm_queue_seconds{W} 2.4x40", harmOf(event.HarmOOMKill, "1x20")))
	rows, err := tab.Table(scene(t, harmed, dashboardOf(t, build.UIDLying), nil), findingsTable)
	require.NoError(t, err)

	var got [][]string
	for _, row := range rows {
		got = append(got, []string{row["Workload"], row["Harm"], row["Now"], row["Peak"], row["Latency"], row["Evidence"], row["Set to"]})
	}
	assert.ElementsMatch(t, [][]string{ // The texts lack their units.
		{"pooled", "delay", "48.0", "48.0", "2.40", "estimated", "1100m"},
		{"slow", "delay", "5.0", "5.0", "250", "measured", "–"},
		{"starved", "cpu_wait", "24.0", "24.0", "1.20", "measured", "–"},
		{"streamed", "delay", "12.0", "12.0", "600", "or more", "–"},
		{"pooled", "oom_kill", "–", "1.0", "–", "–", "1100m"},
		{"batch", "–", "–", "–", "–", "–", "1100m"},
	}, got)
}
