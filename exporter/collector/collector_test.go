package collector

import (
	"flag"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kernel-gossip/kernel-gossip/bpf"
	"github.com/kernel-gossip/kernel-gossip/event"
	"github.com/kernel-gossip/kernel-gossip/exporter/cgroup"
	"github.com/kernel-gossip/kernel-gossip/exporter/pods"
	"github.com/kernel-gossip/kernel-gossip/exporter/reported"
	"github.com/kernel-gossip/kernel-gossip/exporter/sampler"
	"github.com/kernel-gossip/kernel-gossip/exporter/whatif"
	"github.com/kernel-gossip/kernel-gossip/internal/evidence"
)

var updateGolden = flag.Bool("update", false, "write the golden files again")

var (
	at    = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	since = at.Add(-time.Hour)
)

// full returns a container that has every measurement.
func full(syscalls int) sampler.Container {
	h := bpf.Histogram{Sum: 42 * time.Second}
	h.Buckets[0], h.Buckets[17], h.Buckets[20], h.Buckets[27] = 1, 400, 3, 2
	c := sampler.Container{
		Namespace: "shop", Pod: "cart-7d9f", Container: "cart", PodUID: "7c0e5f3a-0000-4000-8000-000000000001",
		Group: cgroup.Group{
			ID: 42, Path: "/kubepods.slice/cri-containerd-" + strings.Repeat("ab", 32) + ".scope",
			Identity: cgroup.Identity{Kind: cgroup.KindContainer, ContainerID: strings.Repeat("ab", 32), QoS: cgroup.QoSBurstable},
		},
		CPU: &cgroup.CPUStat{
			Usage: 123456789 * time.Microsecond, HasUsage: true, HasBandwidth: true,
			Periods: 6000, Throttled: 5540, ThrottledTime: 701 * time.Second, Hierarchical: true,
		},
		Limit:     &cgroup.CPULimit{Quota: 50 * time.Millisecond, Period: 100 * time.Millisecond, Burst: 10 * time.Millisecond},
		CPUs:      4,
		Request:   new(0.25),
		Trailing:  &sampler.Throttling{Window: time.Minute, Periods: 600, Throttled: 554},
		Durations: &h,
		Runqueue:  &bpf.RunqueueWait{Histogram: h, Throttled: time.Second},
		Reported: []reported.Usage{
			{Source: reported.SourceKubelet, Cores: 0.24, At: at.Add(-9500 * time.Millisecond), Window: 15 * time.Second},
			{Source: reported.SourceMetrics, Cores: 0.23, At: at.Add(-25 * time.Second), Window: 15 * time.Second},
		},
		Gap: &sampler.GapParts{Used: new(0.25), Accounting: new(0.01), Averaging: new(0.2), Throttled: new(1.4), Contended: new(0.1), Demand: new(1.75)},
	}
	c.Reported[0].MemoryBytes = new(61e6)
	events := cgroup.MemoryEvents{Count: [cgroup.MemoryEventKinds]uint64{0, 20, 1, 1}, Known: [cgroup.MemoryEventKinds]bool{true, true, true, true}}
	group := events
	group.Count[cgroup.EventMax] = 22
	c.Memory = sampler.Memory{
		Stat:   &cgroup.MemoryStat{Usage: 70e6, WorkingSet: 60e6, Anon: 50e6, Limit: 100e6, Faults: 1000, Major: 10, Refaults: 5, HasRefaults: true},
		Counts: &cgroup.MemoryCounts{Group: group, Own: events},
		Pressure: &cgroup.Pressure{
			CPU:    cgroup.Stall{Some: 3 * time.Second, HasSome: true},
			Memory: cgroup.Stall{Some: 2 * time.Second, Full: time.Second, HasSome: true, HasFull: true},
			IO:     cgroup.Stall{HasSome: true, HasFull: true},
		},
		Reclaim: &bpf.ReclaimStalls{Memcg: h},
		OOM:     &bpf.OOMKills{Count: 1},
	}
	c.Network = &sampler.Network{HasOverflows: true, Network: bpf.Network{
		SegmentsSent: 10_000, SegmentsReceived: 9_000, Retransmits: 120, Connections: 40, AcceptOverflows: 7,
	}}
	c.Network.Drops[1] = 3
	c.Requests = &bpf.Requests{Throttled: 14, Skipped: 5}
	c.RequestGaps = 47 * time.Second
	c.Requests.Buckets[10] = bpf.RequestTimes{Count: 900, Duration: 4 * time.Second}
	c.Requests.Buckets[12] = bpf.RequestTimes{Count: 86, Duration: 600 * time.Millisecond, Waited: 100 * time.Millisecond}
	c.Requests.Buckets[30] = bpf.RequestTimes{Count: 14, Duration: 2 * time.Second, Throttled: 1500 * time.Millisecond, Waited: 200 * time.Millisecond}
	c.ProbesPerSecond, c.DelayLowerBound = 0.2, new(26*time.Millisecond)
	c.QueueSeconds = new(0.33)
	c.Saturated = new(false)
	c.RareRequestDelaySeconds = new(0.45)
	c.RareDelayIsHarmless = true
	c.ThrottlingExplained = true
	c.LostTime = &sampler.LostTime{Count: 1000, Seconds: 1.5, Within: [bpf.LostBuckets]float64{986, 986, 987, 988, 992, 999, 1000, 1000}}
	c.Settings = &sampler.Settings{Team: "payments", Budget: "0.01"}
	c.Verdict = &event.Verdict{
		Harms: []event.Harm{
			{Kind: event.HarmDelay, Multiple: 6.6, MayBeOutlier: true}, {Kind: event.HarmDatagrams, Multiple: 15}, {Kind: event.HarmCPUWait, Multiple: 1.5, Ratio: 0.75},
		},
		OfLimit:    &event.Impact{Type: "DelayedRequests", DelaySeconds: 0.107, QueueSeconds: 0.33, DroppedDatagramsPerSecond: 150},
		LimitCores: 0.5, NeededCores: 1.4,
	}
	c.WaitIsHarmless = true
	c.Memory.Shortage = evidence.ScopeContainer
	c.Security = &sampler.Security{}
	c.ThrottledIdle = new(600 * time.Second)
	for i, who := range []sampler.Neighbour{
		{Namespace: "batch", Pod: "etl-0", Container: "etl"}, {Namespace: "shop", Pod: "cart-7d9f", Container: "other"},
		{Container: "/system.slice/kubelet.service"}, {Container: sampler.NodeNeighbour}, {Container: sampler.OtherNeighbour},
	} {
		c.WaitedFor = append(c.WaitedFor, sampler.Culprit{Neighbour: who, Time: time.Duration(5-i) * time.Second})
	}
	c.Workload = &pods.Workload{Name: "cart", Kind: "Deployment"}
	c.Needed = &sampler.LimitNeeded{Startup: &whatif.Needed{Untold: 600}, Running: whatif.Needed{Periods: make([]float64, 60), Untold: 1200}, Recommended: 1.4}
	c.Needed.Running.Periods[50], c.Needed.Running.Periods[59] = 35_900.7, 99.3
	c.WhatIf = &whatif.Result{Outcome: whatif.Predicted, Confidence: whatif.Medium, Periods: 1200}
	for _, m := range []float64{0.5, 0.75, 1.5, 2} {
		c.WhatIf.At = append(c.WhatIf.At, whatif.Prediction{Multiple: m, Ratio: 0.25, Low: 0.125, High: 0.5, Outcome: whatif.Predicted})
	}
	for i := range syscalls {
		c.Syscalls = append(c.Syscalls, uint64(i*1000))
	}
	return c
}

func fixture() *sampler.Snapshot {
	names := []string{"read", "write", "other"}
	bare := sampler.Container{ // this container has only a limit and an idle cpu.stat
		Container: "/system.slice/cron.service", Group: cgroup.Group{Path: "/system.slice/cron.service", Identity: cgroup.Identity{Kind: cgroup.KindService}},
		CPU:      &cgroup.CPUStat{HasBandwidth: true},
		Limit:    &cgroup.CPULimit{Quota: 100 * time.Millisecond, Period: 100 * time.Millisecond},
		Trailing: &sampler.Throttling{Window: time.Minute},
	}
	unlimited := sampler.Container{
		Namespace: "shop", Pod: "web-0", Container: "web",
		Group: cgroup.Group{Path: "/kubepods.slice/web", Identity: cgroup.Identity{Kind: cgroup.KindContainer}},
		CPU:   &cgroup.CPUStat{Usage: time.Second, HasUsage: true, HasBandwidth: true}, Limit: &cgroup.CPULimit{Period: 100 * time.Millisecond},
		Runqueue: &bpf.RunqueueWait{},
		Security: &sampler.Security{
			Security: bpf.Security{Counts: [bpf.SecurityEvents]uint64{bpf.SecurityPtrace: 2, bpf.SecurityCorePattern: 1}},
			Allowed:  [bpf.SecurityEvents]bool{bpf.SecurityPtrace: true},
		},
		Network: &sampler.Network{Network: bpf.Network{Refused: 3, ResetsReceived: 2, ResetsSent: 1, Drops: [bpf.DropReasonCount]uint64{4, 0, 0, 5}}},
	}
	unread := sampler.Container{ // removed before its first sample
		Namespace: "shop", Pod: "job-1", Container: "job", Syscalls: []uint64{1, 2, 3},
		Group: cgroup.Group{Path: "/kubepods.slice/job", Identity: cgroup.Identity{Kind: cgroup.KindContainer}},
	}
	total := bpf.Histogram{}
	total.Observe(900 * time.Millisecond)
	total.Observe(1100 * time.Millisecond)
	births := &sampler.Births{InFlight: 1, Complete: 1, Failed: 1, Durations: map[string]bpf.Histogram{"total": total, "network": {}}}
	births.Syscalls.Observe(14918)
	births.Syscalls.Observe(512)
	births.Setup.Observe(8465)
	return &sampler.Snapshot{
		At: at, Took: 2500 * time.Microsecond, FilesSpaced: time.Second, Window: time.Minute, Since: since,
		Containers: []sampler.Container{bare, full(3), unlimited, unread}, SyscallNames: names, Births: births,
		Probes: []bpf.Status{
			{Probe: bpf.ProbeThrottle, Attached: true, Mode: "fentry"}, {Probe: bpf.ProbeSyscalls, Attached: true, Overhead: "hooks every call"},
			{Probe: bpf.ProbeSecurity, Attached: true, Missing: []string{"mount"}},
			{Probe: bpf.ProbeRunqueue, Reason: "no", Lost: "waits", Unsupported: true},
		},
		Programs: []bpf.ProgramStats{{Probe: bpf.ProbeSyscalls, Program: "sys_enter", Runs: 1000, RunTime: time.Millisecond, Missed: 7}, {Probe: bpf.ProbeThrottle, Program: "unthrottle_enter"}},
		Maps: []bpf.MapStats{
			{Probe: bpf.ProbeSyscalls, Map: "syscalls", Entries: 3, Capacity: 2048, Lost: 1},
			{Probe: bpf.ProbeSecurity, Map: "securities", Entries: 3, Capacity: 2048, Lost: 2}, {Probe: bpf.ProbeSecurity, Map: "evidences", Entries: 1, Capacity: 4096},
		},
		Unowned: 5, Steal: new(3 * time.Second),
		NodeNetwork: &sampler.Network{HasOverflows: true, Network: bpf.Network{
			SegmentsSent: 50, ResetsSent: 2, Drops: [bpf.DropReasonCount]uint64{1: 11},
		}},
		Tree:   &cgroup.Stats{Groups: 3, Tombstones: 1, Walks: 2, Isolated: true},
		Errors: map[string]uint64{"cpu.stat": 1, "cpu.max": 0},
	}
}

// selection returns the collectors that the given command-line arguments select.
func selection(args ...string) *Selection {
	app := kingpin.New("test", "")
	s := Flags(app)
	kingpin.MustParse(app.Parse(args))
	return s
}

// The function without selects all collectors except the named collector.
func without(name string, args ...string) *Selection {
	for _, r := range registrations() {
		if r.name == name {
			args = append(args, "--no-collector."+r.name)
		} else {
			args = append(args, "--collector."+r.name)
		}
	}
	return selection(args...)
}

var everything = without("")

// set returns a Set that always serves the given Snapshot. Its clock is fixed, so its scrapes are
// reproducible.
func set(snap *sampler.Snapshot, s *Selection) *Set {
	return New(s, func() *sampler.Snapshot { return snap }, func() time.Time { return at.Add(time.Second) }, slog.New(slog.DiscardHandler))
}

// gather collects the metrics, runs the client library's consistency checks on them, and returns
// them by name. It leaves out the values that differ from run to run.
func gather(t *testing.T, g prometheus.Gatherer) map[string]*dto.MetricFamily {
	t.Helper()
	families, err := prometheus.Gatherers{g}.Gather()
	require.NoError(t, err)
	byName := map[string]*dto.MetricFamily{}
	for _, f := range families {
		byName[f.GetName()] = f
	}
	delete(byName, "kernel_gossip_exporter_collector_duration_seconds")
	return byName
}

// scrape returns the result of gather in the text format.
func scrape(t *testing.T, g prometheus.Gatherer) string {
	t.Helper()
	var text strings.Builder
	families := gather(t, g)
	for _, name := range slices.Sorted(maps.Keys(families)) {
		_, err := expfmt.MetricFamilyToText(&text, families[name])
		require.NoError(t, err)
	}
	return text.String()
}

func TestGoldenExposition(t *testing.T) {
	for name, s := range map[string]*Selection{"native": everything, "classic": without("", "--histogram.classic")} {
		t.Run(name, func(t *testing.T) {
			problems, err := testutil.GatherAndLint(set(fixture(), s))
			require.NoError(t, err)
			assert.Empty(t, problems)
			got := scrape(t, set(fixture(), s))
			golden := "testdata/" + name + ".prom"
			if *updateGolden {
				require.NoError(t, os.WriteFile(golden, []byte(got), 0o644))
			}
			want, err := os.ReadFile(golden)
			require.NoError(t, err)
			assert.Equal(t, string(want), got, "after an intended change: go test ./exporter/collector -update")
		})
	}
}

func TestNativeHistograms(t *testing.T) {
	h := gather(t, set(fixture(), everything))["kernel_gossip_cpu_throttle_duration_seconds"].Metric[0].Histogram
	assert.Equal(t, int32(0), h.GetSchema())
	assert.Equal(t, uint64(406), h.GetSampleCount())
	assert.Equal(t, 42.0, h.GetSampleSum())
	assert.Equal(t, uint64(1), h.GetZeroCount(), "the zero bucket holds the values up to the smallest bound")
	assert.Equal(t, since, h.GetCreatedTimestamp().AsTime())
	// Bucket i of schema 0 ends at 2^i seconds. The 400 values in (62.5, 125] ms are in bucket -3,
	// the 3 values in (0.5, 1] s are in bucket 0, and the 2 largest values are in bucket 7.
	assert.EqualExportedValues(t, []*dto.BucketSpan{{Offset: new(int32(-3)), Length: new(uint32(11))}}, h.PositiveSpan)
	assert.Equal(t, []int64{400, -400, 0, 3, -3, 0, 0, 0, 0, 0, 2}, h.PositiveDelta)
}

func TestFallbackWhereDurationsCannotBeMeasured(t *testing.T) {
	snap := fixture()
	snap.Probes[0].Attached = false
	h := bpf.Histogram{Sum: time.Second}
	h.Buckets[17] = 4
	snap.Containers[1].Durations, snap.Containers[1].Denied = nil, &h
	names := gather(t, set(snap, everything))
	assert.NotContains(t, names, "kernel_gossip_cpu_throttle_duration_seconds", "absent, not 0")
	assert.Len(t, names["kernel_gossip_cpu_denied_period_seconds"].GetMetric(), 1)
}

// With default settings, a container has at most 95 series in the text format. For a Prometheus
// with default settings, each of three histograms has four classic buckets, a sum and a count. (A
// Prometheus that scrapes native histograms stores only one series per histogram.) Eight series
// describe the needed limit, and are absent without a limit. Six series describe the network. Five
// series show the neighbors that ran while the container waited for a CPU. Each drop reason, kind
// of reset and security event adds a series when it first occurs.
func TestSeriesPerContainer(t *testing.T) {
	const budget = 98
	snap := node(1)
	snap.Containers[0].Requests = nil        // only for throttled or starved servers; see docs/requests.md
	snap.Containers[0].DelayLowerBound = nil // only for throttled containers
	snap.Containers[0].QueueSeconds = nil
	snap.Containers[0].Saturated = nil
	snap.Containers[0].RareRequestDelaySeconds = nil
	snap.Containers[0].RareDelayIsHarmless = false
	snap.Containers[0].ThrottlingExplained = false
	snap.Containers[0].Verdict = nil
	snap.Containers[0].LostTime = nil
	snap.Containers[0].WaitIsHarmless = false // only while threads mostly wait for each other
	snap.Containers[0].Denied = &bpf.Histogram{}
	snap.Containers[0].Reported = snap.Containers[0].Reported[:1] // the metrics API is queried only if enabled
	series := strings.Count(scrape(t, set(snap, selection("--profile=full"))), `container="cart"`)
	t.Logf("%d series per container", series)
	assert.LessOrEqual(t, series, budget)
	assert.Greater(t, series, 30, "the fixture has all measurements")
}

func TestStaleAndMissingSnapshotsFail(t *testing.T) {
	for name, snapshot := range map[string]*sampler.Snapshot{
		"nothing sampled yet": nil,
		"the sampler hangs":   {At: at.Add(-time.Minute), Containers: fixture().Containers},
	} {
		t.Run(name, func(t *testing.T) {
			families := gather(t, set(snapshot, everything))
			require.Len(t, families, 1)
			for _, m := range families["kernel_gossip_exporter_collector_success"].Metric {
				assert.Zero(t, m.Gauge.GetValue(), m)
			}
		})
	}
}

func TestEachStallOfTheSamplerIsLoggedOnce(t *testing.T) {
	var log strings.Builder
	var age time.Duration
	s := New(everything, fixture, func() time.Time { return at.Add(age) }, slog.New(slog.NewTextHandler(&log, nil)))

	var lines []int
	for _, age = range []time.Duration{0, time.Minute, 2 * time.Minute, 0, time.Minute} {
		gather(t, s)
		lines = append(lines, strings.Count(log.String(), "\n"))
	}

	assert.Equal(t, []int{0, 1, 1, 1, 2}, lines, log.String())
}

// An invalid metric is dropped and marks its collector as failed. Other collectors are not
// affected.
func TestInvalidMetricDoesNotAffectOtherCollectors(t *testing.T) {
	snap := fixture()
	snap.Containers[1].Container = "not\xffutf8"
	got := scrape(t, set(snap, everything))
	assert.Contains(t, got, `collector_success{collector="cpu"} 0`)
	assert.Contains(t, got, `collector_success{collector="exporter"} 1`)
}

// Each --no-collector.X flag removes exactly the metrics of collector X. It also removes the probes
// of X, unless another collector needs them.
func TestEveryCollectorCanBeTurnedOff(t *testing.T) {
	all := gather(t, set(fixture(), everything))
	for _, r := range registrations() {
		want, got := maps.Clone(all), gather(t, set(fixture(), without(r.name)))
		var own families
		r.newCollector(&own)
		for _, f := range own {
			delete(want, f.name)
		}
		assert.Less(t, len(want), len(all), "%s exposes something while it is on", r.name)
		assert.Equal(t, slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got)), r.name)
		assert.False(t, without(r.name).Enabled(r.name))
		probes := without(r.name).Probes()
		for _, p := range everything.Probes() {
			shared := p == bpf.ProbeDemand
			assert.Equal(t, shared || !slices.Contains(r.probes, p), slices.Contains(probes, p), "%s without %s", p, r.name)
		}
	}
	assert.NotContains(t, selection("--no-collector.throttle", "--no-collector.limit").Probes(), bpf.ProbeDemand)
}

func TestDescribe(t *testing.T) {
	seen := map[string]bool{}
	for _, m := range Describe() {
		assert.False(t, seen[m.Name], "%s twice", m.Name)
		seen[m.Name] = true
		assert.True(t, strings.HasPrefix(m.Name, "kernel_gossip_"))
		assert.True(t, strings.HasSuffix(m.Help, "."), "%s: help is a sentence", m.Name)
		if strings.Contains(m.Name, "_seconds") {
			assert.Contains(t, m.Help, "seconds", "%s: the help text has the unit", m.Name)
		}
	}
	for _, f := range gather(t, set(fixture(), everything)) {
		assert.True(t, seen[f.GetName()], "%s is exposed and not described", f.GetName())
	}
}

// Once a client has scraped the final counters of an ended container, later scrapes leave the
// container out.
func TestEndedContainersAreDroppedOnceScraped(t *testing.T) {
	snap := fixture()
	snap.Containers = []sampler.Container{full(3), full(3)}
	snap.Containers[1].Pod = "cart-ended"
	snap.Containers[1].Group.Gone = at
	snap.Containers[1].Verdict = nil
	set := set(snap, everything)
	for last, want := range map[time.Time]bool{{}: true, at: true, at.Add(finalCountersDelay): true, at.Add(finalCountersDelay + 1): false} {
		text := scrape(t, prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) { return slices.Collect(set.Since(last, "")), nil }))
		assert.Equal(t, want, strings.Contains(text, "cart-ended"), "scraped at %s", last)
		assert.Contains(t, text, "cart-7d9f")
	}

	snap.Containers[1].Verdict = &event.Verdict{Harms: []event.Harm{{Kind: event.HarmRestart, Multiple: 1}}}
	text := scrape(t, prometheus.GathererFunc(func() ([]*dto.MetricFamily, error) { return slices.Collect(set.Since(at.Add(time.Minute), "")), nil }))
	assert.Contains(t, text, `kind="restart",namespace="shop",pod="cart-ended"`, "a crashed container has no cgroup during its back-off")
}

// For an ended container, a client that has scraped before receives only the series that are not
// zero.
func TestEndedContainersHaveNoZeros(t *testing.T) {
	snap := fixture()
	c := full(3)
	c.Verdict = nil
	c.Group.Gone, c.Syscalls[0], c.Network, c.Runqueue = at, 0, &sampler.Network{}, &bpf.RunqueueWait{}
	snap.Containers = []sampler.Container{c}
	series := func(last time.Time) (counted []string, zeros int) {
		for family := range set(snap, everything).Since(last, "") {
			for _, m := range family.GetMetric() {
				switch {
				case !strings.Contains(m.String(), c.Pod):
				case m.GetCounter().GetValue()+m.GetGauge().GetValue() == 0 && m.GetHistogram().GetSampleCount() == 0:
					zeros++
				default:
					counted = append(counted, family.GetName()+m.String())
				}
			}
		}
		return counted, zeros
	}
	first, zeros := series(time.Time{})
	assert.GreaterOrEqual(t, zeros, 6)
	later, zeros := series(at)
	assert.Zero(t, zeros)
	assert.Equal(t, first, later)
}

// A removed container keeps its counters, so that a later scrape gets all counts. It has no gauges.
func TestRemovedContainersHaveNoGauges(t *testing.T) {
	snap := fixture()
	snap.Containers = []sampler.Container{full(3)}
	alive := gather(t, set(snap, everything))
	snap.Containers[0].Group.Gone = at
	snap.Containers[0].Verdict = nil
	gone := gather(t, set(snap, everything))
	for name, f := range alive {
		goes := f.GetType() == dto.MetricType_GAUGE && strings.Contains(f.String(), "cart-7d9f") && name != "kernel_gossip_container_info"
		goes = goes || name == "kernel_gossip_request_throttled_seconds" // It follows a verdict about the present.
		assert.Equal(t, goes, gone[name] == nil, name)
	}
}

func TestRecommendationsOfEndedBatchRunsStay(t *testing.T) {
	snap := fixture()
	c := full(3)
	c.Group.Gone, c.Needed.Batch, c.Needed.Step = at, true, true
	snap.Containers = []sampler.Container{c}
	families := gather(t, set(snap, everything))
	for _, name := range []string{"cpu_limit_cores", "cpu_recommended_limit_cores", "cpu_recommended_limit_is_step"} {
		assert.Contains(t, families, prefix+name)
	}
	assert.NotContains(t, families, prefix+"cpu_throttle_ratio")
}

func TestARestartedContainerHasTheInheritedRecommendation(t *testing.T) {
	snap := node(1)
	c := &snap.Containers[0]
	c.Needed.Recommended = 0
	c.InheritedNeed = &sampler.LimitNeeded{Recommended: 1.1, Step: true}

	text := scrape(t, set(snap, everything))
	assert.Regexp(t, `(?m)^kernel_gossip_cpu_recommended_limit_cores\{.*\} 1.1$`, text)
	assert.Contains(t, text, "kernel_gossip_cpu_recommended_limit_is_step{")
}

func TestAnEstimateIsLabeled(t *testing.T) {
	snap := node(1)
	snap.Containers[0].Needed = &sampler.LimitNeeded{Recommended: 2, Phases: whatif.Phases{Startup: 2, StartupIsEstimate: true, Running: 0.5}}

	text := scrape(t, set(snap, everything))
	assert.Regexp(t, `(?m)^kernel_gossip_cpu_recommended_limit_by_phase_cores\{.*phase="startup".*step="estimate".*\} 2$`, text)
	assert.NotRegexp(t, `phase="running".*step="\w`, text)
}

func TestEachKnownPhaseHasASeries(t *testing.T) {
	for phases, want := range map[whatif.Phases]int{{}: 1, {Running: 1.4}: 1, {Startup: 1.4}: 1, {Running: 0.3}: 1, {Startup: 1.4, Running: 0.3}: 2} {
		snap := node(1)
		snap.CPUs, snap.Containers[0].Needed.Phases = 16, phases
		text := scrape(t, set(snap, everything))
		assert.Equal(t, want, strings.Count(text, "cpu_recommended_limit_by_phase_cores{"), "%+v", phases)
		assert.Contains(t, text, "kernel_gossip_node_cpus 16")
	}
}

func TestHarmHasTheLabelsOfItsAlert(t *testing.T) {
	const labels = `container="cart",kind="delay",namespace="shop",pod="cart-7d9f-0000",`

	for name, c := range map[string]struct {
		change func(*sampler.Container)
		want   string
	}{
		"a team":                    {func(*sampler.Container) {}, labels + `team="payments",workload="cart",workload_kind="Deployment"} 6.6`},
		"the target's team applies": {func(c *sampler.Container) { c.Settings.Team = "" }, labels + `workload="cart",workload_kind="Deployment"} 6.6`},
		"the team is not known yet": {func(c *sampler.Container) { c.Settings = nil }, ""},
		"the pod's series has it":   {func(c *sampler.Container) { c.Verdict.ByPodLimit = true }, ""},
	} {
		snap := node(1)
		c.change(&snap.Containers[0])

		for _, profile := range []string{"lean", "production"} {
			text := scrape(t, set(snap, selection("--profile="+profile)))
			if c.want == "" {
				assert.NotContains(t, text, "kernel_gossip_harm{"+labels, name)
			} else {
				assert.Contains(t, text, "kernel_gossip_harm{"+c.want, name)
			}
		}
	}
}
