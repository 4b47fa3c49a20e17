package page

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/verdict"
)

func (s *node) tickUntil(second int) {
	for s.n < second {
		s.tick()
	}
}

// throttleFrom adds a service that is created at second 3. It is idle until the given second, and then throttled in half of its periods.
func (s *node) throttleFrom(second int) {
	s.edit = func(snap *sampler.Snapshot) {
		snap.Since = snap.At.Add(-time.Hour)
		loaded := uint64(max(0, s.n-second))

		web := &snap.Containers[2]
		web.Container = "/system.slice/web.service"
		web.Group.ID = 4
		web.Group.Seen = snap.At.Add(time.Duration(3-s.n) * time.Second)
		web.CPU.Periods = 10 * loaded
		web.CPU.Throttled = 5 * loaded
		web.Throttling = &sampler.Throttling{Window: snap.Window, Periods: web.CPU.Periods, Throttled: web.CPU.Throttled}
	}
}

// unknownSeconds adds up the bars for unrecorded time, which have the form M<left> 56V0.0H<right>V56Z.
const unknownSeconds = `[...document.querySelector(".history path.unknown").getAttribute("d").matchAll(/M([\d.]+) .*?H([\d.]+)/g)]
	.map(([, left, right]) => (right - left) * 1800 / 240)`

func TestUnrecordedTimeIsUnknown(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.throttleUntil(1000)
	s.tickUntil(100)
	s.n += 69 // The exporter is frozen.
	s.tickUntil(186)
	b.open(s.URL + servicePage)

	assert.Contains(t, b.text(), "The throttling began at 03:04:01 or earlier, and was last seen at 03:07:06 UTC. It has affected 50% of the CPU periods. "+
		"The exporter did not record all of that time.")
	assert.Contains(t, b.text(), "unknown, because not recorded")
	assert.InDeltaSlice(t, []float64{1800 - 185, 70}, eval[[]float64](b, unknownSeconds), 1, "before the exporter's start, and while it was frozen")
	b.assertReadable(s.URL + servicePage)
}

func TestThrottlingMayHaveEndedInUnrecordedTime(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.throttleUntil(130)
	s.tickUntil(100)
	s.n += 69
	s.tickUntil(240)
	b.open(s.URL + servicePage)

	assert.Contains(t, b.text(), "lasted from 03:04:01 or earlier to 03:05:40 UTC or later")
}

func TestSlowSamplesLeaveNoHoles(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.throttleUntil(1000)
	for s.n < 122 {
		s.n += 4
		s.tick()
	}
	b.open(s.URL + servicePage)

	assert.Len(t, eval[[]float64](b, unknownSeconds), 1, "only the time before the exporter's start")
	assert.Contains(t, b.text(), "was last seen at 03:06:02 UTC")
}

func TestThrottlingIsDatedFromItsFirstSample(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.throttleFrom(47)
	s.tickUntil(70)
	b.open(s.URL + servicePage)

	assert.Contains(t, b.text(), "The throttling began at 03:04:48, and was last seen at 03:05:10 UTC.")
	assert.NotContains(t, b.text(), "lasted")
}

func TestNewHarmIsStillBeingMeasured(t *testing.T) {
	s, b := newNode(t), newBrowser(t)
	s.judge = &verdict.Judge{}
	s.throttleFrom(10)
	throttle := s.edit
	s.edit = func(snap *sampler.Snapshot) {
		throttle(snap)
		if s.n > 20 {
			snap.Containers[2].Latency = &sampler.Latency{Requests: event.Requests{SlowestSeconds: new(1.7)}, LowerBoundSeconds: new(0.9)}
		}
	}

	s.tickUntil(30)
	b.open(s.URL + servicePage)
	assert.Contains(t, b.text(), "Impact: needs more time. The delay is still being measured")
	assert.NotContains(t, b.text(), "none measured")

	s.tickUntil(135)
	b.await(`document.body.innerText.includes("Impact: none measured")`)
}
