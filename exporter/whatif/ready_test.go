package whatif

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

func TestReadyCPUs(t *testing.T) {
	throttledOn := func(cpus time.Duration, periods int) []trace.Period {
		const interval = 40 * time.Millisecond
		return slices.Repeat([]trace.Period{{Length: 100 * time.Millisecond, ThrottledFor: interval, Denied: cpus * interval}}, periods)
	}

	assert.Equal(t, 1.0, countReadyCPUs(throttledOn(1, 600)))
	assert.Equal(t, 2.0, countReadyCPUs(append(throttledOn(2, 20), throttledOn(1, 150)...)), "a pool with a spinning thread")
	assert.Equal(t, 1.0, countReadyCPUs(append(throttledOn(2, 6), throttledOn(1, 20)...)), "a helper thread")
	assert.Equal(t, 1.0, countReadyCPUs(append(throttledOn(2, 20), throttledOn(1, 580)...)), "a probe beside a busy thread")
	assert.Zero(t, countReadyCPUs(throttledOn(40, 9)))
}
