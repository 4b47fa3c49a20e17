package recording_test

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/recording"
)

// scrape returns a response in the protobuf format, which Prometheus prefers.
func scrape(t *testing.T, text string, more ...*dto.MetricFamily) []recording.Scrape {
	t.Helper()
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	require.NoError(t, err)
	format := expfmt.NewFormat(expfmt.TypeProtoDelim)
	var body bytes.Buffer
	encoder := expfmt.NewEncoder(&body, format)
	for _, f := range append(slices.Collect(maps.Values(families)), more...) {
		require.NoError(t, encoder.Encode(f))
	}
	return []recording.Scrape{{Target: recording.Target{Job: "j", Instance: "i"}, Type: string(format), Body: body.Bytes()}}
}

func TestRecordingIsALoadCommand(t *testing.T) {
	native := &dto.MetricFamily{
		Name: new("wait_seconds"), Type: dto.MetricType_HISTOGRAM.Enum(),
		Metric: []*dto.Metric{{Histogram: &dto.Histogram{
			SampleCount: proto.Uint64(7), SampleSum: new(0.5), Schema: proto.Int32(0),
			ZeroCount: proto.Uint64(1), ZeroThreshold: new(0.25),
			PositiveSpan:  []*dto.BucketSpan{{Offset: proto.Int32(-3), Length: proto.Uint32(2)}, {Offset: proto.Int32(2), Length: proto.Uint32(1)}},
			PositiveDelta: []int64{1, 1, 1},
		}}},
	}
	// The parser of test scripts rejects an empty list of buckets.
	empty := &dto.MetricFamily{
		Name: new("empty"), Type: dto.MetricType_HISTOGRAM.Enum(),
		Metric: []*dto.Metric{{Histogram: &dto.Histogram{Schema: proto.Int32(3), ZeroThreshold: new(0.5)}}},
	}
	const classic = `# TYPE d histogram
d_bucket{le="0.5"} 1
d_bucket{le="+Inf"} 2
d_sum 3
d_count 2
`
	var r recording.Recording
	keep := func(_ string, labels map[string]string) bool { return labels["path"] != "left out" }
	const first = "# TYPE runs_total counter\nruns_total{path=\"a\\\\x2d\",pod=\"\"} 1790000001.5\nruns_total{path=\"left out\"} 1\n"
	require.NoError(t, r.Add(scrape(t, first+classic, native, empty), keep))
	for range 3 {
		require.NoError(t, r.Add(scrape(t, "# TYPE late gauge\nlate 0.5\n"), keep))
	}
	require.NoError(t, r.Add(scrape(t, first), keep))

	var out bytes.Buffer
	require.NoError(t, r.Write(&out, "Why.\nHow.", 15*time.Second))
	assert.Equal(t, `# Why.
# How.
load 15s
  d_bucket{instance="i",job="j",le="+Inf"} 2
  d_bucket{instance="i",job="j",le="0.5"} 1
  d_count{instance="i",job="j"} 2
  d_sum{instance="i",job="j"} 3
  empty{instance="i",job="j"} {{schema:3 z_bucket_w:0.5}}
  late{instance="i",job="j"} _ 0.5x2
  runs_total{instance="i",job="j",path="a\\x2d"} 1790000001.5 _x3 1790000001.5
  up{instance="i",job="j"} 1x4
  wait_seconds{instance="i",job="j"} {{count:7 sum:0.5 z_bucket:1 z_bucket_w:0.25 offset:-3 buckets:[1 2 0 0 3]}}
`, out.String())
}
