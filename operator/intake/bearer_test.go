package intake

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBearer(t *testing.T) {
	file := filepath.Join(t.TempDir(), "token")
	_, err := NewBearer(file)
	require.ErrorIs(t, err, os.ErrNotExist)

	require.NoError(t, os.WriteFile(file, []byte("secret\n"), 0o600))
	bearer, err := NewBearer(file)
	require.NoError(t, err)
	assert.NoError(t, bearer.Check("Bearer secret"))
	assert.NoError(t, bearer.Check("bearer secret"))
	for _, header := range []string{"", "Bearer", "Bearer ", "secret", "Basic secret", "Bearer secre", "Bearer secret2"} {
		assert.ErrorIs(t, bearer.Check(header), ErrUnauthorized, header)
	}

	require.NoError(t, os.WriteFile(file, []byte("rotated"), 0o600))
	assert.ErrorIs(t, bearer.Check("Bearer secret"), ErrUnauthorized, "the old token")
	assert.NoError(t, bearer.Check("Bearer rotated"))

	// If the token cannot be read, requests are rejected, but not as unauthorized.
	for _, remove := range []func() error{func() error { return os.WriteFile(file, nil, 0o600) }, func() error { return os.Remove(file) }} {
		require.NoError(t, remove())
		for _, header := range []string{"Bearer rotated", "Bearer "} {
			err := bearer.Check(header)
			require.Error(t, err)
			assert.NotErrorIs(t, err, ErrUnauthorized)
		}
	}
}
