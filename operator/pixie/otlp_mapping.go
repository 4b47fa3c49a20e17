package pixie

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	metricspb "go.opentelemetry.io/proto/otlp/metrics/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// prefix is the prefix of the accepted metrics and spans.
const prefix = "kernel_gossip."

// MaxRows is the maximum number of signals in a request.
const MaxRows = 5000

// subject is the container or pod that a value is about, as the sender wrote it. event.Validate
// checks the names later.
type subject struct {
	namespace, pod, container, uid, node string
}

// rowKey identifies a row.
type rowKey struct {
	kind    string
	subject subject
	nanos   uint64
	event   string // the event's name for a span; empty for metrics
}

// row holds either the event of one span, or all metric values that have the same subject and time.
type row struct {
	rowKey
	values map[string]float64
	// points is the number of data points or spans in the row.
	points int
}

// rows collects the rows of a request in the order of their arrival.
type rows struct {
	all      []*row
	known    map[rowKey]*row
	repeated int // number of duplicate data points or spans
	rejected int
	faults   []string // the first few reasons for rejections
}

func (r *rows) reject(points int, format string, args ...any) {
	const most = 3
	r.rejected += points
	if fault := fmt.Sprintf(format, args...); len(r.faults) < most && !slices.Contains(r.faults, fault) {
		r.faults = append(r.faults, fault)
	}
}

// get returns the row of a key, or nil if there are too many rows.
func (r *rows) get(k rowKey) *row {
	if found := r.known[k]; found != nil {
		return found
	}
	if len(r.all) == MaxRows {
		return nil
	}
	made := &row{rowKey: k, values: map[string]float64{}}
	r.known[k] = made
	r.all = append(r.all, made)
	return made
}

// readMetrics reads the gauges and delta sums.
func readMetrics(resources []*metricspb.ResourceMetrics) *rows {
	r := &rows{known: map[rowKey]*row{}}
	for _, resource := range resources {
		of := subject{}.with(resource.GetResource().GetAttributes())
		for _, scope := range resource.GetScopeMetrics() {
			for _, metric := range scope.GetMetrics() {
				r.metric(of, metric)
			}
		}
	}
	return r
}

func (r *rows) metric(of subject, metric *metricspb.Metric) {
	kind, value, ok := split(metric.GetName())
	gauge, sum := metric.GetGauge(), metric.GetSum() // at most one is not nil
	switch {
	case !ok:
		r.reject(size(metric), "metric %.80q: want %s<signal type>.<value>", metric.GetName(), prefix)
	case gauge == nil && sum == nil:
		r.reject(size(metric), "metric %.80q: want a gauge or a delta sum", metric.GetName())
	case sum != nil && sum.GetAggregationTemporality() != metricspb.AggregationTemporality_AGGREGATION_TEMPORALITY_DELTA:
		r.reject(size(metric), "metric %.80q: a cumulative sum covers the whole lifetime; want a gauge or a delta sum", metric.GetName())
	default:
		for _, p := range slices.Concat(gauge.GetDataPoints(), sum.GetDataPoints()) {
			r.point(of, kind, value, p)
		}
	}
}

func (r *rows) point(of subject, kind string, name string, p *metricspb.NumberDataPoint) {
	if p.GetFlags()&uint32(metricspb.DataPointFlags_DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK) != 0 {
		return // an absent value is not 0
	}
	var v float64
	switch number := p.GetValue().(type) {
	case *metricspb.NumberDataPoint_AsDouble:
		v = number.AsDouble
	case *metricspb.NumberDataPoint_AsInt:
		v = float64(number.AsInt)
	default:
		r.reject(1, "%s.%s: a data point has no value", kind, name)
		return
	}
	if math.IsNaN(v) || math.IsInf(v, 0) {
		r.reject(1, "%s.%s: is not a finite number", kind, name)
		return
	}
	to := r.get(rowKey{kind: kind, subject: of.with(p.GetAttributes()), nanos: p.GetTimeUnixNano()})
	if to == nil {
		r.reject(1, "more than %d rows in one request", MaxRows)
		return
	}
	if _, known := to.values[name]; known {
		r.repeated++
		return
	}
	if len(to.values) == event.MaxValues {
		r.reject(1, "%s: more than %d values in one row", kind, event.MaxValues)
		return
	}
	to.values[name] = v
	to.points++
}

// readSpans converts each span to an event, with the span's numeric attributes as evidence. Numbers
// may arrive as text, because Pixie sends all attributes as strings.
func readSpans(resources []*tracepb.ResourceSpans) *rows {
	r := &rows{known: map[rowKey]*row{}}
	for _, resource := range resources {
		of := subject{}.with(resource.GetResource().GetAttributes())
		for _, scope := range resource.GetScopeSpans() {
			for _, span := range scope.GetSpans() {
				r.span(of, span)
			}
		}
	}
	return r
}

func (r *rows) span(of subject, span *tracepb.Span) {
	kind, name, ok := split(span.GetName())
	if !ok {
		r.reject(1, "span %.80q: want %s<signal type>.<event>", span.GetName(), prefix)
		return
	}
	to := r.get(rowKey{kind: kind, subject: of.with(span.GetAttributes()), nanos: span.GetEndTimeUnixNano(), event: name})
	switch {
	case to == nil:
		r.reject(1, "more than %d rows in one request", MaxRows)
		return
	case to.points > 0:
		r.repeated++
		return
	}
	to.points = 1
	to.values[name] = 1
	for _, a := range span.GetAttributes() {
		if v, isNumber := number(a.GetValue()); isNumber && event.IsName(a.GetKey()) && len(to.values) < event.MaxValues {
			to.values[a.GetKey()] = v
		}
	}
}

// split splits a name of the form kernel_gossip.<signal type>.<value>.
func split(name string) (kind string, value string, ok bool) {
	rest, ours := strings.CutPrefix(name, prefix)
	head, value, dotted := strings.Cut(rest, ".")
	return head, value, ours && dotted && event.IsName(head) && event.IsName(value)
}

// with returns a copy of the subject that is updated from the given attributes. The attributes of a
// data point or span thereby override the attributes of its resource.
func (s subject) with(attributes []*commonpb.KeyValue) subject {
	pod, said := "", ""
	for _, a := range attributes {
		text := a.GetValue().GetStringValue()
		switch a.GetKey() {
		case "k8s.namespace.name":
			s.namespace, said = text, text
		case "k8s.pod.name":
			pod = text
		case "k8s.container.name":
			s.container = text
		case "k8s.pod.uid":
			s.uid = text
		case "k8s.node.name":
			s.node = text
		}
	}
	if pod == "" {
		return s
	}
	s.pod = pod
	// Pixie writes the pod as "namespace/pod". If k8s.namespace.name contradicts that namespace,
	// the slash is kept, so that Validate rejects the ambiguous name.
	if namespace, name, slashed := strings.Cut(pod, "/"); slashed && (said == "" || said == namespace) {
		s.namespace, s.pod = namespace, name
	}
	return s
}

// signal converts the row to a validated signal. It returns nil if the values show that nothing
// happened. Any error is an *event.InvalidError.
func (r *row) signal(now time.Time) (*event.Signal, error) {
	if r.nanos == 0 || r.nanos > math.MaxInt64 {
		return nil, &event.InvalidError{Field: "time_unix_nano", Problem: "is required and must be before the year 2262"}
	}
	s := event.Signal{Source: event.SourcePixie, Values: r.values, Head: event.Head{
		Type: r.kind, Once: true, Namespace: r.subject.namespace, PodName: r.subject.pod, ContainerName: r.subject.container,
		PodUID: r.subject.uid, NodeName: r.subject.node, Timestamp: time.Unix(0, int64(r.nanos)).UTC(),
	}}
	switch r.kind {
	case event.TypeCPUReported, event.TypeCPUThrottle, event.TypePodCreation:
		if err := s.ReadValues(); err != nil {
			return nil, err
		}
		s.Resolved = s.CPU != nil && s.CPU.ThrottlePercentage == 0
	case event.TypeMemoryPressure, event.TypeNetworkIssue, event.TypeSecurityEvent:
		if !happened(r.values) {
			return nil, s.Validate(now)
		}
	}
	return &s, s.Validate(now)
}

// happened reports whether any event was counted. Sizes and window lengths don't count.
func happened(values map[string]float64) bool {
	for name, v := range values {
		if v != 0 && name != "period_seconds" && !strings.HasSuffix(name, "_bytes") {
			return true
		}
	}
	return false
}

// what returns a key that distinguishes this row from other rows with the same subject and time.
func (r *row) what() string {
	return r.event + "|" + strings.Join(slices.Sorted(maps.Keys(r.values)), ",")
}

// number reads an attribute that is a finite number, or a string that contains such a number.
func number(v *commonpb.AnyValue) (float64, bool) {
	f := math.NaN()
	switch x := v.GetValue().(type) {
	case *commonpb.AnyValue_IntValue:
		f = float64(x.IntValue)
	case *commonpb.AnyValue_DoubleValue:
		f = x.DoubleValue
	case *commonpb.AnyValue_StringValue:
		if parsed, err := strconv.ParseFloat(x.StringValue, 64); err == nil && strings.Trim(x.StringValue, "0123456789.+-eE") == "" {
			f = parsed
		}
	}
	return f, !math.IsNaN(f) && !math.IsInf(f, 0)
}

// size returns the number of data points of a metric. Only the getter for the metric's own type
// returns any points.
func size(m *metricspb.Metric) int {
	return len(m.GetGauge().GetDataPoints()) + len(m.GetSum().GetDataPoints()) + len(m.GetHistogram().GetDataPoints()) +
		len(m.GetExponentialHistogram().GetDataPoints()) + len(m.GetSummary().GetDataPoints())
}
