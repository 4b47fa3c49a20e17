package app

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/explain"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/store"
)

// maxRecordedNodes is the size of the sample from which the effect of a change is measured.
const maxRecordedNodes = 10

// newRecordReader reads a workload's records only from nodes that run its pods. If the reader is given a
// pod, it tries that pod first, and queries the workload's nodes only if that fails.
func newRecordReader(exporters *explain.HTTP) store.RecordReader {
	return func(ctx context.Context, c finding.Container, pod string, span event.Span) ([]event.Record, error) {
		if pod != "" {
			q := explain.Query{
				Namespace: c.Workload.Namespace,
				Workload:  c.Workload.String(),
				Container: c.Name,
				Pod:       explain.Pod{Name: pod},
				Start:     span.Start,
				End:       span.End,
			}
			if record, err := exporters.Record(ctx, &q); err == nil {
				return []event.Record{record}, nil
			}
		}

		nodes, err := findNodes(ctx, exporters, c, span.Start)
		if err != nil {
			return nil, err
		}

		var all []event.Record
		var errs []error
		for _, node := range nodes {
			records, missing := exporters.Records(ctx, &explain.Query{
				Namespace: c.Workload.Namespace,
				Workload:  c.Workload.String(),
				Container: c.Name,
				Pod:       explain.Pod{Node: node},
				Start:     span.Start,
				End:       span.End,
			})
			all = append(all, records...)
			for _, reason := range missing {
				errs = append(errs, errors.New(reason))
			}
		}

		return all, errors.Join(errs...)
	}
}

// findNodes returns up to maxRecordedNodes nodes that have run the workload's pods since the given time.
func findNodes(ctx context.Context, exporters *explain.HTTP, c finding.Container, since time.Time) (nodes []string, err error) {
	if exporters.URL != "" { // There is only one exporter.
		return []string{""}, nil
	}

	pods, err := exporters.Pods(ctx, c.Workload.Namespace, c.Workload.Name, since)
	for _, p := range pods {
		if len(nodes) < maxRecordedNodes && !slices.Contains(nodes, p.Node) {
			nodes = append(nodes, p.Node)
		}
	}

	return nodes, err
}
