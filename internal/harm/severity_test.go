package harm

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/cause"
)

type podEvidence = v1alpha1.Evidence

// throttlingIn converts a finding without a verdict.
func throttlingIn(spec v1alpha1.KernelWhisperSpec) Problem {
	const wasDelayed = true
	k := v1alpha1.KernelWhisper{Spec: spec}
	return ThrottlingOfPod(spec, OfThrottling(k.Ref(), &spec.Evidence, wasDelayed))
}

func measured(e podEvidence) Problem {
	return throttlingIn(v1alpha1.KernelWhisperSpec{Source: v1alpha1.SourceEBPF, Workload: "deployment/web", Evidence: e})
}

func fromPixie(e podEvidence) Problem {
	return throttlingIn(v1alpha1.KernelWhisperSpec{Source: "pixie", Evidence: e})
}

// throttledPod returns a minute at a limit of 100m.
func throttledPod(percent, usedCores, throttledSeconds float64) podEvidence {
	return podEvidence{
		ThrottlePercentage: &percent,
		ActualCPUCores:     &usedCores,
		ThrottledSeconds:   &throttledSeconds,
		CPULimitCores:      new(0.1),
		PeriodSeconds:      new(60.0),
	}
}

func delayRequests(e *podEvidence) {
	e.Requests = &v1alpha1.Requests{PerSecond: 2, SlowestSeconds: new(0.6), SlowestThrottledSeconds: new(0.5)}
}

func queueWork(e *podEvidence) { e.QueueSeconds = new(0.7) }

func annotate(e *podEvidence) { e.LatencySensitive = true }

func TestEachExcuseHasHarmedTwins(t *testing.T) {
	type twins = map[string]func(*podEvidence)

	startingJVM := throttledPod(60, 0.09, 30)
	startingJVM.Starting = true

	reloader := throttledPod(60, 0.003, 2)
	queueWork(&reloader)

	for excuse, c := range map[Excuse]struct {
		healthy podEvidence
		twins   twins
	}{
		OnlyTheStart: {startingJVM, twins{
			"a new server loses 500 ms":         delayRequests,
			"the throttling outlasts the start": func(e *podEvidence) { e.Starting = false },
		}},
		AlmostNoTime: {throttledPod(60, 0.02, 0.1), twins{
			"the little time delays requests":   delayRequests,
			"the work takes four times as long": func(e *podEvidence) { *e = throttledPod(60, 0.02, 3.6) },
			"the time is unknown":               func(e *podEvidence) { e.ThrottledSeconds = nil },
		}},
		NearlyIdle: {reloader, twins{
			"a quiet server is slow":              delayRequests,
			"the usage is unknown":                func(e *podEvidence) { e.ActualCPUCores = nil },
			"somebody waits for a quiet consumer": annotate,
		}},
	} {
		assert.Equal(t, excuse, fromPixie(c.healthy).Excuse())
		assert.Equal(t, Info, fromPixie(c.healthy).Severity(), "excuse %d", excuse)

		for name, change := range c.twins {
			twin := c.healthy
			change(&twin)
			assert.Equal(t, Warning, fromPixie(twin).Severity(), name)
		}
	}
}

func TestBelowTheThresholds(t *testing.T) {
	for name, c := range map[string]struct {
		throttling Problem
		want       v1alpha1.Severity
	}{
		"a short backup":               {Problem{Percent: 15, Impact: &v1alpha1.Impact{Type: v1alpha1.ImpactSlowerBatch}}, Info},
		"a restart during the start":   {Problem{OnlyAtStart: true, Impact: &v1alpha1.Impact{Type: v1alpha1.ImpactRestarts}}, Warning},
		"its own budget":               {Problem{Percent: 6, ExceedsOwnBudget: true}, Warning},
		"its own budget, at the start": {Problem{Percent: 6, ExceedsOwnBudget: true, OnlyAtStart: true}, Info},
	} {
		assert.Equal(t, c.want, c.throttling.Severity(), name)
	}
}

func TestOnlyHarmIsAboveInfo(t *testing.T) {
	saturate := func(e *podEvidence) { e.Saturated = true }
	annotateQueue := func(e *podEvidence) {
		queueWork(e)
		annotate(e)
	}

	for name, c := range map[string]struct {
		source   v1alpha1.Source
		workload string
		change   func(*podEvidence)
		want     v1alpha1.Severity
	}{
		"a delayed server":        {v1alpha1.SourceEBPF, "deployment/web", delayRequests, Critical},
		"a consumer":              {v1alpha1.SourceEBPF, "deployment/web", queueWork, Info},
		"an annotated consumer":   {v1alpha1.SourceEBPF, "deployment/web", annotateQueue, Critical},
		"an encoder":              {v1alpha1.SourceEBPF, "deployment/web", saturate, Info},
		"only the annotation":     {v1alpha1.SourceEBPF, "deployment/web", annotate, Info},
		"a backup":                {v1alpha1.SourceEBPF, "cronjob/backup", saturate, Info},
		"a Job that has clients":  {v1alpha1.SourceEBPF, "job/backup", delayRequests, Critical},
		"Pixie can't show harm":   {"pixie", "deployment/web", saturate, Critical},
		"Pixie's report on a Job": {"pixie", "job/backup", saturate, Critical},
	} {
		spec := v1alpha1.KernelWhisperSpec{Source: c.source, Workload: c.workload, Evidence: throttledPod(86, 0.09, 30)}
		c.change(&spec.Evidence)
		assert.Equal(t, c.want, throttlingIn(spec).Severity(), name)
	}
}

func TestOnlyARestartByTheLimitIsCritical(t *testing.T) {
	assert.Equal(t, Critical, SeverityOfRestart(cause.Diagnosis{Cause: cause.CPULimit}))
	assert.Equal(t, Warning, SeverityOfRestart(cause.Diagnosis{Cause: cause.Neighbor}))
}

func TestNoiseAtAThresholdChangesTheSeverityOnce(t *testing.T) {
	harmed := func(percent float64) podEvidence {
		e := throttledPod(percent, 0.09, 30)
		delayRequests(&e)
		return e
	}

	for name, c := range map[string]struct {
		below, above, farBelow podEvidence
		low, high              v1alpha1.Severity
	}{
		"80% of periods": {harmed(72), harmed(82), harmed(50), Warning, Critical},
	} {
		spec := v1alpha1.KernelWhisperSpec{Source: v1alpha1.SourceEBPF}
		var got []v1alpha1.Severity
		for _, e := range []podEvidence{c.below, c.above, c.below, c.farBelow} {
			spec.Evidence = e
			spec.Severity = throttlingIn(spec).Severity()
			got = append(got, spec.Severity)
		}
		assert.Equal(t, []v1alpha1.Severity{c.low, c.high, c.high, c.low}, got, name)
	}
}

// The reported usage covers only the last seconds, so it must not change the severity.
func TestTheUsageOfTheThrottlingsWindowDecides(t *testing.T) {
	const throttledPercent = 45 // a warning only if the usage hides the throttling
	const throttledSeconds = 10

	for name, c := range map[string]struct {
		usedCores float64 // at a limit of 100m
		want      v1alpha1.Severity
	}{
		"nearly idle":             {usedCores: 0.004, want: Info},
		"the usage looks healthy": {usedCores: 0.048, want: Warning},
		"the usage looks high":    {usedCores: 0.07, want: Info},
	} {
		for _, reportedPercent := range []float64{1, 48, 62} {
			e := throttledPod(throttledPercent, c.usedCores, throttledSeconds)
			e.ReportedPercent = &reportedPercent

			assert.Equal(t, c.want, fromPixie(e).Severity(), "%s, %g%% reported", name, reportedPercent)
		}
	}
}

func TestOnlyAShareOfTheLimitShowsThatAContainerIsIdle(t *testing.T) {
	assert.Equal(t, Info, Problem{Foreign: true, Percent: 70, ReportedPercent: new(4.0)}.Severity())
	assert.Equal(t, Warning, Problem{Foreign: true, Percent: 70, ReportedPercent: new(4.0), UsedCores: new(0.04)}.Severity(), "the limit is unknown")
}

func TestOtherCausesAreNoHarmByTheLimit(t *testing.T) {
	e := throttledPod(5, 0.05, 2)
	e.Values = map[string]float64{"oom_kills": 1}

	assert.Equal(t, Info, measured(e).Severity())
}

func TestWorseEvidenceNeverLowersTheSeverity(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	pick := func(values ...float64) float64 { return values[random.IntN(len(values))] }
	steps := []func(*podEvidence){
		func(e *podEvidence) {
			e.ThrottlePercentage = new(min(100, *e.ThrottlePercentage+30*random.Float64()))
		},
		func(e *podEvidence) { e.ThrottledSeconds = new(5 * *e.ThrottledSeconds) },
		func(e *podEvidence) { e.RareRequestDelaySeconds = new(3 * *e.RareRequestDelaySeconds) },
		func(e *podEvidence) { e.Saturated = true },
		func(e *podEvidence) { e.Starting = false },
		queueWork,
		delayRequests,
		annotate,
	}

	for run := range 2000 {
		e := throttledPod(100*random.Float64(), pick(0.002, 0.009, 0.04, 0.08), pick(0.05, 1, 20))
		e.Starting = random.IntN(4) == 0
		e.RareRequestDelaySeconds = new(pick(0.1, 0.5))

		for _, step := range random.Perm(len(steps)) {
			before := measured(e).Severity()
			steps[step](&e)
			after := measured(e).Severity()
			require.Equal(t, after, MaxSeverity(before, after), "run %d, step %d", run, step)
		}
	}
}

func TestAnExporterWithoutProbesCannotRuleOutHarm(t *testing.T) {
	for harmUnknown, want := range map[bool]v1alpha1.Severity{false: Info, true: Warning} {
		spec := v1alpha1.KernelWhisperSpec{Source: v1alpha1.SourceEBPF, Evidence: throttledPod(60, 0.09, 30)}
		spec.Evidence.HarmUnknown = harmUnknown

		assert.Equal(t, want, throttlingIn(spec).Severity())
	}
}
