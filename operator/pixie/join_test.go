package pixie

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
)

type sink []event.Signal

func (k *sink) Accept(_ context.Context, s event.Signal) error {
	*k = append(*k, s)
	return nil
}

func figure(cores float64, at time.Time) event.Signal {
	return event.Signal{Head: event.Head{Type: event.TypeCPUReported, Namespace: "shop", PodName: "web-0", ContainerName: "app", Timestamp: at}, Source: event.SourcePixie, Reported: &event.Reported{Source: event.SourcePixie, Cores: cores, Observed: at}}
}

func throttle(at time.Time) event.Signal {
	return event.Signal{Head: event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "web-0", ContainerName: "app", Timestamp: at}, Source: event.SourceEBPF, CPU: &event.CPU{ThrottlePercentage: 92}}
}

func TestReportedUsageWaitsForKernelReport(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	var k sink
	sink := NewJoiner(&k, func() time.Time { return now })
	send := func(s event.Signal) { require.NoError(t, sink.Accept(t.Context(), s)) }

	send(figure(0.3, now))
	assert.Empty(t, k, "usage without a throttling report is not passed on")

	said := throttle(now)
	send(said)
	require.Len(t, k, 1)
	require.Len(t, k[0].CPU.Others, 1)
	assert.Equal(t, 0.3, k[0].CPU.Others[0].Cores)
	assert.Empty(t, said.CPU.Others, "the sender's signal is left as it was")

	now = now.Add(30 * time.Second)
	send(figure(0.4, now))
	require.Len(t, k, 2, "the usage of a throttled container is passed on")
	assert.Equal(t, event.TypeCPUReported, k[1].Type)
	send(figure(0.1, now.Add(-time.Minute)))
	send(throttle(now))
	assert.Equal(t, 0.4, k[len(k)-1].CPU.Others[0].Cores, "an older value that arrives late is ignored")

	now = now.Add(Fresh)
	send(throttle(now))
	assert.Empty(t, k[len(k)-1].CPU.Others, "a stale value is not attached")

	over := throttle(now)
	over.Resolved = true
	send(over)
	n := len(k)
	send(figure(0.5, now))
	assert.Len(t, k, n, "usage is not passed on after the throttling has ended")

	other := event.Signal{Head: event.Head{Type: event.TypeNetworkIssue, Namespace: "shop", PodName: "web-0"}}
	send(other)
	assert.Equal(t, other, k[len(k)-1])
}

func TestMemoryIsBounded(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	var k sink
	sink := NewJoiner(&k, func() time.Time { return now })
	for i := range MaxContainers + 5 {
		f := figure(1, now)
		f.PodName = fmt.Sprint("p", i)
		require.NoError(t, sink.Accept(t.Context(), f))
	}
	assert.Equal(t, MaxContainers, sink.containers.Len())
	first := throttle(now)
	first.PodName = "p0"
	require.NoError(t, sink.Accept(t.Context(), first))
	assert.Empty(t, k[0].CPU.Others, "the least recently reported container was evicted")
}
