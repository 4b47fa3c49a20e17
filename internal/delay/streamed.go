package delay

import "math"

// A request is measured until its response begins. This file decides whether the throttling of the later parts makes
// that measurement a lower bound.

const (
	// hiddenShare is how much the later parts must add to the measured delay. If a server only writes its headers
	// separately, the throttling that hits the body rarely adds to a request that is among the slowest.
	hiddenShare = 0.25
	// minStreamedResponses keeps a single download or subscription from deciding.
	minStreamedResponses = 3
)

// StreamedCount counts the responses whose throttled time exceeded a number of seconds only after their first part.
type StreamedCount struct {
	Seconds float64
	Count   uint64
}

// MissesStreamedDelay reports whether the later parts of responses add clearly to the delay of the slowest 1% of
// requests. The counts must be sorted by their seconds. Set wasMissed if the previous result was true.
func (t *Tally) MissesStreamedDelay(counts []StreamedCount, wasMissed bool) bool {
	measuredSeconds := t.SlowestDelay()
	slowestCount := float64(t.countMeasured()) / slowest

	var addedSeconds float64
	var responses uint64
	from := measuredSeconds
	for _, c := range counts {
		if c.Seconds > from {
			shareOfSlowest := math.Min(1, float64(c.Count)/slowestCount)
			addedSeconds += shareOfSlowest * (c.Seconds - from)
			responses = max(responses, c.Count)
			from = c.Seconds
		}
	}

	return responses >= minStreamedResponses && addedSeconds > hysteresisFactor(wasMissed)*hiddenShare*measuredSeconds
}
