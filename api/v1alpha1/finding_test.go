package v1alpha1

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestACurveNeverRisesWithTheLimit(t *testing.T) {
	predicted := []CurvePoint{{0.05, 60}, {0.075, 45}, {0.15, 25}, {0.2, 10}}

	for measured, want := range map[float64][]CurvePoint{
		40: {{0.05, 60}, {0.075, 45}, {0.1, 40}, {0.15, 25}, {0.2, 10}},
		50: {{0.05, 60}, {0.1, 50}, {0.15, 25}, {0.2, 10}},
		20: {{0.05, 60}, {0.075, 45}, {0.1, 20}, {0.2, 10}},
	} {
		assert.Equal(t, want, WithPresent(predicted, &measured, new(0.1)), measured)
	}
	assert.Equal(t, predicted, WithPresent(predicted, nil, new(0.1)))
}
