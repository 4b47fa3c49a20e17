package kernels

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParseEmulator(t *testing.T) {
	for said, want := range map[string]struct {
		version string
		patches bool
	}{
		"QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7+deb12u18)\nCopyright": {"QEMU 7.2", false},
		"QEMU emulator version 8.0.5":                                            {"QEMU 8.0", false},
		"QEMU emulator version 8.1.0":                                            {"QEMU 8.1", true},
		"QEMU emulator version 11.1.3 (Debian 1:11.1.3)\n":                       {"QEMU 11.1", true},
	} {
		e, err := parseEmulator(said)
		require.NoError(t, err)
		assert.Equal(t, want.version, e.String())
		assert.Equal(t, want.patches, e.PatchesText(), said)
	}
	_, err := parseEmulator("bash: not found\n")
	assert.ErrorContains(t, err, `"bash: not found"`)
}

func TestOnlyTheFirstAttemptUsesTheFastestAccelerator(t *testing.T) {
	for name, c := range map[string]struct {
		runner Runner
		load   Load
		first  Accelerator
	}{
		"KVM":              {Runner{KVM: true, Single: true}, Load{}, KVM},
		"load on two CPUs": {Runner{KVM: true}, Load{CPUs: 2}, KVM},
		"load on one CPU":  {Runner{KVM: true}, Load{CPUs: 1}, SingleThreaded},
		"benchmark":        {Runner{KVM: true, Bench: "."}, Load{}, SingleThreaded},
		"new QEMU":         {Runner{}, Load{}, MultiThreaded},
		"old QEMU":         {Runner{Single: true}, Load{}, SingleThreaded},
	} {
		assert.Equal(t, []Accelerator{c.first, SingleThreaded, SingleThreaded}, c.runner.accelerators(Boot{Load: c.load}), name)
	}
}

func TestVisible(t *testing.T) {
	assert.Equal(t, "KG-UP 3.76 5.10.0", Visible("SeaBIOS\x1bc\x1b[2JKG-UP 3.76 5.10.0"))
	assert.Equal(t, "plain", Visible("plain"))
}
