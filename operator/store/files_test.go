package store

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/operator/finding"
)

// byHand returns the YAML of a KernelWhisper as a user would write it.
func byHand(name string) string {
	return fmt.Sprintf(`apiVersion: kernel-gossip.dev/v1alpha1
kind: KernelWhisper
metadata: {name: %[1]s, namespace: shop}
spec:
  podName: %[1]s
  containerName: app
  signalType: cpu_throttle
  severity: warning
  evidence:
    throttlePercentage: 70
    actualCPUCores: 1
`, name)
}

func TestAnIncompleteFileIsMovedAside(t *testing.T) {
	for name, c := range map[string]struct{ content, says string }{
		"empty":                   {"", "apiVersion and kind"},
		"half written":            {byHand("a")[:120], "could not find expected"},
		"a field that is unknown": {strings.Replace(byHand("a"), "severity:", "severe:", 1), "severe"},
		"another kind":            {strings.Replace(byHand("a"), "KernelWhisper", "Pod", 1), "want kernel-gossip.dev/v1alpha1 and KernelWhisper"},
	} {
		t.Run(name, func(t *testing.T) {
			b := inDirectory(t)
			var log strings.Builder
			b.opts.Logger = slog.New(slog.NewTextHandler(&log, nil))
			b.put("a.yaml", c.content)
			b.reconcile(finding.Retention{})
			assert.Contains(t, log.String(), c.says)
			assert.Equal(t, []string{folder + "a.yaml.bad"}, b.files())
			assert.Equal(t, c.content, b.content(folder+"a.yaml.bad"), "the content of the invalid file is kept")
		})
	}
}

func TestAFileThatIsTooLargeIsMovedAside(t *testing.T) {
	b := inDirectory(t)
	b.put("web-0-kw.yaml", byHand("web-0")+strings.Repeat("#", maxFileBytes))
	assert.EqualValues(t, 1, b.send(throttled(noon())).Status.Occurrences)
	assert.Contains(t, b.files(), folder+"web-0-kw.yaml.bad")
}

func TestUnreadableFileDoesNotBlockOthers(t *testing.T) {
	b := inDirectory(t)
	b.send(about("zz"))
	b.pass(time.Hour)
	require.NoError(t, os.Symlink(t.TempDir(), b.path("aa")))
	require.NoError(t, os.Symlink(t.TempDir(), b.path(folder+"link.yaml")))
	require.NoError(t, os.Mkdir(b.path("bb"), 0o755))
	require.NoError(t, os.WriteFile(b.path("bb/kernelwhispers"), nil, 0o600)) // Create a file where the store expects a folder.
	require.ErrorContains(t, b.directory.Reconcile(t.Context(), finding.Retention{TTL: time.Hour}), "reading bb/kernelwhispers")
	assert.NoFileExists(t, b.path(folder+"zz-kw.yaml"), "the expired object is deleted nevertheless")
}
