package whisper

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/record"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
)

func began() time.Time { return time.Unix(1_800_000_000, 0) }

// cart returns a container without measurements.
func cart() sampler.Container {
	return sampler.Container{Namespace: "shop", Pod: "cart-1", Container: "cart", PodUID: "uid-1"}
}

// observe gives an Engine one sample per second and returns the events with their times.
func observe(cfg Config, seconds int, each func(second int) []sampler.Container) (sent []string, events []event.Event) {
	records := record.New("")
	cfg.Record = records.Record
	e := NewEngine(cfg)
	for s := range seconds {
		now := began().Add(time.Duration(s) * time.Second)
		snap := &sampler.Snapshot{At: now, Window: time.Minute, Containers: each(s)}
		records.Observe(snap)
		for _, ev := range e.Observe(snap) {
			kind := "active"
			if security, ok := ev.(event.SecurityEvent); ok {
				kind = security.Event
			}
			if ev.About().Resolved {
				kind = "resolved"
			}
			sent, events = append(sent, now.Sub(began()).String()+" "+kind), append(events, ev)
		}
	}
	return sent, events
}

// firstEvent returns the single event that the container's first sample causes.
func firstEvent(t *testing.T, cfg Config, c sampler.Container) event.CPUThrottle {
	t.Helper()
	_, events := observe(cfg, 1, inTurn(c))
	require.Len(t, events, 1)
	return events[0].(event.CPUThrottle)
}

// scenario defines the sample for each second, and the events that these samples must cause.
type scenario struct {
	name    string
	seconds int
	each    func(second int) []sampler.Container
	want    []string
}

func play(t *testing.T, cfg Config, scenarios []scenario) {
	t.Helper()
	for _, s := range scenarios {
		sent, _ := observe(cfg, s.seconds, s.each)
		assert.Equal(t, s.want, sent, s.name)
	}
}

func one(c sampler.Container) []sampler.Container { return []sampler.Container{c} }

// phases describes a container over time. Each key is a second, and its value is the container's
// state from that second on.
type phases map[int]sampler.Container

// gone is the state of a container that is missing from the samples.
var gone sampler.Container

func (p phases) at(second int) []sampler.Container {
	c, begins := p[second]
	switch {
	case !begins:
		return p.at(second - 1)
	case c.Container == "":
		return nil
	}
	return one(c)
}

// inTurn cycles through the states, one per second.
func inTurn(states ...sampler.Container) func(int) []sampler.Container {
	return func(s int) []sampler.Container { return one(states[s%len(states)]) }
}

// until wraps a source of samples, so that it returns no containers after the given second.
func until(second int, each func(int) []sampler.Container) func(int) []sampler.Container {
	return func(s int) []sampler.Container {
		if s > second {
			return nil
		}
		return each(s)
	}
}

// seen returns a container with the given numbers of periods and throttled periods in its window.
func seen(periods, throttled uint64) sampler.Container {
	c := cart()
	c.Throttling = &sampler.Throttling{Window: time.Minute, Periods: periods, Throttled: throttled}
	return c
}

// withLimit returns a container that is throttled in the given percentage of its 100 periods. The
// limit is in millicores.
func withLimit(throttled uint64, milli int, is whatif.Outcome) sampler.Container {
	c := seen(100, throttled)
	c.Limit = &cgroup.CPULimit{Quota: time.Duration(milli) * 100 * time.Microsecond, Period: 100 * time.Millisecond}
	c.WhatIf = &whatif.Result{Outcome: is}
	return c
}

func TestThrottling(t *testing.T) {
	high, higher, calm := seen(100, 60), seen(100, 95), seen(100, 10)
	withReported := high
	withReported.Reported = []reported.Usage{{Cores: 0.2}}
	unnamed := sampler.Container{Container: "/kubepods/x", Group: cgroup.Group{Identity: cgroup.Identity{PodUID: "uid-1"}}, Throttling: high.Throttling}
	limited, raised := withLimit(60, 200, whatif.TooShort), withLimit(60, 300, whatif.TooShort)
	justRaised := raised
	justRaised.Throttling = seen(10, 6).Throttling
	mostly := func(often, rare sampler.Container) func(int) []sampler.Container {
		return inTurn(append(one(rare), slices.Repeat(one(often), 7)...)...)
	}
	cfg := DefaultConfig()
	cfg.Kubernetes = true
	play(t, cfg, []scenario{
		{"below the threshold", 30, inTurn(seen(100, 49)), nil},
		{"at the threshold, once", 30, inTurn(seen(100, 50)), []string{"0s active"}},
		{"fewer than twenty periods cause no event", 60, phases{0: seen(19, 19), 30: seen(20, 20)}.at, []string{"30s active"}},
		{"a higher band causes another event", 30, phases{0: high, 5: higher}.at, []string{"0s active", "5s active"}},
		{"jitter at a bound causes no event", 30, inTurn(seen(100, 75), seen(100, 74)), []string{"0s active"}},
		{"calm for ten seconds", 30, phases{0: high, 3: calm}.at, []string{"0s active", "13s resolved"}},
		{"gone for ten seconds", 30, phases{0: high, 3: gone}.at, []string{"0s active", "12s resolved"}},
		{"a restart within ten seconds", 30, phases{0: high, 5: gone, 12: high}.at, []string{"0s active"}},
		{"the first reported usage causes another event", 30, phases{0: high, 7: withReported}.at, []string{"0s active", "7s active"}},
		{"no event until the pod's name is known", 30, phases{0: unnamed, 4: high}.at, []string{"4s active"}},
		{"half of minPeriods keeps the condition active", 30, phases{0: seen(20, 20), 2: seen(12, 12)}.at, []string{"0s active"}},
		{"an idle container is calm", 30, phases{0: seen(20, 20), 2: seen(0, 0)}.at, []string{"0s active", "12s resolved"}},
		{"a limit that is gone can't throttle", 30, phases{0: limited, 5: withLimit(60, 0, whatif.TooShort)}.at, []string{"0s active", "5s resolved"}},
		{"a new limit causes an event once it has measurements", 30, phases{0: limited, 5: justRaised, 7: raised}.at, []string{"0s active", "7s active"}},
		{"repeated when the window is full, and then periodically", 601, inTurn(high), []string{"0s active", "1m0s active", "6m0s active"}},

		// A drop to a lower band causes an event only if the drop lasts and exceeds the margin.
		{"one band lower", 60, phases{0: higher, 5: seen(100, 80)}.at, []string{"0s active", "15s active"}},
		{"within 5 points of the bound", 60, phases{0: higher, 5: seen(100, 86)}.at, []string{"0s active"}},
		{"dropping two bands causes one event", 60, phases{0: higher, 5: high}.at, []string{"0s active", "15s active"}},
		{"below the threshold but not calm", 60, phases{0: higher, 5: seen(100, 30)}.at, []string{"0s active", "15s active"}},
		{"recovery skips the bands in between", 60, phases{0: higher, 5: calm}.at, []string{"0s active", "15s resolved"}},
		{"lower for a few seconds", 60, mostly(seen(100, 80), higher), []string{"0s active"}},
		{"calm for a few seconds", 60, mostly(calm, high), []string{"0s active"}},
	})
}

// The what-if model has its first result after a minute. It has a new result one minute after the
// limit changes.
func TestThrottlingFollowsTheModel(t *testing.T) {
	before := withLimit(60, 200, whatif.Predicted)
	raised := func(throttled uint64) sampler.Container { return withLimit(throttled, 300, whatif.TooShort) }
	checked := func(throttled uint64, second int) sampler.Container {
		c := withLimit(throttled, 300, whatif.Predicted)
		c.WhatIf.Check = &whatif.Check{At: began().Add(time.Duration(second) * time.Second)}
		return c
	}
	cfg := DefaultConfig()
	cfg.Window = 0 // another test covers the window
	play(t, cfg, []scenario{
		{"the first model result causes an event", 200, phases{0: withLimit(60, 200, whatif.TooShort), 60: before}.at, []string{"0s active", "1m0s active"}},
		{"later model results cause rate-limited events", 100, inTurn(withLimit(60, 200, whatif.Saturated), before), []string{"0s active", "1m1s active"}},
		{"a changed limit that did not help", 250, phases{0: before, 100: raised(60), 160: checked(60, 160)}.at,
			[]string{"0s active", "1m40s active", "2m40s active"}},
		{"a changed limit that helped is assessed after the throttling ends", 250, phases{0: before, 100: raised(0), 160: checked(0, 160)}.at,
			[]string{"0s active", "1m40s active", "1m50s resolved", "2m40s resolved"}},
		{"a change long after the end", 900, phases{0: before, 100: withLimit(0, 200, whatif.Predicted), 800: checked(0, 800)}.at,
			[]string{"0s active", "1m50s resolved"}},
		{"throttled again before the change is judged", 250, phases{0: before, 100: raised(0), 130: raised(60), 160: checked(60, 160)}.at,
			[]string{"0s active", "1m40s active", "1m50s resolved", "2m10s active", "2m40s active"}},
	})
}

// This test checks the examples in the package documentation, with a window of 60 s and 10 periods
// per second.
func TestThrottlingIsReportedAsFastAsTheWindowAllows(t *testing.T) {
	since := func(busy, throttled int) func(int) []sampler.Container {
		periods := func(seconds int) uint64 { return uint64(10 * min(max(seconds, 0), 60)) }
		return func(s int) []sampler.Container { return one(seen(periods(s-busy), periods(s-throttled))) }
	}
	play(t, DefaultConfig(), []scenario{
		{"idle until 100 s, then throttled in every period", 140, since(100, 100), []string{"1m42s active"}},
		{"busy and not throttled until 100 s", 200, since(0, 100), []string{"2m10s active", "2m25s active", "2m34s active", "3m10s active"}},
		{"throttled from the start", 20, since(0, 0), []string{"2s active"}},
	})
}

func TestThrottlingEvidence(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Node = "worker-1"
	c := withLimit(0, 500, whatif.TooShort)
	c.Throttling = &sampler.Throttling{Window: time.Minute, Periods: 600, Throttled: 552, ThrottledTime: 90 * time.Second, Used: 15 * time.Second}
	c.CPU, c.Reported = &cgroup.CPUStat{HasUsage: true}, []reported.Usage{{Cores: 0.24}}
	c.Group.QoS, c.Sidecar = cgroup.QoSGuaranteed, true
	_, events := observe(cfg, 20, phases{0: c, 1: gone}.at)
	require.Len(t, events, 2)
	want := event.CPUThrottle{
		Head: event.Head{Type: event.TypeCPUThrottle, Namespace: "shop", PodName: "cart-1", ContainerName: "cart", PodUID: "uid-1",
			NodeName: "worker-1", Timestamp: began().UTC()},
		CPU: event.CPU{
			ThrottlePercentage: 92, ActualCPUUsage: new(0.25), ReportedCPUUsage: new(0.24), PeriodSeconds: 60,
			ThrottleNs: new(uint64(90e9)), // summed over CPUs: it may exceed the window
			CPULimit:   new(0.5), CPURequest: new(0.0), QOSClass: "Guaranteed", Sidecar: true,
			Prediction: &event.Prediction{Outcome: "too_short"},
		},
	}
	assert.Equal(t, want, events[0])
	want.Resolved, want.Timestamp = true, began().Add(10*time.Second).UTC()
	assert.Equal(t, want, events[1], "gone: the last that was known")
}

func TestThrottlingIsAtMostAllPeriods(t *testing.T) {
	assert.Equal(t, 100.0, firstEvent(t, DefaultConfig(), seen(30, 31)).ThrottlePercentage)
}

// A cgroup that belongs to no pod is named after its node and its path.
func TestServicesAreNamedByTheirPath(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Node = "worker-1"
	c := seen(100, 60)
	c.Namespace, c.Pod, c.PodUID, c.Container = "", "", "", "/system.slice/nginx.service"
	c.Group.Path = c.Container
	assert.Equal(t, event.Head{
		Type: event.TypeCPUThrottle, Namespace: "kernel-gossip", PodName: event.HostPod("worker-1", c.Container), NodeName: "worker-1",
		CgroupPath: c.Container, Timestamp: began().UTC(),
	}, firstEvent(t, cfg, c).Head)
}

func TestContainersAreForgotten(t *testing.T) {
	e := NewEngine(DefaultConfig())
	c := did(counts{"ptrace": 1})
	c.Throttling = seen(100, 60).Throttling
	for s := range 1300 {
		e.Observe(&sampler.Snapshot{At: began().Add(time.Duration(s) * time.Second), Containers: phases{0: c, 5: gone}.at(s)})
	}
	assert.Empty(t, e.containers)
}

func TestPredictions(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, tc := range map[string]struct {
		in    whatif.Result
		want  event.Prediction
		other []event.WhatIf
	}{
		"too short": {
			in:   whatif.Result{Outcome: whatif.TooShort, Cores: 0.2, Periods: 20, Window: 2 * time.Second, Measured: 0.9},
			want: event.Prediction{Outcome: "too_short", Periods: 20, WindowSeconds: 2, ThrottleRatio: 0.9},
		},
		"saturated": {
			in:   whatif.Result{Outcome: whatif.Saturated, Periods: 600, Window: time.Minute, Measured: 1, Recommended: 0.6, Peak: 0.9},
			want: event.Prediction{Outcome: "saturated", Periods: 600, WindowSeconds: 60, ThrottleRatio: 1, NextCPULimit: new(0.6), PeakCores: new(0.9)},
		},
		"predicted, after a change": {
			in: whatif.Result{
				Outcome: whatif.Predicted, Confidence: whatif.Medium, Periods: 600, Window: time.Minute, Measured: 0.3,
				At: []whatif.Prediction{
					{Cores: 0.2, Outcome: whatif.KnifeEdge},
					{Cores: 0.8, Ratio: 0, Low: 0, High: 0.01, Outcome: whatif.Predicted},
				},
				Recommended: 0.5, AtRecommended: whatif.Prediction{Cores: 0.5, Ratio: 0.008, Low: 0.001, High: 0.02, Outcome: whatif.Predicted},
				Check: &whatif.Check{At: at, From: 0.2, Before: 0.9, Measured: 0.3, Prediction: whatif.Prediction{Cores: 0.4, Ratio: 0.25, Low: 0.2, High: 0.4, Outcome: whatif.Predicted}},
			},
			want: event.Prediction{
				Outcome: "predicted", Confidence: "medium", Periods: 600, WindowSeconds: 60, ThrottleRatio: 0.3,
				Check: &event.LimitCheck{Timestamp: at, FromCPULimit: 0.2, CPULimit: 0.4, BeforeRatio: 0.9, Measured: 0.3, Predicted: new(0.25), Low: new(0.2), High: new(0.4)},
			},
			other: []event.WhatIf{
				{LimitCores: 0.5, ThrottleRatio: 0.008, Low: new(0.001), High: new(0.02)},
				{LimitCores: 0.8, Low: new(0.0), High: new(0.01)},
			},
		},
		"a change from a limit without a prediction": {
			in: whatif.Result{
				Outcome: whatif.Saturated, Measured: 1, Check: &whatif.Check{At: at, From: 0.1, Before: 1, Measured: 0.4, Prediction: whatif.Prediction{Cores: 0.4, Outcome: whatif.Saturated}},
			},
			want: event.Prediction{
				Outcome: "saturated", ThrottleRatio: 1, Check: &event.LimitCheck{Timestamp: at, FromCPULimit: 0.1, CPULimit: 0.4, BeforeRatio: 1, Measured: 0.4},
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, &tc.want, newPrediction(&tc.in))
			assert.Equal(t, tc.other, otherLimits(&tc.in))
		})
	}
}

func TestThrottledIdlePercent(t *testing.T) {
	c := seen(100, 90)
	c.Throttling.ThrottledTime, c.Throttling.Idle = 50*time.Second, 47*time.Second
	assert.Nil(t, firstEvent(t, DefaultConfig(), c).ThrottledIdlePercent, "not measured")
	c.ThrottledIdle = &c.Throttling.Idle
	assert.Equal(t, new(94.0), firstEvent(t, DefaultConfig(), c).ThrottledIdlePercent)
}

func TestThrottledRequests(t *testing.T) {
	for _, tc := range []struct {
		delayed        *sampler.Delayed
		share, seconds *float64
	}{
		{nil, nil, nil},
		{&sampler.Delayed{Requests: 19, Throttled: 19, Delay: time.Second}, nil, nil},
		{&sampler.Delayed{Requests: 20}, new(0.0), nil},
		{&sampler.Delayed{Requests: 200, Throttled: 28, Delay: 2520 * time.Millisecond}, new(14.0), new(0.09)},
	} {
		_, events := observe(DefaultConfig(), 1, func(int) []sampler.Container {
			c := seen(100, 90)
			c.Delayed = tc.delayed
			return []sampler.Container{c}
		})
		require.Len(t, events, 1)
		got := events[0].(event.CPUThrottle)
		assert.Equal(t, tc.share, got.ThrottledRequestsPercent)
		assert.Equal(t, tc.seconds, got.ThrottledRequestSeconds)
	}
}

func TestPodLevelLimitHasOneEvent(t *testing.T) {
	pod, app, proxy := seen(100, 80), seen(100, 80), seen(100, 60)
	pod.Container, pod.PodLevel, pod.Busiest, pod.Victims = "", true, "app", []string{"proxy"}
	app.Container, app.Inherits = "app", true
	proxy.Container, proxy.ByPod = "proxy", true
	_, events := observe(DefaultConfig(), 1, func(int) []sampler.Container { return []sampler.Container{pod, app, proxy} })
	require.Len(t, events, 1)
	got := events[0].(event.CPUThrottle)
	assert.Empty(t, got.ContainerName)
	assert.Equal(t, &event.PodLimit{Busiest: "app", Victims: []string{"proxy"}}, got.PodLimit)
}

func TestPeriodicThrottlingStaysActive(t *testing.T) {
	const cycle, lastRun = 120, 600

	// everyCycle throttles a container in the first half of each cycle. After the last run, it has the given limit.
	everyCycle := func(finalMilli int) func(int) []sampler.Container {
		return func(second int) []sampler.Container {
			switch {
			case second >= lastRun+cycle/2:
				return one(withLimit(0, finalMilli, whatif.TooShort))
			case second%cycle >= cycle/2:
				return one(withLimit(0, 50, whatif.TooShort))
			}
			return one(withLimit(360, 50, whatif.TooShort))
		}
	}

	for finalMilli, want := range map[int][]string{
		50:   {"1m10s resolved", "17m0s resolved"},
		1100: {"1m10s resolved", "11m10s resolved"},
	} {
		sent, _ := observe(DefaultConfig(), 1200, everyCycle(finalMilli))
		ends := slices.DeleteFunc(sent, func(e string) bool { return strings.HasSuffix(e, "active") })
		assert.Equal(t, want, ends, "%dm", finalMilli)
	}
}
