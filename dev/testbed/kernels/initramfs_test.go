package kernels

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Busybox unpacks the archive, as the kernel does.
func TestInitramfs(t *testing.T) {
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		t.Skip("there is no busybox to unpack the archive with")
	}
	dir := t.TempDir()
	write := func(name, content string) string {
		path := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(content), 0o755))
		return path
	}
	i := Initramfs{Busybox: write("busybox", "box"), Test: write("guest.test", strings.Repeat("x", 5)), Init: initScript}
	i.Modules, i.Programs = []string{write("llc.ko", "l"), write("bridge.ko", "b")}, filepath.Join(dir, "programs")
	write("programs/usr/bin/stress", "s")
	require.NoError(t, os.Symlink("usr/bin", filepath.Join(dir, "programs", "sbin")))
	archive := filepath.Join(dir, "initramfs.cpio")
	require.NoError(t, i.Write(archive))

	out := filepath.Join(dir, "out")
	require.NoError(t, os.Mkdir(out, 0o755))
	file, err := os.Open(archive)
	require.NoError(t, err)
	defer file.Close()
	cmd := exec.CommandContext(t.Context(), busybox, "cpio", "-i", "-d")
	cmd.Dir, cmd.Stdin = out, file
	said, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", said)
	for name, want := range map[string]string{"init": string(initScript), "bin/busybox": "box", "test": "xxxxx", "modules/order": "llc.ko\nbridge.ko\n", "modules/llc.ko": "l", "sbin/stress": "s"} {
		got, err := os.ReadFile(filepath.Join(out, name))
		require.NoError(t, err)
		assert.Equal(t, want, string(got), name)
	}
	assert.DirExists(t, filepath.Join(out, "proc"))
	assert.Error(t, Initramfs{Busybox: "/nowhere", Test: i.Test}.Write(archive))
}
