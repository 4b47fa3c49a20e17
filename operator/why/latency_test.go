package why

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestAnswerIncludesTheRequests(t *testing.T) {
	const cause = "web-0 was throttled: its CPU limit throttled it for 131 ms of each second."
	for skipped, want := range map[uint64]string{
		0:  cause + " The container served 50.0 requests per second. The slowest 1% took 220 ms, of which the CPU limit caused 195 ms.",
		50: cause,
	} {
		r := recorded("web-0", 200, during(func(s *event.RecordedStep) {
			s.ThrottledPeriods = new(uint64(4))
			s.ThrottledSeconds = new(0.131)
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Skipped: skipped, Measured: []event.RequestGroup{
				{Count: 49, Seconds: 0.1},
				{Count: 1, Seconds: 0.22, ThrottledSeconds: 0.195},
			}}
		}))
		assert.Equal(t, want, Explain(r, nil, asked(), everywhere).Summary)
	}
}
