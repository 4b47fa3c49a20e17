package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

func TestAStepGrowsOnlyWithTheLoadOrTheLimit(t *testing.T) {
	throttled := func(quota, lost time.Duration) *Container {
		return &Container{
			Limit:      &cgroup.CPULimit{Quota: quota, Period: 100 * time.Millisecond},
			Throttling: &Throttling{Window: time.Minute, Used: 6 * time.Second, ThrottledTime: lost},
		}
	}
	needing := func(cores float64, isStep bool) *LimitNeeded {
		return &LimitNeeded{Recommended: cores, Step: isStep, Phases: whatif.Phases{Running: cores}}
	}
	first := throttled(20*time.Millisecond, 10*time.Second)

	for name, c := range map[string]struct {
		container *Container
		isStep    bool
		want      float64
	}{
		"nothing has changed": {first, true, 0.45},
		"a measured need":     {first, false, 0.65},
		"more load":           {throttled(20*time.Millisecond, 30*time.Second), true, 0.65},
		"another limit":       {throttled(30*time.Millisecond, 10*time.Second), true, 0.65},
	} {
		var shown shownNeed
		shown.holdStep(needing(0.45, false), first)

		next := needing(0.65, c.isStep)
		shown.holdStep(next, c.container)
		assert.Equal(t, needing(c.want, c.isStep), next, name)
	}
}
