package survey

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// replica returns a container with a limit of 200m. The container was throttled for 80 ms in each
// of the given number of periods.
func replica(workload string, throttled, periods float64) *Container {
	return &Container{Workload: owner.Workload{Name: workload}, Limit: 0.2, NodeCPUs: 8, Recent: &Counts{
		End: time.Now(), Seconds: 40, Periods: periods, ThrottledPeriods: throttled, ThrottledSeconds: new(0.08 * throttled), CPUSeconds: new(4.0),
	}}
}

func TestRowsRankByEvidenceThenShare(t *testing.T) {
	earlier, longAgo := replica("earlier", 0, 400), replica("only at its start", 0, 400)
	earlier.Lifetime = replica("", 3000, 4000).Recent
	longAgo.Lifetime = &Counts{Seconds: 1e6, Periods: 2000, ThrottledPeriods: 300, ThrottledSeconds: new(24.0), CPUSeconds: new(100.0)}
	var names []string
	for _, r := range Rows([]*Container{
		{Workload: owner.Workload{Name: "unlimited"}}, {Workload: owner.Workload{Name: "unknown"}, Limit: 1},
		longAgo, replica("idle", 1, 3), earlier, replica("brief", 40, 40), replica("light", 40, 400), replica("heavy", 300, 400),
	}) {
		names = append(names, r.Workload.Name+" "+r.Verdict.String())
	}
	assert.Equal(t, []string{"heavy Throttled", "light Throttled", "brief BrieflyThrottled", "earlier ThrottledEarlier",
		"idle SlightlyThrottled", "only at its start NotThrottled", "unknown Unknown", "unlimited Unlimited"}, names)
}

func TestOneHotReplicaDecides(t *testing.T) {
	all := []*Container{replica("web", 200, 400), replica("web", 100, 400)}
	all[1].Recent.ThrottledSeconds = new(12.0) // fewer periods, but more threads
	for range 28 {
		all = append(all, replica("web", 0, 400))
	}
	rows := Rows(all)
	require.Len(t, rows, 1)
	assert.Equal(t, Throttled, rows[0].Verdict)
	assert.InDelta(t, 0.025, *rows[0].Share, 1e-9)
	assert.Equal(t, 1.8, rows[0].Estimate.Cores)
}

func TestNoEstimateIfOneReplicaHasNone(t *testing.T) {
	light, heavy := replica("web", 100, 400), replica("web", 300, 400)
	light.Recent.ThrottledSeconds, heavy.Recent.ThrottledSeconds = nil, nil
	assert.Equal(t, 0.5, Rows([]*Container{light})[0].Estimate.Cores)
	assert.Nil(t, Rows([]*Container{light, heavy})[0].Estimate)
}

func TestReplicasWithAnotherLimitHaveTheirOwnRow(t *testing.T) {
	raised := replica("web", 0, 400)
	raised.Limit = 1.3
	rows := Rows([]*Container{raised, replica("web", 300, 400)})
	require.Len(t, rows, 2)
	assert.Equal(t, []float64{0.2, 0.75, 1.3, 0}, []float64{rows[0].Limit, *rows[0].Share, rows[1].Limit, *rows[1].Share})
}

func TestCaveatsOfAnEstimate(t *testing.T) {
	young := replica("web", 300, 400)
	young.started = time.Now().Add(-5 * time.Minute)
	assert.True(t, Rows([]*Container{young})[0].DuringStartup)
	young.started = time.Now().Add(-6 * time.Minute)
	assert.False(t, Rows([]*Container{young})[0].DuringStartup)

	pool := replica("web", 400, 400)
	pool.Limit, pool.Recent.ThrottledSeconds = 4, new(160.0)
	row := Rows([]*Container{pool})[0]
	assert.True(t, row.LargeShare)
	assert.Equal(t, 8.0, row.Estimate.Cores)
}
