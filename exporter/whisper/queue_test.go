package whisper

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func throttledEvent(pod string, percent float64) event.CPUThrottle {
	return event.CPUThrottle{
		Head: event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: pod, ContainerName: "app", Timestamp: time.Now().UTC()},
		CPU:  event.CPU{ThrottlePercentage: percent},
	}
}

// held lists the queue's content as pod=percentage.
func held(q *queue) (out []string) {
	for _, it := range q.items {
		out = append(out, fmt.Sprintf("%s=%g", it.subject.Pod, it.event.(event.CPUThrottle).ThrottlePercentage))
	}
	return out
}

func TestQueue(t *testing.T) {
	now := time.Unix(1795132800, 0)
	q := newQueue(3)

	superseded, overflowed := q.put([]event.Event{throttledEvent("a", 1), throttledEvent("b", 2), throttledEvent("a", 3)})
	assert.Equal(t, []int{1, 0}, []int{superseded, overflowed})
	assert.Equal(t, []string{"a=3", "b=2"}, held(q), "a newer event replaces the older event at its position")

	taken, _ := q.takeDue(now, 1)
	assert.Equal(t, "a", taken[0].subject.Pod)
	_, overflowed = q.put([]event.Event{throttledEvent("a", 4), throttledEvent("c", 5), throttledEvent("d", 6)})
	assert.Equal(t, 1, overflowed)
	assert.Equal(t, []string{"a=4", "c=5", "d=6"}, held(q), "the oldest event is dropped")

	superseded, overflowed = q.putBack(taken)
	assert.Equal(t, []int{1, 0}, []int{superseded, overflowed}, "a newer event for pod a supersedes the returned event")
	assert.Equal(t, []string{"a=4", "c=5", "d=6"}, held(q))

	taken, _ = q.takeDue(now, 2)
	superseded, overflowed = q.putBack(taken)
	assert.Equal(t, []int{0, 0}, []int{superseded, overflowed})
	assert.Equal(t, []string{"a=4", "c=5", "d=6"}, held(q), "returned events keep their order")

	taken, _ = q.takeDue(now, 1)
	q.put([]event.Event{throttledEvent("e", 7)})
	_, overflowed = q.putBack(taken)
	assert.Equal(t, 1, overflowed, "the queue never outgrows its capacity")

	assert.Equal(t, 3, q.drain())
	assert.Zero(t, q.len())
	taken, next := q.takeDue(now, 5)
	assert.Empty(t, taken)
	assert.True(t, next.IsZero())
}
