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

func TestAThrottledHelperIsNoSecondThread(t *testing.T) {
	for name, c := range map[string]struct {
		ranFor time.Duration
		want   float64
	}{
		"one thread and a helper":    {26 * ms, 1.0},
		"two threads":                {13 * ms, 2.0},
		"two threads on a busy node": {40 * ms, 2.0},
	} {
		var n Needs
		for i := range time.Duration(610) {
			p := trace.Period{Start: i * 100 * ms, Length: 100 * ms, Quota: 25 * ms, Used: 25 * ms, Throttled: true}
			p.ThrottledFor = p.Length - c.ranFor
			p.Denied = 2 * p.ThrottledFor
			n.Add(p, false, Bounds{CPUs: 2})
		}
		assert.Equal(t, c.want, n.Recommended(), name)
	}
}

// A Go server works for 36 periods at a time. In some of them, its runtime's monitor thread wakes up on the other CPU.
func TestAHelperInSomePeriodsOfABurstIsNoSecondThread(t *testing.T) {
	for _, helperEvery := range []time.Duration{1, 2, 5} {
		var n Needs
		for i := range time.Duration(610) {
			p := trace.Period{Start: i * 100 * ms, Length: 100 * ms, Quota: 25 * ms, Used: ms}
			if p.Throttled = i%75 < 36; p.Throttled {
				p.Used = p.Quota
				p.ThrottledFor = 74 * ms
				p.Denied = p.ThrottledFor
			}
			if i%helperEvery == 0 {
				p.Denied *= 2
			}
			n.Add(p, false, Bounds{CPUs: 2})
		}
		assert.InDelta(t, 1, n.Recommended(), 1e-9, "a helper in every %d. period", int(helperEvery))
	}
}
