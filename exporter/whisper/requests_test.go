package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

func TestAddDelay(t *testing.T) {
	bound := new(26 * time.Millisecond)
	calls := event.Requests{PerSecond: 30}
	for name, c := range map[string]struct {
		container sampler.Container
		want      event.CPU
	}{
		"a queue consumer": {sampler.Container{DelayLowerBound: bound}, event.CPU{}},
		"a gRPC server": {
			sampler.Container{Latency: &sampler.Latency{Requests: calls, LowerBoundSeconds: new(0.026)}, Requests: &bpf.Requests{Skipped: 2000}},
			event.CPU{Requests: &event.Requests{PerSecond: 30, BelowThreshold: true}, ThrottleDelayLowerBoundSeconds: new(0.026), RequestsWithheld: event.RequestsMultiplexed},
		},
		"a DNS server that polls itself": {
			sampler.Container{KeepsQueuing: true, QueueSeconds: new(0.7), Delayed: &sampler.Delayed{Requests: 72}}, event.CPU{QueueSeconds: new(0.7)},
		},
		"no probes":          {sampler.Container{HarmUnknown: true}, event.CPU{HarmUnknown: true}},
		"a syslog receiver":  {sampler.Container{DroppedDatagramsPerSecond: 150}, event.CPU{DroppedDatagramsPerSecond: 150}},
		"only health checks": {sampler.Container{ProbesPerSecond: 2, Delayed: &sampler.Delayed{Requests: 124}}, event.CPU{}},
		"rare requests": {
			sampler.Container{RareRequestDelaySeconds: new(1.1), RareDelayIsHarmless: true, ThrottlingExplained: true},
			event.CPU{RareRequestDelaySeconds: new(1.1), RareDelayIsHarmless: true, ThrottlingExplained: true},
		},
		"one burst": {
			sampler.Container{Latency: &sampler.Latency{Requests: calls, LowerBoundSeconds: new(0.09)}},
			event.CPU{Requests: &event.Requests{PerSecond: 30, BelowThreshold: true}, ThrottleDelayLowerBoundSeconds: new(0.09)},
		},
		"a sampled server": {
			sampler.Container{ProbesPerSecond: 2, Latency: &sampler.Latency{Requests: calls}, Delayed: &sampler.Delayed{Requests: 30}},
			event.CPU{Requests: &calls, ThrottledRequestsPercent: new(0.0)},
		},
		"requests besides health checks": {
			sampler.Container{ProbesPerSecond: 2, Delayed: &sampler.Delayed{Requests: 140}}, event.CPU{ThrottledRequestsPercent: new(0.0)},
		},
	} {
		var got event.CPU
		addDelay(&got, &c.container, time.Minute)
		assert.Equal(t, c.want, got, name)
	}
}

func TestHarmedServerIsReportedAtAnyShare(t *testing.T) {
	calm := seen(600, 12)
	harmed := func(throttledPeriods uint64, seconds float64) sampler.Container {
		c := seen(600, throttledPeriods)
		c.RequestsHarmed = true
		c.Latency = &sampler.Latency{Requests: event.Requests{SlowestSeconds: new(seconds + 0.02), SlowestThrottledSeconds: &seconds}}
		c.Verdict = &event.Verdict{OfLimit: &event.Impact{Type: "DelayedRequests", DelaySeconds: seconds}}
		return c
	}

	queuing := func(seconds, recommendedCores float64) sampler.Container {
		c := seen(600, 120)
		c.Limit = &cgroup.CPULimit{Quota: 20 * time.Millisecond, Period: 100 * time.Millisecond}
		c.KeepsQueuing = true
		c.QueueSeconds = &seconds
		c.Verdict = &event.Verdict{OfLimit: &event.Impact{Type: "QueuedWork", QueueSeconds: seconds}}
		c.WhatIf = &whatif.Result{Outcome: whatif.Predicted, Recommended: recommendedCores}
		return c
	}

	saturated := harmed(600, 0.1)
	saturated.KeepsQueuing = true
	saturated.Saturated = new(true)
	saturated.Verdict.OfLimit.Saturated = true

	delaying := func(percent float64) sampler.Container {
		c := harmed(400, 0.9)
		c.Verdict = &event.Verdict{OfLimit: &event.Impact{Type: "DelayedRequests", DelaySeconds: 0.9, DelayedPercentage: percent}}
		return c
	}

	rare := seen(600, 400)
	rare.RareRequestDelaySeconds = new(1.1)
	rare.Verdict = &event.Verdict{OfLimit: &event.Impact{Type: "NoMeasuredHarm", RareRequestDelaySeconds: 1.1}}

	dropping := seen(600, 60)
	dropping.DroppedDatagramsPerSecond = 150

	play(t, DefaultConfig(), []scenario{
		{"datagrams are dropped", 100, phases{0: seen(600, 60), 10: dropping}.at, []string{"10s active", "1m10s active"}},
		{"rare requests are measured", 200, phases{0: seen(600, 400), 100: rare}.at, []string{"0s active", "1m0s active", "1m40s active"}},
		{"saturation ends", 200, phases{0: saturated, 100: harmed(600, 0.1)}.at, []string{"0s active", "1m0s active", "1m40s active"}},
		{"harm at 2% of periods", 500, phases{0: calm, 10: harmed(12, 0.1), 400: calm}.at, []string{"10s active", "1m10s active", "6m10s active", "6m50s resolved"}},
		{"the share falls, but the harm stays", 200, phases{0: harmed(330, 0.3), 100: harmed(60, 0.28)}.at, []string{"0s active", "1m0s active"}},
		{"the queue doubles", 200, phases{0: queuing(0.3, 1.1), 100: queuing(0.6, 1.1)}.at, []string{"0s active", "1m0s active", "1m40s active"}},
		{"more requests are delayed", 200, phases{0: delaying(12), 100: delaying(42), 150: delaying(46)}.at, []string{"0s active", "1m0s active", "1m40s active"}},
		{"the recommendation rises", 200, phases{0: queuing(0.3, 1.1), 130: queuing(0.3, 2.1)}.at, []string{"0s active", "1m0s active", "2m10s active"}},
		{"the delay doubles", 200, phases{0: harmed(12, 0.1), 100: harmed(12, 0.2)}.at, []string{"0s active", "1m0s active", "1m40s active"}},
	})
}
