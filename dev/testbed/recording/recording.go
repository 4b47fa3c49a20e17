// Package recording stores scrapes in the format of the "load" command in Prometheus' test scripts.
// People can read that format, and promqltest can fill a TSDB from it.
package recording

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/textparse"
)

// Recording is a set of series, scraped at equal intervals. The zero value is an empty recording.
type Recording struct {
	points  map[string][]string // keyed by series; a series that has ended has fewer points than there are scrapes
	scrapes int
}

// Target holds the labels that Prometheus adds to each series of a target.
type Target struct{ Job, Instance string }

// Scrape is a target's response, in a format that Prometheus reads.
type Scrape struct {
	Target Target
	Type   string // the response's Content-Type
	Body   []byte
}

// Add appends the responses of all targets at one point in time. It omits the series for which
// keep(name, labels) is false. A target that did not respond has no entry in the slice.
func (r *Recording) Add(scrapes []Scrape, keep func(name string, labels map[string]string) bool) error {
	if r.points == nil {
		r.points = map[string][]string{}
	}
	for _, s := range scrapes {
		put := func(series labels.Labels, point string) {
			if !keep(series.Get(model.MetricNameLabel), series.Map()) {
				return
			}
			key := text(series, s.Target)
			for len(r.points[key]) < r.scrapes {
				r.points[key] = append(r.points[key], "_")
			}
			r.points[key] = append(r.points[key], point)
		}
		put(labels.FromStrings(model.MetricNameLabel, "up"), "1")
		if err := s.read(put); err != nil {
			return fmt.Errorf("reading the metrics of %s: %w", s.Target.Job, err)
		}
	}
	r.scrapes++
	return nil
}

// read calls the function put for each series that Prometheus would store. If a histogram has a
// native form, only that form is stored. Otherwise, its classic buckets are stored.
func (s Scrape) read(put func(series labels.Labels, point string)) error {
	parser, err := textparse.New(s.Body, s.Type, nil, textparse.ParserOptions{})
	if err != nil {
		return err
	}
	for {
		entry, err := parser.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		var series labels.Labels
		switch entry {
		case textparse.EntrySeries:
			parser.Labels(&series)
			_, _, value := parser.Series()
			// Avoid exponents, because the parser would read an exponent's sign as the increment in
			// its "a+bxn" notation.
			put(series, strconv.FormatFloat(rounded(value), 'f', -1, 64))
		case textparse.EntryHistogram:
			parser.Labels(&series)
			_, _, histogram, float := parser.Histogram()
			if histogram != nil {
				float = histogram.ToFloat(nil)
			}
			float.Sum = rounded(float.Sum)
			put(series, float.TestExpression())
		}
	}
}

// rounded rounds to nine significant digits, or to twelve for values that may be timestamps.
func rounded(v float64) float64 {
	digits := 9
	if v >= 1e9 {
		digits = 12
	}
	short, err := strconv.ParseFloat(strconv.FormatFloat(v, 'g', digits, 64), 64)
	if err != nil {
		return v
	}
	return short
}

// text returns the series in PromQL's notation, without empty labels.
func text(series labels.Labels, t Target) string {
	var pairs []string
	labels.NewBuilder(series).Set("job", t.Job).Set("instance", t.Instance).Del(model.MetricNameLabel).Labels().Range(func(l labels.Label) {
		pairs = append(pairs, l.Name+"="+strconv.Quote(l.Value))
	})
	return series.Get(model.MetricNameLabel) + "{" + strings.Join(pairs, ",") + "}"
}

// Write writes the comment, and then the recording with one line per series, in sorted order.
func (r *Recording) Write(w io.Writer, comment string, interval time.Duration) error {
	b := bufio.NewWriter(w)
	for line := range strings.Lines(comment) {
		fmt.Fprintf(b, "# %s\n", strings.TrimSpace(line))
	}
	fmt.Fprintf(b, "load %s\n", interval)
	for _, name := range slices.Sorted(maps.Keys(r.points)) {
		fmt.Fprintf(b, "  %s %s\n", name, strings.Join(fold(r.points[name]), " "))
	}
	if err := b.Flush(); err != nil {
		return fmt.Errorf("writing the recording: %w", err)
	}
	return nil
}

// fold compresses repeated points. For example, 5x3 means the value 5, repeated three more times.
func fold(points []string) []string {
	var out []string
	for i := 0; i < len(points); {
		n := i
		for n+1 < len(points) && points[n+1] == points[i] {
			n++
		}
		if times := n - i; times > 0 {
			if points[i] == "_" {
				times++ // For a gap, the number is the total count and not the count of repetitions.
			}
			out = append(out, fmt.Sprintf("%sx%d", points[i], times))
		} else {
			out = append(out, points[i])
		}
		i = n + 1
	}
	return out
}
