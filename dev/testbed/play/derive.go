package play

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"
)

// Shifted returns a copy of the recording in which the duration d is added to every value that is a
// timestamp.
func (r Recording) Shifted(d time.Duration) Recording {
	r = r.clone()
	r.move(d.Seconds())
	return r
}

func (r Recording) clone() Recording {
	r.Series = slices.Clone(r.Series)
	for i := range r.Series {
		r.Series[i].Values = slices.Clone(r.Series[i].Values)
	}
	return r
}

// Extended returns the recording extended to the given length, so that alerts have time to fire. It
// extends the series that exist in the last scrape. Counters and histograms keep growing at their
// mean rate, and gauges keep their value.
func (r Recording) Extended(length time.Duration) Recording {
	r = r.clone()
	scrapes := int(length/r.Interval) + 1
	counter := regexp.MustCompile(`_(total|sum|count|bucket)$`)
	for i, s := range r.Series {
		if len(s.Values) < r.Scrapes || s.Values[r.Scrapes-1].Omitted {
			continue
		}
		begin := slices.IndexFunc(s.Values, func(v parser.SequenceValue) bool { return !v.Omitted })
		first, last, steps := s.Values[begin], s.Values[r.Scrapes-1], float64(max(1, r.Scrapes-1-begin))
		for n := 1.0; len(s.Values) < scrapes; n++ {
			next := last
			switch {
			case last.Histogram != nil:
				next.Histogram = grown(first.Histogram, last.Histogram, n/steps)
			case counter.MatchString(s.Name()):
				next.Value += max(0, last.Value-first.Value) * n / steps
			case strings.HasSuffix(s.Name(), "_timestamp_seconds"):
				next.Value += n * r.Interval.Seconds()
			}
			s.Values = append(s.Values, next)
		}
		r.Series[i] = s
	}
	r.Scrapes = scrapes
	return r
}

// grown extrapolates a histogram. It returns last + times × (last - first).
func grown(first, last *histogram.FloatHistogram, times float64) *histogram.FloatHistogram {
	next := last.Copy()
	if last.DetectReset(first) {
		return next
	}
	// Both operations fail only for histograms with custom buckets, which the exporter does not have.
	growth, _, _, _ := last.Copy().Sub(first)
	next, _, _, _ = next.Add(growth.Mul(times))
	next.CounterResetHint = histogram.UnknownCounterReset
	return next
}

// Classic returns the recording with classic histograms in place of the native histograms.
func (r Recording) Classic() Recording {
	out := Recording{Interval: r.Interval, Scrapes: r.Scrapes}
	for _, s := range r.Series {
		if !s.Histogram() {
			out.Series = append(out.Series, s)
			continue
		}
		part := func(suffix, le string, value func(*histogram.FloatHistogram) float64) {
			// Setting an empty value removes the label.
			b := labels.NewBuilder(s.Labels).Set(model.MetricNameLabel, s.Name()+suffix).Set(labels.BucketLabel, le)
			one := Series{Labels: b.Labels()}
			for _, v := range s.Values {
				if v.Histogram != nil {
					v = parser.SequenceValue{Value: value(v.Histogram)}
				}
				one.Values = append(one.Values, v)
			}
			out.Series = append(out.Series, one)
		}
		part("_sum", "", func(h *histogram.FloatHistogram) float64 { return h.Sum })
		part("_count", "", func(h *histogram.FloatHistogram) float64 { return h.Count })
		for le, bound := range map[string]float64{"0.001": 0.001, "0.008": 0.008, "0.063": 0.063, "0.5": 0.5, "1000": 1000} {
			part("_bucket", le, func(h *histogram.FloatHistogram) float64 {
				below := 0.0
				for it := h.AllBucketIterator(); it.Next(); {
					if b := it.At(); b.Upper <= bound {
						below += b.Count
					}
				}
				return below
			})
		}
		part("_bucket", "+Inf", func(h *histogram.FloatHistogram) float64 { return h.Count })
	}
	return out
}
