package survey

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// maxPageBytes limits the total size of the lines that are kept from one kubelet's response. The
// lines for 250 pods take about 3 MiB.
const maxPageBytes = 32 << 20

// reading is one parsed response of a kubelet's /metrics/cadvisor.
type reading struct {
	samples map[series]*sample
	cpus    int
}

// sample holds the values of one cgroup.
type sample struct {
	counters
	series
	// The field "at" is when cAdvisor read the counters. That is up to 20 seconds before the
	// kubelet serves them.
	at, started   time.Time
	period, quota time.Duration
}

// parseReading parses metrics in Prometheus's text format. Samples without a timestamp get the
// given time.
func parseReading(page io.Reader, now time.Time) (*reading, error) {
	lines, err := surveyedLines(page)
	if err != nil {
		return nil, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(lines)
	if err != nil {
		return nil, fmt.Errorf("parsing the kubelet's metrics: %w", err)
	}
	r := &reading{samples: map[series]*sample{}}
	for name, family := range families {
		for _, m := range family.GetMetric() {
			value := m.GetUntyped().GetValue()
			if !isCount(value) {
				continue
			}
			if name == cpusMetric {
				r.cpus = int(value)
				continue
			}
			key, ok := seriesOf(func(name string) string { return label(m, name) })
			if !ok {
				continue
			}
			if r.samples[key] == nil {
				r.samples[key] = &sample{series: key, at: now}
			}
			r.samples[key].set(name, value, m)
		}
	}
	return r, nil
}

// surveyedLines returns only the lines of the few metrics that a survey needs, because the response
// has megabytes of other metrics.
func surveyedLines(page io.Reader) (*bytes.Buffer, error) {
	var kept bytes.Buffer
	lines := bufio.NewScanner(page)
	lines.Buffer(make([]byte, 64<<10), 1<<20)
	for lines.Scan() {
		line := lines.Bytes()
		switch string(line[:max(0, bytes.IndexAny(line, "{ "))]) {
		case PeriodsMetric, throttledMetric, throttledSecondsMetric, usageMetric, periodMetric, quotaMetric, startMetric, cpusMetric:
			kept.Write(line)
			kept.WriteByte('\n')
		}
		if kept.Len() > maxPageBytes {
			return nil, fmt.Errorf("the kubelet's CPU metrics exceed %d MiB", maxPageBytes>>20)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("reading the kubelet's metrics: %w", err)
	}
	return &kept, nil
}

func label(m *dto.Metric, name string) string {
	for _, pair := range m.GetLabel() {
		if pair.GetName() == name {
			return pair.GetValue()
		}
	}
	return ""
}

func (s *sample) set(metric string, value float64, m *dto.Metric) {
	switch metric {
	case periodMetric:
		s.period = time.Duration(value) * time.Microsecond
	case quotaMetric:
		s.quota = time.Duration(value) * time.Microsecond
	case startMetric:
		s.started = time.Unix(int64(value), 0)
	default:
		field := s.field(metric)
		if *field != nil && strings.HasPrefix(label(m, "cpu"), "cpu") {
			value += **field // cAdvisor can report one series per CPU
		}
		*field = &value
		if m.TimestampMs != nil {
			s.at = time.UnixMilli(m.GetTimestampMs())
		}
	}
}

// snapshot holds the samples that one reading has about each cgroup of some pods.
type snapshot map[*Container][]*sample

// snapshot keeps only the latest instance of each container. After a restart, cAdvisor briefly
// reports both instances. The sample that has counted the most comes first.
func (r *reading) snapshot(containers []*Container) snapshot {
	known, all := newCatalog(r.samples), snapshot{}
	for _, measured := range containers {
		for _, c := range measured.pod.cgroups() {
			byID, byLabels := known.find(c)
			var samples []*sample
			for _, key := range slices.Concat(byID, byLabels) {
				if s := r.samples[key]; c.isCurrent(key) || c.mayBe(s) && (c.Name != WholePod || byID == nil) {
					samples = append(samples, s)
				}
			}
			if samples == nil {
				continue
			}
			slices.SortFunc(samples, func(a, b *sample) int { return cmp.Or(b.compare(a.counters), cmp.Compare(a.id, b.id)) })
			latest := samples[0]
			for _, s := range samples {
				if s.runtimeID != latest.runtimeID && s.started.After(latest.started) {
					latest = s
				}
			}
			all[c] = slices.DeleteFunc(samples, func(s *sample) bool { return s.runtimeID != latest.runtimeID })
		}
	}
	return all
}

// mayBe reports whether a sample with the container's labels can be about its current limit. It
// could also be about another pod with the same name.
func (c *Container) mayBe(s *sample) bool {
	const tolerance = 0.01 // in cores; the kubelet never sets a quota below 1 ms
	return s.quota == 0 || s.period == 0 || math.Abs(s.quota.Seconds()/s.period.Seconds()-cmp.Or(c.Limit, c.pod.limit())) <= tolerance
}

// best returns the sample that has counted the most, or nil.
func (s snapshot) best(c *Container) *sample {
	if len(s[c]) == 0 {
		return nil
	}
	return s[c][0]
}

// since returns the increase of the counters since an earlier sample. The second result is false if
// the two samples belong to different instances of the container.
func (s *sample) since(earlier *sample) (increase counters, same bool) {
	same = s.instance() == earlier.instance()
	subtract := func(now, before *float64) *float64 {
		if now == nil || before == nil {
			return nil
		}
		same = same && *now >= *before
		return new(*now - *before)
	}
	increase = counters{
		subtract(s.periods, earlier.periods), subtract(s.throttled, earlier.throttled),
		subtract(s.throttledSeconds, earlier.throttledSeconds), subtract(s.cpuSeconds, earlier.cpuSeconds),
	}
	return increase, same
}
