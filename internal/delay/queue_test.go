package delay

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// drawPeriods returns one period for each character. A "T" uses its quota and is throttled for 80 ms. A digit is the
// used quota in tenths.
func drawPeriods(periods string) (all []trace.Period) {
	const length, quota = 100 * time.Millisecond, 20 * time.Millisecond
	for i, c := range periods {
		p := trace.Period{Start: time.Duration(i) * length, Length: length, Quota: quota, Used: quota, ThrottledFor: length - quota}
		if c != 'T' {
			p.Used = quota * time.Duration(c-'0') / 10
			p.ThrottledFor = 0
		}
		all = append(all, p)
	}
	return all
}

func drawn(periods string) (u Usage, in Intervals) {
	for _, p := range drawPeriods(periods) {
		u.Add(p, time.Minute)
		in.Add(p, 0)
	}
	return u, in
}

func judge(t Throttling) Queue {
	var h QueueHistory
	h.Add(t, true)
	return h.Typical()
}

func queueSeconds(window time.Duration, u Usage, limits ...Intervals) float64 {
	return *judge(Throttling{Window: window, Usage: u, Limits: limits}).Seconds
}

func TestSaturation(t *testing.T) {
	times := strings.Repeat
	for name, c := range map[string]struct {
		periods string
		idle    time.Duration
		want    bool
	}{
		"a run that does not end":        {times("0", 290) + times("T", 310), 0, true},
		"hardly any room":                {times(times("T", 19)+"9", 30), 0, true},
		"since the limit was changed":    {times("T", 100), 0, true},
		"a container that has caught up": {times("T", 500) + times("0", 100), 0, false},
		"a container that sleeps":        {times("T", 600), time.Second, false},
	} {
		u, in := drawn(c.periods)
		window := time.Duration(len(c.periods)) * 100 * time.Millisecond
		q := judge(Throttling{Window: window, Usage: u.WithIdleTime(c.idle), Limits: []Intervals{in}})

		assert.Equal(t, c.want, q.Saturated, name)
		assert.Equal(t, c.want, q.Seconds == nil, name)
	}
}

// batches draws 20 minutes of a worker that pauses after each batch. The batches' lengths vary by up to 10%.
func batches(busySeconds, pauseSeconds int) (periods string) {
	random := rand.New(rand.NewPCG(1, 1))
	for len(periods) < 12000 {
		periods += strings.Repeat("T", 9*busySeconds+random.IntN(2*busySeconds)) + strings.Repeat("0", 10*pauseSeconds)
	}
	return periods
}

func TestSteadyBatchesGetOneAnswer(t *testing.T) {
	for _, busySeconds := range []int{2, 8, 20, 30, 33, 45, 90} {
		for _, pauseSeconds := range []int{2, 10, 20} {
			const settlingSteps = 60
			steps := replay(drawPeriods(batches(busySeconds, pauseSeconds)))[settlingSteps:]

			for _, q := range steps {
				require.Equal(t, steps[0].Saturated, q.Saturated, "%d s of work, %d s of pause", busySeconds, pauseSeconds)
				if !q.Saturated {
					require.InEpsilon(t, *steps[0].Seconds, *q.Seconds, 0.35, "%d s of work, %d s of pause", busySeconds, pauseSeconds)
				}
			}
		}
	}
}

func TestTheBeginningOfALongBatchIsNoQueueTime(t *testing.T) {
	const firstBatch = 5
	for _, q := range replay(drawPeriods(batches(50, 70)))[firstBatch:] {
		require.True(t, q.Saturated || *q.Seconds == 0)
	}
}

func TestAQueueIsFoundAfterSaturatedBatches(t *testing.T) {
	for name, load := range map[string]string{
		"a busy consumer":  strings.Repeat("TTTTTT5555", 120),
		"rare long bursts": strings.Repeat(strings.Repeat("5", 420)+strings.Repeat("T", 180), 4),
	} {
		alone := replay(drawPeriods(load))
		steps := replay(drawPeriods(batches(45, 10) + load))

		last := steps[len(steps)-1]
		require.False(t, last.Saturated, name)
		assert.InEpsilon(t, *alone[len(alone)-1].Seconds, *last.Seconds, 0.1, name)
	}
}

func TestQueueTime(t *testing.T) {
	times := strings.Repeat
	for name, c := range map[string]struct {
		periods string
		want    time.Duration
	}{
		"no throttling":                     {"555555", 0},
		"one interval":                      {"000T000000", 70 * time.Millisecond},
		"a burst in an idle container":      {"000TTTT000", 310 * time.Millisecond},
		"less room means a smaller backlog": {"555TTTT555", 207 * time.Millisecond},
		"at least one interval":             {"999TTTT999", 97 * time.Millisecond},
		"a free period ends a run":          {"999TT9TT99", 84 * time.Millisecond},
		"a long run just above the limit":   {times("8", 250) + times("T", 100) + times("8", 250), 1102 * time.Millisecond},
		"a run that has only begun":         {times("5", 580) + times("T", 20), 467 * time.Millisecond},
	} {
		u, in := drawn(c.periods)
		window := time.Duration(len(c.periods)) * 100 * time.Millisecond
		assert.InDelta(t, c.want.Seconds(), queueSeconds(window, u, in), 0.001, name)
	}
}

func TestOnlyAShortPauseOfAPooledClientContinuesARun(t *testing.T) {
	calm := strings.Repeat("5", 50)
	long := strings.Repeat("T", 20)
	for periods, continues := range map[string]bool{
		long + "4" + long:                     true,
		long + strings.Repeat("4", 11) + long: false,
		"TT44TT":                              false,
	} {
		u, in := drawn(calm + periods + calm)
		pooled := judge(Throttling{Window: time.Minute, Usage: u, Limits: []Intervals{in}, Pooled: true})
		assert.Equal(t, continues, *pooled.Seconds > queueSeconds(time.Minute, u, in), periods)
	}
}

func TestHasPooledClients(t *testing.T) {
	assert.True(t, HasPooledClients(0.025, 0.49), "Redis with eight connections")
	assert.False(t, HasPooledClients(0.26, 0.2), "independent clients")
}

func TestQueueTimeOfTwoLimits(t *testing.T) {
	u, both := drawn("555TTTT555")
	_, even := drawn("0000T0T000")
	_, odd := drawn("000T0T0000")

	want := queueSeconds(time.Second, u, both)
	assert.Equal(t, want, queueSeconds(time.Second, u, even, odd), "the limits take turns")
	assert.Equal(t, want, queueSeconds(time.Second, u, both, both), "overlaps count once")
}

func TestAPodsIntervalsDoNotLengthenARun(t *testing.T) {
	const length, phase = 100 * time.Millisecond, 15 * time.Millisecond
	u, container := drawn(strings.Repeat("8", 50) + strings.Repeat("T", 100) + strings.Repeat("8", 50))

	var pod Intervals
	for i := range time.Duration(99) {
		pod.Add(trace.Period{Start: (50+i)*length + phase, Length: length, ThrottledFor: time.Millisecond}, 0)
	}
	assert.InEpsilon(t, queueSeconds(time.Minute, u, container), queueSeconds(time.Minute, u, container, pod), 0.05)
}

func TestUsageKeepsOnlyTheWindowAndItsEdge(t *testing.T) {
	u, _ := drawn(strings.Repeat("5", 2000))
	assert.Len(t, u, 750)
}

func TestMissesQueue(t *testing.T) {
	assert.True(t, MissesQueue(new(0.06), Queue{Seconds: new(2.5)}))
	assert.True(t, MissesQueue(new(4.7), Queue{Saturated: true}))
	assert.False(t, MissesQueue(new(0.9), Queue{Seconds: new(1.4)}), "the estimate is not that exact")
	assert.False(t, MissesQueue(new(0.001), Queue{Seconds: new(0.02)}), "the queue is too short to matter")
	assert.False(t, MissesQueue(nil, Queue{Seconds: new(2.5)}))
	assert.False(t, MissesQueue(new(0.06), Queue{}))
}

func TestRecordedQueue(t *testing.T) {
	resized := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	before := resized.Add(-time.Second)
	after := resized.Add(time.Minute)
	now := resized.Add(time.Hour)
	c := &event.ContainerRecord{
		QueueSeconds: new(2.5), QueueMeasuredAt: now, SaturatedAt: after,
		Earlier: []event.RecordedLimits{{Until: resized, SaturatedAt: before}},
	}

	assert.Equal(t, QueueRecord{Queue{Saturated: true}, resized, before}, RecordedQueue(c, before))
	assert.Equal(t, QueueRecord{Queue{Seconds: new(2.5)}, now, after}, RecordedQueue(c, resized))
}

func TestQueueCell(t *testing.T) {
	for seconds, want := range map[float64]string{0: "0ms", 0.0574: "~60ms", 0.097: "~100ms", 0.332: "~300ms", 0.96: "~1s", 2.5: "~3s", 12: ">10s"} {
		assert.Equal(t, "queued "+want, QueueCell(seconds))
	}
	assert.Equal(t, "saturated", QueueCell(SaturatedSeconds+1))
}
