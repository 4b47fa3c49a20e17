package peak

import (
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAPeakCountsUntilTheLimitIsRaised(t *testing.T) {
	for current, want := range map[float64]bool{0: false, 0.3: true, 0.4: true, 0.404: true, 0.45: false} {
		assert.Equal(t, want, Counts(0.4, current), current)
	}
}

func TestRangeEqualsMemory(t *testing.T) {
	parsed, err := model.ParseDuration(Range())
	require.NoError(t, err)
	assert.Equal(t, Memory, time.Duration(parsed))
}
