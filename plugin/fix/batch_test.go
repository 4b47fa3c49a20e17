package fix_test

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

	"github.com/kernel-gossip/kernel-gossip/plugin/fix"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/manifest"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/render"
	"github.com/kernel-gossip/kernel-gossip/plugin/fix/yamledit"
)

func TestManyFindingsShareRenderings(t *testing.T) {
	kubectl, err := exec.LookPath("kubectl")
	if err != nil {
		t.Skip("this test needs kubectl, which make test-servers provides")
	}

	renderings := map[int]int{}
	for _, n := range []int{10, 30} {
		t.Run(fmt.Sprint(n), func(t *testing.T) { renderings[n] = fixOverlay(t, kubectl, n) })
	}
	assert.Equal(t, renderings[10], renderings[30])
}

// fixOverlay gives each of n workloads another limit, and returns the number of renderings. Every
// second pod stays Guaranteed, so its request must change too.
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
	log := filepath.Join(t.TempDir(), "log")
	counting := filepath.Join(t.TempDir(), "kubectl")
	require.NoError(t, os.WriteFile(counting, fmt.Appendf(nil, "#!/bin/sh\necho >>'%s'\nexec '%s' \"$@\"\n", log, kubectl), 0o755))
	baseBefore := readFiles(t, "base")

	src, err := render.Open(t.Context(), render.Spec{Command: []string{counting, "kustomize", "prod"}, Progress: &render.Progress{}})
	require.NoError(t, err)
	defer src.Close()
	checkout, err := fix.Render(t.Context(), src)
	require.NoError(t, err)
	var targets []fix.Target
	for _, c := range checkout.Rendering.Containers() {
		targets = append(targets, fix.Target{ID: c.ID, Limit: resource.MustParse(want[c.Name][0])})
	}
	plan, err := checkout.Plan(t.Context(), targets, fix.Options{RequestFollows: true})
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
	assert.Equal(t, baseBefore, readFiles(t, "base"))

	runs, err := os.ReadFile(log)
	require.NoError(t, err)
	t.Logf("%d renderings", len(runs))
	return len(runs)
}

func readFiles(t *testing.T, directory string) map[string]string {
	entries, err := os.ReadDir(directory)
	require.NoError(t, err)

	files := map[string]string{}
	for _, entry := range entries {
		text, err := os.ReadFile(filepath.Join(directory, entry.Name()))
		require.NoError(t, err)
		files[entry.Name()] = string(text)
	}

	return files
}
