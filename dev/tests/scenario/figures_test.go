package scenario

import (
	"encoding/json"
	"math"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

// throttledTime is a counter that includes the time during which the pod's quota throttled the
// container. cAdvisor does not count that time.
const throttledTime = "kernel_gossip_cpu_throttled_seconds_total"

// counters pairs the name of each exporter counter with the name of the same counter in cAdvisor.
var counters = [][2]string{
	{"kernel_gossip_cpu_periods_total", "container_cpu_cfs_periods_total"},
	{"kernel_gossip_cpu_throttled_periods_total", "container_cpu_cfs_throttled_periods_total"},
	{throttledTime, "container_cpu_cfs_throttled_seconds_total"},
	{"kernel_gossip_cpu_usage_seconds_total", "container_cpu_usage_seconds_total"},
}

// point is a value and its timestamp. A sampler records the time before it reads the value, so the
// read may happen after the timestamp. The field late is the largest possible delay.
type point struct {
	at    time.Time
	value float64
	late  time.Duration
}

// by returns the latest time at which the value can have been read.
func (p point) by() time.Time { return p.at.Add(p.late) }

// series holds the points of a container's metrics, keyed by metric name and sorted by time.
type series map[string][]point

func (s series) add(name string, p point) {
	if n := len(s[name]); n == 0 || p.at.After(s[name][n-1].at) {
		s[name] = append(s[name], p)
	}
}

// take adds the values and timestamps of one scrape of the exporter.
func (s series) take(from *scrape, k labels) {
	took := time.Duration(from.single("kernel_gossip_exporter_sample_duration_seconds") * float64(time.Second))
	for _, c := range counters {
		if v, ok := from.value(c[0], k); ok {
			s.add(c[0], point{from.at, v, took})
		}
	}
	cores, ok := from.value("kernel_gossip_cpu_reported_cores", k, "source", "kubelet")
	age, dated := from.value("kernel_gossip_cpu_reported_age_seconds", k, "source", "kubelet")
	if ok && dated {
		// Scrapes between two samples return the same value. Rounding gives them the same
		// timestamp, so that series.add drops the duplicates.
		at := from.at.Add(-time.Duration(age * float64(time.Second))).Round(10 * time.Millisecond)
		s.add("reported", point{at: at, value: cores})
	}
}

// podMetrics is the response that `kubectl top` reads.
type podMetrics struct {
	Timestamp  time.Time
	Window     metav1.Duration
	Containers []struct{ Usage corev1.ResourceList }
}

func (m podMetrics) cores() float64 { return m.Containers[0].Usage.Cpu().AsApproximateFloat64() }

// podMetrics requests the metrics of a pod with one container from metrics.k8s.io.
func (e *env) podMetrics(t T, podName string) podMetrics {
	var m podMetrics
	body, err := e.Set.CoreV1().RESTClient().Get().AbsPath("/apis/metrics.k8s.io/v1beta1/namespaces", e.Namespace, "pods", podName).DoRaw(ctx)
	require.NoError(t, err, "querying metrics.k8s.io for "+podName)
	require.NoError(t, json.Unmarshal(body, &m), "decoding the metrics.k8s.io response for "+podName)
	require.Len(t, m.Containers, 1, "metrics.k8s.io has %d containers of %s, not one", len(m.Containers), podName)
	return m
}

// testFigures compares the exporter's counters with cAdvisor's counters, and the exporter's
// reported usage with `kubectl top`. Each comparison uses the same containers and times.
func testFigures(t *testing.T, e *env) {
	bursty, steady := pod("bursty", load("app", "150m")), pod("steady", load("app", "100m", "-calm"))
	keys := []labels{{e.Namespace, bursty.Name, "app"}, {e.Namespace, steady.Name, "app"}}
	e.start(t, bursty, steady)
	ours, theirs, reports := map[labels]series{}, map[labels]series{}, map[labels]map[int64]podMetrics{}
	for _, k := range keys {
		ours[k], theirs[k], reports[k] = series{}, series{}, map[int64]podMetrics{}
		e.counts(t, k.pod, k.container)
		e.until(t, 2*time.Minute, "metrics.k8s.io of "+k.pod, func(t T) { e.podMetrics(t, k.pod) })
	}
	type source struct {
		every time.Duration
		read  func(T)
	}
	exporter := source{900 * time.Millisecond, func(t T) {
		s := e.scrape(t)
		for _, k := range keys {
			ours[k].take(s, k)
		}
	}}
	kubelet := source{2 * time.Second, func(t T) {
		s := e.cadvisor(t)
		for _, k := range keys {
			for _, c := range counters {
				if m := newest(s, c[1], k); m != nil {
					theirs[k].add(c[0], point{at: time.UnixMilli(m.GetTimestampMs()), value: program.Value(m)})
				}
			}
			m := e.podMetrics(t, k.pod)
			reports[k][m.Timestamp.Unix()] = m
		}
	}}
	each(t, []source{exporter, kubelet}, func(t *testing.T, s source) {
		during(90*time.Second, s.every, func() { e.asked(t, "metrics", s.read) })
	})
	for _, k := range keys {
		points, equal := 0, 0
		for _, c := range counters {
			n, same := within(t, ours[k][c[0]], theirs[k][c[0]], c[0], k)
			points, equal = points+n, equal+same
		}
		note(t, "%s: all %d cAdvisor samples lie between the exporter's samples before and after them (periods, throttled periods and usage; for throttled seconds, only the upper bound applies); for %d of them, both bounds are equal", k.pod, points, equal)
		recompute(t, ours[k]["kernel_gossip_cpu_usage_seconds_total"], reports[k], k)
		sameReport(t, ours[k]["reported"], reports[k], k)
	}
}

// newest returns cAdvisor's most recent series for the container. An older series may still exist
// after a restart of the kubelet.
func newest(s program.Metrics, family string, key labels) *dto.Metric {
	var found *dto.Metric
	for _, m := range s[family].GetMetric() {
		have := program.Labels(m)
		if (labels{have["namespace"], have["pod"], have["container"]}) == key && (found == nil || m.GetTimestampMs() > found.GetTimestampMs()) {
			found = m
		}
	}
	return found
}

// within checks that each cAdvisor sample lies between the exporter's samples before and after it.
// It returns the number of compared samples, and the number of samples whose two bounds were equal.
func within(t T, ours, theirs []point, name string, key labels) (compared, equal int) {
	// cAdvisor records the time before it reads, and reading takes longer on a busy machine.
	const late = time.Second
	for _, p := range theirs {
		before, after, ok := around(ours, p.at, p.at.Add(late))
		if !ok {
			continue // The point is outside the time range of our samples.
		}
		compared++
		low, high := before.value, after.value
		const rounding = 1e-6 // Both values are parsed from decimal text.
		if name == throttledTime {
			low = 0
		}
		require.True(t, p.value >= low-rounding && p.value <= high+rounding, "%s of %s/%s at %s: cAdvisor has %g, our samples around it %g (%s before) and %g (%s after)",
			name, key.pod, key.container, p.at.Format(time.TimeOnly), p.value, low, p.at.Sub(before.at).Round(time.Millisecond), high, after.at.Sub(p.at).Round(time.Millisecond))
		if high-low < rounding {
			equal++
		}
	}
	require.GreaterOrEqual(t, compared, 2, "%s of %s/%s: %d of cAdvisor's %d points lie between two of our %d samples", name, key.pod, key.container, compared, len(theirs), len(ours))
	return compared, equal
}

// recompute checks the usage that metrics.k8s.io reports. It computes the usage again from the
// exporter's counter, over the same window.
func recompute(t *testing.T, usage []point, reports map[int64]podMetrics, key labels) {
	compared := 0
	worst := 0.0
	for _, m := range reports {
		window := m.Window.Duration
		// The API truncates both times to seconds.
		lowEnd, highEnd, ok := around(usage, m.Timestamp, m.Timestamp.Add(time.Second))
		lowBegin, highBegin, also := around(usage, m.Timestamp.Add(-window-time.Second), m.Timestamp.Add(-window+time.Second))
		if !ok || !also {
			continue
		}
		reported := m.cores()
		least := (lowEnd.value - highBegin.value) / (window + time.Second).Seconds()
		most := (highEnd.value - lowBegin.value) / window.Seconds()
		compared++
		require.True(t, reported >= least-0.001 && reported <= most+0.001,
			"kubectl top has %.4f cores for %s over the %s before %s; our counter grew by %.4f to %.4f",
			reported, key.pod, window, m.Timestamp.Format(time.TimeOnly), least, most)
		worst = math.Max(worst, most-least)
	}
	require.Positive(t, compared, "none of the %d values from metrics.k8s.io lies within our samples of %s", len(reports), key.pod)
	note(t, "%s: %d values from metrics.k8s.io match the exporter's counter over the same windows (the bounds are at most %.1f millicores apart)", key.pod, compared, 1000*worst)
}

// around returns the last point before the interval [from, to], and the first point after it. Their
// values are the bounds of a counter during the interval.
func around(points []point, from, to time.Time) (before, after point, ok bool) {
	for _, p := range points {
		if !p.by().After(from) {
			before, ok = p, true
		}
		if !p.at.Before(to) {
			return before, p, ok
		}
	}
	return before, after, false
}

// sameReport compares the exporter's reported usage with metrics.k8s.io whenever both windows end
// with the same kubelet sample. For a steady load, the two values must be equal. For a bursty load,
// they are equal only if the windows also begin with the same sample, so the test only counts the
// matches.
func sameReport(t *testing.T, ours []point, theirs map[int64]podMetrics, key labels) {
	compared, equal := 0, 0
	worst := 0.0
	for _, m := range theirs {
		for _, o := range ours {
			// The timestamps of metrics.k8s.io are truncated to seconds.
			if o.at.Before(m.Timestamp) || !o.at.Before(m.Timestamp.Add(time.Second)) {
				continue
			}
			compared++
			off := math.Abs(o.value - m.cores())
			worst = math.Max(worst, off)
			if off <= math.Max(0.001, 0.02*m.cores()) {
				equal++
			}
		}
	}
	require.True(t, key.pod != "steady" || compared > 0 && worst <= 0.005,
		"reported usage of the steady pod: %d of our %d values and the %d values from metrics.k8s.io end at the same time, and differ by up to %.4f cores", compared, len(ours), len(theirs), worst)
	note(t, "%s: the windows of the exporter's reported usage and of metrics.k8s.io end together %d times; %d values agree within 2%%, and the largest difference is %.1f millicores", key.pod, compared, equal, 1000*worst)
}
