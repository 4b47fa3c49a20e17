package whatif

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// replicas is the number of runs that are added up as one workload. trials is the number of random
// workloads.
const (
	replicas = 10
	trials   = 100_000 // With this many trials, the mean is accurate to 0.01 percentage points.
)

// Sums holds the errors, in percentage points, of predictions from summed histograms.
type Sums struct{ Mean, Worst float64 }

// AddUp picks random runs that have the same limit, and treats them as the replicas of a workload.
// Their shapes may differ. It sums their histograms, predicts the throttling at another limit, and
// compares the prediction with the measurement.
func AddUp(pairs []*Pair, in func(p *Pair) bool) Sums {
	type change struct{ from, to time.Duration }
	var published []*Pair
	alike := map[change][]*Pair{}
	for _, p := range pairs {
		if p.Published && in(p) {
			published = append(published, p)
			alike[change{p.From.Limit, p.To.Limit}] = append(alike[change{p.From.Limit, p.To.Limit}], p)
		}
	}
	rnd := rand.New(rand.NewPCG(1, 1))
	var s Sums
	for range trials {
		first := published[rnd.IntN(len(published))]
		from := alike[change{first.From.Limit, first.To.Limit}]
		var all whatif.Needed
		var throttled, periods float64
		for range replicas {
			p := from[rnd.IntN(len(from))]
			one := p.Seen.Needed.Periods
			all.Periods = append(all.Periods, make([]float64, max(0, len(one)-len(all.Periods)))...)
			for i, n := range one {
				all.Periods[i] += n
			}
			throttled, periods = throttled+float64(p.To.Throttled), periods+float64(p.To.Periods)
		}
		off := 100 * math.Abs(all.Above(first.To.Cores())-throttled/periods)
		s.Mean, s.Worst = s.Mean+off/trials, max(s.Worst, off)
	}
	return s
}

// SumAccuracy returns a table of the errors of predictions from summed histograms.
func SumAccuracy(t Traces) string {
	pairs := Pairs(t)
	var rows [][]string
	for _, g := range categories()[:3] {
		if e := errorsOf(pairs, g.in); e.Pairs > 0 {
			sums := AddUp(pairs, g.in)
			rows = append(rows, []string{g.name, fmt.Sprintf("%.2f, at most %.1f", sums.Mean, sums.Worst)})
		}
	}
	return markdown.Table([]string{fmt.Sprintf("%d replicas, added up", replicas), "error, points"}, rows)
}

// ProgramAccuracy returns a table with the errors of the histogram's predictions for each program.
func ProgramAccuracy(t Traces) string {
	var rows [][]string
	for _, w := range works(t) {
		pairs := Pairs(Traces{CPUs: t.CPUs, Runs: w.runs})
		row := []string{pairs[0].shape(), fmt.Sprintf("%.2f", pairs[0].Seen.Mean)}
		for _, in := range []func(*Pair) bool{(*Pair).Up, (*Pair).downToEnough} {
			e := errorsOf(pairs, in)
			if e.Pairs == 0 {
				row = append(row, "–")
				continue
			}
			row = append(row, fmt.Sprintf("%.1f, at most %.1f (%d)", e.Mean, e.Worst, e.Pairs))
		}
		rows = append(rows, row)
	}
	return markdown.Table([]string{"program", "mean use, cores", "to a higher limit, points (pairs)", "to a lower limit, points (pairs)"}, rows)
}
