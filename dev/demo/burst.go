package main

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kernel-gossip/kernel-gossip/dev/demo/sample"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
	"github.com/kernel-gossip/kernel-gossip/dev/testbed/throttled"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

// burst has the measurements after one burst of requests. The server is idle when they are read, so the
// client, the kernel and the exporter all describe the same requests.
type burst struct {
	EndedAt   time.Time
	Latencies []time.Duration   // from the client
	Stat      throttled.Stat    // from the kernel's cpu.stat
	Scrape    string            // the exporter's series about the server
	Events    []json.RawMessage // the exporter's events about the server; only in a recording

	metrics program.Metrics // parsed from Scrape
}

func (b *burst) parseScrape() (err error) {
	b.metrics, err = program.Parse([]byte(b.Scrape))
	return err
}

// value returns a metric's value. The argument labels alternates between names and values.
func (b burst) value(metric string, labels ...string) evidence.Number {
	series := b.metrics.Find("kernel_gossip_"+metric, labels...)
	if series == nil {
		return evidence.Number{}
	}
	return evidence.Measured(program.Value(series))
}

// usageShare returns the CPU usage that kubectl top would show, as a share of the limit.
func (b burst) usageShare() evidence.Number {
	return b.value("cpu_reported_cores").Over(b.value("cpu_limit_cores"))
}

// span is one or more consecutive bursts.
type span struct {
	previous burst // has the counters at the start
	bursts   []burst
}

func (s span) last() burst {
	if len(s.bursts) == 0 {
		return s.previous
	}
	return s.bursts[len(s.bursts)-1]
}

func (s span) increase(counter string, labels ...string) evidence.Number {
	atEnd, known := s.last().value(counter, labels...).Get()
	if !known {
		return evidence.Number{}
	}
	return evidence.Measured(atEnd - s.previous.value(counter, labels...).Or(0))
}

func (s span) throttledShare() evidence.Number {
	return s.increase("cpu_throttled_periods_total").Over(s.increase("cpu_periods_total"))
}

// slowestByClient returns the mean latency of the slowest 1% of requests, in seconds.
func (s span) slowestByClient() evidence.Number {
	var latencies []time.Duration
	for _, b := range s.bursts {
		latencies = append(latencies, b.Latencies...)
	}
	slices.Sort(latencies)

	count := int(math.Ceil(float64(len(latencies)) / 100))
	var sum time.Duration
	for _, latency := range latencies[len(latencies)-count:] {
		sum += latency
	}
	return evidence.Measured(sum.Seconds() / float64(count))
}

// slowestByExporter is like slowestByClient, but uses the exporter's counters and the product's arithmetic.
func (s span) slowestByExporter() evidence.Number {
	var tally delay.Tally
	previous := s.previous
	for _, b := range s.bursts {
		tally.Add(span{previous: previous, bursts: []burst{b}}.requests())
		previous = b
	}

	summary := tally.Requests()
	if summary == nil {
		return evidence.Number{}
	}
	return evidence.Optional(summary.SlowestSeconds)
}

// requests returns the increase of the request counters, or nil if the exporter withheld them at either end.
func (s span) requests() *event.RecordedRequests {
	const withheld = "requests_withheld"
	if s.previous.value(withheld).Or(0) > 0 || s.last().value(withheld).Or(0) > 0 {
		return nil
	}

	requests := event.RecordedRequests{
		TracedSeconds: float64(len(s.bursts)) * sample.BurstInterval.Seconds(),
		Skipped:       uint64(s.increase("requests_skipped_total").Or(0)),
	}

	// The counters of a threshold include the requests of all higher thresholds.
	var slower event.RequestGroup
	for _, than := range slices.Backward(s.last().thresholds()) {
		total := event.RequestGroup{
			Count:   uint64(s.increase("requests_slower_total", "than", than).Or(0)),
			Seconds: s.increase("requests_slower_seconds_total", "than", than, "spent", "all").Or(0),
		}
		requests.Measured = append(requests.Measured, event.RequestGroup{Count: total.Count - slower.Count, Seconds: total.Seconds - slower.Seconds})
		slower = total
	}

	return &requests
}

// thresholds returns the values of the request counters' label "than", in ascending order.
func (b burst) thresholds() (values []string) {
	for _, series := range b.metrics["kernel_gossip_requests_slower_total"].GetMetric() {
		values = append(values, program.Labels(series)["than"])
	}

	seconds := func(value string) float64 {
		parsed, _ := strconv.ParseFloat(value, 64) // The exporter writes only numbers.
		return parsed
	}
	slices.SortFunc(values, func(x, y string) int { return cmp.Compare(seconds(x), seconds(y)) })
	return values
}
