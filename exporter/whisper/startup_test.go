package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

// young returns the samples of a new container. In the seconds that throttledIn selects, the
// container is throttled in every period. In the other seconds it sleeps.
func young(c sampler.Container, throttledIn func(second int) bool) func(int) []sampler.Container {
	totals := []uint64{0}
	return func(second int) []sampler.Container {
		total := totals[second]
		if throttledIn(second) {
			total += 10
		}
		totals = append(totals, total)
		recent := total - totals[max(0, second-59)]
		c.Started, c.CPU = began(), &cgroup.CPUStat{Periods: total, Throttled: total}
		c.Throttling = &sampler.Throttling{Window: time.Minute, Periods: recent, Throttled: recent}
		return one(c)
	}
}

func TestAStartAloneIsMarked(t *testing.T) {
	const never = -1
	first := func(seconds int) func(int) bool { return func(s int) bool { return s < seconds } }
	always := func(int) bool { return true }
	restarted, job := cart(), cart()
	restarted.Restart, job.Workload = &pods.Restart{Count: 1, Lived: 40 * time.Second}, &pods.Workload{Name: "report", Kind: "CronJob"}
	for name, c := range map[string]struct {
		container sampler.Container
		throttled func(int) bool
		reported  bool
		unmarked  int // the second at which the first active event without the Starting flag is sent
	}{
		"a start within its budget":    {cart(), first(3), false, never},
		"a slow start":                 {cart(), first(47), true, never},
		"a start of nearly 5 minutes":  {cart(), first(295), true, never},
		"throttled without a break":    {cart(), always, true, 330},
		"bursts":                       {cart(), func(s int) bool { return s%4 == 0 }, true, 43},
		"throttled long after a start": {cart(), func(s int) bool { return s < 1 || s >= 200 }, true, 201},
		"restarted during its start":   {restarted, always, true, 1},
		"a batch run":                  {job, always, true, 1},
	} {
		t.Run(name, func(t *testing.T) {
			_, events := observe(Config{CPU: 0.5, Window: time.Minute}, 500, young(c.container, c.throttled))
			reported, unmarked := false, never
			for _, e := range events {
				throttle, ok := e.(event.CPUThrottle)
				reported = reported || ok
				if ok && !throttle.Starting && !throttle.Resolved && unmarked == never {
					unmarked = int(throttle.Timestamp.Sub(began()).Seconds())
				}
			}
			assert.Equal(t, c.reported, reported)
			assert.Equal(t, c.unmarked, unmarked)
		})
	}
}

func TestHarmlessThrottlingIsNotReported(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		milli               int
		periods, throttled  uint64
		throttledTime, used time.Duration
		recommended         float64
		reported            bool
	}{
		"scrapes that are hardly slower":       {250, 20, 11, 40 * ms, 300 * ms, 0.45, false},
		"scrapes that take five times as long": {100, 24, 13, 620 * ms, 160 * ms, 1.1, true},
		"a busy thread at one core":            {1000, 600, 360, 720 * ms, time.Minute, 0, false},
		"the model keeps the whole core":       {1000, 600, 360, 18 * time.Second, time.Minute, 1, false},
		"two busy threads at one core":         {1000, 600, 600, time.Minute, time.Minute, 2.1, true},
	} {
		container := withLimit(0, c.milli, "")
		container.WhatIf = &whatif.Result{Recommended: c.recommended, Measured: float64(c.throttled) / float64(c.periods)}
		container.Throttling = &sampler.Throttling{Window: time.Minute, Periods: c.periods, Throttled: c.throttled, ThrottledTime: c.throttledTime, Used: c.used}
		sent, _ := observe(DefaultConfig(), 1, inTurn(container))
		assert.Equal(t, c.reported, len(sent) > 0, name)
	}
}
