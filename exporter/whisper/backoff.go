package whisper

import (
	"log/slog"
	"math/rand/v2"
	"time"
)

// backoff spaces the retries of one kind of request.
type backoff struct {
	log      *slog.Logger
	failures int // in a row
	loggedAt time.Time
}

// fail returns how long to wait after a failed request.
func (b *backoff) fail(err *sendError) time.Duration {
	b.failures++
	if time.Since(b.loggedAt) >= errorLogInterval {
		b.loggedAt = time.Now()
		b.log.Warn("Failed to send events to the operator; they stay queued and will be retried", "err", err)
	}

	// Wait a random time between half the backoff and the full backoff. A retry is then never
	// immediate, and nodes do not retry in lockstep.
	const maxDoublings = 16 // keeps the shift from overflowing
	longest := min(minBackoff<<min(b.failures-1, maxDoublings), maxBackoff)
	jittered := longest/2 + rand.N(longest/2+1)

	return max(jittered, min(err.retryAfter, maxRetryAfter))
}

func (b *backoff) succeed() {
	if b.failures > 0 {
		b.log.Info("The operator accepts events again", "failures", b.failures)
	}

	b.failures = 0
	b.loggedAt = time.Time{}
}
