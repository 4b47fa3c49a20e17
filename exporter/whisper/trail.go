package whisper

import (
	"slices"
	"time"
)

const (
	// minTrailSpan is the minimum time that a trail must cover before a share is computed from it.
	minTrailSpan = 10 * time.Second
	// maxTrailSpan is the length of the trail that is kept.
	maxTrailSpan = time.Minute
)

// trail holds a container's recent counters, oldest first. Most counters never change, so a run of
// equal samples is stored as its first and last sample.
type trail[T counters[T]] []point[T]

// counters is a set of cumulative counters. Its method "follows" reports whether the values can be
// a later sample of the container that the argument came from. Within one container, no counter
// decreases, appears or disappears.
type counters[T any] interface {
	comparable
	follows(last T) bool
}

type point[T any] struct {
	at    time.Time
	value T
}

// add appends a sample. If the counters were reset, as after a restart, the earlier samples are dropped.
func (t *trail[T]) add(now time.Time, value T) {
	points := *t
	if len(points) > 0 {
		last := points[len(points)-1].value
		wasReset := value != last && !value.follows(last)
		if wasReset {
			points = points[:0]
		}
	}

	points = points.withoutExpired(now)

	// To save memory, keep only the first and the last of consecutive equal samples.
	if n := len(points); n > 1 && points[n-2].value == value && points[n-1].value == value {
		points = points[:n-1]
	}

	points = append(points, point[T]{now, value})
	*t = points
}

// withoutExpired removes the samples that are older than maxTrailSpan, in place.
func (t trail[T]) withoutExpired(now time.Time) trail[T] {
	cutoff := now.Add(-maxTrailSpan)
	for len(t) > 0 && t[0].at.Before(cutoff) {
		// If equal samples lie on both sides of the cutoff, the counters had the same value at the cutoff.
		constantAcrossCutoff := len(t) > 1 && t[0].value == t[1].value && t[1].at.After(cutoff)
		if constantAcrossCutoff {
			t[0].at = cutoff
			break
		}
		t = slices.Delete(t, 0, 1)
	}

	return t
}

// firstAndLast returns the first and the last sample, and the time between them.
func (t trail[T]) firstAndLast() (first, last T, span time.Duration) {
	from := &t[0]
	to := &t[len(t)-1]
	return from.value, to.value, to.at.Sub(from.at)
}
