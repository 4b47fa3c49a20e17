package program

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSums(t *testing.T) {
	m, err := Parse([]byte("# TYPE g gauge\ng{a=\"1\"} 2\ng{a=\"2\"} 3\nu 4\n"))
	require.NoError(t, err)
	assert.Equal(t, map[string]float64{"g": 5, "u": 4}, m.Sums())
	_, err = Parse([]byte("{"))
	require.Error(t, err)
}
