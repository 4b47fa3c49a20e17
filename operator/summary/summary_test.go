package summary

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/cheaper"
)

func TestHeadline(t *testing.T) {
	for want, e := range map[string]v1alpha1.Evidence{
		"A process was killed because memory ran out":          {Values: map[string]float64{"oom_kills": 1, "some_pressure_percent": 34}},
		"2 processes were killed because memory ran out":       {Values: map[string]float64{"oom_kills": 2}},
		"Suspicious action: mount by /usr/bin/mount":           {Process: &v1alpha1.Process{Event: "mount", Binary: "/usr/bin/mount", Comm: "mount"}},
		"Suspicious action: module_load by an unknown process": {Process: &v1alpha1.Process{Event: "module_load"}},
		"Memory pressure detected: stalled 34.0% of the time":  {Values: map[string]float64{"some_pressure_percent": 34}},
	} {
		k := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{Evidence: e, Insights: []string{"Memory pressure detected: stalled 34.0% of the time"}}}
		assert.Equal(t, want, Headline(k))
	}
}

var start = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func raise(value string) []v1alpha1.Recommendation {
	return []v1alpha1.Recommendation{{Action: "increase_cpu_limits", SuggestedValue: value}}
}

// ofPod returns an active finding about a pod of deployment/web that runs with the given limit.
func ofPod(t Type, pod string, cores float64, advice []v1alpha1.Recommendation) *v1alpha1.KernelWhisper {
	k := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{
		SignalType: v1alpha1.SignalType(t), PodName: pod, ContainerName: "app", Workload: "deployment/web", Severity: "warning", Insights: []string{"The diagnosis"},
	}}
	switch t {
	case Throttling:
		k.Spec.Evidence = v1alpha1.Evidence{ThrottlePercentage: new(90.0), CPULimitCores: &cores}
	case Restart:
		k.Spec.Evidence.Values = map[string]float64{"cpu_limit": cores}
	}
	k.Name, k.Status.Recommendations = pod, advice
	k.Status.SetPhase(v1alpha1.Active, "", "", start.Add(time.Hour))
	return k
}

// ofWorkload returns a finding about deployment/web that began at a limit of 200m.
func ofWorkload(finding v1alpha1.Finding, phase v1alpha1.Phase, value string, changes ...v1alpha1.WorkloadChange) []*v1alpha1.WorkloadWhisper {
	w := &v1alpha1.WorkloadWhisper{Spec: v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: "web", ContainerName: "app", Finding: finding, Severity: "warning"}}
	w.Spec.Evidence = v1alpha1.WorkloadEvidence{CPULimitCores: new(0.2), NeededCPULimitCores: new(1.1), ThrottlePercentage: new(82.0)}
	w.Status.Recommendations, w.Status.Changes = raise(value), changes
	w.Status.SetPhase(phase, "", "", start)
	return []*v1alpha1.WorkloadWhisper{w}
}

func TestOneProblemAndOneLimit(t *testing.T) {
	type pods = []*v1alpha1.KernelWhisper
	const set = "Set the CPU limit of container app to "
	active := ofWorkload(v1alpha1.LimitTooLow, v1alpha1.Active, "1100m")
	raised := ofWorkload(v1alpha1.LimitTooLow, v1alpha1.Resolved, "1100m", v1alpha1.WorkloadChange{FromCores: 0.2, LimitCores: 1.1, MeasuredPercentage: new(0.2)})
	request := []v1alpha1.Recommendation{{Action: "raise_cpu_request", SuggestedValue: "100m"}}
	forged := ofPod(Throttling, "b", 0.2, raise("9000m"))
	forged.Spec.Unverified = true
	killed := ofPod(Memory, "a", 0, []v1alpha1.Recommendation{{Action: "increase_memory_limits", SuggestedValue: "384Mi"}})
	killed.Spec.Severity = "critical"
	for name, c := range map[string]struct {
		pods            pods
		workloads       []*v1alpha1.WorkloadWhisper
		problem         Type
		setTo, headline string
	}{
		"the workload's limit wins":   {pods{ofPod(Throttling, "a", 0.2, raise("2100m"))}, active, Throttling, "1100m", set + "1100m (now 200m)."},
		"the highest replica wins":    {pods{ofPod(Throttling, "a", 0.2, raise("750m")), ofPod(Throttling, "b", 0.2, raise("900m"))}, nil, Throttling, "900m", set + "900m (now 200m)."},
		"an unverified replica loses": {pods{ofPod(Throttling, "a", 0.2, raise("750m")), forged}, nil, Throttling, "750m", set + "750m (now 200m)."},
		"crash loop":                  {pods{ofPod(Throttling, "a", 0.06, raise("")), ofPod(Restart, "a", 0.06, raise("1100m"))}, nil, Restart, "1100m", set + "1100m (now 60m)."},
		"crash loop of a workload":    {pods{ofPod(Restart, "a", 0.2, raise("950m"))}, active, Restart, "1100m", set + "1100m (now 200m)."},
		"no lower limit in a crash loop": {
			pods{ofPod(Restart, "a", 0.2, raise("950m"))}, ofWorkload(v1alpha1.LimitTooHigh, v1alpha1.Active, "50m"), Restart, "950m", set + "950m (now 200m).",
		},
		"a crash precedes a lower limit": {
			pods{ofPod(Restart, "a", 0.2, nil)}, ofWorkload(v1alpha1.LimitTooHigh, v1alpha1.Active, "50m"), Restart, "50m", "Container app was restarted.",
		},
		"restart before a change":      {pods{ofPod(Restart, "a", 0.2, raise("950m"))}, raised, Restart, "", "The CPU limit of container app is enough (now 1100m)."},
		"old pod during a rollout":     {pods{ofPod(Throttling, "a", 0.2, raise("950m"))}, raised, "", "", "The CPU limit of container app is enough (now 1100m)."},
		"throttled after a change":     {pods{ofPod(Throttling, "a", 1.1, raise("2100m"))}, raised, Throttling, "2100m", set + "2100m (now 1100m)."},
		"a job between runs":           {nil, active, Throttling, "1100m", set + "1100m (now 200m)."},
		"no limit":                     {pods{ofPod(Waiting, "a", 0, request)}, nil, Waiting, "", "Container app waits for a CPU. Set the CPU request to 100m."},
		"throttling precedes waiting":  {pods{ofPod(Waiting, "a", 0, request)}, active, Throttling, "1100m", set + "1100m (now 200m)."},
		"an OOM kill precedes a limit": {pods{killed}, active, Memory, "1100m", "Container app is short of memory. Set the memory limit to 384Mi."},
		"a crash without advice":       {pods{ofPod(Restart, "a", 0.2, nil)}, active, Throttling, "1100m", set + "1100m (now 200m)."},
	} {
		t.Run(name, func(t *testing.T) {
			all := All(c.pods, c.workloads)
			require.Len(t, all, 1)
			s := all[0]
			if c.problem == "" {
				assert.Empty(t, s.Problems)
			} else {
				require.NotEmpty(t, s.Problems)
				assert.Equal(t, c.problem, s.Main().Type)
				assert.NotEmpty(t, s.Answer().Problem)
			}
			assert.Equal(t, c.setTo, s.Columns().SetTo)
			assert.Equal(t, c.headline, s.Headline())
		})
	}
}

func TestHeadlineAfterAFindingHasEnded(t *testing.T) {
	for want, changes := range map[string][]v1alpha1.WorkloadChange{
		"has ended (now 200m).": nil,
		"has changed (now 1100m). Its throttling has not been measured yet.":   {{LimitCores: 1.1}},
		"has changed (now 1100m). Since then, 0.2% of periods were throttled.": {{LimitCores: 1.1, InterimPercentage: new(0.2)}},
		"has changed (now 1000m). Since then, 14% of periods were throttled.":  {{LimitCores: 1, MeasuredPercentage: new(14.0)}},
		"is enough (now 1100m).": {{LimitCores: 1.1, MeasuredPercentage: new(0.2)}},
		"was removed.":           {{FromCores: 0.2}},
	} {
		s := All(nil, ofWorkload(v1alpha1.LimitTooLow, v1alpha1.Resolved, "1100m", changes...))[0]
		assert.Contains(t, s.Headline(), "CPU limit of container app "+want)
	}
}

func TestCheaperFixesNeverReplaceTheLimit(t *testing.T) {
	w := ofWorkload(v1alpha1.LimitTooLow, v1alpha1.Active, "")
	w[0].Status.Recommendations = append([]v1alpha1.Recommendation{{Action: "reduce_parallelism"}, {Action: "remove_cpu_limit"}}, raise("12000m")...)
	s := All(nil, w)[0]
	assert.Equal(t, "Set the CPU limit of container app to 12000m (now 200m).", s.Headline())
	assert.Equal(t, cheaper.List{{Kind: cheaper.Threads}}, s.Answer().Try, "nothing has checked the removal")
	assert.Empty(t, s.Answer().Others)

	w[0].Status.RequestWithoutLimitCores = new(0.1)
	assert.True(t, All(nil, w)[0].Answer().Try.Has(cheaper.RemoveLimit))
}

func TestAnActionHasEachFactOnce(t *testing.T) {
	a := ActionOf(v1alpha1.Recommendation{
		Reason:      "It is enough. Helm manages it. In a checkout of the source, `kubectl gossip fix a.b PATH` finds the value and prints the diff. Warning: it is down. Warning: it waits.",
		Explanation: "It is enough.",
		Warnings:    "Helm manages it.\nWarning: it is down. Warning: it waits.", SourceCommand: "kubectl gossip fix a.b PATH",
	})
	assert.Equal(t, "It is enough.", a.Reason)
	assert.Equal(t, []string{"Helm manages it.", "It is down.", "It waits."}, a.Warnings)
	assert.Equal(t, "kubectl gossip fix a.b PATH", a.Command)
}
