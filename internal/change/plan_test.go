package change

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// The tests for complete recommendations are in package store. The tests against an API server are
// in dev/tests/operator.

func TestClosestAgreesWithALinearSearch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		want, present, bound := 1+random.Int64N(4000), 1+random.Int64N(4000), random.Int64N(4000)
		step := []int64{10, 1000}[random.IntN(2)]
		accepted := func(v int64) bool { return want >= present && v <= bound || want < present && v >= bound }
		var expected int64
		for v := step; v <= 4000; v += step {
			raises := v <= want && v > present+present/50
			lowers := v >= want && v < present-present/50
			if accepted(v) && (raises || lowers && expected == 0) {
				expected = v
			}
		}
		got, found := findClosestAccepted(want, present, step, accepted)
		if !found {
			got = 0
		}
		require.Equal(t, expected, got, "from %d toward %d in steps of %d, bounded by %d", present, want, step, bound)
	}
}

func TestExplainKeepsTheWarning(t *testing.T) {
	text := Explain(strings.Repeat("x", 2*maxText), "", "Warning: downtime.")
	assert.Len(t, text, maxText)
	assert.True(t, strings.HasSuffix(text, "x Warning: downtime."), text)
}
