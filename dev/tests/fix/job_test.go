package fix

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// testDocumentedJob runs the job in docs/fix.md against a local remote. The flag --limit stands in
// for a finding.
func (b tools) testDocumentedJob(t *testing.T) {
	page, err := os.ReadFile("../../../docs/fix.md")
	require.NoError(t, err)
	job := regexp.MustCompile("(?s)- run: \\|\n(.*?)```").FindSubmatch(page)
	require.NotNil(t, job)
	dir := b.checkout(t, archive(t, "helm-values"), "")
	shell := func(script string, env ...string) string {
		cmd := exec.Command("sh", "-ec", script)
		env = append(env, "PATH="+filepath.Dir(b.helm)+":"+os.Getenv("PATH"), "HOME="+t.TempDir(), "RUNNER_TEMP="+t.TempDir(), "PLUGIN="+b.plugin)
		cmd.Dir, cmd.Env = dir, env
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return string(out)
	}
	shell(`touch values-prod.yaml; git init -b main; git add .; git -c user.name=a -c user.email=a@example.com commit -m first
		git clone --bare . "$REMOTE"; git remote add origin "$REMOTE"`, "REMOTE="+t.TempDir())
	run := func(limit, day string) (pushed string) {
		const standIns = `kubectl() { shift 2; "$PLUGIN" fix deploy/web --limit "$LIMIT" "$@"; }; gh() { :; }; git switch main` + "\n"
		shell(standIns+string(job[1]), "LIMIT="+limit, "GIT_COMMITTER_DATE="+day+"T06:00:00Z")
		return strings.TrimSpace(shell("git ls-remote origin cpu-limits"))
	}

	first := run("750m", "2026-01-01")
	require.NotEmpty(t, first)
	assert.Equal(t, first, run("750m", "2026-01-02"), "the same limit")
	assert.NotEqual(t, first, run("800m", "2026-01-03"), "another limit")
}
