package intake

import (
	"context"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

const (
	maxPartial = 10_000
	// retryWindow is how long Alertmanager retries a notification. The value is Alertmanager's default
	// group_interval.
	retryWindow = 5 * time.Minute
)

// storedAlert identifies the signal of an alert across retries.
type storedAlert struct {
	subjectKey
	reporter     string
	begins, ends int64
	resolved     bool
}

func storedAs(s event.Signal) storedAlert {
	return storedAlert{subjectOf(s), s.Reporter, s.Timestamp.UnixMilli(), s.EndsAt.UnixMilli(), s.Resolved}
}

// storeRest stores a notification's alerts, except for those that an earlier attempt already
// stored. A sender always retries the whole notification. If every attempt started over, a
// notification that takes longer than the timeout would never complete.
func (in *Intake) storeRest(ctx context.Context, endpoint string, alerts batch, workloads []workload.Report) tally {
	var signals []event.Signal
	var counts []int
	storedEarlier := 0
	for _, m := range alerts {
		if _, stored := in.partial.Get(storedAs(m.Signal)); stored {
			storedEarlier += m.alerts
		} else {
			signals = append(signals, m.Signal)
			counts = append(counts, m.alerts)
		}
	}

	results := in.storeAndCount(ctx, endpoint, signals, counts, workloads...)
	results.count[event.ResultStored] += storedEarlier
	if results.count[event.ResultFailed] == 0 {
		for _, m := range alerts {
			in.partial.Remove(storedAs(m.Signal))
		}
		return results
	}

	// The sender will retry, so remember what the retry can skip.
	for i, err := range results.signalErrs {
		if err == nil {
			in.partial.Add(storedAs(signals[i]), nil, retryWindow)
		}
	}

	return results
}
