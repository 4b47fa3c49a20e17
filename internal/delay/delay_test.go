package delay

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

const (
	ms     = time.Millisecond
	period = 100 * ms
)

// throttled returns the intervals of consecutive periods that are throttled for the given
// durations. The first argument is when the first period begins.
func throttled(phase time.Duration, times ...time.Duration) (in Intervals) {
	for i, d := range times {
		start := phase + time.Duration(i)*period
		in.Add(trace.Period{Start: start, Length: period, ThrottledFor: d}, start+period)
	}
	return in
}

func TestLowerBound(t *testing.T) {
	for name, c := range map[string]struct {
		window time.Duration
		limits []Intervals
		want   time.Duration
	}{
		"never throttled":                  {time.Second, nil, 0},
		"throttled for less than 1%":       {time.Minute, []Intervals{throttled(0, 80*ms, 80*ms, 80*ms)}, 0},
		"one interval":                     {time.Second, []Intervals{throttled(0, 50*ms)}, 40 * ms},
		"short intervals do not matter":    {time.Second, []Intervals{throttled(0, 5*ms, 50*ms, 39*ms)}, 40 * ms},
		"every period":                     {time.Second, []Intervals{throttled(0, slices.Repeat([]time.Duration{70 * ms}, 10)...)}, 69 * ms},
		"the pod's interval overlaps":      {time.Second, []Intervals{throttled(0, 40*ms), throttled(20*ms, 30*ms)}, 50 * ms},
		"the same interval counts once":    {time.Second, []Intervals{throttled(0, 50*ms), throttled(0, 50*ms)}, 40 * ms},
		"the pod's interval is separate":   {time.Second, []Intervals{throttled(0, 40*ms), throttled(50*ms, 40*ms)}, 35 * ms},
		"some CPU is throttled throughout": {time.Second, []Intervals{throttled(0, slices.Repeat([]time.Duration{period}, 10)...)}, period},
	} {
		assert.Equal(t, c.want, LowerBound(c.window, c.limits...), name)
	}
}

// If work arrives at evenly spaced times, the bound equals the 99th percentile of its waiting
// times.
func TestLowerBoundIsThePercentileOfWaits(t *testing.T) {
	const window, step = 10 * time.Second, 100 * time.Microsecond
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 0))
		share, times := random.Float64(), make([]time.Duration, window/period)
		for i := range times {
			if random.Float64() < share {
				times[i] = time.Duration(random.Int64N(int64(95 * ms)))
			}
		}
		var waits []time.Duration
		for at := time.Duration(0); at < window; at += step {
			rest := period - at%period
			if rest > times[at/period] {
				rest = 0
			}
			waits = append(waits, rest)
		}
		slices.Sort(waits)
		assert.InDelta(t, waits[len(waits)*99/100], LowerBound(window, throttled(0, times...)), float64(2*step), "seed %d", seed)
	}
}

func TestExpire(t *testing.T) {
	in := throttled(0, 90*ms, 50*ms)
	in.Expire(period)
	assert.Equal(t, 40*ms, LowerBound(time.Second, in))
	in.Expire(2 * period)
	assert.Nil(t, in)
}

func TestInsights(t *testing.T) {
	assert.Empty(t, Insights(nil))
	assert.Empty(t, Insights(new(0.0009)), "a bound of 0 does not show that nothing is delayed")
	assert.Equal(t, []string{"The CPU limit delays the slowest 1% of incoming work by at least 26 ms"}, Insights(new(0.0269)))
	assert.Equal(t, []string{"The CPU limit delays the slowest 1% of incoming work by at least 57 ms"}, Insights(new(0.057)))
	assert.Equal(t, "189.5 s", Format(new(189.557)))
}
