package operator

import (
	"context"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	collectormetrics "go.opentelemetry.io/proto/otlp/collector/metrics/v1"
	commonpb "go.opentelemetry.io/proto/otlp/common/v1"
	metricspb "go.opentelemetry.io/proto/otlp/metrics/v1"
	resourcepb "go.opentelemetry.io/proto/otlp/resource/v1"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/nettest"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
	"github.com/kernel-gossip/kernel-gossip/operator/pixie"
)

// counter counts accepted signals.
type counter struct{ atomic.Int64 }

func (c *counter) Accept(context.Context, event.Signal) error {
	c.Add(1)
	return nil
}

func connect(t *testing.T, sink *counter, opts intake.GuardOptions) *grpc.ClientConn {
	t.Helper()
	opts.Logger = slog.New(slog.DiscardHandler)
	address := nettest.ReservedAddress(t)
	end, err := serveOTLP(t.Context(), address, "", intake.NewGuard(opts), pixie.NewOTLPHandler(sink, pixie.OTLPOptions{}), opts.Logger)
	require.NoError(t, err)
	t.Cleanup(end)
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, conn.Close()) })
	return conn
}

// drops returns a request that reports dropped packets of a pod.
func drops(padding int) *collectormetrics.ExportMetricsServiceRequest {
	text := func(key, value string) *commonpb.KeyValue {
		return &commonpb.KeyValue{Key: key, Value: &commonpb.AnyValue{Value: &commonpb.AnyValue_StringValue{StringValue: value}}}
	}
	return &collectormetrics.ExportMetricsServiceRequest{ResourceMetrics: []*metricspb.ResourceMetrics{{
		Resource: &resourcepb.Resource{Attributes: []*commonpb.KeyValue{text("k8s.namespace.name", "shop"), text("k8s.pod.name", "web-0"), text("padding", strings.Repeat("x", padding))}},
		ScopeMetrics: []*metricspb.ScopeMetrics{{Metrics: []*metricspb.Metric{{
			Name: "kernel_gossip.network_issue.drops",
			Data: &metricspb.Metric_Gauge{Gauge: &metricspb.Gauge{DataPoints: []*metricspb.NumberDataPoint{{
				TimeUnixNano: uint64(time.Now().UnixNano()), Value: &metricspb.NumberDataPoint_AsDouble{AsDouble: 3},
			}}}},
		}}}},
	}}}
}

func retries(err error) bool {
	for _, d := range status.Convert(err).Details() {
		if _, ok := d.(*errdetails.RetryInfo); ok {
			return true
		}
	}
	return false
}

func TestTokenOfOTLP(t *testing.T) {
	path := filepath.Join(t.TempDir(), "token")
	require.NoError(t, os.WriteFile(path, []byte("secret\n"), 0o600))
	bearer, err := intake.NewBearer(path)
	require.NoError(t, err)
	stored := &counter{}
	client := collectormetrics.NewMetricsServiceClient(connect(t, stored, intake.GuardOptions{Shared: bearer}))
	for header, want := range map[string]codes.Code{"": codes.Unauthenticated, "Bearer wrong": codes.Unauthenticated, "Basic secret": codes.Unauthenticated, "Bearer secret": codes.OK} {
		_, err := client.Export(metadata.AppendToOutgoingContext(t.Context(), "authorization", header), drops(0))
		assert.Equal(t, want, status.Code(err), "%q: %v", header, err)
	}
	assert.EqualValues(t, 1, stored.Load())

	require.NoError(t, os.Remove(path))
	_, err = client.Export(metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer secret"), drops(0))
	assert.Equal(t, codes.Unavailable, status.Code(err), err)
	assert.True(t, retries(err))
	assert.NotContains(t, err.Error(), path)
}

func TestOversized(t *testing.T) {
	stored := &counter{}
	client := collectormetrics.NewMetricsServiceClient(connect(t, stored, intake.GuardOptions{}))
	for name, options := range map[string][]grpc.CallOption{"plain": nil, "compressed to 4 KiB": {grpc.UseCompressor(gzip.Name)}} {
		_, err := client.Export(t.Context(), drops(pixie.MaxMessageBytes), options...)
		assert.Equal(t, codes.ResourceExhausted, status.Code(err), "%s: %v", name, err)
		assert.False(t, retries(err), "%s: sending the same again does not help", name)
	}
	assert.Zero(t, stored.Load())
}

// An incomplete message times out, and other requests are served meanwhile.
func TestASlowMessageIsCutOff(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stall := func(conn *grpc.ClientConn) grpc.ClientStream {
		stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true}, "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export")
		require.NoError(t, err)
		return stream
	}
	stalled := stall(connect(t, &counter{}, intake.GuardOptions{Timeout: 50 * time.Millisecond}))
	assert.ErrorContains(t, stalled.RecvMsg(&emptypb.Empty{}), "DeadlineExceeded desc = the body did not arrive")

	// This server has a long timeout, so that the complete message cannot be late on a busy machine.
	stored := &counter{}
	conn := connect(t, stored, intake.GuardOptions{Timeout: time.Hour})
	stall(conn)
	_, err := collectormetrics.NewMetricsServiceClient(conn).Export(ctx, drops(0))
	require.NoError(t, err)
	assert.EqualValues(t, 1, stored.Load())
}

// Clients that don't speak HTTP/2 do not block the server.
func TestOtherProtocolsAtTheOTLPPort(t *testing.T) {
	conn := connect(t, &counter{}, intake.GuardOptions{})
	for name, send := range map[string]string{"HTTP/1": "POST / HTTP/1.1\r\nHost: x\r\n\r\n", "noise": strings.Repeat("\x00\xff", 4096)} {
		c, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", conn.Target())
		require.NoError(t, err)
		t.Cleanup(func() { _ = c.Close() })
		_, _ = c.Write([]byte(send)) // The server may already have closed the connection.
		require.NoError(t, c.SetReadDeadline(time.Now().Add(30*time.Second)))
		_, err = io.Copy(io.Discard, c)
		assert.NotErrorIs(t, err, os.ErrDeadlineExceeded, name)
	}
	_, err := collectormetrics.NewMetricsServiceClient(conn).Export(t.Context(), drops(0))
	require.NoError(t, err)
}
