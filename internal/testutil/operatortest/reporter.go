package operatortest

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/whisper"
	"github.com/kernel-gossip/kernel-gossip/operator/intake"
)

// batch is the size of a report's parts, and of the exporter's queue.
const batch = 100

// Reporter replaces the sender of one run of an exporter. Its state and its reports are real.
type Reporter struct {
	*whisper.State
	sentAt time.Time
}

// NewReporter returns the reporter of an exporter that has just started.
func NewReporter(node string) *Reporter { return &Reporter{State: whisper.NewState(node, batch)} }

// Send takes an engine's results for a sample, and sends what is due. It reports whether the operator got anything new.
func (r *Reporter) Send(to *Operator, at time.Time, events []event.Event, unknown []string) bool {
	change := r.Update(at, events, unknown)
	for _, e := range change.OneOff {
		to.ReceiveEvent(e)
	}

	if change.IsDue || at.Sub(r.sentAt) >= event.ReportInterval {
		r.sentAt = at
		for _, report := range r.Reports(batch) {
			to.ReceiveReport(report)
			r.Acknowledge(report, nil)
		}
	}
	return change.IsDue || len(change.OneOff) > 0
}

// ReceiveReport accepts an exporter's report.
func (o *Operator) ReceiveReport(report whisper.Report) {
	body, err := report.Body()
	require.NoError(o.t, err)
	o.post(intake.PathEBPF, body)
}
