package store

import (
	"context"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	v1alpha1 "github.com/kernel-gossip/kernel-gossip/operator/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/effect"
	"github.com/kernel-gossip/kernel-gossip/operator/internal/verdict"
)

// recordsTimeout leaves time to write the finding if exporters are unreachable.
const recordsTimeout = 5 * time.Second

// RecordReader returns the exporters' records of a workload's container. It may return some records together
// with an error. If a pod is given and still exists, only that pod is read.
type RecordReader func(ctx context.Context, c finding.Container, pod string, span event.Span) ([]event.Record, error)

// UseRecords lets the store measure the effect of a new CPU limit, and find what used the quota. It may be
// called while the store runs.
func (s *storage) UseRecords(read RecordReader) { s.readRecords.Store(&read) }

// awaitsEffect reports whether the last change of a finding is still being measured. w may be nil.
func (s *storage) awaitsEffect(w *v1alpha1.WorkloadWhisper) bool {
	return s.readRecords.Load() != nil && effect.IsDue(verdict.LastChange(w), s.opts.Now())
}

// measureEffect measures how a container has run since the last change of its CPU limit, from the
// exporters' records. It returns nil if no measurement is due or possible. w may be nil.
func (s *storage) measureEffect(ctx context.Context, w *v1alpha1.WorkloadWhisper) *effect.Effect {
	if !s.awaitsEffect(w) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, recordsTimeout)
	defer cancel()

	change := *verdict.LastChange(w)
	// The span starts one check earlier, because a change is noticed only at the next check.
	span := event.Span{Start: change.ObservedAt.Add(-shortCheckInterval), End: s.opts.Now()}
	read := *s.readRecords.Load()
	const allPods = ""
	records, err := read(ctx, finding.ContainerIn(w), allPods, span)
	if err != nil {
		s.opts.Logger.WarnContext(ctx, "Failed to read the exporters' records; the result of a new CPU limit is incomplete",
			"namespace", w.Namespace, "workload", w.Ref().String(), "err", err)
	}

	return effect.Measure(records, change, span.End)
}
