package install

import (
	"io"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// clusterStandIn replaces kubectl, helm and kind. It records each call, and responds as if a kind
// cluster had a finding about the sample.
const clusterStandIn = `#!/bin/bash
echo "${0##*/} $*" >>"${0%/*}/calls"
case "$*" in
*current-context*) echo kind-test ;;
*"get nodes"*) echo '{"items":[{"spec":{"providerID":"kind://docker/test/a"},"status":{"nodeInfo":{"architecture":"` + runtime.GOARCH + `"}}}]}' ;;
*"get workloadwhispers"*) echo '{"items":[{"status":{"impact":{"type":"DelayedRequests","delaySeconds":2},"recommendations":[{"action":"increase_cpu_limits","suggestedValue":"1100m"}],"changes":[{"before":{"slowestRequestsSeconds":2.3},"after":{"slowestRequestsSeconds":0.046}}]}}]}' ;;
*"get namespace kernel-gossip-try"*) echo '{"metadata":{"annotations":{"kernel-gossip.dev/made":"release"}}}' ;;
"load image-archive"*) tar -tf "${@: -1}" manifest.json ;;
esac
`

// publish creates a repository with the files of the last commit, and makes Git use it instead of GitHub.
const publish = `mkdir "$WORK/origin"
git archive HEAD | tar -xC "$WORK/origin"
export GIT_CONFIG_GLOBAL=$WORK/gitconfig GIT_ALLOW_PROTOCOL=file
git config --global "url.$WORK/origin.insteadOf" https://github.com/kernel-gossip/kernel-gossip
cd "$WORK/origin"
git init -q
git add --all --force
git -c user.name=test -c user.email=test@localhost commit -qm Source
`

// clone creates the checkout in which a reader starts.
const clone = `git clone -q "$WORK/origin" "$WORK/kernel-gossip"
cd "$WORK/kernel-gossip"`

// TestInstallFromSource runs the commands that the README and the tutorial give for installing
// without a release. It builds the real images and the real plugin. A local repository replaces
// GitHub, and a script replaces the cluster's tools.
func TestInstallFromSource(t *testing.T) {
	if testing.Short() || os.Getenv("TYPED") != "" {
		t.Skip("this test builds all programs, and only make verify runs it")
	}
	work := t.TempDir()
	tools, gopath := filepath.Join(work, "tools"), filepath.Join(work, "go")
	require.NoError(t, os.Mkdir(tools, 0o700))
	for _, name := range []string{"kubectl", "helm", "kind"} {
		require.NoError(t, os.WriteFile(filepath.Join(tools, name), []byte(clusterStandIn), 0o700))
	}
	modules, err := exec.Command("go", "env", "GOMODCACHE").Output()
	require.NoError(t, err)
	t.Setenv("GOMODCACHE", strings.TrimSpace(string(modules)))
	t.Setenv("GOPATH", gopath)
	t.Setenv("GOBIN", filepath.Join(gopath, "bin"))
	t.Setenv("WORK", work)
	t.Setenv("PATH", tools+string(filepath.ListSeparator)+os.Getenv("PATH"))
	t.Setenv("KUBECONFIG", os.DevNull)
	t.Setenv("DOCKER_CONFIG", work)
	t.Setenv("MAKEFLAGS", "") // The options of an outer make must not reach `make try`.
	run(t, publish)
	t.Setenv("GIT_CONFIG_GLOBAL", filepath.Join(work, "gitconfig"))
	t.Setenv("GIT_ALLOW_PROTOCOL", "file")

	t.Run("tutorial", func(t *testing.T) {
		page, err := os.ReadFile(filepath.Join(root, "docs", "tutorial.md"))
		require.NoError(t, err)
		block := regexp.MustCompile("(?s)```sh\n(.*?)```").FindStringSubmatch(string(page))
		require.NotNil(t, block, "the tutorial has no installation commands")
		out := run(t, clone, block[1], "command -v kubectl-gossip", "kubectl-gossip version", "make try-clean", `cat "$WORK/tools/calls"`)
		assert.NotContains(t, out, "set resources", "the reader applies the fix")
		assert.Contains(t, out, filepath.Join(gopath, "bin", "kubectl-gossip"))
		assert.Regexp(t, `(?s)kind load [^\n]*exporter.tar.*sample.tar.*helm install kernel-gossip .*helm uninstall kernel-gossip `, out)
	})

	t.Run("registry", func(t *testing.T) {
		server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
		defer server.Close()
		out := run(t, `cd "$WORK/kernel-gossip"`, "make try REGISTRY="+server.Listener.Addr().String()+"/team")
		assert.Contains(t, out, "went from 2.3 s to 46 ms")
		for _, program := range []string{"exporter", "operator", "sample"} {
			response, err := server.Client().Get(server.URL + "/v2/team/kernel-gossip-" + program + "/manifests/try")
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			assert.Equal(t, "200 OK", response.Status, program)
		}
	})

	t.Run("go install", func(t *testing.T) {
		// A separate module cache keeps the test's version of kernel-gossip out of the developer's
		// cache. The dependencies still come from the developer's cache.
		const isolate = `export GOPROXY="file://$GOMODCACHE/cache/download,$(go env GOPROXY)" GOMODCACHE=$WORK/modules GOBIN=$WORK/latest
export GOPRIVATE=github.com/kernel-gossip/kernel-gossip GOSUMDB=off GOTOOLCHAIN=local GOFLAGS="$(go env GOFLAGS) -modcacherw"`
		line := find(t, commands(t), "go install github.com/")
		assert.Contains(t, run(t, isolate, `cd "$WORK"`, line, `"$GOBIN/kubectl-gossip" version`), "v0.0.0-")
	})
}
