package reported

import (
	"io"
	"math"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// The metrics read from /metrics/resource (pkg/kubelet/metrics/collectors/resource_metrics.go).
const (
	metricCPU    = "container_cpu_usage_seconds_total"
	metricStart  = "container_start_time_seconds"
	metricMemory = "container_memory_working_set_bytes"
)

// parseResource parses the kubelet's text format. If a point has no timestamp, it gets the time of
// the request. Points with impossible values are dropped, and the second result is their number.
func parseResource(r io.Reader, requestedAt time.Time) (points map[target]sample, invalid int, err error) {
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(r)
	if err != nil {
		return nil, 0, err
	}

	points = map[target]sample{}
	forEachSeries := func(metric string, store func(m *dto.Metric, t target, v float64) (valid bool)) {
		for _, m := range families[metric].GetMetric() {
			if t, ok := targetOf(m); !ok || !store(m, t, metricValue(m)) {
				invalid++
			}
		}
	}

	// Only the CPU series creates a point. The memory and the start time are added to existing points.
	forEachSeries(metricCPU, func(m *dto.Metric, t target, v float64) bool {
		at := requestedAt
		if m.TimestampMs != nil {
			at = time.UnixMilli(m.GetTimestampMs())
		}
		if _, duplicate := points[t]; duplicate || !isPlausibleSeconds(v) || !isPlausibleSeconds(unixSeconds(at)) {
			return false
		}

		points[t] = sample{at: at, cpuSeconds: v}
		return true
	})

	forEachSeries(metricMemory, func(_ *dto.Metric, t target, v float64) bool {
		p, known := points[t]
		duplicate := known && p.memoryBytes != nil
		if duplicate || !isPlausibleBytes(v) {
			return false
		}

		p.memoryBytes = &v
		if known {
			points[t] = p
		}

		return true
	})

	forEachSeries(metricStart, func(_ *dto.Metric, t target, v float64) bool {
		if p, known := points[t]; known && isPlausibleSeconds(v) && v > 0 {
			whole, frac := math.Modf(v)
			p.startedAt = time.Unix(int64(whole), int64(frac*1e9))
			points[t] = p
		}
		return isPlausibleSeconds(v)
	})

	return points, invalid, nil
}

// maxBytes is larger than any machine's memory.
const maxBytes = 1 << 60

func isPlausibleBytes(v float64) bool { return v >= 0 && v <= maxBytes }

// isPlausibleSeconds reports whether a number of seconds is non-negative and fits into a
// time.Duration (292 years). The number is a CPU time or a Unix time.
func isPlausibleSeconds(v float64) bool { return v >= 0 && v <= math.MaxInt64/1e9 }

func unixSeconds(t time.Time) float64 { return float64(t.UnixMilli()) / 1e3 }

func metricValue(m *dto.Metric) float64 {
	switch {
	case m.Counter != nil:
		return m.Counter.GetValue()
	case m.Gauge != nil:
		return m.Gauge.GetValue()
	case m.Untyped != nil:
		return m.Untyped.GetValue()
	default:
		return math.NaN()
	}
}

func targetOf(m *dto.Metric) (target, bool) {
	var t target
	for _, l := range m.GetLabel() {
		switch l.GetName() {
		case "namespace":
			t.namespace = l.GetValue()
		case "pod":
			t.pod = l.GetValue()
		case "container":
			t.container = l.GetValue()
		}
	}

	return t, t.namespace != "" && t.pod != "" && t.container != ""
}
