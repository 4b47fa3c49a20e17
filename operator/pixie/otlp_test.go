package pixie

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	collectormetrics "go.opentelemetry.io/proto/otlp/collector/metrics/v1"
	collectortrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	metricspb "go.opentelemetry.io/proto/otlp/metrics/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	tracepb "go.opentelemetry.io/proto/otlp/trace/v1"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// recorder is a sink that stores signals, or fails if the test sets the field fail.
type recorder struct {
	mu   sync.Mutex
	kept []event.Signal
	fail map[string]error // the error to return for the next signal of each type
}

func (k *recorder) Accept(_ context.Context, s event.Signal) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if err := k.fail[s.Type]; err != nil {
		delete(k.fail, s.Type)
		return err
	}
	k.kept = append(k.kept, s)
	return nil
}

func (k *recorder) all() []event.Signal {
	k.mu.Lock()
	defer k.mu.Unlock()
	return append([]event.Signal{}, k.kept...)
}

// start serves on loopback and returns a connection to the server.
func start(t *testing.T, sink intake.Sink, opts OTLPOptions) *grpc.ClientConn {
	t.Helper()
	opts.Now = func() time.Time { return now }
	server := httptest.NewUnstartedServer(NewOTLPHandler(sink, opts))
	server.Config.Protocols = new(http.Protocols)
	server.Config.Protocols.SetUnencryptedHTTP2(true)
	server.Start()
	t.Cleanup(server.Close)
	conn, err := grpc.NewClient(server.Listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, conn.Close()) })
	return conn
}

func request(metrics ...*metricspb.Metric) *collectormetrics.ExportMetricsServiceRequest {
	return &collectormetrics.ExportMetricsServiceRequest{ResourceMetrics: []*metricspb.ResourceMetrics{resource(web(), metrics...)}}
}

// retryAfter returns the RetryInfo of an error, or zero.
func retryAfter(err error) time.Duration {
	for _, d := range status.Convert(err).Details() {
		if info, ok := d.(*errdetails.RetryInfo); ok {
			return info.GetRetryDelay().AsDuration()
		}
	}
	return 0
}

func TestExport(t *testing.T) {
	k, registry := &recorder{}, prometheus.NewRegistry()
	conn := start(t, k, OTLPOptions{Registerer: registry})
	client := collectormetrics.NewMetricsServiceClient(conn)

	// Pixie uses the same compression.
	resp, err := client.Export(t.Context(), request(
		gauge("kernel_gossip.network_issue.drops", 3, then),
		gauge("kernel_gossip.network_issue.rx_errors", 1, then),
		gauge("kernel_gossip.memory_pressure.major_faults", 0, then),
		gauge("kernel_gossip.cpu_throttle.throttle_percentage", 192, then),
		gauge("process.cpu.time", 1, then),
	), grpc.UseCompressor(gzip.Name))
	require.NoError(t, err)
	assert.EqualValues(t, 2, resp.GetPartialSuccess().GetRejectedDataPoints())
	assert.Contains(t, resp.GetPartialSuccess().GetErrorMessage(), `metric "process.cpu.time"`)
	assert.Contains(t, resp.GetPartialSuccess().GetErrorMessage(), "throttle_percentage: must be between 0 and 100")
	require.Len(t, k.all(), 1)
	assert.Equal(t, map[string]float64{"drops": 3, "rx_errors": 1}, k.all()[0].Values)

	// Because windows overlap, the same row arrives again together with a newer row.
	resp, err = client.Export(t.Context(), request(
		gauge("kernel_gossip.network_issue.drops", 3, then), gauge("kernel_gossip.network_issue.rx_errors", 1, then),
		gauge("kernel_gossip.network_issue.drops", 5, then+30), gauge("kernel_gossip.network_issue.rx_errors", 1, then+30)))
	require.NoError(t, err)
	assert.Nil(t, resp.GetPartialSuccess(), "a repeated row is a success")
	require.Len(t, k.all(), 2)
	assert.Equal(t, 5.0, k.all()[1].Values["drops"])
	assert.NoError(t, testutil.GatherAndCompare(registry, strings.NewReader(`
# HELP kernel_gossip_operator_otlp_rows_total Events and rows received over OTLP, by result. A row contains all values of one subject at one time.
# TYPE kernel_gossip_operator_otlp_rows_total counter
kernel_gossip_operator_otlp_rows_total{result="capped"} 0
kernel_gossip_operator_otlp_rows_total{result="duplicate"} 1
kernel_gossip_operator_otlp_rows_total{result="failed"} 0
kernel_gossip_operator_otlp_rows_total{result="ignored"} 1
kernel_gossip_operator_otlp_rows_total{result="invalid"} 1
kernel_gossip_operator_otlp_rows_total{result="stored"} 2
`), "kernel_gossip_operator_otlp_rows_total"))
}

func TestExportTrace(t *testing.T) {
	k := &recorder{}
	client := collectortrace.NewTraceServiceClient(start(t, k, OTLPOptions{}))
	resp, err := client.Export(t.Context(), &collectortrace.ExportTraceServiceRequest{ResourceSpans: []*tracepb.ResourceSpans{{
		Resource: &resourcepb.Resource{Attributes: attributes(web()...)},
		ScopeSpans: []*tracepb.ScopeSpans{{Spans: []*tracepb.Span{
			{Name: "kernel_gossip.security_event.exec", EndTimeUnixNano: then + 1},
			{Name: "kernel_gossip.security_event.exec", EndTimeUnixNano: then, Attributes: attributes("pages", "4096", "comm", "java", "0x", "12", "hex", "0x10")},
			{Name: "kernel_gossip.security_event.exec", EndTimeUnixNano: then, Attributes: attributes("duplicate", "1")},
			{Name: "GET /", EndTimeUnixNano: then},
		}}},
	}}})
	require.NoError(t, err)
	assert.EqualValues(t, 1, resp.GetPartialSuccess().GetRejectedSpans())
	require.Len(t, k.all(), 2)
	assert.True(t, k.all()[0].Timestamp.Before(k.all()[1].Timestamp), "in the order in which they happened")
	assert.Equal(t, event.TypeSecurityEvent, k.all()[0].Type)
	assert.Equal(t, map[string]float64{"exec": 1, "pages": 4096}, k.all()[0].Values)
}

func TestStoreFailuresAreRetryable(t *testing.T) {
	k := &recorder{fail: map[string]error{event.TypeNetworkIssue: errors.New("the API server is away")}}
	client := collectormetrics.NewMetricsServiceClient(start(t, k, OTLPOptions{}))
	req := request(gauge("kernel_gossip.network_issue.drops", 3, then), gauge("kernel_gossip.memory_pressure.major_faults", 9, then))
	_, err := client.Export(t.Context(), req)
	assert.Equal(t, codes.Unavailable, status.Code(err), err)
	assert.Equal(t, retryStore, retryAfter(err))
	assert.ErrorContains(t, err, "1 of 2 could not be stored; retry the request: the API server is away")
	_, err = client.Export(t.Context(), req)
	require.NoError(t, err)
	assert.Len(t, k.all(), 2, "what was stored the first time is not stored twice")
}

func TestObjectLimitIsNotRetryable(t *testing.T) {
	k := &recorder{fail: map[string]error{event.TypeNetworkIssue: event.ErrCapacity}}
	client := collectormetrics.NewMetricsServiceClient(start(t, k, OTLPOptions{}))
	resp, err := client.Export(t.Context(), request(gauge("kernel_gossip.network_issue.drops", 3, then)))
	require.NoError(t, err)
	assert.EqualValues(t, 1, resp.GetPartialSuccess().GetRejectedDataPoints())
}

func TestMalformed(t *testing.T) {
	k := &recorder{}
	conn := start(t, k, OTLPOptions{})
	// A message that is not an ExportMetricsServiceRequest.
	junk := &emptypb.Empty{}
	junk.ProtoReflect().SetUnknown([]byte{0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f, 0x01})
	err := conn.Invoke(t.Context(), "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export", junk, &emptypb.Empty{})
	assert.Equal(t, codes.Internal, status.Code(err), err)
	assert.Zero(t, retryAfter(err))
	err = conn.Invoke(t.Context(), "/opentelemetry.proto.collector.logs.v1.LogsService/Export", &emptypb.Empty{}, &emptypb.Empty{})
	assert.Equal(t, codes.Unimplemented, status.Code(err), err)
	assert.Empty(t, k.all())
}
