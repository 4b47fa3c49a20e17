package operator

import (
	"context"
	"errors"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/operator/enrich"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// concurrentNodes is the number of exporters that one query asks at a time.
const concurrentNodes = 16

// newRecordReader returns a reader that asks the exporters over HTTP.
func newRecordReader(exporters *enrich.HTTP) verdict.RecordReader {
	return func(ctx context.Context, q verdict.RecordQuery, visit func(event.Record)) error {
		query := enrich.Query{
			Namespace: q.Workload.Namespace,
			Workload:  q.Workload.String(),
			Container: q.Container,
			Pod:       enrich.Pod{Name: q.Pod},
			Start:     q.Span.Start,
			End:       q.Span.End,
		}

		hasOneExporter := exporters.URL != ""
		if q.AllNodes || hasOneExporter {
			return readAllNodes(ctx, exporters, query, visit)
		}
		return readNodes(ctx, exporters, query, q.Nodes, visit)
	}
}

func readAllNodes(ctx context.Context, exporters *enrich.HTTP, q enrich.Query, visit func(event.Record)) error {
	records, missing := exporters.Records(ctx, &q)
	for _, r := range records {
		visit(r)
	}

	if len(missing) > 0 {
		return errors.New(missing[0])
	}
	return nil
}

// readNodes asks every node, even after an error, and returns the first error.
func readNodes(ctx context.Context, exporters *enrich.HTTP, q enrich.Query, nodes []string, visit func(event.Record)) error {
	var visiting sync.Mutex
	var requests errgroup.Group
	requests.SetLimit(concurrentNodes)

	for _, node := range nodes {
		onNode := q
		onNode.Pod.Node = node
		requests.Go(func() error {
			record, err := exporters.Record(ctx, &onNode)
			if err != nil {
				return err
			}

			visiting.Lock()
			defer visiting.Unlock()
			visit(record)

			return nil
		})
	}

	return requests.Wait()
}
