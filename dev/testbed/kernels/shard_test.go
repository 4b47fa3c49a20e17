package kernels

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestShardsCoverEachBootOnce(t *testing.T) {
	all, err := Select("")
	require.NoError(t, err)

	var covered []Boot
	for _, shard := range []string{"1/3", "2/3", "3/3"} {
		share, err := Shard(all, shard)
		require.NoError(t, err)
		covered = append(covered, share...)
	}
	assert.ElementsMatch(t, all, covered)

	for _, invalid := range []string{"2", "0/3", "4/3", "1/0"} {
		_, err := Shard(all, invalid)
		assert.ErrorContains(t, err, invalid)
	}
}
