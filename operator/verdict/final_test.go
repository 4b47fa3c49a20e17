package verdict_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
	"github.com/kernel-gossip/kernel-gossip/operator/workload"
)

// steppedWorkload returns a finding whose limit of 200m has just been raised to its step of 650m.
func steppedWorkload() *v1alpha1.WorkloadWhisper {
	harmed := withEvidence(asStep(needing(0.65, using(0.1, delayedReplica("old", 0.2, 0.9)))), func(o *v1alpha1.Observation) {
		o.Evidence.Requests.PerSecond = 40
	})
	return decideInTurn(nil, noon, [][]verdict.Replica{{harmed}, {delayedReplica("new", 0.65, 0)}})
}

// measureAt returns the finding after a measurement without throttling, some minutes after the step.
func measureAt(w *v1alpha1.WorkloadWhisper, minute int, cores, perSecond, neededCores float64) *v1alpha1.WorkloadWhisper {
	effect := &verdict.Effect{Seconds: 600, Need: verdict.Need{Cores: neededCores, Seconds: 330}}
	effect.LimitCores = cores
	effect.ThrottlePercentage = new(0.0)
	effect.RequestsPerSecond = &perSecond
	effect.CPUUsageCores = new(perSecond / 400)

	in := verdict.Input{Previous: w, Replicas: []verdict.Replica{delayedReplica("new", cores, 0)}, Effect: effect, Now: noon.Add(time.Duration(15+minute) * time.Minute)}
	w, _ = workload.Next(web, in, workload.Template{CPULimitCores: &cores})
	return w
}

func TestAMeasuredNeedReplacesTheStep(t *testing.T) {
	w := measureAt(steppedWorkload(), 5, 0.65, 40, 0.29)
	assert.Empty(t, w.Status.Columns.SetTo)
	assert.Contains(t, summarize(w).Result(), "A lower limit may be enough. The final limit needs ten minutes under a load like the peak's.")

	w = measureAt(w, 11, 0.65, 40, 0.29)
	s := summarize(w)
	assert.Equal(t, []string{"350m", "350m"}, []string{w.Status.Columns.SetTo, s.Columns().SetTo})
	assert.Equal(t, "The CPU limit of container app is enough (now 650m). You can lower it to 350m.", s.Headline())
	assert.Contains(t, s.Patch, "cpu: 350m")
	require.NotNil(t, s.ShortAnswer().Action)
	assert.Contains(t, s.ShortAnswer().Action.Command, "--limits=cpu=350m")
	assert.Contains(t, s.ShortAnswer().Action.Reason, "650m is safe to keep")

	s.Problems = []summary.Problem{{Type: summary.Waiting}}
	assert.Empty(t, s.Columns().SetTo, "a lower limit does not fix another problem")

	for _, minute := range []int{20, 35, 300} {
		w = measureAt(w, minute, 0.35, 40, 0.29)
		s = summarize(w)
		assert.Equal(t, v1alpha1.Resolved, w.Status.Phase)
		assert.Empty(t, w.Status.Columns.SetTo+s.SetTo+s.Patch)
		assert.NotContains(t, strings.Join(s.Result(), " "), "is below")
	}
	assert.Equal(t, "The CPU limit of container app is enough (now 350m).", s.Headline())
	assert.InDelta(t, 0.35, verdict.LastFinalLimit(w.Status.Changes), 1e-9)
}

// An estimate has a margin too. If the week has a higher peak, today's load says nothing about that limit.
func TestAMeasuredNeedReplacesAnEstimateOfTheLastDay(t *testing.T) {
	harmed := withEvidence(needing(0.65, using(0.1, delayedReplica("old", 0.2, 0.9))), func(o *v1alpha1.Observation) {
		o.Evidence.Requests.PerSecond = 40
	})

	for weeksCores, want := range map[float64]string{0.65: "350m", 2: ""} {
		week := &verdict.Week{ReadAt: noon, CostlyCores: 0.2, Evidence: v1alpha1.WorkloadEvidence{NeededCPULimitCores: &weeksCores}}
		in := verdict.Input{Replicas: []verdict.Replica{harmed}, Polled: true, Week: week, Now: noon}
		w, _ := workload.Next(web, in, workload.Template{CPULimitCores: new(0.2)})
		w = decideInTurn(w, noon.Add(15*time.Minute), [][]verdict.Replica{{delayedReplica("new", weeksCores, 0)}})

		w = measureAt(w, 11, weeksCores, 40, 0.29)
		require.Equal(t, want, w.Status.Columns.SetTo, "the week needs %g", weeksCores)
		if want != "" {
			w = measureAt(measureAt(w, 20, 0.35, 40, 0.29), 35, 0.35, 40, 0.29)
			assert.Equal(t, "The CPU limit of container app is enough (now 350m).", summarize(w).Headline())
			assert.NotContains(t, strings.Join(summarize(w).Result(), " "), "is below")
		}
	}
}

// A real server with a slow boot was told to set the limit that it already had.
func TestAThrottledStartAtTheFinalLimitAsksForNothing(t *testing.T) {
	starting := withEvidence(delayedReplica("newest", 0.35, 0.001), func(o *v1alpha1.Observation) {
		o.Impact = nil
		o.Evidence = v1alpha1.WorkloadEvidence{CPULimitCores: new(0.35), ThrottlePercentage: new(34.0), StartupOnly: true}
	})
	w := measureAt(steppedWorkload(), 11, 0.65, 40, 0.29)
	next := func(minute int, r verdict.Replica, costlyCores float64) {
		now := noon.Add(time.Duration(minute) * time.Minute)
		week := &verdict.Week{ReadAt: now, CostlyCores: costlyCores, Evidence: v1alpha1.WorkloadEvidence{NeededCPULimitCores: new(0.65)}}
		in := verdict.Input{Previous: w, Replicas: []verdict.Replica{r}, Polled: true, Week: week, Now: now}
		w, _ = workload.Next(web, in, workload.Template{CPULimitCores: new(0.35)})
	}

	for minute := 30; minute < 32; minute++ {
		next(minute, starting, 0.2)
		assert.Empty(t, w.Status.Columns.SetTo)
	}
	next(33, delayedReplica("newest", 0.35, 0), 0.2)
	assert.Equal(t, v1alpha1.Resolved, w.Status.Phase)
	assert.Empty(t, w.Status.Columns.SetTo)

	next(60, delayedReplica("newest", 0.35, 0), 0.35)
	assert.Equal(t, "650m", w.Status.Columns.SetTo, "the exporters have found the final limit too low")
}

func TestAFinalLimitNeedsThePeakLoad(t *testing.T) {
	w := measureAt(steppedWorkload(), 11, 0.65, 12, 0.25)
	w = measureAt(w, 120, 0.65, 12, 0.25)
	assert.Empty(t, w.Status.Columns.SetTo)
	assert.Contains(t, summarize(w).Result(),
		"A lower limit may be enough. The final limit needs a load like the peak's. Each pod served 40.0 requests per second then, and serves 12.0 now.")

	fitting := measureAt(steppedWorkload(), 11, 0.65, 12, 0.58)
	assert.NotContains(t, strings.Join(summarize(fitting).Result(), " "), "final limit", "a higher load can't lower the need")

	w = measureAt(w, 180, 0.65, 39, 0.29)
	assert.Equal(t, "350m", w.Status.Columns.SetTo, "the peak has returned")
}

func TestAFinalLimitUndoesOnlyOurOwnMargin(t *testing.T) {
	predicted := needing(0.65, using(0.1, delayedReplica("old", 0.2, 0.9)))
	forTheStart := withEvidence(predicted, func(o *v1alpha1.Observation) { o.Evidence.StartupOnly = true })
	raised := func(from verdict.Replica, to float64) *v1alpha1.WorkloadWhisper {
		return decideInTurn(nil, noon, [][]verdict.Replica{{from}, {delayedReplica("new", to, 0)}})
	}

	for name, w := range map[string]*v1alpha1.WorkloadWhisper{
		"the need is within the harmful limit": measureAt(steppedWorkload(), 11, 0.65, 40, 0.2),
		"the step fits":                        measureAt(steppedWorkload(), 11, 0.65, 40, 0.52),
		"the owner chose more than the step":   measureAt(raised(asStep(predicted), 2), 11, 2, 40, 0.29),
		"the limit is for the start":           measureAt(raised(forTheStart, 0.65), 11, 0.65, 40, 0.29),
	} {
		assert.Empty(t, w.Status.Columns.SetTo, name)
		assert.Contains(t, summarize(w).Headline(), "is enough", name)
	}
}

func TestALateNeedStillGivesAFinalLimit(t *testing.T) {
	w := measureAt(steppedWorkload(), 11, 0.65, 40, 0)
	assert.Contains(t, strings.Join(summarize(w).Result(), " "), "in which the demand of each pod is known")

	w = measureAt(w, 20, 0.65, 40, 0.29)
	assert.Equal(t, "350m", w.Status.Columns.SetTo)
}
