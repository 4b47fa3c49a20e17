package intake

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
)

// This file turns an exporter's report into the signals that make the node's findings agree with that report.

// ReportedFindings returns what the findings of a node have from its exporter, each as the signal that was stored last.
type ReportedFindings func(ctx context.Context, node string) ([]event.Signal, error)

// problem identifies the finding of a signal.
type problem struct {
	event.Subject
	kind string
}

func problemOf(s event.Signal) problem { return problem{s.Subject(), s.Type} }

// handleExporter accepts a report, or events.
func (in *Intake) handleExporter(ctx context.Context, endpoint string, ahead time.Duration, body []byte) (string, error) {
	report, events, err := event.DecodeReport(body, in.opts.Now(), ahead)
	switch {
	case err != nil:
		in.metrics.events.WithLabelValues(endpoint, event.ResultInvalid).Inc()
		return "", err
	case report == nil:
		return in.newEventHandler(event.SourceEBPF)(ctx, endpoint, ahead, body)
	}

	stored, err := in.opts.Reported(ctx, report.NodeName)
	if err != nil {
		return "", &Refusal{Status: http.StatusServiceUnavailable, Reason: "store", Retry: time.Second, Err: err}
	}

	results, pending := in.storeNews(ctx, endpoint, events, stored)
	omitted := in.storeAndCount(ctx, endpoint, resolveOmitted(report, events, stored), nil)
	if omitted.count[event.ResultFailed] > 0 { // The error is left out, because the sender may not be allowed to see that finding.
		results.add(errors.New("the store failed to resolve a finding"), omitted.count[event.ResultFailed])
	}

	if refusal := results.refusal(len(events)); refusal != nil {
		refusal.Pending = pending
		return "", refusal
	}
	return fmt.Sprintf("the report of %d events is stored", len(events)), nil
}

// storeNews stores the events that the findings lack. It also returns the indexes of the events that a later report
// should repeat.
func (in *Intake) storeNews(ctx context.Context, endpoint string, events []event.ReportedEvent, stored []event.Signal) (_ tally, pending []int) {
	last := map[problem]event.Signal{}
	for _, s := range stored {
		last[problemOf(s)] = s
	}

	var news []event.Signal
	var indexes []int
	var invalid []error
	for i, e := range events {
		switch {
		case e.Err != nil:
			invalid = append(invalid, e.Err)
		case !isStored(e.Signal, last[problemOf(e.Signal)], in.opts.Now()):
			news = append(news, e.Signal)
			indexes = append(indexes, i)
		}
	}

	results := in.storeAndCount(ctx, endpoint, news, nil)
	for _, err := range invalid {
		in.metrics.events.WithLabelValues(endpoint, event.ResultInvalid).Inc()
		results.add(err, 1)
	}

	pending = []int{}
	for i, err := range results.signalErrs {
		mayPassLater := event.ResultOf(err) != event.ResultInvalid || errors.Is(err, event.ErrForbidden)
		if err != nil && mayPassLater {
			pending = append(pending, indexes[i])
		}
	}
	return results, pending
}

// isStored reports whether a finding already has a signal or a later one. A stored time in the future outranks
// nothing, because the node's clock may have been set back.
func isStored(s, last event.Signal, now time.Time) bool {
	observed := s.Timestamp.Truncate(time.Microsecond)
	isOlder := observed.Before(last.Timestamp) && !last.Timestamp.After(now) && s.PodUID == last.PodUID

	return last.FromReport && (observed.Equal(last.Timestamp) || isOlder)
}

// resolveOmitted returns the end of each problem that an earlier report had, and this report lacks.
func resolveOmitted(report *event.Report, events []event.ReportedEvent, stored []event.Signal) (ended []event.Signal) {
	mentioned := map[problem]bool{}
	for _, e := range events {
		mentioned[problemOf(e.Signal)] = true
	}

	for _, s := range stored {
		wasReported := s.FromReport && !s.Resolved && s.Timestamp.Before(report.Timestamp)
		if wasReported && report.Covers(s.Head) && !mentioned[problemOf(s)] {
			s.Timestamp = report.Timestamp
			s.Resolved = true
			ended = append(ended, s)
		}
	}
	return ended
}
