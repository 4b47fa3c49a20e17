package whisper

import (
	"slices"
	"time"
)

const (
	// minTrail is the minimum time that a trail must cover before a share is computed from it.
	minTrail = 10 * time.Second
	// maxTrail is the length of the trail that is kept.
	maxTrail = time.Minute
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

// add appends a sample. If the sample belongs to another container of the same name, the earlier
// samples are dropped.
func (t *trail[T]) add(now time.Time, value T) {
	points := *t
	if n := len(points); n > 0 && value != points[n-1].value && !value.follows(points[n-1].value) {
		points = points[:0]
	}

	// Drop expired samples. A run of equal samples that reaches into the trail is only shortened.
	for len(points) > 0 && now.Sub(points[0].at) > maxTrail {
		if len(points) > 1 && points[0].value == points[1].value && now.Sub(points[1].at) < maxTrail {
			points[0].at = now.Add(-maxTrail)
			break
		}
		points = slices.Delete(points, 0, 1)
	}

	// Of several equal samples, only the first and the last are kept.
	if n := len(points); n > 1 && points[n-2].value == value && points[n-1].value == value {
		points = points[:n-1]
	}

	points = append(points, point[T]{now, value})
	*t = points
}

// firstAndLast returns the first and the last sample, and the time between them.
func (t trail[T]) firstAndLast() (first, last T, span time.Duration) {
	from := &t[0]
	to := &t[len(t)-1]
	return from.value, to.value, to.at.Sub(from.at)
}
