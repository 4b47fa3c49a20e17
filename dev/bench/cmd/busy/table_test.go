package main

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The expected values come from statistical tables.
func TestStudentT(t *testing.T) {
	for freedom, want := range map[float64]float64{minRounds - 1: 2.776, 10: 2.228, 30: 2.042, 120: 1.980} {
		assert.InDelta(t, want, studentT(freedom), 0.002, freedom)
	}
}

func TestRowShowsLosses(t *testing.T) {
	for want, r := range map[string]result{
		"10.0 (10.0 to 10.0) | 0% | 0% | 50":    {ratios: []float64{0.9, 0.9, 0.9, 0.9, 0.9}, samples: 50},
		"12.9 (-27.9 to 40.8) | 20% | 10% | 50": {ratios: []float64{1, 1, 1, 1, 0.5}, samples: 50, counting: 10, tracing: 5},
		"10.0 (10.0 to 10.0) | 0% | 25% | 50": { // 0.9 is the fourth root of 0.6561.
			ratios: []float64{1, 1, 1, 1, 1}, tracedRatios: slices.Repeat([]float64{0.6561}, 5), tracedAtFullLoad: new(0.25), samples: 50, tracing: 25,
		},
	} {
		assert.Equal(t, "| `--profile=lean` | redis | "+want+" |\n", r.row("--profile=lean", "redis"))
	}
}
