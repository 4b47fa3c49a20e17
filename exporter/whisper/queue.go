package whisper

import (
	"slices"
	"sync"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// queue holds events in order of arrival, and never blocks. It keeps at most one event per
// container and type, because a newer event makes the older event obsolete.
type queue struct {
	capacity int
	wake     chan struct{} // holds a token if there may be new items to take

	mu    sync.Mutex
	items []*item
}

// subject identifies an event's container and type. A newer event with the same subject replaces
// the older one.
type subject struct {
	event.Subject
	Type, PodUID string
}

type item struct {
	subject   subject
	event     event.Event
	notBefore time.Time
}

func newQueue(capacity int) *queue { return &queue{capacity: capacity, wake: make(chan struct{}, 1)} }

// subjectOf returns the key under which a newer event replaces a queued event.
func subjectOf(e event.Event) subject {
	h := e.About()
	return subject{h.Subject(), h.Type, h.PodUID}
}

// indexOf returns the index of the event with that subject, or -1.
func (q *queue) indexOf(target subject) int {
	return slices.IndexFunc(q.items, func(it *item) bool { return it.subject == target })
}

// put adds events. It returns how many older events were superseded, and how many were dropped
// because the queue was full. A full queue drops its oldest events.
func (q *queue) put(events []event.Event) (superseded, overflowed int) {
	q.mu.Lock()
	for _, e := range events {
		it := &item{subject: subjectOf(e), event: e}
		if i := q.indexOf(it.subject); i >= 0 {
			q.items[i] = it
			superseded++
			continue
		}

		if len(q.items) >= q.capacity {
			q.items = slices.Delete(q.items, 0, 1)
			overflowed++
		}

		q.items = append(q.items, it)
	}
	q.mu.Unlock()

	select {
	case q.wake <- struct{}{}:
	default:
	}

	return superseded, overflowed
}

// putBack returns undelivered items to the front of the queue, in their original order. An item is
// dropped as superseded if a newer event with the same subject has arrived.
func (q *queue) putBack(items []*item) (superseded, overflowed int) {
	q.mu.Lock()
	defer q.mu.Unlock()

	for _, it := range slices.Backward(items) {
		switch {
		case q.indexOf(it.subject) >= 0:
			superseded++
		case len(q.items) >= q.capacity:
			overflowed++
		default:
			q.items = slices.Insert(q.items, 0, it)
		}
	}

	return superseded, overflowed
}

// takeDue removes and returns the first maxItems items that are not postponed. nextDue is when the earliest
// postponed item is due, or zero if no item is postponed.
func (q *queue) takeDue(now time.Time, maxItems int) (taken []*item, nextDue time.Time) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.items = slices.DeleteFunc(q.items, func(it *item) bool {
		if it.notBefore.After(now) {
			if nextDue.IsZero() || it.notBefore.Before(nextDue) {
				nextDue = it.notBefore
			}
			return false
		}

		if len(taken) == maxItems {
			return false
		}

		taken = append(taken, it)
		return true
	})

	return taken, nextDue
}

// drain empties the queue and returns the number of removed items.
func (q *queue) drain() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := len(q.items)
	q.items = nil
	return n
}

func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.items)
}
