package performance

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// A benchmark runs for minutes before it writes its section of the document. This test detects a
// missing section before that time is spent.
func TestDocumentHasItsSection(t *testing.T) {
	doc, err := os.ReadFile("../../../" + Page)
	require.NoError(t, err)
	section, err := markdown.Section(string(doc), "exporters")
	require.NoError(t, err)
	assert.Contains(t, section, "\n|---|")
}
