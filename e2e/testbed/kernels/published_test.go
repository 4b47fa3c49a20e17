package kernels

import (
	"io"
	"maps"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCodeCoversProgramsAndLoader(t *testing.T) {
	dir := fstest.MapFS{"oom_bpfel.o": {}, "oom.go": {}, "oom_test.go": {}, "LICENSE": {}}
	before, err := Code(dir)
	require.NoError(t, err)
	for name, counts := range map[string]bool{"oom_bpfel.o": true, "oom.go": true, "new.go": true, "oom_test.go": false, "LICENSE": false} {
		changed := maps.Clone(dir)
		changed[name] = &fstest.MapFile{Data: []byte("changed")}
		after, err := Code(changed)
		require.NoError(t, err)
		assert.Equal(t, counts, after != before, name)
	}
}

func TestOnlyCurrentResultsCount(t *testing.T) {
	ran := []Attempt{{Threads: "single"}}
	var page strings.Builder
	require.NoError(t, Markdown(&page, Emulator{7, 2}, []Result{
		{Boot: Boot{Name: "6.1"}, Code: unrecorded, Attempts: ran},
		{Boot: Boot{Name: "6.12"}, Code: "c0de", Attempts: ran},
		{Boot: Boot{Name: "newest"}, Code: "c0de", Attempts: ran, Problems: []string{"failed: TestX"}},
		{Boot: Boot{Name: "6.1-memory", Load: Loads[0]}, Code: "c0de", Attempts: ran},
	}, time.Time{}, ""))
	published := ReadPublished(page.String())

	var said strings.Builder
	require.NoError(t, published.Check(&said, "c0de"))
	assert.Contains(t, said.String(), "KERNELS='6.1'")
	require.ErrorContains(t, published.Check(io.Discard, "0ther"), "KERNELS='6.12 newest 6.1-memory'")
	require.Error(t, ReadPublished("").Check(io.Discard, "c0de"))

	for code, want := range map[string][]string{
		"c0de":  {"newest", "6.1", "5.10"},
		"0ther": {"newest", "6.12", "6.1", "5.10"},
	} {
		boots, err := published.Select(io.Discard, code, "oldest", "oldest 6.1 middle newest")
		require.NoError(t, err)
		var names []string
		for _, boot := range boots {
			names = append(names, boot.Name)
		}
		assert.Equal(t, want, names, code)
	}
}
