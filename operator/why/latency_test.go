package why

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

func TestAnswerIncludesTheRequests(t *testing.T) {
	const cause = "web-0 was throttled: its CPU limit throttled it for 131 ms of each second."
	for skipped, want := range map[uint64]string{
		0:  cause + " The container served 50.0 requests per second. The slowest 1% took 220 ms until their response began, of which the CPU limit caused 195 ms.",
		50: cause,
	} {
		r := recorded("web-0", 200, during(func(s *event.RecordedStep) {
			s.ThrottledPeriods = new(uint64(4))
			s.ThrottledSeconds = new(0.131)
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Skipped: skipped, Measured: []event.RequestGroup{
				{Count: 49, Seconds: 0.1},
				{Count: 1, Seconds: 0.22, ThrottledSeconds: 0.195},
			}}
		}))
		assert.Equal(t, want, Explain(r, nil, asked(), everywhere).Summary)
	}
}

func TestASlowRouteHidesNoDelay(t *testing.T) {
	for isHarmed, want := range map[bool]string{
		true:  "the slowest 1% took 3.0 s. The most affected 1% of requests lost at least 400 ms to the CPU limit.",
		false: "The time went elsewhere",
	} {
		r := recorded("web-0", 200, during(func(s *event.RecordedStep) {
			s.ThrottledPeriods = new(uint64(4))
			s.ThrottledSeconds = new(0.131)
			s.RequestsHarmed = isHarmed
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Measured: []event.RequestGroup{
				{Count: 47, Seconds: 0.1},
				{Count: 1, Seconds: 0.45, ThrottledSeconds: 0.4},
				{Count: 2, Seconds: 6},
			}}
		}))
		assert.Contains(t, Explain(r, nil, asked(), everywhere).Summary, want)
	}
}

// One request in ten seconds takes 676 ms. The cases change the second in which that request ends.
func TestDelaysAreWeighedAgainstTheLatency(t *testing.T) {
	for name, c := range map[string]struct {
		change    func(*event.RecordedStep)
		elsewhere bool
	}{
		"a slow backend":                {func(*event.RecordedStep) {}, true},
		"throttling beside the request": {func(s *event.RecordedStep) { s.ThrottledPeriods = new(uint64(10)) }, true},
		"a throttled request":           {func(s *event.RecordedStep) { s.Requests.Measured[1].ThrottledSeconds = 0.5 }, false},
		"one long wait for a CPU":       {func(s *event.RecordedStep) { s.RunqueueWaitSeconds = new(0.4) }, false},
		"one long wait for a disk":      {func(s *event.RecordedStep) { s.IOStallSeconds = new(0.4) }, false},
		"an OOM kill":                   {func(s *event.RecordedStep) { s.OOMKills = new(uint64(1)) }, false},
		"no slow request":               {func(s *event.RecordedStep) { s.Requests.Measured[1].Seconds = 0.045 }, false},
	} {
		r := recorded("web-0", 200, func(second int, s *event.RecordedStep) {
			s.CPUSeconds = new(0.005)
			s.RunqueueWaitSeconds = new(0.005)
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Measured: []event.RequestGroup{{Count: 6, Seconds: 0.06}}}
			if second%10 == 5 {
				s.Requests.Measured = append(s.Requests.Measured, event.RequestGroup{Count: 1, Seconds: 0.676})
				c.change(s)
			}
		})

		a := Explain(r, nil, asked(), everywhere)
		assert.Equal(t, c.elsewhere, strings.HasPrefix(a.Summary, "The time went elsewhere"), "%s: %s", name, a.Summary)
	}
}

// The values are from a frontend on a busy node, whose backend was throttled.
func TestMergedSecondsAreNoSingleStall(t *testing.T) {
	step := event.RecordedStep{Seconds: 10, RunqueueWaitSeconds: new(0.214)}
	step.Requests = &event.RecordedRequests{Measured: []event.RequestGroup{{Count: 9, Seconds: 3.028}}}
	a := Answer{Steps: []event.RecordedStep{step, step}, Requests: &event.Requests{SlowestSeconds: new(0.669)}}

	assert.True(t, a.delaysExplainLittle())
}

// Only eight requests can be in this server at once, and the others wait in its client's pool.
func TestRequestsThatMissTheQueueAreNotTheLatency(t *testing.T) {
	for name, c := range map[string]struct {
		queueSeconds, requestThrottledSeconds float64
		throttledPeriods                      uint64
		missesQueue                           bool
	}{
		"a pool":                           {2.5, 0.06, 9, true},
		"a pool, and unthrottled requests": {2.5, 0, 9, true},
		"a short queue":                    {0.08, 0.06, 9, false},
		"a queue at another time":          {2.5, 0, 0, false},
	} {
		r := recorded("cache-0", 200, during(func(s *event.RecordedStep) {
			s.ThrottledPeriods = &c.throttledPeriods
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Measured: []event.RequestGroup{
				{Count: 49, Seconds: 0.1},
				{Count: 1, Seconds: 0.06, ThrottledSeconds: c.requestThrottledSeconds},
			}}
		}))
		r.Containers[0].QueueSeconds = &c.queueSeconds

		summary := Explain(r, nil, asked(), everywhere).Summary
		assert.Equal(t, c.missesQueue, strings.Contains(summary, "took 60 ms in the server"), "%s: %s", name, summary)
		assert.Equal(t, c.missesQueue, strings.Contains(summary, delay.DescribeMissedQueue(delay.Queue{Seconds: &c.queueSeconds})), "%s: %s", name, summary)
	}
}

func TestALaterQueueTimeSaysNothingAboutAnIncident(t *testing.T) {
	for _, queueSeconds := range []float64{0, 20} {
		r := recorded("cache-0", 200, during(func(s *event.RecordedStep) {
			s.ThrottledPeriods = new(uint64(9))
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Measured: []event.RequestGroup{
				{Count: 49, Seconds: 0.1},
				{Count: 1, Seconds: 0.06, ThrottledSeconds: 0.06},
			}}
		}))
		r.Containers[0].QueueSeconds = &queueSeconds
		r.Containers[0].QueueMeasuredAt = at(900)

		summary := Explain(r, nil, asked(), everywhere).Summary
		assert.Contains(t, summary, "took 60 ms in the server")
		assert.True(t, strings.HasSuffix(summary, delay.PoolCaveat+"."), summary)
	}
}

func TestSaturationIsStatedOnlyForItsOwnTime(t *testing.T) {
	span := asked()
	for saturatedAt, want := range map[time.Time]string{
		span.Start.Add(-time.Minute): "caused 60 ms.",
		span.End:                     "The container was saturated at that time, so a backlog may have grown.",
		span.End.Add(time.Minute):    delay.PoolCaveat + ".",
	} {
		r := recorded("cache-0", 200, during(func(s *event.RecordedStep) {
			s.ThrottledPeriods = new(uint64(9))
			s.Requests = &event.RecordedRequests{TracedSeconds: 1, Measured: []event.RequestGroup{{Count: 10, Seconds: 0.6, ThrottledSeconds: 0.6}}}
		}))
		r.Containers[0].SaturatedAt = saturatedAt
		r.Containers[0].QueueMeasuredAt = span.End.Add(time.Minute)

		summary := Explain(r, nil, span, everywhere).Summary
		assert.True(t, strings.HasSuffix(summary, want), summary)
	}
}
