// Package routes_test sends each kind of harm by a CPU limit along each route from the exporter to the operator.
//
// The exporter's collectors, event engine and records, the rules, Prometheus's engine, the operator's intake,
// poller and store, and the summary are real. The sampler, the API server and the clock are modeled.
package routes_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// route is the only way by which the operator learns of the harm and of the fix.
type route string

const (
	// events have a result only after a resize in place, and only in the pod's finding.
	events route = "events"
	// records have no verdicts, so the row comes from the events.
	records  route = "records"
	together route = "together"
)

// answer is the list's impact before the fix, and the first sentence of the fix's result. Either can be empty.
type answer struct{ row, result string }

// gap is the answer on a route that can't carry the whole harm.
type gap struct {
	answer
	reason string
}

// load is what the sampler measures in a container, besides its throttling.
type load struct {
	// requestDelay is the throttled time of each request of a server. It is nil for other containers.
	requestDelay *time.Duration
	// skipsRequests is true for a server whose requests can't be measured.
	skipsRequests bool
	// lostPerSecond is the rate of dropped datagrams, whatever their cause.
	lostPerSecond float64
	// maxDelay is the annotation, or 0.
	maxDelay time.Duration
	// judge sets the sampler's verdicts. It may be nil.
	judge func(*sampler.Container)
	// restartsEvery is the time between restarts after a failed probe, or 0.
	restartsEvery time.Duration
}

type kindOfHarm struct {
	// annotation says which containers are latency-sensitive. The load is in app, beside the idle container logs.
	annotation string

	before, after load
	want          answer
	gaps          map[route]gap
}

func dropsDatagrams(c *sampler.Container) { c.DroppedDatagramsPerSecond = 180 }

func queuesWork(c *sampler.Container) {
	c.KeepsQueuing = true
	c.QueueSeconds = new(2.0)
	c.RawQueueSeconds = c.QueueSeconds
	c.Saturated = new(false)
}

func queuesBriefly(c *sampler.Container) {
	queuesWork(c)
	*c.QueueSeconds = 0.03
}

func isSaturated(c *sampler.Container) {
	c.KeepsQueuing = true
	c.Saturated = new(true)
}

func delaysRareRequests(c *sampler.Container) { c.RareRequestDelaySeconds = new(1.1) }

func delaysUntracedRequests(c *sampler.Container) {
	c.DelayLowerBound = new(80 * time.Millisecond)
	c.Latency = &sampler.Latency{Requests: event.Requests{PerSecond: requestsPerSecond}, LowerBoundSeconds: new(0.08), Withheld: event.RequestsMultiplexed}
	c.RequestsHarmed = true
}

// hidesDelay is the verdict for a server whose slowest requests show almost no delay.
func hidesDelay(c *sampler.Container) {
	c.Latency.Requests.HiddenDelaySeconds = 0.6
	c.RequestsHarmed = true
}

// streamsResponses is the verdict for a server that is also throttled after its responses have begun.
func streamsResponses(c *sampler.Container) {
	c.Latency.Requests.HiddenDelaySeconds = *c.Latency.Requests.SlowestThrottledSeconds
}

func kindsOfHarm() map[string]kindOfHarm {
	const (
		onlyThrottling = "Throttled periods went from 60% to 0%."
		lossRow        = "drops 180 datagrams/s"
	)

	all := map[string]kindOfHarm{
		"delayed requests": {
			before: load{requestDelay: new(400 * time.Millisecond)},
			after:  load{requestDelay: new(time.Duration(0))},
			want:   answer{"latency +400ms", "The latency that the CPU limit adds went from 400 ms to 0 ms."},
		},
		"a lower bound": {
			before: load{skipsRequests: true, judge: delaysUntracedRequests},
			want:   answer{"latency +80ms or more", "The latency that the CPU limit adds was at least 80 ms before the change."},
		},
		"a delay beside a slow route": {
			before: load{requestDelay: new(10 * time.Millisecond), judge: hidesDelay},
			after:  load{requestDelay: new(time.Duration(0))},
			want:   answer{"latency +600ms or more", "The latency that the CPU limit adds went from at least 600 ms to 0 ms."},
		},
		"streamed responses": {
			before: load{requestDelay: new(400 * time.Millisecond), judge: streamsResponses},
			after:  load{requestDelay: new(time.Duration(0))},
			want:   answer{"latency +400ms or more", "The latency that the CPU limit adds went from at least 400 ms to 0 ms."},
		},
		"rare requests": {
			before: load{judge: delaysRareRequests},
			want:   answer{"rare requests +1.1s", "The delay of rare requests was 1.1 s before the change."},
		},
		"queued work": {
			annotation: "logs",
			before:     load{judge: queuesWork},
			want:       answer{"queued ~2s", "The queue time, including any background work, went from about 2 s to 0 ms."},
		},
		"saturation": {
			before: load{judge: isSaturated},
			want:   answer{"saturated", "The container was saturated before the change. The queue time, including any background work, averaged 0 ms after the change."},
		},
		"a loss that ends": {
			before: load{lostPerSecond: 180, judge: dropsDatagrams},
			want:   answer{lossRow, "The loss of datagrams went from 180 per second to 0 per second."},
		},
		"a loss that halves": {
			before: load{lostPerSecond: 180, judge: dropsDatagrams},
			after:  load{lostPerSecond: 90},
			want: answer{lossRow, "The loss of datagrams went from 180 per second to 90 per second. The CPU limit is no longer the reason. " +
				"Check whether bursts exceed the receive buffer (SO_RCVBUF, net.core.rmem_max), and whether the reader waits for a backend."},
		},
		"restarts": {
			before: load{restartsEvery: 5 * time.Minute},
			want:   answer{"5 restarts", "Restarts went from 5 to 0."},
			gaps: map[route]gap{
				events: {answer{row: "5 restarts"}, "only the records count restarts after a change"},
			},
		},
	}

	all["a tolerated delay"] = kindOfHarm{
		before: load{requestDelay: new(400 * time.Millisecond), maxDelay: time.Second},
		after:  load{requestDelay: new(time.Duration(0))},
		want:   answer{"latency +400ms, tolerated", "The latency that the CPU limit adds went from 400 ms to 0 ms."},
	}
	all["a delay above a low threshold"] = kindOfHarm{
		before: load{requestDelay: new(30 * time.Millisecond), maxDelay: 20 * time.Millisecond},
		after:  load{requestDelay: new(time.Duration(0))},
		want:   answer{"latency +30ms", "The latency that the CPU limit adds went from 30 ms to 0 ms."},
	}
	all["awaited work within its threshold"] = kindOfHarm{
		annotation: "app",
		before:     load{judge: queuesWork, maxDelay: 3 * time.Second},
		want:       all["queued work"].want,
	}
	all["awaited work above a low threshold"] = kindOfHarm{
		before: load{judge: queuesBriefly, maxDelay: 20 * time.Millisecond},
		want:   answer{"latency ~30ms", "The queue time, including any background work, went from about 30 ms to 0 ms."},
	}.coveredBy("app")

	all["awaited rare requests"] = all["rare requests"].coveredBy("app")
	all["awaited queued work"] = kindOfHarm{
		before: load{judge: queuesWork},
		want:   answer{"latency ~2.0s", all["queued work"].want.result},
	}.coveredBy("app,logs")
	all["awaited saturation"] = all["saturation"].coveredBy("true")

	return all
}

// awaited follows an impact that is harm only in a latency-sensitive container.
const awaited = " (awaited)"

// coveredBy returns the twin of a load that is harm, and fires an alert, only if the annotation covers its container.
func (h kindOfHarm) coveredBy(annotation string) kindOfHarm {
	h.annotation = annotation
	h.want.row += awaited
	h.gaps = nil
	return h
}

func (h kindOfHarm) answerOn(r route) (want answer, why string) {
	if g, ok := h.gaps[r]; ok {
		return g.answer, "This route is listed with a gap: " + g.reason
	}
	return h.want, ""
}

func TestEachHarmOnEachRoute(t *testing.T) {
	for name, h := range kindsOfHarm() {
		for _, r := range []route{events, records, together} {
			t.Run(name+"/"+string(r), func(t *testing.T) {
				c := newCluster(t, r, h.annotation)
				c.run(h.before, 25*time.Minute)
				row := c.row()

				c.raiseLimit()
				c.run(h.after, 13*time.Minute)

				want, why := h.answerOn(r)
				assert.Equal(t, want, answer{row, c.result()}, why)
			})
		}
	}
}
