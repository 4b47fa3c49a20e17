package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// waitingServer returns a server that is harmed for the first seconds of each period, until an end. All times are in seconds.
func waitingServer(multiple float64, lasts, period, end int) func(int) []sampler.Container {
	return func(second int) []sampler.Container {
		c := cart()
		c.Throttling = &sampler.Throttling{Window: time.Minute, Waited: 4 * time.Second, Used: 6 * time.Second}
		if second%period < lasts && second < end {
			c.Verdict = &event.Verdict{
				Harms:     []event.Harm{{Kind: event.HarmCPUWait, Multiple: multiple}},
				OfWaiting: &event.Impact{Type: string(v1alpha1.ImpactStalled), WaitSeconds: 0.05 * multiple, Percentage: 40},
			}
		}
		return one(c)
	}
}

func TestStallsThatKeepReturningGetOneFinding(t *testing.T) {
	play(t, DefaultConfig(), []scenario{
		{"stalls with pauses", 900, waitingServer(5, 101, 150, 600), []string{"5m40s active", "13m11s resolved"}},
		{"one long stall, which ends at once", 900, waitingServer(5, 400, 900, 900), []string{"5m0s active", "6m50s resolved"}},
		{"too few stalls for an alert", 900, waitingServer(5, 101, 150, 300), nil},
		{"stalls that are far apart", 1800, waitingServer(5, 61, 360, 1800), nil},
		{"mild waits", 900, waitingServer(1.5, 101, 150, 900), nil},
		{"the pod is deleted", 900, until(420, waitingServer(5, 101, 150, 900)), []string{"5m40s active", "7m1s resolved"}},
	})
}

func TestAPauseKeepsTheHarmOfTheLastStall(t *testing.T) {
	stalls := waitingServer(5, 101, 150, 1200)
	_, events := observe(DefaultConfig(), 1200, func(second int) []sampler.Container {
		all := stalls(second)
		all[0].Throttling = &sampler.Throttling{Window: time.Minute, Waited: 10 * time.Second, Used: 15 * time.Second}
		return all
	})

	assert.Len(t, events, 3)
	for _, e := range events {
		assert.InDelta(t, 0.25, e.About().Judgment.Impact.WaitSeconds, 1e-9)
	}
}
