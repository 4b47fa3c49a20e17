package enrich

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

const (
	// recordMargin is how much of the record a finding keeps on each side of the alert's start time.
	recordMargin = 5 * time.Minute
	// recordTimeout is how long a sender waits for the record. After a timeout, the next report of the
	// alert tries again.
	recordTimeout = 500 * time.Millisecond
)

// keeper is a sink that attaches a record to an alert's signal. The record covers the minutes
// around the alert's start.
type keeper struct {
	next      intake.Sink
	exporters Exporters
	now       func() time.Time
	done      *cache.LRUExpireCache // alerts whose record was already attached in full
}

type firingKey struct {
	kind, namespace, pod, container string
	since                           int64
}

// Accept attaches the pod's record to a firing alert, and passes every signal on. While the recorded range
// extends into the future, each repeat of the alert gets a longer record. If the record can't be read, the alert
// is passed on without it.
func (k *keeper) Accept(ctx context.Context, e event.Signal) error {
	start := e.Timestamp
	key := firingKey{e.Type, e.Namespace, e.PodName, e.ContainerName, start.Unix()}
	_, done := k.done.Get(key)
	unrecorded := e.Alert != nil && !evidence.DecodeWindow(e.Values).Recorded()
	expired := k.now().Sub(start) > event.RecordKept-recordMargin // The exporter no longer has the start of the range.
	isFiringPodAlert := !e.Resolved && e.Source == event.SourceAlertmanager && e.CgroupPath == ""
	if !isFiringPodAlert || done || unrecorded || expired {
		return k.next.Accept(ctx, e)
	}

	q := Query{
		Namespace: e.Namespace,
		Pod:       Pod{Name: e.PodName},
		UID:       e.PodUID,
		Container: e.ContainerName,
		Start:     start.Add(-recordMargin),
		End:       start.Add(recordMargin),
		Step:      time.Second,
	}

	now := k.now()
	rangeHasEnded := !now.Before(q.End)
	if !rangeHasEnded {
		q.End = now
	}

	requestCtx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()

	r, err := k.exporters.Record(requestCtx, &q)
	if err != nil || len(r.Containers) == 0 {
		return k.next.Accept(ctx, e)
	}

	e.Recorded = &r
	e.RecordedSpan = event.Span{Start: q.Start, End: q.End}
	if err := k.next.Accept(ctx, e); err != nil {
		return err
	}
	if rangeHasEnded {
		k.done.Add(key, nil, event.RecordKept)
	}

	return nil
}
