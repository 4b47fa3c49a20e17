package fix

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kernel-gossip/kernel-gossip/e2e/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/internal/fix"
	"github.com/kernel-gossip/kernel-gossip/internal/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/internal/fix/source"
	"github.com/kernel-gossip/kernel-gossip/internal/fix/yamledit"
)

func TestManyFindingsShareRenderings(t *testing.T) {
	servers, err := program.BuildServers(t.Context(), os.Stderr, "kubernetes", "kubectl")
	require.NoError(t, err)
	renderings := map[int]int{}
	for _, n := range []int{10, 30} {
		t.Run(fmt.Sprint(n), func(t *testing.T) { renderings[n] = fixOverlay(t, filepath.Join(servers, "kubectl"), n) })
	}
	assert.Equal(t, renderings[10], renderings[30])
}

// fixOverlay gives each of n workloads another limit, and returns the number of renderings. Every
// second pod is Guaranteed, so its request must change too.
func fixOverlay(t *testing.T, kubectl string, n int) int {
	var base strings.Builder
	want := map[string][2]string{}
	for i := range n {
		name, limit := fmt.Sprint("web-", i), fmt.Sprintf("%dm", 500+10*i)
		fmt.Fprintf(&base, "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\nspec:\n  template:\n    spec:\n      containers:\n"+
			"        - name: app\n          resources: {limits: {cpu: 200m, memory: 1Gi}, requests: {cpu: %s, memory: 1Gi}}\n", name, []string{"100m", "200m"}[i%2])
		want[name] = [2]string{limit, []string{"100m", limit}[i%2]}
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", fstest.MapFS{
		"base/kustomization.yaml": {Data: []byte("resources: [all.yaml]\n")},
		"base/all.yaml":           {Data: []byte(base.String())},
		"prod/kustomization.yaml": {Data: []byte("resources: [../base]\n")},
	}))
	baseBefore, log := contents(t, "base"), filepath.Join(t.TempDir(), "log")
	counting := writeScript(t, "kubectl", fmt.Sprintf("echo >>'%s'\nexec '%s' \"$@\"\n", log, kubectl))

	src, err := source.Open(t.Context(), source.Spec{Command: []string{counting, "kustomize", "prod"}, Progress: &source.Progress{}})
	require.NoError(t, err)
	defer src.Close()
	checkout, err := fix.Render(t.Context(), src)
	require.NoError(t, err)
	var targets []fix.Target
	for _, c := range checkout.Rendering.Containers() {
		targets = append(targets, fix.Target{ID: c.ID, Limit: resource.MustParse(want[c.Name][0])})
	}
	plan, err := checkout.Plan(t.Context(), targets, fix.Options{})
	require.NoError(t, err)
	require.Equal(t, n, plan.Count(fix.Changed), plan.Summary())
	require.NoError(t, plan.Write(t.Context()))

	out, err := exec.Command(kubectl, "kustomize", "prod").Output()
	require.NoError(t, err)
	documents, err := yamledit.Parse(string(out))
	require.NoError(t, err)
	got := map[string][2]string{}
	for _, c := range manifest.Read(documents).Containers() {
		got[c.Name] = [2]string{c.CPUText(manifest.Limits), c.CPUText(manifest.Requests)}
	}
	assert.Equal(t, want, got)
	assert.Equal(t, baseBefore, contents(t, "base"))

	runs, err := os.ReadFile(log)
	require.NoError(t, err)
	t.Logf("%d renderings", len(runs))
	return len(runs)
}
