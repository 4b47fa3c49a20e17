package sampler

import (
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
)

// drainTime is how long requests are ignored after a limit has changed, because they may have waited under
// the earlier limit.
const drainTime = 5 * time.Second

// Delayed holds the measured requests of a window, and the delay that the CPU limit added to them.
type Delayed struct {
	Requests, Throttled uint64        // all measured requests, and the requests that the limit delayed
	Delay               time.Duration // summed over the requests
}

// RequestsWithheld returns why the container's measured requests must not be published:
// event.RequestsMultiplexed or event.RequestsHeld. It returns "" if they are representative or if there are none.
func (c *Container) RequestsWithheld() string {
	switch {
	case c.recentRequests != nil:
		return c.recentRequests.withheld()
	case c.Requests != nil:
		return countsOf(c.Requests).withheld()
	}
	return ""
}

// requestCounts summarizes bpf.Requests.
type requestCounts struct {
	Delayed
	skipped, held uint64
}

func countsOf(r *bpf.Requests) requestCounts {
	all := r.Slower(0)
	return requestCounts{Delayed{all.Count, r.Throttled, all.Throttled}, r.Skipped, r.Held}
}

func (c requestCounts) since(first requestCounts) requestCounts {
	return requestCounts{Delayed{c.Requests - first.Requests, c.Throttled - first.Throttled, c.Delay - first.Delay}, c.skipped - first.skipped, c.held - first.held}
}

func (c requestCounts) withheld() string {
	switch {
	case float64(c.skipped) <= delay.MaxSkippedShare*float64(c.Requests+c.skipped):
		return ""
	case 2*c.held > c.skipped:
		return event.RequestsHeld
	}
	return event.RequestsMultiplexed
}

// requestState is the state from which a container's request values are computed.
type requestState struct {
	lastDelayed    time.Duration // Clock.Elapsed when the container was last throttled or starved; 0 if never
	serving        bool          // the container is traced, and has responded to a request
	starvation     starvation
	readings       []requestReading
	raw, published *bpf.Requests // totals as of the last sample; the two are equal until requests are first withheld
	logged         string        // the last reason for withholding that was logged
}

// requestReading is a cumulative reading within the trailing window.
type requestReading struct {
	at time.Duration
	requestCounts
}

// recent adds a reading and returns the requests of the trailing window.
func (r *requestState) recent(now requestReading, window time.Duration) requestCounts {
	for len(r.readings) > 1 && r.readings[1].at <= now.at-window {
		r.readings = r.readings[1:]
	}
	if n := len(r.readings); n == 0 || now.at-r.readings[n-1].at >= window/10 {
		r.readings = append(r.readings, now)
	}
	return now.since(r.readings[0].requestCounts)
}

// publish takes the probe's totals and returns the totals to publish. While the request metrics are
// withheld, measured requests count as skipped. Otherwise these requests would appear in the
// counters once the metrics are published again.
func (r *requestState) publish(raw *bpf.Requests, withheld string) *bpf.Requests {
	before, next := r.raw, r.published
	switch {
	case raw == before:
	case withheld == "" && next == before:
		next = raw
	default:
		if before == nil {
			before, next = new(bpf.Requests), new(bpf.Requests)
		}
		next = new(*next)
		if withheld == "" {
			old, sums := numbers(before), numbers(next)
			for i, n := range numbers(raw) {
				sums[i] += n - old[i]
			}
			break
		}
		added := countsOf(raw).since(countsOf(before))
		next.Skipped += added.skipped + added.Requests
		next.Held += added.held
		if withheld == event.RequestsHeld {
			next.Held += added.Requests
		}
	}
	r.raw, r.published = raw, next
	return next
}

// servedBetween returns the growth of the probe's totals in a traced time.
func servedBetween(before, now *bpf.Requests, traced time.Duration) *event.RecordedRequests {
	served := &event.RecordedRequests{TracedSeconds: traced.Seconds(), Skipped: now.Skipped - before.Skipped}
	for i, b := range now.Buckets {
		if old := before.Buckets[i]; b.Count > old.Count {
			served.Measured = append(served.Measured, event.RequestGroup{
				Count:            b.Count - old.Count,
				Seconds:          (b.Duration - old.Duration).Seconds(),
				ThrottledSeconds: (b.Throttled - old.Throttled).Seconds(),
			})
		}
	}
	return served
}

// limitChangedAt returns when the limit that throttles the group last changed, or 0.
func (st *state) limitChangedAt() time.Duration {
	limitedByPod := st.out.Inherits || st.out.ByPod
	if limitedByPod && st.pod != nil {
		return max(st.limited, st.pod.limited)
	}
	return st.limited
}

// isDraining reports whether the group's limit changed within drainTime.
func (s *Sampler) isDraining(st *state) bool {
	changed := st.limitChangedAt()
	return changed > 0 && s.elapsed-changed < drainTime
}

// updateRequests replaces the probe's raw totals, which Sampler.join has set, with the totals to
// publish. For a traced container, it also sets the requests of the trailing window. measured is how long
// the probe has measured the container since the previous sample.
func (s *Sampler) updateRequests(st *state, traced bool, measured time.Duration) {
	r := &st.requests
	out := &st.out
	out.Delayed = nil
	out.recentRequests = nil
	out.Served = nil
	r.serving = traced && out.Requests != nil
	if !traced || s.isDraining(st) {
		r.readings = nil
	}
	if out.Requests == nil || st.ended || st.sum(s.alone) { // Sampler.join has not set any totals
		return
	}

	if measured > 0 && r.raw != nil {
		out.Served = servedBetween(r.raw, out.Requests, measured)
	}
	if traced {
		recent := r.recent(requestReading{s.elapsed, countsOf(out.Requests)}, s.Window)
		if recent.Requests+recent.skipped > 0 {
			out.recentRequests = &recent
		}
		if recent.withheld() == "" {
			out.Delayed = &recent.Delayed
		}
	}

	withheld := out.RequestsWithheld()
	out.Requests = r.publish(out.Requests, withheld)
	if r.lastDelayed == 0 { // a container that is traced only for a comparison gets no series
		out.Requests = nil
		return
	}
	if withheld != "" && withheld != r.logged {
		r.logged = withheld
		s.Log.Info("Withholding request metrics because more than 10% of requests were skipped",
			"namespace", out.Namespace, "pod", out.Pod, "container", out.Container, "reason", withheld)
	}
}
