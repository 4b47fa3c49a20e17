package replicas_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/storage"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/promtest"
	"github.com/kernel-gossip/kernel-gossip/event"
)

// monitoring writes the model's series straight into Prometheus, because the collectors are too slow for days of data.
type monitoring struct {
	*promtest.Prometheus
	t      *testing.T
	series map[seriesKey]*series
}

type seriesKey struct {
	probe               *probe
	metric, than, spent string
}

type series struct {
	labels labels.Labels
	ref    storage.SeriesRef
	value  float64
}

func newMonitoring(t *testing.T) *monitoring {
	return &monitoring{Prometheus: promtest.New(t), t: t, series: map[seriesKey]*series{}}
}

func (m *monitoring) findSeries(key seriesKey) *series {
	if s := m.series[key]; s != nil {
		return s
	}

	p := key.probe
	pairs := []string{
		"__name__", "kernel_gossip_" + key.metric, "than", key.than, "spent", key.spent,
		"namespace", p.Namespace, "pod", p.PodName, "container", p.ContainerName, "instance", p.PodName,
	}
	switch key.metric {
	case "container_info":
		pairs = append(pairs, "workload", p.Namespace, "workload_kind", "Deployment")
	case "requests_harmful_delay_seconds":
		pairs = append(pairs, "workload", p.Namespace, "workload_kind", "Deployment", "evidence", "requests_delayed")
	}
	m.series[key] = &series{labels: labels.FromStrings(pairs...).WithoutEmpty()}

	return m.series[key]
}

// expose updates a pod's series with its last minute.
func (m *monitoring) expose(p *probe) {
	metric := func(name string) *series { return m.findSeries(seriesKey{probe: p, metric: name}) }
	step := p.lastSteps(1)[0]

	metric("container_info").value = 1
	metric("cpu_limit_cores").value = *p.CPULimit
	metric("cpu_recommended_limit_cores").value = p.needed.Recommended
	metric("requests_health_checks_per_second").value = 0.1
	metric("cpu_usage_seconds_total").value += *step.CPUSeconds
	metric("cpu_periods_total").value += float64(*step.Periods)
	metric("cpu_throttled_periods_total").value += float64(*step.ThrottledPeriods)
	metric("cpu_throttled_seconds_total").value += *step.ThrottledSeconds
	if p.tracedShare < 1 {
		metric("requests_gap_seconds_total").value += step.Seconds - step.Requests.TracedSeconds
	}

	c := p.sample()
	metric("requests_harmful_delay_seconds").value = c.HarmfulDelay().Seconds
	m.findSeries(seriesKey{p, "requests_slowest_seconds", "", "all"}).value = *c.Latency.Requests.SlowestSeconds
	m.findSeries(seriesKey{p, "requests_slowest_seconds", "", "throttled"}).value = *c.Latency.Requests.SlowestThrottledSeconds

	isStep := seriesKey{probe: p, metric: "cpu_recommended_limit_is_step"}
	switch {
	case p.needed.Step:
		m.findSeries(isStep).value = 1
	case m.series[isStep] != nil:
		m.series[isStep].value = math.Float64frombits(value.StaleNaN)
	}

	// Two thresholds are enough to tell the delayed requests from the others.
	for than, seconds := range map[string]float64{"0": 0, "0.0625": 0.0625} {
		for _, group := range step.Requests.Measured {
			if group.Seconds <= seconds*float64(group.Count) {
				group = event.RequestGroup{}
			}
			m.findSeries(seriesKey{p, "requests_slower_total", than, ""}).value += float64(group.Count)
			m.findSeries(seriesKey{p, "requests_slower_seconds_total", than, "all"}).value += group.Seconds
			m.findSeries(seriesKey{p, "requests_slower_seconds_total", than, "throttled"}).value += group.ThrottledSeconds
		}
	}
}

func (m *monitoring) scrape(probes map[*pod]*probe, now time.Time) {
	running := map[*probe]bool{}
	for _, p := range probes {
		running[p] = true
		m.expose(p)
	}

	appender := m.Storage.AppenderV2(m.t.Context())
	for key, s := range m.series {
		if !running[key.probe] {
			s.value = math.Float64frombits(value.StaleNaN)
			delete(m.series, key)
		}

		var err error
		s.ref, err = appender.Append(s.ref, s.labels, 0, now.UnixMilli(), s.value, nil, nil, storage.AOptions{})
		if err != nil {
			m.t.Fatal(err)
		}
	}
	require.NoError(m.t, appender.Commit())
}

func (m *monitoring) warnsAbout(s *service, now time.Time) bool {
	return len(m.Query(fmt.Sprintf(`ALERTS{alertname="KernelGossipCPULimitHarmful",workload=%q}`, s.name), now)) > 0
}
