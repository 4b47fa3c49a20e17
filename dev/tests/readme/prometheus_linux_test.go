package readme

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/scenario"
)

func TestPrometheusLoadsTheConfigurationOfASingleMachine(t *testing.T) {
	blocks, err := scenario.Blocks(root, page, "2. Load the rules", "yaml")
	require.NoError(t, err)
	require.NotEmpty(t, blocks)

	checkout, err := filepath.Abs(root)
	require.NoError(t, err)
	file := filepath.Join(t.TempDir(), "prometheus.yml")
	require.NoError(t, os.WriteFile(file, []byte(strings.ReplaceAll(blocks[0], "/usr/share/kernel-gossip", checkout)), 0o600))

	tools, err := program.BuildServers(t.Context(), os.Stderr, "promtool")
	require.NoError(t, err)
	out, err := program.Output(exec.CommandContext(t.Context(), filepath.Join(tools, "promtool"), "check", "config", file))
	require.NoError(t, err)
	assert.Contains(t, out, "kernel-gossip-alerts.rules.yml")
}
