package intake

import (
	"encoding/json"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	collectormetrics "go.opentelemetry.io/proto/otlp/collector/metrics/v1"
	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	metricspb "go.opentelemetry.io/proto/otlp/metrics/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	"google.golang.org/protobuf/proto"
)

const export = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"

// takes calls the function decode, and returns how much memory the result occupies.
func takes(decode func() any) int64 {
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	kept := decode()
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(kept)
	return int64(after.HeapAlloc) - int64(before.HeapAlloc)
}

func array(value string) []byte {
	const size = 1 << 20
	return []byte("[" + strings.TrimSuffix(strings.Repeat(value+",", size/(len(value)+1)), ",") + "]")
}

func TestCostOfJSON(t *testing.T) {
	for _, value := range []string{`{}`, `0`, `""`, `[]`, `{"":0}`, `{"":{}}`, `[[[[0]]]]`, `{"a":1,"b":"c","d":[1,2]}`, `"text that is longer, with a comma"`} {
		content := array(value)
		real := takes(func() any {
			var v any
			assert.NoError(t, json.Unmarshal(content, &v))
			return v
		})
		cost := jsonCost(content)
		t.Logf("%-30s %4d MiB, taken for %4d", value, real>>20, cost>>20)
		assert.GreaterOrEqual(t, cost, real, value)
	}
}

// collected returns a countedRequest with the given number of data points. The request looks as if an
// OpenTelemetry Collector had sent it.
func collected(points int) *collectormetrics.ExportMetricsServiceRequest {
	text := func(key, value string) *commonpb.KeyValue {
		return &commonpb.KeyValue{Key: key, Value: &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: value}}}
	}
	gauge := &metricspb.Gauge{}
	for i := range points {
		gauge.DataPoints = append(gauge.DataPoints, &metricspb.NumberDataPoint{
			TimeUnixNano: uint64(i), Value: &metricspb.NumberDataPoint_AsDouble{AsDouble: 0.5},
			Attributes: []*commonpb.KeyValue{text("k8s.namespace.name", "shop"), text("k8s.pod.name", fmt.Sprintf("web-%d", i)), text("k8s.container.name", "app")},
		})
	}
	return &collectormetrics.ExportMetricsServiceRequest{ResourceMetrics: []*metricspb.ResourceMetrics{{
		ScopeMetrics: []*metricspb.ScopeMetrics{{Metrics: []*metricspb.Metric{{Name: "m", Data: &metricspb.Metric_Gauge{Gauge: gauge}}}}},
	}}}
}

func TestCostOfProtobuf(t *testing.T) {
	empty := &collectormetrics.ExportMetricsServiceRequest{ResourceMetrics: []*metricspb.ResourceMetrics{{Resource: &resourcepb.Resource{}}}}
	for range 500_000 {
		empty.ResourceMetrics[0].Resource.Attributes = append(empty.ResourceMetrics[0].Resource.Attributes, &commonpb.KeyValue{})
	}
	buckets := collected(1)
	buckets.ResourceMetrics[0].ScopeMetrics[0].Metrics[0].Data = &metricspb.Metric_ExponentialHistogram{ExponentialHistogram: &metricspb.ExponentialHistogram{
		DataPoints: []*metricspb.ExponentialHistogramDataPoint{{Positive: &metricspb.ExponentialHistogramDataPoint_Buckets{BucketCounts: make([]uint64, 1<<20)}}},
	}}
	for name, message := range map[string]proto.Message{"of a Collector": collected(35_000), "of empty attributes": empty, "of packed numbers": buckets} {
		content, err := proto.Marshal(message)
		require.NoError(t, err)
		real := takes(func() any {
			m := &collectormetrics.ExportMetricsServiceRequest{}
			assert.NoError(t, proto.Unmarshal(content, m))
			return m
		})
		cost := protobufCost(export, content)
		t.Logf("%-20s of %d KiB: %4d MiB, taken for %4d", name, len(content)>>10, real>>20, cost>>20)
		assert.GreaterOrEqual(t, cost, real, name)
		if name == "of a Collector" {
			assert.Less(t, cost, int64(maxCost), "an ordinary message of the largest size is accepted")
		}
	}
	assert.Zero(t, protobufCost("/no.Service/Export", []byte("\x0a\x00")))
}
