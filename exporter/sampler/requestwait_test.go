package sampler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// waitingServer answers 100 requests in each slot.
type waitingServer struct {
	window latencyWindow
	long   occurrence
	now    time.Duration
	last   RequestWait
}

func (s *waitingServer) serve(span time.Duration, waitSeconds float64) RequestWait {
	const count = 100
	for range span / delay.Step {
		seconds := count * (waitSeconds + 0.001)
		s.window.requests.Add(&event.RecordedRequests{TracedSeconds: 10, Measured: []event.RequestGroup{{Count: count, Seconds: seconds}}})
		s.window.kinds.waits.Add(delay.WaitGroup{Count: count, Seconds: seconds, WaitSeconds: count * waitSeconds})

		s.now += delay.Step
		s.window.closeSlot(s.now, &state{}, 0, 0)
		s.last = s.window.judgeWaits(&s.long, delay.Threshold{}, s.last.IsLong, s.now)
	}
	return s.last
}

func TestALongWaitEndsAMinuteAfterItsRequests(t *testing.T) {
	var s waitingServer
	assert.False(t, s.serve(time.Minute, 0).IsKnown, "the probe reports no waits")
	assert.False(t, s.serve(time.Minute, 0.01).IsLong)

	assert.InDelta(t, 1, s.serve(time.Minute, 1).Seconds, 1e-9)
	assert.True(t, s.serve(time.Minute, 0.01).IsLong)

	ended := s.serve(delay.Step, 0.01)
	assert.True(t, ended.IsKnown)
	assert.False(t, ended.IsLong)
	assert.InDelta(t, 0.01, ended.Seconds, 1e-9)
}

func TestMildWaitsDoNotProlongASevereSpike(t *testing.T) {
	var s waitingServer
	s.serve(2*time.Minute, 2)

	mild := s.serve(40*time.Second, 0.06)
	assert.True(t, mild.IsLong)
	assert.InDelta(t, 0.06, mild.Seconds, 1e-9)
}

// The rules sample the harm once per minute.
func TestASingleStallIsSevereForAWholeMinute(t *testing.T) {
	var stall, spike occurrence
	const end = 10 * time.Minute
	stall.note(end)
	for at := end - 2*time.Minute; at <= end; at += delay.Step {
		spike.note(at)
	}

	assert.False(t, stall.timeAt(end+time.Minute).IsFading)
	assert.True(t, spike.timeAt(end+45*time.Second).IsFading)
}
