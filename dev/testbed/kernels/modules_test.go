package kernels

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParseDepends(t *testing.T) {
	for info, want := range map[string][]string{
		"license=GPL\x00depends=llc,stp\x00name=bridge\x00": {"llc", "stp"},
		"depends=\x00vermagic=6.1":                          {},
		"depends=virtio-ring":                               {"virtio_ring"},
		"alias=depends=no\x00description=has no dependency": nil,
	} {
		assert.Equal(t, want, parseDepends([]byte(info)), info)
	}
}

func FuzzParseDepends(f *testing.F) {
	f.Add([]byte("depends=llc,stp\x00"))
	f.Fuzz(func(t *testing.T, info []byte) {
		for _, name := range parseDepends(info) {
			assert.NotEmpty(t, name)
			assert.NotContains(t, name, "-")
		}
	})
}

// The test binary has no .modinfo section, so it serves as an invalid module. The test also tries a
// compressed copy, because some packages ship compressed modules.
func TestModulesErrors(t *testing.T) {
	xz, err := exec.LookPath("xz")
	if err != nil {
		t.Skip("there is no xz to compress with")
	}
	dir := t.TempDir()
	from := filepath.Join(dir, "package", "kernel", "net")
	require.NoError(t, os.MkdirAll(from, 0o755))
	keep := func(to, name string) error {
		return keepModules(t.Context(), filepath.Join(dir, to), filepath.Join(dir, "package"), []string{name})
	}
	assert.ErrorContains(t, keep("absent", "builtin"), "there is no module builtin")

	self, err := os.ReadFile("/proc/self/exe")
	require.NoError(t, err)
	odd := filepath.Join(from, "sch-odd.ko")
	require.NoError(t, os.WriteFile(odd, self, 0o644))
	assert.ErrorContains(t, keep("plain", "sch_odd"), "module sch_odd needs: it has no section .modinfo")
	require.NoError(t, exec.CommandContext(t.Context(), xz, "-1", odd).Run())
	require.NoFileExists(t, odd)
	assert.ErrorContains(t, keep("packed", "sch_odd"), "module sch_odd needs: it has no section .modinfo", "the compressed module was unpacked and read")
	unpacked, err := os.ReadFile(odd)
	require.NoError(t, err)
	assert.Equal(t, self, unpacked)
	require.NoError(t, os.WriteFile(odd+".xz", []byte("none"), 0o644))
	require.NoError(t, os.Remove(odd))
	assert.ErrorContains(t, keep("broken", "sch_odd"), "unpacking module sch_odd")
}
