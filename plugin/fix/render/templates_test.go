package render

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestTemplatesIncludePackagedSubcharts(t *testing.T) {
	var archive bytes.Buffer
	zipped := gzip.NewWriter(&archive)
	entries := tar.NewWriter(zipped)
	require.NoError(t, entries.AddFS(fstest.MapFS{
		"store/values.yaml":          {Data: []byte("values")},
		"store/templates/store.yaml": {Data: []byte("packaged")},
	}))
	require.NoError(t, entries.Close())
	require.NoError(t, zipped.Close())
	root := t.TempDir()
	require.NoError(t, createFile(filepath.Join(root, "chart/charts/store-1.0.0.tgz"), &archive, 0))
	require.NoError(t, createFile(filepath.Join(root, "chart/charts/broken-1.0.0.tgz"), strings.NewReader("text"), 0))

	h := Helm{source: &Source{workspace: &workspace{root: root}, Files: []*File{
		{Path: "chart/values.yaml", Text: "values", InChart: true},
		{Path: "chart/templates/web.yaml", Text: "own", InChart: true},
		{Path: "prod.yaml", Text: "values"},
	}}}
	assert.Equal(t, []string{"own", "packaged"}, h.Templates())
}
