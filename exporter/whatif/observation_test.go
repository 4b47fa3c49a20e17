package whatif

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

func sum(periods []float64) (all float64) {
	for _, n := range periods {
		all += n
	}
	return all
}

func measured(ps []trace.Period) float64 {
	n := 0
	for _, p := range ps {
		if p.Throttled {
			n++
		}
	}
	return ratio(n, len(ps))
}

// TestSimulator checks the simulator itself, with loads whose result is obvious.
func TestSimulator(t *testing.T) {
	every := func(interval, work float64) (jobs []simJob) {
		for at := 1.0; at < 60_000; at += interval {
			jobs = append(jobs, simJob{at, work})
		}
		return jobs
	}
	for name, c := range map[string]struct {
		jobs     []simJob
		quota    float64
		want     float64
		min, max int // periods
	}{
		"below the limit":             {every(100, 30), 40, 0, 599, 600},
		"one period in two":           {every(200, 60), 40, 0.5, 599, 600},
		"more than the limit":         {every(100, 50), 40, 1, 599, 600},
		"idle in between: two of ten": {every(1000, 20), 40, 0, 119, 121},
	} {
		t.Run(name, func(t *testing.T) {
			ps := simulate(c.jobs, 1, c.quota, 60_000)
			assert.InDelta(t, c.want, measured(ps), 0.01)
			assert.GreaterOrEqual(t, len(ps), c.min)
			assert.LessOrEqual(t, len(ps), c.max)
		})
	}
}

// At each bucket bound, the histogram must match a replay. The share of periods above the bound
// equals the share that the replay throttles at that limit.
func TestNeededIsTheShareThatReplayThrottles(t *testing.T) {
	known := 0
	for seed := range uint64(20) {
		rnd := rand.New(rand.NewPCG(seed, 13))
		ps := simulate(randomJobs(rnd, 120_000), 2, 60+rnd.Float64()*100, 120_000)
		o := Observe(ps, Bounds{CPUs: 2})
		require.InDelta(t, len(ps), sum(o.Needed.Periods), 1e-6)
		if o.Backlog {
			continue
		}
		known++
		tr := gridInPod(ps, nil, nil)
		demand, length, share := tr.demand(tr.arrivalRate(100e6), 200e6), 100e6, 0.0
		for i := bucketOf(2); i > bucketOf(o.Mean); i-- {
			quota := math.Exp2(Lowest+float64(i-1)/(1<<Schema)) * length
			share = max(share, ratio(replay(demand, quota, 0, 200e6)))
			assert.InDelta(t, share, o.Needed.Above(quota/length), 1e-9, "seed %d, %g ns", seed, quota)
		}
	}
	assert.Greater(t, known, 10)
}

// TestProperties checks properties that hold for any observation.
func TestProperties(t *testing.T) {
	for seed := range uint64(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(seed, 11))
			ps := simulate(randomJobs(rnd, 30_000), 2, 10+rnd.Float64()*100, 30_000)
			require.NotEmpty(t, ps)
			tr, used, most := gridInPod(ps, nil, nil), 0.0, 200e6
			for _, s := range tr.slots {
				used += s.used
			}
			for _, rate := range []float64{0, tr.meanOutside, tr.meanUsage} {
				demand := tr.demand(rate, most)
				for _, d := range demand {
					require.GreaterOrEqual(t, d, -1e-3)
				}
				assert.InDelta(t, used, sum(demand), 1, "the total demand equals the total usage")
				throttled, _ := replay(demand, most, 0, most)
				assert.Zero(t, throttled, "a limit of all CPUs throttles nothing")
				last := math.MaxInt
				for _, quota := range []float64{10e6, 20e6, 40e6, 80e6, 160e6} {
					k, n := replay(demand, quota, 0, most)
					assert.LessOrEqual(t, k, last, "a higher limit never throttles more")
					assert.LessOrEqual(t, k, n+1)
					last = k
					with, _ := replay(demand, quota, quota, most)
					assert.LessOrEqual(t, with, k, "a burst never throttles more")
				}
			}
			o := Observe(ps, Bounds{CPUs: 2})
			for cores := 0.1; cores <= 2; cores += 0.1 {
				if p := o.At(cores); p.Outcome == Predicted {
					assert.True(t, 0 <= p.Low && p.Low <= p.Ratio && p.Ratio <= p.High && p.High <= 1, "%+v", p)
				}
			}
		})
	}
}

// Predictions from one limit are compared with a simulation at another limit. The test limits the
// mean error, but not the error of each prediction.
func TestAgainstTheSimulator(t *testing.T) {
	const until = 70_000
	var up, down, within, n float64
	var ups, downs, withheld, wide int
	for seed := range uint64(60) {
		jobs := randomJobs(rand.New(rand.NewPCG(seed, 7)), until)
		limits := []float64{15, 30, 60, 90, 140}
		runs := map[float64][]trace.Period{}
		for _, l := range limits {
			runs[l] = simulate(jobs, 2, l, until)
		}
		for _, from := range limits {
			if len(runs[from]) < minPeriods {
				continue
			}
			o := Observe(runs[from], Bounds{CPUs: 2})
			for _, to := range limits {
				if from == to {
					continue
				}
				truth, at := measured(runs[to]), o.At(to/100)
				if math.Abs(o.Needed.Above(to/100)-truth) > 0.15 {
					wide++
					if at.Outcome != Predicted {
						withheld++
					}
				}
				miss := 100 * math.Abs(at.Ratio-truth)
				switch {
				case at.Outcome != Predicted:
					continue
				case to > from:
					up += miss
					ups++
				case to/100 >= 1.1*o.Mean:
					down += miss
					downs++
				default:
					continue
				}
				n++
				if truth >= at.Low && truth <= at.High {
					within++
				}
			}
		}
	}
	t.Logf("mean error: up %.2f points of %d, down %.2f of %d; interval holds in %.1f%%; %d of %d errors over 15 points were withheld",
		up/float64(ups), ups, down/float64(downs), downs, 100*within/n, withheld, wide)
	require.Greater(t, ups, 200)
	require.Greater(t, downs, 100)
	assert.LessOrEqual(t, up/float64(ups), 2.0)
	assert.LessOrEqual(t, down/float64(downs), 2.0)
	assert.GreaterOrEqual(t, within/n, 0.9)
}

func BenchmarkObserve(b *testing.B) {
	rnd := rand.New(rand.NewPCG(1, 13))
	ps := simulate(randomJobs(rnd, 120_000), 4, 100, 120_000)
	b.ReportAllocs()
	for b.Loop() {
		Observe(ps, Bounds{CPUs: 4})
	}
	b.ReportMetric(float64(len(ps)), "periods")
}

const ms = time.Millisecond
