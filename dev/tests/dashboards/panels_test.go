package dashboards_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/pictures/panels"
)

// The workload dashboard has tables, graphs and an annotation. When Grafana's libraries draw
// this dashboard, nothing may be cut off, hidden, empty or unreadable. `make dashboards-pictures`
// draws all dashboards.
func TestDrawnPanels(t *testing.T) {
	const repository = "../../.."
	if !panels.Installed(repository) {
		t.Skip("make dashboards-pictures installs the packages that this needs")
	}
	scenes, err := panels.Scenes(t.Context(), repository, "workload")
	require.NoError(t, err)
	require.Len(t, scenes, 1)
	painter, err := panels.New(t.Context(), repository)
	require.NoError(t, err)
	defer painter.Close()
	faults, err := painter.Draw(scenes[0], panels.Look{Mode: "dark", Width: panels.Width, Expand: true})
	require.NoError(t, err)
	for _, f := range faults {
		assert.NotEmpty(t, f.Explained, f)
	}
}
