package whatif

import (
	"math/rand/v2"
	"slices"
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

func TestATimersBurstIsCoveredOrTheLimitIsAStep(t *testing.T) {
	const burstMs, untilMs = 80.0, 61e3

	for name, c := range map[string]struct {
		everyMs, steadyMs, quotaMs float64
		threads                    int
	}{
		"idle between the bursts":   {1000, 0, 30, 1},
		"busy between the bursts":   {1000, 10, 30, 1},
		"rare bursts":               {12000, 0, 30, 1},
		"too few bursts to judge":   {25000, 0, 30, 1},
		"a limit that is far above": {1000, 5, 400, 1},
		"two threads":               {1000, 0, 30, 2},
	} {
		for arrival := 0.0; arrival < simPeriod; arrival += 10 {
			var jobs []simJob
			for at := 0.0; at < untilMs; at += simPeriod {
				if c.steadyMs > 0 {
					jobs = append(jobs, simJob{at, c.steadyMs})
				}
				if int(at)%int(c.everyMs) == 0 {
					jobs = append(jobs, slices.Repeat([]simJob{{at + arrival, burstMs}}, c.threads)...)
				}
			}

			var n Needs
			for _, p := range simulate(jobs, c.threads, c.quotaMs, untilMs) {
				n.Add(p, false, Bounds{CPUs: 8})
			}
			n.Close()

			need := (float64(c.threads)*burstMs + c.steadyMs) / simPeriod
			isHonestStep := c.threads > 1 && n.IsStep()
			assert.True(t, n.Recommended() >= need || isHonestStep, "%s, arrival at %g ms: %g cores", name, arrival, n.Recommended())
		}
	}
}

func TestRandomBurstsAreNotJoined(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))

	var jobs []simJob
	for at := 0.0; at < 120e3; at += simPeriod {
		jobs = append(jobs, simJob{at, 10})
		if random.IntN(20) == 0 {
			jobs = append(jobs, simJob{at + 80, 80})
		}
	}

	for _, quotaMs := range []float64{50, 200} {
		assert.Zero(t, Observe(simulate(jobs, 1, quotaMs, 120e3), Bounds{CPUs: 2}).bursts, "at a quota of %g ms", quotaMs)
	}
}
