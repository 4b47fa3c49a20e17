package sampler

import (
	"math"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// streamedCounts is the growth of bpf.Requests.Streamed. It is nil if nothing has grown, as for most servers.
type streamedCounts []uint64

func streamedBetween(before, now *bpf.Requests) streamedCounts {
	if now.Streamed == before.Streamed {
		return nil
	}

	counts := make(streamedCounts, bpf.RequestBuckets)
	for i := range counts {
		counts[i] = now.Streamed[i] - before.Streamed[i]
	}
	return counts
}

func (c *streamedCounts) add(more streamedCounts) {
	if *c == nil && more != nil {
		*c = make(streamedCounts, bpf.RequestBuckets)
	}
	for i, n := range more {
		(*c)[i] += n
	}
}

// markStreamedDelay makes a delay a lower bound if it misses the throttling after the first part of the responses. The
// delay must be harmful at the default threshold, because those parts may be heartbeats. Both latencies may be nil.
func (w *latencyWindow) markStreamedDelay(harmful, previous *Latency) {
	measured := harmful.Evidence().Delay()
	if measured.AtLeast || measured.Seconds == 0 {
		return
	}

	var sum streamedCounts
	for _, slot := range w.slots {
		sum.add(slot.kinds.streamed)
	}

	counts := make([]delay.StreamedCount, len(sum))
	for i, n := range sum {
		upperLimit := math.Exp2(bpf.RequestMinExp + float64(i)/(1<<bpf.RequestSchema))
		counts[i] = delay.StreamedCount{Seconds: upperLimit, Count: n}
	}

	tally, _ := w.addUp()
	if tally.MissesStreamedDelay(counts, previous.Evidence().IsStreamed()) {
		harmful.Requests.HiddenDelaySeconds = measured.Seconds
	}
}
