package whatif

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

const (
	// simulatedTime is the length of a simulated run: one window of the model.
	simulatedTime = 119 * time.Second
	// maxSteps limits how many recommendations are applied in a row, in case an advisor makes no
	// progress.
	maxSteps = 15
)

// node simulates one load on many CPUs at any limit.
type node struct {
	load Load
	cpus int
	seed uint64
	runs map[time.Duration]*Run
}

func newNode(load Load, cpus int, seed uint64) *node {
	return &node{load: load, cpus: cpus, seed: seed, runs: map[time.Duration]*Run{}}
}

func (n *node) run(cores float64) *Run {
	quota := time.Duration(math.Round(1000*cores)) * length / 1000
	if n.runs[quota] == nil {
		took := simulatedTime
		if n.load.batch > 0 { // All periods of a batch job are alike, so a short run is enough.
			took = 10 * time.Second
		}
		r := &Run{Shape: n.load.Name, Limit: quota, Trace: n.load.Simulate(n.cpus, cores, took, n.seed)}
		r.Periods = uint64(len(r.Trace))
		r.Throttled = uint64(len(slices.DeleteFunc(slices.Clone(r.Trace), func(p trace.Period) bool { return !p.Throttled })))
		n.runs[quota] = r
	}
	return n.runs[quota]
}

func (n *node) enough(cores float64) bool {
	switch {
	case cores >= float64(n.cpus):
		return true
	case limit.IsWhole(cores): // As in the product, brief throttling and the work of helper threads don't count.
		return n.run(cores).shareAbove(cores) <= whatif.Target || n.run(cores+limit.HelperCores).Ratio() <= whatif.Target
	}
	return n.run(cores).Ratio() <= whatif.Target
}

// need returns the mean usage, and the smallest sufficient limit to within 4%.
func (n *node) need() (mean, smallest float64) {
	if n.load.batch > 0 {
		return float64(n.load.batch), float64(n.load.batch)
	}
	free := whatif.Observe(n.run(float64(2*n.cpus)).Trace, whatif.Bounds{CPUs: n.cpus})
	low, high := free.Mean, min(float64(n.cpus), 1.2*free.Peak)
	for high > 1.04*low {
		if middle := math.Sqrt(low * high); n.enough(middle) {
			high = middle
		} else {
			low = middle
		}
	}
	return free.Mean, high
}

// Paths holds the results of applying an advisor's recommendations, one after another, until the
// limit is sufficient.
type Paths struct {
	Steps []float64
	Sizes // the final limit divided by the smallest sufficient limit
	Claims
}

// follow applies an advisor's recommendations one after another. The first run may be a recording,
// and all later runs are simulated.
func (p *Paths) follow(a Advisor, n *node, from *Run, smallest float64) {
	for steps := 1.0; ; steps++ {
		next := a.Next(from, n.cpus)
		enough := n.enough(next.Cores)
		p.claim(next, enough)
		if enough || steps == maxSteps {
			p.Steps, p.Sizes = append(p.Steps, steps), append(p.Sizes, next.Cores/smallest)
			return
		}
		from = n.run(next.Cores)
	}
}

// FollowSimulated follows each advisor's recommendations for simulated loads. It starts from limits
// that throttle more than 5% of the periods.
func FollowSimulated(advisors []Advisor, loads []Load, cpus int, seeds ...uint64) []Paths {
	paths := make([]Paths, len(advisors))
	for _, load := range loads {
		for _, seed := range seeds {
			n := newNode(load, cpus, seed)
			mean, smallest := n.need()
			starts := []float64{0.5 * mean, 0.9 * mean, 1.1 * mean, 1.25 * mean, 1.5 * mean, 2 * mean, 3 * mean}
			if load.batch > 0 {
				starts = []float64{0.5, 1, 2}
			}
			for _, start := range starts {
				if start >= smallest || n.run(start).Ratio() <= minThrottled {
					continue
				}
				for i, a := range advisors {
					paths[i].follow(a, n, n.run(start), smallest)
				}
			}
		}
	}
	return paths
}

// FollowRecorded applies each advisor's recommendations one after another. It starts from each
// recorded run in which a service was throttled in more than 5% of the periods. The throttling at
// the recommended limits is simulated.
func FollowRecorded(advisors []Advisor, t Traces) []Paths {
	paths := make([]Paths, len(advisors))
	for _, load := range Services(t.CPUs) {
		runs := slices.DeleteFunc(slices.Clone(t.Runs), func(r *Run) bool { return r.Shape != load.Name || r.Ratio() <= minThrottled })
		if len(runs) == 0 {
			continue
		}
		n := newNode(load, t.CPUs, 1)
		_, smallest := n.need()
		for _, r := range runs {
			for i, a := range advisors {
				paths[i].follow(a, n, r, smallest)
			}
		}
	}
	return paths
}

// ManyCPUsTable compares the advisors on the recordings and in the simulator.
func ManyCPUsTable(t Traces) string {
	const cpus = 64
	var rows [][]string
	for _, set := range []struct {
		name  string
		paths []Paths
	}{
		{fmt.Sprintf("services, %d CPUs, recorded", t.CPUs), FollowRecorded(Advisors(), t)},
		{fmt.Sprintf("services, %d CPUs, simulated", t.CPUs), FollowSimulated(Advisors(), Services(t.CPUs), t.CPUs, 4, 5)},
		{fmt.Sprintf("services, %d CPUs, simulated", cpus), FollowSimulated(Advisors(), Services(cpus), cpus, 4, 5)},
		{fmt.Sprintf("batch jobs, %d CPUs, simulated", cpus), FollowSimulated(Advisors(), Batches(cpus), cpus, 4)},
	} {
		for i, p := range set.paths {
			rows = append(rows, []string{set.name, Advisors()[i].Name, fmt.Sprint(len(p.Steps)), fmt.Sprintf("%.1f, at most %.0f", mean(p.Steps), slices.Max(p.Steps)), p.Sizes.String(), p.Claims.String()})
		}
	}
	return markdown.Table([]string{"loads", "advice", "starts", "steps", "final size", `"enough" was true`}, rows)
}

func mean(values []float64) (m float64) {
	for _, v := range values {
		m += v / float64(len(values))
	}
	return m
}
