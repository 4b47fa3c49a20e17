package store

import (
	"context"
	"slices"
	"time"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// recordsTimeout leaves time to write the finding if exporters are unreachable.
const recordsTimeout = 5 * time.Second

// UseExporters lets the store measure the effect of a new CPU limit, and find what used the quota. It may be
// called while the store runs.
func (s *storage) UseExporters(read verdict.RecordReader) { s.readRecords.Store(&read) }

// queryReplicas returns a query for the nodes of the given replicas.
func queryReplicas(w *v1alpha1.WorkloadWhisper, replicas []verdict.Replica, span event.Span) verdict.RecordQuery {
	q := verdict.RecordQuery{Workload: w.Ref(), Container: w.Spec.ContainerName, Span: span}
	for _, r := range replicas {
		if r.Node != "" && !slices.Contains(q.Nodes, r.Node) {
			q.Nodes = append(q.Nodes, r.Node)
		}
	}
	return q
}

// awaitsEffect reports whether the last change of a finding is still being measured. w may be nil.
func (s *storage) awaitsEffect(w *v1alpha1.WorkloadWhisper) bool {
	return s.readRecords.Load() != nil && verdict.IsEffectDue(verdict.LastChange(w), s.opts.Now())
}

// measureEffect measures how a container has run since the last change of its CPU limit, from the
// exporters' records. It returns nil if no measurement is due or possible. w may be nil.
func (s *storage) measureEffect(ctx context.Context, w *v1alpha1.WorkloadWhisper, replicas []verdict.Replica) *verdict.Effect {
	last := verdict.LastChange(w)
	now := s.opts.Now()
	hasRun := verdict.AwaitsRun(last, now) && len(replicas) > 0
	isDue := verdict.IsEffectDue(last, now) || verdict.AwaitsProof(last, now) || hasRun
	if !isDue || s.readRecords.Load() == nil {
		return nil
	}

	meter := s.measureLimit(ctx, queryReplicas(w, replicas, verdict.SpanAfter(last, now)), last.LimitCores)
	e := meter.Worst()
	if e == nil {
		return nil
	}
	for _, r := range replicas {
		isMeasured := meter.Has(r.Name) && event.SameLimit(r.LimitCores, last.LimitCores)
		if !r.Ended && !r.Pending && !isMeasured {
			e.Unmeasured++
		}
	}

	e.DropIncomparable(last.Before)

	hadLatency := verdict.IsRecorded(last) && last.After.SlowestRequestsSeconds != nil
	isFirstLatency := e.SlowestRequestsSeconds != nil && !hadLatency && verdict.IsEffectDue(last, now)
	if isFirstLatency && last.Before.SlowestRequestsSeconds == nil {
		e.Before = s.measureOldLimit(ctx, w, last)
	}

	return e
}

// measureOldLimit is for a limit that was changed before any source had reported its latency. It asks all
// nodes, because the old pods are gone.
func (s *storage) measureOldLimit(ctx context.Context, w *v1alpha1.WorkloadWhisper, c *v1alpha1.WorkloadChange) v1alpha1.Performance {
	q := verdict.RecordQuery{Workload: w.Ref(), Container: w.Spec.ContainerName, AllNodes: true, Span: verdict.SpanBefore(c)}
	before := s.measureLimit(ctx, q, c.FromCores).Worst()
	if before == nil {
		return v1alpha1.Performance{}
	}

	if !harm.MissesQueue(before.Performance) {
		before.QueueSeconds = nil
		before.Saturated = false
	}
	before.RareRequestDelaySeconds = nil // Only the exporter decides whether requests are rare.
	before.Restarts = nil                // The records cover only the last minutes.
	return before.Performance
}

func (s *storage) measureLimit(ctx context.Context, q verdict.RecordQuery, cores float64) *verdict.Meter {
	ctx, cancel := context.WithTimeout(ctx, recordsTimeout)
	defer cancel()

	meter := verdict.NewMeter(cores)
	read := *s.readRecords.Load()
	if err := read(ctx, q, meter.Add); err != nil {
		s.opts.Logger.WarnContext(ctx, "Failed to read the exporters' records; the result of a new CPU limit is incomplete",
			"namespace", q.Workload.Namespace, "workload", q.Workload.String(), "err", err)
	}

	return meter
}
