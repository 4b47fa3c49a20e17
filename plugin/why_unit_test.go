package plugin

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/operator/advice"
	"github.com/kernel-gossip/kernel-gossip/operator/summary"
	"github.com/kernel-gossip/kernel-gossip/operator/why"
	"github.com/kernel-gossip/kernel-gossip/plugin/output"
	"github.com/kernel-gossip/kernel-gossip/plugin/source"
)

func TestParseTimeRange(t *testing.T) {
	zone := time.FixedZone("CET", 3600)
	now := time.Date(2026, 3, 1, 14, 10, 0, 0, zone)
	for _, c := range []struct {
		at       string
		length   time.Duration
		from, to string // the expected times in UTC, or the expected error
	}{
		{"", 0, "2026-03-01T13:05:00Z", "2026-03-01T13:10:00Z"},
		{"", time.Minute, "2026-03-01T13:09:00Z", "2026-03-01T13:10:00Z"},
		{"14:03", 20 * time.Second, "2026-03-01T13:03:00Z", "2026-03-01T13:03:20Z"},
		{"14:03:10", 0, "2026-03-01T13:03:10Z", "2026-03-01T13:04:10Z"},
		{"23:50", 0, "2026-02-28T22:50:00Z", "2026-02-28T22:51:00Z"},
		{"2026-02-28 14:03", 0, "2026-02-28T13:03:00Z", "2026-02-28T13:04:00Z"},
		{"2026-03-01T13:03:00Z", 0, "2026-03-01T13:03:00Z", "2026-03-01T13:04:00Z"},
		{"2026-03-01 13:03:00.000 +0000 UTC", 0, "2026-03-01T13:03:00Z", "2026-03-01T13:04:00Z"},
		{"2026-03-02 14:03", 0, "", "is in the future"},
		{"noon", 0, "", "want 14:03"},
		{"", -time.Second, "", "must be positive"},
	} {
		span, err := (&Question{At: c.at, Length: c.length}).span(now)
		if c.from == "" {
			assert.ErrorContains(t, err, c.to, c.at)
			continue
		}
		require.NoError(t, err, c.at)
		assert.Equal(t, []string{c.from, c.to}, []string{span.Start.UTC().Format(time.RFC3339), span.End.UTC().Format(time.RFC3339)}, c.at)
	}
}

func TestWhyGivesNoAdviceForALimitThatARolloutHasRaised(t *testing.T) {
	changed := time.Date(2026, 3, 1, 13, 0, 0, 0, time.UTC)
	w := &source.Workload{Summary: summary.Summary{Container: "app", Changes: []v1alpha1.WorkloadChange{{FromCores: 0.2, LimitCores: 4}}}}
	w.Changes[0].ObservedAt.Time = changed
	ask := func(start time.Time) why.Answer {
		a := why.Answer{Namespace: "shop", Workload: "deployment/api", Container: "app", Start: start,
			Recommendations: []v1alpha1.Recommendation{{Action: "increase_cpu_limits", SuggestedValue: "1100m"}, {Action: "allow_burst"}}}
		useWorkloadsLimit(&a, w)
		return a
	}
	before := ask(changed.Add(-time.Hour))
	assert.Empty(t, before.Recommendations)
	assert.Contains(t, before.Summary, "Since then, the CPU limit went from 200m to 4000m.")
	assert.Empty(t, ask(changed.Add(time.Hour)).Summary)
}

func TestWhyHasNoLimitWithoutAFinding(t *testing.T) {
	a := output.Why{Zone: time.UTC, Answer: why.Answer{Namespace: "shop", Workload: "deployment/db", Container: "app", Causes: []why.Cause{{Name: advice.ByLimit}}}}
	a.Recommendations = []v1alpha1.Recommendation{{Action: advice.IncreaseCPULimits, SuggestedValue: "200m"}, {Action: advice.AllowBurst}}

	Plugin{Cluster: &source.Cluster{API: cluster(t)}}.addFindings(t.Context(), source.Target{Kind: "deployment", Name: "db"}, nil, &a)

	assert.Empty(t, a.Recommendations)
	assert.Contains(t, a.Summary, "No finding that you can read recommends a higher CPU limit.")
}

func TestWhyBeginsWithTheLargestCause(t *testing.T) {
	throttled := why.Cause{Name: advice.ByLimit, PerSecond: 0.083}
	for waited, want := range map[float64]string{
		0.439: `(?s)^The explanation.*439 ms waiting for a CPU, 83 ms throttled.*To do .*Move the pod.*To do .*as described below.*1100m`,
		0.011: `(?s)1100m.*The explanation.*83 ms throttled, 11 ms waiting for a CPU.*To do .*as described above.*To do .*Move the pod`,
	} {
		a := output.Why{Zone: time.UTC, Current: &source.Workload{Summary: *summary.All(nil, []*v1alpha1.WorkloadWhisper{webFinding(0)})[0]}}
		a.Summary = "The explanation."
		a.PerSecond = map[string]float64{advice.ByLimit: throttled.PerSecond, advice.ByNeighbour: waited}
		a.Causes = []why.Cause{throttled, {Name: advice.ByNeighbour, PerSecond: waited}}
		slices.SortFunc(a.Causes, func(a, b why.Cause) int { return cmp.Compare(b.PerSecond, a.PerSecond) })
		a.Recommendations = []v1alpha1.Recommendation{{Action: advice.SpreadLoad, Reason: "Move the pod."}}

		var out strings.Builder
		require.NoError(t, output.Printer{Out: &out}.Why(a))
		assert.Regexp(t, want, out.String())
	}
}

func TestWhyPointsToWorkloadsThatWereHarmedThen(t *testing.T) {
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	morning := noon.Add(-4 * time.Hour)
	delayed := v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.536}
	container := func(name string, since time.Time, i v1alpha1.Impact) *source.Workload {
		problems := []summary.Problem{{Since: &since, Impact: &i}}
		return &source.Workload{Summary: summary.Summary{Kind: "Deployment", Name: name, Impact: &i, Problems: problems}}
	}

	a := output.Why{Subject: "deployment/frontend", Zone: time.UTC, Answer: why.Answer{Start: noon, End: noon.Add(time.Minute)}}
	a.AlsoHarmed = findAlsoHarmed(&a, []*source.Workload{
		container("frontend", morning, delayed),
		container("catalog", morning, delayed),
		container("catalog", noon, delayed),
		container("later", noon.Add(time.Hour), delayed),
		container("earlier", morning, v1alpha1.Impact{Type: delayed.Type, LastSeen: &metav1.Time{Time: morning}}),
		container("unharmed", morning, v1alpha1.Impact{Type: v1alpha1.ImpactNoMeasuredHarm}),
	})

	var out strings.Builder
	require.NoError(t, output.Printer{Out: &out}.Why(a))
	assert.Regexp(t, `Look at +deployment/catalog: latency \+536ms\n +These .* unknown whether deployment/frontend depends`, out.String())
}

func TestWhyHasNothingToDoAfterAFixThatWorked(t *testing.T) {
	changed := time.Date(2026, 3, 1, 13, 0, 0, 0, time.UTC)

	for name, c := range map[string]struct {
		throttledPercent *float64
		cause            string
		isDone           bool
	}{
		"the throttling has ended":    {new(0.0), advice.ByLimit, true},
		"nothing is measured yet":     {nil, advice.ByLimit, false},
		"the throttling continues":    {new(20.0), advice.ByLimit, false},
		"the disk was the main cause": {new(0.0), advice.ByDisk, false},
	} {
		stored := &v1alpha1.WorkloadWhisper{Spec: v1alpha1.WorkloadWhisperSpec{WorkloadKind: "Deployment", WorkloadName: "web", ContainerName: "app"}}
		stored.Status.Phase = v1alpha1.Resolved
		stored.Status.Changes = []v1alpha1.WorkloadChange{{ObservedAt: metav1.NewTime(changed), FromCores: 0.04, LimitCores: 0.4, InterimPercentage: c.throttledPercent}}
		w := &source.Workload{Summary: *summary.All(nil, []*v1alpha1.WorkloadWhisper{stored})[0]}

		a := output.Why{Zone: time.UTC, Answer: why.Answer{Start: changed.Add(-time.Minute), Causes: []why.Cause{{Name: c.cause}}}}
		a.Recommendations = []v1alpha1.Recommendation{{Action: advice.IncreaseCPULimits}, {Action: advice.AllowBurst}}
		useWorkloadsLimit(&a.Answer, w)
		concludeAfterFix(&a, w)

		var out strings.Builder
		require.NoError(t, output.Printer{Out: &out}.Why(a))
		assert.Equal(t, c.isDone, strings.Contains(out.String(), "Nothing remains to be done"), name)
		assert.NotContains(t, out.String(), "bursts", name)
	}
}
