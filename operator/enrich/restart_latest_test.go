package enrich

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestEachWorkloadHasItsLatestRestartForAnHour(t *testing.T) {
	now := time.Unix(1000, 0)
	latest := newLatestRestarts(func() time.Time { return now })
	restart := func(workload, pod string) {
		latest.add(event.Signal{Head: event.Head{
			Namespace: "shop", WorkloadKind: "Deployment", WorkloadName: workload, PodName: pod, ContainerName: "app", Timestamp: now,
		}})
	}

	restart("cart", "cart-1")
	restart("cart", "cart-2")
	restart("pay", "pay-1")
	assert.Equal(t, 2, testutil.CollectAndCount(latest))

	now = now.Add(40 * time.Minute)
	restart("new-owner", "pay-1")
	assert.Equal(t, 2, testutil.CollectAndCount(latest), "a pod has one series")

	now = now.Add(40 * time.Minute)
	assert.InDelta(t, 3400, testutil.ToFloat64(latest), 0, "only the last restart is left")
}
