package why

import (
	"fmt"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// addRequests adds the requests of the answer's steps, if they were traced.
// If their latency is known, it also appends the latency to the summary.
func (a *Answer) addRequests() {
	var tally delay.Tally
	for i := range a.Steps {
		tally.Add(a.Steps[i].Requests)
	}

	a.Requests = tally.Requests()
	if a.Requests != nil && a.Requests.SlowestSeconds != nil {
		a.Summary += " " + describeRequests(a.Requests)
	}
}

func describeRequests(r *event.Requests) string {
	received := fmt.Sprintf("The container served %.1f requests per second", r.PerSecond)
	// Format returns "" for less than 1 ms, and for nil.
	took := delay.Format(r.SlowestSeconds)
	throttled := delay.Format(r.SlowestThrottledSeconds)

	switch {
	case took == "":
		return received + ", and the slowest 1% took less than 1 ms."
	case throttled == "":
		return fmt.Sprintf("%s, and the slowest 1%% took %s.", received, took)
	}
	return fmt.Sprintf("%s. The slowest 1%% took %s, of which the CPU limit caused %s.", received, took, throttled)
}
