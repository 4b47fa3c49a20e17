package verdict_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/exporterstest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

func (w *world) summary() *summary.Summary {
	return summary.All(w.findings().Whispers, w.findings().Workloads)[0]
}

func (w *world) delayRequests(seconds float64) {
	w.calm = false
	w.requests = &event.Requests{PerSecond: 4, SlowestSeconds: new(seconds + 0.2), SlowestThrottledSeconds: &seconds}
}

func TestAFindingRemembersItsHarmForADay(t *testing.T) {
	for _, interval := range []time.Duration{0, time.Minute} {
		w := newWorld(t, "Deployment", interval)
		w.delayRequests(0.9)
		w.pass(10 * time.Minute)
		w.check(step{becomeCalm, throttled}, "after the peak")

		w.startOperator()
		w.check(step{wait(12 * time.Hour), throttled}, "at night")
		assert.Equal(t, v1alpha1.Columns{Impact: "latency +900ms (past)", Usage: "88m", Throttled: "70%", Limit: "200m", SetTo: "1100m"}, w.summary().Columns())
		assert.Equal(t, "The CPU limit delayed the slowest 1% of requests by 900 ms on Mar 1 at 12:05 UTC.", w.summary().Answer().Impact)
		past := w.summary()

		w.delayRequests(0.3)
		w.pass(time.Minute)
		assert.Equal(t, "latency +300ms", w.summary().Columns().Impact)
		assert.Contains(t, w.summary().Answer().Peak, "+900ms on Mar 1 at 12:05 UTC")
		assert.Negative(t, summary.Compare(w.summary(), past), "harm that continues sorts first")

		w.check(step{becomeCalm, throttled}, "after a lower peak")
		w.check(step{wait(12 * time.Hour), throttled}, "a day after the first peak")
		assert.Equal(t, "latency +300ms (past)", w.summary().Columns().Impact)

		w.check(step{rollOut(needed), fixed}, "fixed")
		w.check(step{rollOut(0.2), throttled}, "rolled back")
		assert.Equal(t, "latency +300ms (past)", w.summary().Columns().Impact)

		w.now = w.now.Add(12 * time.Hour)
		w.pass(time.Minute)
		assert.False(t, harm.IsHarm(w.summary().Impact))
	}
}

func readStored(t *testing.T, name string) *v1alpha1.WorkloadWhisper {
	text, err := os.ReadFile("testdata/" + name + ".yaml")
	require.NoError(t, err)

	stored := &v1alpha1.WorkloadWhisper{}
	require.NoError(t, yaml.UnmarshalStrict(text, stored))
	return stored
}

// The release fa524f1b stored these findings after a peak of ten minutes and a calm hour in this world.
func TestStoredPeaksAreContinued(t *testing.T) {
	for source, interval := range map[string]time.Duration{"pods": 0, "prometheus": time.Minute} {
		stored := readStored(t, "fa524f1b-"+source)
		require.NotEmpty(t, stored.Status.Peaks)

		w := newWorld(t, "Deployment", interval)
		require.NoError(t, w.api.Create(t.Context(), stored))
		w.costlyLimit = w.limit
		w.calm = true
		w.check(step{wait(70 * time.Minute), throttled}, source)
		assert.Equal(t, "The CPU limit delayed the slowest 1% of requests by 900 ms on Mar 1 at 12:10 UTC.", w.summary().Answer().Impact, source)

		w.check(step{rollOut(0.15), "150m to 1100m"}, source)
		assert.Equal(t, "latency +900ms (past)", w.summary().Columns().Impact, source)

		w.check(step{rollOut(needed), fixed}, source)
		assert.Equal(t, new(70.0), verdict.LastChange(w.finding()).BeforePercentage, source)
	}

	stored := readStored(t, "fa524f1b-pods")
	stored = decideInTurn(stored, stored.Status.LastSeen.Add(2*time.Hour), [][]verdict.Replica{{needing(0.6, delayedReplica("new", 0.3, 0.1))}})
	assert.Equal(t, "1100m", stored.Status.Columns.SetTo, "the stored peak gets its need")
}

// The release 3ad9216c stored these findings after six minutes of this world.
func TestStoredFindingsAreContinued(t *testing.T) {
	for source, interval := range map[string]time.Duration{"pods": 0, "prometheus": time.Minute} {
		w := newWorld(t, "Deployment", interval)
		require.NoError(t, w.api.Create(t.Context(), readStored(t, "3ad9216c-"+source)))
		w.calm = true
		w.check(step{wait(6 * time.Minute), throttled}, source)
		w.check(step{wait(time.Hour), throttled}, source)
		assert.Equal(t, "latency +1.3s (past)", w.summary().Columns().Impact, source)
		assert.Empty(t, w.finding().Status.Changes, source)

		w.check(step{rollOut(needed), fixed}, source)
		assert.Equal(t, new(70.0), w.finding().Status.Changes[0].BeforePercentage, source)
	}
}

func TestAnEarlyFixGetsTheEarlierLatency(t *testing.T) {
	for name, c := range map[string]struct {
		polls    time.Duration
		starting bool
		state    string
	}{
		"a new finding":   {0, false, throttled},
		"a starting pod":  {0, true, throttled},
		"with Prometheus": {time.Minute, false, throttled},
	} {
		w := newWorld(t, "Deployment", c.polls)
		w.starting = c.starting
		w.pass(time.Minute) // The first event has no requests.
		require.Equal(t, c.state, w.state(), name)

		changed := w.now
		w.store.UseExporters(exporterstest.Reader(func(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
			old := recordNewPod(changed.Add(-time.Minute), changed, 4)[0].Containers[2]
			old.PodName = "web-1"
			old.CPULimit = new(0.2)
			current := recordNewPod(changed, w.now, 4)[0].Containers[2]
			return []event.Record{{Containers: []event.ContainerRecord{old, current}}}, nil
		}).Visit)
		rollOut(needed)(w)
		w.pass(12 * time.Minute)

		assert.Contains(t, w.summary().Result(), "The slowest 1% of requests went from 900 ms to 180 ms.", name)
		assert.Equal(t, fixed, w.state(), name)
	}
}

func TestQueuedWorkIsRememberedAndGetsAResult(t *testing.T) {
	for _, interval := range []time.Duration{0, time.Minute} {
		w := newWorld(t, "Deployment", interval)
		w.queueSeconds = new(0.772)
		w.pass(10 * time.Minute)
		assert.Equal(t, "Work queued behind the CPU limit for about 800 ms, including any background work.", w.summary().Answer().Impact)

		w.check(step{becomeCalm, throttled}, "after the peak")
		w.pass(time.Hour)
		assert.Equal(t, "queued ~800ms (past)", w.summary().Columns().Impact)

		w.calm = false
		w.queueSeconds = new(0.3)
		w.pass(time.Minute)
		assert.Equal(t, "queued ~300ms", w.summary().Columns().Impact)

		changed := w.now
		w.store.UseExporters(exporterstest.Reader(func(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
			run := recordNewPod(changed, w.now, 4)[0].Containers[2] // Its requests are health checks.
			run.QueueSeconds = new(0.004)
			return []event.Record{{Containers: []event.ContainerRecord{run}}}, nil
		}).Visit)
		rollOut(needed)(w)
		w.pass(12 * time.Minute)
		assert.Equal(t, "The queue time, including any background work, went from about 800 ms to about 4 ms.", w.summary().Result()[0])
	}
}

func TestHarmDoesNotContinueWithoutReports(t *testing.T) {
	w := decideInTurn(nil, noon, [][]verdict.Replica{{delayedReplica("web-1", 0.2, 0.9)}})
	w = decideInTurn(w, noon.Add(2*time.Hour), [][]verdict.Replica{nil})

	assert.Contains(t, harm.Describe(w.Status.Impact), "900 ms on Mar 1 at 12:00 UTC")
}
