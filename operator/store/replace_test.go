package store

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	v1alpha1 "github.com/kernel-gossip/kernel-gossip/api/v1alpha1"
	"github.com/kernel-gossip/kernel-gossip/event"
)

func delayedBy(pod string, seconds float64) event.Signal {
	s := about(pod)
	s.CPU.Requests = &event.Requests{PerSecond: 50, SlowestSeconds: new(seconds + 0.01), SlowestThrottledSeconds: &seconds}
	return s
}

func withValues(signalType string, values map[string]float64) event.Signal {
	s := about("harmed")
	s.Type = signalType
	s.CPU = nil
	s.Values = values
	return s
}

func TestHarmReplacesAMilderFinding(t *testing.T) {
	for name, harm := range map[string]event.Signal{
		"delay":       delayedBy("harmed", 0.1),
		"OOM kill":    withValues(event.TypeMemoryPressure, map[string]float64{"oom_kills": 1}),
		"restart":     withValues(event.TypeContainerRestart, map[string]float64{"restarts": 2, "exit_code": 1}),
		"starvation":  withValues(event.TypeCPUStarvation, map[string]float64{"runqueue_wait_percent": 70}),
		"connections": withValues(event.TypeNetworkIssue, map[string]float64{"connections": 75, "accept_queue_overflows": 25}),
	} {
		for namespace, limits := range map[string]Limits{"shop": {PerNamespace: 2, Total: 2}, "till": {PerNamespace: 5, Total: 2}} {
			t.Run(name+" in "+namespace, func(t *testing.T) {
				inBoth(t, func(t *testing.T, b *bed) {
					b.opts.Limits = limits
					b.send(delayedBy("a", 0.06), about("harmless"))

					forged := in(namespace, harm)
					forged.Unverified = true
					require.ErrorIs(t, b.Accept(t.Context(), forged), event.ErrCapacity)

					stored := b.send(in(namespace, harm))
					assert.ElementsMatch(t, []string{"a-kw", stored.Name}, b.names(v1alpha1.KernelWhisperKind))

					b.pass(time.Minute)
					require.ErrorIs(t, b.Accept(t.Context(), about("harmless")), event.ErrCapacity)
				})
			})
		}
	}
}

func TestHarmReplacesAMilderWorkload(t *testing.T) {
	tool := strings.Replace(web(app(burstable)), "name: web", "name: tool", 1)
	b := clusterWith(t, []string{tool, web(app(burstable)), podOfWeb(app(burstable), "")}, "", nil)
	b.opts.Limits.PerNamespace = 1

	harmless := tooLow(t)
	harmless.Name = "tool"
	require.NotNil(t, b.sendWorkload(harmless))

	harmed := throttledReplica(0, 90, 0.45)
	harmed.CPU.QueueSeconds = new(0.7)
	b.reconcileWorkloadOf(b.send(harmed))
	require.ErrorIs(t, b.reconcileWeek(harmless), event.ErrCapacity)
	assert.Equal(t, []string{"deployment.web.app"}, b.names(v1alpha1.WorkloadWhisperKind))
}

// staleCache keeps returning the same findings.
type staleCache struct {
	client.Reader
	findings v1alpha1.KernelWhisperList
}

func (c *staleCache) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	if findings, ok := list.(*v1alpha1.KernelWhisperList); ok {
		c.findings.DeepCopyInto(findings)
	}
	return nil
}

func TestAFindingIsReplacedOnlyOnce(t *testing.T) {
	b := inCluster(t, interceptor.Funcs{})
	b.opts.Limits.PerNamespace = 1
	b.send(about("harmless"))

	cache := &staleCache{Reader: b.cluster.client}
	require.NoError(t, b.cluster.client.List(t.Context(), &cache.findings))
	defer b.cluster.UseCache(cache)()

	b.send(delayedBy("a", 1))
	b.pass(time.Minute)
	require.ErrorIs(t, b.Accept(t.Context(), delayedBy("b", 1)), event.ErrCapacity)
	assert.Equal(t, []string{"a-kw"}, b.names(v1alpha1.KernelWhisperKind))
}

func TestSimilarImpactsDoNotReplaceEachOther(t *testing.T) {
	type impact = v1alpha1.Impact
	const delayed = v1alpha1.ImpactDelayedRequests
	past := &metav1.Time{Time: noon()}

	for name, c := range map[string]struct {
		worse, milder impact
		replaces      bool
	}{
		"a much longer delay":     {impact{Type: delayed, DelaySeconds: 2.5}, impact{Type: delayed, DelaySeconds: 0.9}, true},
		"a slightly longer delay": {impact{Type: delayed, DelaySeconds: 1.2}, impact{Type: delayed, DelaySeconds: 0.9}, false},
		"many more restarts":      {impact{Type: v1alpha1.ImpactRestarts, Count: 8}, impact{Type: v1alpha1.ImpactRestarts, Count: 2}, true},
		"a much longer stall":     {impact{Type: v1alpha1.ImpactStalled, Percentage: 80}, impact{Type: v1alpha1.ImpactStalled, Percentage: 12}, true},
		"equal OOM kills":         {impact{Type: v1alpha1.ImpactOOMKills}, impact{Type: v1alpha1.ImpactOOMKills}, false},
		"harm that continues":     {impact{Type: delayed, DelaySeconds: 0.1}, impact{Type: v1alpha1.ImpactRestarts, LastSeen: past}, true},
		"queued work":             {impact{Type: v1alpha1.ImpactQueuedWork, QueueSeconds: 1}, impact{Type: v1alpha1.ImpactNoMeasuredHarm}, true},
		"a harmless delay":        {impact{Type: v1alpha1.ImpactNoMeasuredHarm, DelaySeconds: 0.02}, impact{Type: v1alpha1.ImpactNoMeasuredHarm}, false},
	} {
		assert.Equal(t, c.replaces, outweighs(&c.worse, &c.milder), name)
		assert.False(t, outweighs(&c.milder, &c.worse), name)
	}
}
