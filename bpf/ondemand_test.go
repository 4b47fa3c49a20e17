package bpf

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestMapIsAllocatedOnDemandOnlyIfThatSavesMemory(t *testing.T) {
	for cpus, want := range map[int]uint32{2: unix.BPF_F_NO_PREALLOC, 1024: 0} {
		spec, err := loadNetwork()
		require.NoError(t, err)
		allocateOnDemand(spec, []string{networkMapConnections}, cpus)
		assert.Equal(t, want, spec.Maps[networkMapConnections].Flags, "%d CPUs", cpus)
		assert.Zero(t, spec.Maps[networkMapNetworks].Flags)
	}
}

func TestTalliesGrowWithTheCgroups(t *testing.T) {
	for groups, want := range map[int]uint32{2: 256, DefaultMaxGroups: 2048, 1128: 2048, 2048: 4096, 8192: 4096} {
		assert.Equal(t, want, tallySlots(groups), "%d cgroups", groups)
	}
}
