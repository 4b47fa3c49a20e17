package delay

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

// service is a model with random arrivals, and a first-in, first-out pool of workers on as many CPUs.
type service struct {
	perSecond, limitCores float64
	usage                 float64 // the mean share of the limit
	swing                 float64 // the share by which the load swings every 20 seconds
	workers               int
}

// simulate returns the mean latency of the slowest 1% of requests in seconds, and the CPU periods.
func (s service) simulate(limited bool) (slowestSeconds float64, periods []trace.Period) {
	const (
		length = 100 * time.Millisecond
		tick   = 200 * time.Microsecond
	)
	type request struct{ arrived, remaining float64 }

	random := rand.New(rand.NewPCG(1, 1))
	var queue []request
	var latencies []float64
	var next, runtime float64

	for start := time.Duration(0); start < 2*time.Minute; start += length {
		p := trace.Period{Start: start, Length: length, Quota: time.Duration(s.limitCores * float64(length))}
		runtime = p.Quota.Seconds() + min(runtime, 0)

		for now := start; now < start+length; now += tick {
			for next <= now.Seconds() {
				queue = append(queue, request{next, random.ExpFloat64() * s.usage * s.limitCores / s.perSecond})
				next += random.ExpFloat64() / (s.perSecond * (1 + s.swing*math.Sin(2*math.Pi*next/20)))
			}
			if limited && runtime <= 0 {
				if len(queue) > 0 {
					p.ThrottledFor += tick
				}
				continue
			}

			for i := min(s.workers, len(queue)) - 1; i >= 0; i-- {
				used := min(tick.Seconds(), queue[i].remaining)
				runtime -= used
				p.Used += time.Duration(used * float64(time.Second))
				queue[i].remaining -= used
				if queue[i].remaining <= 0 {
					latencies = append(latencies, (now+tick).Seconds()-queue[i].arrived)
					queue[i] = request{}
				}
			}

			// Remove the finished requests without moving the whole backlog.
			running := queue[:min(s.workers, len(queue))]
			unfinished := slices.DeleteFunc(running, func(r request) bool { return r.remaining == 0 })
			queue = queue[len(running)-len(unfinished):]
			copy(queue, unfinished)
		}
		periods = append(periods, p)
	}

	slices.Sort(latencies)
	top := latencies[len(latencies)*99/100:]
	for _, seconds := range top {
		slowestSeconds += seconds / float64(len(top))
	}
	return slowestSeconds, periods
}

// replay returns the exporter's queue time after each step.
func replay(periods []trace.Period) (steps []Queue) {
	var history QueueHistory
	var usage Usage
	var intervals Intervals
	for _, p := range periods {
		now := p.Start + p.Length
		intervals.Add(p, now)
		usage.Add(p, time.Minute)
		if now%Step == 0 {
			intervals.Expire(now - time.Minute)
			history.Add(Throttling{Window: min(now, time.Minute), Usage: usage, Limits: []Intervals{intervals}}, len(intervals) > 0)
			steps = append(steps, history.Typical())
		}
	}
	return steps
}

func TestQueueTimeOfModeledServices(t *testing.T) {
	for _, s := range []service{
		{10, 0.1, 0.5, 0, 2},
		{500, 2, 0.8, 0.25, 32},
		{500, 2, 0.9, 0, 32},
		{2000, 4, 0.6, 0.8, 32},
		{2000, 4, 0.7, 0.45, 32},
		{2000, 4, 0.7, 0.7, 32},
		{2000, 4, 0.8, 0.3, 5},
		{2000, 4, 0.8, 0.3, 32},
		{2000, 4, 0.9, 0, 32},
		{2000, 4, 0.97, 0, 32},
	} {
		with, periods := s.simulate(true)
		without, _ := s.simulate(false)
		estimates := replay(periods)

		ratio := *estimates[len(estimates)-1].Seconds / (with - without)
		t.Logf("%+v: the limit adds %.3f s, and the estimate is %.2f times that", s, with-without, ratio)
		assert.LessOrEqual(t, ratio, 4.0, "%+v", s)
		if with-without > HarmfulSeconds {
			assert.GreaterOrEqual(t, ratio, 0.25, "%+v", s)
		}
	}
}

func TestAnOverloadedServiceIsAlwaysSaturated(t *testing.T) {
	for _, s := range []service{{500, 2, 1.02, 0, 32}, {500, 2, 1.1, 0.5, 32}, {10, 0.1, 1.5, 0, 2}} {
		_, periods := s.simulate(true)
		const firstMinute = 6
		for _, q := range replay(periods)[firstMinute:] {
			assert.Equal(t, Queue{Saturated: true}, q, "%+v", s)
		}
	}
}
