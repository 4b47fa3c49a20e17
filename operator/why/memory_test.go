package why

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
)

func TestMemoryAdviceFollowsTheRecordedShortage(t *testing.T) {
	for name, c := range map[string]struct {
		shortage  string
		kills     uint64
		refaulted float64
		want      string
	}{
		"a backup":               {"container", 0, 0, ""},
		"it rereads files":       {"container", 0, 1e6, advice.IncreaseMemoryLimits},
		"a kill at its limit":    {"container", 1, 0, advice.IncreaseMemoryLimits},
		"a stall on a full node": {"node", 0, 0, advice.ReviewResourceRequests},
		"a kill on a full node":  {"node", 1, 0, advice.ReviewResourceRequests},
		"an unknown scope":       {"", 1, 0, advice.ReviewResourceRequests},
	} {
		r := recorded("web-0", 200, during(func(s *event.RecordedStep) {
			s.MemoryStallSeconds = new(0.3)
			s.WorkingSetBytes = new(50e6)
			s.RefaultedBytes = &c.refaulted
			s.OOMKills = &c.kills
			s.MemoryShortage = c.shortage
		}))
		r.Containers[0].MemoryLimitBytes = new(100e6)

		var action string
		if all := Explain(r, nil, asked(), everywhere).Recommendations; len(all) > 0 {
			action = all[0].Action
		}
		assert.Equal(t, c.want, action, name)
	}
}
