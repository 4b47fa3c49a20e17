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
			r.addMetric(name, m, now)
		}
	}

	return r, nil
}

// addMetric adds one line of the response to the sample of its cgroup.
func (r *reading) addMetric(name string, m *dto.Metric, now time.Time) {
	// All metrics are untyped, because surveyedLines drops the TYPE comments.
	value := m.GetUntyped().GetValue()
	if !isCount(value) {
		return
	}
	if name == cpusMetric {
		r.cpus = int(value)
		return
	}

	key, ok := seriesOf(func(name string) string { return labelValue(m, name) })
	if !ok {
		return
	}

	if r.samples[key] == nil {
		r.samples[key] = &sample{series: key, at: now}
	}
	r.samples[key].setMetric(name, value, m)
}

// surveyedLines returns only the lines of the few metrics that a survey needs, because the response
// has megabytes of other metrics.
func surveyedLines(page io.Reader) (*bytes.Buffer, error) {
	var kept bytes.Buffer
	lines := bufio.NewScanner(page)
	const maxLineBytes = 1 << 20
	lines.Buffer(make([]byte, 64<<10), maxLineBytes)

	for lines.Scan() {
		line := lines.Bytes()
		nameLength := max(0, bytes.IndexAny(line, "{ "))
		switch string(line[:nameLength]) {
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

func labelValue(m *dto.Metric, name string) string {
	for _, pair := range m.GetLabel() {
		if pair.GetName() == name {
			return pair.GetValue()
		}
	}
	return ""
}

func (s *sample) setMetric(metric string, value float64, m *dto.Metric) {
	switch metric {
	case periodMetric:
		s.period = time.Duration(value) * time.Microsecond
	case quotaMetric:
		s.quota = time.Duration(value) * time.Microsecond
	case startMetric:
		s.started = time.Unix(int64(value), 0)
	default: // one of the counters, because surveyedLines has dropped unknown metrics
		field := s.fieldOf(metric) // *field is nil until the counter has a value
		isPerCPU := strings.HasPrefix(labelValue(m, "cpu"), "cpu")
		if *field != nil && isPerCPU {
			value += **field // cAdvisor can report one series per CPU, such as cpu="cpu03"
		}
		*field = &value
		if m.TimestampMs != nil {
			s.at = time.UnixMilli(m.GetTimestampMs())
		}
	}
}

// snapshot holds the samples that one reading has about each cgroup of some pods.
type snapshot map[*Container][]*sample

// takeSnapshot returns the samples of all cgroups of the containers' pods. It keeps only the latest instance of
// each container, because cAdvisor briefly reports both instances after a restart. The sample that has counted
// the most comes first.
func (r *reading) takeSnapshot(containers []*Container) snapshot {
	known := newCatalog(r.samples)
	all := snapshot{}
	for _, measured := range containers {
		for _, c := range measured.pod.cgroups() {
			if samples := r.findSamples(known, c); samples != nil {
				all[c] = keepLatestInstance(samples)
			}
		}
	}

	return all
}

// findSamples returns the samples that can be about a container, including its other instances.
func (r *reading) findSamples(known catalog, c *Container) []*sample {
	byID, byLabels := known.findSeries(c)
	// A container gets a new ID when it restarts, but a pod keeps its UID. If that UID has series, other series
	// with the pod's labels are not needed.
	mayMatchByLabels := c.Name != WholePod || byID == nil

	var samples []*sample
	for _, key := range slices.Concat(byID, byLabels) {
		s := r.samples[key]
		matchesByLabels := mayMatchByLabels && c.matchesQuota(s)
		if c.matchesInstanceID(key) || matchesByLabels {
			samples = append(samples, s)
		}
	}

	return samples
}

// keepLatestInstance sorts the samples by how much they have counted, and drops the samples of older instances.
func keepLatestInstance(samples []*sample) []*sample {
	slices.SortFunc(samples, func(a, b *sample) int { return cmp.Or(b.compare(a.counters), cmp.Compare(a.id, b.id)) })

	latest := samples[0]
	for _, s := range samples {
		isNewerInstance := s.runtimeID != latest.runtimeID && s.started.After(latest.started)
		if isNewerInstance {
			latest = s
		}
	}

	return slices.DeleteFunc(samples, func(s *sample) bool { return s.runtimeID != latest.runtimeID })
}

// matchesQuota reports whether the sample's CPU quota is unknown or equals the container's limit. Matching
// labels are not enough, because another pod can have the same name.
func (c *Container) matchesQuota(s *sample) bool {
	const tolerance = 0.01 // in cores; the kubelet never sets a quota below 1 ms
	if s.quota == 0 || s.period == 0 {
		return true
	}

	sampledLimit := s.quota.Seconds() / s.period.Seconds()
	expectedLimit := cmp.Or(c.Limit, c.pod.limit())

	return math.Abs(sampledLimit-expectedLimit) <= tolerance
}

// bestSample returns the sample that has counted the most, or nil.
func (s snapshot) bestSample(c *Container) *sample {
	if len(s[c]) == 0 {
		return nil
	}
	return s[c][0]
}

// increaseSince returns the increase of the counters since an earlier sample. The second result is false if
// the two samples belong to different instances of the container, or if a counter was reset.
func (s *sample) increaseSince(earlier *sample) (increase counters, same bool) {
	same = s.instanceID() == earlier.instanceID()
	subtract := func(now, before *float64) *float64 {
		if now == nil || before == nil {
			return nil
		}
		same = same && *now >= *before // a counter that fell was reset
		return new(*now - *before)
	}

	increase = counters{
		periods:          subtract(s.periods, earlier.periods),
		throttled:        subtract(s.throttled, earlier.throttled),
		throttledSeconds: subtract(s.throttledSeconds, earlier.throttledSeconds),
		cpuSeconds:       subtract(s.cpuSeconds, earlier.cpuSeconds),
	}

	return increase, same
}
