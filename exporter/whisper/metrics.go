package whisper

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// These are the values of the result label, which says what finally happened to an event.
const (
	resultDelivered  = "delivered"  // the response was 2xx
	resultSuperseded = "superseded" // replaced by a newer event about the same container
	resultDropped    = "dropped"    // the metric for dropped events has a label with the reason
)

// The values of the reason label.
const (
	dropQueueFull = "queue_full"
	dropRejected  = "rejected" // the operator responded that it can never accept the event
	dropShutdown  = "shutdown" // still undelivered when the time for the final flush ran out
)

// These are the values of the outcome label in the metric for requests.
const (
	requestOK       = "ok"
	requestRetry    = "retry"    // retried after a connection error, a timeout, or 5xx, 401, 403, 404, 408, 425, 429
	requestRejected = "rejected" // any other response
)

type metrics struct {
	prometheus.Collector // collects all the metrics below

	events   *prometheus.CounterVec
	dropped  *prometheus.CounterVec
	requests *prometheus.CounterVec
	duration prometheus.Histogram
}

func newMetrics(q *queue, state *State) *metrics {
	registry := prometheus.NewRegistry()
	factory := promauto.With(registry)
	factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "kernel_gossip_whisper_queue_length",
		Help: "Containers with an event waiting for delivery.",
	}, func() float64 { return float64(q.len() + state.countPending()) })

	factory.NewGauge(prometheus.GaugeOpts{
		Name: "kernel_gossip_whisper_queue_capacity",
		Help: "Maximum number of containers in the queue.",
	}).Set(float64(q.capacity))

	m := &metrics{
		Collector: registry,
		events: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kernel_gossip_whisper_events_total",
			Help: "Events for the operator, by result: delivered, superseded by a newer event for the same container, or dropped.",
		}, []string{"result"}),
		dropped: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kernel_gossip_whisper_events_dropped_total",
			Help: "Events that were not delivered to the operator, by reason.",
		}, []string{"reason"}),
		requests: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kernel_gossip_whisper_requests_total",
			Help: "Requests to the operator, by result: ok, retry (to be sent again) or rejected.",
		}, []string{"outcome"}),
		duration: factory.NewHistogram(prometheus.HistogramOpts{
			Name:                           "kernel_gossip_whisper_delivery_seconds",
			Help:                           "Time from the sample that caused an event to the operator's 2xx response.",
			Buckets:                        []float64{0.01, 0.05, 0.1, 0.5, 1, 2, 5, 30, 300},
			NativeHistogramBucketFactor:    1.1,
			NativeHistogramMaxBucketNumber: 100,
		}),
	}

	// Create all series with the value 0.
	for _, r := range []string{resultDelivered, resultSuperseded, resultDropped} {
		m.events.WithLabelValues(r)
	}

	for _, r := range []string{dropQueueFull, dropRejected, dropShutdown} {
		m.dropped.WithLabelValues(r)
	}

	for _, o := range []string{requestOK, requestRetry, requestRejected} {
		m.requests.WithLabelValues(o)
	}

	return m
}

// countDisplaced counts the queued events that were replaced by newer events or dropped from a full
// queue.
func (m *metrics) countDisplaced(superseded, overflowed int) {
	m.events.WithLabelValues(resultSuperseded).Add(float64(superseded))
	m.countDropped(dropQueueFull, overflowed)
}

func (m *metrics) countDropped(reason string, n int) {
	m.events.WithLabelValues(resultDropped).Add(float64(n))
	m.dropped.WithLabelValues(reason).Add(float64(n))
}

func (m *metrics) countDelivered(events []event.Event) {
	m.events.WithLabelValues(resultDelivered).Add(float64(len(events)))
	for _, e := range events {
		m.duration.Observe(time.Since(e.About().Timestamp).Seconds())
	}
}
