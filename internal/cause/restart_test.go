package cause

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// Losing evidence must never lead to blaming the application.
func TestMissingEvidenceNeverBlamesTheApplication(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, measured := range []map[string]float64{
		{"stopped_percent": 87, "stopped_before_percent": 85, "runqueue_wait_seconds": 0},
		{"stopped_percent": 30, "runqueue_wait_seconds": 0},
		{"stopped_percent": 0, "runqueue_wait_seconds": 20, "runqueue_wait_percent": 80},
	} {
		measured["exit_code"], measured["signal"], measured["runtime_signal"], measured["period_seconds"] = 143, 15, 1, 30
		measured["probe_killed"], measured["probe_failures"], measured["probe_failed"], measured["probe_timed_out"] = 1, 3, 3, 3
		keys := slices.Sorted(maps.Keys(measured))
		for range 2000 {
			some := map[string]float64{}
			for _, key := range keys {
				if random.IntN(3) > 0 {
					some[key] = measured[key]
				}
			}
			d := DiagnoseRestart(evidence.DecodeRestart(some))
			require.False(t, d.ApplicationAtFault(), "%v", some)
			require.NotEqual(t, Exit, d.Cause, "%v", some)
		}
	}
}

func TestSignalName(t *testing.T) {
	for signal, want := range map[int]string{1: "SIGHUP", 7: "SIGBUS", 10: "SIGUSR1", 28: "SIGWINCH", 31: "SIGSYS", 37: "SIGRTMIN+3", 0: "signal 0", 99: "signal 99"} {
		assert.Equal(t, want, SignalName(signal))
	}
}

func TestContentionMustHaveGrownToExplainAFailedProbe(t *testing.T) {
	for _, c := range []struct {
		before, during float64
		want           OfRestart
	}{
		{80, 80, Probe}, {90, 60, Probe}, {45, 55, Probe}, {96, 99, Probe}, {100, 100, Probe},
		{0, 50, Neighbor}, {30, 60, Neighbor}, {75, 99, Neighbor},
	} {
		d := DiagnoseRestart(evidence.DecodeRestart(map[string]float64{
			"probe_killed": 1, "stopped_percent": 0, "runqueue_wait_before_percent": c.before, "runqueue_wait_percent": c.during,
		}))
		assert.Equal(t, c.want, d.Cause, c)
		assert.False(t, d.ApplicationAtFault(), "the waiting is not ruled out: %v", c)
	}
}
