package delay

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// throttledIn returns 80 ms of throttling in each of the numbered periods.
func throttledIn(numbers ...int) (in Intervals) {
	const length = 100 * time.Millisecond
	for _, n := range numbers {
		in.Add(trace.Period{Start: time.Duration(n) * length, Length: length, ThrottledFor: 80 * time.Millisecond}, 0)
	}
	return in
}

func TestQueueTime(t *testing.T) {
	for name, c := range map[string]struct {
		limits           []Intervals
		wantMilliseconds int64
	}{
		"no throttling":              {nil, 0},
		"consecutive periods add up": {[]Intervals{throttledIn(0, 1, 2, 3)}, 310},
		"a free period ends a queue": {[]Intervals{throttledIn(0, 1, 3, 4)}, 155},
		"two limits take turns":      {[]Intervals{throttledIn(0, 2), throttledIn(1, 3)}, 310},
		"overlaps count once":        {[]Intervals{throttledIn(0, 1), throttledIn(0, 1)}, 150},
	} {
		assert.Equal(t, c.wantMilliseconds, QueueTime(time.Second, c.limits...).Milliseconds(), name)
	}
}

func TestQueueCell(t *testing.T) {
	for seconds, want := range map[float64]string{0: "0ms", 0.0574: "~57ms", 0.332: "~330ms", 0.998: "~1.0s", 58: ">10s"} {
		assert.Equal(t, "queued "+want, QueueCell(seconds))
	}
}
