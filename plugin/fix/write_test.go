package fix

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
)

func TestWriteChangesAllFilesOrNone(t *testing.T) {
	for _, c := range []struct {
		name, want, refusal string
		disturb             func(secondFile string, cancel func()) error
	}{
		{"undisturbed", "new", "", func(string, func()) error { return nil }},
		{"interrupted", "old", "context canceled", func(_ string, cancel func()) error { cancel(); return nil }},
		{"modified meanwhile", "old", "modified after it was read", func(path string, _ func()) error { return os.WriteFile(path, []byte("theirs"), 0) }},
		{"read-only", "old", "read-only", func(path string, _ func()) error { return os.Chmod(path, 0o444) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir, plan := t.TempDir(), &Plan{}
			for _, name := range []string{"a", "b"} {
				f := &render.File{Path: filepath.Join(dir, name), Name: name, Text: "old"}
				require.NoError(t, os.WriteFile(f.Path, []byte(f.Text), 0o750))
				plan.Edits = append(plan.Edits, Edit{f, "new"})
			}
			first := plan.Edits[0].File.Path
			before, err := os.Stat(first)
			require.NoError(t, err)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			require.NoError(t, c.disturb(plan.Edits[1].File.Path, cancel))

			if err := plan.Write(ctx); c.refusal == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.refusal)
			}
			text, err := os.ReadFile(first)
			require.NoError(t, err)
			assert.Equal(t, c.want, string(text))
			after, err := os.Stat(first)
			require.NoError(t, err)
			assert.Equal(t, before.Mode(), after.Mode())
			entries, err := os.ReadDir(dir)
			require.NoError(t, err)
			assert.Len(t, entries, 2)
		})
	}
}

func TestDiffMarksAMissingFinalLineBreak(t *testing.T) {
	plan := &Plan{Edits: []Edit{{&render.File{Name: "my app.yaml", Text: "a: 1\r\nb: 2"}, "a: 1\r\nb: 3"}}}
	assert.Equal(t, "--- a/my app.yaml\t\n+++ b/my app.yaml\t\n@@ -1,2 +1,2 @@\n a: 1\r\n-b: 2\n\\ No newline at end of file\n+b: 3\n\\ No newline at end of file\n", plan.Diff())
}
