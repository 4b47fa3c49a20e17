package harm

import (
	"testing"

	"github.com/stretchr/testify/assert"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

func TestOneBadMinuteDoesNotMakeASmallShareHarmful(t *testing.T) {
	const wasDelayed = true
	requests := &v1alpha1.Requests{PerSecond: 1, SlowestSeconds: new(2.0), SlowestThrottledSeconds: new(0.04)}

	got := OfThrottling(owner.Ref{}, &v1alpha1.Evidence{Requests: requests}, wasDelayed)
	assert.Equal(t, v1alpha1.ImpactNoMeasuredHarm, got.Type)
}

func TestARisingShareOfDelayedRequestsIsStoredAgain(t *testing.T) {
	share := func(percent float64) *v1alpha1.Impact {
		return &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.95, DelayedPercentage: percent}
	}

	assert.True(t, HasChanged(share(12), share(42)))
	assert.False(t, HasChanged(share(42), share(46)))
	assert.False(t, HasChanged(share(42), share(0)), "an unknown share")
}

func TestSaturationIsNoDuration(t *testing.T) {
	const delayed, queued = v1alpha1.ImpactDelayedRequests, v1alpha1.ImpactQueuedWork
	for name, server := range map[string]v1alpha1.Impact{
		"the field":       {Type: delayed, DelaySeconds: 0.1, LowerBound: true, Saturated: true},
		"a stored marker": {Type: delayed, DelaySeconds: 0.1, LowerBound: true, QueueSeconds: 60},
	} {
		consumer := v1alpha1.Impact{Type: queued, QueueSeconds: server.QueueSeconds, Saturated: server.Saturated}
		unsaturated := &v1alpha1.Impact{Type: delayed, DelaySeconds: 0.1}

		assert.True(t, IsClearlyWorse(&v1alpha1.Impact{Type: delayed, DelaySeconds: 2.5}, &server), name)
		assert.True(t, IsClearlyWorse(&v1alpha1.Impact{Type: queued, QueueSeconds: 2.5}, &consumer), name)
		assert.Negative(t, Compare(&server, unsaturated), name)
		assert.Negative(t, Compare(&server, &v1alpha1.Impact{Type: delayed, DelaySeconds: 0.19}), "%s is severe", name)
		assert.False(t, ExceedsByFactor(&server, unsaturated, 2), name)
		assert.True(t, HasChanged(&server, unsaturated), name)

		assert.Equal(t, "latency +100ms or more, saturated", Cell(&server), name)
		assert.Equal(t, "latency +100ms or more", Column(&server), name)
		assert.Equal(t, "saturated", Cell(&consumer), name)

		server.LastSeen = new(metav1.Unix(0, 0))
		consumer.LastSeen = server.LastSeen
		assert.Equal(t, "latency +100ms or more (past)", Cell(&server), name)
		assert.Equal(t, "The container was saturated on Jan 1 at 00:00 UTC, so a backlog may have grown", Describe(&consumer), name)
	}
}

func TestImpactOfThrottling(t *testing.T) {
	traced := func(slowest, throttled float64) v1alpha1.Evidence {
		return v1alpha1.Evidence{Requests: &v1alpha1.Requests{SlowestSeconds: &slowest, SlowestThrottledSeconds: &throttled}}
	}
	for name, c := range map[string]struct {
		kind     string
		evidence v1alpha1.Evidence
		bound    float64
		last     v1alpha1.ImpactType
		want     string
	}{
		"traced requests":     {"deployment", traced(0.27, 0.195), 0.032, "", "latency +195ms"},
		"tracing misses work": {"deployment", traced(0.033, 0.032), 0.052, "", "latency +52ms or more"},
		"a small delay":       {"deployment", traced(0.06, 0.045), 0.01, "", "none measured"},
		"a delay that lasts":  {"deployment", traced(0.06, 0.045), 0.01, v1alpha1.ImpactDelayedRequests, "latency +45ms"},
		"slow by itself":      {"deployment", traced(2, 0.06), 0.01, "", "none measured"},
		"no socket":           {"deployment", v1alpha1.Evidence{}, 0.088, "", "none measured"},
		"a slow backend":      {"deployment", traced(0.45, 0.02), 0.056, "", "none measured"},
		"held responses":      {"deployment", v1alpha1.Evidence{Requests: &v1alpha1.Requests{}, RequestsWithheld: event.RequestsHeld}, 0.056, "", "none measured"},
		"gRPC":                {"deployment", v1alpha1.Evidence{Requests: &v1alpha1.Requests{}, QueueSeconds: new(0.332)}, 0.044, "", "latency ~332ms"},
		"a syslog receiver":   {"deployment", v1alpha1.Evidence{QueueSeconds: new(0.3), DroppedDatagramsPerSecond: 149.6}, 0.07, "", "drops 150 datagrams/s"},
		"a DNS server":        {"deployment", v1alpha1.Evidence{Requests: &v1alpha1.Requests{}, DroppedDatagramsPerSecond: 20}, 0.07, "", "latency +70ms or more, drops 20/s"},
		"a consumer":          {"deployment", v1alpha1.Evidence{QueueSeconds: new(0.772)}, 0.07, "", "queued ~800ms"},
		"a Job has no queue":  {"job", v1alpha1.Evidence{QueueSeconds: new(58.0)}, 0.1, "", "runs longer"},
		"batch work":          {"cronjob", v1alpha1.Evidence{}, 0.088, "", "runs longer"},
		"a Job that serves":   {"job", traced(0.27, 0.195), 0, "", "latency +195ms"},
		"by a user, gRPC":     {"deployment", v1alpha1.Evidence{RequestsWithheld: event.RequestsMultiplexed}, 0.047, "", "latency +47ms or more"},
		"by a user, HTTP":     {"deployment", v1alpha1.Evidence{ThrottledRequestsPercent: new(99.4), ThrottledRequestSeconds: new(0.176)}, 0.08, "", "latency +176ms or more"},
	} {
		k := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{SignalType: event.TypeCPUThrottle, Workload: c.kind + "/web", Evidence: c.evidence}}
		k.Spec.Evidence.ThrottlePercentage = new(16.0)
		k.Spec.Evidence.ThrottleDelayLowerBoundSeconds = &c.bound
		k.Status.Impact = &v1alpha1.Impact{Type: c.last}

		assert.Equal(t, c.want, Cell(OfPod(k)), name)
		assert.Contains(t, c.want, Column(OfPod(k)), name)
		assert.LessOrEqual(t, len(Column(OfPod(k))), 32, name)
	}
}

func TestATracedDelayNeverHidesAQueue(t *testing.T) {
	const (
		traced = "The CPU limit delays the slowest 1% of requests by 60 ms"
		pool   = traced + " in the server. That excludes any wait in a client's connection pool. "
	)
	for _, c := range []struct {
		queueSeconds   float64
		cell, sentence string
	}{
		{0.1, "latency +60ms", traced},
		{2.4, "latency ~2.4s", "The CPU limit delays the slowest 1% of requests by about 2.4 s. That is an estimate of the queue time, " +
			"including any background work. Inside the server, they lost 60 ms. That excludes any wait in a client's connection pool"},
		{60, "latency +60ms, saturated", pool + "The container is saturated, so a backlog may grow"},
	} {
		i := WithQueue(&v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.06}, delay.Queue{Seconds: &c.queueSeconds})
		assert.Equal(t, c.cell, Cell(i))
		assert.Equal(t, c.sentence, Describe(i))
		assert.LessOrEqual(t, len(c.cell+" (past)"), 32, "the API server would reject the column")
	}
}

func TestImpactOfOtherProblems(t *testing.T) {
	type values = map[string]float64
	for _, c := range []struct {
		signal event.FindingType
		values values
		want   string
	}{
		{event.TypeContainerRestart, values{"restarts": 4, "exit_code": 1}, "4 restarts"},
		{event.TypeContainerRestart, values{"restarts": 4, "exit_code": 137, "out_of_memory": 1}, "OOM kills"},
		{event.TypeContainerRestart, values{"restarts": 1, "exit_code": 143, "definition_changed": 1}, "none measured"},
		{event.TypeMemoryPressure, values{"oom_kills": 1, "some_pressure_percent": 40}, "OOM kills"},
		{event.TypeMemoryPressure, values{"some_pressure_percent": 40}, "stalled 40%"},
		{event.TypeMemoryPressure, values{"some_pressure_percent": 4, "oom_kills": -1}, "none measured"},
		{event.TypeCPUStarvation, values{"runqueue_wait_percent": 180}, "stalled 100%"},
		{event.TypeAlert, values{"runqueue_wait_percent": 72, "runqueue_wait_seconds": 800, "running_seconds": 1000}, "stalled 72%"},
		{event.TypeAlert, values{"runqueue_wait_percent": 72, "runqueue_wait_seconds": 8, "running_seconds": 1000}, "none measured"},
		{event.TypeNetworkIssue, values{"connections": 75, "accept_queue_overflows": 25}, "25% not accepted"},
		{event.TypeSecurityEvent, nil, "none measured"},
	} {
		k := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{SignalType: c.signal, Evidence: v1alpha1.Evidence{Values: c.values}}}
		assert.Equal(t, c.want, Cell(OfPod(k)), c.values)
	}
}

// These are the cases in which KernelGossipWaitingForCPU fires, and in which it does not.
func TestWaitingHarmsOnlyServices(t *testing.T) {
	for _, c := range []struct {
		workload string
		server   float64
		want     string
	}{
		{"deployment/web", 0, "stalled 70%"},
		{"staticpod/etcd", 0, "stalled 70%"},
		{"pod/build", 0, "runs longer"},
		{"pod/proxy", 1, "stalled 70%"},
		{"sparkapplication/etl", 0, "runs longer"},
		{"job/report", 0, "runs longer"},
		{"job/notebook", 1, "stalled 70%"},
	} {
		k := &v1alpha1.KernelWhisper{Spec: v1alpha1.KernelWhisperSpec{SignalType: event.TypeCPUStarvation, Workload: c.workload}}
		k.Spec.Evidence.Values = map[string]float64{"runqueue_wait_percent": 70, "server": c.server}
		assert.Equal(t, c.want, Cell(OfPod(k)), c.workload)

		for _, percent := range []float64{0.02, 2} {
			k.Spec.Evidence.ThrottlePercentage = &percent
			assert.Equal(t, c.want, Cell(OfPod(k)), "%s, throttled in %g%%", c.workload, percent)
		}
	}
}

func TestTheOneDelayOrdersImpacts(t *testing.T) {
	worstFirst := []*v1alpha1.Impact{
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.04, LowerBound: true, QueueSeconds: 9},
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.074, QueueSeconds: 6},
		{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: 3, LatencySensitive: true},
		{Type: v1alpha1.ImpactStalled, Percentage: 90, WaitSeconds: 1},
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.5},
		{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.07},
		{Type: v1alpha1.ImpactDroppedDatagrams, DroppedDatagramsPerSecond: 150},
		{Type: v1alpha1.ImpactDroppedDatagrams, DroppedDatagramsPerSecond: 15},
		{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: 10},
		{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: 1},
	}

	for i, milder := range worstFirst[1:] {
		worse := worstFirst[i]
		assert.Same(t, worse, Worst(milder, worse), Cell(worse))
		assert.True(t, IsClearlyWorse(worse, milder), Cell(worse))
		assert.False(t, IsClearlyWorse(milder, worse), Cell(worse))
	}
}

func TestAShortenedColumnKeepsTheDelayAndItsTime(t *testing.T) {
	past := &v1alpha1.Impact{Type: v1alpha1.ImpactDelayedRequests, DelaySeconds: 0.12, QueueSeconds: 0.6, DroppedDatagramsPerSecond: 150, LastSeen: &metav1.Time{}}

	assert.Equal(t, "latency ~600ms, drops 150/s (past)", Cell(past))
	assert.Equal(t, "latency ~600ms (past)", Column(past))
}
