package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
)

// The container exits in second 600.
func TestThrottlingBeforeAnExit(t *testing.T) {
	probes := []*pods.Liveness{nil, {Timeout: time.Second, Period: 20 * time.Second, Failures: 3}}

	for name, c := range map[string]struct {
		from, to int
		want     float64
	}{
		"a lost lease":            {589, 600, 90},
		"a short burst":           {598, 600, 18},
		"a burst that had passed": {550, 585, 0},
		"an idle container":       {0, 0, 0},
	} {
		throttled := func(second int) float64 {
			if second >= c.from && second < c.to {
				return 0.9
			}
			return 0
		}

		for _, probe := range probes {
			_, events := observe(Config{Window: time.Minute}, 610, restarting(0, pods.Restart{ExitCode: 1, Liveness: probe}, throttled))
			require.Len(t, events, 1, name)

			got := events[0].(event.ContainerRestart).FinalThrottledPercent
			require.NotNil(t, got, name)
			assert.InDelta(t, c.want, *got, 10, name)
		}
	}
}
