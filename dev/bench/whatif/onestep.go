package whatif

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/limit"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
	"github.com/kernel-gossip/kernel-gossip/plugin/survey"
)

// A run needs a higher limit if its share of throttled periods exceeds minThrottled.
const minThrottled = 0.05

// needs returns the exporter's model after a run.
func (r *Run) needs(cpus int) *whatif.Needs {
	var n whatif.Needs
	pod := r.Pod
	for _, p := range r.Trace {
		n.AddInterval(p)
		n.Add(p, false, whatif.Bounds{CPUs: cpus})
		for ; len(pod) > 0 && pod[0].Start < p.Start+p.Length/2; pod = pod[1:] {
			n.AddPod(pod[0])
		}
	}
	n.Close()
	return &n
}

// Recommended returns the limit, in cores, that the exporter recommends after a run.
func (r *Run) Recommended(cpus int) float64 { return r.needs(cpus).Recommended() }

// Advisor is a method of choosing the next limit. Unless the advisor claims that the new limit is
// sufficient, Next sets the field Step in its result.
type Advisor struct {
	Name string
	Next func(r *Run, cpus int) limit.Estimate
}

// estimated returns the limit that the plugin estimates from the counters of a run. If the plugin
// has no estimate, the limit stays as it is. A run that is shorter than the plugin's window counts
// as if it had been repeated to fill that window.
func (r *Run) estimated(cpus int) float64 {
	repeats := max(1, survey.DefaultWindow.Seconds()/countsOf(r.Trace, 1).Seconds)
	c := survey.Container{Limit: r.Cores(), NodeCPUs: cpus, Recent: countsOf(r.Trace, repeats)}
	c.Recent.Periods, c.Recent.ThrottledPeriods = repeats*float64(r.Periods), repeats*float64(r.Throttled)
	c.Recent.AddPod(countsOf(r.Pod, repeats))
	estimate, _ := c.Estimate()
	return max(estimate.Cores, c.Limit)
}

// countsOf returns what cAdvisor would report about a cgroup's periods, if they were repeated.
func countsOf(periods []trace.Period, repeats float64) *survey.Counts {
	c := &survey.Counts{Periods: repeats * float64(len(periods)), ThrottledSeconds: new(0.0), CPUSeconds: new(0.0)}
	for _, p := range periods {
		c.Seconds = repeats * (p.Start + p.Length - periods[0].Start).Seconds()
		*c.ThrottledSeconds += repeats * p.Denied.Seconds()
		*c.CPUSeconds += repeats * p.Used.Seconds()
		if p.Throttled {
			c.ThrottledPeriods += repeats
		}
	}
	return c
}

// Advisors returns three methods: the exporter's model, the plugin's estimate from the kubelet's
// counters, and doubling the limit. No method recommends more cores than there are CPUs.
func Advisors() []Advisor {
	return []Advisor{
		{"kernel-gossip", func(r *Run, cpus int) limit.Estimate {
			n := r.needs(cpus)
			return limit.Estimate{Cores: n.Recommended(), Step: n.IsStep()}
		}},
		{"plugin", func(r *Run, cpus int) limit.Estimate {
			return limit.Estimate{Cores: r.estimated(cpus), Step: true}
		}},
		{"doubling", func(r *Run, cpus int) limit.Estimate {
			return limit.Estimate{Cores: min(2*r.Cores(), float64(cpus)), Step: true}
		}},
	}
}

// oneThread is the limit for one busy thread, in cores.
const oneThread = 1.0

func alwaysOneThread() Advisor {
	return Advisor{"always 1000m", func(*Run, int) limit.Estimate { return limit.Estimate{Cores: oneThread, Step: true} }}
}

// baselines returns methods that need no measurement. Their limits suit the recordings on two CPUs.
func baselines() []Advisor {
	return []Advisor{
		{"doubling, at least 1000m", func(r *Run, cpus int) limit.Estimate {
			doubled := min(2*r.Cores(), float64(cpus))
			return limit.Estimate{Cores: max(doubled, oneThread), Step: true}
		}},
		alwaysOneThread(),
		{"always the whole machine", func(_ *Run, cpus int) limit.Estimate {
			return limit.Estimate{Cores: float64(cpus), Step: true}
		}},
	}
}

// Sizes lists recommended limits, each divided by the smallest sufficient limit.
type Sizes []float64

// Mean returns the geometric mean.
func (s Sizes) Mean() float64 {
	logs := make([]float64, len(s))
	for i, size := range s {
		logs[i] = math.Log(size)
	}
	return math.Exp(mean(logs))
}

func (s Sizes) String() string { return fmt.Sprintf("%.2f, at most %.1f", s.Mean(), slices.Max(s)) }

// Claims counts how many limits an advisor claimed to be sufficient, and how many of those claims
// were true.
type Claims struct{ Claimed, True int }

func (c *Claims) claim(next limit.Estimate, enough bool) {
	if next.Step {
		return
	}
	c.Claimed++
	if enough {
		c.True++
	}
}

func (c Claims) String() string {
	if c.Claimed == 0 {
		return "–"
	}
	return fmt.Sprintf("%d of %d", c.True, c.Claimed)
}

// work holds the runs of one load, sorted by limit.
type work struct {
	runs []*Run
	cpus int
}

func works(t Traces) []work {
	var all []work
	for _, runs := range grouped(t.Runs, func(r *Run) string { return fmt.Sprintf("%s %03d", r.Shape, r.Seed) }) {
		slices.SortFunc(runs, func(a, b *Run) int { return cmp.Compare(a.Limit, b.Limit) })
		all = append(all, work{runs, t.CPUs})
	}
	return all
}

// at returns the share of throttled periods at any limit, interpolated between the recorded limits.
// A limit that equals the number of CPUs never throttles. The throttling of N busy threads ends abruptly at N
// cores, so a whole limit is judged by the next higher run.
func (w work) at(cores float64) float64 {
	if cores >= float64(w.cpus) {
		return 0
	}
	if i := slices.IndexFunc(w.runs, func(r *Run) bool { return r.Cores() >= cores }); i >= 0 && limit.IsWhole(cores) {
		return w.runs[i].shareAbove(cores)
	}

	below, above := w.runs[0], &Run{Limit: time.Duration(w.cpus) * length}
	for _, r := range w.runs {
		if r.Cores() <= cores*1.0001 {
			below = r
		}
	}
	for _, r := range slices.Backward(w.runs) {
		if r.Cores() > cores*1.0001 {
			above = r
		}
	}
	part := math.Log(cores/below.Cores()) / math.Log(above.Cores()/below.Cores())
	return below.Ratio() + part*(above.Ratio()-below.Ratio())
}

// shareAbove returns the share of periods that needed more than some whole cores, in a run at that limit or a
// higher one. As in the product, brief throttling and the work of helper threads don't count.
func (r *Run) shareAbove(wholeCores float64) float64 {
	shareIn := func(periods []trace.Period) float64 {
		var above float64
		for _, p := range periods {
			wasThrottled := p.Throttled && !limit.IsBrief(r.Cores(), p.Denied, p.Length)
			usedMore := r.Cores() > wholeCores && p.Used.Seconds() > (wholeCores+limit.HelperCores)*p.Length.Seconds()
			if wasThrottled || usedMore {
				above++
			}
		}
		return above / float64(max(len(periods), 1))
	}
	return max(shareIn(r.Trace), shareIn(r.Pod))
}

// smallest returns the lowest sufficient limit.
func (w work) smallest() float64 {
	c := w.runs[0].Cores()
	for c < float64(w.cpus) && w.at(c) > whatif.Target {
		c *= 1.01
	}
	return min(c, float64(w.cpus))
}

// Steps holds the results of applying one recommendation.
type Steps struct {
	// Enough counts the runs that are throttled in at most 1% of the periods at the new limit.
	// Tolerable does the same for 5%.
	Runs, Enough, Tolerable int
	// WholeMachine counts the limits that cover all CPUs, and so are enough by definition.
	WholeMachine int
	Sizes
	Claims
}

// OneStep applies one recommendation to each run whose share of throttled periods is in the
// interval (low, high].
func OneStep(a Advisor, low, high float64, traces ...Traces) (s Steps) {
	for _, t := range traces {
		for _, w := range works(t) {
			smallest := w.smallest()
			for _, r := range w.runs {
				if r.Ratio() > low && r.Ratio() <= high {
					next := a.Next(r, t.CPUs)
					s.add(next, w.at(next.Cores), smallest)
					if next.Cores >= float64(t.CPUs) {
						s.WholeMachine++
					}
				}
			}
		}
	}
	return s
}

func (s *Steps) add(next limit.Estimate, throttled, smallest float64) {
	s.Runs, s.Sizes = s.Runs+1, append(s.Sizes, next.Cores/smallest)
	s.claim(next, throttled <= whatif.Target)
	if throttled <= whatif.Target {
		s.Enough++
	}
	if throttled <= minThrottled {
		s.Tolerable++
	}
}

// StepTable compares the advisors and the baselines after one step.
func StepTable(traces ...Traces) string {
	groups := []struct {
		name      string
		low, high float64
		methods   []Advisor
	}{
		{"over 5%", minThrottled, 1, slices.Concat(Advisors(), baselines())},
		{"over 50%", 0.5, 1, Advisors()},
		{"5% to 50%", minThrottled, 0.5, Advisors()},
	}

	var rows [][]string
	for _, from := range groups {
		for _, a := range from.methods {
			s := OneStep(a, from.low, from.high, traces...)
			if s.Runs == 0 {
				continue
			}
			enough := fmt.Sprintf("%d of %d", s.Enough, s.Runs)
			rows = append(rows, []string{from.name, a.Name, enough, fmt.Sprint(s.WholeMachine), fmt.Sprint(s.Tolerable), s.Sizes.String(), s.Claims.String()})
		}
	}

	return markdown.Table([]string{"throttled before", "advice", "at most 1% after", "whole machine", "at most 5% after", "size", `"enough" was true`}, rows)
}
