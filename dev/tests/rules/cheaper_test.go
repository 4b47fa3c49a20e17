package rules_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestOneReplicaBeginsToSpinOnEightCPUs(t *testing.T) {
	calm := state{limit: 0.5, recommended: 0.1, periods: 10, used: 0.02}
	spinning := state{limit: 0.5, recommended: 2.1, periods: 10, throttledPeriods: 10, throttledSeconds: 7.5, used: 0.5}

	s := story{end: 42 * minute, quiet: [2]time.Duration{0, 29 * minute}}
	s.run("web-0", 0, forever, until(30*minute, calm, spinning))
	s.run("web-1", 0, forever, always(calm))
	w := s.play(t)[42].whisper
	require.NotNil(t, w)

	reasons := map[string]string{}
	for _, r := range w.Status.Recommendations {
		reasons[r.Action] = r.Reason
	}
	assert.Equal(t, "2100m", w.Status.Recommendations[0].SuggestedValue)
	assert.Contains(t, reasons["profile_cpu_usage"], "from 20m to 500m")
}
