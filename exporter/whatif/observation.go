package whatif

import (
	"math"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
)

const (
	// Target is the highest acceptable share of throttled periods.
	Target = 0.01
	// minClear is the smallest share of periods outside of episodes for which demand can be
	// determined.
	minClear = 0.25
	// helpers is the part of a CPU that is attributed to threads that hardly run, such as timers.
	helpers = 0.1
	// leap is the highest multiple of a limit above one core that is counted as enough for backlog.
	// Large thread pools wait on all CPUs even if they need little more time.
	leap = 10
	// A stop of less than the part brief of a period is no reason for a higher limit, unless more than the
	// share often of the periods have one. A thread that keeps one CPU busy has such stops at a limit of
	// one CPU, because the kernel hands out quota in slices of 5 ms.
	brief, often = 0.05, 0.1

	// edge is the distance from the mean use, relative to it, within which nothing is predicted.
	edge = 0.2
	// blur is the relative difference between two limits that must not change the ratio by more than
	// spread: otherwise nothing is predicted between them.
	blur, spread = 0.15, 0.15
	// The interval of a prediction covers the ratios at limits higher and lower by doubt, z standard
	// errors, and slack.
	doubt, z, slack = 0.25, 1.64, 0.03
)

// Observation is what a number of periods at one limit tell.
type Observation struct {
	// Needed are the limits that its periods needed.
	Needed Needed
	// Backlog reports that nearly all periods had backlog, so that the need is unknown. The periods
	// are then counted at a limit that is enough; a lower one may be, too.
	Backlog bool

	Cores    float64 // the limit; 0: none
	Periods  int     // as in nr_periods
	Window   time.Duration
	Measured float64 // share of throttled periods
	Enough   bool    // the limit kept to the Target, but for brief stops
	Mean     float64 // cores used on average, including idle periods
	Peak     float64 // highest demand of a period, in cores
}

// Observe evaluates periods at one limit, oldest first. There must be one at least. The share above a
// limit is the share of throttled periods in a replay with that limit. A higher limit never throttles
// more than a lower one, and a limit below the mean use throttles every period in the end.
func Observe(ps []trace.Period, b Bounds) Observation {
	t, last := grid(ps), ps[len(ps)-1]
	length, quota := float64(last.Length), float64(last.Quota)
	most, rate := float64(max(b.CPUs, 1))*length, t.free
	o := Observation{
		Backlog: t.clear < minClear, Cores: quota / length, Periods: t.counted, Window: last.Start + last.Length - ps[0].Start,
		Measured: ratio(t.cut, t.counted), Mean: t.mean / length,
	}
	long := 0
	for _, s := range t.slots {
		if s.throttled && s.denied >= brief*length {
			long++
		}
	}
	o.Enough = o.Measured <= often && ratio(long, t.counted) <= Target
	if o.Backlog {
		most, rate = min(most, t.wait(length, quota)), 0
	}
	demand := t.demand(rate, most)
	o.Peak = slices.Max(demand) / length
	mean := bucket(min(t.mean, most) / length)
	top := max(mean, bucket(min(o.Peak, most/length))) // a higher limit causes no waiting
	o.Needed.Periods = make([]float64, top+1)
	share := 0.0
	for i := top; i > mean; i-- {
		quota := math.Exp2(Lowest+float64(i-1)/(1<<Schema)) * length // lower bound of the bucket
		above := max(share, ratio(replay(demand, quota, min(float64(b.Burst), quota), most)))
		o.Needed.Periods[i] = (above - share) * float64(t.counted)
		share = above
	}
	o.Needed.Periods[mean] += (1 - share) * float64(t.counted)
	return o
}

// wait returns the CPU time per period that the threads could have used if nearly all periods had
// backlog, and sets the denied times accordingly. Threads that always wait would keep whole CPUs
// busy. The denied time shows how many, although a part of it may be missing: what the quota of the
// pod denied.
func (t *timeline) wait(length, quota float64) float64 {
	var able []float64
	for _, s := range t.slots {
		if s.throttled {
			able = append(able, s.used+s.denied)
		}
	}
	slices.Sort(able)
	most := length * wholeCPUs(able[len(able)/2]/length, quota/length)
	for i, s := range t.slots {
		if s.throttled {
			t.slots[i].denied = max(0, most-s.used)
		}
	}
	return most
}

// wholeCPUs returns the limit, in cores, that is enough for threads that could use so many cores in a
// period that was throttled at the present limit.
func wholeCPUs(able, limit float64) float64 {
	return min(max(1, math.Ceil(able-helpers)), max(1, leap*limit))
}

// Bound returns a limit, in cores, that is enough for a container of which only totals are known: its
// limit, the share of throttled periods, and the CPU time that it was denied per second, summed over
// CPUs; 0 if that is unknown. Threads that exhaust a limit can use the next whole CPU at least. Less may
// be enough, too.
func Bound(limit, throttled, denied float64) float64 {
	return max(math.Floor(limit)+1, typed(wholeCPUs(limit+denied/throttled, limit)))
}

// Enough reports whether a limit is enough for a container of which only totals are known: the share of
// throttled periods, and the mean time for which each was stopped; 0 if that is unknown.
func Enough(throttled float64, stop time.Duration) bool {
	const period = 100 * time.Millisecond // the kubelet's default
	return throttled <= Target || throttled <= often && stop > 0 && stop.Seconds() < brief*period.Seconds()
}

// At predicts the ratio at another limit.
func (o *Observation) At(cores float64) Prediction {
	p := Prediction{Cores: cores, Outcome: KnifeEdge}
	if o.Cores > 0 {
		p.Multiple = cores / o.Cores
	}
	above := o.Needed.Above
	low, high := above(cores*(1+doubt)), above(cores/(1+doubt))
	if o.Backlog {
		if enough, _ := o.Needed.Enough(Target); cores < enough {
			p.Outcome = Saturated
			return p
		}
		high = above(cores) // whole CPUs: the threads can't use more
	} else if math.Abs(cores-o.Mean) < edge*o.Mean || above(cores/(1+blur))-above(cores*(1+blur)) > spread {
		return p
	}
	p.Outcome, p.Ratio = Predicted, above(cores)
	p.Low, _ = wilson(low, o.Periods)
	_, p.High = wilson(high, o.Periods)
	p.Low, p.High = max(0, min(p.Low-slack, p.Ratio)), min(1, max(p.High+slack, p.Ratio))
	return p
}

// wilson returns the interval for a share of n, at z standard errors.
func wilson(share float64, n int) (low, high float64) {
	m := float64(n)
	centre := (share + z*z/(2*m)) / (1 + z*z/m)
	half := z / (1 + z*z/m) * math.Sqrt(share*(1-share)/m+z*z/(4*m*m))
	return centre - half, centre + half
}
