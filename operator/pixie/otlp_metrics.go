package pixie

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// These are the results that a row can have, in addition to the results in package event.
const (
	resultDuplicate = "duplicate" // received before
	resultIgnored   = "ignored"   // The row shows that nothing happened.
)

type metrics struct {
	rows     *prometheus.CounterVec
	rejected *prometheus.CounterVec
	duration *prometheus.HistogramVec
}

func newMetrics(registerer prometheus.Registerer) *metrics {
	factory := promauto.With(registerer)
	m := &metrics{
		rows: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kernel_gossip_operator_otlp_rows_total",
			Help: "Events and rows received over OTLP, by result. A row contains all values of one subject at one time.",
		}, []string{"result"}),
		rejected: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "kernel_gossip_operator_otlp_rejected_total",
			Help: "Data points and spans that the operator rejected in its OTLP responses, by service.",
		}, []string{"service"}),
		duration: factory.NewHistogramVec(intake.Durations("kernel_gossip_operator_otlp_request_duration_seconds",
			"Time to handle an OTLP request, including storage, by service and gRPC status code."), []string{"service", "code"}),
	}
	for _, result := range []string{event.ResultStored, resultDuplicate, resultIgnored, event.ResultInvalid, event.ResultCapped, event.ResultFailed} {
		m.rows.WithLabelValues(result)
	}
	return m
}
