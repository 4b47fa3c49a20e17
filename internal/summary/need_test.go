package summary

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
)

func TestAGenerousStepGetsTheMeasuredNeed(t *testing.T) {
	for name, c := range map[string]struct {
		neededCores, throttledPercent float64
		want                          string
	}{
		"a generous step":          {0.15, 0, "In a measurement of 4 minutes, 150m would have been enough. Advice to lower the limit needs a week."},
		"a fitting limit":          {0.9, 0, ""},
		"the need is unknown":      {0, 0, ""},
		"the throttling continues": {0.15, 5, ""},
	} {
		change := v1alpha1.WorkloadChange{FromCores: 0.02, LimitCores: 1.1, MeasuredPercentage: &c.throttledPercent, NeededCores: c.neededCores, NeedMeasuredSeconds: 270}
		assert.Equal(t, c.want, describeNeed(change), name)
	}
}
