package harm

import (
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAPeakCountsUntilTheLimitIsRaised(t *testing.T) {
	for current, want := range map[float64]bool{0: false, 0.3: true, 0.4: true, 0.404: true, 0.45: false} {
		assert.Equal(t, want, PeakCounts(0.4, current), current)
	}
}

func TestRangeEqualsMemory(t *testing.T) {
	parsed, err := model.ParseDuration(PeakRange())
	require.NoError(t, err)
	assert.Equal(t, PeakMemory, time.Duration(parsed))
}
