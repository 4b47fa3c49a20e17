package verdict_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

var (
	noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	web  = workload.ID{Namespace: "shop", Kind: "Deployment", Name: "web", Container: "app"}
)

// weekNeeding returns a week in which a limit was too low.
func weekNeeding(needed, tooLow float64) *verdict.Week {
	return &verdict.Week{ReadAt: noon, CostlyCores: tooLow, Evidence: v1alpha1.WorkloadEvidence{CPULimitCores: &tooLow, NeededCPULimitCores: &needed}}
}

// withEvidence returns a copy of a replica with a changed observation.
func withEvidence(r verdict.Replica, change func(*v1alpha1.Observation)) verdict.Replica {
	r.Evidence = slices.Clone(r.Evidence)
	change(&r.Evidence[0])
	return r
}

func needing(cores float64, r verdict.Replica) verdict.Replica {
	return withEvidence(r, func(o *v1alpha1.Observation) { o.Evidence.NeededCPULimitCores = &cores })
}

func using(cores float64, r verdict.Replica) verdict.Replica {
	return withEvidence(r, func(o *v1alpha1.Observation) { o.Evidence.CPUUsageCores = &cores })
}

func asStep(r verdict.Replica) verdict.Replica {
	return withEvidence(r, func(o *v1alpha1.Observation) {
		o.Confidence = advice.Low
		o.Evidence.RecommendedIsStep = true
	})
}

// decideInTurn checks a workload every 15 minutes, each time with the next replicas. No state survives in
// memory, as after a restart of the operator.
func decideInTurn(w *v1alpha1.WorkloadWhisper, start time.Time, checks [][]verdict.Replica) *v1alpha1.WorkloadWhisper {
	id := web
	if w != nil {
		id.Container = w.Spec.ContainerName
	}

	for i, replicas := range checks {
		in := verdict.Input{Previous: w, Replicas: replicas, Now: start.Add(time.Duration(i) * 15 * time.Minute)}
		w, _ = workload.Next(id, in, workload.Template{})
	}
	return w
}

func summarize(w *v1alpha1.WorkloadWhisper) *summary.Summary {
	return summary.All(nil, []*v1alpha1.WorkloadWhisper{w})[0]
}

func TestAPeakKeepsItsHarmAndItsNeed(t *testing.T) {
	type checks = [][]verdict.Replica
	calm := func(cores float64) verdict.Replica { return delayedReplica("calm", cores, 0) }
	mild := func(cores float64) verdict.Replica {
		return using(0.1, needing(0.9, delayedReplica("mild", cores, 0.17)))
	}
	harmless := needing(0.9, delayedReplica("harmless", 0.6, 0.001))
	peak := using(0.3, needing(1.8, delayedReplica("peak", 0.4, 1.2)))
	aDay := slices.Repeat(checks{{calm(0.4)}}, 4*24)

	const pastPeak = "latency +1.2s (past)"
	for name, c := range map[string]struct {
		checks               checks
		impact, limit, setTo string
	}{
		"a mild canary":               {checks{{peak}, {calm(0.4), mild(0.6)}, {calm(0.4), calm(0.6)}}, pastPeak, "400m", "1800m"},
		"a new pod":                   {checks{{peak}, {calm(0.4)}, {calm(0.4)}, {mild(0.4)}}, "latency +170ms", "400m", "1800m"},
		"a slightly higher limit":     {checks{{peak}, {calm(0.6)}, {mild(0.6)}, {calm(0.6)}}, "latency +170ms (past)", "600m", "1800m"},
		"a lower limit":               {checks{{peak}, {calm(0.3)}, {calm(0.3)}}, pastPeak, "300m", "1800m"},
		"a lower limit and back":      {checks{{peak}, {mild(0.3)}, {calm(0.4)}, {calm(0.4)}}, pastPeak, "400m", "1800m"},
		"a removed limit":             {checks{{peak}, {calm(0)}}, "", "", ""},
		"a removed limit, set again":  {checks{{peak}, {calm(0)}, {calm(0)}, {calm(0.3)}}, pastPeak, "300m", "1800m"},
		"a rollback after throttling": {checks{{peak}, {harmless}, {calm(0.6)}, {calm(0.6)}, {calm(0.4)}}, pastPeak, "400m", "1800m"},
		"an aborted canary":           {checks{{calm(0.4), mild(0.6)}, {calm(0.4)}, {calm(0.4)}}, "latency +170ms (past)", "400m", "900m"},
		"a canary's limit for all":    {checks{{peak, mild(0.6)}, {calm(0.6)}, {calm(0.6)}}, "latency +170ms (past)", "600m", "1800m"},
		"the next day":                {slices.Concat(checks{{peak}}, aDay[:48], checks{{mild(0.4)}}, aDay[:52]), "latency +170ms (past)", "400m", "900m"},
		"a step and less load":        {checks{{asStep(peak)}, {mild(0.4)}}, "latency +170ms", "400m", "1800m"},
		"a step and the same load":    {checks{{asStep(peak)}, {using(0.3, mild(0.4))}}, "latency +170ms", "400m", "900m"},
		"a step and a capped load":    {checks{{using(0.4, asStep(peak))}, {using(0.5, mild(0.6))}}, "latency +170ms", "600m", "1800m"},
	} {
		for _, container := range []string{"app", ""} { // The empty name stands for a pod-level limit.
			w := decideInTurn(nil, noon, c.checks[:1])
			w.Spec.ContainerName = container
			w = decideInTurn(w, noon, c.checks)

			shown := summarize(w).Columns()
			assert.Equal(t, []string{c.impact, c.limit, c.setTo}, []string{shown.Impact, shown.Limit, shown.SetTo}, name)
			if w.Status.Phase == v1alpha1.Active {
				assert.Equal(t, w.Status.Columns, shown, name)
			}
		}
	}
}

func TestAFixIsComparedWithAHarmedCanary(t *testing.T) {
	canary := using(0.6, asStep(delayedReplica("canary", 0.6, 0.3)))
	before := []verdict.Replica{delayedReplica("old", 0.4, 0), canary}
	w := decideInTurn(nil, noon, [][]verdict.Replica{before, {delayedReplica("new", 1.5, 0)}})

	assert.Equal(t, v1alpha1.Load{CPUUsageCores: 0.6, CappedAtCores: 0.6}, verdict.LastChange(w).PeakLoad)
}

func TestAPeakOutlastsALowerNeedFromPrometheus(t *testing.T) {
	peak := needing(1.8, delayedReplica("unscraped", 0.4, 1.2))
	calm := []verdict.Replica{delayedReplica("calm", 0.4, 0)}
	w := decideInTurn(nil, noon, [][]verdict.Replica{{peak}, calm})

	in := verdict.Input{Polled: true, Week: weekNeeding(0.9, 0.4), Previous: w, Replicas: calm, Now: noon.Add(time.Hour)}
	w, _ = workload.Next(web, in, workload.Template{})

	assert.Equal(t, "1800m", w.Status.Columns.SetTo)
}

func TestTheHighestNeedOfThePodsAndTheWeekCounts(t *testing.T) {
	replicas := []verdict.Replica{asStep(delayedReplica("web", 0.1, 1))}

	for ofWeek, want := range map[float64]string{0.2: "1100m", 2.2: "2200m"} {
		in := verdict.Input{Polled: true, Week: weekNeeding(ofWeek, 0.1), Replicas: replicas, Now: noon.Add(time.Minute)}
		in.Previous = decideInTurn(nil, noon, [][]verdict.Replica{replicas})
		w, _ := workload.Next(web, in, workload.Template{})

		assert.Equal(t, want, w.Status.Columns.SetTo)
		assert.Equal(t, want, summarize(w).Columns().SetTo)
	}
}

func TestCurrentValuesAreNotThoseOfThePeak(t *testing.T) {
	throttledIn := func(percent float64, r verdict.Replica) []verdict.Replica {
		return []verdict.Replica{withEvidence(r, func(o *v1alpha1.Observation) { o.Evidence.ThrottlePercentage = &percent })}
	}
	peak := throttledIn(90, using(0.3, delayedReplica("web", 0.4, 1.2)))

	for name, c := range map[string]struct {
		later          []verdict.Replica
		percent, usage *float64
		problem        string
	}{
		"harmless throttling": {throttledIn(52, using(0.2, delayedReplica("web", 0.4, 0.001))), new(52.0), new(0.2), "90% of CPU periods at that time."},
		"no report":           {[]verdict.Replica{delayedReplica("web", 0.4, 0)}, nil, nil, "90% of CPU periods at that time."},
		"a lower limit":       {[]verdict.Replica{delayedReplica("web", 0.3, 0)}, nil, nil, "at that time, with a limit of 400m."},
	} {
		s := summarize(decideInTurn(nil, noon, [][]verdict.Replica{peak, c.later}))

		assert.Equal(t, c.percent, s.ThrottlePercentage, name)
		assert.Equal(t, c.usage, s.UsageCores, name)
		assert.Equal(t, &c.later[0].LimitCores, s.LimitCores, name)
		require.NotNil(t, s.PeakReplica, name)
		assert.Equal(t, new(90.0), s.PeakReplica.ThrottlePercentage, name)
		assert.InDelta(t, needed, s.PeakReplica.NeededCPULimitCores, 0, name)
		assert.Contains(t, cmp.Or(s.Answer().Problem...), c.problem, name)
	}
}

func TestEstimatesChangeTheLimitOnlyIfTheyAreMuchHigher(t *testing.T) {
	restarted := func(cores float64) verdict.Replica {
		return withEvidence(asStep(delayedReplica("web", 0.2, 1)), func(o *v1alpha1.Observation) {
			o.Impact = &v1alpha1.Impact{Type: v1alpha1.ImpactRestarts, Count: 2}
			o.Evidence = v1alpha1.WorkloadEvidence{WorstPod: "web", CPULimitCores: new(0.2), NeededCPULimitCores: &cores, RecommendedIsStep: true, Restarts: new(int64(2))}
		})
	}

	for name, c := range map[string]struct {
		next verdict.Replica
		want string
	}{
		"a lower estimate":       {restarted(1.1), "1300m"},
		"a similar estimate":     {restarted(1.5), "1300m"},
		"a much higher estimate": {restarted(2.2), "2200m"},
		"a measurement":          {needing(0.9, delayedReplica("web", 0.2, 0.3)), "900m"},
		"harmless throttling":    {needing(0.5, delayedReplica("web", 0.2, 0.001)), "1300m"},
	} {
		w := decideInTurn(nil, noon, [][]verdict.Replica{{restarted(1.3)}, {c.next}})
		assert.Equal(t, c.want, w.Status.Columns.SetTo, name)
	}
}

func TestCalmReplicasDoNotBlameTheStartOfABusyOne(t *testing.T) {
	const claim = "the running container needs only"
	busy := needing(1, delayedReplica("busy", 0.3, 0.2))
	restarted := withEvidence(busy, func(o *v1alpha1.Observation) { o.Evidence.Restarts = new(v1alpha1.Count(2)) })

	for name, c := range map[string]struct {
		replica     verdict.Replica
		running     float64
		blamesStart bool
	}{
		"a need that the throttling refutes": {busy, 0.02, false},
		"a need above the limit":             {busy, 0.5, true},
		"a crash loop":                       {restarted, 0.02, true},
	} {
		week := weekNeeding(1, 0.3)
		week.Evidence.StartupCPULimitCores = new(1.0)
		week.Evidence.RunningCPULimitCores = &c.running

		w, _ := workload.Next(web, verdict.Input{Replicas: []verdict.Replica{c.replica}, Week: week, Polled: true, Now: noon}, workload.Template{})

		reason := v1alpha1.ForCPULimit(w.Status.Recommendations).Reason
		assert.Equal(t, c.blamesStart, strings.Contains(reason, claim), "%s: %s", name, reason)
	}
}
