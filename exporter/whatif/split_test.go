package whatif

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/internal/limit"
)

func TestTheLimitCoversATimersBurstAtEveryPhase(t *testing.T) {
	random := rand.New(rand.NewPCG(7, 2))
	randomPhase := func() time.Duration { return time.Duration(random.IntN(100)) * ms }

	for _, c := range []struct{ work, quota, interval time.Duration }{
		{60 * ms, 20 * ms, 500 * ms},
		{45 * ms, 20 * ms, 500 * ms},
		{40 * ms, 10 * ms, time.Second},
	} {
		need := float64(c.work) / float64(limit.Period)
		for range 100 {
			arrival := randomPhase()
			podPhase := randomPhase()

			n, _ := twoQuotas(c.work, c.interval, arrival, [2]time.Duration{c.quota, c.quota}, [2]time.Duration{0, podPhase})

			assert.Greater(t, n.Recommended(), need, "%s at %s, arrival %s, pod's phase %s", c.work, c.quota, arrival, podPhase)
			assert.Less(t, n.Recommended(), 2*need, "%s at %s, arrival %s, pod's phase %s", c.work, c.quota, arrival, podPhase)
		}
	}
}

func TestOnlyFrequentIsolatedBurstsAreJoined(t *testing.T) {
	const quotaMs, burstMs, untilMs = 50.0, 80.0, 125e3

	for name, c := range map[string]struct {
		everyMs, steadyMs float64
		want              float64
	}{
		"idle between the bursts":  {1000, 0, 0.8},
		"a little background work": {1000, 1, 0.83},
		"busy between the bursts":  {1000, 10, 0},
		"bursts within the budget": {11000, 1, 0},
		"too few bursts to judge":  {20000, 0, 0},
	} {
		var jobs []simJob
		for at := 0.0; at < untilMs; at += simPeriod {
			jobs = append(jobs, simJob{at, c.steadyMs})
			if int(at)%int(c.everyMs) == 0 {
				jobs = append(jobs, simJob{at + 80, burstMs}) // 20 ms run before the period ends.
			}
		}

		o := Observe(simulate(jobs, 1, quotaMs, untilMs), Bounds{CPUs: 2})

		assert.InDelta(t, c.want, o.bursts.need(Target*float64(o.Periods)), 0.01, name)
	}
}
