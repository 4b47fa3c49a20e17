// Package exporterstest lets a test supply the records that the operator would request from the exporters.
package exporterstest

import (
	"context"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// Reader returns the records of a workload's container. It may return some records together with an error.
type Reader func(ctx context.Context, c finding.Container, pod string, span event.Span) ([]event.Record, error)

// Visit is a verdict.RecordReader.
func (read Reader) Visit(ctx context.Context, q verdict.RecordQuery, visit func(event.Record)) error {
	records, err := read(ctx, finding.Container{Workload: q.Workload, Name: q.Container}, q.Pod, q.Span)
	for _, r := range records {
		visit(r)
	}
	return err
}
