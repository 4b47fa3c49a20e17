package kernels

import (
	"io"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCodeCoversProgramsAndLoader(t *testing.T) {
	dir := fstest.MapFS{"go.mod": {Data: []byte("module example.com/a/b\n")}, "bpf/oom_bpfel.o": {}, "bpf/oom.go": {}, "bpf/oom_test.go": {}, "bpf/LICENSE": {}}
	before, err := Code(dir)
	require.NoError(t, err)
	for name, counts := range map[string]bool{"oom_bpfel.o": true, "oom.go": true, "new.go": true, "oom_test.go": false, "LICENSE": false} {
		changed := maps.Clone(dir)
		changed["bpf/"+name] = &fstest.MapFile{Data: []byte("changed")}
		after, err := Code(changed)
		require.NoError(t, err)
		assert.Equal(t, counts, after != before, name)
	}
}

func TestCodeIgnoresTheModulePath(t *testing.T) {
	code := func(module string) string {
		hash, err := Code(fstest.MapFS{
			"go.mod":     {Data: []byte("module " + module + "\n")},
			"bpf/oom.go": {Data: []byte(`import "` + module + `/bpf/trace"`)},
		})
		require.NoError(t, err)
		return hash
	}
	assert.Equal(t, code("example.com/a/b"), code("example.com/another/name"))
}

// publish returns the document after a run with these results.
func publish(t *testing.T, earlier string, results ...Result) string {
	t.Helper()
	for i := range results {
		results[i].Attempts = []Attempt{{Accelerator: SingleThreaded}}
	}
	var page strings.Builder
	require.NoError(t, Markdown(&page, Emulator{7, 2}, results, "c0ffee", earlier))
	return page.String()
}

func TestReleaseNeedsEveryBoot(t *testing.T) {
	var all []Result
	for _, boot := range Matrix {
		all = append(all, Result{Boot: boot, Code: "c0de"})
	}
	page := publish(t, "", all...)
	require.NoError(t, ReadPublished(page).Check("c0de"))
	require.Error(t, ReadPublished(page).Check("0ther"))
	require.ErrorContains(t, ReadPublished(publish(t, "", all[1:]...)).Check("c0de"), "KERNELS='5.10'")
	failed := Result{Boot: Matrix[0], Code: "c0de", Problems: []string{"failed: TestX"}}
	require.ErrorContains(t, ReadPublished(publish(t, page, failed)).Check("c0de"), "KERNELS='5.10'")
}

func TestRowsShowRerunsAndShortLoads(t *testing.T) {
	boot := Boot{Name: "6.1-memory", Load: Loads[0]}
	failed := publish(t, "", Result{Boot: boot, Code: "c0de", Problems: []string{"failed: TestX"}})

	rerun := publish(t, failed, Result{Boot: boot, Code: "c0de", Short: true})
	assert.Contains(t, rerun, "| c0de | 2 | ok, shortened |")
	assert.Contains(t, publish(t, rerun, Result{Boot: boot, Code: "c0de"}), "| c0de | 1 | ok |")
	assert.Contains(t, publish(t, failed, Result{Boot: boot, Code: "f1xed"}), "| f1xed | 1 | ok |")
}

func TestOnlyCurrentResultsCount(t *testing.T) {
	page := publish(t, "", Result{Boot: Boot{Name: "6.1"}, Code: "01d"}, Result{Boot: Boot{Name: "6.1-memory", Load: Loads[0]}, Code: "01d"})
	page = publish(t, page, Result{Boot: Boot{Name: "6.12"}, Code: "c0de"})
	page = publish(t, page, Result{Boot: Boot{Name: "newest"}, Code: "c0de", Problems: []string{"failed: TestX"}})
	published := ReadPublished(page)
	assert.Equal(t, Published{{"6.1", "01d, older", true, 1}, {"6.12", "c0de", true, 1}, {"newest", "c0de", false, 1}, {"6.1-memory", "01d, older", true, 1}}, published)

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
