package limit

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestCompareQuotas(t *testing.T) {
	for higher, want := range map[float64]string{
		0.55: "550m allows 55 ms",
		1:    "1000m lets one thread run without a pause",
		1.3:  "1300m allows 130 ms for all threads together",
		2:    "2000m lets 2 threads run without a pause",
	} {
		assert.Equal(t, "25m allows 2.5 ms of CPU time per 100 ms, and "+want, CompareQuotas(0.025, higher))
	}
}

func TestStartupCaveat(t *testing.T) {
	assert.Contains(t, StartupCaveat(2.1, 2.1, 0.4), "needs only 400m")
	assert.Contains(t, StartupCaveat(2, 2.1, 0.4), "needs only 400m", "rounded to whole CPUs")

	assert.Empty(t, StartupCaveat(2.1, 2.1, 0), "still starting")
	assert.Empty(t, StartupCaveat(2.1, 0, 0.4), "the startup was not measured")
	assert.Empty(t, StartupCaveat(1.1, 1.1, 0.9), "a small difference")
	assert.Empty(t, StartupCaveat(0.5, 2.1, 0.4), "capped by the namespace")
	assert.Empty(t, StartupCaveat(4.2, 1.1, 0.4), "an earlier peak determines the limit")
}

func TestCaveatFrom(t *testing.T) {
	for name, c := range map[string]struct {
		decision Decision
		current  float64
		want     string
	}{
		"a large step":            {Decision{15800, Step, ""}, 2, LargeStepReason},
		"a step at its cap":       {Decision{6000, Step, ""}, 2, StepReason},
		"an unknown limit":        {Decision{15800, Step, ""}, 0, StepReason},
		"capped by the namespace": {Decision{15800, Step, ByNamespace}, 2, CappedReason},
		"a measured demand":       {Decision{15800, Enough, ""}, 2, ""},
	} {
		assert.Equal(t, c.want, CaveatFrom(c.decision, c.current), name)
	}
}
