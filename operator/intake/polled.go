package intake

import (
	"context"
	"errors"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/prometheus"
)

// polledAlertTTL is how long an alert that was polled from Prometheus counts as firing. It is long
// enough to cover a restart of Prometheus, after which the alert may need several minutes to fire
// again.
const polledAlertTTL = 10 * time.Minute

// Polled stores the alerts that are firing in Prometheus and come from the user's own rules. It
// skips kernel-gossip's alerts, because the exporters report those problems directly.
func (in *Intake) Polled(ctx context.Context, firing []prometheus.Alert) error {
	now := in.opts.Now()
	var newKeys []any
	batch := batch{}
	for _, f := range firing {
		if !isExplainable(f.Labels) {
			continue
		}

		a := alert{Status: "firing", Labels: f.Labels, StartsAt: f.Since, expires: now.Add(polledAlertTTL), polled: true}
		s, err := a.toSignal(in.opts.HostNamespace, now)
		if err != nil {
			if !errors.Is(err, errUnwanted) {
				in.opts.Logger.DebugContext(ctx, "Ignored an alert in Prometheus", "err", err, "alert", f.Labels["alertname"])
			}
			continue
		}

		// Every poll returns the alert again. Store it again only when it is halfway to its expiry.
		key := [2]any{"polled", a.repeatKey(permission{})}
		if _, repeated := in.repeats.Get(key); repeated {
			continue
		}

		in.repeats.Add(key, nil, polledAlertTTL/2)
		newKeys = append(newKeys, key)
		in.trackFiring(firingAlert{subjectOf(s), key}, &a, nil)
		batch.add(s)
	}

	var signals []event.Signal
	var counts []int
	for _, m := range batch {
		signals = append(signals, m.Signal)
		counts = append(counts, m.alertCount)
	}

	results := in.storeAndCount(ctx, "prometheus", signals, counts)
	if results.count[event.ResultFailed] > 0 {
		for _, key := range newKeys {
			in.repeats.Remove(key) // Let the next poll try to store the alert again.
		}
		return results.retryableError(len(firing))
	}

	return nil
}
