package cli

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"
)

// This file keeps one cause from filling the log with a line for each object that it affects.

const (
	// interval is the time after which a lasting failure is logged again.
	interval    = 5 * time.Minute
	maxFailures = 1000
)

// LogOncePerCause returns a logger that lowers repeated failures to the debug level. A failure is a warning or an error
// with an attribute of the type error. A failure is repeated if its message and its innermost error are the same.
// If log is nil, the result is nil.
func LogOncePerCause(log *slog.Logger) *slog.Logger {
	if log == nil {
		return nil
	}
	return slog.New(handler{log.Handler(), &history{loggedAt: map[failure]time.Time{}}})
}

type handler struct {
	slog.Handler
	history *history
}

func (h handler) Handle(ctx context.Context, r slog.Record) error {
	cause := findCause(r)
	isFailure := r.Level >= slog.LevelWarn && cause != ""
	if isFailure && !h.history.admit(failure{r.Message, cause}, r.Time) {
		r.Level = slog.LevelDebug
	}

	if !h.Enabled(ctx, r.Level) {
		return nil
	}
	return h.Handler.Handle(ctx, r)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.history}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.history}
}

// findCause returns the text of a record's innermost error, or "" if the record has no error.
func findCause(r slog.Record) string {
	for attr := range r.Attrs {
		if err, ok := attr.Value.Any().(error); ok {
			for errors.Unwrap(err) != nil {
				err = errors.Unwrap(err)
			}
			return err.Error()
		}
	}
	return ""
}

type failure struct{ message, cause string }

type history struct {
	mu       sync.Mutex
	loggedAt map[failure]time.Time
}

// admit reports whether a failure is due to be logged, and remembers the time if it is.
func (h *history) admit(f failure, now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()

	if last, ok := h.loggedAt[f]; ok && now.Sub(last) < interval {
		return false
	}

	if len(h.loggedAt) >= maxFailures {
		clear(h.loggedAt)
	}
	h.loggedAt[f] = now
	return true
}
