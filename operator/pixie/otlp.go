package pixie

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	collectormetrics "go.opentelemetry.io/proto/otlp/collector/metrics/v1"
	collectortrace "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	_ "google.golang.org/grpc/encoding/gzip" // used by Pixie and Collectors
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// This file implements the endpoint for OTLP over gRPC, OpenTelemetry's protocol. OTLP is the
// only format that Pixie can export (px.export with px.otel.Data), and every OpenTelemetry
// Collector supports it.
//
// The endpoint accepts data with these names:
//
//	gauges and delta sums   kernel_gossip.<signal type>.<value>
//	spans                   kernel_gossip.<signal type>.<event>, one event each
//
// Package event defines the signal types and values. A row consists of all values with the same
// subject and time, and becomes one signal. The subject comes from the attributes
// k8s.namespace.name, k8s.pod.name, k8s.container.name, k8s.pod.uid and k8s.node.name of the
// resource or the data point. A pod name in Pixie's form "namespace/pod" is split.
//
// Each value counts only once per subject and time, because duplicates are common. Pixie's windows
// overlap by a second (query_broker/script_runner), Collectors repeat requests that timed out, and
// Pixie repeats a row for each service of a pod.
//
// Responses follow the protocol (opentelemetry.io/docs/specs/otlp):
//
//	OK                  stored. Numbers that can never be stored are counted and
//	                    described in partial_success; a retry will not help
//	UNAUTHENTICATED     missing or wrong token; the message is not read
//	RESOURCE_EXHAUSTED  larger than 4 MiB; or, with RetryInfo, too many requests
//	UNAVAILABLE         with RetryInfo: the store failed; retry

// MaxMessageBytes limits a message, before and after decompression.
const MaxMessageBytes = 4 << 20

// OTLPOptions of the server; the zero value works.
type OTLPOptions struct {
	Logger     *slog.Logger
	Registerer prometheus.Registerer
	// Now is the clock. Default time.Now.
	Now func() time.Time
}

const (
	storeTimeout   = 10 * time.Second // for one request
	retryStore     = 5 * time.Second
	serviceMetrics = "metrics"
	serviceTrace   = "trace"
)

type server struct {
	sink    intake.Sink
	opts    OTLPOptions
	seen    *seen
	metrics *metrics
}

// NewOTLPHandler returns a handler for OTLP over gRPC, which needs HTTP/2, and registers its metrics. Like
// prometheus.MustRegister, it panics if they are already registered.
func NewOTLPHandler(sink intake.Sink, opts OTLPOptions) http.Handler {
	opts.Logger = cmp.Or(opts.Logger, slog.New(slog.DiscardHandler))
	if opts.Now == nil {
		opts.Now = time.Now
	}
	s := &server{sink: sink, opts: opts, seen: newSeen(), metrics: newMetrics(opts.Registerer)}
	handler := grpc.NewServer(grpc.MaxRecvMsgSize(MaxMessageBytes))
	collectormetrics.RegisterMetricsServiceServer(handler, metricsService{server: s})
	collectortrace.RegisterTraceServiceServer(handler, traceService{server: s})
	return handler
}

type metricsService struct {
	collectormetrics.UnimplementedMetricsServiceServer
	server *server
}

// Export implements the protocol's MetricsService.
func (m metricsService) Export(ctx context.Context, req *collectormetrics.ExportMetricsServiceRequest) (*collectormetrics.ExportMetricsServiceResponse, error) {
	rejected, message, err := m.server.take(ctx, serviceMetrics, func() *rows { return readMetrics(req.GetResourceMetrics()) })
	if err != nil {
		return nil, err
	}
	resp := &collectormetrics.ExportMetricsServiceResponse{}
	if rejected > 0 {
		resp.PartialSuccess = &collectormetrics.ExportMetricsPartialSuccess{RejectedDataPoints: int64(rejected), ErrorMessage: message}
	}
	return resp, nil
}

type traceService struct {
	collectortrace.UnimplementedTraceServiceServer
	server *server
}

// Export implements the protocol's TraceService.
func (t traceService) Export(ctx context.Context, req *collectortrace.ExportTraceServiceRequest) (*collectortrace.ExportTraceServiceResponse, error) {
	rejected, message, err := t.server.take(ctx, serviceTrace, func() *rows { return readSpans(req.GetResourceSpans()) })
	if err != nil {
		return nil, err
	}
	resp := &collectortrace.ExportTraceServiceResponse{}
	if rejected > 0 {
		resp.PartialSuccess = &collectortrace.ExportTracePartialSuccess{RejectedSpans: int64(rejected), ErrorMessage: message}
	}
	return resp, nil
}

// take stores the rows of a request. It returns the number of data points that can never be stored,
// and a message with the reasons.
func (s *server) take(ctx context.Context, service string, read func() *rows) (rejected int, message string, err error) {
	defer func(start time.Time) {
		s.metrics.duration.WithLabelValues(service, status.Code(err).String()).Observe(time.Since(start).Seconds())
	}(time.Now())
	r := read()
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	count := func(result string, n int) { s.metrics.rows.WithLabelValues(result).Add(float64(n)) }
	refuse := func(row *row, err error) {
		r.reject(row.points, "%.80q of %.80q/%.80q: %v", row.kind, row.subject.namespace, row.subject.pod, err)
	}
	slices.SortStableFunc(r.all, func(a, b *row) int { return cmp.Compare(a.nanos, b.nanos) })
	var taken []*row
	var signals []event.Signal
	for _, row := range r.all {
		// Validate this row's values before adding the values of other rows.
		sig, err := row.signal(s.opts.Now())
		switch {
		case err != nil:
			count(event.ResultInvalid, 1)
			refuse(row, err)
		case sig == nil:
			count(resultIgnored, 1)
		case !s.seen.claim(row):
			count(resultDuplicate, 1)
		default:
			if sig.Values != nil {
				sig.Values = s.seen.combined(row)
			}
			taken, signals = append(taken, row), append(signals, *sig)
		}
	}
	var failed int
	var fault error
	for i, err := range intake.Store(ctx, s.sink, signals) {
		result := event.ResultOf(err)
		count(result, 1)
		switch result {
		case event.ResultFailed:
			failed, fault = failed+1, err
			s.seen.release(taken[i])
		case event.ResultCapped: // a later retry may succeed, after objects have been deleted
			s.seen.release(taken[i])
			refuse(taken[i], err)
		case event.ResultInvalid:
			refuse(taken[i], err)
		}
	}
	count(resultDuplicate, r.repeated)
	s.metrics.rejected.WithLabelValues(service).Add(float64(r.rejected))
	message = strings.Join(r.faults, "; ")
	if r.rejected > 0 {
		s.opts.Logger.Warn("Rejected part of an OTLP request", "service", service, "rejected", r.rejected, "err", message)
	}
	if failed > 0 {
		s.opts.Logger.Warn("Failed to store OTLP data; the sender should retry", "service", service, "failed", failed, "of", len(r.all), "err", fault)
		// OTLP senders retry after UNAVAILABLE.
		again, err := status.New(codes.Unavailable, fmt.Sprintf("%d of %d could not be stored; retry the request: %v", failed, len(r.all), fault)).
			WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(retryStore)})
		return 0, "", cmp.Or(err, again.Err())
	}
	return r.rejected, message, nil
}
