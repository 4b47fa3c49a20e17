package whatif

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

// twoQuotas runs one thread below two cgroups for a minute, in steps of a millisecond. Work arrives
// at every interval. The first cgroup is the container's. It returns the model, and the share of periods
// that the cgroup with the most throttling counted.
func twoQuotas(work, interval, arrival time.Duration, quotas, phases [2]time.Duration) (*Needs, float64) {
	var n Needs
	var open [2]trace.Period
	var throttled [2]int
	var backlog time.Duration
	for now := time.Duration(0); now < 61*time.Second; now += ms {
		for i := range open {
			if now%limit.Period != phases[i] {
				continue
			}
			if p := open[i]; p.Length > 0 && i == 0 {
				n.AddInterval(p)
				n.Add(p, false, Bounds{CPUs: 8})
			} else if p.Length > 0 {
				n.AddPod(p)
			}
			if open[i].Throttled {
				throttled[i]++
			}
			open[i] = trace.Period{Start: now, Length: limit.Period, Quota: quotas[i]}
		}
		if now%interval == arrival {
			backlog += work
		}
		runs := backlog > 0
		for i := range open {
			if p := &open[i]; backlog > 0 && p.Used >= p.Quota {
				runs, p.Throttled, p.Denied, p.ThrottledFor = false, true, p.Denied+ms, p.ThrottledFor+ms
			}
		}
		if runs {
			backlog, open[0].Used, open[1].Used = backlog-ms, open[0].Used+ms, open[1].Used+ms
		}
	}
	return &n, float64(max(throttled[0], throttled[1])) / 610
}

func TestBurstThatOnlyThePodCounts(t *testing.T) {
	for name, pod := range map[string]time.Duration{"alone": 50 * ms, "beside an idle sidecar with 50m": 55 * ms} {
		n, share := twoQuotas(70*ms, 300*ms, 65*ms, [2]time.Duration{50 * ms, pod}, [2]time.Duration{0, 50 * ms})
		assert.InDelta(t, 0.33, share, 0.01, name)
		assert.InDelta(t, share, n.Result().Measured, 0.02, name)
		assert.GreaterOrEqual(t, n.Recommended(), 0.7, name)
		assert.NotEqual(t, High, n.Result().Confidence, name)
	}
}

func TestRandomPhasesOfTwoQuotas(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 1))
	within := func(d time.Duration) time.Duration { return time.Duration(random.IntN(int(d/ms))) * ms }
	for range 200 {
		quota := 20*ms + within(40*ms)
		work, arrival, phases := quota+5*ms+within(25*ms), within(300*ms), [2]time.Duration{within(limit.Period), within(limit.Period)}
		n, share := twoQuotas(work, 300*ms, arrival, [2]time.Duration{quota, quota}, phases)
		if share > 0.3 {
			assert.GreaterOrEqual(t, n.Result().Measured, share-0.02, "%s at %s, arrival %s, phases %s", work, quota, arrival, phases)
			assert.Greater(t, n.Recommended(), n.Result().Cores, "%s at %s, arrival %s, phases %s", work, quota, arrival, phases)
		}
	}
}
