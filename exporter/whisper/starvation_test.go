package whisper

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
)

func TestStarvation(t *testing.T) {
	// The arguments are numbers of seconds within a one-minute window.
	waits := func(waited, throttled, used int) func(int) []sampler.Container {
		return func(int) []sampler.Container {
			c := cart()
			c.Throttling = &sampler.Throttling{
				Window: time.Minute, Waited: time.Duration(waited) * time.Second,
				WaitedThrottled: time.Duration(throttled) * time.Second, Used: time.Duration(used) * time.Second,
			}
			return []sampler.Container{c}
		}
	}
	play(t, DefaultConfig(), []scenario{
		{"it waits half of the time, for five minutes", 400, waits(20, 0, 20), []string{"5m0s active"}},
		{"it waits less", 400, waits(19, 0, 20), nil},
		{"it seldom wants a CPU", 400, waits(5, 0, 0), nil},
		{"its limit explains most of it", 400, waits(20, 21, 20), nil},
		{"its limit explains some of it", 400, waits(20, 19, 20), []string{"5m0s active"}},
		{"a busy minute", 400, func(s int) []sampler.Container {
			if s%299 == 0 {
				return waits(0, 0, 20)(s)
			}
			return waits(50, 0, 20)(s)
		}, nil},
	})
	_, events := observe(DefaultConfig(), 301, waits(30, 0, 10))
	require.Len(t, events, 1)
	got := events[0].(event.CPUStarvation)
	assert.Equal(t, 75.0, got.RunqueueWaitPercent)
	assert.Equal(t, new(60.0), got.PeriodSeconds)
	assert.Empty(t, got.CPUTakenBy, "not measured")
}

func TestStarvationListsCompetingContainers(t *testing.T) {
	build := sampler.Neighbour{Namespace: "ci", Pod: "build-1", Container: "make"}
	node := sampler.Neighbour{Container: sampler.NodeNeighbour}
	other := sampler.Neighbour{Container: sampler.OtherNeighbour}
	service := sampler.Neighbour{Container: "/system.slice/backup.service"}
	quiet := sampler.Neighbour{Namespace: "ci", Pod: "old-1", Container: "make"}
	last := sampler.Neighbour{Namespace: "ci", Pod: "small-1"}
	_, events := observe(DefaultConfig(), 301, func(second int) []sampler.Container {
		c := cart()
		c.Throttling = &sampler.Throttling{Window: time.Minute, Waited: 30 * time.Second, Used: 10 * time.Second}
		each := func(n sampler.Neighbour, ms int) sampler.Culprit {
			return sampler.Culprit{Neighbour: n, Time: time.Duration(second*ms) * time.Millisecond}
		}
		c.WaitedFor = []sampler.Culprit{
			{Neighbour: quiet, Time: time.Hour}, // ran long ago
			each(other, 300), each(node, 100), each(build, 400), each(service, 150), each(last, 50),
		}
		c.WaitedForGroups = sampler.WaitGroups{Pods: each(other, 650).Time, System: each(other, 250).Time, Unknown: each(other, 100).Time}
		return []sampler.Container{c}
	})
	require.Len(t, events, 1)
	got := events[0].(event.CPUStarvation).CPUTakenBy
	require.Len(t, got, 3)
	for i, want := range []event.Neighbour{{Name: "ci/build-1/make", WaitPercent: 40}, {Name: "/system.slice/backup.service", WaitPercent: 15}, {Name: event.NodeThreads, WaitPercent: 10}} {
		assert.Equal(t, want.Name, got[i].Name)
		assert.InDelta(t, want.WaitPercent, got[i].WaitPercent, 1e-9)
	}
	groups := events[0].(event.CPUStarvation).CPUWaitGroups
	assert.InDelta(t, 65, groups.PodsPercent, 1e-9, "includes pods that are not listed by name")
	assert.InDelta(t, 25, groups.SystemPercent, 1e-9)

	// If a neighbor's counter was reset, its time is counted from 0.
	c := sampler.Container{WaitedFor: []sampler.Culprit{{Neighbour: build, Time: time.Second}}, WaitedForGroups: sampler.WaitGroups{Pods: time.Hour + 4*time.Second}}
	assert.Equal(t, []event.Neighbour{{Name: "ci/build-1/make", WaitPercent: 25}},
		c.Waiting(sampler.WaitGroups{Pods: time.Hour}, []sampler.Culprit{{Neighbour: build, Time: time.Hour}}).CPUTakenBy)
}

func TestStarvationSaysWhetherTheContainerIsAServer(t *testing.T) {
	for latency, want := range map[*sampler.Latency]*uint64{nil: nil, {}: new(uint64(1))} {
		_, events := observe(Config{Starvation: 0.5, Window: time.Minute}, 301, func(int) []sampler.Container {
			c := cart()
			c.Throttling = &sampler.Throttling{Window: time.Minute, Waited: 30 * time.Second, Used: 10 * time.Second}
			c.Latency = latency
			return []sampler.Container{c}
		})
		require.Len(t, events, 1)
		assert.Equal(t, want, events[0].(event.CPUStarvation).Server)
	}
}

func TestStarvationReportsAChangedVerdictAtOnce(t *testing.T) {
	_, events := observe(DefaultConfig(), 321, func(second int) []sampler.Container {
		c := cart()
		c.Throttling = &sampler.Throttling{Window: time.Minute, Waited: 30 * time.Second, Used: 10 * time.Second}
		c.WaitIsHarmless = second < 320
		return []sampler.Container{c}
	})
	require.Len(t, events, 2)
	assert.NotNil(t, events[0].(event.CPUStarvation).WaitIsHarmless)
	assert.Nil(t, events[1].(event.CPUStarvation).WaitIsHarmless)
}
