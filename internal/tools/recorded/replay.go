package recorded

import (
	"log/slog"
	"testing"
	"time"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/operatortest"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
)

// PictureTape is the recording that the documentation's pictures show.
const PictureTape = "tuned"

// Replay plays a tape through the exporter, which sends its reports to the operator.
type Replay struct {
	Operator *operatortest.Operator
	// Snapshot and Events belong to the last sample.
	Snapshot *sampler.Snapshot
	Events   []event.Event

	exporter *exporter
	reporter *operatortest.Reporter
	operator *operator

	began time.Time
	// These lists have what is still to be played.
	clock Table[Clock]
	pods  []PodVersion
}

// StartReplay must be called in a bubble of testing/synctest. It advances the clock to the time of the recording.
func StartReplay(t *testing.T, tape *Tape) *Replay {
	time.Sleep(time.Until(tape.Began))

	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	o := startOperator(t, tape.Owners)

	return &Replay{
		Operator: o.Operator, exporter: startExporter(t, tape, log), reporter: operatortest.NewReporter(tape.Node), operator: o,
		began: tape.Began, clock: tape.Clock, pods: tape.Pods,
	}
}

// List returns the rows of the plugin's list.
func (r *Replay) List() []*summary.Summary {
	r.operator.Settle()
	return r.operator.list()
}

// Next plays the next sample. It returns false at the end of the tape.
func (r *Replay) Next() bool {
	if len(r.clock) == 0 {
		return false
	}
	next := r.clock[0]
	r.clock = r.clock[1:]

	time.Sleep(time.Until(r.began.Add(next.Value.At)))
	for ; len(r.pods) > 0 && r.pods[0].Sample <= next.Sample; r.pods = r.pods[1:] {
		r.exporter.updatePod(r.pods[0])
		r.operator.updatePod(r.pods[0])
	}

	r.Snapshot, r.Events = r.exporter.takeSample(next.Sample)
	if r.reporter.Send(r.Operator, r.Snapshot.At, r.Events, r.exporter.engine.Unknown()) {
		r.operator.Settle()
	}
	return true
}
