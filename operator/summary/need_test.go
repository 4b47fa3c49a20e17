package summary

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

func TestAGenerousStepGetsTheMeasuredNeed(t *testing.T) {
	const (
		need    = "In a measurement of 4 minutes, 150m would have been enough"
		lowered = ". Advice to lower the limit needs a week."
	)

	for name, c := range map[string]struct {
		earlierCores                  []float64 // the limits before 1100m
		neededCores, throttledPercent float64
		restarts                      int64
		want                          string
	}{
		"a generous step":                   {earlierCores: []float64{0.02}, neededCores: 0.15, want: need + lowered},
		"a fitting limit":                   {earlierCores: []float64{0.02}, neededCores: 0.9},
		"the need is unknown":               {earlierCores: []float64{0.02}},
		"the throttling continues":          {earlierCores: []float64{0.02}, neededCores: 0.15, throttledPercent: 5},
		"below the harmful limit":           {earlierCores: []float64{0.2}, neededCores: 0.15},
		"at the harmful limit":              {earlierCores: []float64{0.15}, neededCores: 0.15},
		"below an earlier harmful limit":    {earlierCores: []float64{0.2, 2, 0.1}, neededCores: 0.15},
		"below a limit that was lowered":    {earlierCores: []float64{2, 0.1}, neededCores: 0.15, want: need + lowered},
		"above the limit of a crash loop":   {earlierCores: []float64{0.05}, neededCores: 0.15, restarts: 5, want: need + ", but the start may need more" + lowered},
		"below a limit that was taken away": {earlierCores: []float64{0.2, 0, 0.1}, neededCores: 0.15},
	} {
		var changes []v1alpha1.WorkloadChange
		limits := slices.Concat(c.earlierCores, []float64{1.1})
		for i, from := range c.earlierCores {
			changes = append(changes, v1alpha1.WorkloadChange{FromCores: from, LimitCores: limits[i+1]})
		}

		last := changes[len(changes)-1]
		last.Before.Restarts = &c.restarts
		last.MeasuredPercentage = &c.throttledPercent
		last.NeededCores = c.neededCores
		last.NeedMeasuredSeconds = 270

		assert.Equal(t, c.want, describeNeed(last, verdict.HighestRaisedLimit(changes)), name)
	}
}
