package bpf

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// streamedBeyond counts the responses whose throttled time passed about the given time after their first part.
func (r *Requests) streamedBeyond(throttled time.Duration) uint64 {
	return r.Streamed[int((math.Log2(throttled.Seconds())-RequestMinExp)*(1<<RequestSchema))]
}

// At a limit of 10%, each 10 ms of work are throttled for about a period.
func TestThrottledLaterPartsAreCounted(t *testing.T) {
	const responses = 3

	probe := &sharedProbe{Tracer: attachRequests(t)}
	for _, transport := range []string{"tcp", "tls", "unix"} {
		for name, c := range map[string]struct {
			mode       string
			cpu, sleep time.Duration
			want       uint64
		}{
			"works between its parts":    {mode: "stream", cpu: 200 * time.Millisecond, want: responses},
			"works before its only part": {cpu: 60 * time.Millisecond},
			"pauses like a subscription": {mode: "stream", cpu: 30 * time.Millisecond, sleep: 3 * time.Second},
			"is throttled at most once":  {mode: "stream", cpu: 4 * time.Millisecond},
		} {
			t.Run(transport+"/"+name, func(t *testing.T) {
				if guest() && c.want == 0 {
					t.Skip("In an emulator, even a write can use the quota of several periods.")
				}
				t.Parallel()
				s := probe.start(t, transport)
				k := s.dial(t)
				k.get(t, 0, 20*time.Millisecond, "") // A first response after a handshake may be a session ticket.
				s.limit(t, 10*time.Millisecond, 100*time.Millisecond)

				for range responses {
					k.get(t, c.cpu, c.sleep, c.mode)
				}

				beyond := 250 * time.Millisecond
				if c.want > 0 { // In an emulator, the first part alone can be throttled for that long.
					beyond = time.Second
				}
				assert.EventuallyWithT(t, func(collect *assert.CollectT) {
					counted := s.requests(t).streamedBeyond(beyond)
					assert.InDelta(collect, c.want, counted, float64(s.missedWrites()))
				}, 5*time.Second, 50*time.Millisecond)
			})
		}
	}
}
