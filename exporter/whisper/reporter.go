package whisper

import (
	"context"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// Update takes the results of an Engine for the sample of the given time, and never blocks. Lasting problems go into
// the node's next report, and all other events into the queue.
func (s *Sender) Update(at time.Time, events []event.Event, unknown []string) {
	change := s.state.Update(at, events, unknown)
	s.countDisplaced(change.superseded, change.overflowed)
	s.Enqueue(change.OneOff...)

	if change.IsDue {
		select {
		case s.stateChanged <- struct{}{}:
		default:
		}
	}
}

// keepReporting sends the node's state after each change, and periodically. When ctx ends, it sends what the operator
// lacks, until flushCtx ends too.
func (s *Sender) keepReporting(ctx, flushCtx context.Context) {
	retries := backoff{log: s.log}

	for ctx.Err() == nil {
		if wait := s.sendReports(flushCtx, &retries); wait > 0 {
			s.waitBeforeRetry(ctx, flushCtx, wait)
			continue
		}

		select {
		case <-ctx.Done():
		case <-s.stateChanged:
		case <-time.After(event.ReportInterval):
		}
	}

	for s.state.countPending() > 0 && flushCtx.Err() == nil {
		wait := s.sendReports(flushCtx, &retries)
		if wait == 0 {
			return
		}
		s.waitBeforeRetry(ctx, flushCtx, wait)
	}
}

// sendReports returns how long to wait before a retry, or 0 if no retry would help.
func (s *Sender) sendReports(ctx context.Context, retries *backoff) (wait time.Duration) {
	var failure *sendError
	for _, report := range s.state.Reports(s.cfg.Batch) {
		if err := s.sendReport(ctx, report); err != nil && err.retryRequest {
			failure = err
		}
	}

	if failure != nil {
		return retries.fail(failure)
	}
	retries.succeed()
	return 0
}

func (s *Sender) sendReport(ctx context.Context, report Report) *sendError {
	err := s.post(ctx, report.Body)
	switch {
	case err == nil:
		s.countDelivered(s.state.Acknowledge(report, nil))
	case err.pending != nil: // The operator has stored the other events.
		s.countDelivered(s.state.Acknowledge(report, err.pending))
	}

	if err != nil && !err.retryRequest {
		s.rejectionLog.Do(func() {
			s.log.Warn("The operator rejected events of a report; the next report repeats them", "status", err.status, "field", err.field, "response", err.message)
		})
	}
	return err
}
