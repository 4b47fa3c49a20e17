package advice

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

func adviceOn(s event.Signal) Advice { return For(Of(s)) }

func adviceOnValues(kind string, values map[string]float64) Advice {
	return adviceOn(event.Signal{Head: event.Head{Type: kind}, Values: values})
}

// actions returns the actions of the recommendations, and checks that each recommendation is
// complete and fits into the stored object.
func actions(t *testing.T, a Advice) (all []string) {
	for _, r := range a.Recommendations {
		all = append(all, r.Action)
		assert.True(t, r.Reason != "" && r.Confidence != "" && len(r.SuggestedValue) <= 64, r)
	}
	return all
}

func cpu(c event.CPU) event.Signal {
	if c.PeriodSeconds == 0 {
		c.PeriodSeconds = 60
	}
	return event.Signal{Head: event.Head{Type: event.TypeCPUThrottle}, CPU: &c}
}

// find returns the recommendation with that action, or nil.
func find(a Advice, action string) *Recommendation {
	for i := range a.Recommendations {
		if a.Recommendations[i].Action == action {
			return &a.Recommendations[i]
		}
	}
	return nil
}

func TestTheTalksExample(t *testing.T) {
	a := adviceOn(cpu(event.CPU{ThrottlePercentage: 92.3, ReportedCPUUsage: new(0.48)}))
	assert.Equal(t, []string{
		"CPU throttling detected: 92.3% throttled",
		"Metrics show 48% usage, kernel shows 92% throttled",
		"Application experiencing severe resource starvation",
	}, a.Insights)
	assert.Equal(t, Critical, a.Severity)
	assert.InDelta(t, 48, *a.ReportedPercent, 1e-9)
	assert.Nil(t, a.ReportedPercentOfLimit, "no limit was reported")
	require.NotNil(t, find(a, IncreaseCPULimits))
	assert.Empty(t, find(a, IncreaseCPULimits).SuggestedValue, "no value is recommended without a known limit or usage")
}

func TestOnlyForeignReportsAreAboveInfoWithoutHarm(t *testing.T) {
	for name, c := range map[string]struct {
		source       event.Source
		fromOwnRules bool
		want         Severity
	}{
		"Pixie":           {event.SourcePixie, false, Critical},
		"a foreign alert": {event.SourceAlertmanager, false, Critical},
		"our own alert":   {event.SourceAlertmanager, true, Info},
		"the exporter":    {event.SourceEBPF, false, Info},
	} {
		s := cpu(event.CPU{ThrottlePercentage: 92.3, ReportedCPUUsage: new(0.48)})
		s.Source = c.source
		s.FromOwnRules = c.fromOwnRules
		assert.Equal(t, c.want, adviceOn(s).Severity, name)
	}
}

func TestWaitingThatIsNoHarmIsNotCritical(t *testing.T) {
	for kind, want := range map[string]Severity{"Deployment": Critical, "Pod": Info, "Job": Info} {
		head := event.Head{Type: event.TypeCPUStarvation, WorkloadKind: kind, WorkloadName: "web"}
		assert.Equal(t, want, adviceOn(event.Signal{Head: head, Values: map[string]float64{"runqueue_wait_percent": 90}}).Severity, kind)
	}
}

func TestTheTalksCurl(t *testing.T) {
	a := adviceOn(cpu(event.CPU{ThrottlePercentage: 78.5, ActualCPUUsage: new(1.5), ReportedCPUUsage: new(0.6)}))
	assert.Equal(t, []string{
		"CPU throttling detected: 78.5% throttled",
		"Metrics show 60% usage, kernel shows 78% throttled",
	}, a.Insights)
	assert.Equal(t, Warning, a.Severity)
	assert.Equal(t, []Recommendation{
		{Action: IncreaseCPULimits, SuggestedValue: "2000m", LimitKind: "Step", Confidence: Low,
			Reason: "The container is throttled in 78.5% of periods. Its limit is not known, but its usage shows that the limit is at most 1911m. " + limit.StepReason},
		{Action: ReviewResourceRequests, SuggestedValue: "1500m", Confidence: Medium,
			Reason: "The CPU request determines where the pod is scheduled, and how much CPU it gets on a busy node. Request at least 1500m, because the container uses 1500m while it is throttled."},
	}, a.Recommendations)
}

func TestReported(t *testing.T) {
	for name, c := range map[string]struct {
		cpu             event.CPU
		reported, limit *float64
		insight         string
	}{
		"of the limit":           {cpu: event.CPU{ReportedCPUUsage: new(0.96), CPULimit: new(2.0)}, reported: new(48.0), limit: new(48.0), insight: "Metrics show 48% usage, kernel shows 30% throttled"},
		"as the sender reported": {cpu: event.CPU{ReportedPercentOfLimit: new(33.0)}, reported: new(33.0), limit: new(33.0), insight: "Metrics show 33% usage, kernel shows 30% throttled"},
		"of one core":            {cpu: event.CPU{ReportedCPUUsage: new(0.2)}, reported: new(20.0), insight: "Metrics show 20% usage, kernel shows 30% throttled"},
		"cores, without a limit": {cpu: event.CPU{ReportedCPUUsage: new(2.5)}, reported: new(250.0), insight: "Metrics show 2.50 cores in use, kernel shows 30% throttled"},
		"zero is a value":        {cpu: event.CPU{ReportedCPUUsage: new(0.0), CPULimit: new(2.0)}, reported: new(0.0), limit: new(0.0), insight: "Metrics show 0% usage, kernel shows 30% throttled"},
		"metrics show it":        {cpu: event.CPU{ReportedCPUUsage: new(1.9), CPULimit: new(2.0)}, reported: new(95.0), limit: new(95.0)},
		"not measured":           {cpu: event.CPU{CPULimit: new(2.0)}},
	} {
		t.Run(name, func(t *testing.T) {
			c.cpu.ThrottlePercentage = 30
			a := adviceOn(cpu(c.cpu))
			assert.Equal(t, c.reported, a.ReportedPercent)
			assert.Equal(t, c.limit, a.ReportedPercentOfLimit)
			want := []string{"CPU throttling detected: 30.0% throttled"}
			if c.insight != "" {
				want = append(want, c.insight)
			}
			assert.Equal(t, want, a.Insights)
		})
	}
}

func TestSeverity(t *testing.T) {
	for _, c := range []struct {
		throttled float64
		reported  *float64
		want      Severity
	}{
		{24.9, new(0.1), Info}, {25, new(0.1), Warning}, {25, new(0.6), Info}, {25, new(0.59), Warning}, {25, nil, Info},
		{49.9, new(0.9), Info}, {50, new(0.9), Warning}, {50, nil, Warning}, {79.9, nil, Warning}, {80, nil, Critical}, {100, new(1.0), Critical},
	} {
		for _, idle := range []*float64{nil, new(0.0), new(100.0)} { // The load on the node does not affect the severity.
			a := adviceOn(cpu(event.CPU{ThrottlePercentage: c.throttled, ReportedCPUUsage: c.reported, CPULimit: new(1.0), ThrottledIdlePercent: idle}))
			assert.Equal(t, c.want, a.Severity, "%+v", c)
			assert.Equal(t, c.want == Critical, slices.Contains(a.Insights, starvationInsight))
		}
	}
}

func TestIncrease(t *testing.T) {
	for name, c := range map[string]struct {
		cpu        event.CPU
		value      string
		confidence Confidence
		says       string
	}{
		"a confident prediction": {
			cpu: event.CPU{ThrottlePercentage: 60, CPULimit: new(1.0), RecommendedCPULimit: new(1.5),
				WhatIf: []event.WhatIf{{LimitCores: 1.2, ThrottleRatio: 0.3, High: new(0.5)}, {LimitCores: 1.5, ThrottleRatio: 0.004, High: new(0.02)}}},
			value: "1500m", confidence: High, says: "The prediction is 0.4% of periods throttled, and at most 2.0%"},
		"the model, wide interval": {
			cpu: event.CPU{ThrottlePercentage: 60, CPULimit: new(1.0), RecommendedCPULimit: new(1.5),
				WhatIf: []event.WhatIf{{LimitCores: 1.5, ThrottleRatio: 0.01, High: new(0.4)}}},
			value: "1500m", confidence: Medium, says: "at most 40.0%"},
		"the model, saturated": {
			cpu: event.CPU{ThrottlePercentage: 92.3, CPULimit: new(1.0), RecommendedCPULimit: new(1.5),
				WhatIf: []event.WhatIf{{LimitCores: 1.5, High: new(0.0)}}},
			value: "1500m", confidence: Medium, says: "is a step"},
		"the model, limit unknown": {
			cpu: event.CPU{ThrottlePercentage: 60, RecommendedCPULimit: new(0.042)}, confidence: Low, says: "If it is below 50m, raise it to 50m"},
		"sustained demand": {
			cpu:   event.CPU{ThrottlePercentage: 90, CPULimit: new(1.0), ActualCPUUsage: new(0.95), ThrottleNs: seconds(30)},
			value: "2000m", confidence: Low, says: "a limit of 1000m. In a throttled period, it would use about 556m more"},
		"demand without bound": {
			cpu:   event.CPU{ThrottlePercentage: 90, CPULimit: new(1.0), ActualCPUUsage: new(1.0), ThrottleNs: seconds(600)},
			value: "3000m", confidence: Low, says: "would use about 11111m"},
		"bursts under the average": {
			cpu:   event.CPU{ThrottlePercentage: 50, CPULimit: new(2.0), ActualCPUUsage: new(1.1), ThrottleNs: seconds(12)},
			value: "3000m", confidence: Low, says: "would use about 400m"},
		"one thread at a fifth of a CPU": {
			cpu:   event.CPU{ThrottlePercentage: 82, CPULimit: new(0.2), ThrottleNs: seconds(39)},
			value: "1000m", confidence: Low, says: "limit of 200m"},
		"observed for less than a minute": {
			cpu:   event.CPU{ThrottlePercentage: 82, CPULimit: new(0.2), ThrottleNs: seconds(39), Prediction: &event.Prediction{Outcome: event.OutcomeTooShort}},
			value: "", confidence: Low, says: "not known yet"},
		"throttled time unknown": {
			cpu:   event.CPU{ThrottlePercentage: 40, CPULimit: new(0.5)},
			value: "1000m", confidence: Low, says: "limit of 500m"},
		"limit by the reported percentage": {
			cpu:   event.CPU{ThrottlePercentage: 40, ReportedCPUUsage: new(0.25), ReportedPercentOfLimit: new(50.0)},
			value: "1000m", confidence: Low, says: "limit of 500m"},
		"limit unknown, seldom throttled": {
			cpu:   event.CPU{ThrottlePercentage: 10, ActualCPUUsage: new(1.0)},
			value: "", confidence: Low, says: "is not known"},
		"limit unknown, denied time known": {
			cpu:   event.CPU{ThrottlePercentage: 90, ActualCPUUsage: new(1.0), ThrottleNs: seconds(30)},
			value: "2000m", confidence: Low, says: "would use about 556m"},
		"nothing known": {
			cpu: event.CPU{ThrottlePercentage: 90}, value: "", confidence: Low, says: "is not known"},
	} {
		t.Run(name, func(t *testing.T) {
			r := find(adviceOn(cpu(c.cpu)), IncreaseCPULimits)
			require.NotNil(t, r)
			assert.Equal(t, c.value, r.SuggestedValue, r.Reason)
			assert.Equal(t, c.confidence, r.Confidence)
			assert.Contains(t, r.Reason, c.says)
		})
	}
}

func TestNoIncreaseIfTheLimitIsEnough(t *testing.T) {
	a := adviceOn(cpu(event.CPU{ThrottlePercentage: 30, CPULimit: new(2.0), RecommendedCPULimit: new(1.8)}))
	assert.Nil(t, find(a, IncreaseCPULimits))
	assert.NotNil(t, find(a, ReviewResourceRequests))
}

func seconds(n uint64) *uint64 { n *= 1_000_000_000; return &n }

func TestBursts(t *testing.T) {
	a := adviceOn(cpu(event.CPU{ThrottlePercentage: 92, CPULimit: new(2.5), ActualCPUUsage: new(1.2)}))
	assert.Equal(t, []string{IncreaseCPULimits, AllowBurst, RemoveCPULimit, ReviewResourceRequests}, actions(t, a))

	// With a limit of 0.2 cores, a single thread is throttled for at most 80% of a
	// period.
	small := func(denied *uint64) *Recommendation {
		return find(adviceOn(cpu(event.CPU{ThrottlePercentage: 50, CPULimit: new(0.2), ReportedCPUUsage: new(0.1), ThrottleNs: denied})), ReduceParallelism)
	}
	assert.Nil(t, small(nil), "it is not known that several threads run")
	assert.Nil(t, small(seconds(24)), "one thread")
	assert.Nil(t, small(seconds(60)), "two threads")
	require.NotNil(t, small(seconds(90)))
	assert.Equal(t, "2", small(seconds(90)).SuggestedValue, "the runtime is unknown")
	assert.Contains(t, small(seconds(90)).Reason, "about 3 CPUs, but the limit is 200m")
	assert.Equal(t, Low, small(seconds(90)).Confidence, "one thread exhausts a fifth of a core")

	assert.Nil(t, find(adviceOn(cpu(event.CPU{ThrottlePercentage: 92, CPULimit: new(2.0), ActualCPUUsage: new(1.2)})), RemoveCPULimit), "use is not far below the limit")
	assert.Nil(t, find(adviceOn(cpu(event.CPU{ThrottlePercentage: 92, ActualCPUUsage: new(0.1)})), RemoveCPULimit), "the limit is not known")
}

func TestAService(t *testing.T) {
	s := cpu(event.CPU{ThrottlePercentage: 80, ActualCPUUsage: new(1.0), CPULimit: new(2.0)})
	s.CgroupPath = "/system.slice/nginx.service"
	a := adviceOn(s)
	assert.Equal(t, "systemctl set-property nginx.service CPUQuota=300%", a.Recommendations[0].Command)
	for _, r := range a.Recommendations {
		assert.NotContains(t, r.Reason, "pod", r.Action)
		assert.NotContains(t, r.Reason, "Kubernetes", r.Action)
	}
}

func TestThrottledTimeIsReported(t *testing.T) {
	a := adviceOn(cpu(event.CPU{ThrottlePercentage: 30, ThrottleNs: seconds(84)}))
	assert.Contains(t, a.Insights, "Threads were throttled for 84.0 s in 60 s, summed over CPUs")
}

func TestStarvation(t *testing.T) {
	for wait, want := range map[float64]Severity{49: Info, 51: Warning, 79: Warning, 80: Critical} {
		a := adviceOnValues(event.TypeCPUStarvation, map[string]float64{"runqueue_wait_percent": wait})
		assert.Equal(t, want, a.Severity, wait)
		assert.Equal(t, want == Critical, slices.Contains(a.Insights, starvationInsight))
		assert.Equal(t, []string{ReviewResourceRequests, SpreadLoad}, actions(t, a), "a higher limit does not help")
	}
	a := adviceOnValues(event.TypeCPUStarvation, map[string]float64{"runqueue_wait_percent": 63.04})
	assert.Equal(t, []string{"CPU starvation: threads waited for a CPU 63.0% of the time that they were runnable"}, a.Insights)

	assert.NotNil(t, find(adviceOn(cpu(event.CPU{ThrottlePercentage: 24, RunqueueWaitPercent: new(60.0)})), SpreadLoad))
	assert.Nil(t, find(adviceOn(cpu(event.CPU{ThrottlePercentage: 60, RunqueueWaitPercent: new(60.0)})), SpreadLoad), "the limit may cause the waiting")
}

func TestStarvationReportsTheNeighbor(t *testing.T) {
	for name, want := range map[string]string{
		"ci/build-1/make":              "ci/build-1/make",
		"/system.slice/backup.service": "/system.slice/backup.service",
		event.NodeThreads:              "the node's own threads",
		"shop/cart-1/cart":             "its own threads",
	} {
		a := adviceOn(event.Signal{
			Head:   event.Head{Type: event.TypeCPUStarvation, Namespace: "shop", PodName: "cart-1", ContainerName: "cart"},
			Values: map[string]float64{"runqueue_wait_percent": 60}, Contention: event.Contention{CPUTakenBy: []event.Neighbour{{Name: name, WaitPercent: 61.2}, {Name: "ci/b/c", WaitPercent: 20}}},
		})
		assert.Equal(t, "Most of the waiting (61%) was caused by "+want, a.Insights[1])
	}
}

func TestThrottlingWhileTheCPUIsIdle(t *testing.T) {
	for _, c := range []struct {
		idle, used float64
		insight    string
		actions    []string
	}{
		{94, 0.9, "The CPU was idle for 94% of the throttled time", []string{IncreaseCPULimits, ReviewResourceRequests}},
		{50, 0.2, "The CPU was idle for 50% of the throttled time", []string{IncreaseCPULimits, AllowBurst, RemoveCPULimit, ReviewResourceRequests}},
		{49, 0.2, "Other workloads used the CPU for 51% of the throttled time", []string{IncreaseCPULimits, AllowBurst, ReviewResourceRequests, SpreadLoad}},
	} {
		a := adviceOn(cpu(event.CPU{ThrottlePercentage: 80, CPULimit: new(1.0), ActualCPUUsage: &c.used, ThrottledIdlePercent: &c.idle}))
		assert.Contains(t, a.Insights, c.insight)
		assert.Equal(t, c.actions, actions(t, a), c.idle)
	}
}

func TestResolved(t *testing.T) {
	s := cpu(event.CPU{ThrottlePercentage: 3.14, CPULimit: new(1.0)})
	s.Resolved = true
	assert.Equal(t, Advice{Severity: Info, Insights: []string{"CPU throttling has ended: 3.1% throttled"}}, adviceOn(s))
	assert.Equal(t, Advice{Severity: Info, Insights: []string{"CPU throttling has ended: 0.0% throttled"}}, adviceOn(cpu(event.CPU{})))
}

func TestOtherSignalsListTheirEvidence(t *testing.T) {
	birth := Birth(&event.Birth{TotalSyscalls: 847, NamespaceOps: 15, CgroupWrites: 23, DurationNs: 1_500_000_000}, false)
	assert.Equal(t, Advice{Severity: Info, Insights: []string{"Pod start took 1.5s: 847 syscalls, 15 namespace operations, 23 cgroup writes"}}, birth)

	memory := event.Signal{Head: event.Head{Type: event.TypeMemoryPressure}, Values: map[string]float64{"major_faults": 812, "rss_bytes": 9e6}}
	assert.Equal(t, Advice{Severity: Warning, Insights: []string{"Memory pressure: major faults 812, rss bytes 9e+06"}}, adviceOn(memory))
}

func TestLongEvidenceIsTruncated(t *testing.T) {
	values := map[string]float64{}
	for i := range event.MaxValues {
		values[strings.Repeat("x", event.MaxNameBytes-2)+string(rune('a'+i/10))+string(rune('0'+i%10))] = -1.23456789e-300
	}
	insight := adviceOnValues(event.TypeNetworkIssue, values).Insights[0]
	assert.Less(t, len(insight), 1024, "what the resource takes")
	assert.Contains(t, insight, "and 24 more")
}

func TestSparseEvidence(t *testing.T) {
	for _, s := range []event.Signal{{}, {Head: event.Head{Type: event.TypeCPUThrottle}}, {Head: event.Head{Type: event.TypePodCreation}}, {Head: event.Head{Type: "other"}}} {
		assert.Equal(t, Advice{Severity: Info}, adviceOn(s))
	}
	for _, kind := range []string{event.TypeCPUThrottle, event.TypeMemoryPressure, event.TypeNetworkIssue} {
		over := event.Signal{Head: event.Head{Type: kind, Resolved: true}, Values: map[string]float64{"retransmit_percent": 50}}
		assert.Equal(t, Advice{Severity: Info, Insights: []string{"The problem has ended"}}, adviceOn(over))
	}
}

func TestQuantity(t *testing.T) {
	for cores, want := range map[float64]string{1.5: "1500m", 1.4999: "1500m", 1.501: "1550m", 0.042: "50m", 0.1: "100m", 0.101: "150m", 2: "2000m", 0.1 + 0.2: "300m"} {
		assert.Equal(t, want, Quantity(cores), cores)
	}
}

// The first insight reports how much the limit delayed requests.
func TestThrottledRequests(t *testing.T) {
	for _, c := range []struct {
		share, seconds *float64
		want           string
	}{
		{nil, nil, "CPU throttling detected: 90.0% throttled"},
		{new(0.0), nil, "The CPU limit delayed no request"},
		{new(14.0), new(0.09), "The CPU limit delayed 14.0% of requests, by 90 ms on average"},
	} {
		a := adviceOn(cpu(event.CPU{ThrottlePercentage: 90, CPULimit: new(1.0), ThrottledRequestsPercent: c.share, ThrottledRequestSeconds: c.seconds}))
		assert.Equal(t, c.want, a.Insights[0])
	}
}

func TestTheTextNamesTheSuggestedRequest(t *testing.T) {
	r := find(adviceOn(cpu(event.CPU{ThrottlePercentage: 90, CPULimit: new(0.2), ActualCPUUsage: new(0.161)})), ReviewResourceRequests)
	require.NotNil(t, r)
	assert.Equal(t, "200m", r.SuggestedValue)
	assert.Contains(t, r.Reason, "Request at least 200m, because the container uses 161m")
}
