package whatif

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

func TestOnlyUnusuallyLongEpisodesAreSplit(t *testing.T) {
	measured := burstModel{perSlot: 0.25, usualLength: 3}
	for name, c := range map[string]struct {
		model      burstModel
		slots      int
		firstShare float64
	}{
		"usual length": {measured, 3, 1},
		"two bursts":   {measured, 7, 0.5},
		"four bursts":  {measured, 15, 0.25},
		"a spike":      {measured, spikeEpisode + 1, 1},
		"no model":     {burstModel{}, 15, 1},
	} {
		e := episode{from: 10, to: 10 + c.slots}
		assert.Equal(t, c.firstShare, c.model.arrivedShare(e, e.from), name)
		assert.Equal(t, 1.0, c.model.arrivedShare(e, e.to-1), "%s: all work arrives", name)
	}
}

// Each of these containers exceeds its quota at every wakeup, so the kernel counts only throttled periods.
func TestSmallBurstsDoNotGetAWholeCPU(t *testing.T) {
	for name, c := range map[string]struct {
		quota, everyMs float64
		workMs         []float64 // repeated
		want           string
		step           bool
	}{
		"small bursts":         {2, 1000, []float64{10}, "300m", true},
		"a rare large burst":   {2, 5000, []float64{10, 10, 10, 10, 10, 10, 10, 70}, "700m", true},
		"long requests":        {10, 8000, []float64{500}, "1000m", false},
		"a backlog that grows": {2, 300, []float64{10}, "1000m", false},
	} {
		const untilMs = 400e3
		var jobs []simJob
		for at := 7.0; at < untilMs; at += c.everyMs {
			jobs = append(jobs, simJob{at, c.workMs[len(jobs)%len(c.workMs)]})
		}

		var n Needs
		for _, p := range simulate(jobs, 1, c.quota, untilMs) {
			n.Add(p, false, Bounds{CPUs: 2})
		}

		assert.Equal(t, c.want, limit.Format(n.Recommended()), name)
		assert.Equal(t, c.step, n.IsStep(), name)
	}
}
