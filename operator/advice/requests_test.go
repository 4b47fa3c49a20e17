package advice

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/event"
)

func TestLowerBoundIsReportedIfRequestsAreNotMeasured(t *testing.T) {
	const bound = "The CPU limit delays the slowest 1% of incoming work by at least 26 ms"
	for name, c := range map[string]struct {
		cpu        event.CPU
		want, omit []string
	}{
		"no server":     {event.CPU{ThrottleDelayLowerBoundSeconds: new(0.0264)}, nil, []string{bound}},
		"a server":      {event.CPU{ThrottleDelayLowerBoundSeconds: new(0.0264), Requests: &event.Requests{PerSecond: 5}}, []string{bound}, []string{"not measured"}},
		"gRPC":          {event.CPU{ThrottleDelayLowerBoundSeconds: new(0.026), RequestsWithheld: event.RequestsMultiplexed}, []string{bound, "gRPC"}, nil},
		"long polls":    {event.CPU{RequestsWithheld: event.RequestsHeld}, []string{"long polls"}, []string{"at least 0"}},
		"a bound of 0":  {event.CPU{ThrottleDelayLowerBoundSeconds: new(0.0)}, nil, []string{"incoming work", "delayed no"}},
		"HTTP/1.1 only": {event.CPU{ThrottleDelayLowerBoundSeconds: new(0.026), ThrottledRequestsPercent: new(9.0), ThrottledRequestSeconds: new(0.05)}, nil, []string{bound}},
	} {
		c.cpu.ThrottlePercentage, c.cpu.CPULimit = 90, new(1.0)
		insights := strings.Join(adviceOn(cpu(c.cpu)).Insights, "\n")
		for _, text := range c.want {
			assert.Contains(t, insights, text, name)
		}
		for _, text := range c.omit {
			assert.NotContains(t, insights, text, name)
		}
	}
}

func TestDelayedRequestsOutweighALowThrottledTime(t *testing.T) {
	for percent, want := range map[float64]Severity{10: Warning, 90: Critical} {
		rarelyUsed := event.CPU{
			ThrottlePercentage: percent,
			CPULimit:           new(0.5),
			ActualCPUUsage:     new(0.01),
			PeriodSeconds:      600,
			ThrottleNs:         new(uint64(time.Second)),
		}
		assert.Equal(t, Info, adviceOn(cpu(rarelyUsed)).Severity, percent)

		rarelyUsed.Requests = &event.Requests{WindowSeconds: 600, PerSecond: 1}
		rarelyUsed.ThrottleDelayLowerBoundSeconds = new(0.15)
		assert.Equal(t, want, adviceOn(cpu(rarelyUsed)).Severity, percent)
	}
}
