package whatif

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// burstEachMinute keeps 16 threads busy once a minute.
func (c *container) burstEachMinute(minutes int, burst time.Duration) {
	for range minutes {
		c.serve(10*time.Second, 0.3)
		c.busy(burst, 16)
		c.serve(50*time.Second-burst, 0.3)
	}
}

func TestALimitFromSpikesIsAStep(t *testing.T) {
	for _, cpus := range []int{16, 96} {
		c := container{cores: 2, bounds: Bounds{CPUs: cpus}}
		c.burstEachMinute(4, 15*time.Second)
		require.False(t, c.held.intermediate, "the limit is not too low")
		assert.True(t, c.IsStep(), "%d CPUs", cpus)
		assert.True(t, c.Result().Step, "%d CPUs", cpus)
	}
}

func TestALimitFromSpikesIsAStepUntilItIsSet(t *testing.T) {
	c := container{cores: 2, bounds: Bounds{CPUs: 96}}
	c.burstEachMinute(2, 15*time.Second)
	c.serve(2*time.Hour, 0.3)
	require.Greater(t, c.Recommended(), 2*c.Phases().Running)
	assert.True(t, c.IsStep())

	c.cores = c.Recommended()
	c.serve(2*time.Minute, 0.3)
	assert.False(t, c.IsStep())
}

func TestARareSpikeDoesNotDetermineTheLimit(t *testing.T) {
	c := container{cores: 2, bounds: Bounds{CPUs: 96}}
	c.burstEachMinute(30, 2*time.Second)
	c.burstEachMinute(1, 4*time.Second)
	c.burstEachMinute(3, 2*time.Second)
	require.Greater(t, c.Recommended(), c.cores)
	assert.False(t, c.running.recommend(Target).fromSpikes)
}
