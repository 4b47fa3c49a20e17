package dashboards_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards/build"
	"github.com/kernel-gossip/kernel-gossip/dev/pictures/panels"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/play"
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
	assert.Empty(t, readColumn(calm, build.UIDLying, findingsTable, "Impact"))

	queued := playModel(t, modelWorkload("Deployment", "consumer", "cpu_throttle_queue_seconds 2.2x40"))
	assert.Equal(t, map[string]string{"app": "queued ~2s"}, readColumn(queued, build.UIDLying, findingsTable, "Impact"))
}
