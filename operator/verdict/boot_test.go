package verdict_test

import (
	"cmp"
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/exporterstest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

// recordBoot returns the record of a pod that was throttled only at its start.
func (w *world) recordBoot(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
	started := w.pod.CreationTimestamp.Time
	run := event.ContainerRecord{Namespace: "shop", PodName: w.pod.Name, ContainerName: "app", Started: &started, CPULimit: new(w.limit)}

	throttled := uint64(150)
	for at := started; at.Before(w.now); at = at.Add(30 * time.Second) {
		run.Steps = append(run.Steps, event.RecordedStep{Start: at, Seconds: 30, CPUSeconds: new(3.0), Periods: new(uint64(300)), ThrottledPeriods: new(throttled)})
		throttled = 0
	}

	return []event.Record{{Containers: []event.ContainerRecord{run}}}, nil
}

func TestAThrottledBootDoesNotUndoAFix(t *testing.T) {
	for name, interval := range map[string]time.Duration{"without Prometheus": 0, "with Prometheus": time.Minute} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "Deployment", interval)
			w.check(step{wait(0), throttled}, "before the fix")
			w.store.UseExporters(exporterstest.Reader(w.recordBoot).Visit)

			for rollout := range 2 {
				rollOut(needed)(w)
				w.booted = true
				w.booting = true
				w.pass(time.Minute)
				w.booting = false
				w.pass(2 * time.Minute)

				for minute := range 15 {
					when := fmt.Sprint("rollout ", rollout, ", minute ", minute)
					require.Equal(t, fixed, w.state(), when)
					fix := verdict.LastChange(w.finding())
					require.Equal(t, new(0.0), cmp.Or(fix.MeasuredPercentage, fix.InterimPercentage), when)
					w.pass(time.Minute)
				}
			}

			assert.NotNil(t, verdict.LastChange(w.finding()).MeasuredPercentage)
		})
	}
}
