// Package fix tests `kubectl gossip fix` with the real Helm and Kustomize.
//
// Each archive in testdata is a checkout. Its file "session" has commands and their expected output.
package fix

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

var update = flag.Bool("update", false, "write the output of the commands to the sessions in testdata")

// tools holds the paths of the programs. It also holds an environment in which Helm and kubectl are
// available, but no cluster is.
type tools struct {
	plugin, helm, kubectl string
	env                   []string
}

func buildTools(t *testing.T) tools {
	helm, err := program.BuildServers(t.Context(), os.Stderr, "helm")
	require.NoError(t, err)
	kubectl, err := program.BuildServers(t.Context(), os.Stderr, "kubernetes", "kubectl")
	require.NoError(t, err)
	home := t.TempDir()
	plugin := filepath.Join(home, "kubectl-gossip")
	require.NoError(t, program.Run(exec.Command("go", "build", "-C", "../../..", "-o", plugin, "./cmd/kubectl-gossip")))
	return tools{plugin, filepath.Join(helm, "helm"), filepath.Join(kubectl, "kubectl"), []string{"PATH=" + helm + ":" + kubectl, "HOME=" + home}}
}

// checkout extracts an archive. If a command uses a packaged chart, it also packages the chart.
func (b tools) checkout(t *testing.T, archive *txtar.Archive, line string) string {
	dir := t.TempDir()
	files, err := txtar.FS(archive)
	require.NoError(t, err)
	require.NoError(t, os.CopyFS(dir, files))
	if strings.Contains(line, ".tgz") {
		require.NoError(t, program.Run(exec.Command(b.helm, "package", filepath.Join(dir, "chart"), "--destination", dir)))
	}
	return dir
}

// run runs one command from a "session" file, and checks that the command leaves no temporary
// files.
func (b tools) run(t *testing.T, dir, line string) (stdout, stderr string, code int) {
	var out, errOut bytes.Buffer
	temporary := t.TempDir()
	cmd := exec.Command(b.plugin, strings.Fields(strings.ReplaceAll(line, "$PWD", dir))...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, append(slices.Clip(b.env), "TMPDIR="+temporary), &out, &errOut
	if err := cmd.Run(); err != nil {
		require.ErrorAs(t, err, new(*exec.ExitError))
	}
	assert.Empty(t, contents(t, temporary), "temporary files")
	return out.String(), progressLine.ReplaceAllString(errOut.String(), ""), cmd.ProcessState.ExitCode()
}

// progressLine appears only if rendering is slow, which depends on the machine.
var progressLine = regexp.MustCompile(`(?m)^Running .* \(run \d+, \w+\)\n`)

func contents(t *testing.T, dir string) map[string]string {
	all := map[string]string{}
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			var text []byte
			text, err = os.ReadFile(path)
			all[strings.TrimPrefix(path, dir)] = string(text)
		}
		return err
	}))
	return all
}

func TestSessions(t *testing.T) {
	b := buildTools(t)
	paths, err := filepath.Glob("testdata/*.txtar")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		t.Run(strings.TrimSuffix(filepath.Base(path), ".txtar"), func(t *testing.T) {
			t.Parallel()
			archive, err := txtar.ParseFile(path)
			require.NoError(t, err)
			session := &archive.Files[len(archive.Files)-1]
			require.Equal(t, "session", session.Name)
			var got []string
			for line := range strings.Lines(string(session.Data)) {
				if command, ok := strings.CutPrefix(line, "$ "); ok {
					got = append(got, line+b.try(t, archive, command, len(got) == 0))
				}
			}
			if *update {
				session.Data = []byte(strings.Join(got, "\n"))
				require.NoError(t, os.WriteFile(path, txtar.Format(archive), 0o644))
			}
			assert.Equal(t, string(session.Data), strings.Join(got, "\n"))
		})
	}
}

// try runs a command in a new checkout and returns its output. If the command prints a diff, try
// checks that git can apply the diff, and that the diff sets the value.
func (b tools) try(t *testing.T, archive *txtar.Archive, line string, isFirst bool) string {
	dir := b.checkout(t, archive, line)
	before := contents(t, dir)
	stdout, stderr, code := b.run(t, dir, line)
	assert.Equal(t, before, contents(t, dir), "without --write, %s", line)
	if code != 0 || isFirst { // Most edits have the same hint about --shared.
		b.followSuggestions(t, dir, line, stderr, 2)
	}
	if code != 0 {
		return fmt.Sprintf("%s%s[exit code %d]\n", stdout, stderr, code)
	}
	if strings.HasPrefix(stdout, "--- ") {
		apply := exec.Command("git", "apply")
		apply.Dir, apply.Stdin = dir, strings.NewReader(stdout)
		require.NoError(t, program.Run(apply))
		diff, summary, code := b.run(t, dir, line)
		assert.True(t, code == 0 && diff == "" && strings.Contains(summary, "already has"), "after applying the diff of %s%s%s", line, diff, summary)
	}
	return stdout + stderr
}
