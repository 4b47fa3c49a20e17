package whisper

import (
	"math"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// minRequests is how many requests the window must contain before the share of throttled requests
// is reported. Health checks don't count.
const minRequests = 20

// An event is repeated if the harmful delay has changed by the share minDelayChange,
// but at most once per minDelayInterval.
const (
	minDelayChange   = 0.25
	minDelayInterval = 30 * time.Second
)

// harmfulDelay returns the seconds that the limit adds to the slowest requests, or 0 if they are not harmed.
func harmfulDelay(c *sampler.Container) float64 {
	alreadyHarmed := c.RequestsHarmed // lowers the threshold, so that the result does not flap
	if delay, harmful := c.Latency.Evidence().Harm(alreadyHarmed); harmful {
		return delay.Seconds
	}
	return 0
}

// delayChanged reports whether the delay in the last event is outdated.
func (t *throttleFollower) delayChanged(now time.Time, c *sampler.Container, previous *condition) bool {
	if now.Sub(previous.sentAt) < minDelayInterval {
		return false
	}

	changeSeconds := math.Abs(harmfulDelay(c) - t.sentDelaySeconds)
	return changeSeconds > minDelayChange*t.sentDelaySeconds
}

// addDelay extends the event with the latency that the CPU limit causes for the container's
// clients.
func addDelay(out *event.CPU, c *sampler.Container, window time.Duration) {
	if l := c.Latency; l != nil {
		out.Requests = &l.Requests
		out.ThrottleDelayLowerBoundSeconds = l.LowerBoundSeconds
	}

	out.RequestsWithheld = c.RequestsWithheld()

	// Require more requests than the health checks can explain. The health checks of a UDP server
	// or a queue consumer say nothing about its real work.
	d := c.Delayed
	healthChecks := c.ProbesPerSecond * window.Seconds()
	if d == nil || float64(d.Requests) < minRequests+healthChecks {
		return
	}

	out.ThrottledRequestsPercent = new(100 * float64(d.Throttled) / float64(d.Requests))
	if d.Throttled > 0 {
		out.ThrottledRequestSeconds = new(d.Delay.Seconds() / float64(d.Throttled))
	}
}
