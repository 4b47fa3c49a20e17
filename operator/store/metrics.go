package store

import (
	"errors"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/resize"
)

const metricPrefix = "kernel_gossip_operator_"

// Metrics are the metrics of the stores and the controller.
type Metrics struct {
	signals  *prometheus.CounterVec
	writes   *prometheus.CounterVec
	duration prometheus.Histogram
	conflict prometheus.Counter
	capped   *prometheus.CounterVec
	expired  *prometheus.CounterVec
	evicted  prometheus.Counter
	resizes  *prometheus.CounterVec
	errors   prometheus.Histogram

	// Active exports the Active KernelWhispers.
	Active      *ActiveWhispers
	FinalLimits *FinalLimits
	// WorkloadTeams and NamespaceTeams have the objects with a team's label.
	WorkloadTeams, NamespaceTeams *prometheus.GaugeVec
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	factory := promauto.With(r)
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return factory.NewCounterVec(prometheus.CounterOpts{Name: metricPrefix + name, Help: help}, labels)
	}

	m := &Metrics{
		signals: counter("store_signals_total", "Signals by result: stored, ignored (the pod was deleted or there was nothing to resolve), invalid, capped "+
			"(an object limit was reached) or failed (the sender should retry).", "result"),
		writes: counter("store_writes_total", "Successful writes of objects. One write can include several signals.", "part"),
		duration: factory.NewHistogram(prometheus.HistogramOpts{
			Name:                        metricPrefix + "store_duration_seconds",
			Help:                        "Time to store the queued signals of one object, including reads and retries.",
			Buckets:                     prometheus.ExponentialBuckets(0.001, 2, 14),
			NativeHistogramBucketFactor: 1.1,
		}),
		conflict: counter("store_conflicts_total", "Writes that conflicted with a write by another replica or the controller. They are retried immediately.").WithLabelValues(),
		capped:   counter("store_capped_total", "Objects rejected because an object limit was reached, by the limit's scope.", "scope"),
		expired:  counter("store_expired_total", "Objects deleted because their retention time expired.", "kind"),
		evicted: counter("store_evicted_total", "Objects deleted because an object limit was reached. The oldest PodBirthCertificates and resolved "+
			"findings are deleted first, and then findings that a worse finding replaces.").WithLabelValues(),
		resizes: counter("resizes_total", "In-place changes of CPU limits, by phase. Applied is followed by Kept, RolledBack, Unverified (no "+
			"measurement arrived) or Superseded (someone else changed the limit). Refused means that the API server "+
			"rejected the change.", "phase"),
		errors: factory.NewHistogram(prometheus.HistogramOpts{
			Name:                        metricPrefix + "workload_prediction_error_ratio",
			Help:                        "Absolute difference between the predicted and the measured share of throttled periods, 0 to 1, observed once per change of a workload's CPU limit.",
			Buckets:                     []float64{0.005, 0.01, 0.02, 0.05, 0.1, 0.25},
			NativeHistogramBucketFactor: 1.1,
		}),
		Active:      newActiveWhispers(),
		FinalLimits: newFinalLimits(),
		WorkloadTeams: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: metricPrefix + "workload_team",
			Help: "1 for each workload whose object has the label that --team-label names. Only the replica that holds the lease exposes it.",
		}, []string{"namespace", "workload", "workload_kind", "team"}),
		NamespaceTeams: factory.NewGaugeVec(prometheus.GaugeOpts{
			Name: metricPrefix + "namespace_team",
			Help: "Like workload_team, but for namespaces.",
		}, []string{"namespace", "team"}),
	}

	r.MustRegister(m.Active, m.FinalLimits)

	// Create the series, so that they start at 0.
	for _, phase := range []resize.Phase{resize.Applied, resize.Kept, resize.RolledBack, resize.Unverified, resize.Superseded, resize.Refused} {
		m.resizes.WithLabelValues(string(phase))
	}

	for _, result := range []string{"stored", "ignored", "invalid", "capped", "failed"} {
		m.signals.WithLabelValues(result)
	}

	for _, scope := range []string{scopeNamespace, scopeAll} {
		m.capped.WithLabelValues(scope)
	}

	return m
}

// Expired counts an expired object.
func (m *Metrics) Expired(kind string) { m.expired.WithLabelValues(kind).Inc() }

// Resized counts a resize that has reached the given phase.
func (m *Metrics) Resized(phase resize.Phase) { m.resizes.WithLabelValues(string(phase)).Inc() }

// observeWrite records the duration and the result of a write of n signals.
func (m *Metrics) observeWrite(n int, began time.Time, err error) {
	m.duration.Observe(time.Since(began).Seconds())
	result := event.ResultOf(err)
	if errors.Is(err, event.ErrIgnored) {
		result = "ignored"
	}
	m.signals.WithLabelValues(result).Add(float64(n))
}

// observePrediction records the error of the prediction for a change of a limit. c may be nil.
func (m *Metrics) observePrediction(c *v1alpha1.WorkloadChange) {
	if c != nil && c.PredictedPercentage != nil && c.MeasuredPercentage != nil {
		m.errors.Observe(math.Abs(*c.PredictedPercentage-*c.MeasuredPercentage) / 100)
	}
}
