// Package dashboards tests the dashboards against Grafana's schema and against recorded metrics.
package dashboards

import (
	"bytes"
	"io/fs"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/cog/plugins"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dashboards"
)

// strict returns a dashboard's violations of Grafana's schema: missing fields, unknown fields, and
// values of the wrong type. It also checks the queries, and the options of each kind of panel.
func strict(file []byte) error {
	plugins.RegisterDefaultPlugins()
	var d dashboard.Dashboard //nolint:staticcheck // the classic format, in which these are written
	// For a valid dashboard, the error is not nil but has an empty message.
	if err := d.UnmarshalJSONStrict(file); err != nil && err.Error() != "" {
		return err
	}
	return d.Validate()
}

func TestSchema(t *testing.T) {
	names, err := fs.Glob(dashboards.Files(), dashboards.Pattern)
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		file, err := fs.ReadFile(dashboards.Files(), name)
		require.NoError(t, err)
		assert.NoError(t, strict(file), name)
	}
}

// The validation must also cover options that are specific to one kind of panel.
func TestSchemaFindsFaults(t *testing.T) {
	file, err := fs.ReadFile(dashboards.Files(), "kernel-gossip-container.json")
	require.NoError(t, err)
	for field, spoiled := range map[string]string{
		"timezone": `"timezones":`, "gridPos": `"gridPosX":`, "editorMode": `"editorModes":`, "xField": `"xFields":`, "lineWidth": `"lineWidths":`, // unknown
		"editable": `"editable": "no", "other":`, "textMode": `"textMode": 3, "other":`, "cellGap": `"cellGap": "wide", "other":`, // of the wrong type
		"showHeader": `"other":`, // missing
	} {
		assert.ErrorContains(t, strict(bytes.ReplaceAll(file, []byte(`"`+field+`":`), []byte(spoiled))), field)
	}
}
