package delay

import (
	"slices"

	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// This file describes requests that are too rare for a server. Their slowest 1% would be a single request.

// MinStatedSeconds is the shortest delay that is worth stating.
const MinStatedSeconds = 0.001

// TypicalDelay returns the median of the measured requests' throttled times in seconds, weighted by those times.
// Fast probes therefore don't lower the result, and one slow request among many doesn't raise it.
func (t *Tally) TypicalDelay() float64 {
	var total float64
	for _, g := range t.measured {
		total += g.ThrottledSeconds
	}

	var sum float64
	for _, g := range slices.Backward(t.measured[:]) {
		sum += g.ThrottledSeconds
		if sum > total/2 {
			return g.ThrottledSeconds / float64(g.Count)
		}
	}
	return 0
}

// LongestDelay returns the highest mean throttled time of requests with similar durations, in seconds.
func (t *Tally) LongestDelay() (seconds float64) {
	for _, g := range t.measured {
		if g.Count > 0 {
			seconds = max(seconds, g.ThrottledSeconds/float64(g.Count))
		}
	}
	return seconds
}

// CountSevere counts the requests whose throttled time matters at any rate. r may be nil. Set active if the harm was
// already reported.
func CountSevere(r *event.RecordedRequests, active bool) (n uint64) {
	for _, g := range ptr.Deref(r, event.RecordedRequests{}).Measured {
		if g.ThrottledSeconds > float64(g.Count)*hysteresisFactor(active)*SevereSeconds {
			n += g.Count
		}
	}
	return n
}

// SevereRequests is like Summarize, but has the slowest measured requests however many others were skipped.
// At least one request must have been measured.
func (t *Tally) SevereRequests() *event.Requests {
	duration, throttled := t.averageSlowest()

	r := t.Summarize()
	r.SlowestSeconds = &duration
	r.SlowestThrottledSeconds = &throttled

	return r
}
