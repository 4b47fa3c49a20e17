package collector

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/types/known/timestamppb"
	"k8s.io/utils/ptr"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/internal/owner"
)

// Exposition builds the response to one scrape. It directly creates the protobuf messages that the
// client library encodes, so it needs no prometheus.Metric and no channel. Series are allocated in
// slabs, and each label pair is allocated once for all series that share it. The checks of a
// prometheus.Registry are unnecessary here. A Snapshot lists each container once and in order, all
// series of a Family have the same labels, and Exposition checks that label values are UTF-8.
type Exposition struct {
	Snapshot   *sampler.Snapshot
	Containers []*Subject

	families      []*dto.MetricFamily // indexed by Family.index; nil for a family without series
	labels        map[labelKey]*dto.LabelPair
	exporterStart *timestamppb.Timestamp
	classicOnly   bool
	node          string // see Set.Node
	errs          []error

	subjects    slab[Subject]
	metrics     slab[dto.Metric]
	counters    slab[dto.Counter]
	gauges      slab[dto.Gauge]
	untyped     slab[dto.Untyped]
	histograms  slab[nativeHistogram]
	buckets     slab[dto.Bucket]
	labelPairs  slab[dto.LabelPair]
	floats      slab[float64]
	counts      slab[uint64]
	deltas      slab[int64]
	texts       slab[string]
	labelLists  slab[*dto.LabelPair]
	bucketLists slab[*dto.Bucket]
}

// Subject is a container together with its namespace, pod and container labels.
type Subject struct {
	*sampler.Container
	workload    owner.Workload // the labels workload and workload_kind
	names       [3]*dto.LabelPair
	sortedNames [3]*dto.LabelPair // the same labels, sorted by name; shared by the series that have no other labels
	labelErr    error             // why the container can't have any series
	omitZeros   bool              // the container has ended, and the client has scraped before
}

// omitsAfterEnd reports whether to leave out a series because its container has ended. c is nil for a metric
// about the node.
func (c *Subject) omitsAfterEnd(f *Family, isZero bool) bool {
	if c == nil {
		return false
	}

	// A gauge would be stale. The results of a batch job stay, because they may be known only when it ends.
	isBatchRun := c.Needed != nil && c.Needed.Batch
	describesPresent := f.kind == gauge || (f.kind == resultGauge && !isBatchRun)
	if describesPresent && !c.Group.Gone.IsZero() {
		return true
	}

	// Counters stay, so that their final values are scraped. A zero adds nothing to any rate.
	return c.omitZeros && isZero
}

type labelKey struct{ name, value string }

// newExposition starts the response to one scrape, and prepares the labels of each container. See Set.Since
// for lastScrape and machine.
func newExposition(snap *sampler.Snapshot, lastScrape time.Time, machine string, familyCount int, classic bool) *Exposition {
	e := &Exposition{
		Snapshot:      snap,
		Containers:    make([]*Subject, 0, len(snap.Containers)),
		families:      make([]*dto.MetricFamily, familyCount),
		labels:        make(map[labelKey]*dto.LabelPair, len(snap.Containers)),
		exporterStart: timestamppb.New(snap.Since),
		classicOnly:   classic,
	}

	names := containerLabels()
	for i := range snap.Containers {
		c := &snap.Containers[i]
		ended := !c.Group.Gone.IsZero()
		isHarmed := c.Verdict != nil && len(c.Verdict.Harms) > 0
		if ended && !isHarmed && c.Group.Gone.Add(finalCountersDelay).Before(lastScrape) {
			continue // the client already has the final counters
		}

		subject := e.subjects.takeOne()
		subject.omitZeros = ended && !lastScrape.IsZero()
		subject.Container = c
		e.Containers = append(e.Containers, subject)

		namespace := c.Namespace
		subject.workload = ptr.Deref(c.Workload, owner.Workload{})
		if isService := machine != "" && strings.HasPrefix(c.Container, "/"); isService {
			namespace = machine
			subject.workload = owner.Workload{Name: c.Container, Kind: owner.ServiceKind}
		}

		for j, value := range [...]string{namespace, c.Pod, c.Container} {
			subject.names[j], subject.labelErr = e.internLabel(&names[j], value)
			if subject.labelErr != nil {
				break
			}
		}
	}

	return e
}

// internLabel returns the label pair for a name and a value. Equal pairs are shared.
func (e *Exposition) internLabel(name *string, value string) (*dto.LabelPair, error) {
	key := labelKey{*name, value}
	if known := e.labels[key]; known != nil {
		return known, nil
	}
	if !utf8.ValidString(value) {
		return nil, fmt.Errorf("label %s: %q is not UTF-8", *name, value)
	}

	pair := e.labelPairs.takeOne()
	pair.Name = name
	pair.Value = e.texts.store(value)
	e.labels[key] = pair
	return pair, nil
}

// addFor adds one series for a container.
func (e *Exposition) addFor(c *Subject, f *Family, value float64, labels ...string) {
	if c.omitsAfterEnd(f, value == 0) || f.omittedByProfile(c, value, labels) {
		return
	}

	m := e.addSeries(c, f, labels)
	if m == nil {
		return
	}

	stored := e.floats.store(value)
	switch f.kind {
	case counter:
		m.Counter = e.counters.takeOne()
		m.Counter.Value = stored
	case untyped:
		m.Untyped = e.untyped.takeOne()
		m.Untyped.Value = stored
	default:
		m.Gauge = e.gauges.takeOne()
		m.Gauge.Value = stored
	}
}

// addForWorkload adds a series of a family from perWorkload. The container must have Settings.
func (e *Exposition) addForWorkload(c *Subject, f *Family, value float64, labels ...string) {
	e.addFor(c, f, value, append([]string{c.workload.Name, c.workload.Kind, c.Settings.Team}, labels...)...)
}

// addForNode adds a series without container labels.
func (e *Exposition) addForNode(f *Family, value float64, labels ...string) {
	e.addFor(nil, f, value, labels...)
}

// addSeries adds a new series without a value. It returns nil, and records an error, if the labels
// are invalid.
func (e *Exposition) addSeries(c *Subject, f *Family, labels []string) *dto.Metric {
	pairs, err := e.sortedLabels(c, f, labels)
	if err != nil {
		e.errs = append(e.errs, fmt.Errorf("%s: %w", f.name, err))
		return nil
	}

	family := e.families[f.index]
	if family == nil {
		family = &dto.MetricFamily{Name: &f.name, Help: &f.help, Type: f.messageType}
		e.families[f.index] = family
		if c != nil {
			family.Metric = make([]*dto.Metric, 0, len(e.Containers))
		}
	}

	m := e.metrics.takeOne()
	m.Label = pairs
	family.Metric = append(family.Metric, m)
	return m
}

// sortedLabels returns the label pairs of a series, sorted by name. f.labels begins with namespace, pod and
// container, which c supplies; c is nil for a metric about the node. values supplies the remaining labels.
func (e *Exposition) sortedLabels(c *Subject, f *Family, values []string) ([]*dto.LabelPair, error) {
	var containerPairs []*dto.LabelPair
	if c != nil {
		if c.labelErr != nil {
			return nil, c.labelErr
		}
		containerPairs = c.names[:]
	}
	if got := len(containerPairs) + len(values); got != len(f.labels) {
		return nil, fmt.Errorf("want %d labels, got %d", len(f.labels), got)
	}

	var pairs []*dto.LabelPair
	if c != nil && len(values) == 0 {
		pairs = c.sortedNames[:] // all such series of c have the same labels, so they share one array
	} else {
		pairs = e.labelLists.take(len(f.labels))
	}

	for sortedIndex, declaredIndex := range f.sortedLabelIndices {
		if declaredIndex < len(containerPairs) {
			pairs[sortedIndex] = containerPairs[declaredIndex]
			continue
		}

		pair, err := e.internLabel(&f.labels[declaredIndex], values[declaredIndex-len(containerPairs)])
		if err != nil {
			return nil, err
		}
		pairs[sortedIndex] = pair
	}

	// With honor_labels, even an empty label would replace the team of the scrape target.
	if slices.Contains(f.labels, owner.TeamLabel) {
		pairs = slices.DeleteFunc(pairs, func(p *dto.LabelPair) bool { return p.GetName() == owner.TeamLabel && p.GetValue() == "" })
	}

	return pairs, nil
}

// addDurations adds a histogram of durations in seconds. If c is nil, the histogram has no container
// labels.
func (e *Exposition) addDurations(c *Subject, f *Family, h *bpf.Histogram, labels ...string) {
	e.addHistogram(c, f, distribution{
		sum:               h.Sum.Seconds(),
		minExponent:       bpf.HistogramMinExp,
		counts:            h.Buckets[:],
		fallbackBounds:    bounds{from: -10, to: -1, step: 3}, // 1, 8, 63 and 500 ms
		classicOnlyBounds: bounds{from: -16, to: 4, step: 2},  // 15 µs to 16 s
	}, labels...)
}

// distribution is a histogram whose bounds are powers of two. If schema is above 0, the exponents
// are fractions. counts[i] is the number of values in bucket i, whose upper bound is
// 2^(minExponent+i/2^schema). The counts are not cumulative.
type distribution struct {
	sum         float64
	minExponent int
	schema      int32
	counts      []uint64
	// These fields are two sets of bounds for classic buckets. The small set is sent
	// together with the native buckets, for a Prometheus with default settings. A Prometheus that
	// scrapes native histograms ignores that set. If --histogram.classic is set, the large set
	// replaces the native buckets.
	fallbackBounds, classicOnlyBounds bounds
}

// bounds describes a range of bucket bounds by their base-2 exponents. If step is 0, the range is
// empty.
type bounds struct{ from, to, step int }

// addHistogram adds one histogram series. It has native buckets and a few classic buckets, or only classic
// buckets if --histogram.classic is set.
func (e *Exposition) addHistogram(c *Subject, f *Family, d distribution, labels ...string) {
	isEmpty := slices.Max(d.counts) == 0
	if c.omitsAfterEnd(f, isEmpty) || f.omittedByProfile(c, 0, labels) {
		return
	}

	m := e.addSeries(c, f, labels)
	if m == nil {
		return
	}

	if !e.classicOnly {
		m.Histogram = e.toNativeHistogram(&d)
		e.addClassicBuckets(m.Histogram, &d, d.fallbackBounds)
		return
	}

	var count uint64
	for _, n := range d.counts {
		count += n
	}
	m.Histogram = &dto.Histogram{SampleSum: e.floats.store(d.sum), SampleCount: e.counts.store(count)}
	e.addClassicBuckets(m.Histogram, &d, d.classicOnlyBounds)
}

// nativeHistogram holds a dto.Histogram together with the values that its fields point to, so that
// they need only one allocation.
type nativeHistogram struct {
	dto.Histogram
	span               dto.BucketSpan
	spans              [1]*dto.BucketSpan
	sum                float64
	count, zeroCount   uint64
	zeroThreshold      float64
	schema, spanOffset int32
	spanLength         uint32
}

// toNativeHistogram converts d to a native histogram. The lowest bucket of d becomes the zero bucket.
func (e *Exposition) toNativeHistogram(d *distribution) *dto.Histogram {
	h := e.histograms.takeOne()
	h.sum = d.sum
	h.count = d.counts[0]
	h.zeroCount = d.counts[0]
	h.zeroThreshold = math.Ldexp(1, d.minExponent)
	h.schema = d.schema

	// One span covers the buckets from the first to the last that is not empty.
	bucketsPerDoubling := 1 << d.schema
	spanOffset := d.minExponent*bucketsPerDoubling + 1 // the native index of d.counts[1]
	counts := d.counts[1:]
	for len(counts) > 0 && counts[0] == 0 {
		spanOffset++
		counts = counts[1:]
	}
	for len(counts) > 0 && counts[len(counts)-1] == 0 {
		counts = counts[:len(counts)-1]
	}
	if len(counts) > 0 {
		h.spanOffset = int32(spanOffset)
		h.spanLength = uint32(len(counts))
		h.PositiveDelta = e.deltas.take(len(counts))
	}

	// Each count is encoded as the difference from the previous count.
	var previous uint64
	for i, n := range counts {
		h.PositiveDelta[i] = int64(n - previous)
		previous = n
		h.count += n
	}

	h.CreatedTimestamp = e.exporterStart
	return h.message()
}

// message returns the protobuf message. Its fields point into h, which saves an allocation per field.
func (h *nativeHistogram) message() *dto.Histogram {
	h.SampleSum = &h.sum
	h.SampleCount = &h.count
	h.ZeroCount = &h.zeroCount
	h.ZeroThreshold = &h.zeroThreshold
	h.Schema = &h.schema
	h.span.Offset = &h.spanOffset
	h.span.Length = &h.spanLength
	h.spans[0] = &h.span
	h.PositiveSpan = h.spans[:]

	return &h.Histogram
}

// addClassicBuckets adds cumulative "le" buckets whose upper bounds are powers of two. For example, the
// exponents from -2 to 2 in steps of 2 give the bounds 0.25, 1 and 4. A step of 0 adds no buckets.
func (e *Exposition) addClassicBuckets(h *dto.Histogram, d *distribution, exponents bounds) {
	if exponents.step == 0 {
		return
	}

	h.Bucket = e.bucketLists.take((exponents.to-exponents.from)/exponents.step + 1)
	cumulative := uint64(0)
	next := 0
	for k := range h.Bucket {
		exponent := exponents.from + k*exponents.step
		lastIncluded := min(d.bucketEndingAt(exponent), len(d.counts)-1)
		for ; next <= lastIncluded; next++ {
			cumulative += d.counts[next]
		}

		b := e.buckets.takeOne()
		b.UpperBound = e.floats.store(math.Ldexp(1, exponent))
		b.CumulativeCount = e.counts.store(cumulative)
		h.Bucket[k] = b
	}
}

// bucketEndingAt returns the index of the bucket whose upper bound is 2^exponent. Bucket 0 ends at
// 2^d.minExponent.
func (d *distribution) bucketEndingAt(exponent int) int {
	bucketsPerDoubling := 1 << d.schema
	return (exponent - d.minExponent) * bucketsPerDoubling
}

// flush yields each metric family that has series, and releases its memory. It returns false if yield stopped
// the iteration.
func (e *Exposition) flush(yield func(*dto.MetricFamily) bool) bool {
	for i, f := range e.families {
		e.families[i] = nil
		if f != nil && !yield(f) {
			return false
		}
	}
	return true
}

// slab hands out slices of larger allocations. Each allocation is twice as large as the previous
// allocation, up to largestSlab.
type slab[T any] struct {
	free      []T
	blockSize int
}

const (
	smallestSlab = 16
	largestSlab  = 256
)

// take returns n zero values. It cuts them from a larger block, so that a scrape needs few allocations.
func (s *slab[T]) take(n int) []T {
	if len(s.free) < n {
		doubled := min(2*s.blockSize, largestSlab)
		s.blockSize = max(n, smallestSlab, doubled)
		s.free = make([]T, s.blockSize)
	}
	taken := s.free[:n:n]
	s.free = s.free[n:]
	return taken
}

func (s *slab[T]) takeOne() *T { return &s.take(1)[0] }

// store returns a pointer to a copy of value.
func (s *slab[T]) store(value T) *T {
	p := s.takeOne()
	*p = value
	return p
}
