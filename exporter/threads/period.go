package threads

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
)

// Period holds the samples of a quota's latest period, until it is known whether that period was
// throttled. A pod's quota has samples from several containers.
type Period struct {
	number          uint32
	throttledBefore uint32
	samples         []pendingSample
}

type pendingSample struct {
	history *History
	tally   *tally
	cpu     time.Duration
}

// Add adds the quota's next sample to the history of the sample's container. The sample's field
// Entered must be 0 unless the thread belongs to a command from outside.
func (p *Period) Add(h *History, s *bpf.ThreadSample, at time.Time) {
	if s.Periods != p.number {
		p.beginNext(s)
	}
	p.samples = append(p.samples, pendingSample{h, h.addSample(s, at), s.CPU})
}

// beginNext closes the current period, and begins the period of the given sample. If the kernel's
// nr_throttled has grown in between, the closed period was throttled. No skipped period can be the cause,
// because a period that uses its whole quota always has a sample.
func (p *Period) beginNext(first *bpf.ThreadSample) {
	if first.ThrottledPeriods != p.throttledBefore {
		for _, s := range p.samples {
			s.history.countThrottled(s.tally, s.cpu)
		}
	}

	p.number = first.Periods
	p.throttledBefore = first.ThrottledPeriods
	p.samples = p.samples[:0]
}
