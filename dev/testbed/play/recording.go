// Package play evaluates queries on recordings of the exporter and the operator, with Prometheus'
// own engine and the shipped rules.
package play

import (
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// Recording is a sequence of scrapes. It is stored in the format of the "load" command in
// Prometheus' test scripts.
type Recording struct {
	Interval time.Duration
	Scrapes  int
	Series   []Series
	// History is the time at the beginning that holds only results of earlier evaluations. No rules
	// are evaluated for it.
	History time.Duration
}

// Series is one series of a recording, with one value per scrape.
type Series struct {
	Labels labels.Labels
	Values []parser.SequenceValue
}

// Histogram reports whether the series is a native histogram.
func (s Series) Histogram() bool {
	return slices.ContainsFunc(s.Values, func(v parser.SequenceValue) bool { return v.Histogram != nil })
}

// Name returns the metric's name.
func (s Series) Name() string { return s.Labels.Get(model.MetricNameLabel) }

// Read merges all recordings that match a pattern. It aligns the recordings so that they end at the
// same time.
func Read(pattern string) (Recording, error) {
	names, err := filepath.Glob(pattern)
	if err != nil {
		return Recording{}, err
	}
	if len(names) == 0 {
		return Recording{}, fmt.Errorf("no recording matches %s", pattern)
	}
	var all Recording
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			return Recording{}, err
		}
		one, err := Parse(string(text))
		if err != nil {
			return Recording{}, fmt.Errorf("reading %s: %w", name, err)
		}
		if all.Interval != 0 && all.Interval != one.Interval {
			return Recording{}, fmt.Errorf("%s has an interval of %s, others of %s", name, one.Interval, all.Interval)
		}
		late, early := one.Scrapes-all.Scrapes, all.Scrapes-one.Scrapes
		all.delay(late)
		one.delay(early)
		all.Interval, all.Scrapes = one.Interval, one.Scrapes
		all.Series = append(all.Series, one.Series...)
	}
	return all, nil
}

// delay makes all series begin the given number of scrapes later.
func (r *Recording) delay(scrapes int) {
	if scrapes <= 0 {
		return
	}
	missing := slices.Repeat([]parser.SequenceValue{{Omitted: true}}, scrapes)
	for i := range r.Series {
		r.Series[i].Values = append(slices.Clone(missing), r.Series[i].Values...)
	}
	r.Scrapes += scrapes
	r.move(float64(scrapes) * r.Interval.Seconds())
}

// begin shifts the timestamp values so that the recording begins at 0, like the player's clock. The
// age of the exporter's freshest sample is unknown, and is taken to be 0.
func (r *Recording) begin() {
	first := math.Inf(-1)
	for _, s := range r.Series {
		if s.Name() != "kernel_gossip_exporter_last_sample_timestamp_seconds" {
			continue
		}
		for i, v := range s.Values {
			if !v.Omitted {
				first = max(first, v.Value-float64(i)*r.Interval.Seconds())
			}
		}
	}
	if !math.IsInf(first, -1) {
		r.move(-first)
	}
}

// move adds the given number of seconds to every value that is a timestamp.
func (r *Recording) move(seconds float64) {
	for _, s := range r.Series {
		if !strings.HasSuffix(s.Name(), "_timestamp_seconds") && !strings.HasSuffix(s.Name(), "_start_time_seconds") {
			continue
		}
		for i := range s.Values {
			s.Values[i].Value += seconds
		}
	}
}

// Parse reads a recording, which consists of one "load" command.
func Parse(text string) (Recording, error) {
	var out Recording
	promql := parser.NewParser(parser.Options{})
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if interval, ok := strings.CutPrefix(line, "load "); ok {
			var err error
			if out.Interval, err = time.ParseDuration(interval); err != nil {
				return out, err
			}
			continue
		}
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		of, values, err := promql.ParseSeriesDesc(line)
		if err != nil {
			return out, fmt.Errorf("%w in %s", err, line)
		}
		out.Series = append(out.Series, Series{Labels: of, Values: values})
		out.Scrapes = max(out.Scrapes, len(values))
	}
	if out.Interval == 0 || out.Scrapes == 0 {
		return out, errors.New("the recording has no load command or no series")
	}
	out.begin()
	return out, nil
}

// Start returns the time of the first scrape.
func (r Recording) Start() time.Time { return time.Unix(0, 0).UTC() }

// End returns the time of the last scrape.
func (r Recording) End() time.Time {
	return r.Start().Add(time.Duration(r.Scrapes-1) * r.Interval)
}

// Values returns the sorted values of a label.
func (r Recording) Values(label string) []string {
	var found []string
	for _, s := range r.Series {
		if v := s.Labels.Get(label); v != "" {
			found = append(found, v)
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// With returns the recording with an additional label on each series, as an external label or
// relabeling would add it.
func (r Recording) With(name, value string) Recording {
	r.Series = slices.Clone(r.Series)
	for i, s := range r.Series {
		r.Series[i].Labels = labels.NewBuilder(s.Labels).Set(name, value).Labels()
	}
	return r
}
