package whatif

import (
	"testing"

	"github.com/stretchr/testify/assert"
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
