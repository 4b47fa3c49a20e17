package pixie

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	metricspb "go.opentelemetry.io/proto/otlp/metrics/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/protobuf/proto"

	"github.com/kernel-gossip/kernel-gossip/event"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

const then = 1772366390_000000001 // ten seconds before now

func attributes(pairs ...string) []*commonpb.KeyValue {
	var all []*commonpb.KeyValue
	for i := 0; i < len(pairs); i += 2 {
		all = append(all, &commonpb.KeyValue{Key: pairs[i], Value: &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: pairs[i+1]}}})
	}
	return all
}

func gauge(name string, value float64, at uint64, pairs ...string) *metricspb.Metric {
	return &metricspb.Metric{Name: name, Data: &metricspb.Metric_Gauge{Gauge: &metricspb.Gauge{DataPoints: []*metricspb.NumberDataPoint{{
		TimeUnixNano: at, Value: &metricspb.NumberDataPoint_AsDouble{AsDouble: value}, Attributes: attributes(pairs...),
	}}}}}
}

// resource returns a row in a separate ResourceMetrics, which is how Pixie's OTelExportSinkNode
// exports rows.
func resource(pairs []string, metrics ...*metricspb.Metric) *metricspb.ResourceMetrics {
	return &metricspb.ResourceMetrics{
		Resource:     &resourcepb.Resource{Attributes: attributes(pairs...)},
		ScopeMetrics: []*metricspb.ScopeMetrics{{Metrics: metrics}},
	}
}

func web() []string {
	return []string{"service.name", "shop/web-0", "k8s.pod.name", "shop/web-0", "k8s.container.name", "app", "k8s.node.name", "node-1"}
}

// signalOf returns the signal for metrics that have the same subject and time, and so form one row.
func signalOf(t *testing.T, metrics ...*metricspb.Metric) (*event.Signal, error) {
	t.Helper()
	r := readMetrics([]*metricspb.ResourceMetrics{resource(web(), metrics...)})
	require.Zero(t, r.rejected, r.faults)
	require.Len(t, r.all, 1)
	return r.all[0].signal(now)
}

func TestRowsBecomeSignals(t *testing.T) {
	type values = map[string]float64
	at := time.Unix(0, then).UTC()
	of := func(kind string, row values) *event.Signal {
		var metrics []*metricspb.Metric
		for name, v := range row {
			metrics = append(metrics, gauge("kernel_gossip."+kind+"."+name, v, then))
		}
		s, err := signalOf(t, metrics...)
		require.NoError(t, err)
		return s
	}
	memory := values{"major_faults": 812, "rss_bytes": 1 << 30}
	assert.Equal(t, &event.Signal{Source: event.SourcePixie, Values: memory, Head: event.Head{
		Type: event.TypeMemoryPressure, Once: true, Namespace: "shop", PodName: "web-0", ContainerName: "app", NodeName: "node-1", Timestamp: at,
	}}, of("memory_pressure", memory))
	assert.Nil(t, of("memory_pressure", values{"major_faults": 0, "rss_bytes": 5, "period_seconds": 30}), "nothing happened")
	assert.Equal(t, &event.Reported{Source: event.SourcePixie, Cores: 0.48, PeriodSeconds: 30, Observed: at},
		of("cpu_reported", values{"reported_cpu_usage": 0.48, "period_seconds": 30}).Reported)
	assert.Equal(t, &event.CPU{ThrottlePercentage: 92.3, CPULimit: new(1.0), ThrottleNs: new(uint64(2e9))},
		of("cpu_throttle", values{"throttle_percentage": 92.3, "cpu_limit": 1, "throttle_ns": 2e9}).CPU)
	assert.True(t, of("cpu_throttle", values{"throttle_percentage": 0}).Resolved)
	assert.Equal(t, values{"runqueue_wait_percent": 81}, of("cpu_starvation", values{"runqueue_wait_percent": 81}).Values)
	assert.Equal(t, &event.Birth{TotalSyscalls: 847, NamespaceOps: 12, CgroupWrites: 5, DurationNs: 1.5e9},
		of("pod_creation", values{"total_syscalls": 847, "namespace_ops": 12, "cgroup_writes": 5, "duration_ns": 1.5e9}).Birth)
}

func TestSubject(t *testing.T) {
	for name, c := range map[string]struct {
		resource, point []string
		want            subject
	}{
		"Pixie's form":                          {[]string{"k8s.pod.name", "shop/web-0"}, nil, subject{namespace: "shop", pod: "web-0"}},
		"with its namespace":                    {[]string{"k8s.pod.name", "shop/web-0", "k8s.namespace.name", "shop"}, nil, subject{namespace: "shop", pod: "web-0"}},
		"OpenTelemetry's form":                  {[]string{"k8s.pod.name", "web-0", "k8s.namespace.name", "shop", "k8s.pod.uid", "u"}, nil, subject{namespace: "shop", pod: "web-0", uid: "u"}},
		"attributes of the data point":          {[]string{"k8s.node.name", "n"}, []string{"k8s.pod.name", "shop/web-0", "k8s.container.name", "app"}, subject{namespace: "shop", pod: "web-0", container: "app", node: "n"}},
		"the data point overrides the resource": {[]string{"k8s.pod.name", "shop/web-0"}, []string{"k8s.pod.name", "bank/till-0"}, subject{namespace: "bank", pod: "till-0"}},
		"two namespaces":                        {[]string{"k8s.pod.name", "shop/web-0", "k8s.namespace.name", "bank"}, nil, subject{namespace: "bank", pod: "shop/web-0"}},
		"two slashes":                           {[]string{"k8s.pod.name", "shop/web/0"}, nil, subject{namespace: "shop", pod: "web/0"}},
		"nothing":                               {nil, nil, subject{}},
	} {
		assert.Equal(t, c.want, subject{}.with(attributes(c.resource...)).with(attributes(c.point...)), name)
	}
}

func TestRejects(t *testing.T) {
	hist := &metricspb.Metric{Name: "kernel_gossip.network_issue.drops", Data: &metricspb.Metric_Histogram{Histogram: &metricspb.Histogram{DataPoints: []*metricspb.HistogramDataPoint{{}, {}}}}}
	cumulative := &metricspb.Metric{Name: "kernel_gossip.network_issue.drops", Data: &metricspb.Metric_Sum{Sum: &metricspb.Sum{
		AggregationTemporality: metricspb.AggregationTemporality_AGGREGATION_TEMPORALITY_CUMULATIVE, DataPoints: []*metricspb.NumberDataPoint{{}}}}}
	empty := &metricspb.Metric{Name: "kernel_gossip.network_issue.drops", Data: &metricspb.Metric_Gauge{Gauge: &metricspb.Gauge{DataPoints: []*metricspb.NumberDataPoint{{}}}}}
	for want, c := range map[string]struct {
		metric *metricspb.Metric
		n      int
	}{
		`metric "http.server.duration": want kernel_gossip.`: {gauge("http.server.duration", 1, then), 1},
		`metric "kernel_gossip.cpu"`:                         {gauge("kernel_gossip.cpu", 1, then), 1},
		`metric "kernel_gossip.network_issue.Drops!"`:        {gauge("kernel_gossip.network_issue.Drops!", 1, then), 1},
		"want a gauge or a delta sum":                        {hist, 2},
		"a cumulative sum covers the whole lifetime":         {cumulative, 1},
		"has no value":           {empty, 1},
		"is not a finite number": {gauge("kernel_gossip.network_issue.drops", math.NaN(), then), 1},
	} {
		r := readMetrics([]*metricspb.ResourceMetrics{resource(web(), c.metric)})
		assert.Equal(t, c.n, r.rejected, want)
		assert.Empty(t, r.all, want)
		require.Len(t, r.faults, 1, want)
		assert.Contains(t, r.faults[0], want)
	}
}

func TestInvalidRowsNameTheField(t *testing.T) {
	for field, metrics := range map[string][]*metricspb.Metric{
		"time_unix_nano":        {gauge("kernel_gossip.network_issue.drops", 1, 0)},
		"timestamp":             {gauge("kernel_gossip.network_issue.drops", 1, 1)},
		"type":                  {gauge("kernel_gossip.http_errors.count", 1, then)},
		"throttle_percentage":   {gauge("kernel_gossip.cpu_throttle.cpu_limit", 1, then)},
		"reported_cpu_usage":    {gauge("kernel_gossip.cpu_reported.period_seconds", 1, then)},
		"cgroup_writes":         {gauge("kernel_gossip.pod_creation.total_syscalls", 1, then), gauge("kernel_gossip.pod_creation.namespace_ops", 1, then), gauge("kernel_gossip.pod_creation.duration_ns", 1, then)},
		"runqueue_wait_percent": {gauge("kernel_gossip.cpu_starvation.runqueue_wait_percent", 101, then)},
		"pod_name":              {gauge("kernel_gossip.network_issue.drops", 1, then, "k8s.pod.name", "shop/../etc")},
		"namespace":             {gauge("kernel_gossip.network_issue.drops", 1, then, "k8s.pod.name", "Shop/web-0")},
	} {
		_, err := signalOf(t, metrics...)
		var invalid *event.InvalidError
		require.ErrorAs(t, err, &invalid, field)
		assert.Equal(t, field, invalid.Field, err)
	}
}

// OTelExportSinkNode exports a row twice if its pod has two services.
func TestRowsOfTwoServicesAreMerged(t *testing.T) {
	other := append([]string{"service.name", "shop/other"}, web()[2:]...)
	r := readMetrics([]*metricspb.ResourceMetrics{
		resource(web(), gauge("kernel_gossip.network_issue.drops", 3, then)),
		resource(other, gauge("kernel_gossip.network_issue.drops", 3, then)),
	})
	assert.Len(t, r.all, 1)
	assert.Equal(t, 1, r.repeated)
	assert.Equal(t, 3.0, r.all[0].values["drops"])
}

func TestTooManyRows(t *testing.T) {
	points := make([]*metricspb.NumberDataPoint, MaxRows+7)
	for i := range points {
		points[i] = &metricspb.NumberDataPoint{TimeUnixNano: then + uint64(i), Value: &metricspb.NumberDataPoint_AsInt{AsInt: 1}}
	}
	r := readMetrics([]*metricspb.ResourceMetrics{resource(web(), &metricspb.Metric{Name: "kernel_gossip.network_issue.drops",
		Data: &metricspb.Metric_Gauge{Gauge: &metricspb.Gauge{DataPoints: points}}})})
	assert.Len(t, r.all, MaxRows)
	assert.Equal(t, 7, r.rejected)
}

// FuzzMapping checks that every resulting signal is valid and every point is accounted for.
func FuzzMapping(f *testing.F) {
	add := func(m proto.Message) {
		b, err := proto.Marshal(m)
		require.NoError(f, err)
		f.Add(b)
	}
	add(&metricspb.MetricsData{ResourceMetrics: []*metricspb.ResourceMetrics{resource(web(),
		gauge("kernel_gossip.cpu_throttle.throttle_percentage", 92.3, then), gauge("kernel_gossip.network_issue.drops", 3, then, "k8s.pod.name", "a/b"))}})
	add(&metricspb.MetricsData{ResourceMetrics: []*metricspb.ResourceMetrics{resource(web(),
		gauge("kernel_gossip.pod_creation.total_syscalls", 1e300, then), gauge("kernel_gossip.cpu_reported.reported_cpu_usage", math.Inf(1), then))}})
	add(&tracepb.TracesData{ResourceSpans: []*tracepb.ResourceSpans{{Resource: &resourcepb.Resource{Attributes: attributes(web()...)},
		ScopeSpans: []*tracepb.ScopeSpans{{Spans: []*tracepb.Span{{Name: "kernel_gossip.security_event.exec", EndTimeUnixNano: then, Attributes: attributes("n", "1")}}}}}}})
	f.Fuzz(func(t *testing.T, b []byte) {
		var metrics metricspb.MetricsData
		var spans tracepb.TracesData
		memory := newSeen()
		judge := func(r *rows) {
			for _, row := range r.all {
				s, err := row.signal(now)
				var invalid *event.InvalidError
				switch {
				case err != nil:
					require.ErrorAs(t, err, &invalid)
					require.Less(t, len(err.Error()), 1000)
				case s != nil:
					require.NoError(t, s.Validate(now))
					require.True(t, memory.claim(row))
					require.False(t, memory.claim(row))
					require.LessOrEqual(t, len(memory.combined(row)), event.MaxValues)
				}
			}
			for _, fault := range r.faults {
				require.Less(t, len(fault), 1000)
			}
		}
		if proto.Unmarshal(b, &metrics) == nil {
			points := 0
			for _, resource := range metrics.GetResourceMetrics() {
				for _, scope := range resource.GetScopeMetrics() {
					for _, m := range scope.GetMetrics() {
						points += size(m)
					}
				}
			}
			r := readMetrics(metrics.GetResourceMetrics())
			judge(r)
			taken := 0
			for _, row := range r.all {
				taken += row.points
			}
			require.LessOrEqual(t, r.rejected+r.repeated+taken, points) // The remaining points have no recorded value.
		}
		if proto.Unmarshal(b, &spans) == nil {
			judge(readSpans(spans.GetResourceSpans()))
		}
	})
}

func TestSeen(t *testing.T) {
	m := newSeen()
	row := func(at uint64, values map[string]float64) *row {
		return &row{rowKey: rowKey{kind: event.TypeNetworkIssue, subject: subject{namespace: "shop", pod: "web-0"}, nanos: at}, values: values}
	}
	drops := row(then, map[string]float64{"drops": 3})
	assert.True(t, m.claim(drops))
	assert.False(t, m.claim(drops), "windows overlap")
	m.release(drops)
	assert.True(t, m.claim(drops), "it was not stored")
	assert.True(t, m.claim(row(then, map[string]float64{"tcp_retransmits": 1})), "another script's value with the same time is new")
	assert.True(t, m.claim(row(then-1, map[string]float64{"drops": 1})), "a late row is not a duplicate")

	assert.Equal(t, map[string]float64{"drops": 3}, m.combined(drops))
	second := uint64(time.Second)
	assert.Equal(t, map[string]float64{"drops": 3, "tcp_retransmits": 9}, m.combined(row(then+30*second, map[string]float64{"tcp_retransmits": 9})))
	assert.Equal(t, map[string]float64{"drops": 4, "tcp_retransmits": 9}, m.combined(row(then+40*second, map[string]float64{"drops": 4})))
	assert.Equal(t, map[string]float64{"x": 1}, m.combined(row(then+1000*second, map[string]float64{"x": 1})), "old values are dropped")

	for i := range maxSubjects + 10 {
		r := row(then, map[string]float64{"drops": 1})
		r.subject.pod = strings.Repeat("a", i%7) + string(rune('a'+i%26)) + time.Duration(i).String()
		m.claim(r)
	}
	assert.Equal(t, maxSubjects, m.subjects.Len())
}
