package whisper

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// throttledPercentBefore returns the throttled share of the last seconds before a container ended, or nil if it was
// not measured. It is a share of the whole window, so that a crash right after a busy start has a low value.
func (all steps) throttledPercentBefore(ended time.Time, cpuPeriod time.Duration) *float64 {
	from := ended.Add(-limit.ExitWindow)
	last := all.between(from, ended)
	if last.throttledPercent() == nil {
		return nil
	}

	var percent float64
	for i, s := range last {
		secondsBeforeWindow := max(0, from.Sub(s.Start).Seconds())
		shareOfWindow := (s.Seconds - secondsBeforeWindow) / limit.ExitWindow.Seconds()
		percent += shareOfWindow * ptr.Deref(last[i:i+1].throttledPercentAt(cpuPeriod), 0)
	}

	return new(min(percent, 100))
}
