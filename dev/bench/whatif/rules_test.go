package whatif

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

func TestFirstRecommendationsAreEnoughAndTight(t *testing.T) {
	servers, err := serverStarts("testdata/servers")
	require.NoError(t, err)
	pods, err := interpolatedStarts("testdata/pod", "testdata/busy")
	require.NoError(t, err)

	const surges = false
	for name, c := range map[string]struct {
		starts        []start
		enough        int
		mean, largest float64
	}{
		"servers":  {servers, 9, 1.8, 3},
		"pods":     {pods, 176, 1.4, 6.5},
		"runtimes": {runtimeStarts(surges), 88, 1.65, 4.5},
		"jobs":     {jobStarts(), 92, 1.2, 2.5},
	} {
		s := scoreMethod(Advisors()[0], c.starts)
		assert.GreaterOrEqual(t, s.enough, c.enough, name)
		assert.LessOrEqual(t, s.sizes.Mean(), c.mean, name)
		assert.LessOrEqual(t, slices.Max(s.sizes), c.largest, name)
	}
}

func TestLimitsThatSurgesInflateSaySo(t *testing.T) {
	const surges = true
	inflated := 0
	for _, from := range runtimeStarts(surges) {
		next := Advisors()[0].Next(from.Run, from.cpus)
		if next.Cores <= 3*from.need {
			continue
		}

		inflated++
		assert.True(t, next.Step, "%s at %s", from.Shape, from.Limit)
		step := limit.Decision{Millicores: limit.Millicores(next.Cores), Kind: limit.Step}
		assert.Equal(t, limit.LargeStepReason, limit.CaveatFrom(step, from.Cores()), "%s at %s", from.Shape, from.Limit)
	}
	assert.Positive(t, inflated)
}
