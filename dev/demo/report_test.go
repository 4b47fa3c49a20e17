package main

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/dev/testbed/program"
)

func TestResultWithoutEBPFHasOnlyTheClientsLatency(t *testing.T) {
	metrics, err := program.Parse([]byte("kernel_gossip_cpu_periods_total 40\nkernel_gossip_cpu_throttled_periods_total 36\n"))
	require.NoError(t, err)
	before := span{bursts: []burst{{Latencies: []time.Duration{2 * time.Second, time.Second}, metrics: metrics}}}
	after := span{previous: before.last(), bursts: []burst{{Latencies: []time.Duration{45 * time.Millisecond}}}}

	var printed strings.Builder
	out := screen{w: &printed}
	out.result(before, after)

	assert.Regexp(t, `Throttled periods +90% +-\n`, printed.String())
	assert.Regexp(t, `from the client +2,000 ms +45 ms\n`, printed.String())
	assert.Regexp(t, `from kernel-gossip +- +-\n`, printed.String())
	assert.Contains(t, printed.String(), "could not measure the requests")
}

func TestRequestsFromBeforeWithheldMetricsAreNotCountedAgain(t *testing.T) {
	scraped := func(text string) burst {
		b := burst{Scrape: text + "\n"}
		require.NoError(t, b.parseScrape())
		return b
	}
	counted := func(requests, seconds string) burst {
		return scraped(`kernel_gossip_requests_slower_total{than="0"} ` + requests + "\n" +
			`kernel_gossip_requests_slower_seconds_total{than="0",spent="all"} ` + seconds)
	}

	s := span{previous: scraped(`kernel_gossip_requests_withheld{reason="held"} 1`), bursts: []burst{counted("100", "200")}}
	assert.Equal(t, unknown, formatLatency(s.slowestByExporter()))

	s.bursts = append(s.bursts, counted("120", "201"))
	assert.Equal(t, "50 ms", formatLatency(s.slowestByExporter()))
}
