package fix

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func archive(t *testing.T, name string) *txtar.Archive {
	a, err := txtar.ParseFile("testdata/" + name + ".txtar")
	require.NoError(t, err)
	return a
}

// writeScript creates a shell script, and returns its path.
func writeScript(t *testing.T, name, script string) string {
	path := filepath.Join(t.TempDir(), name)
	syscall.ForkLock.RLock() // If a forked child inherited the open file, running the script would fail with ETXTBSY.
	defer syscall.ForkLock.RUnlock()
	require.NoError(t, os.WriteFile(path, []byte("#!/bin/sh\n"+script), 0o755))
	return path
}

func TestCheckouts(t *testing.T) {
	b := buildTools(t)

	t.Run("a remote chart is downloaded once", func(t *testing.T) {
		repository := b.checkout(t, archive(t, "helm-values"), ".tgz")
		require.NoError(t, program.Run(exec.Command(b.helm, "repo", "index", repository)))
		var downloads atomic.Int32
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, ".tgz") {
				downloads.Add(1)
			}
			http.FileServer(http.Dir(repository)).ServeHTTP(w, r)
		}))
		defer server.Close()
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "prod.yaml"), nil, 0o644))

		_, stderr, code := b.run(t, dir, "fix deploy/web --limit 750m --write -- helm template web web --repo "+server.URL+" --version 1.0.0 -f prod.yaml")
		require.Zero(t, code, stderr)
		assert.Equal(t, map[string]string{"/prod.yaml": "resources:\n  limits:\n    cpu: 750m\n"}, contents(t, dir))
		assert.EqualValues(t, 1, downloads.Load())

		require.NoError(t, os.CopyFS(dir, fstest.MapFS{
			"argo.yaml": {Data: []byte("apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: web}\n" +
				"spec: {source: {chart: web, targetRevision: 1.0.0, repoURL: '" + server.URL + "'}}\n")},
			"apps/flux.yaml": {Data: []byte("apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web}\n" +
				"spec: {chart: {spec: {chart: web, version: 1.0.0, sourceRef: {kind: HelmRepository, name: shop}}}}\n")},
			"sources/shop.yaml": {Data: []byte("apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: shop}\nspec: {url: '" + server.URL + "'}\n")},
		}))
		for _, release := range []string{"argo.yaml", "apps/flux.yaml"} {
			stdout, stderr, _ := b.run(t, dir, "fix deploy/web --limit 750m "+release)
			assert.Contains(t, stdout, "+++ b/"+release, stderr)
			assert.NotContains(t, stderr, "Warning")
		}
		assert.EqualValues(t, 3, downloads.Load())
	})

	t.Run("markers do not pass through symbolic links", func(t *testing.T) {
		dir := b.checkout(t, archive(t, "kustomize"), "")
		require.NoError(t, os.Rename(filepath.Join(dir, "base"), filepath.Join(dir, "vendored")))
		require.NoError(t, os.Symlink(filepath.Join(dir, "vendored"), filepath.Join(dir, "base")))
		before := contents(t, dir)

		stdout, stderr, code := b.run(t, dir, "fix deploy/prod-web -c app --limit 750m --shared overlays/prod")
		require.Zero(t, code, stderr)
		assert.Contains(t, stdout, "+++ b/vendored/web.yaml")
		assert.Equal(t, before, contents(t, dir))
	})

	for changed, other := range map[string]string{"staging": "production", "production": "staging"} {
		t.Run("a limit for "+changed+" does not reach "+other, func(t *testing.T) {
			dir := b.checkout(t, archive(t, "flux-environments"), "")
			render := func(environment string) string {
				out, err := exec.Command(b.kubectl, "kustomize", filepath.Join(dir, "apps", environment)).Output()
				require.NoError(t, err)
				return string(out)
			}
			before, otherBefore := render(changed), render(other)
			require.Contains(t, before, "cpu: 300m")

			_, stderr, code := b.run(t, dir, "fix deploy/web --limit 750m --write --chart ./chart apps/"+changed)
			require.Zero(t, code, stderr)
			assert.Equal(t, strings.Replace(before, "cpu: 300m", "cpu: 750m", 1), render(changed))
			assert.Equal(t, otherBefore, render(other))
		})
	}

	t.Run("a limit for one Flux cluster does not reach the others", b.testOneClusterChanges)

	t.Run("a chart in a kustomization gets the key in its values file", func(t *testing.T) {
		dir := b.checkout(t, archive(t, "flux"), "")
		require.NoError(t, os.CopyFS(dir, fstest.MapFS{
			"kustomization.yaml": {Data: []byte("helmGlobals: {chartHome: .}\nhelmCharts: [{name: chart, releaseName: web, valuesFile: prod.yaml}]\n")},
			"prod.yaml":          {Data: []byte("replicas: 2\n")},
		}))
		// Before version 5.8, Kustomize rejects the version number of Helm 4.
		helm := writeScript(t, "helm", "[ \"$1\" = version ] && echo v3.0.0 || exec "+b.helm+" \"$@\"\n")

		_, stderr, _ := b.run(t, dir, "fix deploy/web --limit 750m --write -- kubectl kustomize --enable-helm --helm-command "+helm)
		assert.Equal(t, "replicas: 2\nresources:\n  limits:\n    cpu: 750m\n", contents(t, dir)["/prod.yaml"], stderr)
	})

	t.Run("the documented job pushes only changes", b.testDocumentedJob)

	t.Run("an interrupted run changes nothing", func(t *testing.T) {
		dir, temporary := b.checkout(t, archive(t, "helm-values"), ""), t.TempDir()
		before := contents(t, dir)
		// This wrapper around Helm signals the plugin as soon as the plugin's copy of the checkout
		// contains a marker. The wrapper then hangs.
		wrapper := writeScript(t, "helm", "PATH=/usr/bin:/bin\nif grep -rq 70001 \"$TMPDIR\"; then kill -TERM $PPID; exec sleep 60; fi\nexec "+b.helm+" \"$@\"\n")

		cmd := exec.Command(b.plugin, "fix", "deploy/web", "--limit=750m", "--write", "--", wrapper, "template", "web", "./chart", "-f", "own.yaml")
		cmd.Dir, cmd.Env = dir, append([]string{"TMPDIR=" + temporary}, b.env...)
		assert.ErrorContains(t, program.Run(cmd), "error: interrupted")
		assert.Equal(t, before, contents(t, dir))
		assert.Empty(t, contents(t, temporary))
	})
}
