package verdict_test

import (
	"cmp"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/testutil/exporterstest"
	"github.com/kernel-gossip/kernel-gossip/operator/finding"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

func delayOf(seconds float64) *v1alpha1.Impact {
	return &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: seconds}
}

func TestOnlyPodsShowCurrentHarm(t *testing.T) {
	harmed := delayedReplica("web", 0.2, 0.3)
	calm := delayedReplica("web", 0.2, 0)
	missed := harm.PeakEndedAt(v1alpha1.Replica{Pod: "web", LimitCores: 0.2, NeededCPULimitCores: needed, Impact: delayOf(0.9)}, noon)

	for name, c := range map[string]struct {
		checks []verdict.Replica
		peaks  []v1alpha1.Replica
		want   string
	}{
		"only the week shows throttling": {[]verdict.Replica{calm}, nil, "none measured"},
		"a harmed pod":                   {[]verdict.Replica{harmed}, nil, "latency +300ms"},
		"the harm has ended":             {[]verdict.Replica{harmed, calm}, nil, "latency +300ms (past)"},
		"the operator missed the harm":   {[]verdict.Replica{calm}, []v1alpha1.Replica{missed}, "latency +900ms (past)"},
	} {
		in := verdict.Input{Polled: true, Week: weekNeeding(needed, 0.2), PodPeaks: c.peaks, Now: noon}
		for _, pod := range c.checks {
			in.Replicas = []verdict.Replica{pod}
			in.Now = in.Now.Add(time.Minute)
			in.Previous, _ = workload.Next(web, in, workload.Template{})
		}

		assert.Equal(t, c.want, summarize(in.Previous).Columns().Impact, name)
	}
}

func TestALowerBoundIsNews(t *testing.T) {
	measured := delayedReplica("web", 0.2, 0.4)
	bound := withEvidence(measured, func(o *v1alpha1.Observation) {
		o.Impact = delayOf(0.4)
		o.Impact.LowerBound = true
	})

	w := decideInTurn(nil, noon, [][]verdict.Replica{{measured}})
	w, _ = workload.Next(web, verdict.Input{Previous: w, Replicas: []verdict.Replica{bound}, Now: noon.Add(time.Second)}, workload.Template{})

	assert.Equal(t, "latency +400ms or more", w.Status.Columns.Impact)
}

func TestALateFixIsComparedWithTheWorstPeak(t *testing.T) {
	at := func(seconds float64) []verdict.Replica { return []verdict.Replica{delayedReplica("web", 0.2, seconds)} }
	fixed := []verdict.Replica{delayedReplica("new", needed, 0)}
	w := decideInTurn(nil, noon, [][]verdict.Replica{at(2.3), at(0), at(0.113), at(0), fixed})

	effect := &verdict.Effect{Replica: v1alpha1.Replica{LimitCores: needed, ThrottlePercentage: new(0.5)}, Seconds: 600}
	effect.DelaySeconds = new(0.02)
	w, _ = workload.Next(web, verdict.Input{Previous: w, Replicas: fixed, Effect: effect, Now: noon.Add(2 * time.Hour)}, workload.Template{})

	assert.Equal(t, "The latency that the CPU limit adds went from 2.3 s to 20 ms.", cmp.Or(summarize(w).Result()...))
}

func TestAPeakHasTheTimeOfItsDelay(t *testing.T) {
	delayedAt := noon.Add(40 * time.Second)
	peak := harm.PeakEndedAt(v1alpha1.Replica{Pod: "web", LimitCores: 0.2, Impact: delayOf(0.9)}, delayedAt)
	in := verdict.Input{
		Previous: decideInTurn(nil, noon, [][]verdict.Replica{{delayedReplica("web", 0.2, 0.9)}}),
		Replicas: []verdict.Replica{delayedReplica("web", 0.2, 0)},
		PodPeaks: []v1alpha1.Replica{peak},
		Now:      noon.Add(4 * time.Minute),
	}

	v := verdict.Decide(in)
	assert.Equal(t, peak.Impact, v.Impact)
	assert.Equal(t, new(70.0), v.WorstReplica.ThrottlePercentage)
}

func TestALowerLimitNeedsTheWorkloadsBudget(t *testing.T) {
	lower := &verdict.Week{ReadAt: noon, MayLower: true}
	lower.Evidence = v1alpha1.WorkloadEvidence{CPULimitCores: new(4.0), NeededCPULimitCores: new(1.0), BudgetPercentage: new(1.0)}

	for budget, want := range map[float64]verdict.Outcome{0.1: verdict.Recovered, 1: verdict.Reported, 5: verdict.Recovered} {
		v := verdict.Decide(verdict.Input{Workload: web.Ref(), Week: lower, BudgetPercentage: budget})
		assert.Equal(t, want, v.Outcome, budget)
	}
}

// recordNewPod returns the records of an unthrottled pod whose requests are slow in its first two minutes.
func recordNewPod(started, now time.Time, perSecond uint64) []event.Record {
	run := event.ContainerRecord{PodName: "web-2", ContainerName: "app", CPULimit: new(needed)}
	for at := started; at.Before(now); at = at.Add(time.Minute) {
		requests := event.RequestGroup{Count: 60 * perSecond, Seconds: 0.18 * float64(60*perSecond)}
		if at.Sub(started) < 2*time.Minute {
			requests.Seconds *= 5
		}
		run.Steps = append(run.Steps, event.RecordedStep{
			Start: at, Seconds: 60, Periods: new(uint64(600)), ThrottledPeriods: new(uint64(0)), CPUSeconds: new(5.7),
			Requests: &event.RecordedRequests{TracedSeconds: 60, Measured: []event.RequestGroup{requests}},
		})
	}

	run.NeededCPULimit = 1
	run.NeedMeasuredSince = started.Add(5 * time.Minute)

	old := event.ContainerRecord{PodName: "web-1", ContainerName: "app", CPULimit: new(0.2)}
	old.Steps = []event.RecordedStep{{Start: started, Seconds: 60, Periods: new(uint64(600)), ThrottledPeriods: new(uint64(420))}}

	return []event.Record{{Containers: []event.ContainerRecord{old, old, run}}}
}

func TestAFixGetsItsResult(t *testing.T) {
	const (
		added      = "The latency that the CPU limit adds went from 1.3 s to 0 ms."
		latency    = "The slowest 1% of requests went from 1.5 s to 180 ms."
		throttling = "Throttled periods went from 70% to 0%."
		usage      = "CPU usage went from 88m to 95m."
	)
	for name, c := range map[string]struct {
		polls     time.Duration
		perSecond uint64
		want      []string
	}{
		"without Prometheus": {0, 4, []string{added, latency, throttling, usage}},
		"with Prometheus":    {time.Minute, 4, []string{added, latency, throttling, usage}},
		"less load":          {0, 1, []string{added, latency, throttling, usage, "The load changed too much to compare, from 4.0 to 1.0 requests per second in each pod."}},
		"no load":            {0, 0, []string{"The latency that the CPU limit adds was 1.3 s before the change.", throttling, usage, "Too few requests were traced after the change to compare their latency."}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, "Deployment", c.polls)
			w.requests = &event.Requests{PerSecond: 4, SlowestSeconds: new(1.5), SlowestThrottledSeconds: new(1.3)}
			w.pass(time.Minute)
			require.Equal(t, "200m to 1100m", w.state(), "harm does not wait for Prometheus")
			w.pass(5 * time.Minute)
			assert.Equal(t, "latency +1.3s", w.finding().Status.Columns.Impact)

			changed := w.now
			var lastRead time.Time
			w.store.UseExporters(exporterstest.Reader(func(context.Context, finding.Container, string, event.Span) ([]event.Record, error) {
				lastRead = w.now
				return recordNewPod(changed, w.now, c.perSecond), nil
			}).Visit)
			w.setTemplate(needed)
			w.deletePods()
			w.startPod()
			w.pass(20 * time.Minute)

			shown := summary.All(nil, w.findings().Workloads)[0]
			assert.Equal(t, c.want, shown.Answer().Result)
			assert.Nil(t, w.finding().Status.Impact)
			if c.perSecond == 1 {
				assert.Equal(t, "The CPU limit of container app has changed (now 1100m), but is untested at the peak load.", shown.Headline())
				c.perSecond = 4
				w.pass(6 * time.Minute)
				assert.Contains(t, w.summary().Headline(), "is enough", "the next peak proves the limit")
				return
			}
			assert.Equal(t, "The CPU limit of container app is enough (now 1100m).", shown.Headline())
			assert.Less(t, lastRead.Sub(changed), 15*time.Minute, "the measurement ends")
		})
	}
}
