package limit

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestWithMargin(t *testing.T) {
	for needed, want := range map[float64]string{
		0: "0m", 0.02: "30m", 0.05: "60m", 0.2: "250m", 0.31: "350m", 0.85: "950m",
		0.9: "1000m", 1: "1000m", 1.03: "1000m", 1.2: "1400m", 1.5: "1700m", 1.9: "2000m", 2: "2000m", 3: "3000m", 16: "16000m",
	} {
		assert.Equal(t, want, Format(WithMargin(needed)), "%g cores needed", needed)
	}
}

func TestWithMarginCoversTheNeedAndNeverFalls(t *testing.T) {
	before := 0.0
	for needed := 0.001; needed < 20; needed += 0.001 {
		got := WithMargin(needed)
		lacksOnlyHelpers := IsWhole(got) && needed <= got+HelperCores+epsilon
		if got < needed && !lacksOnlyHelpers || got < before || Round(got) != got {
			t.Fatalf("WithMargin(%g) = %g, and the previous result was %g", needed, got, before)
		}
		before = got
	}
}

func TestNoMarginCrossesAWholeCore(t *testing.T) {
	random := rand.New(rand.NewPCG(18, 0))

	for range 100_000 {
		demand := math.Exp2(12*random.Float64() - 6) // 16m to 64 cores
		whole := math.Ceil(demand)
		require.LessOrEqual(t, WithMargin(demand), whole, "a measured need of %g", demand)

		c := Counters{Limit: demand * (0.05 + 0.9*random.Float64()), Periods: 1000, ThrottledPeriods: float64(1 + random.IntN(1000))}
		require.LessOrEqual(t, c.NextLimit(0).Cores, math.Floor(c.Limit)+1, "%+v", c)

		c.ThrottledSeconds = (demand - c.Limit) * c.ThrottledPeriods * Period.Seconds()
		require.LessOrEqual(t, c.NextLimit(0).Cores, whole, "%+v", c)
	}
}

func TestPoolCaveat(t *testing.T) {
	for _, c := range []struct {
		current, recommended float64
		want                 bool
	}{
		{0.2, 1, false}, {1.2, 1.8, false}, {2, 1, false}, {0, 3, false},
		{0.2, 1.2, true}, {1, 2, true}, {1.5, 2, true},
	} {
		assert.Equal(t, c.want, PoolCaveat(c.current, c.recommended) != "", "from %g to %g", c.current, c.recommended)
	}
}

func TestThresholds(t *testing.T) {
	for _, c := range []struct {
		current, recommended           float64
		low, stillLow, high, stillHigh bool
	}{
		{current: 0.2, recommended: 1.1, low: true, stillLow: true},
		{current: 0.5, recommended: 0.55, stillLow: true},
		{current: 1, recommended: 1.1},
		{current: 3, recommended: 3.2},
		{current: 1, recommended: 1.2, low: true, stillLow: true},
		{current: 1.1, recommended: 1.1},
		{current: 1, recommended: 0.5, stillHigh: true},
		{current: 1, recommended: 0.45, high: true, stillHigh: true},
	} {
		assert.Equal(t, []bool{c.low, c.stillLow, c.high, c.stillHigh}, []bool{
			TooLow(c.current, c.recommended, false), TooLow(c.current, c.recommended, true),
			TooHigh(c.current, c.recommended, false), TooHigh(c.current, c.recommended, true),
		}, "%g at a limit of %g", c.recommended, c.current)
	}
}

func TestNegligible(t *testing.T) {
	assert.True(t, Negligible(1.1/2700, 0.0027), "node_exporter at 250m")
	assert.False(t, Negligible(0.01, 0.0027), "node_exporter at 100m")
	assert.False(t, Negligible(0.0005, 0.0001), "rare work that takes six times as long")
	assert.True(t, Negligible(0, 0), "idle")
}

func TestEstimate(t *testing.T) {
	for name, c := range map[string]struct {
		counters Counters
		cpus     int
		want     Estimate
	}{
		"one thread":                          {Counters{0.2, 300, 250, 20}, 8, Estimate{Cores: 1}},
		"bounded by the node":                 {Counters{0.5, 300, 300, 45}, 2, Estimate{Cores: 2}},
		"a pool on a large node":              {Counters{2.7, 300, 300, 792}, 32, Estimate{Cores: 8.1, Step: true}},
		"one thread on a busy node":           {Counters{0.2, 300, 250, 10}, 8, Estimate{Cores: 1}},
		"a demand above a whole core":         {Counters{0.5, 300, 300, 21}, 8, Estimate{Cores: 1.5}},
		"brief throttling at one core":        {Counters{1, 300, 200, 0.4}, 8, Estimate{Cores: 1}},
		"brief throttling at eight cores":     {Counters{8, 300, 200, 3}, 16, Estimate{Cores: 8}},
		"two threads at one core":             {Counters{1, 300, 200, 20}, 8, Estimate{Cores: 2}},
		"without seconds, near a whole core":  {Counters{0.6, 400, 100, 0}, 0, Estimate{Cores: 1}},
		"without seconds, rarely at one core": {Counters{1, 400, 30, 0}, 0, Estimate{Cores: 1}},
		"without seconds, often at one core":  {Counters{1, 400, 100, 0}, 0, Estimate{Cores: 2}},
		"a fifth of the periods":              {Counters{0.1, 600, 120, 2.4}, 0, Estimate{Cores: 0.4}},
		"without seconds":                     {Counters{0.2, 400, 100, 0}, 0, Estimate{Cores: 0.5}},
		"without seconds, mostly throttled":   {counters: Counters{0.2, 400, 300, 0}},
		"too few periods":                     {counters: Counters{0.2, 50, 50, 4}},
		"hardly throttled":                    {counters: Counters{0.2, 1000, 10, 1}},
		"no limit":                            {counters: Counters{0, 1000, 500, 1}},
		"a counter is NaN":                    {counters: Counters{0.2, 1000, math.NaN(), 1}},
	} {
		got, ok := c.counters.Estimate(c.cpus)
		assert.Equal(t, c.want, got, name)
		assert.Equal(t, c.want.Cores > 0, ok, name)
	}
}

func TestIsBrief(t *testing.T) {
	const tick = 4 * time.Millisecond
	tests := []struct {
		name      string
		cores     float64
		throttled time.Duration
		want      bool
	}{
		{"a thread and its helper wait for one tick each", 1, 2 * tick, true},
		{"a second thread has work", 1, 12 * time.Millisecond, false},
		{"a fraction of a core is too little for one thread", 0.9, tick, false},
		{"many CPUs hold more slices", 8, 4 * tick, true},
		{"a ninth thread has work", 8, 25 * time.Millisecond, false},
	}
	for _, test := range tests {
		assert.Equal(t, test.want, IsBrief(test.cores, test.throttled, Period), test.name)
	}
}
