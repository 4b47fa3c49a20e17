package whatif

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kernel-gossip/kernel-gossip/bpf/trace"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/tools/markdown"
)

// Traces holds recorded runs, and describes the machine that they ran on.
type Traces struct {
	Machine string
	CPUs    int
	Runs    []*Run
}

// ReadDir reads and merges the gzipped trace files in a directory.
func ReadDir(dir string) (Traces, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.txt.gz"))
	if err != nil || len(paths) == 0 {
		return Traces{}, fmt.Errorf("%s has no traces", dir)
	}
	var all Traces
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			return Traces{}, err
		}
		in, err := gzip.NewReader(bytes.NewReader(content))
		if err == nil {
			err = all.read(in)
		}
		if err != nil {
			return Traces{}, fmt.Errorf("reading %s: %w", path, err)
		}
	}
	return all, nil
}

// read parses the output of Begin and Write, and adds it to t.
func (t *Traces) read(in io.Reader) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, 16<<20)
	for n := 1; lines.Scan(); n++ {
		if err := t.add(lines.Text()); err != nil {
			return fmt.Errorf("line %d: %w", n, err)
		}
	}
	return lines.Err()
}

// add parses one line, which describes either the machine or a run.
func (t *Traces) add(line string) error {
	if machine, ok := strings.CutPrefix(line, "# "); ok {
		t.Machine = machine
		_, err := fmt.Sscanf(machine, "%d CPUs", &t.CPUs)
		return err
	}
	var r Run
	if _, err := fmt.Sscan(line, &r.Shape, &r.Seed, &r.Limit, &r.Periods, &r.Throttled); err != nil {
		return fmt.Errorf("want shape, seed, limit, nr_periods, nr_throttled and periods: %w", err)
	}
	r.Limit *= ms
	own, pod, inPod := strings.Cut(line, " pod ")
	var err error
	if r.Trace, err = readPeriods(strings.Fields(own)[5:], 0, r.Limit); err != nil {
		return err
	}
	if inPod {
		var waited, start int64
		if _, err := fmt.Sscan(pod, &waited, &start); err != nil {
			return fmt.Errorf("want the wait and the start of the pod's periods: %w", err)
		}
		r.Waited = time.Duration(waited) * time.Microsecond
		if r.Pod, err = readPeriods(strings.Fields(pod)[2:], time.Duration(start)*time.Microsecond, r.Limit); err != nil {
			return err
		}
	}
	t.Runs = append(t.Runs, &r)
	return nil
}

func readPeriods(fields []string, start, quota time.Duration) (periods []trace.Period, _ error) {
	for _, text := range fields {
		p := trace.Period{Quota: quota, Length: length}
		counters, interval, throttled := strings.Cut(text, "!")
		var slot, used, denied, throttledFor int64
		if _, err := fmt.Sscanf(counters+":"+cmp.Or(interval, "0"), "%d:%d:%d:%d", &slot, &used, &denied, &throttledFor); err != nil {
			return nil, fmt.Errorf("period %q: %w", text, err)
		}
		p.Throttled, p.ThrottledFor = throttled, time.Duration(throttledFor)*time.Microsecond
		p.Start, p.Used, p.Denied = start+time.Duration(slot)*length, time.Duration(used)*time.Microsecond, time.Duration(denied)*time.Microsecond
		periods = append(periods, p)
	}
	return periods, nil
}

// Ratio returns the share of throttled periods. In a pod, it takes the cgroup that counted more.
func (r *Run) Ratio() float64 {
	if r.Periods == 0 {
		return 0
	}
	var byPod uint64
	for _, p := range r.Pod {
		if p.Throttled {
			byPod++
		}
	}
	return min(1, float64(max(r.Throttled, byPod))/float64(r.Periods))
}

// Pair holds two runs of the same work at different limits. The run From is used to predict the
// throttling of the run To.
type Pair struct {
	From, To  *Run
	Seen      *whatif.Observation // what the model observed in the run From
	Published bool
	Predicted, Low,
	High float64 // Predicted is set even if the prediction is not published.
}

func (p *Pair) shape() string { return p.From.Shape }

// Off returns the error in percentage points.
func (p *Pair) Off() float64 { return 100 * math.Abs(p.Predicted-p.To.Ratio()) }

// Up reports whether the prediction is for a higher limit and is based on a run with known demand.
func (p *Pair) Up() bool { return p.To.Limit > p.From.Limit && !p.Seen.Backlog }

// Pairs pairs each run with every run that has the same shape and seed but another limit, and makes
// a prediction for each pair.
func Pairs(t Traces) []*Pair {
	var out []*Pair
	for _, from := range t.Runs {
		seen := whatif.Observe(from.Trace, whatif.Bounds{CPUs: t.CPUs})
		for _, to := range t.Runs {
			if from.Shape != to.Shape || from.Seed != to.Seed || from.Limit == to.Limit {
				continue
			}
			at := seen.At(to.Cores())
			out = append(out, &Pair{
				From: from, To: to, Seen: &seen, Predicted: seen.Needed.Above(to.Cores()), Low: at.Low, High: at.High, Published: at.Outcome == whatif.Predicted,
			})
		}
	}
	return out
}

// far is a threshold in percentage points. A prediction with a larger error should be withheld.
const far = 15

// category is a named subset of the pairs.
type category struct {
	name string
	in   func(p *Pair) bool
}

func categories() []category {
	return []category{
		{"to a higher limit", (*Pair).Up},
		{"… where more than 1% was measured", func(p *Pair) bool { return p.Up() && p.To.Ratio() > 0.01 }},
		{"to a lower limit, at least 1.1 times the mean use", (*Pair).downToEnough},
		{"from backlog, to what is enough for it", func(p *Pair) bool { return p.Seen.Backlog }},
	}
}

func anyPair(*Pair) bool { return true }

// downToEnough selects predictions for a lower limit that is still at least 10% above the mean
// usage.
func (p *Pair) downToEnough() bool {
	return p.To.Limit < p.From.Limit && p.To.Cores() >= 1.1*p.Seen.Mean && !p.Seen.Backlog
}

// Errors summarizes the errors of a set of published predictions.
type Errors struct {
	Pairs, Within int // Within counts the pairs whose measured ratio was between Low and High.
	Mean, Worst   float64
	Of            *Pair // the pair with the worst error
}

func errorsOf(pairs []*Pair, in func(p *Pair) bool) Errors {
	var e Errors
	for _, p := range pairs {
		if !p.Published || !in(p) {
			continue
		}
		e.Pairs++
		e.Mean += p.Off()
		if e.Of == nil || p.Off() > e.Worst {
			e.Worst, e.Of = p.Off(), p
		}
		if m := p.To.Ratio(); m >= p.Low && m <= p.High {
			e.Within++
		}
	}
	if e.Pairs > 0 {
		e.Mean /= float64(e.Pairs)
	}
	return e
}

// Coverage returns the share of pairs whose measured ratio was between Low and High.
func (e Errors) Coverage() float64 { return float64(e.Within) / float64(e.Pairs) }

// Declined counts the pairs whose error exceeds the constant far, and returns that count as off.
// The result declined is the number of those pairs whose prediction was withheld.
func Declined(pairs []*Pair) (declined, off int) {
	for _, p := range pairs {
		if p.Off() > far {
			off++
			if !p.Published {
				declined++
			}
		}
	}
	return declined, off
}

// Accuracy returns two tables of the errors in percentage points: one by category and one by shape.
func Accuracy(t Traces) string {
	pairs := Pairs(t)
	var rows, shapes [][]string
	for _, g := range categories() {
		e := errorsOf(pairs, g.in)
		if e.Pairs == 0 {
			continue
		}
		rows = append(rows, []string{
			g.name, strconv.Itoa(e.Pairs), fmt.Sprintf("%.2f", e.Mean),
			fmt.Sprintf("%.1f (%s)", e.Worst, e.Of), fmt.Sprintf("%.0f%%", 100*e.Coverage()),
		})
	}
	for _, pairs := range grouped(pairs, (*Pair).shape) {
		row := []string{pairs[0].shape()}
		for _, in := range []func(*Pair) bool{(*Pair).Up, (*Pair).downToEnough} {
			e := errorsOf(pairs, in)
			if e.Pairs == 0 {
				row = append(row, "–", "–")
				continue
			}
			row = append(row, strconv.Itoa(e.Pairs), fmt.Sprintf("%.1f, at most %.1f", e.Mean, e.Worst))
		}
		declined, off := Declined(pairs)
		shapes = append(shapes, append(row, fmt.Sprintf("%d of %d", declined, off)))
	}
	declined, off := Declined(pairs)
	return markdown.Table([]string{"published predictions", "pairs", "mean error, points", "worst", "measured within low and high"}, rows) +
		fmt.Sprintf("\n%d of %d predictions are published. Of the %d that would be off by more than %d points, %d are withheld.\n\n", errorsOf(pairs, anyPair).Pairs, len(pairs), off, far, declined) +
		markdown.Table([]string{"shape", "up, published", "error, points", "down, published", "error, points", fmt.Sprintf("off by more than %d: withheld", far)}, shapes)
}

// String describes the shape, the two limits, and the predicted and measured ratios.
func (p *Pair) String() string {
	return fmt.Sprintf("%s, %s to %s: %.0f%% for %.0f%%", p.From.Shape, p.From.Limit, p.To.Limit, 100*p.Predicted, 100*p.To.Ratio())
}

// grouped groups the items by key, and returns the groups in the order of their keys.
func grouped[T any](items []T, key func(T) string) (groups [][]T) {
	by := map[string][]T{}
	for _, item := range items {
		by[key(item)] = append(by[key(item)], item)
	}
	for _, k := range slices.Sorted(maps.Keys(by)) {
		groups = append(groups, by[k])
	}
	return groups
}
