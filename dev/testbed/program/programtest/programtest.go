// Package programtest builds programs and runs them for the duration of a test.
package programtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
)

// Build builds a package of the repository and returns the path of the binary. It uses the same
// flags as `make build`, so that both share the build cache.
func Build(t testing.TB, dir string) string {
	t.Helper()
	module, err := program.Module(t.Context())
	require.NoError(t, err)
	binary := filepath.Join(t.TempDir(), filepath.Base(dir))
	cmd := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", binary, "./"+dir)
	cmd.Dir, cmd.Env = filepath.Dir(module), append(os.Environ(), "CGO_ENABLED=0")
	require.NoError(t, program.Run(cmd))
	return binary
}

// Server returns the path of another project's program. See [program.FindServer].
func Server(t testing.TB, name string) string {
	t.Helper()
	path, err := program.FindServer(t.Context(), name)
	require.NoError(t, err)
	return path
}

// Start runs a binary on a free port, and returns when the binary is ready.
func Start(t testing.TB, binary string, args ...string) *program.Program {
	t.Helper()
	p, err := program.Start(t.Context(), binary, args...)
	require.NoError(t, err)
	t.Cleanup(p.Stop)
	return p
}

// Container creates the test's nth cgroup with the given quota. The process in the cgroup waits
// until Work is called.
func Container(t testing.TB, n int, quota time.Duration) *throttled.Group {
	t.Helper()
	g, err := throttled.New(fmt.Sprintf("kernel-gossip-test-%d-%d", os.Getpid(), n), quota)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, g.Close()) })
	return g
}
