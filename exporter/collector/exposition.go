package collector

import (
	"fmt"
	"math"
	"slices"
	"time"
	"unicode/utf8"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

// Exposition builds the response to one scrape. It directly creates the protobuf messages that the
// client library encodes, so it needs no prometheus.Metric and no channel. Series are allocated in
// slabs, and each label pair is allocated once for all series that share it. The checks of a
// prometheus.Registry are unnecessary here. A Snapshot lists each container once and in order, all
// series of a Family have the same labels, and Exposition checks that label values are UTF-8.
type Exposition struct {
	Snapshot   *sampler.Snapshot
	Containers []*Subject

	families []*dto.MetricFamily // indexed by Family.number; nil for a family without series
	labels   map[labelKey]*dto.LabelPair
	since    *timestamppb.Timestamp
	classic  bool
	errs     []error

	subjects   slab[Subject]
	metrics    slab[dto.Metric]
	counters   slab[dto.Counter]
	gauges     slab[dto.Gauge]
	histograms slab[nativeHistogram]
	buckets    slab[dto.Bucket]
	labelPairs slab[dto.LabelPair]
	floats     slab[float64]
	counts     slab[uint64]
	deltas     slab[int64]
	texts      slab[string]
	pairs      slab[*dto.LabelPair]
	ends       slab[*dto.Bucket]
}

// Subject is a container together with its namespace, pod and container labels.
type Subject struct {
	*sampler.Container
	names [3]*dto.LabelPair
	pairs [3]*dto.LabelPair // the same labels, sorted by name; shared by the series that have no other labels
	err   error             // why the container can't have any series
	final bool              // the container has ended, and the client has scraped before
}

// omits reports whether a series is left out, which happens only for a container that has ended:
//   - Gauges are left out, because they describe the present. The results of a batch run stay,
//     because they may be known only when the run ends.
//   - Counters stay for the next scrape. If the client has scraped before, counters that are zero
//     are left out, because they add nothing to any rate.
func (g *Subject) omits(f *Family, zero bool) bool {
	if g == nil {
		return false
	}
	present := f.kind == gauge || f.kind == result && (g.Needed == nil || !g.Needed.Batch)
	return present && !g.Group.Gone.IsZero() || g.final && zero
}

type labelKey struct{ name, value string }

func newExposition(snap *sampler.Snapshot, last time.Time, families int, classic bool) *Exposition {
	e := &Exposition{
		Snapshot: snap, Containers: make([]*Subject, 0, len(snap.Containers)), families: make([]*dto.MetricFamily, families),
		labels: make(map[labelKey]*dto.LabelPair, len(snap.Containers)), since: timestamppb.New(snap.Since), classic: classic,
	}
	names := containerLabels()
	for i := range snap.Containers {
		c := &snap.Containers[i]
		ended := !c.Group.Gone.IsZero()
		if ended && c.Group.Gone.Add(complete).Before(last) {
			continue
		}
		s := e.subjects.one()
		s.final = ended && !last.IsZero()
		s.Container, e.Containers = c, append(e.Containers, s)
		for at, value := range [...]string{c.Namespace, c.Pod, c.Container} {
			if s.names[at], s.err = e.label(&names[at], value); s.err != nil {
				break
			}
		}
	}
	return e
}

// label returns the label pair for a name and a value. Equal pairs are shared.
func (e *Exposition) label(name *string, value string) (*dto.LabelPair, error) {
	w := labelKey{*name, value}
	if known := e.labels[w]; known != nil {
		return known, nil
	}
	if !utf8.ValidString(value) {
		return nil, fmt.Errorf("label %s: %q is not UTF-8", *name, value)
	}
	pair := e.labelPairs.one()
	pair.Name, pair.Value = name, e.texts.one()
	*pair.Value, e.labels[w] = value, pair
	return pair, nil
}

// The method of adds one series for a container.
func (e *Exposition) of(g *Subject, f *Family, v float64, labels ...string) {
	if g.omits(f, v == 0) || f.drops(g, v, labels) {
		return
	}
	m := e.series(g, f, labels)
	if m == nil {
		return
	}
	value := e.floats.one()
	if *value = v; f.kind == counter {
		m.Counter = e.counters.one()
		m.Counter.Value = value
	} else {
		m.Gauge = e.gauges.one()
		m.Gauge.Value = value
	}
}

// node adds a series without container labels.
func (e *Exposition) node(f *Family, v float64, labels ...string) {
	e.of(nil, f, v, labels...)
}

// series adds a new series without a value. It returns nil, and records an error, if the labels
// are invalid.
func (e *Exposition) series(g *Subject, f *Family, labels []string) *dto.Metric {
	named := 0
	if g != nil {
		if named = len(g.names); g.err != nil {
			e.fail(f, g.err)
			return nil
		}
	}
	if named+len(labels) != len(f.labels) {
		e.fail(f, fmt.Errorf("want %d labels, got %d", len(f.labels), named+len(labels)))
		return nil
	}
	var pairs []*dto.LabelPair
	if g != nil && len(labels) == 0 {
		pairs = g.pairs[:]
	} else {
		pairs = e.pairs.take(len(f.labels))
	}
	for i, at := range f.order {
		if at < named {
			pairs[i] = g.names[at]
			continue
		}
		var err error
		if pairs[i], err = e.label(&f.labels[at], labels[at-named]); err != nil {
			e.fail(f, err)
			return nil
		}
	}
	m := e.metrics.one()
	m.Label = pairs
	family := e.families[f.number]
	if family == nil {
		family = &dto.MetricFamily{Name: &f.name, Help: &f.help, Type: f.messageType}
		if e.families[f.number] = family; g != nil {
			family.Metric = make([]*dto.Metric, 0, len(e.Containers))
		}
	}
	family.Metric = append(family.Metric, m)
	return m
}

// fail records an error. The series is dropped, and its collector is reported as failed.
func (e *Exposition) fail(f *Family, err error) {
	e.errs = append(e.errs, fmt.Errorf("%s: %w", f.name, err))
}

// durations adds a histogram of durations in seconds. If g is nil, the histogram has no container
// labels.
func (e *Exposition) durations(g *Subject, f *Family, h *bpf.Histogram, labels ...string) {
	e.histogram(g, f, distribution{
		sum: h.Sum.Seconds(), first: bpf.HistogramMinExp, counts: h.Buckets[:],
		few: bounds{-10, -1, 3}, // 1, 8, 63 and 500 ms
		all: bounds{-16, 4, 2},  // 15 µs to 16 s
	}, labels...)
}

// distribution is a histogram whose bounds are powers of two. If schema is above 0, the exponents
// are fractions. counts[i] is the number of values in bucket i, whose upper bound is
// 2^(first+i/2^schema). The counts are not cumulative.
type distribution struct {
	sum    float64
	first  int
	schema int32
	counts []uint64
	// These fields are two sets of bounds for classic buckets. The small set (`few`) is sent
	// together with the native buckets, for a Prometheus with default settings. A Prometheus that
	// scrapes native histograms ignores that set. If --histogram.classic is set, the large set
	// (`all`) replaces the native buckets.
	few, all bounds
}

// bounds describes a range of bucket bounds by their base-2 exponents. If step is 0, the range is
// empty.
type bounds struct{ from, to, step int }

func (e *Exposition) histogram(g *Subject, f *Family, d distribution, labels ...string) {
	if g.omits(f, slices.Max(d.counts) == 0) || f.drops(g, 0, labels) {
		return
	}
	m := e.series(g, f, labels)
	switch {
	case m == nil:
	case e.classic:
		m.Histogram = &dto.Histogram{SampleSum: e.floats.one(), SampleCount: e.counts.one()}
		*m.Histogram.SampleSum = d.sum
		for _, n := range d.counts {
			*m.Histogram.SampleCount += n
		}
		e.classicBuckets(m.Histogram, &d, d.all)
	default:
		m.Histogram = e.native(&d)
		e.classicBuckets(m.Histogram, &d, d.few)
	}
}

// nativeHistogram holds a dto.Histogram together with the values that its fields point to, so that
// they need only one allocation.
type nativeHistogram struct {
	dto.Histogram
	span          dto.BucketSpan
	spans         [1]*dto.BucketSpan
	sum           float64
	count, zero   uint64
	threshold     float64
	schema, begin int32
	length        uint32
}

// native converts d to a native histogram. The lowest bucket of d becomes the zero bucket.
func (e *Exposition) native(d *distribution) *dto.Histogram {
	h := e.histograms.one()
	h.sum, h.count, h.zero, h.threshold, h.schema = d.sum, d.counts[0], d.counts[0], math.Ldexp(1, d.first), d.schema
	first, counts := d.first<<d.schema+1, d.counts[1:]
	for len(counts) > 0 && counts[0] == 0 {
		first, counts = first+1, counts[1:]
	}
	for len(counts) > 0 && counts[len(counts)-1] == 0 {
		counts = counts[:len(counts)-1]
	}
	if len(counts) > 0 {
		h.begin, h.length = int32(first), uint32(len(counts))
		h.PositiveDelta = e.deltas.take(len(counts))
	}
	var before uint64
	for i, n := range counts {
		h.PositiveDelta[i] = int64(n - before)
		before, h.count = n, h.count+n
	}
	h.SampleSum, h.SampleCount, h.ZeroCount, h.ZeroThreshold = &h.sum, &h.count, &h.zero, &h.threshold
	h.Schema, h.CreatedTimestamp = &h.schema, e.since
	h.span.Offset, h.span.Length, h.spans[0] = &h.begin, &h.length, &h.span
	h.PositiveSpan = h.spans[:]
	return &h.Histogram
}

// classicBuckets adds the buckets that end at the given bounds.
func (e *Exposition) classicBuckets(h *dto.Histogram, d *distribution, at bounds) {
	if at.step == 0 {
		return
	}
	h.Bucket = e.ends.take((at.to-at.from)/at.step + 1)
	below, i := uint64(0), 0
	for k := range h.Bucket {
		exp := at.from + k*at.step
		for ; i < len(d.counts) && i <= (exp-d.first)<<d.schema; i++ {
			below += d.counts[i]
		}
		b := e.buckets.one()
		b.UpperBound, b.CumulativeCount = e.floats.one(), e.counts.one()
		*b.UpperBound, *b.CumulativeCount = math.Ldexp(1, exp), below
		h.Bucket[k] = b
	}
}

// flush yields each family that has series, and then drops that family. It stops when yield returns
// false.
func (e *Exposition) flush(yield func(*dto.MetricFamily) bool) bool {
	for i, f := range e.families {
		if e.families[i] = nil; f != nil && !yield(f) {
			return false
		}
	}
	return true
}

// slab hands out slices of larger allocations. Each allocation is twice as large as the previous
// allocation, up to largestSlab.
type slab[T any] struct {
	left []T
	size int
}

const smallestSlab, largestSlab = 16, 256

func (s *slab[T]) take(n int) []T {
	if len(s.left) < n {
		s.size = max(n, smallestSlab, min(2*s.size, largestSlab))
		s.left = make([]T, s.size)
	}
	taken := s.left[:n:n]
	s.left = s.left[n:]
	return taken
}

func (s *slab[T]) one() *T { return &s.take(1)[0] }
