package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// checkout is a Git repository with copies of the files that the release scripts read.
type checkout string

func newCheckout(t *testing.T) checkout {
	t.Helper()
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}

	c := checkout(t.TempDir())
	for _, name := range []string{
		"go.mod", "Makefile", "CHANGELOG.md", "deploy/chart/Chart.yaml", "dev/release/images/push.go", "docs/install.md",
		"cmd/kubectl-gossip/krew.sh", "packaging/check-tag", "packaging/rename",
	} {
		content, err := os.ReadFile(filepath.Join("..", name))
		require.NoError(t, err)
		path := filepath.Join(string(c), name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, content, 0o755))
	}

	c.mustRun(t, "sed -i s/unreleased/2027-01-01/ CHANGELOG.md && git init -q && git add .")
	return c
}

// run runs a script with the variables REPOSITORY and TAG, which match the checkout.
func (c checkout) run(t *testing.T, script string) (string, error) {
	t.Helper()
	const variables = `REPOSITORY=$(sed -n 's|^module github.com/||p' go.mod) TAG=v$(sed -n 's/^version: //p' deploy/chart/Chart.yaml); `
	cmd := exec.CommandContext(t.Context(), "bash", "-ec", variables+script)
	cmd.Dir = string(c)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func (c checkout) mustRun(t *testing.T, script string) string {
	t.Helper()
	out, err := c.run(t, script)
	require.NoError(t, err, out)
	return out
}

func TestReleaseNotesAreTheChangelogEntry(t *testing.T) {
	c := newCheckout(t)
	c.mustRun(t, `printf '\n## 0.0.9 / 2020-01-01\n\n- An older entry.\n' >>CHANGELOG.md`)

	for _, tag := range []string{"$TAG", "$TAG-rc.1"} {
		notes := c.mustRun(t, "packaging/check-tag $REPOSITORY "+tag)
		assert.Contains(t, notes, "### Upgrading")
		assert.NotContains(t, notes, "An older entry")
	}
}

func TestWrongTagsAreRefused(t *testing.T) {
	for script, reason := range map[string]string{
		"packaging/check-tag somebody/fork $TAG":                                                  "make rename MODULE=github.com/somebody/fork",
		"sed -i s,$REPOSITORY,somebody/fork, go.mod; packaging/check-tag somebody/fork $TAG":      "does not belong to somebody",
		"packaging/check-tag $REPOSITORY v99.0.0":                                                 "Chart.yaml has the version",
		"packaging/check-tag $REPOSITORY $TAG+build":                                              "Chart.yaml has the version",
		": >CHANGELOG.md; packaging/check-tag $REPOSITORY $TAG":                                   "CHANGELOG.md has no entry",
		"sed -i '/^## /s, /.*, / unreleased,' CHANGELOG.md; packaging/check-tag $REPOSITORY $TAG": "has no date",
	} {
		out, err := newCheckout(t).run(t, script)
		assert.Error(t, err, script)
		assert.Contains(t, out, reason, script)
	}
}

// .dockerignore omits dev/ from the context of the Dockerfiles.
func TestMakeBuildNeedsNoDevDirectory(t *testing.T) {
	assert.Contains(t, newCheckout(t).mustRun(t, "rm -r dev; make -n build"), "go build")
}

func TestRename(t *testing.T) {
	c := newCheckout(t)
	old := strings.TrimSpace(c.mustRun(t, "echo $REPOSITORY"))

	_, err := c.run(t, "packaging/rename example.com/somebody")
	require.Error(t, err)

	c.mustRun(t, "packaging/rename github.com/Some-Body/fork.v2")
	c.mustRun(t, "packaging/check-tag Some-Body/fork.v2 $TAG")
	all := c.mustRun(t, "git ls-files | xargs cat")
	assert.Contains(t, all, "oci://ghcr.io/some-body/charts/kernel-gossip ")
	assert.Contains(t, all, "releases=https://github.com/Some-Body/fork.v2/releases/download")
	assert.NotContains(t, all, old)

	c.mustRun(t, "packaging/rename github.com/"+old)
	assert.Empty(t, c.mustRun(t, "git diff -- '*.md' '*.sh' '*.yaml' '*.go'"), "renaming back restores the files")
}
