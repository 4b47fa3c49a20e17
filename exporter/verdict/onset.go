package verdict

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// newAfter is the time without throttling after which throttling counts as new. Regular bursts would otherwise be new forever.
const newAfter = 30 * time.Minute

// onset remembers when a container's throttling began.
type onset struct {
	hasSample       bool
	began, lastSeen time.Time // began is zero if the first sample was throttled already
}

// follow takes each sample, and reports whether the throttling is too new for its delay to be known.
func (o *onset) follow(isThrottled bool, now time.Time) bool {
	if isThrottled {
		if o.hasSample && now.Sub(o.lastSeen) > newAfter {
			o.began = now
		}
		o.lastSeen = now
	}
	o.hasSample = true

	return isThrottled && now.Sub(o.began) < sampler.DelayTakes
}
