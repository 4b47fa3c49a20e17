package exporter

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestGCPercent(t *testing.T) {
	for live, want := range map[uint64]int{0: 200, 2 << 20: 150, 4 << 20: 75, 15 << 20: 25, 1 << 30: 25} {
		assert.Equal(t, want, gcPercent(live), "%d bytes", live)
	}
}

// How much memory the kernel releases depends on the file system, so this test checks only that
// readahead is disabled for the executable's code.
func TestReleaseProgram(t *testing.T) {
	require.NoError(t, evictExecutablePages())
	mappings, err := os.ReadFile("/proc/self/smaps")
	require.NoError(t, err)
	assert.Contains(t, regexp.MustCompile(`VmFlags: rd ex .*`).FindString(string(mappings)), " rr")
}
