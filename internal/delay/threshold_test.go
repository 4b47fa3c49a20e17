package delay

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParseThreshold(t *testing.T) {
	for want, spellings := range map[float64][]string{0.2: {"200ms", " 200 ms\n", "200MS"}, 1.5: {"1.5s"}, 0.01: {"10ms"}, 120: {"2m"}, 1: {"1\u00a0s"}} {
		for _, text := range spellings {
			got, err := ParseThreshold(text)
			require.NoError(t, err, text)
			assert.Equal(t, Threshold{MaxSeconds: want, IsStated: true}, got, text)
		}
	}

	for text, want := range map[string]string{
		"200": "has no unit", "0.2": "has no unit", "0": "has no unit",
		"": "is not a duration", "off": "is not a duration", "0,5s": "is not a duration", "1 second": "is not a duration",
		"9ms": "below the minimum of 10ms", "-1s": "below the minimum",
		"200m": "more than 5 minutes",
	} {
		got, err := ParseThreshold(text)
		require.ErrorContains(t, err, want, text)
		assert.Zero(t, got, text)
	}
}

func FuzzParseThreshold(f *testing.F) {
	f.Add("200ms")
	f.Add("1h-1ns")
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := ParseThreshold(text); err == nil {
			assert.GreaterOrEqual(t, got.Seconds(), MinThreshold.Seconds())
			assert.LessOrEqual(t, got.Seconds(), MaxThreshold.Seconds())
		}
	})
}

func TestHarmUnderAThreshold(t *testing.T) {
	stated := func(seconds float64) Threshold { return Threshold{MaxSeconds: seconds, IsStated: true} }
	measured := func(took, lost float64) Evidence { return Evidence{SlowestSeconds: &took, ThrottledSeconds: &lost} }

	for name, c := range map[string]struct {
		evidence           Evidence
		threshold          Threshold
		harmful, tolerated bool
	}{
		"within a second":                      {measured(0.4, 0.3), stated(1), false, true},
		"beyond a second":                      {measured(1.4, 1.3), stated(1), true, false},
		"small under any threshold":            {measured(0.04, 0.03), stated(1), false, false},
		"beyond 20 ms":                         {measured(0.04, 0.03), stated(0.02), true, false},
		"within 20 ms":                         {measured(0.04, 0.015), stated(0.02), false, false},
		"a small part, under a stated value":   {measured(2, 0.25), stated(0.2), true, false},
		"a small part, under another default":  {measured(2, 0.25), Threshold{MaxSeconds: 0.2}, false, false},
		"a bound beyond 60% of 20 ms":          {Evidence{LowerBoundSeconds: new(0.013)}, stated(0.02), true, false},
		"a bound within 60% of 20 ms":          {Evidence{LowerBoundSeconds: new(0.011)}, stated(0.02), false, false},
		"a bound within 60% of 200 ms":         {Evidence{LowerBoundSeconds: new(0.08)}, stated(0.2), false, true},
		"a hidden delay within a second":       {Evidence{HiddenSeconds: 0.6}, stated(1), false, true},
		"a hidden delay beyond half a second":  {Evidence{HiddenSeconds: 0.6}, stated(0.5), true, false},
		"held responses, under a stated value": {Evidence{LowerBoundSeconds: new(0.06), Held: true}, stated(0.05), true, false},
	} {
		c.evidence.Threshold = c.threshold
		added, harmful := c.evidence.Harm(false)
		assert.Equal(t, c.harmful, harmful, name)
		assert.Equal(t, c.tolerated, c.threshold.Tolerates(added), name)
	}
}
