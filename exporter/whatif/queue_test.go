package whatif

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// shortRequests returns requests that arrive at random, and use the given number of cores on average.
func shortRequests(seed uint64, meanWork, cores, until float64) []simJob {
	rnd := rand.New(rand.NewPCG(seed, 1))
	var jobs []simJob
	for at := 0.0; at < until; at += rnd.ExpFloat64() * meanWork / cores {
		jobs = append(jobs, simJob{at, 0.05 + rnd.ExpFloat64()*meanWork})
	}
	return jobs
}

func TestShortRequestsGetATightLimit(t *testing.T) {
	const until = 180_000
	for _, c := range []struct {
		cpus                   int
		meanWork, usage, limit float64
	}{
		{cpus: 1, meanWork: 2, usage: 0.06, limit: 0.1},
		{cpus: 2, meanWork: 2, usage: 0.07, limit: 0.1},
		{cpus: 2, meanWork: 6, usage: 0.13, limit: 0.2},
		{cpus: 4, meanWork: 10, usage: 0.1, limit: 0.25},
		{cpus: 16, meanWork: 8, usage: 0.3, limit: 0.5},
		{cpus: 16, meanWork: 10, usage: 1.4, limit: 2},
	} {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			for seed := range uint64(4) {
				var n Needs
				for _, p := range simulate(shortRequests(seed, c.meanWork, c.usage, until), c.cpus, c.limit*simPeriod, until) {
					n.Add(p, false, Bounds{CPUs: c.cpus})
				}
				n.Close()

				laterRequests := shortRequests(seed+100, c.meanWork, c.usage, until)
				throttledAt := func(cores float64) float64 {
					periods := gridInPod(simulate(laterRequests, c.cpus, cores*simPeriod, until), nil, nil)
					return ratio(periods.throttled, periods.countedPeriods)
				}
				assert.LessOrEqual(t, throttledAt(n.Recommended()), Target, "%v cores are too few", n.Recommended())
				assert.Greater(t, throttledAt(n.Recommended()/2.5), Target, "%v cores are too many", n.Recommended())
			}
		})
	}
}

// Short requests can hide a thread that works until a deadline.
func TestTimedWorkAmongShortRequestsIsNotCalledEnough(t *testing.T) {
	n := container{cores: 0.2, bounds: Bounds{CPUs: 4}}
	for n.at <= time.Minute {
		n.busy(500*ms, 1)
		n.serve(time.Second, 0.1)
		n.serve(100*ms, 0.25)
		n.serve(time.Second, 0.1)
	}
	assert.True(t, n.IsStep() || n.Recommended() >= 1, "recommended %v cores", n.Recommended())
}
