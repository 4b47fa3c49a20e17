package workload

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/internal/podtemplate"
	"github.com/kernel-gossip/kernel-gossip/operator/verdict"
)

func noon() time.Time { return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC) }

// problem is the evidence about a container.
type problem struct {
	ID
	Finding    v1alpha1.Finding
	Evidence   v1alpha1.WorkloadEvidence
	Unverified bool
}

// about returns a problem of the container app of the Deployment shop/web.
func about(finding v1alpha1.Finding, e v1alpha1.WorkloadEvidence) problem {
	return problem{ID: ID{Namespace: "shop", Kind: "Deployment", Name: "web", Container: "app"}, Finding: finding, Evidence: e}
}

func advise(p problem, t Template) *v1alpha1.WorkloadWhisper {
	return Advise(p.ID, v1alpha1.Observation{Source: v1alpha1.ObservedByPrometheus, Finding: p.Finding, Evidence: p.Evidence, Unverified: p.Unverified}, t, noon())
}

// poll returns the next version of a finding if only Prometheus knows the container, and a limit of 650m was too low.
func poll(w *v1alpha1.WorkloadWhisper, t Template, p problem, after time.Duration, effect *verdict.Effect) (*v1alpha1.WorkloadWhisper, *v1alpha1.WorkloadChange) {
	now := noon().Add(after)
	week := &verdict.Week{ReadAt: now, Evidence: p.Evidence, CostlyCores: 0.65}

	return Next(p.ID, verdict.Input{Previous: w, Polled: true, Week: week, Effect: effect, Now: now}, t)
}

// low returns the problem of a Deployment with a limit of 500m that needs 1.2 cores.
func low(t *testing.T) problem {
	t.Helper()
	return about(v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{
		ThrottlePercentage: new(19.2), BudgetPercentage: new(1.0), PeriodSeconds: new(3600.0), CPULimitCores: new(0.5),
		NeededCPULimitCores: new(1.187),
		WorstPod:            "web-7d4b9c-x2x4q", WorstThrottlePercentage: new(61.0), Replicas: new(int64(10)),
		CPURequestCores: new(0.25), NeededCPURequestCores: new(0.5),
		Curve: []v1alpha1.CurvePoint{{LimitCores: 0.8, ThrottlePercentage: 5}, {LimitCores: 1.9, ThrottlePercentage: 0.1}},
	})
}

func TestInvalidNamesAreRejected(t *testing.T) {
	require.NoError(t, low(t).Validate())

	for says, change := range map[string]func(*problem){
		"labels.workload:":      func(r *problem) { r.Name = "web; touch x" },
		"labels.workload_kind:": func(r *problem) { r.Kind = "" },
		"labels.container:":     func(r *problem) { r.Container = "a.b" },
	} {
		r := low(t)
		change(&r)
		assert.ErrorContains(t, r.Validate(), says)
	}
}

// A CronJob between its runs has no throttle ratio.
func TestAMissingThrottleRatioStaysUnknown(t *testing.T) {
	r := about(v1alpha1.LimitTooLow, v1alpha1.WorkloadEvidence{CPULimitCores: new(0.2), NeededCPULimitCores: new(1.1)})

	w := advise(r, Template{})
	assert.Nil(t, w.Spec.Evidence.ThrottlePercentage)
	assert.NotRegexp(t, "0%", w.Spec.Insights)
	assert.Equal(t, "1100m", w.Status.Columns.SetTo)
}

func TestALimitThatIsTooLow(t *testing.T) {
	w := inCluster{targetPercent: 80}.advise(low(t))
	assert.Equal(t, "deployment.web.app", w.Name)
	assert.Equal(t, v1alpha1.Active, w.Status.Phase)
	assert.Equal(t, []string{"Throttled in 19.2% of periods in the last hour at a CPU limit of 500m"}, w.Spec.Insights)
	require.Len(t, w.Status.Recommendations, 3)
	r := w.Status.Recommendations[0]
	assert.Equal(t, "1200m", r.SuggestedValue)
	assert.Equal(t, "This limit is expected to be enough for the load so far. If thread pools are sized from the CPU limit, they and their memory may grow. The request stays, so no more CPU is reserved.", r.Reason)
	assert.Equal(t, "kubectl set resources deployment/web -n shop -c app --limits=cpu=1200m", r.Command)
	assert.Equal(t, `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: shop
spec:
  template:
    spec:
      containers:
      - name: app
        resources:
          limits:
            cpu: 1200m
`, w.Status.Patch)
	assert.Equal(t, "kubectl set resources deployment/web -n shop -c app --requests=cpu=500m", w.Status.Recommendations[1].Command)
	assert.Equal(t, "averageUtilization: 40", w.Status.Recommendations[2].SuggestedValue)
	assert.Contains(t, w.Status.Recommendations[2].Reason, "200m per pod, and would become 400m")
}

func TestRequestsOfATemplate(t *testing.T) {
	for name, c := range map[string]struct {
		change          func(*problem, *inCluster)
		command, inFile string
	}{
		"Guaranteed":      {func(_ *problem, t *inCluster) { t.isGuaranteed = true }, "deployment/web -n shop -c app --limits=cpu=1200m", "becomes Burstable"},
		"a sidecar":       {func(_ *problem, t *inCluster) { t.isSidecar = true }, "-c app --limits=cpu=1200m", "      initContainers:\n      - name: app"},
		"a request above": {func(r *problem, _ *inCluster) { *r.Evidence.CPURequestCores = 3 }, "--limits=cpu=1200m --requests=cpu=1200m", "requests:\n            cpu: 1200m"},
		"a CronJob":       {func(r *problem, _ *inCluster) { r.Kind = "CronJob" }, "cronjob/web", "spec:\n  jobTemplate:\n    spec:\n      template:\n        spec:\n          containers"},
	} {
		t.Run(name, func(t *testing.T) {
			r, cluster := low(t), inCluster{}
			c.change(&r, &cluster)
			w := cluster.advise(r)
			assert.Contains(t, w.Status.Recommendations[0].Command, c.command)
			assert.Contains(t, w.Status.Patch, c.inFile)
		})
	}
	r := low(t)
	r.Kind = "Job"
	w := advise(r, Template{})
	assert.Empty(t, w.Status.Recommendations[0].Command+w.Status.Patch, "a Job's template can't change")
}

// In most cases, the container has a memory limit of 64Mi and has used 3 MiB for a week.
func TestTheCPULimitLeavesMemoryAlone(t *testing.T) {
	const mib = 1 << 20
	for name, c := range map[string]struct {
		cluster                inCluster
		limit, request         float64 // current values in MiB
		held                   float64
		wantLimit, wantRequest string
	}{
		"what the runtime needs":   {inCluster{}, 64, 64, 3, "", "--requests=memory=15Mi"},
		"the floor":                {inCluster{memoryFloorBytes: 32 * mib}, 64, 0, 3, "", "--requests=memory=32Mi"},
		"the working set":          {inCluster{}, 1000, 1000, 300, "", "--requests=memory=312Mi"},
		"Guaranteed":               {inCluster{isGuaranteed: true}, 64, 64, 3, "", ""},
		"only the request":         {inCluster{}, 400, 400, 300, "", "--requests=memory=312Mi"},
		"nothing":                  {inCluster{}, 56, 52, 40, "", ""},
		"a request that is enough": {inCluster{}, 15, 8, 3, "", ""},
		"a limit that is too low":  {inCluster{}, 64, 60, 70, "--limits=memory=84Mi", "--limits=memory=84Mi --requests=memory=82Mi"},
	} {
		t.Run(name, func(t *testing.T) {
			r := low(t)
			e := &r.Evidence
			e.NeededCPURequestCores = nil
			e.MemoryLimitBytes, e.WeekCovered, e.MemoryLimitHits = new(c.limit*mib), true, new(int64(0))
			if c.request > 0 {
				e.MemoryRequestBytes = new(c.request * mib)
			}
			e.NeededMemoryLimitBytes, e.NeededMemoryRequestBytes = new(1.2*c.held*mib), new(c.held*mib)
			w := c.cluster.advise(r)
			assert.NotContains(t, w.Status.Recommendations[0].Command+w.Status.Patch, "memory")
			commands := map[string]string{}
			for _, r := range w.Status.Recommendations {
				_, commands[r.Action], _ = strings.Cut(r.Command, "-c app ")
			}
			assert.Equal(t, c.wantLimit, commands[SetMemoryLimits])
			assert.Equal(t, c.wantRequest, commands[SetMemoryRequests])
		})
	}
}

func TestARolloutIsChecked(t *testing.T) {
	at := func(cores float64) problem {
		p := low(t)
		p.Evidence.CPULimitCores = &cores
		return p
	}
	measured := func(percent float64) *verdict.Effect {
		return &verdict.Effect{Replica: v1alpha1.Replica{LimitCores: 1.2, ThrottlePercentage: &percent}, Seconds: 600}
	}

	w, _ := poll(nil, Template{}, low(t), 0, nil)
	w, _ = poll(w, Template{}, at(1.2), time.Hour, nil)
	require.Len(t, w.Status.Changes, 1)
	assert.Equal(t, v1alpha1.Resolved, w.Status.Phase)

	w, first := poll(w, Template{}, at(1.2), 2*time.Hour, measured(1.8))
	require.NotNil(t, first)
	assert.Equal(t, "the CPU limit went from 500m to 1200m; 61.0% of periods were throttled before; the prediction for the new limit was 1.0%; 1.8% of periods are throttled now", Summary(w.Status.Changes[0]))

	w, again := poll(w, Template{}, at(1.2), 3*time.Hour, measured(0.9))
	assert.Nil(t, again, "it counts once")

	w, _ = poll(w, Template{}, at(0.65), 4*time.Hour, nil)
	require.Len(t, w.Status.Changes, 2)
	assert.Nil(t, w.Status.Changes[1].PredictedPercentage, "the limit is below the need")

	none, _ := poll(nil, Template{}, at(1.2), 0, nil)
	assert.Nil(t, none, "nothing was predicted")
}

func TestUnknownDemand(t *testing.T) {
	r := about(v1alpha1.LimitUntold, v1alpha1.WorkloadEvidence{
		ThrottlePercentage: new(97.0), CPULimitCores: new(0.2), NextCPULimitCores: new(0.4), RecommendedIsStep: true,
	})
	w := advise(r, Template{})
	assert.Equal(t, v1alpha1.Severity("info"), w.Spec.Severity)
	assert.Equal(t, "raise_and_remeasure", w.Status.Recommendations[0].Action)
	assert.Equal(t, "400m", w.Status.Recommendations[0].SuggestedValue)
	assert.NotContains(t, w.Status.Recommendations[0].Reason, "enough")
	assert.Nil(t, w.Status.Recommendations[0].Predicted)
}

func TestPredictionsNeedEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*v1alpha1.WorkloadEvidence)
		cores  float64
		want   *float64
	}{
		"at the recommended limit": {func(*v1alpha1.WorkloadEvidence) {}, 1.1, new(1.0)},
		"below it":                 {func(*v1alpha1.WorkloadEvidence) {}, 0.6, nil},
		"a step":                   {func(e *v1alpha1.WorkloadEvidence) { e.RecommendedIsStep = true }, 1.1, nil},
		"only for the start":       {func(e *v1alpha1.WorkloadEvidence) { e.StartupOnly = true }, 1.1, nil},
		"never more than before":   {func(e *v1alpha1.WorkloadEvidence) { e.ThrottlePercentage = new(0.8) }, 1.1, new(0.8)},
	} {
		e := v1alpha1.WorkloadEvidence{CPULimitCores: new(0.2), ThrottlePercentage: new(40.0), NeededCPULimitCores: new(1.1), BudgetPercentage: new(1.0)}
		c.change(&e)
		assert.Equal(t, c.want, predictThrottling(e, c.cores), name)
	}
}

// An admission webhook sets the limit of each run to 500m, although the template has 1200m.
func TestOverriddenTemplateLimitIsIgnored(t *testing.T) {
	template := Template{CPULimitCores: new(1.2)}
	idle := low(t)
	idle.Evidence.LastRunAt = &metav1.Time{Time: noon()}

	w, _ := poll(nil, template, low(t), 0, nil)
	w, _ = poll(w, template, idle, time.Hour, nil)
	assert.Equal(t, new(1.2), w.Status.LimitCores, "the next run may have the template's limit")

	measured := &verdict.Effect{Replica: v1alpha1.Replica{LimitCores: 0.5, ThrottlePercentage: new(19.2)}, Seconds: 600}
	w, _ = poll(w, template, low(t), 2*time.Hour, nil)
	w, _ = poll(w, template, low(t), 3*time.Hour, measured)
	w, _ = poll(w, template, idle, 4*time.Hour, nil)
	assert.Equal(t, new(0.5), w.Status.LimitCores)
	assert.Len(t, w.Status.Changes, 2)
}

func TestNames(t *testing.T) {
	long := ID{Kind: "Deployment", Name: strings.Repeat("a", 250), Container: "app"}
	assert.Len(t, long.ObjectName(), maxName)
	other := long
	other.Container = "web"
	assert.NotEqual(t, long.ObjectName(), other.ObjectName())
	assert.Equal(t, "pod-level.deployment.web.app", ID{Kind: "Deployment", Name: "web.app"}.ObjectName(), "it differs from container app of web")
}

// At a limit of one core, a single busy thread is throttled briefly. Such throttling does not call
// for a higher limit.
func TestEnough(t *testing.T) {
	brief := v1alpha1.WorkloadChange{FromCores: 0.2, LimitCores: 1, MeasuredPercentage: new(5.5), MeasuredStopSeconds: new(0.0024)}
	assert.Equal(t, "the CPU limit went from 200m to 1000m; 5.5% of periods are throttled now; a throttled period loses 2.4 ms on average", Summary(brief))
	for name, c := range map[string]struct {
		percent, stop *float64
		want          bool
	}{
		"not measured":                 {nil, nil, false},
		"within the budget":            {new(0.9), new(0.08), true},
		"brief throttling":             {brief.MeasuredPercentage, brief.MeasuredStopSeconds, true},
		"long throttling":              {new(5.5), new(0.006), false},
		"throttling of unknown length": {new(5.5), nil, false},
		"frequent brief throttling":    {new(11.0), new(0.001), false},
	} {
		assert.Equal(t, c.want, Enough(v1alpha1.WorkloadChange{MeasuredPercentage: c.percent, MeasuredStopSeconds: c.stop}), name)
	}
}

func TestAPodBeyondTheListCountsOnce(t *testing.T) {
	listed := []podtemplate.Pod{{Name: "web-0", LimitCores: 0.5}}
	cluster := podtemplate.Workload{Replicas: podtemplate.Replicas{Pods: listed}}
	cluster.Rollout.Replicas = 600

	p := low(t)
	in := verdict.Input{Week: &verdict.Week{ReadAt: noon(), Evidence: p.Evidence, CostlyCores: 0.5}, Now: noon()}
	in.Replicas = verdict.ReplicasOf(append(listed, podtemplate.Pod{Name: "web-599", LimitCores: 0.5}))
	w, _ := Next(p.ID, in, TemplateOf(cluster))

	assert.Equal(t, new(int64(600)), w.Spec.Evidence.Replicas)
}
