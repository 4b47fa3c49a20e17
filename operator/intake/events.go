package intake

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// newEventHandler returns the handler for a single event or an array of events. It validates all events
// before it stores any.
func (in *Intake) newEventHandler(source event.Source) bodyHandler {
	return func(ctx context.Context, endpoint string, ahead time.Duration, body []byte) (string, error) {
		signals, err := event.Decode(body, source, in.opts.Now(), ahead)
		if err != nil {
			in.metrics.events.WithLabelValues(endpoint, event.ResultInvalid).Inc()
			return "", err
		}

		results := in.storeAndCount(ctx, endpoint, signals, nil)
		if refusal := results.refusal(len(signals)); refusal != nil {
			return "", refusal
		}

		if len(signals) == 1 {
			s := signals[0]
			return fmt.Sprintf("%s of %s/%s is stored", s.Type, s.Namespace, s.PodName), nil
		}

		return fmt.Sprintf("%d events are stored", len(signals)), nil
	}
}

// refusal returns nil if all events were stored.
func (t tally) refusal(total int) *Refusal {
	switch {
	case t.count[event.ResultFailed] > 0:
		return t.retryableError(total)
	case t.count[event.ResultInvalid] > 0:
		status := http.StatusUnprocessableEntity
		if errors.Is(t.firstErr[event.ResultInvalid], event.ErrForbidden) {
			status = http.StatusForbidden
		}
		return &Refusal{
			Status: status,
			Reason: "unstorable",
			Err:    fmt.Errorf("%d of %d can't be stored: %w", t.count[event.ResultInvalid], total, t.firstErr[event.ResultInvalid]),
		}
	case t.count[event.ResultCapped] > 0:
		return &Refusal{
			Status: http.StatusTooManyRequests,
			Reason: "capped",
			Err:    fmt.Errorf("%d of %d were rejected: %w", t.count[event.ResultCapped], total, t.firstErr[event.ResultCapped]),
		}
	}

	return nil
}
