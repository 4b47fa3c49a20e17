package docs

import (
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// notGuides are the pages for look-up, which are as long as their facts require.
var notGuides = []string{"README.md", "flags.md", "metrics.md", "plugin-output.md", "recording-rules.md", "reference.md"}

// If a guide needs more words, move its details to a page for look-up, or move a method into the code.
func TestTheManualStaysShort(t *testing.T) {
	words := map[string]int{} // by page and by directory
	for page, text := range files(t, ".md") {
		words[page] = len(strings.Fields(text))
		if path.Dir(page) != "docs" || !slices.Contains(notGuides, path.Base(page)) {
			words[path.Dir(page)] += words[page]
		}
	}

	for name, most := range map[string]int{"README.md": 1100, "docs": 18000, "docs/development": 18500, "docs/teams.md": 300} {
		assert.Positive(t, words[name], name)
		assert.LessOrEqual(t, words[name], most, name)
	}
}

func TestTheManualHasFewGuides(t *testing.T) {
	pages, err := filepath.Glob("*.md")
	require.NoError(t, err)
	require.Subset(t, pages, notGuides)

	assert.LessOrEqual(t, len(pages)-len(notGuides), 22)
}

func TestEveryGuideHasALink(t *testing.T) {
	all := files(t, ".md")
	linked := map[string]bool{}
	for page, text := range all {
		for _, link := range links(text) {
			target, _, _ := strings.Cut(link, "#")
			linked[path.Join(path.Dir(page), target)] = true
		}
	}

	for page := range all {
		if strings.HasPrefix(page, "docs/") {
			assert.True(t, linked[page], "no page links to %s", page)
		}
	}
}
