package terminal

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

const question = "Install prometheus with apt-get?"

// needPrometheus returns the command with which make demo installs Prometheus. The command sees a
// machine without packages, whose apt-get only creates the returned file.
func needPrometheus(ctx context.Context, t *testing.T) (cmd *exec.Cmd, installed string) {
	t.Helper()
	dir := t.TempDir()
	installed = filepath.Join(dir, "installed")
	for name, script := range map[string]string{"dpkg-query": "exit 1", "id": "echo 0", "apt-get": `touch "$INSTALLED"`} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	}

	cmd = exec.CommandContext(ctx, "../../../.ci/need", "--optional", "--ask", "prometheus")
	cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "INSTALLED="+installed)
	return cmd, installed
}

func TestDemoAsksBeforeItInstallsServices(t *testing.T) {
	for _, c := range []struct {
		name, keys string
		installs   bool
	}{
		{name: "yes", keys: "y\n", installs: true},
		{name: "no", keys: "n\n"},
		{name: "only Enter", keys: "\n"},
		{name: "end of input", keys: "\x04"},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx, stop := context.WithTimeout(t.Context(), patience)
			defer stop()
			cmd, installed := needPrometheus(ctx, t)
			term, err := Start(cmd, 150, 20)
			require.NoError(t, err)
			t.Cleanup(func() { _ = term.Close() })

			require.Eventually(t, func() bool { return strings.Contains(term.Output(), question) }, patience, 20*time.Millisecond)
			require.NoFileExists(t, installed)
			require.NoError(t, term.Press(c.keys))
			require.NoError(t, term.Wait(ctx), "the demo goes on in each case")

			_, err = os.Stat(installed)
			assert.Equal(t, c.installs, err == nil)
		})
	}
}

func TestDemoInstallsServicesWithoutATerminal(t *testing.T) {
	cmd, installed := needPrometheus(t.Context(), t)

	out, err := program.Combined(cmd)

	require.NoError(t, err)
	assert.NotContains(t, out, question)
	assert.FileExists(t, installed)
}
