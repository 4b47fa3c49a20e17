package verdict

import (
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
)

// datagramTally sums the datagrams that a container's receive buffers have dropped.
type datagramTally struct {
	dropped, seconds float64
	hasGaps          bool
}

func (t *datagramTally) add(s *event.RecordedStep) {
	if s.DroppedDatagrams == nil || s.MayMissDatagrams {
		t.hasGaps = true
		return
	}

	t.dropped += float64(*s.DroppedDatagrams)
	t.seconds += s.Seconds
}

func (t *datagramTally) loss() loss {
	if t.seconds == 0 {
		return loss{hasGaps: true}
	}
	return loss{perSecond: t.dropped / t.seconds, hasGaps: t.hasGaps}
}

// loss is a rate of dropped datagrams. With gaps, the rate lacks some containers or some time.
type loss struct {
	perSecond float64
	hasGaps   bool
}

func (l loss) plus(other loss) loss {
	return loss{l.perSecond + other.perSecond, l.hasGaps || other.hasGaps}
}

func (l loss) worse(other loss) loss {
	return loss{max(l.perSecond, other.perSecond), l.hasGaps || other.hasGaps}
}

// rate returns nil if a gap could hide the whole loss.
func (l loss) rate() *float64 {
	if l.hasGaps && l.perSecond == 0 {
		return nil
	}
	return round(evidence.Measured(min(l.perSecond, harm.MaxDatagramsPerSecond)))
}
