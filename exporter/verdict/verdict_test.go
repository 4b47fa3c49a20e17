package verdict

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/delay"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
	"github.com/kernel-gossip/kernel-gossip/internal/harm"
	"github.com/kernel-gossip/kernel-gossip/internal/setting"
)

// trait changes a calm container. elapsed is the time since the node's first sample.
type trait func(c *sampler.Container, elapsed time.Duration)

// node has one container with a limit of 200m, which needs 900m.
type node struct {
	judge   Judge
	elapsed time.Duration
	last    *sampler.Snapshot
}

func startOfNode() time.Time { return time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC) }

func limitOf(cores float64) *cgroup.CPULimit {
	return &cgroup.CPULimit{Quota: time.Duration(cores * float64(100*time.Millisecond)), Period: 100 * time.Millisecond}
}

func (n *node) run(span time.Duration, traits ...trait) *event.Verdict {
	const step = 10 * time.Second
	for range span / step {
		n.elapsed += step
		c := sampler.Container{
			Namespace: "shop", Pod: "web-0", Container: "app", Workload: &pods.Workload{Name: "web", Kind: "Deployment"},
			Limit:      limitOf(0.2),
			CPU:        &cgroup.CPUStat{Periods: uint64(10 * n.elapsed.Seconds()), Usage: n.elapsed / 10},
			Throttling: &sampler.Throttling{Window: time.Minute, Periods: 600},
			Needed:     &sampler.LimitNeeded{Recommended: 0.9, Phases: whatif.Phases{Running: 0.9}},
			Settings:   &sampler.Settings{Budget: setting.DefaultBudget}, HasThreshold: true,
		}
		for _, change := range traits {
			change(&c, n.elapsed)
		}

		n.last = &sampler.Snapshot{At: startOfNode().Add(n.elapsed), Containers: []sampler.Container{c}}
		n.judge.Decide(n.last)
	}
	return n.last.Containers[0].Verdict
}

func (n *node) cell() string {
	return harm.Cell(harm.OfVerdict(n.last.Containers[0].Verdict, n.last.At))
}

func throttled(share float64, each time.Duration) trait {
	return func(c *sampler.Container, _ time.Duration) {
		c.Throttling.Throttled = uint64(share * float64(c.Throttling.Periods))
		c.CPU.Throttled = uint64(share * float64(c.CPU.Periods))
		c.CPU.ThrottledTime = time.Duration(c.CPU.Throttled) * each
	}
}

func delayed(seconds float64) trait {
	return func(c *sampler.Container, _ time.Duration) {
		c.RequestsHarmed = true
		c.Latency = &sampler.Latency{Requests: event.Requests{SlowestSeconds: new(seconds + 0.01), SlowestThrottledSeconds: &seconds}}
	}
}

func queued(c *sampler.Container, _ time.Duration) {
	c.KeepsQueuing = true
	c.QueueSeconds = new(3.0)
}

func sensitive(c *sampler.Container, _ time.Duration) { c.Settings.LatencySensitive = true }

func budget(value string) trait {
	return func(c *sampler.Container, _ time.Duration) { c.Settings.Budget = value }
}

func batch(c *sampler.Container, _ time.Duration) { c.Workload.Kind = "Job" }

func waiting(c *sampler.Container, _ time.Duration) {
	c.Throttling.Used = 10 * time.Second
	c.Throttling.Waited = 30 * time.Second
}

func mostlyRunning(c *sampler.Container, _ time.Duration) {
	c.Throttling.Used = 40 * time.Second
	c.Throttling.Waited = 5 * time.Second
}

func requestsWait(seconds float64) trait {
	return func(c *sampler.Container, _ time.Duration) {
		c.RequestWait = sampler.RequestWait{IsKnown: true, Seconds: seconds, IsLong: seconds > c.Threshold.Seconds()}
	}
}

func cgroupAt(path string) trait {
	return func(c *sampler.Container, _ time.Duration) {
		c.Namespace = ""
		c.Pod = ""
		c.Workload = nil
		c.Container = path
	}
}

func saturated(c *sampler.Container, _ time.Duration) {
	c.KeepsQueuing = true
	c.Saturated = new(true)
}

// multiplexed has only the lower bound, which ends at one period.
func multiplexed(c *sampler.Container, _ time.Duration) {
	c.RequestsHarmed = true
	c.Latency = &sampler.Latency{LowerBoundSeconds: new(0.1), Withheld: event.RequestsMultiplexed}
}

func stalled(scope evidence.MemoryScope, refaultsPerSecond uint64) trait {
	return func(c *sampler.Container, elapsed time.Duration) {
		c.Memory = sampler.Memory{
			Shortage: scope,
			Reclaim:  &bpf.ReclaimStalls{Memcg: bpf.Histogram{Sum: elapsed / 2}},
			Stat:     &cgroup.MemoryStat{WorkingSet: 50, Limit: 100, Refaults: uint64(elapsed.Seconds()) * refaultsPerSecond, HasRefaults: true},
		}
	}
}

func overflowing(percent uint64) trait {
	return func(c *sampler.Container, elapsed time.Duration) {
		seconds := uint64(elapsed.Seconds())
		c.Network = &sampler.Network{Network: bpf.Network{Connections: (100 - percent) * seconds, AcceptOverflows: percent * seconds}}
	}
}

func loadedModule(isAllowed bool) trait {
	return func(c *sampler.Container, _ time.Duration) {
		c.Security = &sampler.Security{}
		c.Security.Counts[bpf.SecurityModuleLoad] = 1
		c.Security.Allowed[bpf.SecurityModuleLoad] = isAllowed
	}
}

func TestHarmAndItsQuietTwins(t *testing.T) {
	dropping := func(c *sampler.Container, _ time.Duration) { c.DroppedDatagramsPerSecond = 150 }
	rare := func(c *sampler.Container, _ time.Duration) { c.RareRequestDelaySeconds = new(1.0) }
	strict := func(c *sampler.Container, _ time.Duration) {
		c.Threshold = delay.Threshold{MaxSeconds: 0.02, IsStated: true}
	}
	fading := func(c *sampler.Container, _ time.Duration) { c.HarmTime.IsFading = true }
	forItself := func(c *sampler.Container, _ time.Duration) { c.WaitIsHarmless = true }
	killed := func(c *sampler.Container, _ time.Duration) { c.Memory.OOM = &bpf.OOMKills{Count: 1} }
	killedLongAgo := func(c *sampler.Container, _ time.Duration) {
		c.Memory.Counts = &cgroup.MemoryCounts{}
		c.Memory.Counts.Group.Count[cgroup.EventOOMKill] = 1
	}
	heavily := throttled(0.5, 50*time.Millisecond)

	found := []event.HarmKind{event.HarmRestart} // see TestOnlyARestartByTheLimitIsHarm

	for name, c := range map[string]struct {
		traits   []trait
		kind     event.HarmKind
		multiple float64
		cell     string
	}{
		"calm":                     {},
		"a delay":                  {[]trait{delayed(0.2)}, event.HarmDelay, 4, "latency +200ms"},
		"a delay that is ending":   {[]trait{delayed(0.2), fading}, event.HarmDelay, 1, "latency +200ms"},
		"a strict threshold":       {[]trait{delayed(0.2), strict}, event.HarmDelay, 10, "latency +200ms"},
		"the queue time counts":    {[]trait{delayed(0.2), queued}, event.HarmDelay, 60, "latency ~3.0s"},
		"a delay with no budget":   {[]trait{delayed(0.2), budget("off")}, "", 0, "runs longer"},
		"a consumer":               {[]trait{queued}, "", 0, "queued ~3s"},
		"a sensitive consumer":     {[]trait{queued, sensitive}, event.HarmDelay, 60, "latency ~3.0s"},
		"scrapes":                  {[]trait{heavily, rare}, "", 0, "rare requests +1.0s"},
		"a sensitive webhook":      {[]trait{heavily, rare, sensitive}, event.HarmDelay, 20, "rare requests +1.0s"},
		"lost datagrams":           {[]trait{dropping}, event.HarmDatagrams, 15, "drops 150 datagrams/s"},
		"a busy neighbor":          {[]trait{waiting}, event.HarmCPUWait, 1.5, "stalled 75%"},
		"a waiting Job":            {[]trait{waiting, batch}, "", 0, "runs longer"},
		"waiting with no budget":   {[]trait{waiting, budget("off")}, "", 0, "runs longer"},
		"a starved server":         {[]trait{waiting, requestsWait(1.2)}, event.HarmCPUWait, 24, "CPU wait +1.2s"},
		"a wait nobody notices":    {[]trait{waiting, requestsWait(0.01)}, "", 0, "none measured"},
		"a busy server's stalls":   {[]trait{mostlyRunning, requestsWait(1.2)}, event.HarmCPUWait, 24, "CPU wait +1.2s"},
		"a busy server's jitter":   {[]trait{mostlyRunning, requestsWait(0.06)}, "", 0, ""},
		"a starved service":        {[]trait{waiting, cgroupAt("/x.slice/report.service")}, event.HarmCPUWait, 1.5, "stalled 75%"},
		"a waiting session":        {[]trait{waiting, cgroupAt("/user.slice/session-1.scope")}, "", 0, "runs longer"},
		"a delay and a short wait": {[]trait{delayed(0.06), waiting, requestsWait(0.01)}, event.HarmDelay, 1.2, "latency +60ms"},
		"waiting for itself":       {[]trait{waiting, forItself}, "", 0, "none measured"},
		"thrashing":                {[]trait{stalled(evidence.ScopeContainer, 100)}, event.HarmMemoryStall, 5, "stalled 50%"},
		"a node without memory":    {[]trait{stalled(evidence.ScopeNode, 0)}, event.HarmMemoryStall, 5, "stalled 50%"},
		"a backup's cache":         {[]trait{stalled(evidence.ScopeContainer, 0)}, "", 0, "none measured"},
		"a full accept queue":      {[]trait{overflowing(30)}, event.HarmConnections, 6, "30% not accepted"},
		"a few overflows":          {[]trait{overflowing(2)}, "", 0, ""},
		"an OOM kill":              {[]trait{killed}, event.HarmOOMKill, 1, "OOM kills"},
		"a kill before the start":  {[]trait{killedLongAgo}, "", 0, ""},
		"the first kernel module":  {[]trait{loadedModule(false)}, event.HarmHostTampering, 1, ""},
		"an allowed kernel module": {[]trait{loadedModule(true)}, "", 0, ""},
	} {
		found = append(found, c.kind)
		t.Run(name, func(t *testing.T) {
			var n node
			v := n.run(time.Minute, c.traits...)

			assert.Equal(t, c.cell, n.cell())
			if c.kind == "" {
				assert.True(t, v == nil || len(v.Harms) == 0, "%+v", v)
				return
			}
			require.Len(t, v.Harms, 1)
			assert.Equal(t, c.kind, v.Harms[0].Kind)
			assert.InDelta(t, c.multiple, v.Harms[0].Multiple, 1e-6)
		})
	}

	assert.Subset(t, found, event.HarmKinds(), "each kind of harm needs a case")
}

func TestEveryLastingHarmCanBeSevere(t *testing.T) {
	drops := func(perSecond float64) trait {
		return func(c *sampler.Container, _ time.Duration) { c.DroppedDatagramsPerSecond = perSecond }
	}
	stallsFor := func(percent time.Duration) trait {
		return func(c *sampler.Container, elapsed time.Duration) {
			c.Memory.Reclaim = &bpf.ReclaimStalls{Memcg: bpf.Histogram{Sum: elapsed * percent / 100}}
		}
	}
	queues := func(seconds float64) trait {
		return func(c *sampler.Container, _ time.Duration) {
			c.KeepsQueuing = true
			c.QueueSeconds = &seconds
		}
	}
	tolerant := func(c *sampler.Container, _ time.Duration) {
		c.Threshold = delay.Threshold{MaxSeconds: 0.5, IsStated: true}
	}

	found := []event.HarmKind{event.HarmRestart, event.HarmOOMKill, event.HarmHostTampering} // These notify at once.
	for name, c := range map[string]struct {
		kind         event.HarmKind
		severe, mild []trait
	}{
		"measured requests":    {event.HarmDelay, []trait{delayed(0.2)}, []trait{delayed(0.19)}},
		"a saturated pool":     {event.HarmDelay, []trait{delayed(0.06), saturated}, []trait{delayed(0.06)}},
		"queued gRPC":          {event.HarmDelay, []trait{multiplexed, queues(0.9)}, []trait{multiplexed, queues(0.15)}},
		"saturated gRPC":       {event.HarmDelay, []trait{multiplexed, saturated}, []trait{multiplexed}},
		"tolerant gRPC":        {event.HarmDelay, []trait{tolerant, multiplexed, saturated}, []trait{tolerant, multiplexed, queues(0.9)}},
		"a sensitive consumer": {event.HarmDelay, []trait{sensitive, saturated}, []trait{sensitive, queues(0.1)}},
		"lost datagrams":       {event.HarmDatagrams, []trait{drops(40)}, []trait{drops(20)}},
		"a starved server":     {event.HarmCPUWait, []trait{waiting, requestsWait(1)}, []trait{waiting, requestsWait(0.08)}},
		"a tolerant server":    {event.HarmCPUWait, []trait{tolerant, waiting, requestsWait(2)}, []trait{tolerant, waiting, requestsWait(1)}},
		"a full accept queue":  {event.HarmConnections, []trait{overflowing(30)}, []trait{overflowing(10)}},
		"thrashing":            {event.HarmMemoryStall, []trait{stallsFor(50)}, []trait{stallsFor(20)}},
	} {
		found = append(found, c.kind)
		for isSevere, traits := range map[bool][]trait{true: c.severe, false: c.mild} {
			v := new(node).run(time.Minute, traits...)

			require.True(t, v.Has(c.kind), name)
			assert.Equal(t, isSevere, v.Harms[0].Multiple >= delay.SevereMultiple, "%s: %+v", name, v.Harms)
		}
	}

	assert.Subset(t, found, event.HarmKinds(), "each kind of harm needs a case")
}

func TestAMissingShareHasItsReason(t *testing.T) {
	measured := func(c *sampler.Container, _ time.Duration) {
		c.Delayed = &sampler.Delayed{Requests: 100, Throttled: 10, Delay: time.Second}
	}
	describe := func(traits ...trait) string {
		return harm.Describe(harm.FromEvent(new(node).run(time.Minute, traits...).OfLimit))
	}

	assert.Equal(t, "The CPU limit delays the slowest 1% of requests by 200 ms. The delayed requests lost 100 ms on average", describe(delayed(0.2), measured))
	assert.Equal(t, "The CPU limit delays the slowest 1% of requests by about 3.0 s. That is an estimate of the queue time, including any background work. "+
		"The share of delayed requests is unknown, because requests overlap on their connections, as with gRPC, HTTP/2 and DNS", describe(multiplexed, queued))
}

func TestAnIncidentIsRememberedUntilItsFix(t *testing.T) {
	var n node
	n.run(2*time.Minute, delayed(0.4))
	n.run(time.Minute, delayed(3.3))
	peakAt := n.last.At
	n.run(time.Minute, delayed(0.8))

	v := n.run(50 * time.Minute)
	assert.Empty(t, v.Harms)
	assert.Equal(t, "latency +3.3s (past)", n.cell())
	assert.Equal(t, peakAt, harm.PeakOf(v, n.last.At).LastSeen.Time)
	assert.InDelta(t, 0.9, v.NeededCores, 0)

	assert.Zero(t, n.run(15*time.Minute).NeededCores, "the alert asks for nothing an hour later")
	assert.Equal(t, "latency +3.3s (past)", n.cell())

	for name, end := range map[string]trait{
		"a higher limit": func(c *sampler.Container, _ time.Duration) { c.Limit = limitOf(0.3) },
		"no limit":       func(c *sampler.Container, _ time.Duration) { c.Limit = limitOf(0) },
		"a higher threshold": func(c *sampler.Container, _ time.Duration) {
			c.Threshold = delay.Threshold{MaxSeconds: 5, IsStated: true}
		},
		"no budget": budget("off"),
	} {
		n = node{}
		n.run(2*time.Minute, delayed(3.3))
		assert.Nil(t, n.run(10*time.Second, end), name)
	}

	n = node{}
	n.run(2*time.Minute, delayed(3.3))
	assert.Nil(t, n.run(harm.PeakMemory+time.Minute), "a day later")
}

func TestThrottlingWithoutHarmNeedsALimitOnlyIfItCostsTime(t *testing.T) {
	onlyAtStart := func(c *sampler.Container, _ time.Duration) {
		c.Needed.Phases = whatif.Phases{Startup: 0.9, Running: 0.2}
	}

	for name, c := range map[string]struct {
		traits []trait
		want   float64
	}{
		"costly":                   {[]trait{throttled(0.03, 50*time.Millisecond)}, 0.9},
		"within a loose budget":    {[]trait{throttled(0.03, 50*time.Millisecond), budget("0.05")}, 0},
		"no budget":                {[]trait{throttled(0.03, 50*time.Millisecond), budget("off")}, 0},
		"only the start needs it":  {[]trait{throttled(0.03, 50*time.Millisecond), onlyAtStart}, 0},
		"negligible":               {[]trait{throttled(0.03, time.Millisecond)}, 0},
		"negligible, strict owner": {[]trait{throttled(0.03, time.Millisecond), budget("0.001")}, 0.9},
	} {
		var n node
		assert.InDelta(t, c.want, n.run(20*time.Minute, c.traits...).NeededCores, 0, name)
	}
}

func TestOnlyARestartByTheLimitIsHarm(t *testing.T) {
	for throttledPercent, isHarm := range map[float64]bool{85: true, 3: false} {
		n := node{}
		n.run(time.Minute)
		n.judge.NoteRestarts([]event.Event{event.ContainerRestart{
			Head:     event.Head{Namespace: "shop", PodName: "web-0", ContainerName: "app", Timestamp: n.last.At},
			Restarts: 1, Signal: new(uint64(15)), Process: &event.Process{Event: "kill", Comm: "runc"},
			ProbeFailures: new(uint64(3)), StoppedPercent: &throttledPercent, CPULimit: new(0.2), RecommendedCPULimit: new(1.0),
		}})

		withoutModel := func(c *sampler.Container, _ time.Duration) { c.Needed = nil }
		v := n.run(time.Minute, withoutModel)
		require.Equal(t, isHarm, v.Has(event.HarmRestart), throttledPercent)
		if isHarm {
			assert.InDelta(t, 1, v.NeededCores, 0, "the limit is ready with the first notification")
			assert.False(t, n.run(time.Minute, withoutModel).Has(event.HarmRestart))
		}
	}
}

func TestAServiceGetsTheLimitOfItsSlice(t *testing.T) {
	service := sampler.Container{Container: "/shop.slice/web.service", Limit: limitOf(0), Throttling: &sampler.Throttling{}}
	delayed(0.2)(&service, 0)
	slice := sampler.Container{
		Container: "/shop.slice", Limit: limitOf(0.2), Throttling: &sampler.Throttling{Periods: 600, Throttled: 300},
		Needed: &sampler.LimitNeeded{Recommended: 0.9},
	}
	neighbor := slice
	neighbor.Container = "/shop"

	snap := &sampler.Snapshot{At: startOfNode(), Containers: []sampler.Container{neighbor, slice, service}}
	new(Judge).Decide(snap)

	v := snap.Containers[2].Verdict
	assert.Equal(t, "/shop.slice", v.Parent)
	assert.InDelta(t, 0.9, v.NeededCores, 0)
}
