package cheaper

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFixes(t *testing.T) {
	for name, c := range map[string]struct {
		Evidence
		want []Kind
		text string
	}{
		"a thread for each CPU":       {Evidence{Limit: 4, ReadyCPUs: 39.6}, []Kind{Threads}, "about 40 CPUs, but the limit is 4000m. Fewer threads may help, so try 4, or 1 for OpenBLAS"},
		"two threads":                 {Evidence{Limit: 0.5, ReadyCPUs: 2.3}, nil, ""},
		"less than one core":          {Evidence{Limit: 0.5, ReadyCPUs: 8}, []Kind{Threads}, "so try 2,"},
		"one thread and helpers":      {Evidence{Limit: 0.05, ReadyCPUs: 1.3}, nil, ""},
		"slightly too many threads":   {Evidence{Limit: 4, ReadyCPUs: 6}, nil, ""},
		"an unknown limit":            {Evidence{ReadyCPUs: 40}, nil, ""},
		"a busy loop keeps its limit": {Evidence{Limit: 0.5, RecentUsage: 0.498, EarlierUsage: new(0.02), RequestWithoutLimit: 0.1}, []Kind{Profile}, "from 20m to 498m"},
		"always busy":                 {Evidence{Limit: 0.5, RecentUsage: 0.5, EarlierUsage: new(0.3)}, nil, ""},
		"a rise below the limit":      {Evidence{Limit: 0.5, RecentUsage: 0.3, EarlierUsage: new(0.02)}, nil, ""},
		"no history":                  {Evidence{Limit: 0.5, RecentUsage: 0.5, RequestWithoutLimit: 0.1}, []Kind{RemoveLimit}, "100m request"},
	} {
		var kinds []Kind
		for _, fix := range c.Fixes() {
			kinds = append(kinds, fix.Kind)
			assert.Contains(t, fix.Text, c.text, name)

			stored, _ := FromRecommendation(string(fix.Kind), fix.String())
			assert.Equal(t, fix, stored, name)
		}
		assert.Equal(t, c.want, kinds, name)
	}
}

func TestAListKeepsTheFirstFixOfEachKind(t *testing.T) {
	list := List{{Threads, "first"}}.With(Fix{Threads, "second"}, Fix{Heap, "heap"})
	assert.Equal(t, List{{Heap, "heap"}, {Threads, "first"}}, list)
	assert.False(t, list.With(Fix{Kind: Probe}).Has(Threads), "the other threads may be the probe's")
}

func TestTheLinkedPageExists(t *testing.T) {
	_, target, _ := strings.Cut(Threads.Link(), "/blob/main/")
	path, anchor, _ := strings.Cut(target, "#")

	page, err := os.ReadFile("../../" + path)
	require.NoError(t, err)
	assert.Contains(t, strings.ToLower(string(page)), "# "+strings.ReplaceAll(anchor, "-", " ")+"\n")
}
