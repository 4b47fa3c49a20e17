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
	for name, c := range map[string]struct {
		cpus  int
		burst time.Duration
		step  bool
	}{
		"spikes":                   {96, 15 * time.Second, true},
		"spikes that use all CPUs": {16, 15 * time.Second, true},
		"shorter episodes":         {96, 2 * time.Second, false},
	} {
		n := container{cores: 2, bounds: Bounds{CPUs: c.cpus}}
		n.burstEachMinute(4, c.burst)
		assert.Greater(t, n.Recommended(), 2*n.cores, name)
		assert.Equal(t, c.step, n.IsStep(), name)
		assert.Equal(t, c.step, n.Result().Step, name)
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

func TestARareSpikeDoesNotMakeAStep(t *testing.T) {
	c := container{cores: 2, bounds: Bounds{CPUs: 96}}
	c.burstEachMinute(30, 2*time.Second)
	c.burstEachMinute(1, 4*time.Second)
	c.burstEachMinute(3, 2*time.Second)
	assert.False(t, c.IsStep())
}
