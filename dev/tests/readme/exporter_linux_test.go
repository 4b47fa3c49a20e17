// Package readme tests the manual's examples for an exporter without a cluster.
package readme

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/tests/scenario"
)

const (
	root    = "../../.."
	page    = "docs/machine.md"
	heading = "Only the exporter"

	// twoTerminals runs one command in the background, and keeps the other command's latest output in the file $OUTPUT.
	twoTerminals = `cd ` + root + `
ip link set lo up
%s &
while sleep 1; do
	%s >"$OUTPUT.new" && mv "$OUTPUT.new" "$OUTPUT"
done`
)

func TestOnlyTheExporter(t *testing.T) {
	if testing.Short() || os.Geteuid() != 0 {
		t.Skip("this test loads eBPF programs, which needs root")
	}

	commands, err := scenario.Commands(root, page, heading)
	require.NoError(t, err)
	require.Len(t, commands, 3)
	samples, err := scenario.Blocks(root, page, heading, "text")
	require.NoError(t, err)
	require.Len(t, samples, 1)
	shown := parseSeries(t, samples[0])
	require.NotEmpty(t, shown)

	// The commands get a network namespace, in which the port is free, but Go can't download modules.
	t.Setenv("MAKEFLAGS", "")
	require.NoError(t, program.Run(exec.CommandContext(t.Context(), "make", "-C", root, "run-exporter", "ARGS=--version")))

	sample := program.NewProcess(t.TempDir(), "sample", "sh", nil, "-c", "cd "+root+" && exec "+commands[1])
	require.NoError(t, sample.Start())
	t.Cleanup(func() {
		assert.NoError(t, sample.Stop())
		assert.NoDirExists(t, "/sys/fs/cgroup/sample")
		assert.NoDirExists(t, "/sys/fs/cgroup/cpu/sample")
	})

	output := filepath.Join(t.TempDir(), "output")
	terminals := program.NewProcess(t.TempDir(), "terminals", "unshare", []string{"OUTPUT=" + output},
		"--net", "--pid", "--mount-proc", "--kill-child", "bash", "-c", fmt.Sprintf(twoTerminals, commands[0], commands[2]))
	require.NoError(t, terminals.Start())
	t.Cleanup(func() { assert.NoError(t, terminals.Kill()) })

	var measured map[string]float64
	require.EventuallyWithT(t, func(t *assert.CollectT) {
		text, err := os.ReadFile(output)
		require.NoError(t, err, program.Tail(terminals.Log))

		measured = parseSeries(t, string(text))
		for series := range shown {
			require.Positive(t, measured[series], "%s in:\n%s%s", series, text, program.Tail(sample.Log))
		}
	}, 3*time.Minute, time.Second)

	for series := range shown {
		t.Log(series, measured[series])
	}
}

// parseSeries returns the values in lines of /metrics, by their names and labels.
func parseSeries(t require.TestingT, text string) map[string]float64 {
	values := map[string]float64{}
	for line := range strings.Lines(text) {
		series, number, hasLabels := strings.Cut(strings.TrimSpace(line), "} ")
		if !hasLabels || strings.HasPrefix(line, "#") {
			continue
		}

		value, err := strconv.ParseFloat(number, 64)
		require.NoError(t, err, line)
		values[series+"}"] = value
	}

	return values
}
